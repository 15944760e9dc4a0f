import { closeNotifications, notifyingWorker } from '../../platform/adapters/notifications.ts';
import { changeState } from '../../platform/service-worker/notifications.ts';

/** For a browser that is being locked: a push may come before anybody opens the page again. */
export async function hideNotificationTexts(): Promise<void> {
  if ((await notifyingWorker()) === undefined) return;
  await changeState((before) => before && { ...before, showsText: false });
  await closeNotifications();
}
