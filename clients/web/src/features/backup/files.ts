// Finds out which files the pool backup has, for the file cards and for the warning before a last copy is deleted.

import type { FileEntry, Id, PoolView } from '@rockpool/client-core';
import { useEffect, useSyncExternalStore } from 'react';
import { useServices } from '../../platform/services.ts';
import { t } from './texts.ts';

/**
 * Starts downloading a displayed file from the backup, if the file qualifies for automatic download. The engine fetches
 * old files from the backup only when asked. Returns a hint if this device lacks the file and the backup has it.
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
    // The result is ignored, because the file's card shows a failed download.
    if (isDue) void rockpool.fetchFile(poolId, id);
  }, [isDue, rockpool, poolId, id]);
  return isThere ? t('hasFile') : undefined;
}

/**
 * Returns a sentence that says whether the backup lists all of these files. The result is empty if none of the files'
 * pools has a backup.
 */
export function filesBackupInWords(
  copies: readonly { readonly pool: PoolView | undefined; readonly entryId: Id }[],
): string {
  if (!copies.some(({ pool }) => pool?.backup?.isOn)) return '';
  const areListed = copies.every(({ pool, entryId }) => pool?.backup?.files?.includes(entryId));
  return t(areListed ? 'lastCopy.listed' : 'lastCopy.unlisted');
}

/**
 * Like `filesBackupInWords`, for all files of these pools. A sleeping pool does not report which files its backup
 * lists, so its files count as unlisted.
 */
export function poolsBackupInWords(pools: readonly (PoolView | undefined)[]): string {
  const idsOf = (pool: PoolView | undefined) =>
    pool?.isAsleep ? [''] : (pool?.files.map(({ id }) => id) ?? []);
  return filesBackupInWords(
    pools.flatMap((pool) => idsOf(pool).map((entryId) => ({ pool, entryId }))),
  );
}
