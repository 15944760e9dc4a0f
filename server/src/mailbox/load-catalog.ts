// Fills the catalog from the disk, and removes what a crash, damage or a partial restore has left incomplete.

import type { BlockFiles } from './block-files.ts';
import type { Catalog } from './catalog/catalog.ts';
import type { Database } from './database.ts';
import { dataKeyIn, decodeItem, decodeSwitch, rowRange } from './rows.ts';

export interface Loaded {
  readonly lastOrder: number;
  /** Items whose row was damaged, or whose file was missing. */
  readonly lost: number;
  /** Files without a row. */
  readonly orphans: number;
}

export async function loadCatalog(
  catalog: Catalog,
  database: Database,
  blocks: BlockFiles,
): Promise<Loaded> {
  const orphans = await blocks.list();
  const deleted: Uint8Array[] = [];
  let [lastOrder, lost] = [0, 0];
  await database.each(rowRange('i'), (key, payload) => {
    const row = payload && decodeItem(key, payload);
    if (row !== undefined && (row.kind !== 'file' || orphans.delete(row.id))) {
      catalog.add(row);
      lastOrder = row.order;
    } else {
      deleted.push(key, dataKeyIn(key));
      lost += 1;
    }
  });
  await database.each(rowRange('s'), (key, payload) => {
    if (payload === undefined) deleted.push(key);
    else catalog.setSwitch(...decodeSwitch(key, payload));
  });
  if (deleted.length > 0) await database.write(deleted.map((key) => ({ key, payload: null })));
  await blocks.remove(orphans);
  return { lastOrder, lost, orphans: orphans.size };
}
