// Tells when another page of this browser has ended, so that exactly one page takes over what it has not sent.

import { logged } from '../../platform/log.ts';

export const PAGE_ID = crypto.randomUUID();

const taken = new Map<string, Promise<void>>();

/** Resolves once that page has ended, and no other one has taken its place. This page keeps the place until it ends itself. */
export function takePlaceOf(pageId: string): Promise<void> {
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

/** Calls `takeOver` now, and whenever another tab notes something that it has yet to send. Returns the function that ends this. */
export function watchOtherPages(takeOver: () => void): () => void {
  const onStorage = ({ key, newValue }: StorageEvent) => {
    if (newValue !== null && /rockpool-(unsent|early)/.test(key ?? '')) takeOver();
  };
  addEventListener('storage', onStorage);
  takeOver();
  return () => removeEventListener('storage', onStorage);
}
