// Passes on what happens in the pools from one view on, each thing once.

import type { ClientView, Entry, Id, PoolView } from '@rockpool/client-core';
import { type Source, storedMessage } from '../../agent/find-messages.ts';
import type { MessageEvents } from '../../agent/message-events.ts';
import { allPools } from '../../agent/pool-facts.ts';
import { EntryReport, type Update } from '../../agent/report-entries.ts';

/** A message's reply reference and mentions are separate records, which arrive a moment after the message. */
export const NOTES_WAIT_MS = 250;

export interface Followed {
  /** Without it, all pools are followed. */
  readonly pool?: Id | undefined;
  /** Also the private chats with those who are members of that pool now. */
  readonly chats?: boolean | undefined;
}

export function isFollowed({ pool, chats }: Followed, { pools }: ClientView, id: Id): boolean {
  if (id === (pool ?? id)) return true;
  const partner = chats && pools.find((it) => it.id === id)?.chat?.partner.userId;
  const members = partner ? pools.find((it) => it.id === pool)?.members : undefined;
  return members?.some(({ userId }) => userId === partner) === true;
}

export interface Follower extends Followed {
  readonly sinceMs?: number | undefined;
  /** With this function, the first view is news too. It chooses among the entries that earlier runs have stored. */
  readonly wasMissed?: ((entry: Entry) => boolean) | undefined;
  onView(view: ClientView, updates: readonly Update[]): void;
  onLateChanges(updates: readonly Update[]): void;
  /** A change of an old message could not be read from the store. */
  onLost(cause: unknown): void;
}

/** Ends when `gone` aborts. */
export function followUpdates(
  source: Source & { readonly events: readonly MessageEvents[] },
  follower: Follower,
): void {
  const { rockpool, view: first, gone, events } = source;
  const { sinceMs = 0, wasMissed } = follower;
  gone.throwIfAborted();
  const report = new EntryReport(sinceMs, events, 'with own entries');
  report.hasHistory = follower.sinceMs !== undefined;
  const seen = new WeakSet(allPools(first).map(({ lateChanges = [] }) => lateChanges));
  let lateRead: Promise<void> = Promise.resolve();
  const update = () => {
    const view = rockpool.view();
    for (const pool of allPools(view)) {
      const { id, lateChanges } = pool;
      if (lateChanges === undefined || seen.has(lateChanges) || !isFollowed(follower, view, id))
        continue;
      seen.add(lateChanges);
      lateRead = lateRead
        .then(async () => follower.onLateChanges(await lateChangesOf(source, pool, sinceMs)))
        .catch(follower.onLost);
    }
    follower.onView(
      view,
      report.update(view).filter((it) => isFollowed(follower, view, it.pool.id)),
    );
  };
  gone.addEventListener('abort', rockpool.subscribe(update));
  if (wasMissed === undefined) report.update(first);
  else {
    report.wasMissed = wasMissed;
    update();
  }
}

/** Edits of and reactions to old messages. The messages are read from the store, so these may follow later news. */
async function lateChangesOf(source: Source, pool: PoolView, sinceMs: number) {
  const updates: Update[] = [];
  for (const { entryId, timeMs, reaction } of pool.lateChanges ?? []) {
    if (timeMs < sinceMs) continue;
    const entry = await storedMessage(source, pool, entryId);
    if (entry?.kind !== 'text') continue;
    updates.push(
      reaction ? { kind: 'reacted', ...reaction, pool, entry } : { kind: 'edited', pool, entry },
    );
  }
  return updates;
}
