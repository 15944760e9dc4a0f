// What the cards of files, and the questions about last copies, need of the backup.

import type { FileEntry, Id, PoolView } from '@rockpool/client-core';
import { useEffect, useSyncExternalStore } from 'react';
import { useServices } from '../../platform/services.ts';
import { t } from './texts.ts';

/**
 * For a file on the screen. One that would come by itself from a device is now asked of the backup, which sends no old file unasked.
 * Returns words for a lacking file that is there.
 */
export function useFileFromBackup(poolId: Id, { id, transfer }: FileEntry): string | undefined {
  const { rockpool } = useServices();
  const isThere = useSyncExternalStore(rockpool.subscribe, () => {
    if (transfer.state !== 'waiting') return false;
    const { ownPool, pools } = rockpool.view();
    return (
      [ownPool, ...pools].find((it) => it?.id === poolId)?.backup?.files?.includes(id) === true
    );
  });
  const isDue = isThere && !transfer.onRequest;
  useEffect(() => {
    // The card shows a download that fails.
    if (isDue) void rockpool.fetchFile(poolId, id);
  }, [isDue, rockpool, poolId, id]);
  return isThere ? t('hasFile') : undefined;
}

/** Empty if none of their pools has a backup. */
export function backupOfCopies(
  copies: readonly { readonly pool: PoolView | undefined; readonly entryId: Id }[],
): string {
  if (!copies.some(({ pool }) => pool?.backup?.isOn)) return '';
  const areListed = copies.every(({ pool, entryId }) => pool?.backup?.files?.includes(entryId));
  return t(areListed ? 'lastCopy.listed' : 'lastCopy.unlisted');
}

/** The same for all files of these pools. A sleeping pool does not tell which of them are listed. */
export function backupOfPools(pools: readonly (PoolView | undefined)[]): string {
  const idsOf = (pool: PoolView | undefined) =>
    pool?.isAsleep ? [''] : (pool?.files.map(({ id }) => id) ?? []);
  return backupOfCopies(pools.flatMap((pool) => idsOf(pool).map((entryId) => ({ pool, entryId }))));
}
