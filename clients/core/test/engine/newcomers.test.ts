import t from 'tap';
import { createRockpool } from '../../src/index.ts';
import { TestClient, TestWorld, twoInAPool } from '../../testing/index.ts';
import { addDeviceTo, withAccount } from '../../testing/two-devices.ts';

t.test('[HUB-7] members find a newcomer without asking for their chain', async (t) => {
  const world = new TestWorld();
  const types = new Set<string>();
  const { a, b } = await twoInAPool(world);
  const pages: object[] = [];
  world.cluster.tamper = (frame, to) => {
    types.add(frame.type);
    if (frame.type === 'chain') pages.push(to.owner);
    return frame;
  };
  const members = [...world.cluster.sockets].map(({ owner }) => owner);
  const c = world.device().open(await a.inviteFragment());
  await c.succeeds(c.rockpool.createAccount());
  await world.time.until('all are connected', () =>
    [a, b, c].every(({ connectedDevices }) => connectedDevices === 2),
  );
  const asked = pages.filter((owner) => members.includes(owner)).length;
  t.equal(asked, 0, 'members were sent the links of who is new');
  t.ok(types.has('onlineChanged'));
  await c.stop();
  await world.time.until('c is gone', () =>
    [a, b].every(({ pool }) => pool.members.filter(({ online }) => online).length === 2),
  );
  await a.sendText('still here');
  await world.time.until('heard', () => b.texts.includes('still here'));
  for (const client of [a, b]) await client.stop();
});

t.test('a chain that grows while a pool is being opened is read', async (t) => {
  const { world, a } = await withAccount();
  const place = world.device();
  const platform = place.platform(await a.inviteFragment());
  const opened = Promise.withResolvers<void>();
  let isOpening = false;
  const list: typeof platform.store.list = async (prefix) => {
    if (prefix.startsWith('unread/') || prefix.startsWith('vector/')) {
      isOpening = true;
      await opened.promise;
    }
    return platform.store.list(prefix);
  };
  const store = Object.assign(Object.create(platform.store), { list });
  const c = new TestClient(world, createRockpool({ ...platform, store }), {});
  const joining = c.rockpool.createAccount();
  await world.time.until('the pool is being opened', () => isOpening);
  const second = await addDeviceTo({ world, a }, world.device().open());
  await world.time.pass(1_000);
  opened.resolve();
  await c.succeeds(joining);
  await world.time.until('it is known', () => c.connectedDevices === 2, 20_000);
  t.equal(c.pool.members.flatMap(({ devices }) => devices).length, 3);
  for (const client of [a, second, c]) await client.stop();
});
