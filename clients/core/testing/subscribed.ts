import { decodePush } from '@rockpool/protocol/push';
import { createTestSubscription } from '@rockpool/protocol/testing';
import { PUSH_PAUSE_MS } from '../src/features/notifications/limits.ts';
import { twoInAPool } from './index.ts';

export const ZONE = 'Europe/Berlin';
export const MOMENT_MS = 2_000;

/** Ada and Ben, whose browser has subscribed. */
export async function subscribed() {
  const place = await twoInAPool();
  const { world, a, b } = place;
  const browser = createTestSubscription('https://push.example/send/ben');
  const { endpoint, key, auth } = browser;
  const subscription = { endpoint, key, auth, zone: ZONE };
  await a.succeeds(a.rockpool.renameMe('Ada', 10));
  await b.succeeds(b.rockpool.renameMe('Ben', 20));
  await b.succeeds(b.rockpool.setPushSubscription(subscription));
  const settle = (ms = MOMENT_MS) => world.time.pass(ms);
  await settle();
  const { notify } = world.cluster;
  const payloads = () =>
    notify.pushes.map(({ body }) => decodePush(browser.decrypt(body))!.message);
  const benLeaves = async () => {
    await settle();
    await b.stop();
    await a.until('he is away', () => !a.pool.members.some(({ isMe, online }) => !isMe && online));
  };
  const says = async (text: string) => {
    await a.sendText(text);
    await settle(PUSH_PAUSE_MS + MOMENT_MS);
  };
  const texts = () => payloads().map(({ text }) => text);
  const ben = b.view.me!;
  return { ...place, browser, ben, subscription, notify, payloads, texts, settle, benLeaves, says };
}
