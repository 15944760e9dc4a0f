// Asks the engine for the entries that the reader comes near to: those before the list, and those in the gap between the
// place of a jump and the newest entries.

import type { PoolView } from '@rockpool/client-core';
import { useEffect, useMemo } from 'react';
import { useServices } from '../../platform/services.ts';

/** Entries are read when the reader is this many rows from where they are missing. */
const NEAR_ROWS = 30;

/**
 * `pool.entries` are those of the list. Returns whether some are missing near the visible rows. Nothing is asked for
 * without these, as while the list is on its way to an entry.
 */
export function useMissingEntries(
  { id, entries, earlier, hasOlder = false }: PoolView,
  visible: { readonly startIndex: number; readonly endIndex: number } | undefined,
): boolean {
  const { rockpool } = useServices();
  const { olderMs, newerMs } = earlier ?? {};
  const gapAt = useMemo(
    () => (newerMs === undefined ? -1 : entries.findIndex(({ timeMs }) => timeMs >= newerMs)),
    [entries, newerMs],
  );
  const { startIndex = Infinity, endIndex = -Infinity } = visible ?? {};
  const isNear = (at: number) =>
    at >= 0 && startIndex < at + NEAR_ROWS && at < endIndex + NEAR_ROWS;
  // The list holds its first visible row in place, so the gap is filled from the side of that row.
  const isAboveGap = startIndex < gapAt;
  const timeMs = isNear(gapAt) && isAboveGap ? newerMs : isNear(0) ? olderMs : undefined;
  const needsOlder = earlier ? isNear(gapAt) && !isAboveGap : hasOlder && isNear(0);
  useEffect(() => {
    // If this fails, the reader can scroll away and back to try again.
    if (timeMs !== undefined) rockpool.showFrom(id, { timeMs }).catch(() => {});
  }, [rockpool, id, timeMs]);
  // The engine ignores the request while it reads, so it is repeated when the list has changed.
  const askedAt = needsOlder ? entries : undefined;
  useEffect(() => {
    if (askedAt !== undefined) rockpool.showOlder(id);
  }, [rockpool, id, askedAt]);
  return timeMs !== undefined || needsOlder;
}
