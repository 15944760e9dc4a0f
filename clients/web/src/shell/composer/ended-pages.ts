// Detects that another page of this browser has closed, so that exactly one page takes over the closed page's unsent
// messages.

import { logged } from '../../platform/log.ts';

export const PAGE_ID = crypto.randomUUID();

const taken = new Map<string, Promise<void>>();

/**
 * Resolves once this page has the Web Lock of page `pageId`, which means that the other page has closed and no third
 * page has taken over. This page keeps the lock until it closes.
 */
export function acquirePageLock(pageId: string): Promise<void> {
  const held =
    taken.get(pageId) ??
    new Promise<void>((resolve) => {
      const hold = () => new Promise<never>(() => resolve());
      navigator.locks
        .request(`rockpool-page/${pageId}`, hold)
        .catch(logged('What a page has not sent was not taken over.'));
    });
  taken.set(pageId, held);
  return held;
}

/** Calls `takeOver` at once, and whenever another tab stores an unsent message. Returns a function that stops watching. */
export function watchOtherPages(takeOver: () => void): () => void {
  const onStorage = ({ key, newValue }: StorageEvent) => {
    if (newValue !== null && /rockpool-(unsent|early)/.test(key ?? '')) takeOver();
  };
  addEventListener('storage', onStorage);
  takeOver();
  return () => removeEventListener('storage', onStorage);
}
