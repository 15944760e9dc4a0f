// A client with network problems reports them, retries, and notices a change of network.

import t from 'tap';
import type { DeviceView } from '../../src/index.ts';
import {
  CONNECT_RETRY_FIRST_MS,
  CONNECT_TIMEOUT_MS,
  DISCONNECTED_WAIT_MS,
  HEARTBEAT_MS,
} from '../../src/net/limits.ts';
import { withoutDefaults } from '../../testing/defaults.ts';
import { type TestClient, TestWorld, twoInAPool } from '../../testing/index.ts';
import { connectionOf, twoPrograms } from '../../testing/two-programs.ts';

function otherDevice(client: TestClient): DeviceView | undefined {
  const devices = client.pool.members.flatMap((member) => member.devices);
  return devices.find(({ isThis }) => !isThis);
}

t.test('an online device that cannot be reached is shown with a reason, and retried', async (t) => {
  const world = new TestWorld();
  const { a, b } = await twoInAPool(world);
  world.peers.isBlocked = true;
  world.peers.closeAll();
  for (const client of [a, b]) {
    await world.time.until('told', () => otherDevice(client)?.path === 'unreachable');
    const { error } = otherDevice(client) ?? {};
    t.ok(error?.reason && error.help, 'in words');
  }
  world.peers.isBlocked = false;
  await world.time.until(
    'connected again',
    () => a.connectedDevices === 1 && b.connectedDevices === 1,
  );
  t.equal(otherDevice(a)?.error, undefined);
  for (const client of [a, b]) await client.stop();
});

t.test('a device that goes offline is shown as offline, despite failed attempts', async (t) => {
  const world = new TestWorld();
  const { a, b } = await twoInAPool(world);
  world.peers.isBlocked = true;
  world.peers.closeAll();
  await world.time.until('told', () => otherDevice(a)?.path === 'unreachable');
  await b.stop();
  await world.time.until('offline', () => otherDevice(a)?.path === 'offline');
  t.equal(otherDevice(a)?.error, undefined);
  await a.stop();
});

t.test('no reason is shown while the first attempt is running', async (t) => {
  const world = new TestWorld();
  const { a, b } = await twoInAPool(world);
  world.peers.isBlocked = true;
  const startedMs = world.time.nowMs();
  world.peers.closeAll();
  await world.time.until('told', () => otherDevice(a)?.path === 'unreachable');
  t.ok(world.time.nowMs() - startedMs >= CONNECT_TIMEOUT_MS);
  for (const client of [a, b]) await client.stop();
});

t.test('a lost offer is repeated soon, although the other side does not know of it', async (t) => {
  const world = new TestWorld();
  const { a, b, placeA, placeB } = await twoInAPool(world);
  // The device with the higher id sends the offer.
  const aBegins = (a.view.me?.deviceId ?? '') > (b.view.me?.deviceId ?? '');
  const [begins, place, other] = aBegins ? [a, placeA, b] : [b, placeB, a];
  await world.time.pass(10_000);
  await begins.losePower();
  let lost = 0;
  world.cluster.tamper = (frame) => {
    const isLost = frame.type === 'signal' && ++lost <= 2;
    return isLost ? undefined : frame;
  };
  const again = place.open();
  const startedMs = world.time.nowMs();
  await world.time.until('connected again', () => again.connectedDevices === 1);
  t.ok(lost > 2, 'some got lost');
  t.ok(world.time.nowMs() - startedMs < CONNECT_TIMEOUT_MS);
  for (const client of [again, other]) await client.stop();
});

t.test(
  'after a network change, connections find a new path before the old one times out',
  async (t) => {
    const world = new TestWorld();
    const { a, b, placeA } = await twoInAPool(world);
    world.peers.breakAllPaths();
    const startedMs = world.time.nowMs();
    placeA.network.change();
    await a.sendText('from elsewhere');
    await world.time.until('heard', () => b.texts.includes('from elsewhere'));
    t.ok(world.time.nowMs() - startedMs < DISCONNECTED_WAIT_MS);
    t.equal(a.connectedDevices, 1, 'it is the same connection');
    for (const client of [a, b]) await client.stop();
  },
);

t.test('after a network change, the node is pinged at once', async (t) => {
  const world = new TestWorld();
  const { a, b, placeA } = await twoInAPool(world);
  a.breakNodePath();
  const startedMs = world.time.nowMs();
  placeA.network.change();
  await world.time.until('noticed', () => a.view.server.status !== 'online');
  await world.time.until('back', () => a.view.server.status === 'online');
  t.ok(world.time.nowMs() - startedMs < HEARTBEAT_MS / 2);
  for (const client of [a, b]) await client.stop();
});

t.test('a request to a node that fell silent is answered by another one', async (t) => {
  const { a, b } = await twoInAPool(new TestWorld());
  a.breakNodePath();
  t.ok(await a.inviteFragment());
  for (const client of [a, b]) await client.stop();
});

t.test('a change that one node cannot pass on is made through another one', async (t) => {
  const world = new TestWorld();
  const { a, b } = await twoInAPool(world);
  const [first] = world.cluster.sockets;
  world.cluster.cutOff = first?.node.name;
  t.ok(await a.inviteFragment());
  for (const client of [a, b]) await client.stop();
});

async function twoWithoutPath() {
  const { world, a, b } = await twoInAPool();
  const reports: object[] = [];
  world.cluster.refuses = ({ re: _re, ...frame }) =>
    void (frame.type === 'unconnected' && reports.push(frame));
  world.peers.isBlocked = true;
  world.peers.closeAll();
  return { world, a, b, reports };
}

t.test(
  '[ADM-5] each of two devices that keep failing tells its node once, and only why',
  async (t) => {
    const { world, a, b, reports } = await twoWithoutPath();
    await world.time.pass(10 * 60_000);
    t.same(reports, Array(2).fill({ type: 'unconnected', relay: 'none' }));
    for (const client of [a, b]) await client.stop();
  },
);

t.test('[ADM-5] a phone that answers and is then locked is no failure', async (t) => {
  const { world, a, b, reports } = await twoWithoutPath();
  await world.time.pass(2_000);
  world.cluster.tamper = (frame) => (frame.type === 'signal' ? undefined : frame);
  await world.time.until('it has failed', () => /relay/.test(otherDevice(a)?.error?.help ?? ''));
  await world.time.pass(10 * 60_000);
  t.same(reports, []);
  for (const client of [a, b]) await client.stop();
});

for (const begins of ['the agent', 'the browser'] as const) {
  for (const moves of ['the agent', 'the browser', 'a browser that is not told'] as const) {
    t.test(
      `when ${begins} has begun and ${moves} changes networks, the connection is replaced at once`,
      async (t) => {
        // Otherwise the mailbox would deliver the text.
        withoutDefaults(t);
        const { world, a, b, placeA, placeB, stop } = await agentAndBrowser(begins === 'the agent');
        world.peers.likeAgents.add(a.tab);
        await world.time.pass(HEARTBEAT_MS);
        world.peers.breakAllPaths();
        const startedMs = world.time.nowMs();
        if (moves === 'the agent') placeA.network.change();
        if (moves === 'the browser') placeB.network.change();
        await b.sendText('from elsewhere');
        const isHeard = () => a.texts.includes('from elsewhere') && a.connectedDevices === 1;
        await world.time.until('heard', isHeard);
        const noticedMs = moves === 'a browser that is not told' ? DISCONNECTED_WAIT_MS : 0;
        const tookMs = world.time.nowMs() - startedMs - noticedMs;
        t.ok(tookMs < CONNECT_RETRY_FIRST_MS / 2, `${tookMs} ms`);
        await stop();
      },
    );
  }
}

/** The device with the higher id begins, and ids are random. */
async function agentAndBrowser(agentBegins: boolean) {
  for (;;) {
    const pair = await twoPrograms({ direct: [true, false] });
    const [ofBrowser, ofAgent] = [connectionOf(pair.a).device, connectionOf(pair.b).device];
    if (ofAgent > ofBrowser === agentBegins) return pair;
    await pair.stop();
  }
}
