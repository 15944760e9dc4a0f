// Collapses the messages of people who are blocked or were not allowed to write.

import type { Entry, Id, PoolView } from '@rockpool/client-core';

export interface ShownEntries {
  readonly entries: readonly Entry[];
  /** Maps the id of each placeholder entry to the number of messages that it hides. */
  readonly hidden: ReadonlyMap<Id, number>;
}

/**
 * If a person is blocked or was not allowed to write, each run of their messages is collapsed to its first entry,
 * unless that entry is in `opened`. The entry named in the URL (`addressedId`) begins a new run, so that the list can
 * scroll to it.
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
