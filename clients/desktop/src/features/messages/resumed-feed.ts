// Implements both sides of a resumable event feed: the agent's requests, and the program's loop, which survives
// restarts of the agent.

import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientView } from '@rockpool/client-core';
import { map, uint } from '@rockpool/protocol/schema';
import type { AgentConnection } from '../../agent/control-client.ts';
import { eventOf } from '../../agent/event-of.ts';
import { isBlocked, storedMessage } from '../../agent/find-messages.ts';
import type { PoolEvent } from '../../agent/pool-events.ts';
import { allPools } from '../../agent/pool-facts.ts';
import type { Update } from '../../agent/report-entries.ts';
import {
  anyId,
  flag,
  type RequestContext,
  request,
  requestTable,
  typedText,
} from '../../agent/request.ts';
import { NAME_WAIT_MS } from '../../agent/update-delay.ts';
import { waitForViewUpTo } from '../../agent/wait-for-view.ts';
import { failureOf } from '../../platform/failure.ts';
import type { Note } from './event-journal.ts';
import { type Followed, isFollowed, RELATIONS_WAIT_MS } from './follow-updates.ts';

const RECONNECT_MS = 500;
const readerName = typedText(100);

/** A reader's name has a separate position for each pool, because a reader of one pool skips the events of the other pools. */
const keyOf = (name: string, pool = '') => `${pool}/${name}`;

export const RESUMING = requestTable({
  resume: request(
    map({ name: readerName }, { pool: anyId, chats: flag }),
    ({ name, pool }, { journal }) => journal.open(keyOf(name, pool)),
  ),
  /** Waits for the reader's next event. `handled` is the position of the last event that the program received. */
  resumedEvent: request(
    map({ name: readerName }, { pool: anyId, chats: flag, handled: uint() }),
    async (
      { name, pool, chats, handled },
      context,
    ): Promise<{ position: number; event: PoolEvent }> => {
      const { journal, gone, events } = context;
      const key = keyOf(name, pool);
      if (handled !== undefined) await journal.advance(key, handled + 1);
      const isWanted = (id: string) => isFollowed({ pool, chats }, context.rockpool.view(), id);
      for (;;) {
        const { position, note } = await journal.next(key, isWanted, gone);
        await waitForDetails(note, context);
        const update = await updateOf(note, context);
        if (update !== undefined) return { position, event: eventOf(update, events) };
        await journal.advance(key, position + 1);
      }
    },
  ),
});

/**
 * Maps `pool/user` to the time of the first event that lacked the pool's or the author's name. Later events do not
 * restart the wait, because a name may never arrive.
 */
const namelessSinceMs = new WeakMap<RequestContext['journal'], Map<string, number>>();

/** Waits briefly, because the reference of a reply and the name of a new member or pool arrive a moment after the entry. */
async function waitForDetails(note: Note, context: RequestContext): Promise<void> {
  const { clock, gone, journal, rockpool } = context;
  const remainingOf = (waitMs: number, sinceMs: number) =>
    Math.min(waitMs, sinceMs + waitMs - clock.nowMs());
  const notesMs = remainingOf(RELATIONS_WAIT_MS, note.notedMs);
  if (notesMs > 0) await waitForViewUpTo(notesMs, context, gone, () => undefined);
  if (remainingOf(NAME_WAIT_MS, note.notedMs) <= 0) return;
  const key = namelessIn(rockpool.view(), note);
  if (key === undefined) return;
  const since = namelessSinceMs.get(journal) ?? new Map<string, number>();
  const sinceMs = since.get(key) ?? note.notedMs;
  namelessSinceMs.set(journal, since.set(key, sinceMs));
  const nameMs = remainingOf(NAME_WAIT_MS, sinceMs);
  if (nameMs <= 0) return;
  await waitForViewUpTo(nameMs, context, gone, (view) =>
    namelessIn(view, note) === undefined ? true : undefined,
  );
}

/** Returns the key `pool/user` if the pool or the entry's author still has a placeholder name, and otherwise undefined. */
function namelessIn({ pools }: ClientView, note: Note): string | undefined {
  const pool = pools.find(({ id }) => id === note.pool);
  const author = pool?.entries.findLast(({ id }) => id === note.entry)?.author;
  const isNameless = pool?.hasInventedName || author?.hasInventedName;
  return isNameless ? `${note.pool}/${author?.userId}` : undefined;
}

/**
 * Returns undefined if the entry has since been deleted or has expired, if its author is blocked, or if the person has
 * left the pool.
 */
async function updateOf(note: Note, context: RequestContext): Promise<Update | undefined> {
  const { pool: poolId, entry: id, entryKind } = note;
  const pool = allPools(context.rockpool.view()).find((it) => it.id === poolId);
  if (pool === undefined) return undefined;
  const isIt = (entry: { readonly id: string }) => entry.id === id;
  const entry =
    pool.entries.findLast(isIt) ??
    pool.files.findLast(isIt) ??
    (await storedMessage(context, pool, id));
  if (entry?.kind !== entryKind || isBlocked({ pool, entry })) return undefined;
  return { ...note, isOn: note.isOn === 1, pool, entry } as Update;
}

export interface Reconnecting {
  /** Connects to the agent. Rejects with AGENT_NOT_RUNNING while the agent is not running. */
  open(): Promise<AgentConnection>;
  release(agent: AgentConnection): void;
}

/**
 * Resolves once the agent records events for this reader. Whenever the agent stops, the returned generator waits for
 * the agent to return.
 */
export async function resumeFeed(
  first: AgentConnection,
  reader: Followed & { readonly name: string },
  connections: Reconnecting,
) {
  await first.request(RESUMING.resume, reader);
  return (async function* (): AsyncGenerator<PoolEvent> {
    let agent: AgentConnection | undefined = first;
    let handled: number | undefined;
    try {
      for (;;) {
        try {
          agent ??= await connections.open();
          const { position, event } = await agent.request(RESUMING.resumedEvent, {
            ...reader,
            handled,
          });
          handled = position;
          yield event;
        } catch (error) {
          if (!isAgentAway(error)) throw error;
          if (agent !== undefined) connections.release(agent);
          // The first attempt to reconnect has no delay, because that attempt detects whether the program itself has
          // closed the connection.
          else await sleep(RECONNECT_MS);
          agent = undefined;
        }
      }
    } finally {
      if (agent !== undefined) connections.release(agent);
    }
  })();
}

function isAgentAway(error: unknown): boolean {
  const code = failureOf(error)?.code ?? (error instanceof Error && 'code' in error && error.code);
  return code === 'AGENT_STOPPED' || code === 'AGENT_NOT_RUNNING';
}
