import type { FileEntry, Id, PoolView, Rockpool, StorageView } from '@rockpool/client-core';

type LastCopy = Extract<Awaited<ReturnType<Rockpool['lastCopies']>>, { ok: true }>['value'][number];
export type Copy = LastCopy & { readonly pool: PoolView; readonly entry: FileEntry };

/** The part of the limit that is freed beyond the excess, so that the next photo does not bring the question back. */
const HEADROOM = 0.25;

/** A private chat may show an entry in another pool than the one that stores it. */
export function inPools(copies: readonly LastCopy[], pools: readonly PoolView[]): readonly Copy[] {
  const shown = new Map(
    pools.flatMap((pool) => pool.files.map((entry) => [entry.id, { pool, entry }] as const)),
  );
  return copies.flatMap((copy) => {
    const place = shown.get(copy.entryId);
    return place === undefined ? [] : { ...copy, ...place };
  });
}

/** What is chosen at first: the oldest files that make enough room or, if none is needed, those that exist only here. */
export function copiesToFree(
  copies: readonly LastCopy[],
  { settings }: Pick<StorageView, 'settings'>,
  excessBytes: number | undefined,
): ReadonlySet<Id> {
  if (excessBytes === undefined)
    return new Set(copies.flatMap(({ entryId, isOnlyHere }) => (isOnlyHere ? entryId : [])));
  const chosen = new Set<Id>();
  let missing = excessBytes + settings.cacheBytes * HEADROOM;
  for (const { entryId, size, isNeeded } of copies) {
    if (isNeeded || missing <= 0) continue;
    chosen.add(entryId);
    missing -= size;
  }
  return chosen;
}
