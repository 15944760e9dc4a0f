// Encrypts or decrypts the stored data when the passkey lock is turned on or off. Every step can be repeated after an
// interruption. The encrypted rows are authoritative while the row `LOCK` exists, and the plain rows otherwise, so rows
// are copied before `LOCK` changes, and the old ones deleted afterwards. Files are converted one by one while `LOCK`
// exists. A file that exists both encrypted and plain is converted again.

import type { StorePort } from '@rockpool/client-core';
import { LOCK_ROW } from '../database.ts';
import type { Cipher } from './cipher.ts';
import { type Blobs, encryptedBlobs, storedNames } from './encrypted-blobs.ts';
import { encryptedKeyNames, encryptedKeys, type KeyHandles } from './encrypted-keys.ts';
import { encryptedStore } from './encrypted-store.ts';
import { encodeLock, type LockRecord } from './lock-record.ts';
import { type PageValues, readPageValues, storePageValues } from './page-values.ts';

/** These rows are never cleared, because they say which tab may write and whether the lock is on. */
const FIXED_ROWS = ['OWNER', LOCK_ROW];
/** The keys of the engine's rows start with a lower-case letter. */
const ENGINE_ROW = /^[a-z]/;
const BATCH_ROWS = 500;
const PIECE_BYTES = 1024 * 1024;

export interface RowsAndKeys {
  readonly rows: StorePort;
  readonly keys: KeyHandles & { names(): Promise<readonly string[]> };
}

export interface LockStores {
  readonly open: RowsAndKeys;
  /** The storage of a locked browser: its encrypted rows, and the keys that cannot be encrypted. */
  readonly locked: RowsAndKeys;
  readonly blobs: Blobs;
  readonly page: { read(): PageValues; write(values: PageValues): void; clear(): void };
}

export interface Lock {
  readonly record: LockRecord;
  readonly cipher: Cipher;
}

/** Reports progress as a fraction from 0 to 1. */
export type OnProgress = (share: number) => void;

export async function turnLockOn(
  places: LockStores,
  lock: Lock,
  report: OnProgress,
): Promise<void> {
  const { open, locked, page } = places;
  await clear(locked);
  const store = encryptedStore(locked.rows, lock.cipher);
  try {
    await copyRows(await engineRows(open.rows), store);
    for (const name of await open.keys.names()) {
      const pair = await open.keys.get(name);
      if (pair !== undefined) await locked.keys.put(name, pair);
    }
    await storePageValues(store, page.read());
  } catch (cause) {
    await clear(locked);
    throw cause;
  }
  await open.rows.write([[LOCK_ROW, encodeLock(lock.record)]]);
  await finishLocking(places, lock.cipher, report);
}

/** Deletes or encrypts the data that is still unencrypted. Call this at every start of a locked browser. */
export async function finishLocking(
  places: LockStores,
  cipher: Cipher,
  report: OnProgress,
): Promise<void> {
  const { open, blobs, page } = places;
  if ((await open.keys.names()).length + (await engineRows(open.rows)).length > 0) {
    page.clear();
    await clear(open);
  }
  const { plain } = await storedNames(blobs);
  // Without space for a copy, the file stays as it is and is tried again at the next start.
  await copyFiles(plain, blobs, encryptedBlobs(blobs, cipher), report).catch(ignoreFullDisk);
}

export async function turnLockOff(
  places: LockStores,
  lock: Lock,
  report: OnProgress,
): Promise<void> {
  const { open, locked, blobs, page } = places;
  const { record, cipher } = lock;
  await open.rows.write([[LOCK_ROW, encodeLock({ ...record, isEnding: true })]]);
  const { sealed: encrypted } = await storedNames(blobs);
  try {
    await copyFiles(encrypted, encryptedBlobs(blobs, cipher, 'zeros'), blobs, report);
    await clear(open);
    const rows = await engineRows(locked.rows);
    for (let at = 0; at < rows.length; at += BATCH_ROWS) {
      const batch = rows.slice(at, at + BATCH_ROWS);
      const plain = batch.map(async ([key, row]) => [key, await cipher.open(key, row)] as const);
      await open.rows.write(await Promise.all(plain));
    }
  } catch (cause) {
    await stayLocked(places, record);
    throw cause;
  }
  const store = encryptedStore(locked.rows, cipher);
  const keys = encryptedKeys(store, locked.keys);
  for (const name of [...(await encryptedKeyNames(store)), ...(await locked.keys.names())]) {
    const pair = await keys.get(name);
    if (pair !== undefined) await open.keys.put(name, pair);
  }
  page.write(await readPageValues(store));
  await open.rows.write([[LOCK_ROW, undefined]]);
  await clear(locked);
}

/** Undoes a failed attempt to turn the lock off, for example after the disk has filled up. */
async function stayLocked({ open, blobs }: LockStores, record: LockRecord): Promise<void> {
  const { sealed: encrypted, plain } = await storedNames(blobs);
  // Remove the incomplete decrypted copies. With the lock on, they would replace the encrypted files.
  for (const name of plain) if (encrypted.includes(name)) await blobs.remove(name);
  await clear(open);
  await open.rows.write([[LOCK_ROW, encodeLock({ ...record, isEnding: false })]]);
}

async function engineRows(store: StorePort) {
  return (await store.list('')).filter(([key]) => ENGINE_ROW.test(key));
}

async function copyRows(rows: Awaited<ReturnType<StorePort['list']>>, to: StorePort) {
  for (let at = 0; at < rows.length; at += BATCH_ROWS)
    await to.write(rows.slice(at, at + BATCH_ROWS));
}

async function clear({ rows, keys }: RowsAndKeys): Promise<void> {
  for (const name of await keys.names()) await keys.delete(name);
  const found = (await rows.list('')).filter(([key]) => !FIXED_ROWS.includes(key));
  await rows.write(found.map(([key]) => [key, undefined]));
}

type Files = Pick<Blobs, 'size' | 'read' | 'write' | 'flush' | 'remove'>;

/** Each file is deleted at the source once its copy is safe, so that at most one file is on the disk twice. */
async function copyFiles(
  names: readonly string[],
  from: Files,
  to: Files,
  report: OnProgress,
): Promise<void> {
  const sizes = new Map<string, number>();
  for (const name of names) sizes.set(name, (await from.size(name)) ?? 0);
  const total = [...sizes.values()].reduce((sum, size) => sum + size, 0);
  let done = 0;
  for (const [name, size] of sizes) {
    await to.remove(name);
    try {
      for (let at = 0; at < size; at += PIECE_BYTES) {
        const piece = await from.read(name, at, Math.min(PIECE_BYTES, size - at));
        await to.write(name, at, piece);
        done += piece.length;
        report(done / total);
      }
      await to.flush(name);
    } catch (cause) {
      await to.remove(name);
      throw cause;
    }
    await from.remove(name);
  }
}

function ignoreFullDisk(cause: unknown): void {
  if (!(cause instanceof Error) || cause.name !== 'QuotaExceededError') throw cause;
}
