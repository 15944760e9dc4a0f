// Pushes to a browser whose keys are renewed, or have expired.

import t from 'tap';
import { PUSH_PAUSE_MS } from '../../src/features/notifications/limits.ts';
import { reopen, stopAll } from '../../testing/index.ts';
import { MOMENT_MS, subscribed } from '../../testing/subscribed.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const DAY_MS = 24 * 3_600_000;

t.test('[PUSH-13] a subscription outlives new keys and their expiry', async (t) => {
  const { world, a, b, ben, placeA, placeB, notify, browser, settle } = await subscribed();
  await stopAll(a, b);
  const visit = async (place: typeof placeA, text?: string) => {
    const client = await reopen(place);
    await settle(5_000);
    if (text) await client.sendText(text);
    await settle();
    await client.stop();
    return client.view.me?.deviceId;
  };
  const last = () => Buffer.from(browser.decrypt(notify.pushes.at(-1)!.body)).toString();
  world.cluster.accountsClusterVersion = 3;
  world.time.jump(70 * DAY_MS);
  t.not(await visit(placeB), ben.deviceId, 'Ada never gets a record of his new keys');
  await visit(placeA, 'After the renewal');
  t.match(last(), 'After the renewal');
  world.time.jump(70 * DAY_MS);
  await visit(placeA, 'After the old keys have expired');
  t.match(last(), 'After the old keys have expired');
  world.time.jump(30 * DAY_MS);
  await visit(placeA, 'After all his keys have expired');
  t.same([notify.pushes.length, last()], [3, '{}']);
});

t.test('[PUSH-13] the first message after a silent year wakes an extended device', async (t) => {
  const { world, a, b, placeA, placeB, texts, settle } = await subscribed();
  await stopAll(a, b);
  world.time.jump(DAY_MS);
  for (const place of [placeA, placeB]) {
    const client = await reopen(place);
    await settle(5_000);
    await client.stop();
  }
  world.time.jump(365 * DAY_MS);
  const ada = await reopen(placeA);
  await ada.sendText('Are we on?');
  await settle(2 * PUSH_PAUSE_MS);
  t.same(texts(), ['Are we on?']);
  await ada.stop();
});

t.test('[PUSH-13] a sender learns of a new sign-in, and tells the text after all', async (t) => {
  const { world, a, b, placeA, placeB, notify, browser, subscription, settle } = await subscribed();
  world.cluster.mailbox.state = 'up';
  await stopAll(a, b);
  const signedIn = async (place: typeof placeA) => {
    const client = place.open();
    await settle(5_000);
    await client.succeeds(client.rockpool.signIn());
    await settle(10_000);
    return client;
  };
  world.time.jump(122 * DAY_MS);
  const ada = await signedIn(placeA);
  await ada.succeeds(ada.rockpool.setMailbox(ada.pool.id, true));
  await settle(10_000);
  await ada.stop();
  const ben = await signedIn(placeB);
  await ben.succeeds(ben.rockpool.setPushSubscription(subscription));
  await settle(10_000);
  await ben.stop();
  world.cluster.roundTripMs = 200;
  world.cluster.mailbox.roundTripMs = 200;
  const again = await reopen(placeA);
  await again.sendText('Is anybody there?');
  await settle(2 * PUSH_PAUSE_MS);
  t.match(Buffer.from(browser.decrypt(notify.pushes.at(-1)!.body)).toString(), 'Is anybody');
  await again.stop();
});

t.test('[PUSH-13] new keys take no subscription back before the page has named it', async (t) => {
  const { world, a, b, placeA, placeB, texts, settle } = await subscribed();
  await stopAll(a, b);
  world.cluster.accountsClusterVersion = 3;
  world.time.jump(70 * DAY_MS);
  const [ada, ben] = [await reopen(placeA), await reopen(placeB)];
  await settle(30_000);
  await ben.stop();
  await ada.sendText('Still woken');
  await settle(PUSH_PAUSE_MS + MOMENT_MS);
  t.same(texts(), ['Still woken']);
  await ada.stop();
});
