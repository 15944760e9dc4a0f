// Removes message texts from notifications when the browser's lock is turned on.

import { closeNotifications } from '../../platform/adapters/notifications.ts';
import { changeState } from '../../platform/service-worker/notifications.ts';

/** The service worker's stored state is changed at once, because a push may arrive before the page is opened again. */
export async function hideNotificationTexts(): Promise<void> {
  // The records stored from pushes are deleted even if notifications are off, because some may remain from a time when
  // they were on.
  await changeState(
    (before) => before && { ...before, showsText: false, pushed: undefined, chats: {} },
  );
  await closeNotifications();
}
