// People whose browsers have subscribed to pushes.

import { decodePush } from '@rockpool/protocol/push';
import { createTestSubscription } from '@rockpool/protocol/testing';
import { PUSH_PAUSE_MS } from '../src/features/notifications/limits.ts';
import { threeApart, visit } from './apart.ts';
import { type TestClient, type TestDevice, twoInAPool } from './test-client.ts';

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

/** Resolves with a function that returns the pushes which nodes have taken for this browser. */
export async function subscribe(client: TestClient) {
  const browser = createTestSubscription(`https://push.example/send/${client.view.me?.deviceId}`);
  const { endpoint, key, auth } = browser;
  await client.succeeds(client.rockpool.setPushSubscription({ endpoint, key, auth, zone: 'UTC' }));
  return () =>
    client.world.cluster.notify.pushes
      .filter((it) => it.endpoint === endpoint)
      .map(({ body, rules }) => ({ ...decodePush(browser.decrypt(body)), rules }));
}

/** Ben and Cy have phones, whose pools sleep, and are never online together. */
export async function apart(rules = {}) {
  const three = await threeApart(rules);
  const introduce = (place: TestDevice, name: string) =>
    visit(Object.assign(place, { poolsSleep: true }), async (it) => {
      await it.succeeds(it.rockpool.renameMe(name, 0));
      return subscribe(it);
    });
  const [toBen, toCy] = [await introduce(three.b, 'Ben'), await introduce(three.c, 'Cy')];
  return { ...three, toBen, toCy };
}
