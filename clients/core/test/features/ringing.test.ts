// When a call rings, when it stops, and what it leaves in the conversation.

import { decodePush } from '@rockpool/protocol/push';
import { createTestSubscription } from '@rockpool/protocol/testing';
import t from 'tap';
import { startEngine } from '../../src/engine/actions.ts';
import { CALL_ALONE_IN_CHAT_MS } from '../../src/features/calls/limits.ts';
import { UpdateWatcher } from '../../src/features/notifications/updates.ts';
import { isRecent } from '../../src/features/ringing/decide.ts';
import { RING_MS, RINGS_MAX } from '../../src/features/ringing/limits.ts';
import { FEATURES } from '../../src/features.ts';
import type { CallEvents, Rockpool } from '../../src/index.ts';
import { threeApart, visit } from '../../testing/apart.ts';
import { chatOf, open, takeAllForJoiningOnRequest } from '../../testing/chats.ts';
import { act, join, restart, threeInAPool, userOf } from '../../testing/conversation.ts';
import { withoutDefaults } from '../../testing/defaults.ts';
import {
  Engine,
  furtherDevice,
  stopAll,
  TestClient,
  type TestDevice,
  twoInAPool,
} from '../../testing/index.ts';
import { apart } from '../../testing/subscribed.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

const VOICE = { hasMicrophone: true, hasCamera: false, hasScreen: false };
const MOMENT_MS = 1_000;

/** Does what the page does to start or accept a call. Returns a function that hangs up. */
async function enter(client: TestClient, poolId = client.pool.id) {
  const { rockpool, world } = client;
  const events = { onState() {}, onSignal() {} };
  const call = await client.succeeds(rockpool.joinCall(poolId, VOICE, events));
  await world.time.pass(100);
  if ('ring' in rockpool) await client.succeeds(rockpool.ring(poolId));
  await world.time.pass(MOMENT_MS);
  return () => {
    call.leave();
    return world.time.pass(MOMENT_MS);
  };
}

const decline = (client: TestClient) =>
  act(client, (rockpool, id) => rockpool.declineCall(id, client.pool.incomingCall?.entryId ?? ''));
const rings = ({ view }: TestClient) => view.pools.some((pool) => pool.incomingCall !== undefined);
const lines = ({ pool }: TestClient) =>
  pool.entries.flatMap((entry) => (entry.kind === 'text' && entry.ring?.state) || []);

/** A device that knows calls, but not that they ring. */
async function withoutRinging(place: TestDevice): Promise<TestClient> {
  const tab = {};
  const features = FEATURES.filter(({ api }) => api.name !== 'ringing');
  const rockpool = startEngine(new Engine(place.platform('', tab)), features) as Rockpool;
  const client = new TestClient(place.world, rockpool, tab);
  await client.until('it is connected', () => client.connectedDevices === 1);
  return client;
}

t.test('[RING-1] an answer stops the ringing on all devices of its person', async (t) => {
  const { world, a, b, c, placeB } = await threeInAPool();
  const { client: b2 } = await furtherDevice(placeB);
  await b2.until('it is connected', () => b2.connectedDevices === 3);
  await enter(a);
  t.same([a, b, b2, c].map(rings), [false, true, true, true]);
  t.same([b.pool.incomingCall?.caller.userId, a.pool.ownCall?.state], [userOf(a), 'calling']);
  await decline(c);
  t.has(a.pool.ownCall, { state: 'calling', declinedBy: [userOf(c)] });
  t.same([b, b2, c].map(rings), [true, true, false]);
  await enter(b);
  t.same([a, b, b2, c].map(lines), [['accepted'], ['accepted'], ['accepted'], ['declined']]);
  t.same([rings(b2), b2.pool.unread, c.pool.unread], [false, 0, 0]);
  await world.time.pass(RING_MS);
  await enter(c);
  t.same(lines(c), ['accepted'], 'whoever joins later has not missed it');
  await stopAll(a, b, b2, c);
});

t.test('[RING-5] the line of a call says how long each person has talked', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const minutes = ({ pool }: TestClient) =>
    pool.entries.flatMap((it) =>
      it.kind === 'text' && it.ring ? Math.round((it.ring.seconds ?? 0) / 60) : [],
    );
  const hangUpA = await enter(a);
  await world.time.pass(40_000);
  const hangUpB = await enter(b);
  await world.time.pass(120_000);
  t.same([a, b, c].map(minutes), [[0], [0], [0]], 'nothing is said while it runs');
  await hangUpB();
  t.same([a, b, c].map(minutes), [[2], [2], [0]], 'it is missed for the third');
  await world.time.pass(60_000);
  await hangUpA();
  t.same([a, b].map(minutes), [[2], [2]], 'neither the ringing nor the time alone counts');
  const hangUpC = await enter(c);
  const hangUpAgain = await enter(a);
  await world.time.pass(300_000);
  await hangUpAgain();
  await hangUpC();
  t.same(
    [a, b, c].map(minutes),
    [
      [2, 5],
      [2, 0],
      [0, 5],
    ],
    'a later call has its own time',
  );
  await stopAll(a, b, c);
});

t.test('[RING-2] it ends when all decline, the caller gives up, or the time is up', async (t) => {
  const { world, a, b } = await twoInAPool();
  const watcher = new UpdateWatcher();
  const updates: unknown[] = [];
  watcher.next(b.view, 0);
  b.rockpool.subscribe(() => {
    for (const { entry } of watcher.next(b.view, 0).messages) updates.push(entry.ring?.state);
  });
  let hangUp = await enter(a);
  await decline(b);
  t.strictSame(a.pool.ownCall, { state: 'declined', acceptedBy: [], declinedBy: [userOf(b)] });
  await hangUp();
  t.equal(a.pool.ownCall, undefined);
  await (await enter(a))();
  t.equal(rings(b), false);
  hangUp = await enter(a);
  await world.time.pass(RING_MS - 3 * MOMENT_MS);
  t.equal(rings(b), true);
  await world.time.pass(3 * MOMENT_MS);
  t.same([rings(b), a.pool.ownCall?.state, b.pool.unread], [false, 'unanswered', 2]);
  t.same(lines(a), ['declined', 'unanswered', 'unanswered']);
  t.same(lines(b), ['declined', 'missed', 'missed']);
  t.same(updates, ['ringing', 'ringing', 'missed', 'ringing', 'missed']);
  await hangUp();
  const newcomer = await join(a, world.device());
  await newcomer.until('it has the history', () => lines(newcomer).length === 3);
  t.same(lines(newcomer), ['accepted', 'accepted', 'accepted'], 'a newcomer has missed none');
  await stopAll(a, b, newcomer);
});

t.test('[RING-2] two people who call at once are in one call, and nothing rings', async (t) => {
  const { world, a, b } = await twoInAPool();
  const events = { onState() {}, onSignal() {} };
  const call = async ({ rockpool, pool }: TestClient) => {
    await rockpool.joinCall(pool.id, VOICE, events);
    await rockpool.ring(pool.id);
  };
  let hasRung = false;
  for (const it of [a, b]) it.rockpool.subscribe(() => (hasRung ||= rings(it)));
  await world.time.settled(Promise.all([a, b].map(call)));
  await world.time.pass(RING_MS);
  t.same([hasRung, ...lines(a), ...lines(b)], [false, ...Array(4).fill('accepted')]);
  await stopAll(a, b);
});

t.test(
  '[RING-1] a reload rings on, also with a wrong clock, unless it is the caller',
  async (t) => {
    const { world, a, b, placeA, placeB } = await twoInAPool();
    await enter(a);
    let ben = b;
    for (const minutes of [-24 * 60, 3, -3, 0]) {
      placeB.clockAheadMs = minutes * 60_000;
      ben = await restart(ben, placeB);
      t.equal(rings(ben), true, `${minutes} minutes ahead`);
    }
    await ben.until('he sees her in the call', () => ben.pool.callers !== undefined);
    await a.losePower();
    await ben.until('it stops', () => !rings(ben), 30_000);
    const ada = await restart(a, placeA);
    await world.time.pass(MOMENT_MS);
    t.same([lines(ada), lines(ben)], [['unanswered'], ['missed']]);
    t.same(
      [-RING_MS, 0, 60_000, 3_600_000].map((timeMs) => isRecent(timeMs, 0)),
      [false, true, true, false],
    );
    await stopAll(ada, ben);
  },
);

t.test('[RING-3] a muted pool or person, a block and quiet hours keep it silent', async (t) => {
  const { world, a, b } = await twoInAPool();
  const { rockpool, pool } = b;
  const wouldRing = async (change: ReturnType<Rockpool['setQuietHours']>) => {
    await b.succeeds(change);
    const hangUp = await enter(a);
    const seen = [rings(b), a.pool.ownCall?.state];
    await hangUp();
    return seen;
  };
  const silent = [false, 'calling'];
  t.same(await wouldRing(rockpool.setNotifyLevel(pool.id, 'none')), silent);
  t.same(await wouldRing(rockpool.setNotifyLevel(pool.id, 'mentions')), silent);
  t.same(await wouldRing(rockpool.setNotifyLevel(pool.id, 'all')), [true, 'calling']);
  const now = new Date(world.time.nowMs());
  const from = now.getHours() * 60 + now.getMinutes();
  t.same(await wouldRing(rockpool.setQuietHours({ from, to: (from + 60) % (24 * 60) })), silent);
  await b.succeeds(rockpool.setQuietHours(undefined));
  for (const how of ['muted', 'blocked'] as const)
    t.same(await wouldRing(rockpool.ignore(pool.id, userOf(a), how)), silent);
  await stopAll(a, b);
});

t.test('[RING-3] somebody who calls again and again stops ringing', async (t) => {
  const { a, b } = await twoInAPool();
  const rung: boolean[] = [];
  while (rung.length <= RINGS_MAX) {
    const hangUp = await enter(a);
    rung.push(rings(b));
    // Deleting the line must not hide the call from the count.
    await act(a, (rockpool, id) => rockpool.retract(id, a.pool.entries.at(-1)?.id ?? ''));
    if (rings(b)) t.fail('a deleted call rings');
    await hangUp();
  }
  t.same(rung, [...Array(RINGS_MAX).fill(true), false]);
  for (const hangUp of [await enter(a), await enter(b)]) await hangUp();
  await enter(a);
  t.equal(rings(b), true, 'until one of the calls is joined');
  await stopAll(a, b);
});

t.test('[RING-3] a private chat rings once its request is accepted', async (t) => {
  takeAllForJoiningOnRequest(t);
  const { world, a, b } = await twoInAPool();
  const shared = a.pool.id;
  const { poolId } = await a.succeeds(a.rockpool.startChat(shared, userOf(b)));
  await a.succeeds(a.rockpool.sendText(poolId, 'Hello'));
  const hangUp = await enter(a, poolId);
  t.equal(rings(b), false);
  await hangUp();
  await b.succeeds(b.rockpool.startChat(shared, userOf(a)));
  await world.time.pass(5_000);
  await enter(a, poolId);
  t.equal(b.view.pools.find((pool) => pool.incomingCall)?.id, poolId);
  await stopAll(a, b);
});

t.test(
  '[RING-3] a block holds in every pool, also after leaving, until it is lifted in any',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    const [shared, ada] = [a.pool.id, userOf(a)];
    const { poolId } = await a.succeeds(a.rockpool.startChat(shared, userOf(b)));
    await a.succeeds(a.rockpool.sendText(poolId, 'Hello'));
    await world.time.pass(3_000);
    await b.succeeds(b.rockpool.startChat(shared, ada));
    const alone = await b.createPool('Attic');
    await world.time.pass(5_000);
    const at = (id: string) => b.view.pools.find((pool) => pool.id === id);
    const reaches = async () => {
      b.rockpool.markShown(poolId, 'all');
      const hangUp = await enter(a, poolId);
      const seen = [rings(b), at(poolId)?.unread, at(poolId)?.ignored[ada]?.how];
      await hangUp();
      return seen;
    };
    await b.succeeds(b.rockpool.ignore(shared, ada, 'muted'));
    t.same(await reaches(), [true, 1, undefined], 'muting is for one pool');
    await b.succeeds(b.rockpool.ignore(shared, ada, 'blocked'));
    t.same(await reaches(), [false, 0, 'blocked']);
    t.same(at(alone.poolId)?.ignored, {}, 'a pool lists no strangers');
    await b.succeeds(b.rockpool.endMembership(shared, userOf(b)));
    await world.time.pass(5_000);
    t.same(await reaches(), [false, 0, 'blocked']);
    await b.succeeds(b.rockpool.ignore(poolId, ada));
    t.same(await reaches(), [true, 1, undefined]);
    await stopAll(a, b);
  },
);

t.test('[RING-2] a device without ringing shows a text, joins, and rings nobody', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await b.stop();
  const unringing = await withoutRinging(placeB);
  const hangUps = [await enter(a), await enter(unringing)];
  t.same([unringing.texts, a.pool.ownCall?.state], [['📞 I am calling.'], 'accepted']);
  for (const hangUp of hangUps) await hangUp();
  await world.time.pass(MOMENT_MS);
  await enter(unringing);
  t.same([rings(a), a.pool.callers?.length, lines(a)], [false, 1, ['accepted']]);
  await stopAll(a, unringing);
});

t.test('[RING-1] whoever was away finds a missed call in the mailbox', async (t) => {
  const { a, b } = await threeApart();
  await visit(a, async (ada) => (await enter(ada))());
  t.same(await visit(b, (ben) => [lines(ben), rings(ben), ben.pool.unread]), [
    ['missed'],
    false,
    1,
  ]);
});

t.test('[RING-4] a closed browser is told of a call at once, and of its end', async (t) => {
  // The push must be all that the browser gets.
  withoutDefaults(t);
  useRealCryptography(t);
  const { world, a, b, placeB } = await twoInAPool();
  const browser = createTestSubscription('https://push.example/send/ben');
  const { endpoint, key, auth } = browser;
  const { client: b2 } = await furtherDevice(placeB);
  await b.succeeds(b.rockpool.setPushSubscription({ endpoint, key, auth, zone: 'UTC' }));
  await world.time.pass(3_000);
  await b.stop();
  const pushes = async () => {
    await world.time.pass(2_000);
    return world.cluster.notify.pushes
      .splice(0)
      .map(({ body }) => decodePush(browser.decrypt(body)));
  };
  const hangUp = await enter(a);
  const [ringing, ...more] = await pushes();
  t.same([ringing?.call, more], [{ state: 'ringing', until: a.pool.ownCall?.untilMs }, []]);
  await hangUp();
  t.match(await pushes(), [{ call: { state: 'missed' }, message: { count: 0 } }]);
  await enter(a);
  await decline(b2);
  t.same(
    (await pushes()).map((push) => push?.call?.state),
    ['ringing', 'answered'],
  );
  await stopAll(a, b2);
  const ben = await restart(b, placeB);
  await ben.succeeds(ben.rockpool.receivePushed(ben.pool.id, ringing?.records ?? []));
  await world.time.pass(MOMENT_MS);
  t.same([lines(ben), rings(ben)], [['ringing'], true], 'the push brings all that it needs');
  await world.time.pass(RING_MS);
  t.same(lines(ben), ['missed']);
  await ben.stop();
});

t.test('a call rings for somebody who has joined by a link for many', async (t) => {
  const { world, a, b } = await twoInAPool();
  const { link } = await a.succeeds(a.rockpool.invite(a.pool.id, 5));
  const newcomer = world.device().open(link.slice(link.indexOf('#') + 1));
  await newcomer.createAccount();
  await a.until('all are connected', () => a.connectedDevices === 2);
  await world.time.pass(MOMENT_MS);
  await enter(a);
  t.same([b, newcomer].map(rings), [true, true]);
  await stopAll(a, b, newcomer);
});

t.test('[RING-2] a call begins a chat, and rings on an open page', async (t) => {
  const { world, b, c, userC } = await apart();
  const [ben, cy] = [b.open(), c.open()];
  await world.time.pass(60_000);
  const id = await open(ben, userC);
  await enter(ben, id);
  await cy.until('it rings', () => rings(cy), 5_000);
  t.equal(chatOf(ben).ownCall?.state, 'calling');
  await enter(cy, id);
  t.same([chatOf(ben).ownCall?.state, chatOf(ben).callers?.length], ['accepted', 2]);
  await stopAll(ben, cy);
});

t.test('[RING-2] a call begins a chat, wakes a closed phone, and can be missed', async (t) => {
  useRealCryptography(t);
  const { world, b, c, userC, toCy } = await apart();
  const ben = b.open();
  await world.time.pass(3_000);
  const id = await open(ben, userC);
  const hangUp = await enter(ben, id);
  await world.time.pass(2_000);
  t.match(toCy(), [{ call: { state: 'ringing' }, message: { pool: id, author: 'Ben' } }]);
  t.ok(await visit(c, rings));
  await hangUp();
  await ben.stop();
  t.match(await visit(c, chatOf), { unread: 1, entries: [{ ring: { state: 'missed' } }] });
});

t.test('[RING-6] a late answer that cannot connect says why, to both', async (t) => {
  const { world, b, c, userB, userC } = await apart();
  world.peers.isBlocked = true;
  const [ben, cy] = [b.open(), c.open()];
  await world.time.pass(3_000);
  const id = await open(ben, userC);
  const reasons: unknown[] = [];
  const events: CallEvents = {
    onState: ({ end, reason }) => end && reasons.push(reason),
    onSignal() {},
  };
  await ben.succeeds(ben.rockpool.joinCall(id, VOICE, events));
  await ben.succeeds(ben.rockpool.ring(id));
  await world.time.pass(RING_MS - 5_000);
  t.same([rings(cy), chatOf(ben).awaitedInCall], [true, undefined]);
  await cy.succeeds(cy.rockpool.joinCall(id, VOICE, events));
  await world.time.pass(20_000);
  t.match(chatOf(ben).awaitedInCall, [{ userId: userC, error: { reason: String } }]);
  t.match(chatOf(cy).awaitedInCall, [{ userId: userB, error: { reason: String } }]);
  await world.time.pass(CALL_ALONE_IN_CHAT_MS);
  t.same([reasons, chatOf(ben).awaitedInCall], [['unconnected', 'unconnected'], undefined]);
  await stopAll(ben, cy);
});

t.test('[RING-6] nobody is awaited who has come, or has gone offline', async (t) => {
  const { world, a, b, c, userB, userC } = await threeApart();
  world.peers.isBlocked = true;
  const [ada, ben, cy] = [a.open(), b.open(), c.open()];
  await world.time.pass(3_000);
  for (const client of [ada, ben, cy]) await enter(client).then(() => world.time.pass(2_000));
  const awaited = () => ada.pool.awaitedInCall?.map(({ userId }) => userId).sort();
  t.same(awaited(), [userB, userC].sort());
  await cy.stop();
  await world.time.pass(3_000);
  t.same(awaited(), [userB]);
  world.peers.isBlocked = false;
  await ada.until('he is there', () => ada.pool.callers?.length === 2);
  await world.time.pass(MOMENT_MS);
  t.equal(awaited(), undefined);
  await stopAll(ada, ben);
});
