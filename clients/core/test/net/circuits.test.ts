// Two devices without a direct path, connected through an honest third one.

import { WINDOW_BYTES } from '@rockpool/protocol/circuit';
import t from 'tap';
import { CIRCUIT_KEY_MS, RELAY_BUFFER_HIGH_BYTES } from '../../src/net/limits.ts';
import { say, userOf } from '../../testing/conversation.ts';
import { FakeLinks } from '../../testing/fake-links.ts';
import { contentHash, hashOf, transferOf, untilComplete } from '../../testing/files.ts';
import { fileOf, reopen, stopAll, type TestClient } from '../../testing/index.ts';
import { connectionTo, deviceOf, pathTo, relayedPair, sentBy } from '../../testing/relayed-pair.ts';
import { randomBytes, useRealCryptography } from '../../testing/test-seed.ts';

const MIB = 1024 * 1024;
const relayingOf = (client: TestClient) => client.succeeds(client.rockpool.relaying());

/** Only the recipient fetches a whispered file, so the relay is no source. */
async function whisperFile(from: TestClient, to: TestClient, content: Uint8Array) {
  const offered = from.rockpool.offerFile(from.pool.id, fileOf('a.bin', content), {
    whisperTo: userOf(to),
  });
  return (await from.succeeds(offered)).entryId;
}

t.test('[CIR-1] a pair without a direct path is connected through a member', async (t) => {
  useRealCryptography(t);
  const { world, relay, a, b, joinedMs } = await relayedPair();
  t.ok(world.time.nowMs() - joinedMs < 2_000, 'while the direct attempt still runs');
  t.match(pathTo(a, b), { path: 'relayed', throughDeviceId: deviceOf(relay) });
  t.equal(pathTo(a, relay)?.path, 'direct');
  const { pairs } = await relayingOf(relay);
  t.same(pairs.flatMap((it) => it.deviceIds).toSorted(), [a, b].map(deviceOf).toSorted());

  const long = 'ü'.repeat(15_000);
  for (const text of ['hello', long]) await a.sendText(text);
  await b.until('it reads both, before anybody forwards them', () => b.texts.length === 2, 400);
  t.same(b.texts, ['hello', long]);

  const content = Buffer.alloc(3 * MIB, 'plain content ');
  let isReadable = false;
  world.peers.tamper = (_, frame) => {
    isReadable ||= Buffer.from(frame).includes('plain content');
    return frame;
  };
  const entryId = await whisperFile(a, b, new Uint8Array(content));
  await untilComplete(b, entryId);
  t.equal(await contentHash(b, entryId), hashOf(content));
  t.equal(isReadable, false, 'the relay sees no content');
  const { usedBytes } = await relayingOf(relay);
  t.ok(usedBytes > 3 * MIB && usedBytes < 3.2 * MIB, `it has counted ${usedBytes} bytes`);
  await stopAll(a, b, relay);
});

t.test('[CIR-7] a direct path replaces the circuit in the middle of a transfer', async (t) => {
  const { world, strict, relay, a, b } = await relayedPair();
  world.peers.links = Object.assign(new FakeLinks(), { delayMs: 20, connectionRate: MIB });
  const content = new Uint8Array(randomBytes(8 * MIB));
  const entryId = await whisperFile(a, b, content);
  await world.time.pass(2_000);
  const seen = new Set<string | undefined>();
  b.rockpool.subscribe(() => seen.add(transferOf(b, entryId)?.state).add(pathTo(b, a)?.path));
  world.cluster.stopAll();
  strict.clear();
  for (const client of [a, b]) client.engine.mesh.networkChanged();
  await b.until('direct', () => pathTo(b, a)?.path === 'direct');
  await untilComplete(b, entryId);
  t.equal(await contentHash(b, entryId), hashOf(content));
  t.same([...seen].toSorted(), ['complete', 'direct', 'receiving', 'relayed'], 'without a pause');
  await world.time.pass(3_000);
  t.same((await relayingOf(relay)).pairs, []);
  await stopAll(a, b, relay);
});

t.test('[CIR-5] a slow receiver does not fill the memory of the relay', async (t) => {
  const { world, relay, a, b } = await relayedPair();
  const links = new FakeLinks();
  links.uploadRates.set(relay.tab, 2 * MIB);
  world.peers.links = links;
  const toReceiver = connectionTo(relay, b);
  let mostBytes = 0;
  world.peers.tamper = (_, frame) => {
    mostBytes = Math.max(mostBytes, toReceiver.bulkBufferedBytes);
    return frame;
  };
  // Several downloads together ask for more than the window.
  const files = [1, 2, 3].map(() => new Uint8Array(randomBytes(4 * MIB)));
  const entries = await Promise.all(files.map((content) => whisperFile(a, b, content)));
  const startMs = world.time.nowMs();
  for (const entryId of entries) await untilComplete(b, entryId);
  t.ok(mostBytes > RELAY_BUFFER_HIGH_BYTES, 'the link was full');
  t.ok(mostBytes < RELAY_BUFFER_HIGH_BYTES + WINDOW_BYTES.bulk * 1.01, `${mostBytes} bytes`);
  t.ok(world.time.nowMs() - startMs < 7_000, 'at the rate of that link');
  await stopAll(a, b, relay);
});

t.test('[CIR-6] another member takes over when the quota is used up', async (t) => {
  const { world, relayPlace, relay, a, b, joinPool, untilThrough } = await relayedPair();
  const other = await joinPool();
  await relay.succeeds(relay.rockpool.setRelayQuota(MIB));
  const content = new Uint8Array(randomBytes(4 * MIB));
  const entryId = await whisperFile(a, b, content);
  await untilComplete(b, entryId);
  await untilThrough(other);
  t.equal(await contentHash(b, entryId), hashOf(content));
  const used = await relayingOf(relay);
  t.match(used, { pause: 'usedUp', bytesPerDay: MIB });
  t.ok(used.usedBytes < MIB + 64 * 1024, 'by one piece at most');
  t.equal(await relay.failureOf(relay.rockpool.setRelayQuota(-1)), 'SIZE_INVALID');

  await stopAll(relay, other);
  const again = await reopen(relayPlace);
  t.same(await relayingOf(again), used, 'a restart resets nothing');
  await a.until('unreachable', () => pathTo(a, b)?.path === 'unreachable');
  world.time.jump(used.resetMs - world.time.nowMs());
  await untilThrough(again);
  await stopAll(a, b, again);
});

t.test('[CIR-6] a device relays nothing when it is off, metered or low on battery', async (t) => {
  const { relayPlace, relay, a, b, untilThrough } = await relayedPair();
  const { network } = relayPlace;
  const setQuota = (bytes: number) => relay.succeeds(relay.rockpool.setRelayQuota(bytes));
  const changes = {
    off: (isOn: boolean) => setQuota(isOn ? 0 : MIB),
    metered: (isOn: boolean) => Object.assign(network, { isMetered: () => isOn }),
    battery: (isOn: boolean) => Object.assign(network, { isBatteryLow: () => isOn }),
  };
  for (const [pause, change] of Object.entries(changes)) {
    await change(true);
    await a.until('the circuit ends', () => pathTo(a, b)?.path !== 'relayed', 6_000);
    t.match(await relayingOf(relay), { pause });
    await say(a, pause);
    t.equal(b.texts.at(-1), pause, 'members still pass messages on');
    await change(false);
    await untilThrough(relay, 25_000);
  }
  await stopAll(a, b, relay);
});

t.test('[CIR-1] when the relay leaves, an always-on device is preferred to a phone', async (t) => {
  const { world, relay, a, b, joinPool, untilThrough } = await relayedPair();
  const ofKind = (kind: 'phone' | 'anchor') => Object.assign(world.device(), { kind });
  const phone = await joinPool(undefined, ofKind('phone'));
  const anchor = await joinPool(undefined, ofKind('anchor'));
  await world.time.pass(3_000);
  await relay.stop();
  await untilThrough(anchor, 2_000);
  t.equal((await relayingOf(phone)).usedBytes, 0);
  await stopAll(a, b, phone, anchor);
});

t.test('[CIR-3] a circuit goes on with new keys after an hour', async (t) => {
  useRealCryptography(t);
  const { world, relay, a, b } = await relayedPair();
  const frames = sentBy(a);
  await world.time.pass(1_000);
  world.time.jump(CIRCUIT_KEY_MS);
  await say(a, 'later');
  const flags = frames.flatMap((frame) => (frame.type === 'circuitData' ? [frame.piece[0]] : []));
  t.equal(flags.filter((it) => it === 2).length, 1);
  t.notOk(frames.some(({ type }) => type === 'circuitEnd'));
  t.same(b.texts, ['later']);
  await stopAll(a, b, relay);
});

t.test('[CIR-4] a circuit stays open while a slow link carries many messages', async (t) => {
  const { world, relay, a, b } = await relayedPair();
  world.peers.links = Object.assign(new FakeLinks(), { connectionRate: 20_000 });
  const frames = sentBy(relay);
  const long = 'x'.repeat(30_000);
  for (let i = 0; i < 40; i++) await a.sendText(`${i}${long}`);
  await b.until('it has all', () => b.texts.length === 40, 300_000);
  t.notOk(frames.some(({ type }) => type === 'circuitEnd'));
  await stopAll(a, b, relay);
});

t.test('[CIR-4] a circuit stays open while its pings wait behind blocks', async (t) => {
  const { world, relay, a, b } = await relayedPair();
  const links = Object.assign(new FakeLinks(), { hasOneQueue: true });
  links.uploadRates.set(relay.tab, 40_000);
  world.peers.links = links;
  const ids: string[] = [];
  for (let i = 0; i < 4; i++) ids.push(await whisperFile(a, b, randomBytes(2 * MIB)));
  const frames = sentBy(relay);
  const isComplete = (id: string) => transferOf(b, id)?.state === 'complete';
  await b.until('it has all', () => ids.every(isComplete), 600_000);
  t.notOk(frames.some(({ type }) => type === 'circuitEnd'));
  await stopAll(a, b, relay);
});

t.test('devices connect once their platform creates connections again', async (t) => {
  const { world, relay, a, b } = await relayedPair();
  world.peers.isExhausted = true;
  world.peers.closeAll();
  await world.time.pass(120_000);
  t.not(pathTo(a, relay)?.path, 'direct');
  world.peers.isExhausted = false;
  await a.until('all are connected', () => pathTo(a, b)?.path === 'relayed');
  await stopAll(a, b, relay);
});
