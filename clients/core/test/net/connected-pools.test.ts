// In which pools phones and always-on devices are connected.

import { toHex } from '@rockpool/protocol';
import t from 'tap';
import { ALWAYS_ON_CONNECTIONS_MAX, CONNECTIONS_MAX } from '../../src/net/limits.ts';
import { Mesh } from '../../src/net/mesh/mesh.ts';
import type { MeshDeps } from '../../src/net/mesh/mesh-deps.ts';
import {
  fileOf,
  furtherDevice,
  reopen,
  stopAll,
  type TestClient,
  textsOf,
  twoInAPool,
} from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

/** By then, connections that nobody needs are closed. */
const SETTLED_MS = 120_000;

const poolOf = ({ view }: TestClient, id: string) => view.pools.find((pool) => pool.id === id);
const connectedPools = ({ engine, ownPool }: TestClient) =>
  new Set(engine.mesh.connections().flatMap(({ pool }) => (pool === ownPool.id ? [] : [pool])));

/** Two people who share this many pools. */
async function inPools(count: number) {
  const first = await twoInAPool();
  await first.a.stop();
  // Otherwise this side would hold all connections, whatever the other one needs.
  first.placeA.kind = 'phone';
  const both = { ...first, a: await reopen(first.placeA) };
  const { a, b } = both;
  for (let at = 1; at < count; at++) {
    const { poolId } = await a.succeeds(a.rockpool.createPool(`Pool ${at}`));
    const { link } = await a.succeeds(a.rockpool.invite(poolId));
    await b.succeeds(b.rockpool.acceptInvite(link.slice(link.indexOf('#') + 1)));
  }
  return { ...both, ids: a.view.pools.map(({ id }) => id) };
}

t.test('[OWN-6] two phones exchange messages in pools that neither shows', async (t) => {
  const { world, a, b, placeA, placeB, ids } = await inPools(8);
  await stopAll(a, b);
  placeA.kind = 'phone';
  placeB.kind = 'phone';
  const [ada, ben] = [await reopen(placeA), await reopen(placeB)];
  for (const id of ids) await ada.succeeds(ada.rockpool.sendText(id, `in ${id}`));
  await world.time.pass(1_000);
  for (const id of ids) t.same(textsOf(poolOf(ben, id)), [`in ${id}`]);
  await world.time.pass(SETTLED_MS);
  t.equal(connectedPools(ben).size, 0, 'afterwards they are connected in none');
  await stopAll(ada, ben);
});

t.test('[OWN-6] a phone connects at once in the pool that it shows, and stays', async (t) => {
  const { world, a, b, placeB, ids } = await inPools(3);
  await b.stop();
  placeB.kind = 'phone';
  const phone = await reopen(placeB);
  await world.time.pass(SETTLED_MS);
  for (const id of ids) {
    phone.rockpool.setActivePool(id);
    await phone.until('connected', () => connectedPools(phone).has(id), 1_000);
  }
  const last = ids.at(-1) ?? '';
  phone.rockpool.setActivePool(undefined);
  await world.time.pass(SETTLED_MS);
  world.cluster.stopAll();
  await world.time.pass(SETTLED_MS);
  await a.succeeds(a.rockpool.sendText(last, 'without servers'));
  await world.time.pass(100);
  t.same(textsOf(poolOf(phone, last)), ['without servers']);
  await stopAll(a, phone);
});

t.test('[OWN-6] a phone stays in the pool of its call while it shows another', async (t) => {
  const { world, a, b, placeB, ids } = await inPools(2);
  const [called = '', shown] = ids;
  await b.stop();
  placeB.kind = 'phone';
  const phone = await reopen(placeB);
  phone.rockpool.setActivePool(called);
  const media = { hasMicrophone: true, hasCamera: false, hasScreen: false };
  await phone.succeeds(phone.rockpool.joinCall(called, media, { onState() {}, onSignal() {} }));
  phone.rockpool.setActivePool(shown);
  await world.time.pass(SETTLED_MS);
  t.ok(connectedPools(phone).has(called));
  await stopAll(a, phone);
});

t.test('[OWN-6] without servers, a phone keeps the connections that it has', async (t) => {
  const { world, a, b, placeB } = await inPools(1);
  await b.stop();
  placeB.kind = 'phone';
  const phone = await reopen(placeB);
  await a.sendText('with servers');
  await phone.until('connected', () => connectedPools(phone).size === 1);
  world.cluster.stopAll();
  await world.time.pass(2 * SETTLED_MS);
  await a.sendText('without servers');
  await world.time.pass(100);
  t.same(phone.texts, ['with servers', 'without servers']);
  await stopAll(a, phone);
});

t.test('[OWN-6] a new phone is complete within seconds', async (t) => {
  const { a, b, placeA, ids } = await inPools(8);
  for (const id of ids) await b.succeeds(b.rockpool.sendText(id, 'hello'));
  await a.until('all came', () => a.view.pools.every((pool) => pool.unread === 1));
  await b.stop();
  const { client: phone } = await furtherDevice(placeA, 'phone');
  await phone.until('complete', () => phone.view.me?.firstSync === undefined, 5_000);
  t.same(
    ids.map((id) => textsOf(poolOf(phone, id))),
    ids.map(() => ['hello']),
  );
  await stopAll(a, phone);
});

t.test(
  '[OWN-6] a phone learns in a pool that it does not show that its person was removed',
  async (t) => {
    const { world, a, b, placeB } = await inPools(1);
    await b.stop();
    placeB.kind = 'phone';
    const phone = await reopen(placeB);
    await world.time.pass(SETTLED_MS);
    await a.succeeds(a.rockpool.endMembership(a.pool.id, phone.view.me?.userId ?? ''));
    await world.time.pass(SETTLED_MS);
    t.same(phone.view.pools, []);
    await stopAll(a, phone);
  },
);

t.test('an always-on device takes part in the pools that its person has chosen', async (t) => {
  const { world, a, b, placeA, ids } = await inPools(2);
  const [kept = '', other = ''] = ids;
  const { client: agent } = await furtherDevice(placeA, 'anchor');
  await a.succeeds(a.rockpool.keepPool(other, false));
  await world.time.pass(2_000);
  t.same([...connectedPools(agent)], [kept]);
  await b.succeeds(b.rockpool.offerFile(other, fileOf('a.txt', randomBytes(100))));
  await world.time.pass(5_000);
  t.same(poolOf(agent, other)?.files, []);
  await a.succeeds(a.rockpool.keepPool(other, true));
  await agent.until('kept', () => poolOf(agent, other)?.files[0]?.transfer.state === 'complete');
  await stopAll(a, b, agent);
});

t.test('an always-on device has room for more connections than others', async (t) => {
  const attemptsOf = (deviceKind: string) => {
    const [self, device] = [randomBytes(32), randomBytes(32)];
    const user = [0, device] as const;
    const mesh = new Mesh({
      platform: { deviceKind, clock: { nowMs: () => 0, after: () => () => {} } },
      awaitedDevices: () => [],
      keepsIdle: () => true,
      need: () => undefined,
      isAsleep: () => false,
      self: () => ({ device: self }),
      device: () => ({ user, device }),
      paths: () => undefined,
      onChanged: () => {},
    } as unknown as MeshDeps);
    const pools = Array.from({ length: 300 }, () => [0, randomBytes(32)] as const);
    for (const pool of pools) mesh.onOnlineList(pool, [{ user, device }]);
    return pools.filter(([, id]) => mesh.path(toHex(id), toHex(device)).path === 'connecting');
  };
  t.equal(attemptsOf('desktop').length, CONNECTIONS_MAX);
  t.equal(attemptsOf('anchor').length, ALWAYS_ON_CONNECTIONS_MAX);
});
