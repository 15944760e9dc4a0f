// Devices that meet through members instead of through the servers.

import { fromHex } from '@rockpool/protocol';
import t from 'tap';
import { FORWARDED_PER_MINUTE_MAX } from '../../src/net/limits.ts';
import { encryptSignal, signalInfo } from '../../src/net/mesh/signal-proof.ts';
import { join, say, threeInAPool } from '../../testing/conversation.ts';
import { stopAll, type TestClient, type TestWorld } from '../../testing/index.ts';
import {
  changeSent,
  connectionTo,
  deviceOf,
  pathTo,
  relayPenalties,
  sentBy,
} from '../../testing/relayed-pair.ts';
import { randomBytes } from '../../testing/test-seed.ts';

function countServerSignals({ cluster }: TestWorld) {
  const seen = { signals: 0 };
  cluster.tamper = (frame) => {
    if (frame.type === 'signal') seen.signals++;
    return frame;
  };
  return seen;
}

async function breakAndMeet(x: TestClient, y: TestClient, limitMs: number): Promise<void> {
  connectionTo(x, y).close();
  await x.world.time.pass(50);
  const isDirect = () => pathTo(x, y)?.path === 'direct' && pathTo(y, x)?.path === 'direct';
  await x.until('they meet again', isDirect, limitMs);
}

t.test('[MESH-4] a member introduces two devices, whether the servers run or not', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await world.time.pass(5_000);
  const seen = countServerSignals(world);
  await breakAndMeet(b, c, 2_000);
  t.equal(seen.signals, 0);
  world.cluster.stopAll();
  await world.time.pass(5_000);
  await breakAndMeet(a, b, 2_000);
  await c.stop();
  await say(a, 'without servers');
  t.same(b.texts, ['without servers']);
  await stopAll(a, b);
});

t.test(
  '[MESH-4] a member who drops signals gets a strike, and the servers take over',
  async (t) => {
    const { world, a, b, c } = await threeInAPool();
    await a.succeeds(a.rockpool.setRelayQuota(0));
    await world.time.pass(5_000);
    changeSent(a, { control: (frame) => (frame.type === 'signal' ? undefined : frame) });
    await breakAndMeet(b, c, 7_000);
    t.ok(relayPenalties(a, b, c).includes(1));
    await stopAll(a, b, c);
  },
);

t.test('[MESH-1] [MESH-5] who is connected to one member meets the others', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const d = await join(a, world.device());
  const all = [a, b, c, d];
  await d.until('all are connected', () => all.every((it) => it.connectedDevices === 3));
  // The servers stop before they have told anybody of anybody.
  world.cluster.stopAll();
  for (const client of all) client.engine.mesh.onOnlineList(client.openPool.ref, []);
  await world.time.pass(5_000);
  for (const [x, y] of [
    [a, c],
    [a, d],
    [b, d],
  ] as const)
    connectionTo(x, y).close();
  await world.time.pass(50);
  t.same(
    all.map((it) => it.connectedDevices),
    [1, 2, 2, 1],
    'they form a line',
  );
  await world.time.pass(10_000);
  t.equal(world.peers.openCount, 12);
  await stopAll(...all);
});

t.test('[MESH-4] a device passes on only so many signals, and none in a circle', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await world.time.pass(1_000);
  const [idA, idB, idC] = [a, b, c].map((it) => fromHex(deviceOf(it))!) as [
    Uint8Array,
    Uint8Array,
    Uint8Array,
  ];
  const sent = sentBy(a);
  const passedOn = async (passed: Uint8Array[], ahead: Uint8Array[], times = 1) => {
    const before = sent.length;
    for (let i = 0; i < times; i++)
      connectionTo(b, a).send({ type: 'signal', passed, ahead, body: randomBytes(8) });
    await world.time.pass(10);
    return sent.slice(before).filter(({ type }) => type === 'signal').length;
  };
  t.equal(await passedOn([idB], [idC]), 1);
  t.equal(await passedOn([idC], [idB]), 0, 'the sender must name itself');
  t.equal(await passedOn([idA, idB], [idC]), 0, 'it has been here before');
  t.equal(await passedOn(Array(12).fill(idB), [idC]), 0, 'its way is too long');
  t.ok((await passedOn([idB], [idC], 2 * FORWARDED_PER_MINUTE_MAX)) <= FORWARDED_PER_MINUTE_MAX);
  await stopAll(a, b, c);
});

t.test('[MESH-4] a made-up restart does not replace a working connection', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await world.time.pass(5_000);
  // The device with the higher id answers a restart.
  const [victim, claimed] = deviceOf(b) > deviceOf(c) ? [b, c] : [c, b];
  const [to, from, own] = [victim, claimed, a].map((it) => a.openPool.device(deviceOf(it))!);
  const pool = a.openPool.ref[1];
  const restart = { type: 'restart', pool, connection: new Uint8Array(16) } as const;
  const info = signalInfo(pool, from!.device, to!.device);
  const body = await world.time.settled(
    encryptSignal(a.engine.platform.crypto, restart, to!.ecdh, info),
  );
  const before = connectionTo(victim, claimed);
  const passed = [from!.device, own!.device];
  connectionTo(a, victim).send({ type: 'signal', passed, ahead: [to!.device], body });
  await world.time.pass(2_000);
  t.ok(connectionTo(victim, claimed) === before);
  await stopAll(a, b, c);
});
