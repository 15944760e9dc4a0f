// What a device asks without a person waiting must be asked again, however long a node refuses it.

import { type ErrorCode, toHex } from '@rockpool/protocol';
import t from 'tap';
import { LAGGING_NODE_TRIES_MAX, RETRY_MAX_MS } from '../../src/engine/limits.ts';
import type { FakeCluster } from '../../testing/fake-cluster.ts';
import { type TestClient, type TestWorld, twoInAPool } from '../../testing/test-client.ts';

const REFUSED_MS = 30_000;

/** Refuses the chosen requests until `end` is called, and counts them. */
function refuseRequests(
  { cluster }: TestWorld,
  code: ErrorCode,
  isChosen: (frame: Parameters<FakeCluster['refuses']>[0]) => boolean,
  more: { readonly retryAfterMs?: number } = {},
) {
  const refusals = {
    count: 0,
    end: () => {
      cluster.refuses = () => undefined;
    },
  };
  cluster.refuses = (frame) => {
    if (!isChosen(frame)) return undefined;
    refusals.count += 1;
    return { code, ...more };
  };
  return refusals;
}

/** A new device watches only its own pool until it has read the others. */
function isWatch(frame: Parameters<FakeCluster['refuses']>[0]): boolean {
  return frame.type === 'watch' && frame.pools.length > 1;
}

async function signInAgain({ world, placeA }: Awaited<ReturnType<typeof twoInAPool>>) {
  const device = world.device(placeA.authenticator).open();
  await device.succeeds(device.rockpool.signIn());
  return device;
}

function othersOnline({ view }: TestClient): number {
  const devices = view.pools[0]?.members.flatMap((member) => member.devices) ?? [];
  return devices.filter(({ isThis, path }) => !isThis && path !== 'offline').length;
}

for (const [request, code] of [
  ['pools', 'LIMIT_RATE'],
  ['pools', 'CLUSTER_TIMEOUT'],
  ['pool', 'INTERNAL'],
  ['pool', 'CHAIN_UNKNOWN'],
  ['watch', 'CLUSTER_UNAVAILABLE'],
  ['watch', 'CHAIN_UNKNOWN'],
] as const) {
  t.test(`a new device sees who is online soon after ${code} for ${request} ends`, async (t) => {
    const pool = await twoInAPool();
    const { world } = pool;
    const refusals = refuseRequests(world, code, (frame) => {
      return (frame.type === 'fetch' ? frame.chain : frame.type) === request;
    });
    const device = await signInAgain(pool);
    await world.time.pass(REFUSED_MS);
    t.ok(refusals.count > 0);
    refusals.end();
    await device.until(
      'it sees both others',
      () => othersOnline(device) === 2,
      RETRY_MAX_MS + 1_000,
    );
  });
}

t.test('a device that was away learns of a new one although its reads were refused', async (t) => {
  const pool = await twoInAPool();
  const { world, a, b, placeA, placeB } = pool;
  await a.stop();
  await b.stop();
  await signInAgain(pool);
  const refusals = refuseRequests(world, 'LIMIT_RATE', (frame) => {
    return frame.type === 'fetch' && frame.chain === 'user';
  });
  const [own, other] = [placeA.open(), placeB.open()];
  // A notice disappears after some seconds, and the time of the next try is random.
  const announced = new Set<number>();
  own.rockpool.subscribe(() => {
    for (const { id, text } of own.view.notices) if (/added/.test(text)) announced.add(id);
  });
  await world.time.pass(REFUSED_MS);
  refusals.end();
  await world.time.pass(RETRY_MAX_MS + 1_000);
  t.same([own, other].map(othersOnline), [2, 2]);
  t.equal(announced.size, 1);
});

t.test('the pauses between the tries grow', async (t) => {
  const pool = await twoInAPool();
  const refusals = refuseRequests(pool.world, 'LIMIT_RATE', isWatch);
  await signInAgain(pool);
  await pool.world.time.pass(REFUSED_MS);
  t.ok(refusals.count >= 8 && refusals.count <= 12, `${refusals.count} tries`);
});

t.test('a request is not made again before the time that the node asks for', async (t) => {
  const pool = await twoInAPool();
  const refusals = refuseRequests(pool.world, 'LIMIT_RATE', isWatch, { retryAfterMs: 20_000 });
  await signInAgain(pool);
  await pool.world.time.pass(19_000);
  const { count } = refusals;
  t.equal(count, 1);
  await pool.world.time.pass(2_000);
  t.equal(refusals.count, 2);
});

for (const [code, tries] of [
  ['CHAIN_UNKNOWN', LAGGING_NODE_TRIES_MAX],
  ['PROTOCOL_TOO_LARGE', 1],
] as const) {
  t.test(`a device gives up a request after ${tries} times ${code}`, async (t) => {
    const pool = await twoInAPool();
    const refusals = refuseRequests(pool.world, code, isWatch);
    await signInAgain(pool);
    await pool.world.time.pass(2 * LAGGING_NODE_TRIES_MAX * RETRY_MAX_MS);
    t.equal(refusals.count, tries);
  });
}

t.test('a device watches a pool again that its person has joined again elsewhere', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const second = world.device(placeB.authenticator).open();
  await second.succeeds(second.rockpool.signIn());
  await second.until('it sees both others', () => othersOnline(second) === 2);
  await b.succeeds(b.rockpool.endMembership(b.pool.id, b.view.me?.userId ?? ''));
  await b.stop();
  second.engine.session.reconnect();
  await world.time.pass(REFUSED_MS);
  const back = placeB.open(await a.inviteFragment());
  await back.succeeds(back.rockpool.acceptInvite());
  await world.time.pass(1_000);
  const device = String(second.engine.account()?.device);
  const socket = [...world.cluster.sockets].find((each) => String(each.device) === device);
  t.same(
    socket?.watched.map(([, id]) => toHex(id)),
    [second.ownPool.id, second.pool.id],
  );
});
