// Cuts a list down to the first rows that a window asks for, because a folder may have millions of files.

import { matcherOf } from '@rockpool/client-core/folders';
import type { FolderListing, FolderPage } from '@rockpool/client-core/window';
import type { FolderTask } from '../folder-waits.ts';
import { inGroups } from '../rewind.ts';

export type Lister<Row> = (
  task: FolderTask,
  listing: FolderListing,
) => FolderPage<Row> | Promise<FolderPage<Row>>;

export function pageOf<Item, Row>(
  items: readonly Item[],
  { count }: FolderListing,
  rowOf: (item: Item) => Row,
): FolderPage<Row> {
  return { rows: items.slice(0, count).map(rowOf), total: items.length };
}

export async function awaitedPageOf<Item, Row>(
  items: readonly Item[],
  { count }: FolderListing,
  rowOf: (item: Item) => Promise<Row>,
): Promise<FolderPage<Row>> {
  return { rows: await inGroups(items.slice(0, count), rowOf), total: items.length };
}

/** Returns a predicate that tests whether a path contains all the words that the person has typed. */
export function matcher({ words = '' }: FolderListing): (path: string) => boolean {
  return matcherOf(words);
}
