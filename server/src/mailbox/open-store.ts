// Opens the store in a mailbox's data directory.

import { join } from 'node:path';
import { BlockFiles } from './block-files.ts';
import { Database, DatabaseFailure } from './database.ts';
import { Store, type StoreOptions } from './store.ts';

export interface OpenOptions extends StoreOptions {
  readonly dataDir: string;
  /** Mail was lost while the store was closed: these rows, or all of them. */
  lost(keys: readonly Buffer[] | undefined): void;
  /** LevelDB has met a damaged file of its own, which only a new database mends. */
  corrupted(): void;
}

export function databaseIn(dataDir: string): string {
  return join(dataDir, 'mailbox.leveldb');
}

/** A damaged database is replaced by an empty one: standbys or devices bring back what is missing. */
export async function openStore(options: OpenOptions): Promise<Store> {
  try {
    return await load(options);
  } catch (err) {
    if (!(err instanceof DatabaseFailure && err.code === 'STORE_DAMAGED')) throw err;
    options.log.warn({ err }, 'the database is damaged, so the mailbox starts empty');
    return openEmptyStore(options);
  }
}

export async function openEmptyStore(options: OpenOptions): Promise<Store> {
  options.lost(undefined);
  await Database.destroy(databaseIn(options.dataDir));
  return load(options);
}

async function load(options: OpenOptions): Promise<Store> {
  let corrupted = () => {};
  const rows = await Database.open(databaseIn(options.dataDir), () => corrupted());
  try {
    const blocks = new BlockFiles(join(options.dataDir, 'blocks'));
    const { store, lost } = await Store.load(options, { rows, blocks });
    if (lost.length > 0) options.lost(lost);
    corrupted = options.corrupted;
    return store;
  } catch (error) {
    await rows.close();
    throw error;
  }
}
