// Turns the bytes of a file that a person gives into text. Every reader of such files uses it.
//
// The encodings are those of the WHATWG Encoding Standard. No statistical detector chooses among them, because those take short
// texts such as "Größe" for Shift JIS or Cyrillic.

// For Node, package.json chooses the decoders without the tables of East Asian encodings, which every command would load.
import { getBOMEncoding, TextDecoder } from '#encoding';

/** Why `decodeText` has refused a file, to follow its name. */
export const UNDECODABLE =
  'is not text in UTF-8, Windows-1252 or UTF-16 with its byte order mark, or it mixes encodings';

/** The signs that bytes, or some of them, are in another encoding than the one in which they were read. */
const MISREAD = {
  /** Zero bytes belong to UTF-16, as Windows PowerShell appends it, or to a file that is no text. */
  zeros: /^[^\n\0]*\0|\0[\t-~]\0/,
  /** ASCII that is read as UTF-16 looks Chinese, and its line end becomes a letter of Gurmukhi. */
  asciiInUtf16: /[\u0a0d\u0d0a]|[\u3000-\u7e7e][\u0a0a-\u0a7e]/,
  /** Windows-1252 has no characters for these bytes, which the code pages of DOS, macOS and Japan use. */
  controls: /(?![\t-\r])\p{Cc}/u,
  /** Text in Windows-1252 hardly ever has bytes that are such characters in UTF-8. */
  utf8: /[\u00a0-\u017f\u2010-\u20ac\p{Emoji_Presentation}]|[^\p{ASCII}\ufffd]{2}/u,
  /** Other scripts become words of nothing but accents, such as "Ïðèâåò". */
  accents: /(?:([^\p{ASCII}\s])(?!\1)){4,}/gu,
};

/**
 * The text without byte order marks. Undefined if it would be garbled. With `isCut`, the bytes are only the beginning of a
 * file, and may end within a character.
 */
export function decodeText(bytes: Uint8Array, { isCut = false } = {}): string | undefined {
  const marked = getBOMEncoding(bytes);
  const unicode = strictly(marked ?? 'utf-8', bytes, isCut);
  const text = unicode ?? (marked === null ? western(bytes) : undefined);
  if (text === undefined || MISREAD.zeros.test(text)) return undefined;
  if (marked?.startsWith('utf-16') && MISREAD.asciiInUtf16.test(text)) return undefined;
  // Files that were joined have a mark at the start of each part.
  return text.replace(/^\ufeff+/gm, '');
}

/** A name is never refused and loses no byte, so that a receiver can restore it. */
export function decodeFileName(bytes: Uint8Array): string {
  return strictly('utf-8', bytes) ?? new TextDecoder('windows-1252').decode(bytes);
}

function strictly(encoding: string, bytes: Uint8Array, stream = false): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes, { stream });
  } catch (cause) {
    if (cause instanceof TypeError) return undefined;
    throw cause;
  }
}

function western(bytes: Uint8Array): string | undefined {
  const text: string = new TextDecoder('windows-1252').decode(bytes);
  if (MISREAD.controls.test(text) || MISREAD.utf8.test(new TextDecoder().decode(bytes)))
    return undefined;
  const inWords = text.match(MISREAD.accents)?.join('').length ?? 0;
  return 3 * inWords > text.replace(/\p{ASCII}+/gu, '').length ? undefined : text;
}
