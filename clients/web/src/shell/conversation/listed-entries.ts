import type { Entry, PoolView } from '@rockpool/client-core';

/** The entries that the list has: those at the place of the last jump, then the newest. */
export function listedEntries({ earlier, entries }: PoolView): readonly Entry[] {
  return earlier === undefined ? entries : [...earlier.entries, ...entries];
}
