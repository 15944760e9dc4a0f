// What the devices of one person share, with or without a common pool.

import { PICTURE_BYTES_MAX } from '@rockpool/protocol';
import t from 'tap';
import { withoutDefaults } from '../../testing/defaults.ts';
import {
  fileOf,
  furtherDevice,
  reopen,
  stopAll,
  type TestClient,
  TestWorld,
  textsOf,
  twoInAPool,
} from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

const HOUR_MS = 3_600_000;

async function withoutPool() {
  const world = new TestWorld();
  const placeA = world.device();
  placeA.deviceName = 'Laptop';
  const a = placeA.open(world.adminFragment);
  await a.createAccount();
  return { world, placeA, a };
}

const note = (client: TestClient, text: string) =>
  client.succeeds(client.rockpool.sendText(client.ownPool.id, text));

t.test('[OWN-1] devices without a common pool share notes, files and names', async (t) => {
  const { placeA, a } = await withoutPool();
  t.same(a.view.pools, []);
  t.match(a.ownPool, { name: 'My devices', id: a.view.me?.userId });
  t.equal(a.view.me?.firstSync, undefined, 'the first device waits for nothing');
  await a.succeeds(a.rockpool.renameMe('Ada', 10));
  await note(a, 'buy milk');
  await a.succeeds(a.rockpool.offerFile(a.ownPool.id, fileOf('list.txt', randomBytes(999))));
  const { client: phone } = await furtherDevice(placeA, 'phone', 'Phone');
  const isHere = () => phone.ownPool.files[0]?.transfer.state === 'complete';
  await phone.until('the file is here', isHere, 5_000);
  t.same(textsOf(phone.ownPool), ['buy milk']);
  t.equal(phone.ownPool.unread, 2);
  t.equal(phone.view.me?.name, 'Ada');
  t.match(phone.view.me?.devices, [{ name: 'Phone' }, { name: 'Laptop', online: true }]);
  await a.until('both transfers are known', () => a.rockpool.transfers().length === 2);
  t.same(
    a.rockpool
      .transfers()
      .map(({ direction, name, deviceId }) => [direction, name, deviceId])
      .sort(),
    [
      ['received', 'list.txt', phone.view.me?.deviceId],
      ['sent', 'list.txt', a.view.me?.deviceId],
    ],
  );
  t.equal(await a.failureOf(a.rockpool.invite(a.ownPool.id)), 'POOL_IS_OWN');
  await stopAll(a, phone);
});

t.test('[OWN-1] a borrowed computer takes no part', async (t) => {
  const { world, placeA, a } = await withoutPool();
  await note(a, 'private');
  const borrowed = world.device(placeA.authenticator).open();
  await borrowed.succeeds(borrowed.rockpool.signIn(HOUR_MS));
  await world.time.pass(10_000);
  t.equal(borrowed.view.ownPool, undefined);
  t.equal(borrowed.view.me?.firstSync, undefined);
  // A changed program opens the pool all the same.
  const openPool = await world.time.settled(borrowed.engine.openPool(a.engine.account()!.user));
  await world.time.pass(30_000);
  t.same(textsOf(openPool.view()), []);
  t.equal(a.ownPool.members[0]?.devices.length, 1);
  await stopAll(a, borrowed);
});

t.test('an account from before the own pool has its name there', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  await a.succeeds(a.rockpool.renameMe('Ada', 10));
  await stopAll(a, b);
  const { rows } = placeA.store;
  const isOwnRow = (key: string) => key.includes(a.ownPool.id) && !key.startsWith('chain/');
  for (const key of [...rows.keys()].filter(isOwnRow)) rows.delete(key);
  const again = await reopen(placeA);
  await again.until('it is named', () => again.ownPool.members[0]?.name === 'Ada');
  t.equal(again.view.me?.firstSync, undefined);
  await again.stop();
});

t.test('a new device says what it waits for, also after a restart', async (t) => {
  // A restored device waits for no other.
  withoutDefaults(t);
  const { world, a, b, placeA, placeB } = await twoInAPool();
  await b.sendText('hello');
  await a.until('it came', () => a.texts.length === 1);
  const laptop = a.view.me?.deviceId;
  await stopAll(a, b);
  const { place, client } = await furtherDevice(placeA);
  await world.time.pass(5_000);
  await client.stop();
  const fresh = await reopen(place);
  await world.time.pass(5_000);
  t.same(fresh.view.me?.firstSync, { deviceIds: [laptop], poolIds: [a.pool.id] });
  const ben = await reopen(placeB);
  await fresh.until('the pool is here', () => fresh.view.me?.firstSync?.poolIds.length === 0);
  await stopAll(fresh, ben);
  const alone = await reopen(place);
  await world.time.pass(5_000);
  t.same(alone.view.me?.firstSync, { deviceIds: [laptop], poolIds: [] });
  const back = await reopen(placeA);
  await alone.until('complete', () => alone.view.me?.firstSync === undefined, 5_000);
  await stopAll(alone, back);
  const later = await reopen(place);
  await world.time.pass(5_000);
  t.equal(later.view.me?.firstSync, undefined, 'only once');
  await later.stop();
});

t.test('who has lost the other devices can stop waiting', async (t) => {
  const { placeA, a } = await withoutPool();
  await a.stop();
  const { client } = await furtherDevice(placeA);
  t.equal(client.view.me?.firstSync?.deviceIds.length, 1);
  client.rockpool.stopWaiting();
  await client.until('it waits no more', () => client.view.me?.firstSync === undefined);
  await client.stop();
});

t.test('[OWN-3] read marks, drafts and blocks reach a device that was away', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const { place, client } = await furtherDevice(placeA);
  const { id } = a.pool;
  for (const text of ['one', 'two']) await b.sendText(text);
  await client.until('unread', () => client.view.pools[0]?.unread === 2);
  await client.stop();
  a.rockpool.setActivePool(id);
  a.rockpool.setActivePool(undefined);
  await b.sendText('three');
  await a.until('unread', () => a.pool.unread === 1);
  await a.succeeds(a.rockpool.shareDraft(id, 'Dear Ben,\r\nI'));
  const again = await reopen(place);
  await world.time.pass(2_000);
  t.match(again.pool, { unread: 1, draft: 'Dear Ben,\nI' });
  again.rockpool.setActivePool(id);
  await again.succeeds(again.rockpool.shareDraft(id, ''));
  await again.succeeds(again.rockpool.ignore(id, b.view.me?.userId ?? '', 'blocked'));
  await world.time.pass(1_000);
  t.same([a.pool.unread, a.pool.draft], [0, undefined]);
  t.match(Object.values(a.pool.ignored), [{ how: 'blocked' }]);
  t.same([b.pool.draft, b.pool.ignored], [undefined, {}], 'other people learn nothing');
  await stopAll(a, b, again);
});

t.test('an old message that arrives after newer ones were read is unread', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const c = world.device().open(await a.inviteFragment());
  await c.createAccount();
  await stopAll(a, c);
  await b.sendText('written alone');
  await b.stop();
  const ada = await reopen(placeA);
  await ada.sendText('later');
  ada.rockpool.setActivePool(ada.pool.id);
  ada.rockpool.setActivePool(undefined);
  const ben = await reopen(placeB);
  await ada.until('it came', () => ada.texts.length === 2);
  t.same([ada.texts[0], ada.pool.unread], ['written alone', 1]);
  await stopAll(ada, ben);
});

t.test('a saved text or file is a copy in the own pool', async (t) => {
  const { a, b } = await twoInAPool();
  await b.succeeds(b.rockpool.renameMe('Ben', 1));
  await b.sendText('the door code is 1234');
  await b.succeeds(b.rockpool.offerFile(b.pool.id, fileOf('map.txt', randomBytes(5_000))));
  await a.until('it came', () => a.files[0]?.transfer.state === 'complete');
  for (const { id, kind } of a.pool.entries) {
    if (kind === 'text' || kind === 'file') await a.succeeds(a.rockpool.saveEntry(a.pool.id, id));
  }
  t.same(textsOf(a.ownPool), ['Ben in Harbour:\nthe door code is 1234']);
  await a.until('shown', () => a.ownPool.files[0]?.transfer.state === 'complete');
  t.match(a.ownPool.files, [{ name: 'map.txt', size: 5_000 }]);
  await stopAll(a, b);
});

t.test('[FILE-5] own devices say that they have a saved file from its pool', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  const { client: second } = await furtherDevice(placeA);
  await b.succeeds(b.rockpool.offerFile(b.pool.id, fileOf('map.txt', randomBytes(5_000))));
  await a.until('it came', () =>
    [a, second].every(({ files }) => files[0]?.transfer.state === 'complete'),
  );
  await a.succeeds(a.rockpool.saveEntry(a.pool.id, a.files[0]?.id ?? ''));
  const file = second.engine.swarm.file([...second.openPool.files.all()][0]?.id ?? '');
  await a.until('it is served', () => file?.servedPools.has(second.ownPool.id) === true);
  await a.until('it is known', () => a.ownPool.files[0]?.transfer.delivery.devices === 1);
  t.equal(file?.servedPools.size, 2);
  await stopAll(a, b, second);
});

t.test('[REC-12] a picture reaches the own devices and all pools', async (t) => {
  const { a, b, placeA, placeB } = await twoInAPool();
  const jpeg = Uint8Array.of(0xff, 0xd8, 0xff, 0xfe, 7);
  const url = 'data:image/jpeg;base64,/9j//gc';
  for (const wrong of [randomBytes(3).fill(0), Buffer.concat([jpeg], PICTURE_BYTES_MAX + 1)]) {
    t.equal(await a.failureOf(a.rockpool.setPicture(wrong)), 'PICTURE_REFUSED');
  }
  await a.succeeds(a.rockpool.setPicture(jpeg));
  const { client: second } = await furtherDevice(placeA);
  await second.until('it is here', () => second.view.me?.picture === url);
  await second.createPool('Later');
  t.equal(second.view.pools[1]?.members[0]?.picture, url);
  await b.stop();
  const ben = await reopen(placeB);
  t.equal(ben.pool.members[0]?.picture, url);
  await second.succeeds(second.rockpool.setPicture());
  await ben.until('it is removed', () => ben.pool.members[0]?.picture === undefined);
  await a.until('here too', () => a.view.me?.picture === undefined);
  await stopAll(a, ben, second);
});

t.test('a device shows when the others were last seen, also through a third', async (t) => {
  const { world, placeA, a } = await withoutPool();
  const { place, client: phone } = await furtherDevice(placeA, 'phone');
  const { client: agent } = await furtherDevice(placeA, 'anchor');
  await world.time.pass(2_000);
  await phone.stop();
  await world.time.pass(60_000);
  const leftMs = world.time.nowMs();
  await a.stop();
  await world.time.pass(60_000);
  const again = await reopen(place);
  await world.time.pass(2_000);
  const laptop = again.view.me?.devices.find(({ name }) => name === 'Laptop');
  t.equal(laptop?.online, false);
  t.ok(Math.abs((laptop?.lastSeenMs ?? 0) - leftMs) < 15_000);
  await stopAll(again, agent);
});

t.test('a device that is never online with another is last seen at its message', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const { place, client: phone } = await furtherDevice(placeA, 'phone');
  await world.time.pass(2_000);
  await phone.stop();
  await stopAll(a, b);
  await world.time.pass(48 * HOUR_MS);
  const [laptop, member] = [await reopen(placeA), await reopen(placeB)];
  const writtenMs = world.time.nowMs();
  await laptop.succeeds(laptop.rockpool.sendText(laptop.pool.id, 'still here'));
  await member.until('the member has it', () => textsOf(member.pool).includes('still here'));
  await laptop.stop();
  const again = await reopen(place);
  await again.until('the phone has it', () => textsOf(again.pool).includes('still here'));
  await world.time.pass(2_000);
  t.ok(Math.abs((again.view.me?.devices[1]?.lastSeenMs ?? 0) - writtenMs) < 15_000);
  await stopAll(again, member);
});
