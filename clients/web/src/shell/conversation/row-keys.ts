// Keeps row keys stable, because the list restores its scroll position by the key of the topmost visible row. Loading
// older entries can extend the first row, if it is an album or a run of hidden messages. That changes the row's id, but
// its key must stay the same, or the list jumps.

import type { Entry, Id } from '@rockpool/client-core';

export interface KeyedRows {
  readonly rows: readonly Entry[];
  /** Maps a row's id to its key, where the two differ. Keys are only ever swapped, so no two rows have the same key. */
  readonly keys: ReadonlyMap<Id, Id>;
}

export function keyOf({ keys }: KeyedRows, id: Id): Id {
  return keys.get(id) ?? id;
}

export function withKeys(rows: readonly Entry[], before?: KeyedRows): KeyedRows {
  const keys = before?.keys ?? new Map();
  const [first, second] = before?.rows ?? [];
  if (!before || !first || rows.some(({ id }) => id === first.id)) return { rows, keys };
  const heir = rows[rows.findIndex(({ id }) => id === second?.id) - 1];
  if (heir === undefined) return { rows, keys };
  const exchanged = new Map(keys)
    .set(heir.id, keyOf(before, first.id))
    .set(first.id, keyOf(before, heir.id));
  return { rows, keys: exchanged };
}
