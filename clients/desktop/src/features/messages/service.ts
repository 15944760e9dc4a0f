// Records events in the journal for programs that resume, from the moment when the first such program registers.

import { type Entry, Log, type Rockpool } from '@rockpool/client-core';
import { allPools } from '../../agent/pool-facts.ts';
import type { Update } from '../../agent/report-entries.ts';
import type { RunningDeps } from '../../agent/running-features.ts';
import { EventJournal } from './event-journal.ts';
import { followUpdates } from './follow-updates.ts';

declare module '../../agent/request.ts' {
  interface Services {
    readonly journal: Pick<EventJournal, 'advance' | 'next'> & {
      open(name: string): Promise<void>;
    };
  }
}

export async function start({ platform, events }: RunningDeps, rockpool: Rockpool) {
  const { clock, store } = platform;
  const log = new Log(platform.log, 'agent');
  const journal = await EventJournal.load(store);
  const stopping = new AbortController();
  const onLost = (cause: unknown) => log.error('An event was not kept for programs.', cause);
  let adding: Promise<void> | undefined;
  const add = (updates: readonly Update[]) => {
    if (updates.length > 0) adding = journal.add(updates, clock.nowMs()).catch(onLost);
  };
  let isFollowing = false;
  const follow = (wasMissed?: (entry: Entry) => boolean) => {
    isFollowing = true;
    followUpdates(
      { rockpool, view: rockpool.view(), gone: stopping.signal, events },
      { wasMissed, onLost, onView: (_, updates) => add(updates), onLateChanges: add },
    );
  };
  if (journal.hasReaders) follow(journal.missedSoFar());
  const open = (name: string) => {
    // The newest entry can be later than the local time, because the clock of another device may be ahead.
    const newestMs = allPools(rockpool.view()).map(({ entries }) => entries.at(-1)?.timeMs ?? 0);
    const opened = journal.open(name, Math.max(clock.nowMs(), ...newestMs) + 1);
    if (!isFollowing) follow();
    return opened;
  };
  const [advance, next] = [journal.advance.bind(journal), journal.next.bind(journal)];
  const stop = () => {
    stopping.abort();
    return adding;
  };
  return { provides: { journal: { open, advance, next } }, stop };
}
