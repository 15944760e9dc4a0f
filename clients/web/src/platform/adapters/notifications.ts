// The page's access to the notifications that it and its service worker have shown.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { deleteDB } from 'idb';
import { logged } from '../log.ts';
import {
  type About,
  type CallAnswer,
  type ClickedTarget,
  changeRow,
  changeState,
  NOTIFICATIONS_DATABASE,
  type Notifying,
  OPENED_ROW,
  withNotificationsLock,
} from '../service-worker/notifications.ts';

/** The timeout of `endNotifications`, because unsubscribing may hang on the browser's push service. */
const END_TIMEOUT_MS = 3_000;
/** A tap on a notification is ignored after this time, because the page was then opened for another reason. */
const TAP_AGE_MAX_MS = 20_000;

/**
 * Returns the service worker's registration, or undefined without the permission to notify. Android shows notifications
 * only through a service worker.
 */
export async function notifyingWorker(): Promise<ServiceWorkerRegistration | undefined> {
  const isGranted = 'Notification' in window && Notification.permission === 'granted';
  return isGranted ? navigator.serviceWorker?.getRegistration() : undefined;
}

export async function closeNotifications(
  isDone = (_about: About) => true,
  shownBy?: Notifying,
): Promise<void> {
  const worker = shownBy ?? (await notifyingWorker());
  if (worker === undefined) return;
  await withNotificationsLock(async () => {
    for (const shown of await worker.getNotifications())
      if (isDone(shown.data ?? {})) shown.close();
  });
}

/** Returns the answer that the person chose in this call's notification, if any, and removes it from storage. */
export async function takeCallAnswer(entryId: string): Promise<CallAnswer | undefined> {
  if ((await notifyingWorker()) === undefined) return undefined;
  let answer: CallAnswer | undefined;
  await changeState((state) => {
    if (state?.answered?.entryId !== entryId) return state;
    answer = state.answered.answer;
    return { ...state, answered: undefined };
  });
  return answer;
}

/** Returns the path of the notification that the person has just tapped, if any, and removes it from storage. */
export async function takeOpenedPath(): Promise<string | undefined> {
  let path: string | undefined;
  await changeRow<ClickedTarget>(OPENED_ROW, (opened) => {
    if (opened && Date.now() - opened.timeMs < TAP_AGE_MAX_MS) path = opened.path;
    return undefined;
  });
  return path;
}

const changes = new SerialQueue();
let hasEnded = false;

/** Runs changes of the push subscription one after the other, and none after a sign-out. */
export function changeSubscription(change: () => Promise<unknown>): void {
  changes
    .run(async () => hasEnded || change())
    .catch(logged('The push subscription was not changed.'));
}

async function endSubscription(): Promise<void> {
  const worker = await notifyingWorker();
  await (await worker?.pushManager.getSubscription())?.unsubscribe();
}

/**
 * Ends the push subscription and removes all notifications and their data, so that nothing wakes this browser after a
 * sign-out. Never rejects.
 */
export async function endNotifications(): Promise<void> {
  hasEnded = true;
  const ended = Promise.allSettled([
    // A pending change of the subscription may never finish, or may still subscribe. So the subscription is ended both
    // immediately and after that change.
    endSubscription(),
    changes.settled().then(endSubscription),
    closeNotifications(),
    deleteDB(NOTIFICATIONS_DATABASE),
    navigator.clearAppBadge?.(),
  ]);
  await Promise.race([ended, new Promise((resolve) => setTimeout(resolve, END_TIMEOUT_MS))]);
}
