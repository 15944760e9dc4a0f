// Isolates the writing direction of names and titles in plain text, as `<bdi>` does in HTML.

import { directionOf, language } from './language.ts';

/** Hebrew, Arabic and the other scripts that run from right to left. */
const RIGHT_TO_LEFT =
  /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

export function hasRightToLeft(text: string): boolean {
  return RIGHT_TO_LEFT.test(text);
}

/** Keeps the direction of a text from reordering the words and numbers around it. */
export function isolated(text: string): string {
  if (directionOf(language().tag) === 'ltr')
    return hasRightToLeft(text) ? `\u2068${text}\u2069` : text;
  // U+2068 takes its direction from the first letter outside nested isolates. A list or date made only of isolated
  // parts has no such letter and would run left to right, so it gets a right-to-left isolate (U+2067).
  return `${text.startsWith('\u2068') ? '\u2067' : '\u2068'}${text}\u2069`;
}

/** Returns the `dir` attribute for a line. A plain `auto` would take its direction from an isolated name at the start. */
export function directionOfLine(line: string): 'ltr' | 'auto' {
  const letter = /\p{L}/u.exec(line.replace(/\u2068[^\u2069]*/g, ''))?.[0];
  return letter === undefined || hasRightToLeft(letter) ? 'auto' : 'ltr';
}
