import type { StorePort } from '@rockpool/client-core';
import type { Seal } from './seal.ts';

type Rows = Parameters<StorePort['write']>[0];

/** Encrypts the values of another store. Keys stay readable, because rows are found by them. */
export function sealedStore(rows: StorePort, seal: Seal): StorePort {
  /** Encrypting takes different times, and a later batch must not be overtaken by an earlier one. */
  let earlier: Promise<unknown> = Promise.resolve();
  const openAll = (found: Awaited<ReturnType<StorePort['list']>>) =>
    Promise.all(found.map(async ([key, value]) => [key, await seal.open(key, value)] as const));
  return {
    async get(key) {
      const value = await rows.get(key);
      return value && seal.open(key, value);
    },
    async write(changes) {
      const sealing = sealAll(changes, seal);
      const sealed = earlier.then(() => sealing);
      // The caller gets the failure below. The next write only waits for its turn.
      earlier = sealed.catch(() => {});
      await rows.write(await sealed);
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
