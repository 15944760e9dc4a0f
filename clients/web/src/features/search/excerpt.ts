// Cuts a text to the part around the words that were searched, and finds them in it.

import { foldText } from '@rockpool/client-core';

const CHARACTERS_BEFORE = 30;
const CHARACTERS_MAX = 240;

export interface Part {
  /** In characters from the beginning of the text. */
  readonly start: number;
  readonly text: string;
  readonly isFound: boolean;
}

export function excerpt(text: string, words: string): Part[] {
  const characters = Array.from(text.normalize());
  const isFound = foundCharacters(characters, words);
  const first = isFound.indexOf(true);
  const from = first > 2 * CHARACTERS_BEFORE ? first - CHARACTERS_BEFORE : 0;
  const to = Math.min(characters.length, from + CHARACTERS_MAX);
  const parts: Part[] = from > 0 ? [{ start: 0, text: '…', isFound: false }] : [];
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

/** The index in the text at which the first of the words stands, or -1. */
export function indexOfFound(text: string, words: string): number {
  const characters = Array.from(text);
  const first = foundCharacters(characters, words).indexOf(true);
  return first === -1 ? -1 : characters.slice(0, first).join('').length;
}

/** Folding changes the length of a text, so each character is folded by itself. */
function foundCharacters(characters: readonly string[], words: string): boolean[] {
  const isFound = characters.map(() => false);
  const wanted = foldText(words).match(/\S+/g);
  if (wanted === null) return isFound;
  const folded = characters.map(foldText);
  const text = folded.join('');
  const characterAt = folded.flatMap((it, index) => Array<number>(it.length).fill(index));
  for (const word of wanted) {
    for (let at = text.indexOf(word); at !== -1; at = text.indexOf(word, at + word.length)) {
      // Up to the next character that counts, so that an accent stays with its letter.
      isFound.fill(true, characterAt[at], characterAt[at + word.length]);
      isFound[characterAt[at + word.length - 1] ?? 0] = true;
    }
  }
  return isFound;
}
