// Opens the store in a mailbox's data directory.

import { join } from 'node:path';
import { BlockFiles } from './block-files.ts';
import { Database } from './database.ts';
import { dataKeyIn, rowRange } from './rows.ts';
import { Store, type StoreOptions } from './store.ts';

export interface OpenOptions extends StoreOptions {
  readonly dataDir: string;
  /** Mail was lost while the store was closed: these rows, or unknown ones. */
  lost(keys: readonly Buffer[] | undefined): void;
  /** LevelDB has met a damaged file of its own, so the store must be opened anew. */
  corrupted(): void;
}

export function databaseIn(dataDir: string): string {
  return join(dataDir, 'mailbox.leveldb');
}

/** A damaged database is first rebuilt. Checking its tables takes seconds for each gigabyte, which a takeover should not wait for. */
export async function openStore(options: OpenOptions, checksTables = true): Promise<Store> {
  const dir = databaseIn(options.dataDir);
  const gaps = await Database.repair(dir, checksTables);
  if (gaps !== undefined) options.log.warn({ gaps }, 'the database was damaged, and is rebuilt');
  if (gaps) options.lost(undefined);
  const rows = await Database.open(dir, options.corrupted);
  try {
    const blocks = new BlockFiles(join(options.dataDir, 'blocks'));
    if (gaps) await removeOrphanedData(rows);
    const { store, lost } = await Store.load(options, { rows, blocks });
    if (lost.length > 0) options.lost(lost);
    return store;
  } catch (error) {
    await rows.close();
    throw error;
  }
}

/** No deletion would ever reach the bytes of an item whose row is lost. */
async function removeOrphanedData(rows: Database): Promise<void> {
  const [named, orphans] = [new Set<string>(), [] as Buffer[]];
  await rows.each(rowRange('i'), (key) => named.add(dataKeyIn(key).toString('hex')));
  await rows.each(rowRange('d'), (key) => named.has(key.toString('hex')) || orphans.push(key));
  await rows.write(orphans.map((key) => ({ key, payload: null })));
}
