// Cuts a text to the part around the words that were searched.

import { foundCharacters } from '../../shell/conversation/found-words.ts';

const CHARACTERS_BEFORE = 30;
const CHARACTERS_MAX = 240;

export interface ExcerptPart {
  /** The part's offset in characters from the beginning of the text. */
  readonly start: number;
  readonly text: string;
  readonly isFound: boolean;
}

export function excerpt(text: string, words: string): ExcerptPart[] {
  const characters = Array.from(text.normalize());
  const isFound = foundCharacters(characters, words);
  const first = isFound.indexOf(true);
  const from = first > 2 * CHARACTERS_BEFORE ? first - CHARACTERS_BEFORE : 0;
  const to = Math.min(characters.length, from + CHARACTERS_MAX);
  const parts: ExcerptPart[] = from > 0 ? [{ start: 0, text: '…', isFound: false }] : [];
  let start = from;
  for (let at = from + 1; at <= to; at++) {
    if (at < to && isFound[at] === isFound[start]) continue;
    const part = characters.slice(start, at).join('');
    parts.push({ start, text: part, isFound: isFound[start] === true });
    start = at;
  }
  if (to < characters.length) parts.push({ start: to, text: '…', isFound: false });
  return parts;
}
