// Wraps the engine's store so that a locked browser writes only encrypted values.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { StorePort } from '@rockpool/client-core';
import type { Cipher } from './cipher.ts';

type Rows = Parameters<StorePort['write']>[0];

/** Encrypts the values of another store. Keys stay readable, because rows are found by them. */
export function encryptedStore(rows: StorePort, cipher: Cipher): StorePort {
  /** The queue keeps batches in order, because a later batch may finish encrypting before an earlier one. */
  const order = new SerialQueue();
  const openAll = (found: Awaited<ReturnType<StorePort['list']>>) =>
    Promise.all(found.map(async ([key, value]) => [key, await cipher.open(key, value)] as const));
  return {
    async get(key) {
      const value = await rows.get(key);
      return value && cipher.open(key, value);
    },
    async write(changes) {
      const encryption = encryptAll(changes, cipher);
      await rows.write(await order.run(() => encryption));
    },
    list: async (prefix) => openAll(await rows.list(prefix)),
    ...(rows.lastOfEach && {
      lastOfEach: async (prefix: string) => openAll((await rows.lastOfEach?.(prefix)) ?? []),
    }),
  };
}

function encryptAll(changes: Rows, cipher: Cipher): Promise<Rows> {
  return Promise.all(
    changes.map(
      async ([key, value]) => [key, value && (await cipher.encrypt(key, value))] as const,
    ),
  );
}
