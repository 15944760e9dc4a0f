import { closeNotifications } from '../../platform/adapters/notifications.ts';
import { changeState } from '../../platform/service-worker/notifications.ts';

/** Called when the browser is being locked, because a push may arrive before anybody opens the page again. */
export async function hideNotificationTexts(): Promise<void> {
  // Pushed records may be kept from a time when the browser still had the permission.
  await changeState(
    (before) => before && { ...before, showsText: false, pushed: undefined, chats: {} },
  );
  await closeNotifications();
}
