// Tells the conversation which words led to a message. They are not in the address, which browsers store.

import type { Id } from '@rockpool/client-core';
import { indexOfFound } from '../../features/search/excerpt.ts';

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

/** The first character of the first of the words in an element. */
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
