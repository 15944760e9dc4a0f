import { deliveryMark, type FileEntry, type PoolView } from '@rockpool/client-core';
import type { Message } from '../../shell/rights.ts';

export interface Unsent {
  readonly texts: number;
  /** Others may have a file's card, but none of them has its content. */
  readonly files: readonly FileEntry[];
}

/** What this person has sent, and would be lost without this device, or without all of their devices. */
export function unsentIn(
  pools: readonly PoolView[],
  without: 'device' | 'person' = 'device',
): Unsent {
  const unsent = pools.map((pool) => {
    const isUnsent = (entry: Message) => {
      const mark = deliveryMark(entry, pool);
      if (mark?.state !== 'here') return false;
      if (entry.kind === 'file' && entry.transfer.isUnsent) return true;
      return entry.heldByOthers === 0 || (without === 'person' && mark.awaited.length > 0);
    };
    return {
      texts: pool.entries.filter((entry) => entry.kind === 'text' && isUnsent(entry)),
      files: pool.files.filter(isUnsent),
    };
  });
  return {
    texts: unsent.flatMap((it) => it.texts).length,
    files: unsent.flatMap((it) => it.files),
  };
}
