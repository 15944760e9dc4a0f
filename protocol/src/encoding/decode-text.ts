// Decodes the bytes of a file that a person supplies into text. All code that reads such files uses this module.
//
// The encodings are those of the WHATWG Encoding Standard. No statistical detector chooses among them, because such
// detectors mistake short texts such as "Größe" for Shift JIS or Cyrillic.

// For Node, package.json selects decoders without the tables of East Asian encodings, which every command would
// otherwise load.
import { getBOMEncoding, TextDecoder } from '#encoding';

/** The message for a file that `decodeText` has refused. Callers put the file's name in front. */
export const UNDECODABLE =
  'is not text in UTF-8, Windows-1252 or UTF-16 with its byte order mark, or it mixes encodings';

/** These patterns detect text that was decoded, wholly or partly, with the wrong encoding. */
const WRONG_ENCODING_PATTERNS = {
  /** Zero bytes indicate UTF-16, which Windows PowerShell appends to files, or a file that is not text. */
  zeros: /^[^\n\0]*\0|\0[\t-~]\0/,
  /** ASCII that is read as UTF-16 looks Chinese, and its line end becomes a letter of Gurmukhi. */
  asciiInUtf16: /[\u0a0d\u0d0a]|[\u3000-\u7e7e][\u0a0a-\u0a7e]/,
  /**
   * These control characters come from bytes that Windows-1252 leaves undefined, but that the code pages of DOS, macOS
   * and Japan use.
   */
  controls: /(?![\t-\r])\p{Cc}/u,
  /** If the bytes decode to these characters as UTF-8, the text is hardly ever Windows-1252. */
  utf8: /[\u00a0-\u017f\u2010-\u20ac\p{Emoji_Presentation}]|[^\p{ASCII}\ufffd]{2}/u,
  /** Non-Latin text that is read as Windows-1252 becomes words made only of accented letters, such as "Ïðèâåò". */
  accents: /(?:([^\p{ASCII}\s])(?!\1)){4,}/gu,
};

/**
 * Returns the text without byte order marks, or undefined if the text would be garbled. With `isCut`, the bytes are
 * only the beginning of a file, and may end within a character.
 */
export function decodeText(bytes: Uint8Array, { isCut = false } = {}): string | undefined {
  const marked = getBOMEncoding(bytes);
  const unicode = decodeStrictly(marked ?? 'utf-8', bytes, isCut);
  const text = unicode ?? (marked === null ? decodeWindows1252(bytes) : undefined);
  if (text === undefined || WRONG_ENCODING_PATTERNS.zeros.test(text)) return undefined;
  if (marked?.startsWith('utf-16') && WRONG_ENCODING_PATTERNS.asciiInUtf16.test(text))
    return undefined;
  // Concatenated files have a byte order mark at the start of each part.
  return text.replace(/^\ufeff+/gm, '');
}

/** Never refuses a file name and loses none of its bytes, so that a receiver can restore the name. */
export function decodeFileName(bytes: Uint8Array): string {
  return decodeStrictly('utf-8', bytes) ?? new TextDecoder('windows-1252').decode(bytes);
}

function decodeStrictly(encoding: string, bytes: Uint8Array, stream = false): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes, { stream });
  } catch (cause) {
    if (cause instanceof TypeError) return undefined;
    throw cause;
  }
}

function decodeWindows1252(bytes: Uint8Array): string | undefined {
  const text: string = new TextDecoder('windows-1252').decode(bytes);
  if (
    WRONG_ENCODING_PATTERNS.controls.test(text) ||
    WRONG_ENCODING_PATTERNS.utf8.test(new TextDecoder().decode(bytes))
  )
    return undefined;
  const inWords = text.match(WRONG_ENCODING_PATTERNS.accents)?.join('').length ?? 0;
  return 3 * inWords > text.replace(/\p{ASCII}+/gu, '').length ? undefined : text;
}
