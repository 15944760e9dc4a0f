// Fills the catalog from the disk, and removes what a crash, damage or a partial restore has left incomplete.

import type { BlockFiles } from './block-files.ts';
import type { Catalog } from './catalog/catalog.ts';
import type { ItemRow } from './catalog/entries.ts';
import type { Database } from './database.ts';
import { decodeItem, decodeSwitch, rowRange } from './rows.ts';

export interface Loaded {
  readonly lastOrder: number;
  /** Rows that were damaged, or whose file was missing. */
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
  const lost: Uint8Array[] = [];
  const rows: ItemRow[] = [];
  const texts = new Map<string, string>();
  const shared = (text: string) => texts.get(text) ?? (texts.set(text, text) && text);
  await database.each(rowRange('i'), (key, payload) => {
    const row = payload && decodeItem(key, payload, shared);
    if (row !== undefined && (row.kind !== 'file' || orphans.delete(row.id))) rows.push(row);
    else lost.push(key);
  });
  await database.each(rowRange('s'), (key, payload) => {
    if (payload === undefined) lost.push(key);
    else catalog.setSwitch(...decodeSwitch(key, payload));
  });
  for (const row of rows.sort((a, b) => a.order - b.order)) catalog.add(row);
  const withData = lost.flatMap((key) => [key, Buffer.from(key).fill('d', 0, 1)]);
  if (lost.length > 0) await database.write(withData.map((key) => ({ key, payload: null })));
  await blocks.remove(orphans);
  return { lastOrder: rows.at(-1)?.order ?? 0, lost: lost.length, orphans: orphans.size };
}
