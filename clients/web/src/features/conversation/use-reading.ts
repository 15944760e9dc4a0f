// Tells the engine which unread messages the person has on the screen, and keeps the list from running past the others.

import { type Entry, type Id, isUnread, type PoolView } from '@rockpool/client-core';
import { useEffect, useEffectEvent, useMemo, useRef, useState } from 'react';
import { useServices, useView } from '../../services.ts';
import type { EntryScroll } from './use-entry-scroll.ts';

/** Missed messages arrive in several parts, the newest first. After a pause of this length, all have come. */
const CATCHING_UP_MS = 3_000;

export interface Reading {
  /** The message at which the line "New messages" stands. It stays until the person writes, or others arrive unseen. */
  readonly line: Id | undefined;
  /** The numbers of unread messages outside the screen. */
  readonly above: number;
  readonly below: number;
}

/** `pool.entries` are those of the list. */
export function useReading(pool: PoolView, scroll: EntryScroll, isSeen: boolean): Reading {
  const { entries, unreadRuns } = pool;
  const { rockpool } = useServices();
  const { atEnd, sought, virtualizer } = scroll;
  const unread = useMemo(
    () =>
      unreadRuns ? entries.flatMap(({ id }, at) => (isUnread({ unreadRuns }, id) ? at : [])) : [],
    [entries, unreadRuns],
  );
  const { startIndex = 0, endIndex = -1 } = virtualizer.range ?? {};
  const [line, setLine] = useLine(pool, scroll);
  const isMissed = useCatchingUp(pool, scroll, unread);
  const hadUnseen = useRef(false);

  const look = useEffectEvent(() => {
    if (scroll.isSeeking()) hadUnseen.current = true;
    if (scroll.isSeeking() || !scroll.scroller.current?.clientHeight) return;
    const idAt = (at: number) => entries[at]?.id ?? '';
    const missed = unread.find((at) => isMissed(entries[at]));
    if (missed !== undefined && missed < startIndex) {
      const isFirstUnlisted = missed === 0 && pool.unread > unread.length;
      return scroll.seekUnread(isFirstUnlisted ? undefined : idAt(missed));
    }
    const shown = isSeen ? unread.filter((at) => startIndex <= at && at <= endIndex) : [];
    if (shown.length > 0) rockpool.markShown(pool.id, shown.map(idAt));
    // At the end, the list is on its way to what is below.
    const unseen = unread.find((at) => !isSeen || at < startIndex || (at > endIndex && !atEnd));
    if (unseen !== undefined && !hadUnseen.current) setLine(idAt(unseen));
    hadUnseen.current = unseen !== undefined;
  });
  // After every render, once its rows are measured.
  useEffect(() => {
    const frame = requestAnimationFrame(() => look());
    return () => cancelAnimationFrame(frame);
  });

  if (sought !== undefined) return { line, above: 0, below: 0 };
  const unlisted = pool.unread - unread.length;
  const isGapBelow = (entries[startIndex]?.timeMs ?? 0) < (pool.earlier?.newerMs ?? 0);
  return {
    line,
    above: unread.filter((at) => at < startIndex).length + (isGapBelow ? 0 : unlisted),
    below: unread.filter((at) => at > endIndex).length + (isGapBelow ? unlisted : 0),
  };
}

function useLine({ entries }: PoolView, { sought }: EntryScroll) {
  const [line, setLine] = useState<Id>();
  const ownNewest = useOwnNewest(entries);
  useEffect(() => {
    if (ownNewest !== undefined) setLine(undefined);
  }, [ownNewest]);
  if (typeof sought === 'object' && sought.isUnread && sought.entryId !== line) {
    setLine(sought.entryId);
  }
  return [line, setLine] as const;
}

function useOwnNewest(entries: readonly Entry[]): Id | undefined {
  const newest = entries.at(-1);
  return newest?.deviceId === useView().me?.deviceId ? newest?.id : undefined;
}

/**
 * Returns a function that says whether the list should go back to an unread message above the screen. It does for messages that
 * continue the conversation where the person left it. It does not for a late one, nor once the person has moved the list.
 */
function useCatchingUp({ entries }: PoolView, scroll: EntryScroll, unread: readonly number[]) {
  const { atEnd, sought } = scroll;
  const [openedAtMs] = useState(() => {
    const missed = new Set(unread);
    const isHad = ({ mine, kind }: Entry, at: number) =>
      mine || ((kind === 'text' || kind === 'file') && !missed.has(at));
    return entries.findLast(isHad)?.timeMs ?? 0;
  });
  const caughtUpMs = useRef(openedAtMs);
  const ledAtMs = useRef(-Infinity);
  const wasAtEnd = useRef(true);
  const newestMs = entries.at(-1)?.timeMs ?? 0;
  const ownNewest = useOwnNewest(entries);
  const catchUp = useEffectEvent(() => {
    caughtUpMs.current = newestMs;
  });
  useEffect(() => {
    if (typeof sought === 'object' && sought.isUnread) ledAtMs.current = performance.now();
    else if (sought !== undefined && sought !== 'unread') catchUp();
  }, [sought]);
  useEffect(() => {
    if (ownNewest !== undefined || (atEnd && !wasAtEnd.current)) catchUp();
    wasAtEnd.current = atEnd;
  }, [ownNewest, atEnd]);
  const readUpToMs = (entries[unread.at(-1) ?? -1]?.timeMs ?? 0) <= caughtUpMs.current && newestMs;
  useEffect(() => {
    if (readUpToMs === false) return;
    const timer = setTimeout(() => catchUp(), CATCHING_UP_MS);
    return () => clearTimeout(timer);
  }, [readUpToMs]);
  return (entry: Entry | undefined) => {
    const isLed =
      scroll.movedAtMs() < ledAtMs.current && performance.now() < ledAtMs.current + CATCHING_UP_MS;
    return (atEnd || isLed) && entry !== undefined && entry.timeMs > caughtUpMs.current;
  };
}
