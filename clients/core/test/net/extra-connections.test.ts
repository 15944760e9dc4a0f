// Opening and closing of parallel connections, and who may have extra ones at all.
import { encodeCbor } from '@rockpool/protocol';
import { type ExtraSignal, readExtraSignal } from '@rockpool/protocol/extra';
import fc from 'fast-check';
import t from 'tap';
import { EXTRA_CONNECTION_SILENCE_MS, EXTRA_IDLE_MS } from '../../src/net/mesh/extra/limits.ts';
import type { TestClient } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';
import { connectionOf, twoPrograms } from '../../testing/two-programs.ts';

const BROWSERS = { direct: [false, false], delayMs: 50 } as const;

function extrasOf(client: TestClient) {
  const first = connectionOf(client);
  return (first.extra?.preferred ?? []).filter((connection) => connection !== first);
}

/** Lets the client ask for extra connections, and waits until they could be open. */
async function open(client: TestClient): Promise<void> {
  connectionOf(client).extra?.open();
  await client.world.time.pass(3_000);
}

function signal(client: TestClient, body: ExtraSignal): void {
  connectionOf(client).send({ type: 'extra', signals: [encodeCbor(body)] });
}

t.test('[EXT-1] a silent connection is closed soon, an idle one later', async (t) => {
  const { world, a, b, stop } = await twoPrograms(BROWSERS);
  const first = new Set(world.peers.connections.values());
  await open(a);
  await world.time.pass(2 * EXTRA_CONNECTION_SILENCE_MS);
  t.equal(extrasOf(a).length, 3);
  await world.time.pass(EXTRA_IDLE_MS);
  t.equal(world.peers.connections.size, 2);
  await open(b);
  t.equal(extrasOf(a).length, 3, 'they are opened again');
  for (const end of [...world.peers.connections.values()]) if (!first.has(end)) end.losePower();
  await world.time.pass(EXTRA_CONNECTION_SILENCE_MS + 1_000);
  t.same([extrasOf(a), extrasOf(b), a.connectedDevices], [[], [], 1]);
  await stop();
});

t.test('[EXT-2] with a hidden address neither side listens, dials or connects again', async (t) => {
  const { world, a, b, stop } = await twoPrograms({
    delayMs: 50,
    prepare({ cluster, time }) {
      const relay = { urls: ['turn:relay.example:3478'], username: 'u', credential: 'c' };
      cluster.relays = () => ({ ...relay, expiry: time.nowMs() + 3_600_000 });
    },
  });
  await world.time.pass(3_000);
  await a.succeeds(a.rockpool.hideAddress(true));
  await world.time.pass(30_000);
  t.equal(connectionOf(b).relayed, true);
  const before = [world.direct.listenCount, world.direct.dialled.length];
  for (const client of [a, b]) {
    signal(client, { type: 'direct', port: 1, key: randomBytes(32) });
    signal(client, { type: 'more' });
    await open(client);
  }
  t.same([world.direct.listenCount, world.direct.dialled.length], before);
  t.same(before, [2, 2], 'only the connection before the address was hidden has moved');
  t.same([world.direct.sockets.size, world.peers.openCount], [0, 2]);
  await stop();
});

t.test('[EXT-6] a long path gets three more connections, whoever asks', async (t) => {
  const { world, a, b, stop } = await twoPrograms(BROWSERS);
  for (const client of [a, b]) {
    await open(client);
    for (const each of [a, b, a, b]) signal(each, { type: 'more' });
    await world.time.pass(3_000);
    t.same([extrasOf(a).length, extrasOf(b).length, world.peers.connections.size], [3, 3, 8]);
    await world.time.pass(EXTRA_IDLE_MS);
    t.equal(world.peers.connections.size, 2, 'idle ones are closed');
  }
  await stop();
});

t.test('a short path keeps its one connection', async (t) => {
  const { world, a, b, stop } = await twoPrograms({ ...BROWSERS, delayMs: 5 });
  await open(a);
  await open(b);
  t.equal(world.peers.connections.size, 2);
  await stop();
});

t.test('[EXT-7] a parallel connection with another certificate is never used', async (t) => {
  const { world, a, b, stop } = await twoPrograms(BROWSERS);
  let checks = 0;
  world.peers.liveFingerprint = () => {
    checks++;
    return randomBytes(32);
  };
  await open(a);
  t.ok(checks >= 3);
  t.same([extrasOf(a), extrasOf(b), world.peers.connections.size], [[], [], 2]);
  await stop();
});

t.test('signals come back, and random bytes are refused', async (t) => {
  const direct = { type: 'direct', port: 65_535, key: new Uint8Array(32) };
  t.same(readExtraSignal(encodeCbor({ ...direct, address: '192.0.2.9' })), {
    ok: true,
    value: direct,
  });
  t.equal(readExtraSignal(encodeCbor({ ...direct, port: 65_536 })).ok, false);
  fc.assert(fc.property(fc.uint8Array(), (bytes) => !readExtraSignal(bytes).ok));
});
