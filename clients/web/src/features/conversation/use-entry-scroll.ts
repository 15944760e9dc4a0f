// Controls the scroll position of a conversation. A reader at the end stays there when entries are added or
// change their height. A reader further up keeps their place.

import type { Id, PoolView } from '@rockpool/client-core';
import { useVirtualizer, type Virtualizer } from '@tanstack/react-virtual';
import {
  type KeyboardEvent,
  type RefObject,
  useCallback,
  useEffect,
  useLayoutEffect,
  useRef,
  useState,
} from 'react';
import type { Place } from '../../place/place.ts';
import { places, usePlace } from '../../place/use-place.ts';
import { useServices, useView } from '../../services.ts';

/** Browsers round heights and scroll positions, so the end itself can seem to be this far away. */
const ROUNDING_PX = 2;
/** Within this distance from the start, older entries are loaded. */
const START_DISTANCE_PX = 2_000;
const ROW_ESTIMATE_PX = 64;
const OVERSCAN_ROWS = 12;

/** Browsers limit how often a page may change its history. */
const REMEMBER_DELAY_MS = 300;
/** Remembered instead of an entry. The address may name a message that the reader has left. */
const THE_END = 'end';

/** An entry to scroll to. */
interface Target {
  readonly entryId: Id;
  readonly align: 'start' | 'center';
}

export function useEntryScroll({ id, entries, hasOlder = false }: PoolView) {
  const { rockpool } = useServices();
  const { me } = useView();
  const scroller = useRef<HTMLElement>(null);
  const [nearBeginning, setNearBeginning] = useState(false);
  const virtualizer = useVirtualizer({
    count: entries.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW_ESTIMATE_PX,
    getItemKey: (index) => entries[index]?.id ?? index,
    overscan: OVERSCAN_ROWS,
    anchorTo: 'end',
  });
  const { atEnd, updateAtEnd } = useStayAtEnd(scroller, virtualizer);
  // Where the list goes once the older entries up to there are read, unless the person does something else first.
  const [sought, setSought] = useState<Target | 'oldest'>();
  const stopSeeking = () => setSought(undefined);
  // Scroll to a message that the person has just written.
  const newest = entries.at(-1);
  const ownNewest = newest?.deviceId === me?.deviceId ? newest?.id : undefined;
  useEffect(() => {
    if (ownNewest === undefined) return;
    setSought(undefined);
    virtualizer.scrollToEnd();
  }, [virtualizer, ownNewest]);
  useAddressedEntry(id, (target) => {
    setSought(target);
    if (target === undefined) virtualizer.scrollToEnd();
  });
  const top = entries[virtualizer.range?.startIndex ?? 0]?.id;
  useRememberedTop(id, atEnd ? THE_END : top, sought !== undefined);
  useEffect(() => {
    if (sought === undefined) return;
    // Wait until new rows are measured. With their estimated heights, the list may seem to fit and so to be at its end.
    const frame = requestAnimationFrame(() => {
      const at = sought === 'oldest' ? -1 : entries.findIndex(({ id }) => id === sought.entryId);
      if (sought === 'oldest') virtualizer.scrollToOffset(0);
      else if (at !== -1) virtualizer.scrollToIndex(at, { align: sought.align });
      updateAtEnd();
      if (at === -1 && hasOlder) rockpool.showOlder(id);
      else setSought(undefined);
    });
    return () => cancelAnimationFrame(frame);
  }, [virtualizer, updateAtEnd, sought, entries, hasOlder, rockpool, id]);

  const onScroll = () => {
    updateAtEnd();
    const isNearBeginning = (scroller.current?.scrollTop ?? 0) < START_DISTANCE_PX;
    setNearBeginning(isNearBeginning);
    if (hasOlder && isNearBeginning) rockpool.showOlder(id);
  };
  // Browsers animate these keys, and stop on the way when a row is measured and the list corrects its position.
  const onKeyDown = (event: KeyboardEvent) => {
    // The row with the focus may leave the page.
    if (/^(Page|Home|End)/.test(event.key)) scroller.current?.focus({ preventScroll: true });
    const isJump = ['Home', 'End'].includes(event.key) && !event.altKey && !event.shiftKey;
    setSought(isJump && event.key === 'Home' ? 'oldest' : undefined);
    if (!isJump) return;
    event.preventDefault();
    if (event.key === 'Home') virtualizer.scrollToOffset(0);
    else virtualizer.scrollToEnd();
    updateAtEnd();
  };
  return {
    scroller,
    virtualizer,
    handlers: { onScroll, onKeyDown, onWheel: stopSeeking, onTouchMove: stopSeeking },
    atEnd,
    readsOlder: hasOlder && (nearBeginning || sought !== undefined),
  };
}

/** Calls `go` at first, and after each step to a message of this pool or away from one. Without a target, it means the end. */
function useAddressedEntry(poolId: Id, go: (target: Target | undefined) => void): void {
  const place = usePlace();
  const before = useRef<Place>(undefined);
  useEffect(() => {
    const last = before.current;
    before.current = place;
    // A dialog or a pane opens and closes without moving the list.
    const isCovered = ({ dialog, pane }: Place) => dialog !== undefined || pane !== undefined;
    const isAgain = place.entryId !== undefined && last !== place && !isCovered(place);
    const stays = last && last.entryId === place.entryId && (!isAgain || isCovered(last));
    if (stays) return;
    const top = places.topEntryIn(poolId);
    if (top === THE_END) go(undefined);
    else if (top !== undefined) go({ entryId: top, align: 'start' });
    else go(place.entryId === undefined ? undefined : { entryId: place.entryId, align: 'center' });
  });
}

/** For Back and for a reload. */
function useRememberedTop(poolId: Id, top: Id | undefined, isSeeking: boolean): void {
  useEffect(() => {
    if (isSeeking) return;
    const timer = setTimeout(() => places.setTopEntry(poolId, top), REMEMBER_DELAY_MS);
    return () => clearTimeout(timer);
  }, [poolId, top, isSeeking]);
}

function useStayAtEnd(
  scroller: RefObject<HTMLElement | null>,
  virtualizer: Virtualizer<HTMLElement, Element>,
) {
  const [atEnd, setAtEnd] = useState(true);
  // A ref, because state changes only with the next render: until then a reader who scrolls up would be pulled back to the end.
  const latest = useRef({ atEnd: true, scrollTop: 0, clientWidth: 0 });

  const updateAtEnd = useCallback(() => {
    if (scroller.current === null) return;
    const { scrollTop, clientWidth } = scroller.current;
    // A row that grows moves the end away, but leaves scrollTop as it is. A reader who scrolls up lowers it, and so may
    // another width.
    const before = latest.current;
    const isResized = before.clientWidth !== 0 && clientWidth !== before.clientWidth;
    const stays = before.atEnd && (scrollTop >= before.scrollTop || isResized);
    latest.current = { atEnd: stays || isAtEnd(scroller.current), scrollTop, clientWidth };
    setAtEnd(latest.current.atEnd);
  }, [scroller]);

  const stayAtEnd = useCallback(() => {
    if (scroller.current === null || !latest.current.atEnd || isAtEnd(scroller.current)) return;
    virtualizer.scrollToEnd();
    latest.current.scrollTop = scroller.current.scrollTop;
  }, [scroller, virtualizer]);

  // Runs after every render, because each new entry or row height causes one.
  useLayoutEffect(stayAtEnd);
  useEffect(() => {
    if (scroller.current === null) return;
    // The window changes its size, and the input field below the list grows while the person types.
    const observer = new ResizeObserver(() => {
      updateAtEnd();
      stayAtEnd();
    });
    observer.observe(scroller.current);
    return () => observer.disconnect();
  }, [scroller, updateAtEnd, stayAtEnd]);

  return { atEnd, updateAtEnd };
}

function isAtEnd({ scrollTop, scrollHeight, clientHeight }: HTMLElement): boolean {
  return scrollHeight - clientHeight - scrollTop < ROUNDING_PX;
}
