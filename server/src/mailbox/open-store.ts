// Opens the store in a mailbox's data directory.

import { join } from 'node:path';
import { BlockFiles } from './block-files.ts';
import { Database } from './database.ts';
import { dataKeyIn, rowRange } from './rows.ts';
import { Store, type StoreOptions } from './store.ts';

export interface OpenOptions extends StoreOptions {
  readonly dataDir: string;
  /** Is called if mail was lost while the store was closed. `keys` is undefined if the lost rows are unknown. */
  lost(keys: readonly Buffer[] | undefined): void;
  /** Is called when LevelDB finds one of its files damaged. The store must then be reopened. */
  corrupted(): void;
}

export function databaseIn(dataDir: string): string {
  return join(dataDir, 'mailbox.leveldb');
}

/**
 * A damaged database is rebuilt first. Checking LevelDB's tables takes seconds per gigabyte, so a standby that is
 * becoming the active mailbox should skip the check.
 */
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

/** Deletes the data of items whose rows are lost, because no other deletion would ever reach that data. */
async function removeOrphanedData(rows: Database): Promise<void> {
  const [named, orphans] = [new Set<string>(), [] as Buffer[]];
  await rows.each(rowRange('i'), (key) => named.add(dataKeyIn(key).toString('hex')));
  await rows.each(rowRange('d'), (key) => named.has(key.toString('hex')) || orphans.push(key));
  await rows.write(orphans.map((key) => ({ key, payload: null })));
}
