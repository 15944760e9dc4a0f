import { closeNotifications, notifyingWorker } from '../../platform/adapters/notifications.ts';
import { changeState } from '../../platform/service-worker/notifications.ts';

/** Called when the browser is being locked, because a push may arrive before anybody opens the page again. */
export async function hideNotificationTexts(): Promise<void> {
  if ((await notifyingWorker()) === undefined) return;
  await changeState((before) => before && { ...before, showsText: false });
  await closeNotifications();
}
