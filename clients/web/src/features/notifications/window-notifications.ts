// Shows notifications in the agent's window, which has no service worker (ADR 0045). They end with the page.

import { goTo } from '../../platform/place/use-place.ts';
import type { About, Notifying } from '../../platform/service-worker/notifications.ts';

/** By tag. */
const shown = new Map<string, Notification>();

export const windowNotifications: Notifying = {
  async showNotification(title, options) {
    const notification = new Notification(title, options);
    const { tag } = notification;
    const { poolId, entryId }: About = options?.data ?? {};
    shown.set(tag, notification);
    notification.onclose = () => shown.get(tag) === notification && shown.delete(tag);
    notification.onclick = () => {
      notification.close();
      focus();
      goTo({ poolId, entryId });
    };
  },
  getNotifications: async ({ tag } = {}) =>
    [...shown.values()].filter((it) => tag === undefined || it.tag === tag),
};

// A click on one of them would lead nowhere.
addEventListener('pagehide', () => {
  for (const notification of shown.values()) notification.close();
});
