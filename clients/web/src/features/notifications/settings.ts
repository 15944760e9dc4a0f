// The person's notification settings for this browser, and the browser's permission. All tabs share the settings.

import { NOTIFICATION_CHOICES } from '@rockpool/client-core/updates';
import { useEffect, useState, useSyncExternalStore } from 'react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import {
  isBorrowedComputer,
  pageStorage,
  storeIfPossible,
} from '../../platform/adapters/borrowed-computer.ts';
import { isAppleTab } from '../../platform/adapters/install-offer.ts';
import { logged } from '../../platform/log.ts';
import { changeRow } from '../../platform/service-worker/notifications.ts';

const KEYS = {
  ...NOTIFICATION_CHOICES,
  /** The tab that subscribes stores a `PushState` under this key. */
  push: 'rockpool.notifications.push',
  /** This key is set once the offer to install the app has been answered. */
  install: 'rockpool.notifications.install',
} as const;

/** Whether pushes wake a closed browser. `unoffered` means that the servers send no pushes. */
export type PushState = 'on' | 'unoffered' | 'failed';

/** `uninstalled` means a browser tab on an iPhone or iPad, where only an app on the home screen may notify. */
type Permission = NotificationPermission | 'unsupported' | 'uninstalled';

const listeners = new Set<() => void>();

/**
 * The permission is cached, because reading it blocks until the browser's main process answers, and React would read it
 * on every render.
 */
let knownPermission: Permission | undefined;

function subscribe(onChange: () => void): () => void {
  const listener = () => {
    knownPermission = undefined;
    onChange();
  };
  listeners.add(listener);
  // The person changes the permission in the browser's own interface, so it is read again when the page gets the focus.
  for (const type of ['storage', 'focus']) addEventListener(type, listener);
  return () => {
    listeners.delete(listener);
    // The cache is dropped with the last listener, because a change of the permission would then go unnoticed.
    if (listeners.size === 0) knownPermission = undefined;
    for (const type of ['storage', 'focus']) removeEventListener(type, listener);
  };
}

export function setSetting(name: keyof typeof KEYS, value: string): void {
  storeIfPossible(KEYS[name], value);
  for (const listener of listeners) listener();
  if ((name === 'choice' || name === 'text') && copiesToIndexedDb())
    changeRow<Choices>(CHOICES_ROW, (before) => ({ ...before, [KEYS[name]]: value })).catch(
      logged('A choice for notifications was not stored.'),
    );
}

// The settings `choice` (on or off) and `text` (shown or hidden) are also stored in IndexedDB. Browsers write
// localStorage seconds late, so if a phone killed the browser, notifications could be off again or show their texts.
const CHOICES_ROW = 'choices';
type Choices = Readonly<Record<string, string>>;

function copiesToIndexedDb(): boolean {
  return !isAgentWindow && !isBorrowedComputer && permissionHere() === 'granted';
}

/** Returns false until the person's latest choices have been restored from IndexedDB. */
export function useRestoredChoices(): boolean {
  const [isRestored, setRestored] = useState(() => !copiesToIndexedDb());
  useEffect(() => {
    if (isRestored) return;
    void changeRow<Choices>(CHOICES_ROW, (stored) => stored)
      .catch(logged('The choices for notifications were not read.'))
      .then((choices = {}) => {
        for (const [key, value] of Object.entries(choices)) storeIfPossible(key, value);
        for (const listener of listeners) listener();
        setRestored(true);
      });
  }, [isRestored]);
  return isRestored;
}

export function useSetting(name: keyof typeof KEYS): string | null {
  return useSyncExternalStore(subscribe, () => pageStorage().getItem(KEYS[name]));
}

function permissionHere(): Permission {
  if ('Notification' in window && 'serviceWorker' in navigator) return Notification.permission;
  return isAppleTab() ? 'uninstalled' : 'unsupported';
}

export function useNotificationSettings() {
  const permission = useSyncExternalStore(subscribe, () => {
    knownPermission ??= permissionHere();
    return knownPermission;
  });
  const choice = useSetting('choice');
  // A granted permission can be lost: Chrome revokes it for sites that are not visited, and the desktop app's window
  // has a new origin after each start of its agent.
  const isLost = choice === 'on' && (permission === 'default' || permission === 'denied');
  return {
    permission,
    isOn: choice === 'on' && permission === 'granted',
    hasAnswered: choice !== null && !isLost,
    isLost,
    hidesText: useSetting('text') === 'hidden',
    push: useSetting('push'),
  };
}

/** Call this only after a click, because browsers penalise pages that ask unprompted. Resolves to whether the person agreed. */
export async function turnOn(): Promise<boolean> {
  const isGranted = (await Notification.requestPermission()) === 'granted';
  setSetting('choice', isGranted ? 'on' : 'off');
  return isGranted;
}
