// A device whose keys have expired is still woken, so its person must be able to remove it.

import { createTestSubscription } from '@rockpool/protocol/testing';
import t from 'tap';
import { PUSH_PAUSE_MS } from '../../src/features/notifications/limits.ts';
import { furtherDevice, reopen, stopAll, textsOf, twoInAPool } from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const DAY_MS = 24 * 3_600_000;

/** Ben's laptop subscribes, gets new keys once, and lies in a drawer until those have expired. */
async function withExpiredLaptop() {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const settle = () => world.time.pass(2 * PUSH_PAUSE_MS);
  const { client, place } = await furtherDevice(placeB, 'browser', 'Old laptop');
  const { endpoint, key, auth } = createTestSubscription('https://push.example/send/ben');
  await settle();
  await client.succeeds(client.rockpool.setPushSubscription({ endpoint, key, auth, zone: 'UTC' }));
  await client.sendText('From the laptop');
  await settle();
  await stopAll(a, b, client);
  for (const [days, places] of [
    [70, [placeA, placeB, place]],
    [710, [placeA, placeB]],
  ] as const) {
    world.time.jump(days * DAY_MS);
    const clients = [];
    for (const each of places) clients.push(await reopen(each));
    await settle();
    await stopAll(...clients);
  }
  world.time.jump(30 * DAY_MS);
  const [ada, ben] = [await reopen(placeA), await reopen(placeB)];
  await settle();
  return { ada, ben, place, settle, pushes: world.cluster.notify.pushes };
}

t.test('[PUSH-13] an expired device stays listed, and its removal ends its pushes', async (t) => {
  const { ada, ben, settle, pushes } = await withExpiredLaptop();
  const { devices, expiredDevices = [] } = ben.view.me!;
  t.same([devices.length, expiredDevices.map(({ name }) => name)], [1, ['Old laptop']]);
  await ada.sendText('Before');
  await settle();
  t.equal(pushes.length, 1);

  await ben.succeeds(ben.rockpool.shutOutDevice(expiredDevices[0]!.deviceId));
  await settle();
  t.equal(ben.view.me?.expiredDevices, undefined);
  await ada.sendText('After');
  await settle();
  t.equal(pushes.length, 1);
  t.same(textsOf(ada.pool), ['From the laptop', 'Before', 'After']);
  await stopAll(ada, ben);
});

t.test(
  'a device that has signed in again loses nothing by removing its expired keys',
  async (t) => {
    const { ada, ben, place, settle } = await withExpiredLaptop();
    const laptop = place.open();
    await settle();
    await laptop.succeeds(laptop.rockpool.signIn());
    await settle();
    await laptop.succeeds(
      laptop.rockpool.shutOutDevice(laptop.view.me!.expiredDevices![0]!.deviceId),
    );
    await settle();
    await laptop.sendText('Back');
    await settle();
    for (const { pool } of [ada, laptop]) t.same(textsOf(pool), ['From the laptop', 'Back']);
    await stopAll(ada, ben, laptop);
  },
);
