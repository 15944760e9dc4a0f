// Broadcasts and announcements between whole engines, and the packets that carry chunks.
import { encodeCbor } from '@rockpool/protocol';
import { readBroadcast, readBroadcastFrame, readPacket } from '@rockpool/protocol/live';
import fc from 'fast-check';
import t from 'tap';
import { ChunkJoiner, cutChunks } from '../../../src/features/broadcasts/packets.ts';
import type { BroadcastOptions, ListenerStatus, MediaChunk } from '../../../src/index.ts';
import { act, restart, threeInAPool, userOf } from '../../../testing/conversation.ts';
import { type TestClient, twoInAPool } from '../../../testing/index.ts';
import { changeSent, connectionTo, relayedPair, sentBy } from '../../../testing/relayed-pair.ts';

const audio = { codec: 'opus', sampleRate: 48_000, channels: 1 };
const video = { codec: 'vp8', width: 160, height: 90 };

const chunkOf = (track: MediaChunk['track'], isKey: boolean, bytes: number): MediaChunk => {
  return { track, isKey, timestampUs: bytes, data: new Uint8Array(bytes).map((_, at) => at) };
};

async function start(client: TestClient, options: BroadcastOptions = { audio }) {
  const started = await client.succeeds(client.rockpool.startBroadcast(client.pool.id, options));
  await client.world.time.pass(1_000);
  return started;
}

async function listen(client: TestClient) {
  const heard = { chunks: [] as MediaChunk[], states: [] as ListenerStatus['state'][] };
  await client.succeeds(
    client.rockpool.listen(client.pool.id, client.pool.broadcasts?.[0]?.id ?? '', {
      onChunks: (chunks) => heard.chunks.push(...chunks),
      onStatus: ({ state }) => heard.states.push(state),
    }),
  );
  await client.world.time.pass(1_000);
  return heard;
}

t.test('[CAST-1] chunks of any size come out of their packets as they went in', (t) => {
  const chunk = fc
    .tuple(fc.constantFrom('audio', 'video'), fc.integer({ min: 1, max: 40_000 }))
    .map(([track, bytes]) => chunkOf(track, true, bytes % 3 === 0 ? bytes : 1 + (bytes % 50)));
  fc.assert(
    fc.property(fc.array(chunk, { maxLength: 90, size: 'max' }), (chunks) => {
      const joiner = new ChunkJoiner();
      const joined = cutChunks(chunks).flatMap((pieces, at) => {
        const read = readPacket(encodeCbor({ seq: at + 1, time: 0, pieces }));
        return read.ok ? joiner.add(read.value.seq, read.value.pieces) : [];
      });
      return Buffer.from(encodeCbor(joined)).equals(encodeCbor(chunks));
    }),
    { numRuns: 25 },
  );
  fc.assert(
    fc.property(fc.uint8Array(), (bytes) =>
      [readPacket, readBroadcast, readBroadcastFrame].every((read) => !read(bytes).ok),
    ),
  );
  t.pass('the properties hold');
  t.end();
});

t.test('[CAST-6] after a lost packet, sound goes on, and video waits for a key frame', (t) => {
  const joiner = new ChunkJoiner();
  const add = (seq: number, chunk: MediaChunk, packet = 0) =>
    joiner.add(seq, cutChunks([chunk])[packet] ?? []).length;
  t.equal(add(1, chunkOf('video', true, 9)), 1);
  t.equal(add(2, chunkOf('video', false, 9)), 1);
  t.equal(add(4, chunkOf('video', true, 20_000), 1), 0, 'the end of a frame without its start');
  t.equal(add(5, chunkOf('video', false, 9)), 0);
  t.equal(add(6, chunkOf('audio', true, 9)), 1);
  t.equal(add(7, chunkOf('video', true, 9)), 1);
  t.end();
});

t.test('a broadcast reaches a device through a circuit, while no server runs', async (t) => {
  const { world, a, b, relay } = await relayedPair();
  for (const client of [a, b, relay]) client.breakNodePath();
  const broadcast = await start(a, {
    title: 'Tides',
    audio,
    video,
    isRecorded: true,
    isFilm: true,
  });
  const shown = { title: 'Tides', userId: userOf(a), isHere: false, isRecorded: true, video };
  t.has(b.pool.broadcasts, [{ ...shown, isFilm: true }]);
  const heard = await listen(b);
  const chunks = [chunkOf('audio', true, 80), chunkOf('video', true, 2 ** 20)];
  await a.succeeds(broadcast.push(chunks));
  await world.time.pass(3_000);
  t.same(
    heard.chunks.map(({ data }) => Buffer.from(data)),
    chunks.map(({ data }) => Buffer.from(data)),
  );
  t.equal(relay.pool.broadcasts?.[0]?.listeners, 1);
  await world.time.settled(broadcast.end());
  await world.time.pass(2_000);
  t.same(
    [heard.states.at(-1), a.pool.broadcasts, b.pool.broadcasts],
    ['ended', undefined, undefined],
  );
});

t.test('what cannot be broadcast is refused with a reason', async (t) => {
  const { a, b } = await twoInAPool();
  const refusal = (client: TestClient, options: BroadcastOptions) =>
    client.failureOf(client.rockpool.startBroadcast(client.pool.id, options));
  for (const options of [
    {},
    { audio, title: 'x'.repeat(401) },
    { video: { ...video, width: 1.5 } },
    { video: { ...video, codec: 'h264' } },
    { audio: { ...audio, codec: 'vp8' } },
  ])
    t.equal(await refusal(a, options), 'BROADCAST_INVALID');
  const broadcast = await start(a);
  t.equal(await refusal(a, { audio }), 'BROADCAST_RUNNING');
  const good = chunkOf('audio', true, 5);
  const bad = [chunkOf('video', true, 5), { ...good, timestampUs: -1 }];
  for (const chunk of [...bad, chunkOf('audio', true, 0), chunkOf('audio', true, 2 ** 20 + 1)])
    t.equal(await a.failureOf(broadcast.push([good, chunk])), 'BROADCAST_CHUNK');
  await a.world.time.settled(broadcast.end());
  t.equal(await a.failureOf(broadcast.push([good])), 'BROADCAST_ENDED');
  const events = { onChunks: () => {}, onStatus: () => {} };
  t.equal(await b.failureOf(b.rockpool.listen(b.pool.id, 'ab', events)), 'BROADCAST_ENDED');
});

t.test(
  'a broadcast ends when its person may write no more, is blocked or is removed',
  async (t) => {
    const { a, b, c } = await threeInAPool();
    await start(b);
    const heard = await listen(c);
    await act(c, (rockpool, pool) => rockpool.ignore(pool, userOf(b), 'blocked'));
    t.same([c.pool.broadcasts, heard.states.at(-1)], [undefined, 'ended']);
    await act(a, (rockpool, pool) => rockpool.setRules(pool, { writers: 'owners' }));
    t.same([a.pool.broadcasts, b.pool.broadcasts], [undefined, undefined]);
    t.equal(
      await b.failureOf(b.rockpool.startBroadcast(b.pool.id, { audio })),
      'POOL_OWNERS_WRITE',
    );
    await start(a);
    const removed = await listen(c);
    await act(a, (rockpool, pool) => rockpool.endMembership(pool, userOf(c)));
    t.equal(removed.states.at(-1), 'ended');
  },
);

t.test('a broadcast ends when the tab or program that sends it is gone', async (t) => {
  const { a, b } = await twoInAPool();
  let isGone = false;
  await start(a, { audio, onStatus: () => isGone && Promise.reject(new Error('gone')) });
  t.equal(b.pool.broadcasts?.length, 1);
  isGone = true;
  await a.world.time.pass(2_000);
  t.equal(b.pool.broadcasts, undefined);
});

t.test('[LIVE-1] a changed or replayed announcement does not count', async (t) => {
  const { world, a, b } = await twoInAPool();
  const frames = sentBy(a);
  const broadcast = await start(a, { audio, title: 'Tides' });
  const first = frames.find((frame) => frame.type === 'announcement');
  if (first === undefined) throw new Error('nothing was announced');
  await world.time.settled(broadcast.end());
  await world.time.pass(1_000);
  changeSent(a, {});
  connectionTo(a, b).send(first);
  connectionTo(a, b).send({ ...first, time: first.time + 60_000 });
  await world.time.pass(1_000);
  t.equal(b.pool.broadcasts, undefined);
});

t.test('[LIVE-1] a device that comes later learns what runs', async (t) => {
  const { a, c, placeC } = await threeInAPool();
  await start(a);
  t.equal((await restart(c, placeC)).pool.broadcasts?.length, 1);
});

t.test('[LIVE-2] a device withdraws what it had announced before it started again', async (t) => {
  const { a, c, placeC } = await threeInAPool();
  await start(c);
  changeSent(c, { control: () => undefined });
  await c.stop();
  await a.world.time.pass(1_000);
  t.equal(a.pool.broadcasts?.length, 1);
  placeC.open();
  await a.until('it is withdrawn', () => a.pool.broadcasts === undefined, 8_000);
});

t.test('nobody can announce the broadcast of another device as their own', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const frames = sentBy(a);
  await start(a);
  const { body } = frames.find((frame) => frame.type === 'announcement') ?? {};
  b.openPool.topics.add('broadcast', (deps) => {
    deps.announce(body);
    return { onFrame() {}, onAnnounced() {}, wanted: () => [], stop() {} };
  });
  await world.time.pass(1_000);
  t.same(
    c.pool.broadcasts?.map(({ userId }) => userId),
    [userOf(a)],
  );
});
