// Text in messages must be Unicode NFC without characters that hide or reorder what a person reads. Decoders refuse other
// text, so text from a person or a file system is cleaned before it is encoded.

const FORBIDDEN_IN_LINE = /[\p{Cc}\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff]/gu;
/** Text of several lines may contain line breaks, tabs, and the marks that right-to-left writing needs. */
const FORBIDDEN_IN_LINES = /(?![\n\t])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

export type TextRule = 'line' | 'lines';

/** Returns the reason why a decoder would refuse the text, or undefined if the text is allowed. */
export function textProblem(text: string, rule: TextRule): string | undefined {
  if (text.search(forbidden(rule)) >= 0) return 'has a control or bidirectional character';
  return text.normalize('NFC') === text ? undefined : 'is not in Unicode NFC';
}

/** Cleans a line of text, such as a name: converts it to NFC, collapses white space, removes hidden characters. */
export function toCleanLine(text: string): string {
  const visible = collapse(text.toWellFormed()).replace(forbidden('line'), '');
  // Removing hidden characters can leave several spaces in a row.
  return collapse(visible.normalize('NFC')).trim();
}

function collapse(text: string): string {
  return text.replace(/\s+/gu, ' ');
}

/**
 * Cleans text of several lines, such as a message: converts it to NFC, ends lines in "\n", removes control characters.
 * A leading byte order mark is removed too, because the CBOR decoder refuses text that begins with that mark.
 */
export function toCleanLines(text: string): string {
  const unixLines = text.toWellFormed().replace(/\r\n?/g, '\n');
  return unixLines
    .replace(forbidden('lines'), '')
    .replace(/^\ufeff+/, '')
    .normalize('NFC');
}

function forbidden(rule: TextRule): RegExp {
  return rule === 'line' ? FORBIDDEN_IN_LINE : FORBIDDEN_IN_LINES;
}
