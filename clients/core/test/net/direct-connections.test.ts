// Two programs move their connection from WebRTC to TLS.
import { CHANNEL_FRAME_BYTES_MAX, concatBytes, encodeCbor, toHex } from '@rockpool/protocol';
import { directSignInput } from '@rockpool/protocol/extra';
import fc from 'fast-check';
import t from 'tap';
import { PEER_PING_MS } from '../../src/net/limits.ts';
import {
  EXTRA_OPEN_TIMEOUT_MS,
  EXTRA_RETRY_MS,
  MOVES_MAX,
  MOVES_PERIOD_MS,
} from '../../src/net/mesh/extra/limits.ts';
import { StreamReader, streamHeader } from '../../src/net/mesh/extra/stream-frames.ts';
import type { TestClient, TestWorld } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';
import { connectionOf, twoPrograms } from '../../testing/two-programs.ts';

/** The ends of TLS sockets and of WebRTC connections that are open. */
function openEnds({ direct, peers }: TestWorld) {
  return { tls: direct.sockets.size, webrtc: peers.connections.size };
}
const MOVED = { tls: 4, webrtc: 0 };
const NOT_MOVED = { tls: 0, webrtc: 2 };
/** The second program runs with `--direct-port off`. */
const ONE_PORT = { direct: [true, false], kind: 'desktop' } as const;

async function talk(from: TestClient, to: TestClient, text: string): Promise<void> {
  await from.sendText(text);
  await to.until(`"${text}" arrives`, () => to.texts.includes(text));
}

t.test('[EXT-3] a connection moves, whichever side is reachable', async (t) => {
  for (const hidden of [0, 1, undefined]) {
    const { world, a, b, stop } = await twoPrograms({ hidden });
    const first = connectionOf(a);
    await world.time.pass(3_000);
    t.same(openEnds(world), MOVED);
    t.equal(world.direct.listeners.size, 0, 'nobody listens any more');
    t.same([...new Set(world.direct.dialled)], ['192.0.2.2']);
    await world.time.pass(10 * PEER_PING_MS);
    await talk(a, b, 'there');
    await talk(b, a, 'back');
    t.equal(connectionOf(a), first, 'it is still the same connection');
    await stop();
    await world.time.pass(1);
    t.equal(world.direct.sockets.size, 0);
  }
});

t.test('[EXT-3] a program does not listen for a browser', async (t) => {
  const { world, a, stop } = await twoPrograms({ direct: [true, false] });
  connectionOf(a).extra?.open();
  await world.time.pass(3_000);
  t.equal(world.direct.listenCount, 0);
  await stop();
});

t.test('[EXT-3] a device that gets no answer stops listening', async (t) => {
  const { world, a, stop } = await twoPrograms(ONE_PORT);
  connectionOf(a).extra?.open();
  await world.time.pass(3_000);
  t.equal(world.direct.listeners.size, 1);
  await world.time.pass(EXTRA_OPEN_TIMEOUT_MS);
  t.same([world.direct.listeners.size, world.direct.dialled.length], [0, 0]);
  await stop();
});

t.test('[EXT-3] many signals make a device listen once, and dial one port', async (t) => {
  const { world, b, stop } = await twoPrograms(ONE_PORT);
  for (let port = 100; port < 150; port++) {
    const signal = { type: 'direct', port, key: randomBytes(32) };
    connectionOf(b).send({ type: 'extra', signals: [encodeCbor(signal)] });
  }
  await world.time.pass(3_000);
  t.same([world.direct.listenCount, world.direct.dialled.length], [1, 2]);
  await stop();
});

t.test('[EXT-4] a TLS connection with somebody in the middle is never used', async (t) => {
  const { world, a, b, stop } = await twoPrograms({
    prepare({ direct }) {
      direct.isIntercepted = true;
    },
  });
  await world.time.pass(3_000);
  t.ok(world.direct.bytesCarried > 0, 'both have signed');
  t.same(openEnds(world), NOT_MOVED);
  await talk(a, b, 'over WebRTC');
  await stop();
});

t.test('an attempt that has failed is repeated soon', async (t) => {
  const { world, stop } = await twoPrograms({
    prepare({ direct }) {
      direct.isIntercepted = true;
    },
  });
  await world.time.pass(3_000);
  world.direct.isIntercepted = false;
  await world.time.pass(EXTRA_RETRY_MS);
  t.same(openEnds(world), MOVED);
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

t.test('[EXT-8] a path that drops large packets leaves the connection with WebRTC', async (t) => {
  const { world, a, b, stop } = await twoPrograms({
    prepare({ direct }) {
      direct.writeBytesMax = 1_400;
    },
  });
  const first = connectionOf(a);
  await talk(a, b, 'during the attempt');
  await world.time.pass(EXTRA_OPEN_TIMEOUT_MS + 1_000);
  t.same(openEnds(world), NOT_MOVED);
  t.equal(connectionOf(a), first);

  world.direct.writeBytesMax = Number.POSITIVE_INFINITY;
  first.extra?.open();
  await world.time.pass(3_000);
  t.same(openEnds(world), MOVED, 'a large transfer tries again');
  await stop();
});

t.test('[EXT-9] a pair whose sockets are cut again and again stays with WebRTC', async (t) => {
  const { world, a, b, stop } = await twoPrograms();
  const cut = async () => {
    world.direct.closeAll();
    await world.time.pass(10_000);
  };
  await world.time.pass(3_000);
  for (let moves = 1; moves <= MOVES_MAX; moves++) {
    t.same(openEnds(world), MOVED);
    await cut();
  }
  t.same(openEnds(world), NOT_MOVED);
  await talk(a, b, 'over WebRTC');
  await world.time.pass(MOVES_PERIOD_MS + 60_000);
  t.same(openEnds(world), MOVED, 'but not for ever');
  await stop();
});

t.test('silent sockets are replaced, and count against nobody', async (t) => {
  const { world, a, b, stop } = await twoPrograms();
  await world.time.pass(3_000);
  const first = connectionOf(a);
  world.direct.isSilent = true;
  await world.time.pass(4 * PEER_PING_MS + 5_000);
  t.same([first.closed, first.score.penalty('neighbour')], [true, 0]);
  await talk(a, b, 'over WebRTC');
  await stop();
});

t.test('a moved connection is measured, and is replaced on another network', async (t) => {
  const { world, a, b, stop } = await twoPrograms();
  await world.time.pass(PEER_PING_MS + 1_000);
  const first = connectionOf(a);
  const before = await first.measure();
  t.match(before, { relayed: false, roundTripMs: 0 });
  await talk(a, b, 'x'.repeat(1_000));
  t.ok(((await first.measure()).bytesSent ?? 0) > (before.bytesSent ?? 0) + 1_000);
  t.equal(await first.lossRatio(), undefined);
  first.networkChanged();
  await world.time.pass(10_000);
  t.not(connectionOf(a), first);
  t.same(openEnds(world), MOVED);
  await stop();
});

/** The old sockets carry nothing more, not even their end. Takes one second. */
async function changeNetwork(world: TestWorld, client: TestClient): Promise<void> {
  for (const socket of world.direct.sockets) socket.other = undefined;
  client.engine.mesh.networkChanged();
  await world.time.pass(1_000);
}

t.test(
  'after a network change of either side, a moved connection is replaced at once',
  async (t) => {
    const { world, a, b, stop } = await twoPrograms();
    for (const client of [a, b]) {
      await world.time.pass(5_000);
      const before = [a, b].map(connectionOf);
      await changeNetwork(world, client);
      t.same(
        before.map(({ closed }) => closed),
        [true, true],
      );
      t.equal(a.connectedDevices + b.connectedDevices, 2);
    }
    await stop();
  },
);

t.test(
  '[HUB-6] a device that needs a new socket signals only when that watches the pool',
  async (t) => {
    for (const side of ['a', 'b'] as const) {
      const { world, placeA, placeB, stop, ...clients } = await twoPrograms();
      await world.time.pass(10_000);
      const before = connectionOf(clients[side]);
      for (const socket of world.direct.sockets) socket.other = undefined;
      clients[side].breakNodePath();
      (side === 'a' ? placeA : placeB).network.change();
      await world.time.until('the connection is closed', () => before.closed);
      await world.time.pass(1_000);
      t.equal(clients[side].connectedDevices, 1);
      await stop();
    }
  },
);

t.test('[EXT-9] network changes of either side do not leave a pair with WebRTC', async (t) => {
  for (const side of ['a', 'b'] as const) {
    const pair = await twoPrograms();
    const { world } = pair;
    await world.time.pass(10_000);
    for (let changes = 1; changes <= 2 * MOVES_MAX; changes++) {
      await changeNetwork(world, pair[side]);
      await world.time.pass(10_000);
      t.same(openEnds(world), MOVED, `change ${changes}`);
    }
    world.direct.closeAll();
    await world.time.pass(10_000);
    t.same(openEnds(world), MOVED, 'nor does one cut after them');
    await pair.stop();
  }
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
