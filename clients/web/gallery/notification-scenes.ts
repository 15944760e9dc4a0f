// The states of notifications, which lie in the browser and not in the view.

import type { ClientView } from '@rockpool/client-core';
import { setSetting } from '../src/features/notifications/settings.ts';

export function notificationScenes(home: ClientView): Record<string, ClientView> {
  const me = home.me && { me: { ...home.me, quietHours: { from: 22 * 60, to: 7 * 60 } } };
  return {
    'notifications-offer': home,
    'notifications-on': { ...home, ...me },
    'notifications-denied': home,
    'notifications-iphone': home,
  };
}

/** Makes the browser seem as the scene needs it. The gallery has no service worker, so nothing subscribes. */
export function pretendNotifications(scene: string): void {
  const pretend = (object: object, name: string, value: unknown) =>
    Object.defineProperty(object, name, { value });
  const isOn = scene === 'notifications-on' || scene === 'note-install';
  const permission = isOn ? 'granted' : scene === 'notifications-denied' ? 'denied' : 'default';
  pretend(Notification, 'permission', permission);
  localStorage.removeItem('rockpool.notifications');
  // The notes for owners must not wait for an answer to the offer.
  const isOffered = /^(notifications-offer|note-(notifications|secondOwner|staleLink))/.test(scene);
  if (!isOffered) setSetting('choice', isOn ? 'on' : 'off');
  setSetting('push', 'on');
  if (scene !== 'notifications-iphone') return;
  Reflect.deleteProperty(window, 'Notification');
  pretend(navigator, 'vendor', 'Apple');
  pretend(navigator, 'maxTouchPoints', 5);
}
