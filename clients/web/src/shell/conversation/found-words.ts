// Tells the conversation which search words led to a message. The words are kept out of the URL, because browsers store
// URLs.

import { foldText, type Id } from '@rockpool/client-core';

let found: { readonly entryId: Id; readonly words: string } | undefined;

export function setFoundWords(entryId: Id, words: string): void {
  found = { entryId, words };
}

/** Returns the search words that led to this entry, and clears them so that a later jump does not use them. */
export function takeFoundWords(entryId: Id): string | undefined {
  const words = found?.entryId === entryId ? found.words : undefined;
  found = undefined;
  return words;
}

/** Returns a range at the first character of the first search word that occurs in an element. */
export function rangeOfFound(element: Element, words: string): Range | undefined {
  const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    const at = indexOfFound(node.textContent ?? '', words);
    if (at === -1) continue;
    const range = new Range();
    range.setStart(node, at);
    range.setEnd(node, at + 1);
    return range;
  }
  return undefined;
}

/** Returns the index of the earliest match of any search word in the text, or -1. */
export function indexOfFound(text: string, words: string): number {
  const characters = Array.from(text);
  const first = foundCharacters(characters, words).indexOf(true);
  return first === -1 ? -1 : characters.slice(0, first).join('').length;
}

/**
 * Returns for each character whether it is part of a match. `foldText` can change a text's length, so each character is
 * folded separately.
 */
export function foundCharacters(characters: readonly string[], words: string): boolean[] {
  const isFound = characters.map(() => false);
  const wanted = foldText(words).match(/\S+/g);
  if (wanted === null) return isFound;
  const folded = characters.map(foldText);
  const text = folded.join('');
  const characterAt = folded.flatMap((it, index) => Array<number>(it.length).fill(index));
  for (const word of wanted) {
    for (let at = text.indexOf(word); at !== -1; at = text.indexOf(word, at + word.length)) {
      // Mark up to the next character that folding keeps, so that an accent stays with its letter.
      isFound.fill(true, characterAt[at], characterAt[at + word.length]);
      isFound[characterAt[at + word.length - 1] ?? 0] = true;
    }
  }
  return isFound;
}
