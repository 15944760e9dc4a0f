import type { FileEntry, PoolView } from '@rockpool/client-core';

export interface Unsent {
  readonly texts: number;
  /** Others may have a file's card, but none of them has its content. */
  readonly files: readonly FileEntry[];
}

/** What this person has sent and no other device has yet. */
export function unsentIn(pools: readonly Pick<PoolView, 'entries' | 'files'>[]): Unsent {
  const texts = pools
    .flatMap(({ entries }) => entries)
    .filter(({ kind, mine, heldByOthers }) => kind === 'text' && mine && heldByOthers === 0);
  const files = pools
    .flatMap((pool) => pool.files)
    .filter(
      ({ mine, heldByOthers, transfer }) => transfer.isUnsent || (mine && heldByOthers === 0),
    );
  return { texts: texts.length, files };
}
