// Devices that are shut out, and passkeys that are added and removed.

import { peekPoolStatement } from '@rockpool/protocol';
import t from 'tap';
import { type TestClient, twoInAPool } from '../../testing/index.ts';
import { withAccount } from '../../testing/two-devices.ts';

const HOUR_MS = 3_600_000;

const thisDevice = (client: TestClient) => client.view.me?.deviceId ?? '';

/** The first person has two devices; the second one signed in with the same passkey. */
async function withSecondDevice() {
  const two = await twoInAPool();
  const { world, placeA, a, b } = two;
  const laptop = world.device(placeA.authenticator);
  const second = laptop.open();
  await second.succeeds(second.rockpool.signIn());
  await world.time.until('all are connected', () =>
    [a, b, second].every((client) => client.connectedDevices === 2),
  );
  return { ...two, laptop, second };
}

t.test("a change that comes just before the cluster's level rises is tried again", async (t) => {
  const { world, a, n } = await withAccount();
  const { cluster, time } = world;
  const invite = await a.succeeds(a.rockpool.invite(a.pool.id));
  const riseMs = time.nowMs() + 4_000;
  cluster.refuses = ({ type }) =>
    type === 'statement' && time.nowMs() < riseMs ? { code: 'CHAIN_LEVEL' } : undefined;
  await a.succeeds(a.rockpool.withdrawInvite(a.pool.id, invite.id));
  cluster.refuses = ({ type }) => (type === 'statement' ? { code: 'CHAIN_LEVEL' } : undefined);
  t.equal(await a.failureOf(a.rockpool.invite(a.pool.id)), 'CHAIN_LEVEL');
  for (const client of [a, n]) await client.stop();
});

t.test('a lost device is shut out with one prompt', async (t) => {
  const { world, placeA, a, b, laptop, second } = await withSecondDevice();
  await second.sendText('from the lost device');
  await world.time.until('it came', () => a.texts.length === 1 && b.texts.length === 1);
  const lost = thisDevice(second);
  const before = placeA.authenticator.prompts;
  await a.succeeds(a.rockpool.shutOutDevice(lost));
  t.equal(placeA.authenticator.prompts, before + 1);
  await world.time.until(
    'nobody is connected to it',
    () => second.connectedDevices === 0 && b.connectedDevices === 1,
    2_000,
  );
  t.same(
    a.view.me?.devices.map(({ deviceId }) => deviceId),
    [thisDevice(a)],
  );
  await second.until('it says so', () => second.view.server.isDeviceUnknown === true);
  t.equal(await second.failureOf(second.rockpool.createPool('Mine')), 'AUTH_DEVICE_UNKNOWN');
  await second.sendText('written afterwards');
  await world.time.pass(10_000);
  t.same(b.texts, ['from the lost device']);
  const chainEntries = b.engine.chains.pool(b.openPool.ref)?.entries ?? [];
  const [end] = chainEntries.slice(-1).map(({ envelope }) => peekPoolStatement(envelope));
  t.match(end, { ok: true, value: { statement: { kind: 'pool.end', logs: [[{}, {}, 1]] } } });
  await second.stop();
  const thief = laptop.open();
  await thief.until('it is refused again', () => thief.view.server.isDeviceUnknown === true);
  for (const client of [a, b]) await client.stop();
  await world.time.pass(HOUR_MS / 2);
  const { seen } = world.cluster;
  const before30Minutes = seen.length;
  await world.time.pass(HOUR_MS / 2);
  t.ok(seen.length - before30Minutes <= 6, 'it asks the servers less and less often');
  const asked = seen.length;
  laptop.network.change();
  await world.time.until('it asks at once', () => seen.length > asked, 2_000);
  await thief.stop();
});

t.test('a second passkey is a second way back, until it is removed', async (t) => {
  const { world, placeA, a, b } = await twoInAPool();
  const { authenticator } = placeA;
  t.equal(await a.failureOf(a.rockpool.createPasskey()), 'PASSKEY_EXISTS', 'not in the same place');
  authenticator.choosesAnotherPlace = true;
  await a.succeeds(a.rockpool.addPasskey(await a.succeeds(a.rockpool.createPasskey())));
  const [first, second] = a.view.me?.passkeys ?? [];
  t.equal(authenticator.passkeys.length, 2);
  const later = world.device(authenticator).open();
  await later.succeeds(later.rockpool.signIn());
  await a.until('it is listed', () => a.view.me?.devices.length === 2);
  const device = a.view.me?.devices.find(({ isThis }) => !isThis);
  t.equal(device?.passkeyId, second?.passkeyId, 'it signed in with the newest one');

  await a.succeeds(a.rockpool.shutOutDevice(thisDevice(later), second?.passkeyId));
  t.same(a.view.me?.passkeys, [first], 'the passkey went with the device');
  t.equal(authenticator.passkeys.length, 2, 'it is not deleted: a browser may be locked with it');
  const refused = a.rockpool.removePasskey(first?.passkeyId ?? '');
  t.equal(await a.failureOf(refused), 'PASSKEY_LAST');
  for (const client of [a, b, later]) await client.stop();
});

t.test('a cancelled prompt changes nothing', async (t) => {
  const { placeA, a, b, second } = await withSecondDevice();
  placeA.authenticator.failure = 'cancelled';
  const shutOut = a.rockpool.shutOutDevice(thisDevice(second));
  t.equal(await a.failureOf(shutOut), 'PASSKEY_CANCELLED');
  t.equal(a.view.me?.devices.length, 2);
  for (const client of [a, b, second]) await client.stop();
});

t.test('a temporary sign-in reads and writes, changes nothing, and ends in time', async (t) => {
  const { world, placeA, a, b } = await twoInAPool();
  const cafe = world.device(placeA.authenticator).open();
  await cafe.succeeds(cafe.rockpool.signIn(2 * HOUR_MS));
  t.type(cafe.view.me?.temporaryUntilMs, 'number');
  await a.until('it is listed', () => a.view.me?.devices[1]?.isTemporary === true);
  t.equal(cafe.pool.role, 'member', 'it can change nothing');
  await cafe.until('it is connected', () => cafe.connectedDevices === 2);
  await cafe.sendText('from a borrowed computer');
  await b.until('it came', () => b.texts.length === 1);
  t.equal(await cafe.failureOf(cafe.rockpool.invite(cafe.pool.id)), 'CHAIN_AUTHORITY');
  t.equal(await cafe.failureOf(cafe.rockpool.createPool('Mine')), 'CHAIN_AUTHORITY');
  await b.stop();
  await a.sendText('kept here alone');
  await cafe.until('it came', () => cafe.texts.includes('kept here alone'));
  await world.time.pass(10_000);
  t.equal(a.pool.entries.at(-1)?.heldByOthers, 0, 'a borrowed computer keeps no copy');
  await world.time.pass(2 * HOUR_MS);
  t.equal(cafe.view.stage, 'signedOut');
  t.equal(a.view.me?.devices.length, 1);
  for (const client of [a, b, cafe]) await client.stop();
});

t.test('a closed account has left its pools, and its passkey signs in no more', async (t) => {
  const { world, placeB, a, b } = await twoInAPool();
  t.equal(await a.failureOf(a.rockpool.closeAccount()), 'POOL_ONLY_OWNER');
  t.equal(a.view.pools.length, 1);
  await b.sendText('farewell');
  await a.until('it came', () => a.texts.length === 1);
  await b.succeeds(b.rockpool.closeAccount());
  await a.until('it has left', () => a.pool.members.length === 1);
  t.same(a.texts, ['farewell']);
  await b.until('it is signed out', () => b.view.server.isDeviceUnknown === true);
  const later = world.device(placeB.authenticator).open();
  t.equal(await later.failureOf(later.rockpool.signIn()), 'AUTH_PASSKEY');
  for (const client of [a, b, later]) await client.stop();
});

t.test('what a lost device wrote reaches devices that were away', async (t) => {
  const { world, placeA, placeB, a, b, second } = await withSecondDevice();
  await a.stop();
  await second.sendText('only a friend has this');
  await b.until('it came', () => b.texts.length === 1);
  const lost = thisDevice(second);
  await second.stop();
  await b.stop();
  const again = placeA.open();
  await again.until('it is online', () => again.view.server.status === 'online');
  await again.succeeds(again.rockpool.shutOutDevice(lost));
  await world.time.pass(10_000);
  const fresh = world.device(placeA.authenticator).open();
  await fresh.succeeds(fresh.rockpool.signIn());
  const friend = placeB.open();
  for (const client of [again, fresh, friend]) {
    await client.until('it is there', () => client.texts.length === 1);
  }
  await world.time.pass(60_000);
  t.same(friend.texts, ['only a friend has this'], 'and stays');
  for (const client of [again, fresh, friend]) await client.stop();
});

t.test('devices without a pool learn about each other too', async (t) => {
  const { world, placeA, a, b, second } = await withSecondDevice();
  const third = world.device(placeA.authenticator).open();
  await third.succeeds(third.rockpool.signIn());
  await a.succeeds(a.rockpool.setRole(a.pool.id, b.view.me?.userId ?? '', 'owner'));
  await a.succeeds(a.rockpool.endMembership(a.pool.id, a.view.me?.userId ?? ''));
  await second.until('it has left', () => second.view.pools.length === 0);
  await world.time.pass(10_000);
  t.equal(second.view.me?.devices.length, 3);
  await a.succeeds(a.rockpool.shutOutDevice(thisDevice(third)));
  await second.until('it is gone', () => second.view.me?.devices.length === 2);
  for (const client of [a, b, second, third]) await client.stop();
});
