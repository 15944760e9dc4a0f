// [CLI-47] Prepares a store that was copied back from a backup, before an engine opens it.

import { fromHex, toHex } from '@rockpool/protocol';
import type { StorePort } from '../base/ports.ts';
import { logKeys, rowKeys } from '../base/store/row-keys.ts';
import { loadAccount } from '../identity/account.ts';
import { RECORD_LOGS_PER_DEVICE_MAX } from '../records/limits.ts';

/**
 * Each restore starts new logs, but peers accept only a limited number per device, and on some disks every start looks
 * like a restore. So beyond this many logs, a new one is started only when a peer proves a fork (CLI-3).
 */
const LOGS_MAX = RECORD_LOGS_PER_DEVICE_MAX / 4;
const NO_POOL = new Uint8Array(0);

/**
 * Makes this device start new logs, because peers may have later records of the old logs, and appending would fork
 * them. Also forgets which files other devices have confirmed having, because they may have deleted them since. No
 * record or file is removed, so nothing is lost if the store was merely moved.
 */
export async function prepareRestoredStore(store: StorePort): Promise<void> {
  const account = await loadAccount(store);
  if (account === undefined) return;
  const keys = (await store.list(rowKeys.fileCopies(''))).map(([key]) => key);
  for (const which of ['first', 'second'] as const) {
    const ofAllPools = logKeys(NO_POOL, which).ownLog;
    for (const [key] of await store.list(ofAllPools)) {
      const { records } = logKeys(fromHex(key.slice(ofAllPools.length)) ?? NO_POOL, which);
      const prefix = `${records}${toHex(account.device)}/`;
      const rows = await (store.lastOfEach?.(prefix) ?? store.list(prefix));
      const incarnations = new Set(rows.map(([row]) => row.slice(0, row.lastIndexOf('/'))));
      if (incarnations.size < LOGS_MAX) keys.push(key);
    }
  }
  await store.write(keys.map((key) => [key, undefined]));
}
