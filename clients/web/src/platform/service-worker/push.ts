// Shows Web Push messages as notifications, and opens the message when its notification is clicked.

import { decodePush } from '@rockpool/protocol/push';
import { pathOf } from '../place/place.ts';
import { CALL_ANSWERED, RECORDS_PUSHED, SUBSCRIPTION_CHANGED, TEST_PUSHED } from './build.ts';
import {
  type About,
  changeState,
  isReminderDue,
  setBadge,
  showMessage,
  showUpdate,
  targetOf,
  titleOf,
  withPush,
} from './notifications.ts';
import { currentCallState, withPushedRing } from './pushed-call.ts';
import { hasEditOrDeletion, removeSummary } from './pushed-revisions.ts';
import { openPlace } from './windows.ts';

/**
 * The wait for the stored state is limited, because a frozen page may keep the database locked for many minutes (WebKit
 * bug 315804).
 */
const STATE_WAIT_MS = 5_000;

export function handlePush(
  worker: ServiceWorkerGlobalScope,
  sendUnsent: () => Promise<unknown>,
): void {
  worker.addEventListener('push', (event) => {
    event.waitUntil(show(worker, new Uint8Array(event.data?.arrayBuffer() ?? [])));
  });
  worker.addEventListener('pushsubscriptionchange', (event) => {
    event.waitUntil(askForSubscription(worker));
  });
  worker.addEventListener('notificationclick', (event) => {
    event.notification.close();
    const chosen = onNotificationClick(worker, event.notification.data ?? {}, event.action);
    event.waitUntil(event.action === 'decline' ? chosen.then(sendUnsent) : chosen);
  });
}

/**
 * Handles a click on a notification. The answer to a call is stored for whichever page or worker runs the engine.
 * Declining a call opens no page.
 */
async function onNotificationClick(
  worker: ServiceWorkerGlobalScope,
  { poolId, entryId }: About,
  answer: string,
) {
  const opened = answer !== 'decline' && openPlace(worker, pathOf({ poolId, entryId }));
  if (entryId !== undefined && (answer === 'accept' || answer === 'decline')) {
    await changeState((before) => before && { ...before, answered: { poolId, entryId, answer } });
    await tellPages(worker, CALL_ANSWERED);
  }
  await opened;
}

/** Shows a notification even for a push that cannot be decoded, because browsers end a subscription whose pushes show nothing. */
async function show(worker: ServiceWorkerGlobalScope, bytes: Uint8Array): Promise<void> {
  const { message, records = [], call, subject, says } = decodePush(bytes) ?? {};
  const push = { id: crypto.randomUUID(), pool: message?.pool ?? '', records, timeMs: Date.now() };
  const counted = changeState((before) => before && withPush(before, message?.count ?? 0, push));
  // Without the stored state, the notification is still shown.
  const state = await inTime(counted);
  // An edit or deletion makes the pool's stored summary stale. It is removed first, because the person may tap the
  // notification at once. With the passkey lock on, `pushed` is undefined and no screen is stored.
  if (state?.pushed && hasEditOrDeletion(records)) await inTime(removeSummary(push.pool));
  const about = message ? { ...targetOf(message, state), timeMs: Date.now() } : {};
  if (state !== undefined) setBadge(state.unread);
  if (subject?.is === 'test') {
    await showUpdate(worker.registration, {}, { body: state?.subjects?.test?.[0] ?? '' });
    return void (await tellPages(worker, TEST_PUSHED));
  }
  const callState = call && currentCallState(call, Date.now(), state?.clockAheadMs);
  const hasRungOften =
    callState === 'ringing' && !(await countRing(`${message?.pool}/${message?.author}`));
  // No sound is needed if a page has the focus. Such a page still gets a push when the message reached it through other
  // members, because the sender has then had no confirmation.
  const isSilenced = hasRungOften || (await pagesOf(worker)).some(({ focused }) => focused);
  const told = message && {
    ...message,
    poolName: titleOf(message, state),
    call: callState,
    subject,
    says,
    isSilenced,
  };
  await showMessage(worker.registration, about, told, state);
  if (await tellPages(worker, RECORDS_PUSHED)) return;
  if (state?.paused === undefined || !isReminderDue(state, Date.now())) return;
  await showUpdate(worker.registration, {}, { body: state.paused });
  await changeState((before) => before && { ...before, remindedMs: Date.now() });
}

/** Resolves to undefined if the database operation fails or takes longer than STATE_WAIT_MS. */
function inTime<T>(change: Promise<T>): Promise<T | undefined> {
  return new Promise((resolve) => {
    setTimeout(resolve, STATE_WAIT_MS, undefined);
    change.then(resolve, () => resolve(undefined));
  });
}

function pagesOf(worker: ServiceWorkerGlobalScope): Promise<readonly WindowClient[]> {
  return worker.clients.matchAll({ type: 'window', includeUncontrolled: true });
}

/** Counts an incoming call, and returns false if the caller has rung too often. */
async function countRing(caller: string): Promise<boolean> {
  let mayRing = true;
  const counted = changeState((before) => {
    const rings = withPushedRing(before?.rings ?? {}, caller, Date.now());
    mayRing = rings !== undefined;
    return before && rings ? { ...before, rings } : before;
  });
  // If the stored count is unavailable, the call rings, because one ring too many is better than a missed call.
  await inTime(counted);
  return mayRing;
}

/** Posts a message to all open pages, and returns false if no page is open. */
async function tellPages(worker: ServiceWorkerGlobalScope, type: string): Promise<boolean> {
  const pages = await pagesOf(worker);
  for (const page of pages) page.postMessage({ type });
  return pages.length > 0;
}

/** Only a page can announce a new push subscription to the members. If none is open, the person is notified instead. */
async function askForSubscription(worker: ServiceWorkerGlobalScope): Promise<void> {
  const hasPage = await tellPages(worker, SUBSCRIPTION_CHANGED);
  // `pushsubscriptionchange` also fires when the person has revoked the permission to notify.
  if (hasPage || Notification.permission !== 'granted') return;
  const body = (await changeState((state) => state))?.paused;
  if (body !== undefined) await showUpdate(worker.registration, {}, { body });
}
