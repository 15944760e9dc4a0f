// Determines which entry to scroll to, from the URL and the browser's history.

import type { Id, PoolView } from '@rockpool/client-core';
import { useEffect, useEffectEvent, useRef } from 'react';
import { logged } from '../../platform/log.ts';
import { CONVERSATION_END, type Place, placeOf } from '../../platform/place/place.ts';
import { places, usePlace } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import { hasPart } from '../message/albums.ts';
import { poolTraits } from '../traits.ts';
import { takeFoundWords } from './found-words.ts';

/** Saving the position is delayed, because browsers limit how often a page may change its history. */
const REMEMBER_DELAY_MS = 300;
/** How long to wait for the message of a clicked notification, which still has to come from the push or the mailbox. */
const ARRIVAL_WAIT_MS = { push: 2_000, fetch: 10_000 };

/** An entry to scroll to. */
export interface Target {
  readonly entryId: Id;
  readonly align: 'start' | 'center';
  /** The search words, if a search result led to the entry. */
  readonly words?: string | undefined;
  /** The line "New messages" is placed at this entry. */
  readonly isUnread?: true;
}

/** Has the engine load the target if it is older than the loaded entries. Calls `onMissing` if it is not found. */
export function useLoadTarget(
  pool: PoolView,
  target: Target | undefined,
  onMissing: (target: Target) => void,
): void {
  const { rockpool } = useServices();
  const show = useEffectEvent(async ({ entryId }: Target) => {
    if (pool.entries.some((entry) => hasPart(entry, entryId))) return true;
    const shown = await rockpool
      .showFrom(pool.id, { entryId })
      .catch(logged('The message in the address was not read.'));
    return shown?.ok === true && shown.value.entryId === entryId;
  });
  const waitMs = useEffectEvent(
    () => ARRIVAL_WAIT_MS[poolTraits(pool).laterDelivery ? 'fetch' : 'push'],
  );
  const giveUp = useEffectEvent(onMissing);
  useEffect(() => {
    if (target === undefined) return;
    let isWanted = true;
    const seek = async () => {
      if (await show(target)) return;
      if (target.align === 'center') {
        await new Promise((resolve) => setTimeout(resolve, waitMs()));
        if (isWanted && (await show(target))) return;
      }
      if (isWanted) giveUp(target);
    };
    void seek();
    return () => {
      isWanted = false;
    };
  }, [target]);
}

/**
 * Calls `go` when the pool opens, and after each navigation to or from a message of this pool. An undefined target
 * means the end of the conversation.
 */
export function useAddressedEntry(
  { id: poolId, unread }: PoolView,
  go: (target: Target | undefined, isOpening: boolean) => void,
): void {
  const place = usePlace();
  const before = useRef<Place>(undefined);
  useEffect(() => {
    const last = before.current;
    before.current = place;
    // A dialog or a pane opens and closes without moving the list.
    const isCovered = ({ dialog, pane }: Place) => dialog !== undefined || pane !== undefined;
    const isBare = (it?: Place) => it?.poolId === poolId && !isCovered(it) && !it.entryId;
    // Detects that the person has opened the same pool again, which does not remount the conversation. On a narrow
    // screen it stays mounted behind the list of pools, and on a wide screen the pool's row can be pressed again.
    const isChosen = last?.pane === 'pools' || (last !== place && isBare(last) && isBare(place));
    const isReopened = isChosen && place.poolId === poolId && unread > 0;
    const isAgain = place.entryId !== undefined && last !== place && !isCovered(place);
    const stays = last && last.entryId === place.entryId && (!isAgain || isCovered(last));
    if (stays && !isReopened) return;
    const isOpening = last === undefined || isReopened;
    const top = places.topEntryIn(poolId);
    if (top !== undefined && top !== CONVERSATION_END)
      go({ entryId: top, align: 'start' }, isOpening);
    else if (top === CONVERSATION_END || place.entryId === undefined) go(undefined, isOpening);
    else
      go(
        { entryId: place.entryId, align: 'center', words: takeFoundWords(place.entryId) },
        isOpening,
      );
  });
}

/** Stores the position in the conversation, so that Back and a reload return to it. */
export function useSaveScrollPosition(poolId: Id, top: Id | undefined, isSeeking: boolean): void {
  useEffect(() => {
    if (isSeeking) return;
    const { entryId } = placeOf(location.hash);
    const timer = setTimeout(() => {
      // A link may have changed the URL to another message before the page was notified. Saving the old position would
      // then override that message.
      if (placeOf(location.hash).entryId === entryId) places.setTopEntry(poolId, top);
    }, REMEMBER_DELAY_MS);
    return () => clearTimeout(timer);
  }, [poolId, top, isSeeking]);
}
