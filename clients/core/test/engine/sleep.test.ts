// What must work in pools that sleep.

import { createTestSubscription } from '@rockpool/protocol/testing';
import t from 'tap';
import { UpdateWatcher } from '../../src/features/notifications/updates.ts';
import { type Id, SUMMARY_ROWS, unsentIn } from '../../src/index.ts';
import { UPLOADS_MAX } from '../../src/mailbox/limits.ts';
import { ASLEEP_MS, awakeIds, busyPerson, openCounted, poolOf } from '../../testing/busy-person.ts';
import {
  fileOf,
  reopen,
  stopAll,
  type TestClient,
  type TestDevice,
  textsOf,
} from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

const DAY_MS = 24 * 3_600_000;

/** Two people with a group and a chat, which sleep on both devices. */
async function asleep(hasMailbox = false) {
  const { world, place, friends } = await busyPerson({ hasMailbox });
  const [other] = friends;
  if (other === undefined) throw new Error('there is no friend');
  const [me, friend] = [await reopen(place), await reopen(other.place)];
  const settle = async (...clients: readonly TestClient[]) => {
    await world.time.pass(ASLEEP_MS);
    if (clients.flatMap(awakeIds).length > 0) throw new Error('a pool does not sleep');
  };
  await settle(me, friend);
  return { ...other, friendPlace: other.place, world, place, me, friend, settle };
}

const send = (client: TestClient, poolId: Id, text: string) =>
  client.succeeds(client.rockpool.sendText(poolId, text));

const rowsWith = ({ store }: TestDevice, text: string) =>
  [...store.rows].flatMap(([key, row]) => (Buffer.from(row).includes(text) ? key : []));

async function shown(client: TestClient, poolId: Id) {
  client.rockpool.setActivePool(poolId);
  await client.world.time.pass(1_000);
  return poolOf(client, poolId);
}

t.test('[MESH-10] a message wakes its pool alone, is news, and stays in the list', async (t) => {
  const { world, place, me, friend, chat, settle } = await asleep();
  t.same(me.engine.mesh.connections(), []);
  t.ok(poolOf(me, chat).members.every(({ online }) => online));
  const watcher = new UpdateWatcher();
  watcher.next(me.view, world.time.nowMs());
  for (const text of ['one', 'two']) await send(friend, chat, text);
  await world.time.pass(1_000);
  t.same(awakeIds(me), [chat]);
  t.match(watcher.next(me.view, world.time.nowMs()).messages, [{ entry: { text: 'two' } }]);
  await settle(me, friend);
  t.same(watcher.next(me.view, world.time.nowMs()).messages, []);
  const name = friend.view.me?.name;
  await stopAll(me, friend);
  const again = await reopen(place);
  t.match(poolOf(again, chat), { isAsleep: true, name, unread: 2, chat: { state: 'open' } });
  t.equal(textsOf(poolOf(again, chat)).at(-1), 'two');
  t.equal(poolOf(again, chat).members.find(({ isMe }) => !isMe)?.online, false);
  t.same(textsOf(await shown(again, chat)), ['a word?', 'yes', 'one', 'two']);
  t.same([awakeIds(again), poolOf(again, chat).unread], [[chat], 0]);
  await again.stop();
});

t.test('[MESH-10] a sleeping pool delivers when its recipient comes online', async (t) => {
  const { world, place, friendPlace, me, friend, group, settle } = await asleep();
  await friend.stop();
  for (const text of ['one', 'two', 'three']) await send(me, group, text);
  await settle(me);
  await me.stop();
  const again = await reopen(place);
  t.equal(unsentIn(again.view.pools).texts, 3, 'signing out would still warn');
  const back = await reopen(friendPlace);
  await world.time.pass(1_000);
  t.same(textsOf(poolOf(back, group)).slice(-3), ['one', 'two', 'three']);
  await settle(again, back);
  t.equal(unsentIn(again.view.pools).texts, 0);
  await stopAll(again, back);
});

t.test('[MESH-10] a sleeping pool fetches a file when its holder comes online', async (t) => {
  const { world, friendPlace, me, friend, group, settle } = await asleep();
  await me.succeeds(me.rockpool.setFileSettings({ askAboveBytesByPool: { [group]: 0 } }));
  await friend.succeeds(friend.rockpool.offerFile(group, fileOf('a.txt', new Uint8Array(999))));
  await settle(me, friend);
  await friend.stop();
  await me.succeeds(me.rockpool.fetchFile(group, poolOf(me, group).files[0]?.id ?? ''));
  await settle(me);
  t.equal(poolOf(me, group).files[0]?.transfer.state, 'waiting');
  const back = await reopen(friendPlace);
  await world.time.pass(2_000);
  t.equal(poolOf(me, group).files[0]?.transfer.state, 'complete');
  await stopAll(me, back);
});

t.test(
  '[MESH-10] a device that was set back gets what it had once the pool is shown',
  async (t) => {
    const { world, place, me, friend, chat, settle } = await asleep();
    const older = place.store.copy();
    await send(me, chat, 'mine');
    await world.time.pass(1_000);
    await send(friend, chat, 'theirs');
    await settle(me, friend);
    await me.stop();
    place.store = older;
    const again = await reopen(place);
    await settle(again, friend);
    t.same(textsOf(await shown(again, chat)), ['a word?', 'yes', 'mine', 'theirs']);
    await stopAll(again, friend);
  },
);

t.test('mail wakes its pool alone, and the receipt that of its sender', async (t) => {
  const { world, place, friendPlace, me, friend, chat, settle } = await asleep(true);
  await me.stop();
  await send(friend, chat, 'by mail');
  await settle(friend);
  await friend.stop();
  const again = await reopen(place);
  await world.time.pass(1_000);
  t.same([awakeIds(again), poolOf(again, chat).unread], [[chat], 1]);
  await settle(again);
  await again.stop();
  const back = await reopen(friendPlace);
  await settle(back);
  t.match(poolOf(back, chat).delivery, [{ waiting: 0 }]);
  await back.stop();
});

t.test('what was written without a server is left in the mailbox after a restart', async (t) => {
  const { world, place, friendPlace, me, friend, chat, settle } = await asleep(true);
  await friend.stop();
  world.cluster.keepOut(me.tab);
  await send(me, chat, 'from the tunnel');
  await world.time.pass(ASLEEP_MS);
  await me.losePower();
  const again = await reopen(place);
  await settle(again);
  await again.stop();
  const back = await reopen(friendPlace);
  await settle(back);
  t.equal(textsOf(poolOf(back, chat)).at(-1), 'from the tunnel');
  await back.stop();
});

for (const hasMailbox of [false, true]) {
  t.test(`a call rings (mailbox: ${hasMailbox})`, async (t) => {
    const { world, me, friend, chat } = await asleep(hasMailbox);
    const media = { hasMicrophone: true, hasCamera: false, hasScreen: false };
    await friend.succeeds(friend.rockpool.joinCall(chat, media, { onState() {}, onSignal() {} }));
    await friend.succeeds(friend.rockpool.ring(chat));
    await world.time.pass(1_000);
    t.equal(poolOf(me, chat).incomingCall?.caller.userId, friend.view.me?.userId);
    await stopAll(me, friend);
  });

  t.test(`a removal is told, also after an absence (mailbox: ${hasMailbox})`, async (t) => {
    const { friendPlace, me, friend, group, chat, userId, settle } = await asleep(hasMailbox);
    await friend.stop();
    await me.succeeds(me.rockpool.endMembership(group, userId));
    const back = await reopen(friendPlace);
    await settle(me, back);
    t.same(
      back.view.pools.map(({ id }) => id),
      [chat],
    );
    t.match(back.view.me?.removedFrom, [{ pool: 'Group 0' }]);
    await stopAll(me, back);
  });

  t.test(`messages expire on time (mailbox: ${hasMailbox})`, async (t) => {
    const { world, place, friendPlace, me, friend, group, settle } = await asleep(hasMailbox);
    await me.succeeds(me.rockpool.setRules(group, { keptDays: 1 }));
    await send(me, group, 'fleeting');
    await settle(me, friend);
    await friend.stop();
    await world.time.jump(DAY_MS + ASLEEP_MS);
    await world.time.pass(2 * ASLEEP_MS);
    t.same(rowsWith(place, 'fleeting'), []);
    await me.stop();
    const back = await reopen(friendPlace);
    await world.time.pass(1_000);
    t.same(rowsWith(friendPlace, 'fleeting'), []);
    await back.stop();
  });
}

t.test('no batch leaves a deleted text in a summary, or a new one out of it', async (t) => {
  const { place, me, friend, group, settle } = await asleep();
  const write = place.store.write.bind(place.store);
  const states = new Set<string>();
  place.store.write = async (...args) => {
    await write(...args);
    const has = (prefix: string) => rowsWith(place, 'regret').some((it) => it.startsWith(prefix));
    if (place.store.rows.has(SUMMARY_ROWS + group))
      states.add(`${has('record')} ${has(SUMMARY_ROWS)}`);
  };
  const { entryId = '' } = await send(friend, group, 'regret');
  await settle(me, friend);
  await friend.succeeds(friend.rockpool.retract(group, entryId));
  await settle(me, friend);
  t.same([...states].sort(), ['false false', 'true true']);
  await stopAll(me, friend);
});

t.test('a summary that cannot be trusted is made again', async (t) => {
  const { place, me, friend, group, chat, settle } = await asleep();
  await stopAll(me, friend);
  const row = place.store.rows.get(SUMMARY_ROWS + chat);
  await place.store.write([[SUMMARY_ROWS + chat, row?.slice(0, 99)]]);
  const again = await reopen(place);
  t.same(awakeIds(again), [chat]);
  await settle(again);
  await again.stop();
  const sleepless = await reopen(Object.assign(place, { poolsSleep: false }));
  await send(sleepless, group, 'meanwhile');
  await sleepless.stop();
  const last = await reopen(Object.assign(place, { poolsSleep: true }));
  t.equal(textsOf(poolOf(last, group)).at(-1), 'meanwhile');
  await last.stop();
});

t.test('a search finds old messages, and asks no server and no device', async (t) => {
  const { world, place, me, friend, group, settle } = await asleep(true);
  await send(me, group, 'later');
  await settle(me, friend);
  await me.stop();
  const { client, counts } = await openCounted(place);
  await settle(client);
  counts.requests.length = 0;
  const search = () => client.succeeds(client.rockpool.search({ words: 'welcome' }));
  for (let tries = 0; tries < 9 && (await search()).progress < 1; ) tries++;
  t.match(await search(), { progress: 1, hits: [{ poolId: group }] });
  await world.time.pass(2 * ASLEEP_MS);
  await settle(client);
  t.same(
    [counts.requests.filter((it) => !/wait|ping|signal|status/.test(it)), counts.connections],
    [[], 0],
  );
  await stopAll(client, friend);
});

t.test('a new name and new keys reach all pools', async (t) => {
  const { world, place, friendPlace, me, friend, group, chat, settle } = await asleep();
  await me.succeeds(me.rockpool.renameMe('Ada', 1));
  await settle(me, friend);
  t.equal(poolOf(friend, chat).name, 'Ada');
  const before = me.view.me?.deviceId;
  await stopAll(me, friend);
  world.cluster.accountsClusterVersion = 3;
  await world.time.jump(70 * DAY_MS);
  const [again, back] = [await reopen(place), await reopen(friendPlace)];
  await settle(again, back);
  t.not(again.view.me?.deviceId, before);
  await send(again, group, 'with new keys');
  await settle(again, back);
  t.equal(textsOf(poolOf(back, group)).at(-1), 'with new keys');
  await stopAll(again, back);
});

t.test('reading on another device clears the count', async (t) => {
  const { world, place, me, friend, chat, settle } = await asleep();
  const second = Object.assign(world.device(place.authenticator), { poolsSleep: true }).open();
  await second.succeeds(second.rockpool.signIn());
  await send(friend, chat, 'new');
  await settle(me, second);
  await friend.stop();
  t.equal(poolOf(me, chat).unread, 1);
  second.rockpool.markShown(chat, 'all');
  await settle(me, second);
  t.equal(poolOf(me, chat).unread, 0);
  await stopAll(me, second);
});

t.test('a pool opens with its first unread message, however many follow', async (t) => {
  const { place, me, friend, group, settle } = await asleep();
  for (let at = 0; at < 1_100; at++) await send(friend, group, `${at}`);
  await settle(me, friend);
  me.rockpool.keepAwake(group);
  await me.until('it wakes', () => !poolOf(me, group).isAsleep);
  t.ok(textsOf(poolOf(me, group)).includes('0'));
  t.ok(textsOf(await shown(me, group)).includes('0'), 'it stays once it is read');
  await me.stop();
  const again = await reopen(place);
  t.equal((await shown(again, group)).entries.length, 500);
  again.rockpool.showOlder(group);
  t.equal((await shown(again, group)).entries.length, 1_000, 'scrolling doubles the view');
  again.rockpool.showOlder(group);
  t.ok(textsOf(await shown(again, group)).includes('0'));
  await stopAll(again, friend);
});

t.test('a full cache keeps the last copy of a file in a sleeping pool', async (t) => {
  const { world, me, friend, group, settle } = await asleep();
  await friend.succeeds(friend.rockpool.offerFile(group, fileOf('a.txt', new Uint8Array(999))));
  await settle(me, friend);
  const entryId = poolOf(me, group).files[0]?.id ?? '';
  await friend.succeeds(friend.rockpool.deleteFileHere(group, entryId));
  await settle(me, friend);
  await friend.stop();
  await world.time.jump(DAY_MS);
  await me.succeeds(me.rockpool.setFileSettings({ cacheBytes: 1 }));
  await settle(me);
  t.equal(me.view.me?.storageExcessBytes, 998);
  t.equal((await shown(me, group)).files[0]?.transfer.state, 'complete');
  await me.stop();
});

t.test('forwarding, a link to a file and an export reach sleeping pools', async (t) => {
  const { world, me, friend, group, chat, settle } = await asleep();
  const file = fileOf('map.txt', new Uint8Array(9));
  const { entryId } = await me.succeeds(me.rockpool.offerFile(group, file));
  await settle(me, friend);
  await me.succeeds(me.rockpool.forward(group, [entryId], chat));
  await settle(me, friend);
  t.match(poolOf(friend, chat).files, [{ name: 'map.txt', transfer: { state: 'complete' } }]);
  await me.succeeds(me.rockpool.createFileLink(group, entryId, { lifeMs: DAY_MS, isOnce: false }));
  await settle(me);
  t.equal((await me.succeeds(me.rockpool.fileLinks())).length, 1);
  const { files } = await me.succeeds(me.rockpool.exportPools());
  await world.time.pass(ASLEEP_MS);
  await settle(me);
  const content = files.find(({ path }) => path === 'Group 0/messages.json')?.content() ?? [];
  t.match(`${Buffer.concat(await world.time.settled(Array.fromAsync(content)))}`, 'welcome');
  await stopAll(me, friend);
});

t.test('a new subscription reaches sleeping pools, and a known one wakes none', async (t) => {
  useRealCryptography(t);
  const { world, place, me, friend, chat, settle } = await asleep();
  const { endpoint, key, auth } = createTestSubscription('https://push.example/me');
  const subscription = { endpoint, key, auth, zone: 'UTC' };
  await me.succeeds(me.rockpool.setPushSubscription(subscription));
  await settle(me, friend);
  await me.stop();
  const again = await reopen(place);
  await again.succeeds(again.rockpool.setPushSubscription(subscription));
  await world.time.pass(2_000);
  t.same(awakeIds(again), []);
  await again.stop();
  await send(friend, chat, 'wake up');
  await settle(friend);
  t.match(world.cluster.notify.pushes, [{ endpoint }]);
  await friend.stop();
});

t.test('a message stays unread although the page ends right after it has come', async (t) => {
  const { place, me, friend, group } = await asleep();
  await send(friend, group, 'quick');
  await me.until('it is counted', () => poolOf(me, group).unread === 1);
  const ended = place.copy();
  await stopAll(me, friend);
  const again = await reopen(ended);
  t.equal(poolOf(again, group).unread, 1);
  await again.stop();
});

t.test('sleep does not renew the uploads that a forgetful mailbox may get', async (t) => {
  const { world, me, friend, group } = await asleep(true);
  const { mailbox } = world.cluster;
  await friend.stop();
  await me.succeeds(me.rockpool.offerFile(group, fileOf('a.txt', new Uint8Array(999))));
  let uploads = 0;
  for (let round = 0; round < 2 * UPLOADS_MAX; round++) {
    await world.time.pass(3 * ASLEEP_MS);
    uploads += mailbox.disk.items.filter(({ kind }) => kind === 'file').length;
    mailbox.restore();
  }
  t.equal(uploads, UPLOADS_MAX);
  await me.stop();
});

t.test('a pool that has failed to open for its mail is tried again', async (t) => {
  const { world, place, me, friend, chat, settle } = await asleep(true);
  await me.stop();
  await send(friend, chat, 'by mail');
  await settle(friend);
  await friend.stop();
  const list = place.store.list.bind(place.store);
  place.store.list = (prefix) =>
    prefix.includes(chat) ? Promise.reject(new Error()) : list(prefix);
  const again = await reopen(place);
  await world.time.pass(5_000);
  t.equal(poolOf(again, chat).unread, 0);
  place.store.list = list;
  await world.time.pass(2 * ASLEEP_MS);
  t.equal(poolOf(again, chat).unread, 1);
  await again.stop();
});

t.test('neither a distant time limit nor a search moves the next waking', async (t) => {
  const { world, me, friend, group, settle } = await asleep();
  await me.succeeds(me.rockpool.setRules(group, { keptDays: 365 }));
  for (let at = 0; at < 150; at++) await send(me, group, `${at}`);
  await settle(me, friend);
  const dueMs = () => me.engine.pools.get(group)?.summary?.dueMs ?? 0;
  const beforeMs = dueMs();
  t.ok(beforeMs > world.time.nowMs() + 13 * DAY_MS);
  await me.succeeds(me.rockpool.search({}));
  await world.time.pass(3 * ASLEEP_MS);
  t.equal(dueMs(), beforeMs);
  await stopAll(me, friend);
});

t.test('a device that was met before the sleep does not count as unheard', async (t) => {
  const { me, friend, group, settle } = await asleep();
  await send(friend, group, 'bye');
  await settle(me, friend);
  await friend.stop();
  t.equal((await shown(me, group)).unheard, undefined);
  await me.stop();
});
