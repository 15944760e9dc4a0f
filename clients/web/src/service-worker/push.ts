// Shows what Web Push brings, and opens the message of a notification that is clicked.

import { decodePushPayload } from '@rockpool/protocol/push';
import { pathOf } from '../place/place.ts';
import { type About, changeState, setBadge, showMessage } from './notifications.ts';
import { openPlace } from './windows.ts';

/** That one push adds to the number on the icon. */
const COUNT_MAX = 99;

export function handlePush(worker: ServiceWorkerGlobalScope): void {
  worker.addEventListener('push', (event) => {
    event.waitUntil(show(worker.registration, new Uint8Array(event.data?.arrayBuffer() ?? [])));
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
  const state = await changeState(
    (before) => before && { ...before, unread: before.unread + count },
  ).catch(() => undefined);
  if (state !== undefined) setBadge(state.unread);
  await showMessage(registration, about, message, state);
}
