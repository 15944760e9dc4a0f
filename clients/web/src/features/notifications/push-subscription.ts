// Keeps the browser's Web Push subscription in sync with the person's choice and the servers' key.

import type { Rockpool } from '@rockpool/client-core';
import { timeZone } from '@rockpool/client-core/updates';
import { equalBytes } from '@rockpool/protocol';
import type { PushState } from './settings.ts';

type Engine = Pick<Rockpool, 'pushKey' | 'hasPushEnded' | 'setPushSubscription'>;
type Manager = Pick<PushManager, 'getSubscription' | 'subscribe'>;

const bytesOf = (buffer: ArrayBuffer | null | undefined) => new Uint8Array(buffer ?? []);

/**
 * Rejects if the browser cannot reach its push service, or has none. `isChecked` skips asking the nodes whether the
 * push service has ended the existing subscription.
 */
export async function subscribe(
  rockpool: Engine,
  manager: Manager,
  isChecked = false,
): Promise<PushState> {
  const answer = await rockpool.pushKey();
  // The existing subscription is kept, because it may still work.
  if (!answer.ok) return 'failed';
  if (answer.value === undefined) return unsubscribe(rockpool, manager).then(() => 'unoffered');
  const applicationServerKey = new Uint8Array(answer.value);
  const before = await manager.getSubscription();
  const hasOtherKey = !equalBytes(
    bytesOf(before?.options.applicationServerKey),
    applicationServerKey,
  );
  if (before && (hasOtherKey || (!isChecked && (await hasEnded(rockpool, before)))))
    await before.unsubscribe();
  const subscription = await manager.subscribe({ userVisibleOnly: true, applicationServerKey });
  const told = await rockpool.setPushSubscription({
    endpoint: subscription.endpoint,
    key: bytesOf(subscription.getKey('p256dh')),
    auth: bytesOf(subscription.getKey('auth')),
    zone: timeZone(),
  });
  return told.ok ? 'on' : 'failed';
}

/**
 * Asks the nodes whether the push service has ended a subscription. A browser may not notice that, and keep returning
 * the dead subscription.
 */
async function hasEnded(rockpool: Engine, { endpoint }: PushSubscription): Promise<boolean> {
  const answer = await rockpool.hasPushEnded(endpoint);
  return answer.ok && answer.value;
}

export async function unsubscribe(rockpool: Engine, manager: Manager | undefined): Promise<void> {
  await rockpool.setPushSubscription(undefined);
  await (await manager?.getSubscription())?.unsubscribe();
}
