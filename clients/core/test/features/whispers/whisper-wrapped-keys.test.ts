// Whispers reach devices that their author did not know of, and count as delivered only where they can be read.

import t from 'tap';
import { positionOfEntry } from '../../../src/records/logs/entry-id.ts';
import {
  act,
  messageAt,
  restart,
  say,
  threeInAPool,
  userOf,
} from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import {
  furtherDevice,
  reopen,
  stopAll,
  type TestClient,
  twoInAPool,
} from '../../../testing/index.ts';
import { useRealCryptography } from '../../../testing/test-seed.ts';

useRealCryptography(t);
// The key of a restorable person would open these whispers without a grant.
withoutDefaults(t);

const settle = ({ world }: TestClient) => world.time.pass(30_000);
const whisper = (from: TestClient, to: TestClient, text: string) =>
  say(from, text, { whisperTo: userOf(to) });

async function wrappedKeysOf({ openPool, world }: TestClient): Promise<number> {
  const reads = [...openPool.logs.logs()].map(({ key, length }) =>
    openPool.logs.reader.read(key, 0, length),
  );
  const records = await world.time.settled(Promise.all(reads));
  return records.flat().filter(({ header }) => header.kind === 'grant').length;
}

t.test('[CON-8] a new phone reads the whispers to and from a lost one', async (t) => {
  const { placeA, placeC, a, b, c } = await threeInAPool();
  await whisper(a, c, 'from the old phone');
  await a.stop();
  const waiting = await whisper(c, a, 'while it was lost');
  await c.stop();
  const { place, client: phone } = await furtherDevice(placeA);
  await settle(phone);
  t.same(phone.texts, []);
  await phone.stop();

  const author = await reopen(placeC);
  await settle(author);
  t.equal(messageAt(author, waiting).heldByOthers, 0, 'the phone stores it, but has no key');
  await author.stop();
  let again = await reopen(place);
  await settle(again);
  t.same(again.texts, ['from the old phone', 'while it was lost'], 'through a third member');
  t.same([again.pool.unread, b.texts], [1, []]);
  again = await restart(again, place);
  t.equal(again.texts.length, 2);

  const later = await reopen(placeC);
  await settle(later);
  t.equal(messageAt(later, waiting).heldByOthers, 1);
  t.equal(await wrappedKeysOf(later), 1, 'one grant has both keys, also after a restart');
  await stopAll(b, again, later);
});

t.test(
  'a whisper is not sealed to a device that was removed while its author was away',
  async (t) => {
    const { world, placeA, placeB, a, b } = await twoInAPool();
    await stopAll(a, b);
    const { place, client: fresh } = await furtherDevice(placeB);
    await fresh.succeeds(fresh.rockpool.shutOutDevice(b.view.me?.deviceId ?? ''));
    await fresh.stop();
    const author = await reopen(placeA);
    await world.time.until('it is online', () => author.view.server.status === 'online');
    await whisper(author, b, 'for the new one');
    const again = await reopen(place);
    await settle(again);
    t.same([again.texts, await wrappedKeysOf(author)], [['for the new one'], 0]);
    await stopAll(author, again);
  },
);

t.test('a whisper that was written without a server is sealed again afterwards', async (t) => {
  const { world, placeA, placeB, a, b } = await twoInAPool();
  await stopAll(a, b);
  const { client: fresh } = await furtherDevice(placeB);
  const author = placeA.open();
  world.cluster.keepOut(author.tab);
  await author.until('it has started', () => author.view.pools.length === 1);
  await world.time.pass(60_000);
  const id = await whisper(author, b, 'on the train');
  world.cluster.letThrough(author.tab);
  await settle(author);
  t.same([fresh.texts, messageAt(author, id).heldByOthers], [['on the train'], 1]);
  await stopAll(author, fresh);
});

t.test('[CON-8] once the other person has left, an own device grants in their place', async (t) => {
  const { placeC, a, b, c } = await threeInAPool();
  await whisper(c, b, 'between us');
  await act(b, (it, pool) => it.endMembership(pool, userOf(b)));
  await settle(c);
  t.equal(await wrappedKeysOf(c), 0, 'it has no other device');
  await stopAll(b, c);
  const { place, client: phone } = await furtherDevice(placeC);
  await phone.stop();
  let author = await reopen(placeC);
  await settle(author);
  author = await restart(author, placeC);
  await settle(author);
  await author.stop();
  const again = await reopen(place);
  await settle(again);
  t.same([again.texts, a.texts, await wrappedKeysOf(again)], [['between us'], [], 1]);
  await stopAll(a, again);
});

t.test('renewed keys need no grant', async (t) => {
  const { world, placeA, placeB, a, b } = await twoInAPool();
  const id = await whisper(a, b, 'long ago');
  await settle(a);
  world.cluster.accountsClusterVersion = 3;
  let clients = [a, b] as const;
  for (let renewals = 0; renewals < 2; renewals++) {
    await stopAll(...clients);
    world.time.jump(61 * 24 * 3600 * 1000);
    clients = [await reopen(placeA), await reopen(placeB)];
    await settle(a);
  }
  const [author, recipient] = clients;
  t.same([recipient.texts, await wrappedKeysOf(author)], [['long ago'], 0]);
  t.equal(messageAt(author, id).heldByOthers, 1);
  await stopAll(...clients);
});

t.test('a whisper that opens with a key from another own device is unread there', async (t) => {
  const { a: before, b, c, placeA } = await threeInAPool();
  const id = await whisper(b, before, 'not read yet');
  await stopAll(before, b);
  const { client: phone } = await furtherDevice(placeA);
  await settle(phone);
  t.same(phone.texts, [], 'a third member has brought it without a key');
  const a = await reopen(placeA);
  await settle(phone);
  t.same([phone.texts, phone.pool.unread], [['not read yet'], 1]);
  a.rockpool.markShown(a.pool.id, [id]);
  await settle(phone);
  t.equal(phone.pool.unread, 0);
  await stopAll(a, c, phone);
});

t.test('[CON-8] a whisper that was never opened is not delivered by a removal', async (t) => {
  const { placeA, placeC, a, b, c } = await threeInAPool();
  const user = userOf(c);
  await c.stop();
  const id = await say(a, 'unheard', { whisperTo: user });
  await settle(a);
  await a.stop();
  const { client: phone } = await furtherDevice(placeC);
  await settle(phone);
  const author = await reopen(placeA);
  const { deviceId } = phone.openPool;
  await author.until('it knows that the phone stores it', () =>
    author.openPool.entries.holders.has(deviceId, ...positionOfEntry(id)),
  );
  t.same(phone.texts, []);
  await phone.stop();
  await act(author, (it, pool) => it.endMembership(pool, user));
  await settle(author);
  t.equal(messageAt(author, id).heldByOthers, 0);
  await stopAll(author, b);
});

t.test('[CON-8] the recipient grants to a phone that the writer had not heard of', async (t) => {
  const { world, placeA, placeB, a, b } = await twoInAPool();
  await b.stop();
  world.cluster.keepOut(a.tab);
  const { place, client: phone } = await furtherDevice(placeA);
  await phone.stop();
  await whisper(a, b, 'on the train');
  const [logKey = ''] = a.openPool.logs.ownKeys.slice(1);
  const records = await a.openPool.logs.reader.read(logKey, 0, Infinity);
  await a.stop();
  const recipient = await reopen(placeB);
  await recipient.openPool.peers.sync.receive(records.map(({ wire }) => wire));
  const again = await reopen(place);
  await settle(again);
  t.same(again.texts, ['on the train']);
  await stopAll(recipient, again);
});
