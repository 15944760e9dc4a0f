// Provides hooks for the screen size, the page's visibility and focus, and the time zone.

import { useCallback, useMemo, useSyncExternalStore } from 'react';
import { zoneKey } from '../platform/language/formatter.ts';

/** Matches screens that show one pane at a time. home.css uses the same breakpoint. */
export const ONE_PANE = '(max-width: 767px)';

export function useMediaQuery(query: string): boolean {
  const list = useMemo(() => matchMedia(query), [query]);
  const subscribe = useCallback(
    (notify: () => void) => {
      list.addEventListener('change', notify);
      return () => list.removeEventListener('change', notify);
    },
    [list],
  );
  return useSyncExternalStore(subscribe, () => list.matches);
}

/** Returns false while another tab or program covers the page. */
export function usePageVisible(): boolean {
  return useSyncExternalStore(subscribeToVisibility, () => document.visibilityState === 'visible');
}

/** Browsers have no event for a change of time zone, so the zone is read at each render and when the page is shown again. */
export function useZone(): string {
  return useSyncExternalStore(subscribeToVisibility, zoneKey, zoneKey);
}

function subscribeToVisibility(notify: () => void): () => void {
  document.addEventListener('visibilitychange', notify);
  return () => document.removeEventListener('visibilitychange', notify);
}

/** Returns true only if the page is visible and has the focus, so not while the person works in a window beside it. */
export function usePageInUse(): boolean {
  const hasFocus = useSyncExternalStore(subscribeToFocus, () => document.hasFocus());
  return usePageVisible() && hasFocus;
}

function subscribeToFocus(notify: () => void): () => void {
  for (const type of ['focus', 'blur']) addEventListener(type, notify);
  return () => {
    for (const type of ['focus', 'blur']) removeEventListener(type, notify);
  };
}

/** Matches screens on which the details fit beside the conversation instead of covering it. */
export const WIDE_SCREEN = '(min-width: 1024px)';
