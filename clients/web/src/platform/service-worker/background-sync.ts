// Sends the messages that a stopped page has not sent (ADR 0054). While a page runs the engine, the service worker only
// waits for that page.

import { trustedWorkerUrl } from '../adapters/trusted-types.ts';
import { ENGINE_LOCK, TAB_CHANNEL } from '../tabs/messages.ts';
import {
  type Build,
  type SenderResult,
  type SenderScope,
  UNSENT,
  type UnsentAnswer,
} from './build.ts';
import { showUnsent, withNotificationsLock } from './notifications.ts';

declare const self: ServiceWorkerGlobalScope & SenderScope;

/** Chromium ends a sync event after three minutes. */
const SENDING_MAX_MS = 150_000;
const POLL_MS = 1_000;
/** A hidden page is considered frozen once this many polls about its unsent messages in a row got no answer. */
const UNANSWERED_MAX = 5;

/**
 * Imports the sender script, but only in browsers with Background Sync, which spares the others the download. A service
 * worker can import only scripts that it first imported during its installation.
 */
export function loadSender({ sender }: Build): void {
  if ('sync' in self.registration && !self.sendUnsent) importScripts(trustedWorkerUrl(sender));
}

/** Handles a sync event. If the promise rejects, the browser retries twice, some minutes later. */
export async function onSync(build: Build): Promise<void> {
  const result = await sendUnsent(build);
  const mayNotify = Notification.permission === 'granted';
  if (mayNotify && result === 'sent') await withNotificationsLock(closeReminder);
  else if (mayNotify) await showUnsent(self.registration);
  if (result === 'interrupted') throw new Error('the servers have not taken all that is unsent');
}

async function closeReminder(): Promise<void> {
  for (const shown of await self.registration.getNotifications())
    if (shown.data?.isUnsent) shown.close();
}

export function sendUnsent(build: Build): Promise<SenderResult> {
  const deadline = AbortSignal.timeout(SENDING_MAX_MS);
  // The Web Lock serialises sync events, because two concurrent events would take over the engine from each other.
  const sent = navigator.locks.request(UNSENT, async (): Promise<SenderResult> => {
    let lastAnswer: UnsentAnswer | undefined;
    for (let unanswered = 0; !deadline.aborted; ) {
      const answer = await askPage();
      if (answer === 'sent') return 'sent';
      lastAnswer = answer ?? lastAnswer;
      unanswered = answer === undefined ? unanswered + 1 : 0;
      if (!(await mayTakeEngine(unanswered))) continue;
      const result = await runEngine(build, deadline);
      if (result !== 'interrupted') return lastAnswer === 'preparing' ? 'impossible' : result;
      unanswered = 0;
    }
    return 'interrupted';
  });
  // The deadline also ends the wait, because a frozen page may keep the store locked.
  const late = new Promise<SenderResult>((end) =>
    deadline.addEventListener('abort', () => end('interrupted')),
  );
  return Promise.race([sent, late]);
}

async function askPage(): Promise<UnsentAnswer | undefined> {
  const channel = new BroadcastChannel(UNSENT);
  let answer: UnsentAnswer | undefined;
  channel.onmessage = ({ data }) => {
    answer = data;
  };
  channel.postMessage(UNSENT);
  await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  channel.close();
  return answer;
}

async function mayTakeEngine(unanswered: number): Promise<boolean> {
  const pages = await self.clients.matchAll({ type: 'window', includeUncontrolled: true });
  if (pages.some(({ visibilityState }) => visibilityState === 'visible')) return false;
  const { held = [] } = await navigator.locks.query();
  return unanswered >= (held.some(({ name }) => name === ENGINE_LOCK) ? UNANSWERED_MAX : 1);
}

/** Runs the engine in the service worker. The run is aborted as soon as a page opens or wakes up and asks for the engine. */
async function runEngine(build: Build, deadline: AbortSignal) {
  loadSender(build);
  const [tabs, wanted] = [new BroadcastChannel(TAB_CHANNEL), new AbortController()];
  tabs.onmessage = () => wanted.abort();
  const signal = AbortSignal.any([deadline, wanted.signal]);
  return (await self.sendUnsent?.(signal).finally(() => tabs.close())) ?? 'impossible';
}
