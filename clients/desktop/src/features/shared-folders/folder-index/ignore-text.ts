// Decodes a file of ignore rules, in the encodings and line ends that editors use.

import { decodeText } from '@rockpool/protocol/decode-text';

/**
 * Returns the text in NFC and with LF line ends. Returns undefined if the text cannot be decoded, because garbled rules
 * would share private files.
 */
export function decodeIgnoreRules(bytes: Uint8Array): string | undefined {
  const text = decodeText(bytes);
  if (text === undefined || /[\0\ufffd]/.test(text)) return undefined;
  return text.replace(/\r\n?/g, '\n').normalize('NFC');
}
