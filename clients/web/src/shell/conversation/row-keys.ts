// When older entries arrive, the list keeps the reader's place by the key of the topmost visible row. The first row may be the
// end of an album or of a run of hidden messages, which then gets another id. Its key must stay, or the list jumps.

import type { Entry, Id } from '@rockpool/client-core';

export interface KeyedRows {
  readonly rows: readonly Entry[];
  /** The keys that are not the id of their row. Keys are only ever exchanged, so no two rows have the same. */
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
