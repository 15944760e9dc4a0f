// Decides which of a conversation's notes is shown. Several in a row would outweigh what people have said.

import type { ReactNode } from 'react';

/** What the person must do now comes first, then what they can do, and then what only explains. */
const TOPICS = [
  'filesMove',
  'deliveryTrouble',
  'deliveryOffer',
  'onlyHere',
  'folderChanges',
  'staleLink',
  'newFolder',
  'waitsForKey',
  'backup',
  'secondOwner',
  'historyMissing',
  'entriesMissing',
  'unheard',
] as const;

export interface PoolNote {
  readonly topic: (typeof TOPICS)[number];
  readonly content: ReactNode;
}

export function firstNote(notes: readonly (PoolNote | undefined)[]): PoolNote | undefined {
  return TOPICS.map((topic) => notes.find((note) => note?.topic === topic)).find(Boolean);
}

/** Without such a note, a message might not arrive. It comes before offers and explanations of other kinds too. */
export function isUrgent({ topic }: PoolNote): boolean {
  return TOPICS.indexOf(topic) <= TOPICS.indexOf('onlyHere');
}
