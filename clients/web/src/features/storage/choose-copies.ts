// Chooses which last copies to suggest for deletion when the device is short of space. A last copy is a file that could
// be lost for everybody if this device deleted it.

import type { FileEntry, Id, PoolView, Rockpool, StorageView } from '@rockpool/client-core';

type LastCopy = Extract<Awaited<ReturnType<Rockpool['lastCopies']>>, { ok: true }>['value'][number];
export type Copy = LastCopy & { readonly pool: PoolView; readonly entry: FileEntry };

/** The suggestion leaves this fraction of the storage limit free, so that the next photo does not exceed it again. */
const HEADROOM = 0.25;

/** Finds the pool that shows each copy, because a private chat may show an entry that another pool stores. */
export function inPools(copies: readonly LastCopy[], pools: readonly PoolView[]): readonly Copy[] {
  const shown = new Map(
    pools.flatMap((pool) => pool.files.map((entry) => [entry.id, { pool, entry }] as const)),
  );
  return copies.flatMap((copy) => {
    const place = shown.get(copy.entryId);
    return place === undefined ? [] : { ...copy, ...place };
  });
}

/**
 * Returns the preselected files: the oldest files that free enough space or, if no space is needed, the files that
 * exist only on this device.
 */
export function copiesToFree(
  copies: readonly LastCopy[],
  { settings, lastCopyBytes = 0 }: StorageView,
): ReadonlySet<Id> {
  let missing = lastCopyBytes - settings.cacheBytes * (1 - HEADROOM);
  if (missing <= 0)
    return new Set(copies.flatMap(({ entryId, isOnlyHere }) => (isOnlyHere ? entryId : [])));
  const chosen = new Set<Id>();
  for (const { entryId, size, isNeeded } of copies) {
    if (isNeeded || missing <= 0) continue;
    chosen.add(entryId);
    missing -= size;
  }
  return chosen;
}
