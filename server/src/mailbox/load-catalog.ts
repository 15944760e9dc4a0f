// Fills the catalog from the disk, and removes what a crash, damage or a partial restore has left incomplete.

import type { Operation } from '@rockpool/storage';
import type { BlockFiles } from './block-files.ts';
import type { Catalog } from './catalog/catalog.ts';
import type { Database } from './database.ts';
import type { Drops } from './drops.ts';
import { dataKeyIn, decodeItem, decodeSwitch, rowRange, tableOf } from './rows.ts';

export interface Loaded {
  readonly lastOrder: number;
  /** These keys belong to damaged rows and to items whose file was missing. */
  readonly lost: readonly Buffer[];
  /** Counts the block files that had no row. */
  readonly orphans: number;
}

export async function loadCatalog(
  catalog: Catalog,
  drops: Drops,
  database: Pick<Database, 'each' | 'write'>,
  blocks: Pick<BlockFiles, 'list' | 'remove'>,
): Promise<Loaded> {
  const orphans = await blocks.list();
  const [lost, dropped, deletions]: [Buffer[], Buffer[], Operation[]] = [[], [], []];
  let lastOrder = 0;
  await database.each(rowRange('g'), (key, payload) => {
    if (payload === undefined) lost.push(key);
    else deletions.push(...drops.load(key));
  });
  await database.each(rowRange('i'), (key, payload) => {
    const row = payload && decodeItem(key, payload);
    // An item that a device has dropped can still be on disk, because a standby keeps the items that only it has until
    // the active mailbox has space for them. Such an item is deleted here.
    if (row !== undefined && drops.ends(row)) dropped.push(key);
    else if (row !== undefined && (row.kind !== 'file' || orphans.delete(row.id))) {
      catalog.add(row);
      lastOrder = row.order;
    } else lost.push(key);
  });
  await database.each(rowRange('s'), (key, payload) => {
    if (payload === undefined) lost.push(key);
    else catalog.setSwitch(...decodeSwitch(key, payload));
  });
  for (const key of [...lost, ...dropped]) {
    deletions.push({ key, payload: null });
    if (tableOf(key) === 'i') deletions.push({ key: dataKeyIn(key), payload: null });
  }
  if (deletions.length > 0) await database.write(deletions);
  await blocks.remove(orphans);
  return { lastOrder: Math.max(lastOrder, drops.lastOrder), lost, orphans: orphans.size };
}
