// Removes message texts from notifications when the browser's lock is turned on.

import { closeNotifications } from '../../platform/adapters/notifications.ts';
import { changeState } from '../../platform/service-worker/notifications.ts';

/** The stored state is changed at once, because a push may arrive before anybody opens the page again. */
export async function hideNotificationTexts(): Promise<void> {
  // Pushed records are cleared in any case, because some may remain from a time when the browser still had permission
  // to notify.
  await changeState(
    (before) => before && { ...before, showsText: false, pushed: undefined, chats: {} },
  );
  await closeNotifications();
}
