// Marks messages as read once the person has seen them or scrolled past them. When a backlog arrives, scrolls back to
// its first unread message instead of following the end of the list.

import { type Entry, type Id, isUnread, type PoolView } from '@rockpool/client-core';
import { useEffect, useEffectEvent, useMemo, useRef, useState } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import { partsOf } from '../message/albums.ts';
import type { EntryScroll } from './use-entry-scroll.ts';

/** Missed messages arrive in several batches, the newest first. After a pause of this length, catching up counts as complete. */
const CATCHING_UP_MS = 3_000;
/** A message older than this counts as missed, even if it arrives while the person is watching. */
const JUST_WRITTEN_MS = 10_000;
/**
 * After a notification has opened the newest message, earlier ones may still arrive from the mailbox. For this long,
 * they count as skipped instead of unread.
 */
const LATE_ARRIVALS_MS = 10_000;

export interface Reading {
  /**
   * The message at which the "New messages" line is shown. The line stays there until the person writes, or further
   * messages arrive unseen.
   */
  readonly line: Id | undefined;
  /** The number of unread messages below the screen. */
  readonly below: number;
}

/** `pool.entries` must be the list's rows, in which albums and hidden messages are already collapsed. */
export function useReading(pool: PoolView, scroll: EntryScroll, isSeen: boolean): Reading {
  const { entries, unreadRuns } = pool;
  const { rockpool } = useServices();
  const { atEnd, sought } = scroll;
  /** This array has the ids of each row's unread entries. An album's row can have several. */
  const unreadIds = useMemo(
    () =>
      unreadRuns
        ? entries.map((row) =>
            partsOf(row).flatMap(({ id }) => (isUnread({ unreadRuns }, id) ? id : [])),
          )
        : [],
    [entries, unreadRuns],
  );
  const unread = useMemo(
    () => unreadIds.flatMap((ids, at) => (ids.length > 0 ? at : [])),
    [unreadIds],
  );
  const unlisted = pool.unread - unreadIds.flat().length;
  const screen = useOnScreen();
  const [line, setLine] = useUnreadLine(pool, scroll);
  const isMissed = useCatchingUp(pool, scroll, unread);
  const hadUnseen = useRef(false);
  const watch = useLiveArrivals(entries, unreadIds);
  const takeArrival = useReachedEnd(pool, scroll);

  /** Returns true if the check must be repeated, because a message has not been on the screen long enough. */
  const check = useEffectEvent((): boolean => {
    const list = scroll.scroller.current;
    if (scroll.isSeeking()) hadUnseen.current = true;
    const hasArrived = takeArrival(isSeen && !!list?.clientHeight);
    if (scroll.isSeeking() || !list?.clientHeight || pool.unread === 0) {
      hadUnseen.current &&= scroll.isSeeking() || pool.unread > 0;
      screen.forget();
      return false;
    }
    const { first, last } = screen.measure(list);
    const idAt = (at: number) => entries[at]?.id ?? '';
    const watched = watch(isSeen && atEnd ? unread.filter((at) => at >= first && at <= last) : []);
    if (watched.size > 0) rockpool.markShown(pool.id, [...watched]);
    const others = unread.filter((at) => !unreadIds[at]?.every((id) => watched.has(id)));
    const missed = others.find((at) => isMissed(entries[at]));
    if (missed !== undefined && missed < first) {
      const isFirstUnlisted = missed === 0 && unlisted > 0;
      scroll.seekUnread(isFirstUnlisted ? undefined : idAt(missed));
      return false;
    }
    const shown = isSeen ? unreadIds.slice(first, last + 1).flat() : [];
    const read = screen.lasting(shown);
    if (read.length > 0) rockpool.markShown(pool.id, read);
    if (hasArrived && unreadRuns) rockpool.skipUnread(pool.id, unreadRuns);
    // At the end, the list scrolls to new messages by itself, so those just below the screen do not count as unseen.
    const unseen = others.find((at) => !isSeen || at < first || (at > last && !atEnd));
    if (unseen !== undefined && !hadUnseen.current) setLine(idAt(unseen));
    hadUnseen.current = unseen !== undefined;
    return read.length < shown.length;
  });
  // This effect runs after every render, and waits one frame so that the rows are measured.
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const frame = requestAnimationFrame(function lookOn() {
      if (check()) timer = setTimeout(lookOn, SHOWN_MS_MIN / 2);
    });
    return () => {
      cancelAnimationFrame(frame);
      clearTimeout(timer);
    };
  });

  if (sought !== undefined || screen.rows === undefined) return { line, below: 0 };
  const { first, last } = screen.rows;
  const isGapBelow = (entries[first]?.timeMs ?? 0) < (pool.earlier?.newerMs ?? 0);
  return { line, below: unread.filter((at) => at > last).length + (isGapBelow ? unlisted : 0) };
}

/**
 * Returns a function that tells when to skip all unread messages: once each time the person scrolls to the end of the
 * conversation, or writes there. A delayed message that is inserted further up stays unread until the next time.
 */
function useReachedEnd({ entries }: PoolView, scroll: EntryScroll) {
  const { atEnd, sought } = scroll;
  const ownNewest = useOwnNewest(entries);
  const last = useRef({ ownNewest, isDue: true, linkedAtMs: -Infinity });
  return (isWatching: boolean): boolean => {
    const state = last.current;
    if (typeof sought === 'object' && sought.align === 'center')
      state.linkedAtMs = performance.now();
    const isAway = !atEnd || scroll.isSeeking();
    state.isDue ||= isAway || (ownNewest !== undefined && ownNewest !== state.ownNewest);
    state.ownNewest = ownNewest ?? state.ownNewest;
    if (isAway || !isWatching) return false;
    const { isDue } = state;
    state.isDue = false;
    return isDue || performance.now() < state.linkedAtMs + LATE_ARRIVALS_MS;
  };
}

/**
 * Returns a function that takes the visible rows, and finds the unread messages that have just arrived in them. These
 * count as read at once, because the next message may push them off the screen.
 */
function useLiveArrivals(entries: readonly Entry[], unreadIds: readonly (readonly Id[])[]) {
  const [openedMs] = useState(Date.now);
  const watched = useRef<ReadonlySet<Id>>(new Set());
  return (rows: readonly number[]) => {
    const sinceMs = Math.max(openedMs, Date.now() - JUST_WRITTEN_MS);
    const isNew = (at: number) => rows.includes(at) && (entries[at]?.timeMs ?? 0) >= sinceMs;
    // A message stays in the set until the engine has marked it as read, so that the list does not scroll back to it.
    watched.current = new Set(
      unreadIds.flatMap((ids, at) => ids.filter((id) => isNew(at) || watched.current.has(id))),
    );
    return watched.current;
  };
}

function useUnreadLine({ entries }: PoolView, { sought }: EntryScroll) {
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
 * Returns a function that says whether the list should scroll back to an unread message above the screen. It should if
 * the message is newer than the last one that the person has read, unless the person has scrolled in the meantime.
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

// The code below measures which rows the person can really see. The virtualizer's range is not enough: it includes
// barely visible rows, and rows that pass by during a jump.

/** A row counts as visible once this fraction of it is inside the list's frame, or `PIXELS_SHOWN_MIN` pixels of a tall row. */
const SHARE_SHOWN_MIN = 0.9;
const PIXELS_SHOWN_MIN = 160;
/** A row must be on the screen for this long to count as read. */
const SHOWN_MS_MIN = 300;

/** A range of row indexes. The range is empty if `last` is less than `first`. */
interface Rows {
  readonly first: number;
  readonly last: number;
}

function useOnScreen() {
  const [rows, setRows] = useState<Rows>();
  const sinceMs = useRef(new Map<Id, number>());
  return {
    /** The rows that were on the screen at the last call of `measure`. */
    rows,
    measure(list: HTMLElement): Rows {
      const now = rowsIn(list);
      if (now.first !== rows?.first || now.last !== rows.last) setRows(now);
      return now;
    },
    forget(): void {
      setRows(undefined);
      sinceMs.current.clear();
    },
    /** Takes all messages that are on the screen now, and returns those that have been there long enough. */
    lasting(ids: readonly Id[]): readonly Id[] {
      const [nowMs, before] = [performance.now(), sinceMs.current];
      sinceMs.current = new Map(ids.map((id) => [id, before.get(id) ?? nowMs]));
      return ids.filter((id) => nowMs - (before.get(id) ?? nowMs) >= SHOWN_MS_MIN);
    },
  };
}

function rowsIn(list: HTMLElement): Rows {
  const frame = list.getBoundingClientRect();
  const indexes = [...list.querySelectorAll<HTMLElement>('[data-index]')].flatMap((row) => {
    const { top, bottom, height } = row.getBoundingClientRect();
    const shown = Math.min(bottom, frame.bottom) - Math.max(top, frame.top);
    const needed = Math.min(Math.min(height, frame.height) * SHARE_SHOWN_MIN, PIXELS_SHOWN_MIN);
    return shown >= needed ? Number(row.getAttribute('data-index')) : [];
  });
  if (indexes.length === 0) return { first: 0, last: -1 };
  return { first: Math.min(...indexes), last: Math.max(...indexes) };
}
