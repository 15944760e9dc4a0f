/**
 * Decodes the beginning of a text file as people save it: UTF-8, UTF-16 with a byte order mark, or Windows-1252. Undefined
 * if it is no text.
 */
export function decodeText(content: Uint8Array): string | undefined {
  const [first, second] = content;
  if (first === 0xff && second === 0xfe) return decode('utf-16le', content);
  if (first === 0xfe && second === 0xff) return decode('utf-16be', content);
  if (content.includes(0)) return undefined;
  return decode('utf-8', content) ?? decode('windows-1252', content);
}

function decode(encoding: string, content: Uint8Array): string | undefined {
  try {
    // As a stream, because the content may end within a character.
    return new TextDecoder(encoding, { fatal: true }).decode(content, { stream: true });
  } catch {
    return undefined;
  }
}
