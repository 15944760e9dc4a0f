// The servers lose links, and open no grace period: their data was put back from a copy.

import { encodeCbor, toHex } from '@rockpool/protocol';
import t from 'tap';
import { ownAuthor, signStatement } from '../../src/identity/submit-chain-entry.ts';
import { FakeRecoveryWindow } from '../../testing/fake-recovery-window.ts';
import { type TestClient, TestWorld, twoInAPool } from '../../testing/test-client.ts';
import { withAccount } from '../../testing/two-devices.ts';

const HOUR_MS = 3_600_000;

/** Returns the function that puts back the chains as they are now. */
function copyOf({ cluster }: TestWorld): () => void {
  const chains = () => [...cluster.users, ...cluster.pools];
  const copy = new Map(chains().map(([id, { links: chainEntries }]) => [id, chainEntries.length]));
  return () => {
    cluster.restore(new Map(chains().map(([id]) => [id, copy.get(id) ?? 0])), 0);
    cluster.recovery = undefined;
  };
}

function beginGrace({ cluster, time }: TestWorld): void {
  cluster.stopAll();
  const chains = { user: cluster.users, pool: cluster.pools };
  cluster.recovery = new FakeRecoveryWindow(time.nowMs() + HOUR_MS, chains);
  cluster.startAll();
}

const offersOf = ({ cluster }: TestWorld) => {
  const offers: unknown[] = [];
  cluster.refuses = (frame) => void (frame.type === 'offer' && offers.push(frame));
  return offers;
};

async function stopped(...clients: readonly TestClient[]): Promise<void> {
  for (const client of clients) await client.stop();
}

t.test('[CLI-30] a device gives the servers a removal that they have lost', async (t) => {
  const { world, a, b } = await twoInAPool();
  const putBack = copyOf(world);
  const ben = b.engine.account()!.user;
  await a.succeeds(a.rockpool.endMembership(a.pool.id, toHex(ben[1])));
  await stopped(b);
  putBack();
  t.equal(world.cluster.poolsOf(ben).length, 1);
  await world.time.until('he is out again', () => world.cluster.poolsOf(ben).length === 0);
  await a.succeeds(a.rockpool.invite(a.pool.id));
  t.equal(a.view.server.isBehind, undefined);
  await stopped(a);
});

t.test('[CLI-30] a device gives the servers the lost end of another member’s phone', async (t) => {
  const { world, placeA, a, b } = await twoInAPool();
  const phone = world.device(placeA.authenticator).open();
  await phone.succeeds(phone.rockpool.signIn());
  await world.time.until('all are connected', () => b.connectedDevices === 2);
  const putBack = copyOf(world);
  await a.succeeds(a.rockpool.shutOutDevice(phone.view.me!.deviceId));
  await phone.until('it is refused', () => phone.view.server.isDeviceUnknown === true);
  await world.time.pass(60_000);
  await stopped(a, phone);
  const { links: chainEntries } = world.cluster.users.get(a.view.me!.userId)!;
  const { length } = chainEntries;
  putBack();
  t.equal(chainEntries.length, length - 1);
  await world.time.until('the phone has ended again', () => chainEntries.length === length);
  await stopped(b);
});

t.test('[CLI-31] devices that are ahead say so, keep everything, and get back in', async (t) => {
  const world = new TestWorld();
  const a = world.device().open(world.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  await a.succeeds(a.rockpool.createPool('Harbour'));
  const putBack = copyOf(world);
  const b = world.device().open(await a.inviteFragment());
  await b.succeeds(b.rockpool.createAccount());
  await a.sendText('welcome');
  await b.until('it came', () => b.texts.includes('welcome'));
  let wasSignedOut = false;
  b.rockpool.subscribe(() => {
    wasSignedOut ||= b.view.server.isDeviceUnknown === true;
  });
  let busy = 3;
  world.cluster.refuses = ({ type }) =>
    type === 'offer' && busy-- > 0 ? { code: 'CLUSTER_UNAVAILABLE' } : undefined;
  putBack();
  await world.time.until('both say so', () => [a, b].every(({ view }) => view.server.isBehind));
  t.equal(await a.failureOf(a.rockpool.invite(a.pool.id)), 'SERVERS_BEHIND');
  t.equal(await b.failureOf(b.rockpool.createPool('Mine')), 'SERVERS_BEHIND');
  await world.time.pass(HOUR_MS);
  const offers = offersOf(world);
  await world.time.pass(HOUR_MS);
  t.ok(offers.length > 0 && offers.length < 200, `${offers.length} offers in an hour`);
  t.same([a.pool.members.length, b.pool.members.length, b.texts], [2, 2, ['welcome']]);

  beginGrace(world);
  await world.time.until('both speak of the grace period instead', () =>
    [a, b].every(({ view: { server } }) => server.graceEndsMs !== undefined && !server.isBehind),
  );
  world.cluster.endGrace();
  await b.until('it is in again', () => b.view.server.status === 'online');
  await a.succeeds(a.rockpool.invite(a.pool.id));
  t.equal(wasSignedOut, false);
  await stopped(a, b);
});

t.test(
  '[CLI-31] a lost device of an account that the servers know is not signed out',
  async (t) => {
    const world = new TestWorld();
    const place = world.device();
    const a = place.open(world.adminFragment);
    await a.succeeds(a.rockpool.createAccount());
    const putBack = copyOf(world);
    const phone = world.device(place.authenticator).open();
    await phone.succeeds(phone.rockpool.signIn());
    await stopped(a);
    putBack();
    await phone.until('it says so', () => phone.view.server.isBehind === true);
    t.equal(phone.view.server.isDeviceUnknown, undefined);
    await stopped(phone);
  },
);

t.test('[CLI-31] the only device of a lost account without a pool is not signed out', async (t) => {
  const world = new TestWorld();
  const putBack = copyOf(world);
  const a = world.device().open(world.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  putBack();
  await a.until('it is refused', () => a.view.server.isDeviceUnknown === true);
  t.equal(a.view.server.isAccountUnknown, true);
  await stopped(a);
});

t.test('[CLI-31] a first device that another one has shut out is signed out', async (t) => {
  const world = new TestWorld();
  const place = world.device();
  const a = place.open(world.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  const { deviceId } = a.view.me!;
  await stopped(a);
  const phone = world.device(place.authenticator).open();
  await phone.succeeds(phone.rockpool.signIn());
  await phone.succeeds(phone.rockpool.shutOutDevice(deviceId));
  const again = place.open();
  await again.until('it is refused', () => again.view.server.isDeviceUnknown === true);
  t.equal(again.view.server.isAccountUnknown, undefined);
  await stopped(again, phone);
});

t.test('[CLI-30] nodes of an earlier release are seen to be behind too', async (t) => {
  const world = new TestWorld();
  const { a, n } = await withAccount(world);
  const putBack = copyOf(world);
  await a.succeeds(a.rockpool.invite(a.pool.id));
  world.cluster.refuses = ({ type }) => (type === 'offer' ? { code: 'CHAIN_LATE' } : undefined);
  putBack();
  await a.until('it says so', () => a.view.server.isBehind === true);
  t.equal(await a.failureOf(a.rockpool.invite(a.pool.id)), 'SERVERS_BEHIND');
  await stopped(a, n);
});

t.test('[CLI-13] a device that has seen two histories brings back its own', async (t) => {
  const { world, a, b } = await twoInAPool();
  const { cluster } = world;
  const { ref, links: chainEntries } = cluster.pools.get(a.pool.id)!;
  const [putBack, kept] = [copyOf(world), chainEntries.length];
  await a.succeeds(a.rockpool.setRole(a.pool.id, b.view.me!.userId, 'owner'));
  const change = { kind: 'pool.role', user: b.engine.account()!.user, role: 'owner' };
  await stopped(b);
  const place = { pool: ref, seq: kept, prev: a.engine.chains.pool(ref)!.states[kept - 1]!.head };
  const time = world.time.nowMs() + 1;
  const rival = encodeCbor({ v: 1, ...place, time, author: ownAuthor(a.engine), ...change });
  const envelope = await signStatement(a.engine, rival);
  const own = chainEntries.at(-1)!.envelope;
  putBack();
  t.ok(cluster.appendPool(envelope).ok);
  const offers = offersOf(world);
  await a.until('it has seen both', () => a.pool.alarm?.level === 'stop');
  await world.time.until('it has shown the servers its own', () => offers.length > 0);
  cluster.restore(new Map([[a.pool.id, kept]]), HOUR_MS);
  await world.time.until('it is offered', () => cluster.recovery!.offers.length > 0);
  t.same(cluster.recovery!.offers[0]?.links[0]?.envelope, own);
  await stopped(a);
});

t.test('servers that have lost nothing are offered nothing', async (t) => {
  const { world, a, b } = await twoInAPool();
  const offers = offersOf(world);
  copyOf(world)();
  await world.time.pass(HOUR_MS);
  t.same([offers, a.view.server.status], [[], 'online']);
  await stopped(a, b);
});
