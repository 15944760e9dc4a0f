// What the person has chosen for this browser, and what the browser allows. All tabs share it.

import { NOTIFICATION_CHOICES } from '@rockpool/client-core/news';
import { useEffect, useState, useSyncExternalStore } from 'react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import {
  isBorrowedComputer,
  keepIfPossible,
  pageStorage,
} from '../../platform/adapters/borrowed-computer.ts';
import { isAppleTab } from '../../platform/adapters/install-offer.ts';
import { logged } from '../../platform/log.ts';
import { changeRow } from '../../platform/service-worker/notifications.ts';

const KEYS = {
  ...NOTIFICATION_CHOICES,
  /** A PushState, from the tab that subscribes. */
  push: 'rockpool.notifications.push',
  /** Set once the offer to install has been answered. */
  install: 'rockpool.notifications.install',
} as const;

/** Whether a closed browser is woken. `unoffered`: the servers send no pushes. */
export type PushState = 'on' | 'unoffered' | 'failed';

/** `uninstalled`: an iPhone or iPad, where only an app on the home screen may notify. */
type Permission = NotificationPermission | 'unsupported' | 'uninstalled';

const listeners = new Set<() => void>();

/**
 * The permission is cached: reading it blocks until the browser's main process answers, and React would read it for each view.
 */
let knownPermission: Permission | undefined;

function subscribe(onChange: () => void): () => void {
  const listener = () => {
    knownPermission = undefined;
    onChange();
  };
  listeners.add(listener);
  // A permission is changed in the browser's own window, after which the page gets the focus back.
  for (const type of ['storage', 'focus']) addEventListener(type, listener);
  return () => {
    listeners.delete(listener);
    // Without a listener, a change would go unnoticed.
    if (listeners.size === 0) knownPermission = undefined;
    for (const type of ['storage', 'focus']) removeEventListener(type, listener);
  };
}

export function setSetting(name: keyof typeof KEYS, value: string): void {
  keepIfPossible(KEYS[name], value);
  for (const listener of listeners) listener();
  if ((name === 'choice' || name === 'text') && keepsCopy())
    changeRow<Choices>(CHOICES_ROW, (before) => ({ ...before, [KEYS[name]]: value })).catch(
      logged('A choice for notifications was not stored.'),
    );
}

// Browsers write localStorage seconds late, so a phone that ends the browser would turn notifications off again, or show their texts.
// These two choices have a copy in IndexedDB.
const CHOICES_ROW = 'choices';
type Choices = Readonly<Record<string, string>>;

function keepsCopy(): boolean {
  return !isAgentWindow && !isBorrowedComputer && permissionHere() === 'granted';
}

/** False until the choices are those that the person has made last. */
export function useRestoredChoices(): boolean {
  const [isRestored, setRestored] = useState(() => !keepsCopy());
  useEffect(() => {
    if (isRestored) return;
    void changeRow<Choices>(CHOICES_ROW, (stored) => stored)
      .catch(logged('The choices for notifications were not read.'))
      .then((choices = {}) => {
        for (const [key, value] of Object.entries(choices)) keepIfPossible(key, value);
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
  // Chrome takes the permission from sites that are not visited, and a window has a new origin after each start of its agent.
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
