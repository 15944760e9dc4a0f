import type { StorePort } from '@rockpool/client-core';
import { SerialQueue } from '@rockpool/client-core/turns';
import type { Seal } from './seal.ts';

type Rows = Parameters<StorePort['write']>[0];

/** Encrypts the values of another store. Keys stay readable, because rows are found by them. */
export function sealedStore(rows: StorePort, seal: Seal): StorePort {
  /** Encrypting takes different times, and a later batch must not be overtaken by an earlier one. */
  const order = new SerialQueue();
  const openAll = (found: Awaited<ReturnType<StorePort['list']>>) =>
    Promise.all(found.map(async ([key, value]) => [key, await seal.open(key, value)] as const));
  return {
    async get(key) {
      const value = await rows.get(key);
      return value && seal.open(key, value);
    },
    async write(changes) {
      const sealing = sealAll(changes, seal);
      await rows.write(await order.run(() => sealing));
    },
    list: async (prefix) => openAll(await rows.list(prefix)),
    ...(rows.lastOfEach && {
      lastOfEach: async (prefix: string) => openAll((await rows.lastOfEach?.(prefix)) ?? []),
    }),
  };
}

function sealAll(changes: Rows, seal: Seal): Promise<Rows> {
  return Promise.all(
    changes.map(async ([key, value]) => [key, value && (await seal.seal(key, value))] as const),
  );
}
