// Controls the scroll position of a conversation. A reader at the end stays there when entries are added or
// change their height. A reader further up keeps their place.

import type { Id, PoolView } from '@rockpool/client-core';
import { useVirtualizer, type Virtualizer } from '@tanstack/react-virtual';
import {
  type KeyboardEvent,
  type RefObject,
  useCallback,
  useDeferredValue,
  useEffect,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
} from 'react';
import { logged } from '../../platform/log.ts';
import { CONVERSATION_END } from '../../platform/place/place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { hasPart } from '../message/albums.ts';
import { rangeOfFound } from './found-words.ts';
import { type KeyedRows, keyOf, withKeys } from './row-keys.ts';
import {
  type Target,
  useAddressedEntry,
  useLoadTarget,
  useSaveScrollPosition,
} from './use-addressed-entry.ts';

/** Browsers round heights and scroll positions, so a list that is scrolled to its end can seem to be this far from the end. */
const ROUNDING_PX = 2;
const ROW_ESTIMATE_PX = 64;
const OVERSCAN_ROWS = 12;
/**
 * A target stays active for this many frames, because the virtualizer needs that long to scroll to an index, and older
 * entries that arrive meanwhile change the target's index.
 */
const STEERING_FRAMES = 10;

type ScrollGoal = Target | 'oldest' | 'unread';

export type EntryScroll = ReturnType<typeof useEntryScroll>;

/** `onMissing` is called if the URL names a message that is not on this device. */
export function useEntryScroll(pool: PoolView, onMissing: () => void) {
  const { id, entries, earlier } = pool;
  const hasOlder = earlier ? earlier.olderMs !== undefined : pool.hasOlder === true;
  const { rockpool } = useServices();
  const { me } = useView();
  const scroller = useRef<HTMLElement>(null);
  const virtualizer = useRows(scroller, entries);
  const { atEnd, updateAtEnd } = useStayAtEnd(scroller, virtualizer);
  const { sought, setSought, isSeeking, seekUnread, onReached } = useScrollGoal(id);
  const movedAtMs = useRef(-Infinity);
  const stopSeeking = () => {
    movedAtMs.current = performance.now();
    setSought(undefined);
  };
  // Scroll to a message that the person has just written.
  const newest = entries.at(-1);
  const ownNewest = newest?.deviceId === me?.deviceId ? newest?.id : undefined;
  useEffect(() => {
    if (ownNewest === undefined) return;
    setSought(undefined);
    virtualizer.scrollToEnd();
  }, [virtualizer, ownNewest, setSought]);
  useAddressedEntry(pool, (target, isOpening) => {
    setSought(target ?? (isOpening && pool.unread > 0 ? 'unread' : undefined));
    if (target === undefined) virtualizer.scrollToEnd();
  });
  const top = entries[virtualizer.range?.startIndex ?? 0]?.id;
  useSaveScrollPosition(id, atEnd ? CONVERSATION_END : top, sought !== undefined);
  useLoadTarget(pool, typeof sought === 'object' ? sought : undefined, ({ align }) => {
    stopSeeking();
    if (align === 'center') onMissing();
  });
  const soughtAt =
    typeof sought === 'object' ? entries.findIndex((it) => hasPart(it, sought.entryId)) : -1;
  useScrollToGoal({ virtualizer, updateAtEnd, sought, soughtAt, onReached });
  const oldest = sought === 'oldest' ? entries[0] : undefined;
  useEffect(() => {
    if (oldest === undefined) return;
    const frame = requestAnimationFrame(() => {
      virtualizer.scrollToOffset(0);
      updateAtEnd();
      if (!hasOlder) setSought(undefined);
    });
    return () => cancelAnimationFrame(frame);
  }, [virtualizer, updateAtEnd, oldest, hasOlder, setSought]);
  const lacksOldest = sought === 'oldest' && hasOlder;
  useEffect(() => {
    if (lacksOldest) rockpool.showFrom(id, { timeMs: 0 }).catch(() => setSought(undefined));
  }, [lacksOldest, rockpool, id, setSought]);
  const isMoving = sought !== undefined || atEnd;
  const readsMissing = useMissingEntries(pool, (!isMoving && virtualizer.range) || undefined);

  // Home and End are handled here, because the browser's animated scrolling stops midway when a row is measured and the
  // list corrects its position.
  const onKeyDown = (event: KeyboardEvent) => {
    // Move the focus to the list, because scrolling may remove the focused row from the DOM.
    if (/^(Page|Home|End)/.test(event.key)) scroller.current?.focus({ preventScroll: true });
    const isJump = ['Home', 'End'].includes(event.key) && !event.altKey && !event.shiftKey;
    stopSeeking();
    if (isJump && event.key === 'Home') setSought('oldest');
    if (!isJump) return;
    event.preventDefault();
    if (event.key === 'Home') virtualizer.scrollToOffset(0);
    else virtualizer.scrollToEnd();
    updateAtEnd();
  };
  return {
    scroller,
    virtualizer,
    handlers: { onScroll: updateAtEnd, onKeyDown, onWheel: stopSeeking, onTouchMove: stopSeeking },
    ...{ atEnd, sought, isSeeking, seekUnread, stopSeeking },
    /** Returns when the person last scrolled, as a `performance.now()` timestamp. */
    movedAtMs: () => movedAtMs.current,
    readsOlder: readsMissing || (pool.hasOlder === true && sought !== undefined && soughtAt === -1),
  };
}

function useRows(scroller: RefObject<HTMLElement | null>, entries: PoolView['entries']) {
  const latest = useRef<KeyedRows>(undefined);
  if (latest.current?.rows !== entries) latest.current = withKeys(entries, latest.current);
  const keyed = latest.current;
  return useVirtualizer({
    count: entries.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW_ESTIMATE_PX,
    getItemKey: (index) => (entries[index] ? keyOf(keyed, entries[index].id) : index),
    // The rows outside the screen are rendered only after the first frame.
    overscan: useDeferredValue(OVERSCAN_ROWS, 0),
    anchorTo: 'end',
    // Start at the end. Otherwise the oldest rows would be rendered first and replaced before anybody sees them.
    initialOffset: () => entries.length * ROW_ESTIMATE_PX,
  });
}

/** Holds the pending scroll target, until the list has loaded and reached it, or the person scrolls elsewhere. */
function useScrollGoal(poolId: Id) {
  const { rockpool } = useServices();
  const [sought, setState] = useState<ScrollGoal>();
  // The target is also kept in a ref, because state changes only with the next render, and rows that scroll by until
  // then must not count as read.
  const latest = useRef<ScrollGoal>(undefined);
  const setSought = useCallback((next: ScrollGoal | undefined) => {
    latest.current = next;
    setState(next);
  }, []);
  // Clear only the target that was reached, because a link may have set a new target in the same frame.
  const onReached = useCallback(
    (target: ScrollGoal) => {
      if (latest.current === target) setSought(undefined);
    },
    [setSought],
  );
  const isAsking = sought === 'unread';
  useEffect(() => {
    if (!isAsking) return;
    const go = (entryId?: Id) => {
      if (latest.current === 'unread') setSought(entryId ? unreadTarget(entryId) : undefined);
    };
    rockpool.showFrom(poolId, { firstUnread: true }).then(
      (shown) => go(shown.ok ? shown.value.entryId : undefined),
      () => go(),
    );
  }, [isAsking, rockpool, poolId, setSought]);
  return {
    sought,
    setSought,
    onReached,
    isSeeking: () => latest.current !== undefined,
    /** Scrolls to the given unread message, or to the first unread message if none is given. */
    seekUnread: (entryId?: Id) => setSought(entryId ? unreadTarget(entryId) : 'unread'),
  };
}

function unreadTarget(entryId: Id): Target {
  return { entryId, align: 'start', isUnread: true };
}

/** Scrolls to the sought entry once it is in the list, and then calls `onReached`. */
function useScrollToGoal(list: {
  readonly virtualizer: Virtualizer<HTMLElement, Element>;
  readonly updateAtEnd: () => void;
  readonly sought: ScrollGoal | undefined;
  readonly soughtAt: number;
  readonly onReached: (sought: ScrollGoal) => void;
}): void {
  const { virtualizer, updateAtEnd, sought, soughtAt, onReached } = list;
  useEffect(() => {
    if (sought === undefined || soughtAt === -1) return;
    const { align = 'start', words = '' } = typeof sought === 'object' ? sought : {};
    let frames = 0;
    // Wait until new rows are measured. With their estimated heights, the list may seem to fit and so to be at its end.
    let frame = requestAnimationFrame(function steer() {
      if (frames === 0) {
        virtualizer.scrollToIndex(soughtAt, { align });
        updateAtEnd();
      }
      const offset = align === 'center' ? offsetInTallRow(virtualizer, soughtAt, words) : undefined;
      if (offset !== undefined) {
        virtualizer.scrollToOffset(offset);
        updateAtEnd();
      }
      if (frames++ < STEERING_FRAMES) frame = requestAnimationFrame(steer);
      else onReached(sought);
    });
    return () => cancelAnimationFrame(frame);
  }, [virtualizer, updateAtEnd, sought, soughtAt, onReached]);
}

/**
 * For a row that is taller than the list, returns the scroll position that shows the search words, or else the row's
 * start. Returns undefined for other rows.
 */
function offsetInTallRow(
  { scrollElement: list }: Virtualizer<HTMLElement, Element>,
  index: number,
  words: string,
): number | undefined {
  const row = list?.querySelector(`[data-index="${index}"]`);
  if (!list || !row || row.clientHeight <= list.clientHeight) return undefined;
  const offsetOf = (part: Element | Range) =>
    list.scrollTop + part.getBoundingClientRect().top - list.getBoundingClientRect().top;
  const found = rangeOfFound(row.querySelector('.entry-text') ?? row, words);
  return Math.max(offsetOf(row), found ? offsetOf(found) - list.clientHeight / 2 : 0);
}

function useStayAtEnd(
  scroller: RefObject<HTMLElement | null>,
  virtualizer: Virtualizer<HTMLElement, Element>,
) {
  const [atEnd, setAtEnd] = useState(true);
  // The position is also kept in a ref, because state changes only with the next render, and until then a reader who
  // scrolls up would be pulled back to the end.
  const latest = useRef({ atEnd: true, scrollTop: 0, clientWidth: 0, clientHeight: 0 });

  const updateAtEnd = useCallback(() => {
    if (scroller.current === null) return;
    const { scrollTop, clientWidth, clientHeight } = scroller.current;
    // A growing row moves the end away but does not change scrollTop. So a lower scrollTop means that the reader has
    // scrolled up, unless the list's width has changed.
    const before = latest.current;
    const isResized = before.clientWidth !== 0 && clientWidth !== before.clientWidth;
    // When one banner replaces another, the list is briefly taller, and the browser lowers scrollTop. That must not
    // count as the reader scrolling up.
    const isNudged =
      clientHeight !== before.clientHeight && before.scrollTop - scrollTop < before.clientHeight;
    const stays = before.atEnd && (scrollTop >= before.scrollTop || isResized || isNudged);
    const atEnd = stays || isAtEnd(scroller.current);
    latest.current = { atEnd, scrollTop, clientWidth, clientHeight };
    setAtEnd(latest.current.atEnd);
  }, [scroller]);

  const stayAtEnd = useCallback(() => {
    if (scroller.current === null || !latest.current.atEnd) return;
    if (!isAtEnd(scroller.current)) virtualizer.scrollToEnd();
    latest.current.scrollTop = scroller.current.scrollTop;
  }, [scroller, virtualizer]);

  // Runs after every render, because each new entry or row height causes one.
  useLayoutEffect(stayAtEnd);
  useEffect(() => {
    const list = scroller.current;
    if (list === null) return;
    let before = list.getBoundingClientRect();
    // The list is resized when the window is, and when the message field grows while the person types.
    const observer = new ResizeObserver(() => {
      const now = list.getBoundingClientRect();
      // If a bar above the list has appeared or disappeared, compensate so that the messages stay under the pointer.
      if (!latest.current.atEnd && Math.abs(now.bottom - before.bottom) < ROUNDING_PX)
        list.scrollTop += now.top - before.top;
      before = now;
      updateAtEnd();
      stayAtEnd();
    });
    observer.observe(list);
    return () => observer.disconnect();
  }, [scroller, updateAtEnd, stayAtEnd]);

  return { atEnd, updateAtEnd };
}

function isAtEnd({ scrollTop, scrollHeight, clientHeight }: HTMLElement): boolean {
  return scrollHeight - clientHeight - scrollTop < ROUNDING_PX;
}

// The code below asks the engine for missing entries as the reader approaches them: entries before the list, and
// entries in the gap between a jump's target and the newest entries.

/** Missing entries are loaded when the reader is within this many rows of them. */
const NEAR_ROWS = 30;

/**
 * Loads the entries that are missing near the visible rows, and returns whether there are any. `entries` must be the
 * list's rows. Nothing is loaded while `visible` is undefined, as when the list is scrolling to an entry.
 */
function useMissingEntries(
  { id, entries, earlier, hasOlder = false }: PoolView,
  visible: { readonly startIndex: number; readonly endIndex: number } | undefined,
): boolean {
  const { rockpool } = useServices();
  const { olderMs, newerMs } = earlier ?? {};
  const gapAt = useMemo(
    () => (newerMs === undefined ? -1 : entries.findIndex(({ timeMs }) => timeMs >= newerMs)),
    [entries, newerMs],
  );
  const { startIndex = Infinity, endIndex = -Infinity } = visible ?? {};
  const isNear = (at: number) =>
    at >= 0 && startIndex < at + NEAR_ROWS && at < endIndex + NEAR_ROWS;
  // The list keeps its first visible row in place, so the gap is filled from the side of that row.
  const isAboveGap = startIndex < gapAt;
  const timeMs = isNear(gapAt) && isAboveGap ? newerMs : isNear(0) ? olderMs : undefined;
  const needsOlder = earlier ? isNear(gapAt) && !isAboveGap : hasOlder && isNear(0);
  useEffect(() => {
    // If loading fails, the reader can scroll away and back to try again.
    if (timeMs !== undefined)
      rockpool.showFrom(id, { timeMs }).catch(logged('Missing messages were not read.'));
  }, [rockpool, id, timeMs]);
  // The engine ignores `showOlder` while it is loading, so the request is repeated whenever the entries change.
  const askedAt = needsOlder ? entries : undefined;
  useEffect(() => {
    if (askedAt !== undefined) rockpool.showOlder(id);
  }, [rockpool, id, askedAt]);
  return timeMs !== undefined || needsOlder;
}
