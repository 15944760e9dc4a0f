// Reports every update in the pools exactly once, starting from a given view.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { ClientView, Entry, Id, PoolView } from '@rockpool/client-core';
import { type Source, storedMessage } from '../../agent/find-messages.ts';
import type { MessageEvents } from '../../agent/message-events.ts';
import { allPools } from '../../agent/pool-facts.ts';
import { EntryReport, type Update } from '../../agent/report-entries.ts';

/** A message's reply reference and mentions are separate records, which arrive a moment after the message. */
export const RELATIONS_WAIT_MS = 250;

export interface Followed {
  /** If `pool` is omitted, all pools are followed. */
  readonly pool?: Id | undefined;
  /** If true, the private chats with the current members of `pool` are followed too. */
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
  /**
   * If this predicate is given, the first view also yields updates. The predicate selects which of the entries stored
   * by earlier runs are reported.
   */
  readonly wasMissed?: ((entry: Entry) => boolean) | undefined;
  onView(view: ClientView, updates: readonly Update[]): void;
  onLateChanges(updates: readonly Update[]): void;
  /** Called if a change to an old message could not be read from the store. */
  onLost(cause: unknown): void;
}

/** Reports updates to `follower` until `source.gone` aborts. */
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
  const lateReads = new SerialQueue();
  const update = () => {
    const view = rockpool.view();
    for (const pool of allPools(view)) {
      const { id, lateChanges } = pool;
      if (lateChanges === undefined || seen.has(lateChanges) || !isFollowed(follower, view, id))
        continue;
      seen.add(lateChanges);
      lateReads
        .run(async () => follower.onLateChanges(await lateChangesOf(source, pool, sinceMs)))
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

/**
 * Returns the edits of and reactions to old messages. The messages must be read from the store, so these updates may be
 * reported after newer updates.
 */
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
