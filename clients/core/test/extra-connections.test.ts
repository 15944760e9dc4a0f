// Opening and closing of direct and parallel connections.
import { randomBytes } from 'node:crypto';
import { CHANNEL_FRAME_BYTES_MAX, concatBytes, encodeCbor, toHex } from '@rockpool/protocol';
import { directSignInput, type ExtraSignal, readExtraSignal } from '@rockpool/protocol/extra';
import fc from 'fast-check';
import t from 'tap';
import {
  EXTRA_IDLE_MS,
  EXTRA_OPEN_TIMEOUT_MS,
  EXTRA_SILENCE_MS,
} from '../src/mesh/extra/limits.ts';
import { StreamReader, streamHeader } from '../src/mesh/extra/stream-frames.ts';
import type { TestClient } from '../testing/index.ts';
import { connectionOf, twoPrograms } from '../testing/two-programs.ts';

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

t.test('[EXT-3] one direct connection opens, whichever side is reachable', async (t) => {
  for (const hidden of ['a', 'b', undefined] as const) {
    const pair = await twoPrograms();
    const { world, a, b } = pair;
    t.equal(world.direct.listenCount, 0, 'nobody listens before a transfer');
    if (hidden !== undefined) world.direct.unreachable.add(pair[hidden].tab);
    await open(a);
    t.same([extrasOf(a).length, extrasOf(b).length, world.direct.sockets.size], [1, 1, 2]);
    t.equal(world.direct.listeners.size, 0, 'nor afterwards');
    t.same(new Set(world.direct.dialled), new Set([connectionAddress(a)]));
    await pair.stop();
    await world.time.pass(1);
    t.equal(world.direct.sockets.size, 0, 'it ends with the first connection');
  }
});

function connectionAddress({ world }: TestClient) {
  return [...world.peers.connections.values()][0]?.addresses().remote;
}

t.test('[EXT-3] a device that gets no answer stops listening', async (t) => {
  const { world, a, stop } = await twoPrograms({ direct: [true, false] });
  await open(a);
  t.equal(world.direct.listeners.size, 1);
  await world.time.pass(EXTRA_OPEN_TIMEOUT_MS);
  t.same([world.direct.listeners.size, world.direct.dialled.length], [0, 0]);
  await stop();
});

t.test('[EXT-3] many signals make a device listen and dial once', async (t) => {
  const { world, b, stop } = await twoPrograms({ direct: [true, false] });
  for (let port = 100; port < 150; port++)
    signal(b, { type: 'direct', port, key: randomBytes(32) });
  await world.time.pass(3_000);
  t.same([world.direct.listenCount, world.direct.dialled.length], [1, 1]);
  await stop();
});

t.test('[EXT-4] a TLS connection with somebody in the middle is never used', async (t) => {
  const { world, a, b, stop } = await twoPrograms();
  world.direct.isIntercepted = true;
  await open(a);
  t.ok(world.direct.bytesCarried > 0, 'both have signed');
  t.same([extrasOf(a), extrasOf(b), world.direct.sockets.size], [[], [], 0]);
  await stop();
});

t.test('[EXT-4] the signature covers exporter value, devices, pool and role', async (t) => {
  const of = (byte: number) => new Uint8Array(32).fill(byte);
  const binding = { exporter: of(0xa1), from: of(0xb2), to: of(0xc3), pool: of(0xd4) };
  const parts = ['a1', 'b2', 'c3', 'd4'].map((byte) => byte.repeat(32)).join('');
  const start = `${Buffer.from('rockpool/direct/v1').toString('hex')}00${parts}`;
  t.equal(toHex(directSignInput({ ...binding, role: 'client' })), `${start}00`);
  t.equal(toHex(directSignInput({ ...binding, role: 'server' })), `${start}01`);
});

t.test('[EXT-1] a silent connection is closed soon, an idle one later', async (t) => {
  const { world, a, b, stop } = await twoPrograms();
  await open(a);
  await world.time.pass(2 * EXTRA_SILENCE_MS);
  t.equal(extrasOf(a).length, 1);
  await world.time.pass(EXTRA_IDLE_MS);
  t.equal(world.direct.sockets.size, 0);
  await open(b);
  t.equal(extrasOf(a).length, 1, 'it is opened again');
  world.direct.isSilent = true;
  await world.time.pass(EXTRA_SILENCE_MS + 1_000);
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
  await a.succeeds(a.rockpool.hideAddress(true));
  await world.time.pass(30_000);
  t.equal(connectionOf(b).relayed, true);
  for (const client of [a, b]) {
    signal(client, { type: 'direct', port: 1, key: randomBytes(32) });
    signal(client, { type: 'more' });
    await open(client);
  }
  t.same([world.direct.listenCount, world.direct.dialled, world.peers.openCount], [0, [], 2]);
  await stop();
});

t.test('a released device gets no signal', async (t) => {
  const { a, b, stop } = await twoPrograms({
    prepare(_, first) {
      first.level = 1;
    },
  });
  t.same([connectionOf(a).extra, connectionOf(b).extra], [undefined, undefined]);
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

t.test('[EXT-5] frames come back however the stream is cut', async (t) => {
  const frame = fc.tuple(fc.nat(255), fc.uint8Array({ minLength: 1, maxLength: 300 }));
  fc.assert(
    fc.property(fc.array(frame), fc.integer({ min: 1, max: 400 }), (frames, step) => {
      const parts = frames.flatMap(([kind, bytes]) => [streamHeader(kind, bytes.length), bytes]);
      const stream = concatBytes(...parts);
      const read: string[] = [];
      const reader = new StreamReader((kind, bytes) => read.push(`${kind} ${toHex(bytes)}`));
      for (let at = 0; at < stream.length; at += step) reader.add(stream.subarray(at, at + step));
      return read.join() === frames.map(([kind, bytes]) => `${kind} ${toHex(bytes)}`).join();
    }),
  );
  const accepts = (length: number) => new StreamReader(() => {}).add(streamHeader(2, length));
  const lengths = [0, 1, CHANNEL_FRAME_BYTES_MAX, CHANNEL_FRAME_BYTES_MAX + 1];
  t.same(lengths.map(accepts), [false, true, true, false]);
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
