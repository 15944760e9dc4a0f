// Reads ignore rules as editors save them.

import { decodeText } from '@rockpool/protocol/decode-text';

/** Returns the text with LF line ends and in NFC. Undefined if it cannot be read, because garbled rules would share private files. */
export function decodeIgnoreRules(bytes: Uint8Array): string | undefined {
  const text = decodeText(bytes);
  if (text === undefined || /[\0\ufffd]/.test(text)) return undefined;
  return text.replace(/\r\n?/g, '\n').normalize('NFC');
}
