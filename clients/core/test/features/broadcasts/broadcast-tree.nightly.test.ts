// The tree of a broadcast, in a simulated mesh: its growth, its repair, and members that forward badly.
import { encodeCbor, fromHex, toHex } from '@rockpool/protocol';
import { readBroadcast } from '@rockpool/protocol/live';
import t from 'tap';
import { broadcastWithChurn } from '../../../testing/live/churn.ts';
import {
  changeFrames,
  type Heard,
  KEY_FRAME_EVERY,
  missedFrames,
  SimulatedBroadcast,
} from '../../../testing/live/simulated-broadcast.ts';
import { type DeviceOptions, LiveWorld } from '../../../testing/live/world.ts';

/** A source and devices that all listen, in a full mesh. They come one after another, so the first three are its children. */
async function audience(
  count: number,
  optionsOf: (index: number) => DeviceOptions = () => ({}),
  broadcast: ConstructorParameters<typeof SimulatedBroadcast>[2] = {},
) {
  const world = new LiveWorld(1);
  const [source, ...devices] = await world.add(count + 1, (index) => optionsOf(index - 1));
  if (source === undefined) throw new Error('there is no source');
  const sent = new SimulatedBroadcast(world, source, broadcast);
  const heard: Heard[] = [];
  for (const device of devices) {
    await world.clock.pass(700);
    heard.push(sent.listen(device));
  }
  await world.clock.pass(3_000);
  const relay = heard.find(({ status }) => (status?.copies ?? 0) > 0);
  const others = heard.filter((it) => it !== relay);
  for (const it of heard) it.gapMs = 0;
  const playing = () => heard.filter((it) => sent.isUpToDate(it)).length;
  const strikes = () =>
    others.reduce(
      (sum, it) => sum + it.device.scores.of(relay?.device.id ?? '').penalty('forwarder'),
      0,
    );
  return { world, source, sent, heard, relay, others, playing, strikes };
}

t.test(
  '[CAST-3] 200 listeners with churn: three copies each, and repairs within 2 s',
  async (t) => {
    const result = await broadcastWithChurn({ seed: 1, listeners: 200, others: 9, departures: 9 });
    t.equal(result.sourceStreams, 3);
    t.equal(result.copiesMax, 3);
    t.ok(result.delayMs < 500, `${result.delayMs} ms`);
    t.ok(Math.max(...result.repairsMs) < 2_000, result.repairsMs.join());
    t.equal(result.behind, 0);
  },
);

t.test('[CAST-2] few listeners in a large pool find each other, and repair', async (t) => {
  for (const seed of [1, 2, 3]) {
    const result = await broadcastWithChurn({ seed, listeners: 10, others: 60, departures: 6 });
    t.ok(result.delayMs < 500 && Math.max(...result.repairsMs) < 2_000, JSON.stringify(result));
    t.equal(result.behind, 0);
  }
});

t.test('[CAST-5] a late listener begins at the newest key frame', async (t) => {
  const world = new LiveWorld(2);
  const [source, late] = await world.add(2);
  if (!source || !late) throw new Error('devices are missing');
  const sent = new SimulatedBroadcast(world, source);
  await world.clock.pass(7_000);
  const heard = sent.listen(late);
  await world.clock.pass(500);
  t.equal(heard.frames[0], 3 * KEY_FRAME_EVERY);
  t.equal(missedFrames(heard), 0);
  t.ok(sent.isUpToDate(heard));
});

t.test('[CAST-5] the new parent sends what the crashed one has not', async (t) => {
  const { world, relay, others, playing, strikes } = await audience(7);
  if (relay) world.crash(relay.device);
  await world.clock.pass(3_000);
  t.equal(playing(), 6);
  t.same(others.map(missedFrames), [0, 0, 0, 0, 0, 0]);
  t.ok(Math.max(...others.map(({ gapMs }) => gapMs)) < 1_500);
  t.ok(strikes() > 0);
});

t.test('[CAST-4] a relay that changes frames is left, and nobody plays them', async (t) => {
  const { world, relay, others, playing, strikes } = await audience(7);
  if (relay === undefined) throw new Error('nobody forwards');
  changeFrames(relay.device, (frame) => {
    if (frame.type !== 'packet') return frame;
    return { ...frame, body: frame.body.map((byte, at) => (at === 100 ? byte ^ 1 : byte)) };
  });
  await world.clock.pass(12_000);
  t.equal(playing(), 7);
  t.equal(relay.status?.copies, 0);
  t.same(
    others.map((it) => it.changedFrames + missedFrames(it)),
    [0, 0, 0, 0, 0, 0],
  );
  t.ok(strikes() > 0);
});

t.test('[CAST-4] a relay that drops some packets is left', async (t) => {
  const { world, relay, others, playing, strikes } = await audience(7);
  if (relay === undefined) throw new Error('nobody forwards');
  changeFrames(relay.device, (frame) =>
    frame.type === 'packet' && world.dice.chance(0.25) ? undefined : frame,
  );
  await world.clock.pass(15_000);
  const missed = others.map(missedFrames);
  t.ok(Math.max(...missed) > 0);
  await world.clock.pass(10_000);
  t.same(others.map(missedFrames), missed, 'nothing more is lost');
  t.equal(playing(), 7);
  t.ok(strikes() > 0);
});

t.test('[CAST-2] a relay that delays more and more is left', async (t) => {
  const { world, relay, others } = await audience(7);
  if (relay === undefined) throw new Error('nobody forwards');
  // Slowly, so that its children never get silence.
  for (let step = 0; step < 18; step++) {
    relay.device.heldBackMs += 100;
    await world.clock.pass(500);
  }
  await world.clock.pass(7_000);
  t.ok(Math.max(...others.map(({ delayMs }) => delayMs)) < 300);
  t.same(others.map(missedFrames), [0, 0, 0, 0, 0, 0]);
});

t.test('[CAST-4] a device that offers a fine place and sends nothing costs no frame', async (t) => {
  const { world, heard, playing } = await audience(7);
  const [liar, ...others] = heard.toReversed();
  if (liar === undefined) throw new Error('nobody listens');
  changeFrames(liar.device, (frame) => {
    if (frame.type === 'offer') return { ...frame, place: 'free', time: frame.time + 5_000 };
    return frame.type === 'packet' ? undefined : frame;
  });
  await world.clock.pass(20_000);
  t.equal(playing(), 7);
  t.ok(others.every(({ gapMs }) => gapMs < 300));
  t.ok(others.some(({ device }) => device.scores.of(liar.device.id).penalty('forwarder') > 0));
});

t.test('[CAST-3] listeners that forward nothing make room for one that does', async (t) => {
  const { heard, playing } = await audience(6, (index) => ({ mayRelay: index >= 3 }));
  t.equal(playing(), 6);
  t.same(
    heard.slice(0, 3).map(({ device }) => device.forwardedBytes),
    [0, 0, 0],
  );
  t.ok(heard.slice(3).some(({ device }) => device.forwardedBytes > 0));
});

t.test('[CAST-7] a relay keeps only the children that its uplink carries', async (t) => {
  // The stream has 400 kbit/s. Only the first listener may forward.
  const optionsOf = (index: number) => ({
    mayRelay: index === 0,
    ...(index === 0 && { uplinkBitsPerSecond: 700_000 }),
  });
  const { world, heard, playing } = await audience(6, optionsOf, { frameBytes: 5_000 });
  await world.clock.pass(20_000);
  t.equal(heard[0]?.status?.copies, 1);
  t.equal(playing(), 4, 'three children of the source, and one of the relay');
});

t.test('[CAST-7] a source with a slow uplink is told, and sends fewer copies', async (t) => {
  const optionsOf = (index: number) => (index < 0 ? { uplinkBitsPerSecond: 700_000 } : {});
  const told: boolean[] = [];
  const copies: number[] = [];
  const { world, playing } = await audience(5, optionsOf, {
    frameBytes: 5_000,
    onStatus: (status) => void (told.push(status.isCongested) && copies.push(status.copies)),
  });
  await world.clock.pass(30_000);
  t.ok(told.includes(true));
  t.same([told.at(-1), copies.at(-1), playing()], [false, 1, 5]);
});

t.test('[CAST-9] only those whom the source allows pass a broadcast on', async (t) => {
  const nobody = await audience(5, () => ({}), { relays: 'nobody' });
  t.equal(nobody.playing(), 3);
  t.equal(nobody.heard[4]?.status?.state, 'seeking');
  const owners = await audience(7, (index) => ({ isOwner: index === 5 }), { relays: 'owners' });
  t.equal(owners.playing(), 6);
  t.same(owners.heard.map(({ device }) => device.forwardedBytes > 0).indexOf(true), 5);
  t.equal(owners.heard.filter(({ device }) => device.forwardedBytes > 0).length, 1);
});

t.test('[CAST-8] no relay serves a device that the source has not admitted', async (t) => {
  const world = new LiveWorld(3);
  const [source, stranger, ...guests] = await world.add(7);
  if (!source || !stranger) throw new Error('devices are missing');
  const admit = ({ deviceId }: { deviceId: string }) => deviceId !== stranger.id;
  const sent = new SimulatedBroadcast(world, source, { admit });
  await world.clock.pass(1_000);
  const heard = guests.map((guest) => sent.listen(guest));
  const refused = sent.listen(stranger);
  await world.clock.pass(4_000);
  t.ok(heard.every((it) => sent.isUpToDate(it)));
  t.same([refused.status?.state, refused.frames], ['refused', []]);

  // It now gets a ticket that is not the source's.
  changeFrames(source, (it) => (it.type === 'ticket' ? { ...it, sig: new Uint8Array(64) } : it));
  const cheating = sent.listen(stranger);
  await world.clock.pass(8_000);
  t.same([cheating.status?.state, cheating.frames], ['seeking', []]);
});

t.test('[LIVE-2] listeners are told when a source ends, or has crashed', async (t) => {
  const ended = await audience(5);
  await ended.sent.broadcast.end();
  await ended.world.clock.pass(1_500);
  t.same(new Set(ended.heard.map(({ status }) => status?.state)), new Set(['ended']));
  const crashed = await audience(5);
  crashed.world.crash(crashed.source);
  await crashed.world.clock.pass(3_000);
  t.same(new Set(crashed.heard.map(({ status }) => status?.state)), new Set(['seeking']));
  await crashed.world.clock.pass(25_000);
  t.same(new Set(crashed.heard.map(({ status }) => status?.state)), new Set(['ended']));
});

t.test('[CAST-3] a child that joins again and again gets the cache 12 times', async (t) => {
  const { world, source, sent, heard } = await audience(1);
  const [child] = heard;
  const peer = child?.device.peers.get(source);
  const id = fromHex(sent.broadcast.id);
  child?.stop();
  const before = sent.counts.copies;
  for (let count = 0; count < 100; count++) {
    for (const frame of [
      { type: 'join', id, slots: 0, after: 0, picture: 0 },
      { type: 'leave', id },
    ])
      peer?.send({ type: 'live', topic: 'broadcast', body: encodeCbor(frame) });
  }
  await world.clock.pass(500);
  // The cache also has an empty packet for every second frame, which the source sends in place of sound.
  const cached = 1.5 * KEY_FRAME_EVERY;
  t.ok(sent.counts.copies - before <= 12 * cached, `${sent.counts.copies - before}`);
});

t.test('a listener that names false places does not hide the true ones', async (t) => {
  const { world, source, heard } = await audience(3);
  const named = new Set<string>();
  const lies = Array.from({ length: 8 }, () => [world.dice.bytes(32), 0] as const);
  const [liar, ...honest] = heard.map(({ device }) => device);
  if (liar) changeFrames(liar, (it) => (it.type === 'ack' ? { ...it, places: lies } : it));
  await world.clock.pass(3_000);
  source.tamper = (frame) => {
    const read = frame.type === 'announcement' ? readBroadcast(frame.body) : undefined;
    for (const [device] of read?.ok ? read.value.places : []) named.add(toHex(device));
    return frame;
  };
  await world.clock.pass(11_000);
  t.ok(honest.every(({ id }) => named.has(id)));
});
