// Reads the application's rows without a running node. It writes no record, so the node's boot number stays.

import { access } from 'node:fs/promises';
import type { KeyValue } from '@rockpool/storage';
import { groupOfKey, KEY_KIND, prefixRange, rowHeadBytes } from '../format/store-key.ts';
import { NodeError } from '../node-error.ts';
import { META } from '../ports.ts';
import { openNodeStore } from '../store/node-store.ts';
import { fromSide, onSide } from '../store/row-sides.ts';
import { readIdentity, readRange, readSides } from '../store/verify-store.ts';
import { storeLocation } from './node-files.ts';

/** Those rows of a store or backup that the application wrote, with its own keys. */
export function applicationRows(rows: readonly KeyValue[]): readonly KeyValue[] {
  return rows.flatMap(([key, value]): KeyValue[] => {
    if (key[0] !== KEY_KIND.row && key[0] !== KEY_KIND.rowWithoutSlot) return [];
    return [[key.subarray(rowHeadBytes(key[0] === KEY_KIND.row ? 0 : META)), value]];
  });
}

/** What the stopped node of a directory has applied. Rejects with NodeError: STORE_IN_USE if it runs. */
export async function* storedRows(dataDir: string): AsyncGenerator<KeyValue> {
  const location = storeLocation(dataDir);
  // Opening would create it.
  await access(location).catch((cause: unknown) => {
    throw new NodeError('STORE_OPEN_FAILED', location, { cause });
  });
  const store = await openNodeStore(location);
  try {
    await store.verify();
    await readIdentity(store);
    const sides = await readSides(store);
    for (const side of [0, 1] as const) {
      for (const kind of [KEY_KIND.rowWithoutSlot, KEY_KIND.row]) {
        const range = prefixRange(onSide(Uint8Array.of(kind), side));
        for await (const [key, value] of readRange(store, range)) {
          const isActive = (sides.get(groupOfKey(key)) ?? 0) === side;
          if (isActive) yield* applicationRows([[fromSide(key, side), value]]);
        }
      }
    }
  } finally {
    await store.close();
  }
}
