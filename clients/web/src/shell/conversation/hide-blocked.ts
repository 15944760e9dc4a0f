import type { Entry, Id, PoolView } from '@rockpool/client-core';

export interface ShownEntries {
  readonly entries: readonly Entry[];
  /** The number of hidden messages, by the id of the entry that stands for them. */
  readonly hidden: ReadonlyMap<Id, number>;
}

/**
 * Collapses each run of messages by a person who is blocked or was not allowed to write to its first entry, unless that entry is
 * in `opened`. The entry that the address names begins a new run, so that the list can scroll to it.
 */
export function hideBlocked(
  { entries, ignored }: Pick<PoolView, 'entries' | 'ignored'>,
  opened: ReadonlySet<Id>,
  addressedId?: Id,
): ShownEntries {
  const hidden = new Map<Id, number>();
  const isHidden = (entry: Entry) =>
    (entry.kind === 'text' || entry.kind === 'file') &&
    (ignored[entry.author.userId]?.how === 'blocked' ||
      (entry.isUnpermitted === true && !entry.mine));
  if (!entries.some(isHidden)) return { entries, hidden };
  const shown: Entry[] = [];
  let first: Entry | undefined;
  for (const entry of entries) {
    const isBlocked = isHidden(entry);
    const isSought = entry.id === addressedId && !opened.has(first?.id ?? '');
    if (!isBlocked || isSought || first?.author.userId !== entry.author.userId) {
      first = isBlocked ? entry : undefined;
      shown.push(entry);
    } else if (opened.has(first.id)) shown.push(entry);
    if (first !== undefined && !opened.has(first.id)) {
      hidden.set(first.id, (hidden.get(first.id) ?? 0) + 1);
    }
  }
  return { entries: shown, hidden };
}
