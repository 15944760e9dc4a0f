// Shows what Web Push brings, and opens the message of a notification that is clicked.

import { decodePushPayload } from '@rockpool/protocol/push';
import { pathOf } from '../place/place.ts';
import { SUBSCRIPTION_CHANGED } from './build.ts';
import { type About, changeState, setBadge, showMessage, showNews } from './notifications.ts';
import { openPlace } from './windows.ts';

/** One push adds at most this much to the number on the icon. */
const COUNT_MAX = 99;

export function handlePush(worker: ServiceWorkerGlobalScope): void {
  worker.addEventListener('push', (event) => {
    event.waitUntil(show(worker.registration, new Uint8Array(event.data?.arrayBuffer() ?? [])));
  });
  worker.addEventListener('pushsubscriptionchange', (event) => {
    event.waitUntil(askForSubscription(worker));
  });
  worker.addEventListener('notificationclick', (event) => {
    const { poolId, entryId }: About = event.notification.data ?? {};
    event.notification.close();
    event.waitUntil(openPlace(worker, pathOf({ poolId, entryId })));
  });
}

/** Also shows a push that cannot be read: browsers end a subscription whose pushes show nothing. */
async function show(registration: ServiceWorkerRegistration, bytes: Uint8Array): Promise<void> {
  const message = decodePushPayload(bytes);
  const about = message ? { poolId: message.pool, entryId: message.entry, timeMs: Date.now() } : {};
  const count = Math.min(message?.count ?? 0, COUNT_MAX);
  const counted = changeState((before) => before && { ...before, unread: before.unread + count });
  // Without the stored count, the notification is still shown.
  const state = await counted.catch(() => undefined);
  if (state !== undefined) setBadge(state.unread);
  await showMessage(registration, about, message, state);
}

/** A new subscription is of no use until the members know it, and only a page can tell them. */
async function askForSubscription(worker: ServiceWorkerGlobalScope): Promise<void> {
  const pages = await worker.clients.matchAll({ type: 'window', includeUncontrolled: true });
  for (const page of pages) page.postMessage({ type: SUBSCRIPTION_CHANGED });
  // The event also comes when the person has taken the permission back.
  if (pages.length > 0 || Notification.permission !== 'granted') return;
  const body = (await changeState((state) => state))?.paused;
  if (body !== undefined) await showNews(worker.registration, {}, { body });
}
