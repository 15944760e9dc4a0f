// What a phone does in the moment before its page stops, and what its service worker does afterwards.

import { utf8 } from '@rockpool/protocol';
import t from 'tap';
import { deliveryStatus } from '../../src/index.ts';
import { join } from '../../testing/conversation.ts';
import { fileOf, type TestClient, type TestDevice, twoInAPool } from '../../testing/index.ts';
import { createPoint } from '../../testing/mesh/cheap-crypto.ts';
import { Page } from '../../testing/phones/page.ts';
import { seededKeyPort } from '../../testing/seeded-crypto.ts';
import { newDice } from '../../testing/test-seed.ts';

/** Less than any of the timers for which work waits in a page that is on the screen. */
const MOMENT_MS = 400;
const SETTLED_MS = 12_000;

/** Ada and Ben are connected in a pool with a mailbox, and Ben has subscribed. */
async function twoPhones() {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const { time, cluster } = world;
  cluster.notify.keys = seededKeyPort(newDice(), new Map());
  cluster.mailbox.state = 'up';
  for (const client of [a, b]) await client.stop();
  const open = async (device: TestDevice, options = {}) => {
    const page = new Page(device, options);
    await time.pass(SETTLED_MS);
    return Object.assign(page.client, { page });
  };
  const subscribe = (client: TestClient) => {
    const keys = { key: createPoint(newDice()), auth: new Uint8Array(16) };
    const address = { endpoint: 'https://push.example/send', zone: 'UTC' };
    return client.succeeds(client.rockpool.setPushSubscription({ ...address, ...keys }));
  };
  const [ada, ben] = [await open(placeA), await open(placeB)];
  await ada.succeeds(ada.rockpool.setMailbox(ada.pool.id, true));
  await subscribe(ben);
  await time.pass(SETTLED_MS);
  const { pushes } = cluster.notify;
  return { world, time, cluster, pushes, ada, ben, placeA, placeB, open, subscribe };
}

function newestStatus({ pool }: TestClient) {
  const entry = pool.entries.filter((it) => it.kind === 'text').at(-1);
  return entry && deliveryStatus(entry, pool);
}

t.test('[LIVE-4] a hidden page is pushed to at once, until it is back', async (t) => {
  const { time, pushes, ada, ben } = await twoPhones();
  ben.page.setHidden(true);
  await time.pass(MOMENT_MS);
  await ada.sendText('At six');
  await time.pass(MOMENT_MS);
  t.equal(pushes.length, 1);
  await ada.sendText('Sorry, at five');
  await time.pass(SETTLED_MS);
  t.equal(pushes.length, 2, 'also for a message that it has confirmed');
  ben.page.setHidden(false);
  await time.pass(MOMENT_MS);
  await ada.sendText('See you');
  await time.pass(2 * SETTLED_MS);
  t.equal(pushes.length, 2);
});

t.test('[BOX-12] [BOX-17] a hidden page does not wait for one that seems online', async (t) => {
  const { time, ada, ben, placeB, open } = await twoPhones();
  ben.page.stop('frozen');
  await ada.sendText('The map');
  await ada.succeeds(ada.rockpool.offerFile(ada.pool.id, fileOf('map.txt', utf8('north'))));
  await time.pass(10);
  t.equal(ada.rockpool.hasUnsent(), true);
  ada.page.setHidden(true);
  await time.pass(MOMENT_MS);
  t.equal(ada.rockpool.hasUnsent(), false);
  ada.page.stop('killed');
  const { texts, files } = await open(placeB);
  t.same(texts, ['The map']);
  t.equal(files[0]?.transfer.state, 'complete');
});

t.test('a file that waits for a phone that seems online is unsent', async (t) => {
  const { time, cluster, ada, ben } = await twoPhones();
  ben.page.stop('frozen');
  await ada.succeeds(ada.rockpool.offerFile(ada.pool.id, fileOf('map.txt', utf8('north'))));
  await time.pass(3_000);
  cluster.keepOut(ada.page);
  await time.pass(SETTLED_MS);
  t.equal(ada.rockpool.hasUnsent(), true);
});

t.test('what the mailbox has not taken is still unsent at the next start', async (t) => {
  const { time, cluster, ada, ben, placeA, open } = await twoPhones();
  await ben.stop();
  cluster.mailbox.state = 'down';
  await ada.sendText('At six');
  await time.pass(SETTLED_MS);
  ada.page.stop('killed');
  t.equal((await open(placeA)).rockpool.hasUnsent(), true);
});

t.test('what was read just before a page is hidden stays read', async (t) => {
  const { time, ada, ben, placeB, open } = await twoPhones();
  await ada.sendText('At six');
  await time.pass(SETTLED_MS);
  t.equal(ben.pool.unread, 1);
  ben.rockpool.markShown(ben.pool.id, 'all');
  ben.page.setHidden(true);
  await time.pass(10);
  ben.page.stop('killed');
  t.equal((await open(placeB)).pool.unread, 0);
});

t.test('[PUSH-15] a delivered message is not done until a node has its pushes', async (t) => {
  const { world, time, cluster, pushes, ada, ben } = await twoPhones();
  await join(ada, world.device());
  ben.page.stop('killed');
  await time.pass(SETTLED_MS);
  cluster.keepOut(ada.page);
  await ada.sendText('At six');
  await time.pass(SETTLED_MS);
  t.match(newestStatus(ada), { state: 'delivered', isUnpushed: true });
  cluster.letThrough(ada.page);
  await ada.until('the mark is final', () => !newestStatus(ada)?.isUnpushed);
  ada.page.stop('killed');
  await time.pass(SETTLED_MS);
  t.equal(pushes.length, 1);
});

t.test('[PUSH-15] a late push goes to nobody from whom its message is hidden', async (t) => {
  const { world, time, cluster, pushes, ada, ben, placeA, placeB, open, subscribe } =
    await twoPhones();
  await ada.succeeds(ada.rockpool.setRules(ada.pool.id, { history: 'sinceJoining' }));
  const invite = await ada.inviteFragment();
  await time.pass(SETTLED_MS);
  await ben.stop();
  cluster.keepOut(ada.page);
  await time.pass(SETTLED_MS);
  await ada.sendText('Before Cy has come');
  await time.pass(SETTLED_MS);
  ada.page.stop('killed');
  const benAgain = await open(placeB);
  const cy = world.device().open(invite);
  await cy.createAccount();
  await subscribe(cy);
  await time.pass(SETTLED_MS);
  for (const client of [cy, benAgain]) await client.stop();
  await open(placeA);
  await time.pass(SETTLED_MS);
  t.equal(pushes.length, 1, 'only to Ben');
});

t.test('[RING-4] the only phone of a person who declines gets no further push', async (t) => {
  const { time, pushes, ada, ben, placeB, open } = await twoPhones();
  await ben.stop();
  const worker = await open(placeB, { onlySends: true });
  const voice = { hasMicrophone: true, hasCamera: false, hasScreen: false };
  await ada.succeeds(ada.rockpool.joinCall(ada.pool.id, voice, { onState() {}, onSignal() {} }));
  await ada.succeeds(ada.rockpool.ring(ada.pool.id));
  await time.pass(3_000);
  const { id, entries } = worker.pool;
  await worker.succeeds(worker.rockpool.declineCall(id, entries.at(-1)?.id ?? ''));
  await time.pass(SETTLED_MS);
  t.match(ada.pool.entries.at(-1), { ring: { declinedBy: { length: 1 } } });
  t.equal(pushes.length, 1);
});

t.test('an engine that only sends is not online, and keeps no push from coming', async (t) => {
  const { time, pushes, ada, ben, placeB, open } = await twoPhones();
  await ben.stop();
  const worker = await open(placeB, { onlySends: true });
  t.equal(worker.rockpool.hasUnsent(), false);
  t.equal(ada.connectedDevices, 0);
  await ada.sendText('At six');
  await time.pass(MOMENT_MS);
  await ada.succeeds(ada.rockpool.offerFile(ada.pool.id, fileOf('map.txt', utf8('north'))));
  await time.pass(SETTLED_MS);
  t.equal(pushes.length, 2);
  t.equal(worker.files[0]?.transfer.bytesHeld, 0);
});
