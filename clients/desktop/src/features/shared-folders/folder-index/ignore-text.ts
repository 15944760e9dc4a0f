// Reads ignore rules as editors save them.

/**
 * Returns the text with LF line ends and in NFC. Returns undefined if the encoding cannot be detected, as for Latin-1, because a
 * wrong guess would share files that should be ignored.
 */
export function decodeIgnoreRules(bytes: Uint8Array): string | undefined {
  let text: string;
  try {
    text = new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
  return text.includes('\0') ? undefined : text.replace(/\r\n?/g, '\n').normalize('NFC');
}

/** Without a byte order mark, the position of the zero byte in an ASCII character shows the byte order of UTF-16. */
function encodingOf(bytes: Uint8Array): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  const zero = bytes.indexOf(0);
  if (zero < 0) return 'utf-8';
  return zero % 2 === 1 ? 'utf-16le' : 'utf-16be';
}
