// Hooks and functions for navigating between pools, messages and dialogs.

import type { Id } from '@rockpool/client-core';
import { useEffect, useSyncExternalStore } from 'react';
import { flushSync } from 'react-dom';
import type { Place } from './place.ts';
import { PlaceHistory } from './place-history.ts';

export const places = new PlaceHistory(window);

export function usePlace(): Place {
  return useSyncExternalStore(places.subscribe, places.current);
}

export function goTo(place: Place): void {
  places.goTo(place);
}

/** Opens a pool. The start page's history entry is replaced, because going back to the start page would open this pool again. */
export function openPool(poolId: Id): void {
  const { poolId: before, pane } = places.current();
  if (before === undefined && pane === undefined) places.replace({ poolId });
  else places.goTo({ poolId });
}

/**
 * Opens a pool unless it is already open. A pool appears before the action that creates or joins it has ended, so the
 * person may already have opened something in it.
 */
export function openNewPool(poolId: Id): void {
  if (places.current().poolId !== poolId) openPool(poolId);
}

/** Scrolls to a message, even if the URL already names that message. */
export function openEntry(poolId: Id, entryId: Id): void {
  const { entryId: before, dialog } = places.current();
  // Navigate twice: the list treats the first step as only closing the dialog, and does not scroll for it.
  if (before === entryId && dialog !== undefined) flushSync(() => goTo({ poolId, entryId }));
  goTo({ poolId, entryId });
}

/** Opens a dialog. If another is open, its history entry is replaced, so that one step back closes the new dialog. */
export function openDialog(dialog: string): void {
  const place = places.current();
  if (place.dialog === undefined) places.goTo({ ...place, dialog });
  else places.replace({ ...place, dialog });
}

/**
 * Ties a dialog to the URL, so that Back closes the dialog and a reload opens it again. A dialog that is not allowed is
 * removed from the URL, because it would otherwise open by itself later.
 */
export function useDialog(name: string, isAllowed: boolean) {
  const isNamed = usePlace().dialog === name;
  useEffect(() => {
    if (isNamed && !isAllowed) closeDialog(name);
  }, [name, isNamed, isAllowed]);
  return {
    isOpen: isNamed && isAllowed,
    open: () => openDialog(name),
    close: () => closeDialog(name),
  };
}

/** Does nothing if the person has already navigated away from the dialog. */
export function closeDialog(name: string): void {
  const place = places.current();
  if (place.dialog === name) places.returnTo({ ...place, dialog: undefined });
}
