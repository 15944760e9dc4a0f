// The page's side of Background Sync, which is in src/platform/service-worker/background-sync.ts.

import { type Platform, type Rockpool, unsentIn } from '@rockpool/client-core';
import { logged } from '../log.ts';
import { UNSENT, type UnsentAnswer } from '../service-worker/build.ts';
import { showUnsent } from '../service-worker/notifications.ts';
import { isIos } from './is-phone.ts';
import { closeNotifications, notifyingWorker } from './notifications.ts';

/**
 * How long a hidden page waits before it notifies the person of unsent messages. This is long enough to send a text
 * message, and short enough that the page is not yet suspended.
 */
const REMINDER_DELAY_MS = 1_500;
/**
 * On iOS, the delay is repeated up to this many times while a text message is being sent. A premature reminder would
 * stay, because WebKit cannot close a notification soon after showing it (WebKit bug 309940).
 */
const IOS_DELAYS_MAX = 4;

interface SyncingRegistration extends ServiceWorkerRegistration {
  readonly sync?: { register(tag: string): Promise<void> };
}

export const pageVisibility: NonNullable<Platform['visibility']> = {
  isHidden: () => document.visibilityState === 'hidden',
  watch(changed) {
    document.addEventListener('visibilitychange', changed);
    return () => document.removeEventListener('visibilitychange', changed);
  },
};

let isPreparing = false;

/** Records whether the composer has files that the person has sent but the engine has not received yet. */
export function setHasPreparingFiles(hasFiles: boolean): void {
  isPreparing = hasFiles;
}

/**
 * Answers the service worker's questions about unsent messages, which tells the worker that this page runs the engine.
 * Returns a function that stops answering.
 */
export function answerWorker(rockpool: Rockpool): () => void {
  const channel = new BroadcastChannel(UNSENT);
  channel.onmessage = ({ data }) => {
    const ofEngine = rockpool.hasUnsent() === false ? 'sent' : 'sending';
    const answer: UnsentAnswer = isPreparing ? 'preparing' : ofEngine;
    if (data === UNSENT) channel.postMessage(answer);
  };
  return () => channel.close();
}

/**
 * Requests Background Sync when the page is hidden with unsent messages. Shows a reminder instead if Background Sync is
 * unavailable, or if the passkey lock is on, under which the service worker cannot decrypt the stored data. Returns a
 * function that stops watching.
 */
export function watchUnsent(rockpool: Rockpool, isLocked: boolean): () => void {
  const isDue = () => pageVisibility.isHidden() && (isPreparing || rockpool.hasUnsent() === true);
  const pause = () => new Promise((resolve) => setTimeout(resolve, REMINDER_DELAY_MS));
  const isTextOnItsWay = () => {
    const { server, pools } = rockpool.view();
    const hasFiles = isPreparing || unsentIn(pools).files.length > 0;
    return isDue() && !hasFiles && navigator.onLine && server.status === 'online';
  };
  let [isFollowing, hasEnded] = [false, false];
  const follow = async () => {
    const reminds = isLocked || !(await registerSync());
    if (navigator.onLine && rockpool.view().server.status !== 'offline') await pause();
    for (
      let remaining = isIos() ? IOS_DELAYS_MAX : 0;
      remaining > 0 && isTextOnItsWay();
      remaining--
    )
      await pause();
    const worker = reminds && isDue() ? await notifyingWorker() : undefined;
    if (worker) await showUnsent(worker);
    while (isDue() && !hasEnded) await pause();
    if (worker) await closeNotifications(({ isUnsent }) => isUnsent === true);
  };
  const check = async () => {
    if (isFollowing || !isDue()) return;
    isFollowing = true;
    await follow().catch(logged('The person was not reminded of unsent messages.'));
    isFollowing = false;
  };
  const ends = [rockpool.subscribe(() => void check()), pageVisibility.watch(() => void check())];
  return () => {
    hasEnded = true;
    for (const end of ends) end();
  };
}

/** Returns false if the browser has no Background Sync, or the person has turned it off. */
async function registerSync(): Promise<boolean> {
  const worker: SyncingRegistration | undefined = await navigator.serviceWorker?.getRegistration();
  const registered = worker?.sync?.register(UNSENT).then(() => true);
  return (await registered?.catch(logged('Background Sync was refused.'))) === true;
}
