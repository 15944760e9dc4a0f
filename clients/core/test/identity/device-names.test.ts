// Names of devices: given by the platform, then by a person.

import t from 'tap';
import { type TestClient, twoInAPool } from '../../testing/index.ts';

const ownNames = (client: TestClient) =>
  new Set(client.view.me?.devices.map(({ name, isThis }) => `${name}${isThis ? ' (this)' : ''}`));
const namesOfOthers = (client: TestClient) =>
  client.pool.members
    .filter(({ isMe }) => !isMe)
    .flatMap(({ devices }) => devices.map(({ name }) => name));

t.test('a device names itself until a person does', async (t) => {
  const { world, placeA, a, b } = await twoInAPool();
  const laptop = world.device(placeA.authenticator);
  laptop.deviceName = 'Firefox on Windows';
  const second = laptop.open();
  await second.succeeds(second.rockpool.signIn());
  await a.until('its name arrived', () => ownNames(a).has('Firefox on Windows'));
  await b.until('others see it too', () => namesOfOthers(b).includes('Firefox on Windows'));

  t.equal(await second.failureOf(second.rockpool.renameDevice('  ')), 'NAME_EMPTY');
  t.equal(await second.failureOf(second.rockpool.renameDevice('x'.repeat(1025))), 'NAME_TOO_LONG');
  await second.succeeds(second.rockpool.renameDevice(' Blue\tlaptop '));
  t.ok(ownNames(second).has('Blue laptop (this)'));
  await a.until('the new name arrived', () => ownNames(a).has('Blue laptop'));
  await a.until('in the pool too', () => b.view.pools.length === 1);
  t.notOk(ownNames(a).has('Firefox on Windows'));
  t.same(b.texts, [], 'a name is no message');

  for (const client of [a, b, second]) await client.stop();
  const later = placeA.open();
  await later.until('it is open', () => later.view.pools.length === 1);
  t.ok(ownNames(later).has('Blue laptop'), 'known without others');
  const again = laptop.open();
  await again.until('it is open', () => again.view.pools.length === 1);
  t.ok(ownNames(again).has('Blue laptop (this)'), 'the chosen name stays');
  for (const client of [later, again]) await client.stop();
});

t.test('a pool joined later learns the name', async (t) => {
  const { a, b } = await twoInAPool();
  await a.succeeds(a.rockpool.renameDevice('Desk'));
  const { poolId } = await a.succeeds(a.rockpool.createPool('Second'));
  const openPool = a.engine.openPools.get(poolId);
  t.equal(openPool?.deviceNames.of(a.view.me?.deviceId ?? ''), 'Desk');
  await a.engine.names.shareDevice();
  const { logs } = openPool!;
  const own = await Promise.all(
    [...logs.logs()].map((log) => logs.reader.read(log.key, 0, log.length)),
  );
  t.equal(own.flat().filter((it) => it.header.kind === 'device').length, 1, 'it is written once');
  for (const client of [a, b]) await client.stop();
});
