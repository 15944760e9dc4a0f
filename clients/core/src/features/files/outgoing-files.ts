// Stores outgoing files from the moment that the person sends them until their message is written, because a client may
// stop at any time. They are stored under their pool's key prefix, so they are locked and erased with the pool.

import type { Bytes } from '@rockpool/protocol';
import { concatBytes, toHex } from '@rockpool/protocol';
import { succeeded } from '../../base/result.ts';
import { rowKeys, sliceKey } from '../../base/store/row-keys.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { Id } from '../../view/entries.ts';
import { failed } from './api.ts';

export function outgoingFiles(engine: FeatureContext) {
  const {
    platform: { store },
    writer,
    pools,
  } = engine;
  /** The row's key includes the user, because another person may sign in after a sign-in has expired. */
  const rowOf = (prefix: string, poolId: Id, key: string) => {
    const user = pools.has(poolId) ? engine.account()?.user : undefined;
    return user && `${prefix}${poolId}/${toHex(user[1])}/${key}`;
  };
  const slicesOf = async (poolId: Id, key: string) => {
    const row = rowOf(rowKeys.outgoingContent, poolId, key);
    return row === undefined ? [] : store.list(`${row}/`);
  };
  return {
    async keepOutgoing(poolId: Id, key: string, note: Bytes) {
      const row = rowOf(rowKeys.outgoing, poolId, key);
      if (row === undefined) return failed('CHAIN_UNKNOWN');
      await writer.put(row, note);
      return succeeded();
    },
    async keepOutgoingContent(poolId: Id, key: string, content?: Bytes) {
      const row = rowOf(rowKeys.outgoingContent, poolId, key);
      if (row === undefined) return failed('CHAIN_UNKNOWN');
      // The content is written in a batch of its own, so that no message is lost if the content does not fit into the
      // store.
      await store.write([[row, content]]);
      return succeeded();
    },
    async keepOutgoingSlice(poolId: Id, key: string, index: number, slice: Bytes) {
      const row = rowOf(rowKeys.outgoingContent, poolId, key);
      if (row === undefined) return failed('CHAIN_UNKNOWN');
      await store.write([[sliceKey(row, index), slice]]);
      return succeeded();
    },
    async listOutgoing() {
      const kept = (await store.list(rowKeys.outgoing)).flatMap(([row, note]) => {
        const [, poolId = '', , key = ''] = row.split('/');
        return row === rowOf(rowKeys.outgoing, poolId, key) ? [{ poolId, key, note }] : [];
      });
      return succeeded(kept.sort((a, b) => (a.key < b.key ? -1 : 1)));
    },
    async readOutgoingContent(poolId: Id, key: string) {
      const row = rowOf(rowKeys.outgoingContent, poolId, key);
      const slices = (await slicesOf(poolId, key)).map(([, slice]) => slice);
      const content = slices.length > 0 ? concatBytes(...slices) : row && (await store.get(row));
      return succeeded(content ? { content } : {});
    },
    async forgetOutgoing(poolId: Id, key: string) {
      const prefixes = [rowKeys.outgoing, rowKeys.outgoingContent];
      const rows = prefixes.flatMap((prefix) => rowOf(prefix, poolId, key) ?? []);
      const erase = (row: string) => writer.erase(row);
      const eraseSlices = async () =>
        Promise.all((await slicesOf(poolId, key)).map(([row]) => erase(row)));
      await Promise.all([...rows.map(erase), eraseSlices()]);
      return succeeded();
    },
  };
}
