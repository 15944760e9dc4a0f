// Devices of different levels in one pool.

import { type ChannelFrame, decodeChannelFrame, encodeCbor } from '@rockpool/protocol';
import t from 'tap';
import { commonLevel, FEATURE_LEVELS, knows } from '../../src/net/mesh/levels.ts';
import { TestWorld } from '../../testing/index.ts';

/** Connects two people, the first of whom has a device of this level. */
async function connect(levelOfA: 1 | 2) {
  const world = new TestWorld();
  const sent: ChannelFrame[] = [];
  world.peers.tamper = (label, frame) => {
    const decoded = label === 'control' ? decodeChannelFrame(frame) : undefined;
    if (decoded?.ok) sent.push(decoded.value);
    return frame;
  };
  const [placeA, placeB] = [world.device(), world.device()];
  placeA.level = levelOfA;
  const a = placeA.open(world.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  await a.succeeds(a.rockpool.createPool('Harbour'));
  const b = placeB.open(await a.inviteFragment());
  await b.succeeds(b.rockpool.createAccount());
  await world.time.until('connected', () => a.connectedDevices === 1 && b.connectedDevices === 1);
  return { world, a, b, sent };
}

for (const level of [1, 2] as const) {
  t.test(`[CHN-4] a device meets one of level ${level}`, async (t) => {
    const { world, a, b, sent } = await connect(level);
    const versions = sent.flatMap((frame) => (frame.type === 'hello' ? [frame.version] : []));
    t.same(versions.sort(), [1, level], 'only the answer names the level');
    await a.sendText('hello');
    await world.time.until('told', () => b.texts.includes('hello'));
    for (const client of [a, b]) await client.stop();
  });
}

t.test('[CHN-4] a later level keeps all features, also with a device of level 2', async (t) => {
  const named = [Number.NaN, -1, 0, 1, 2, 2.5, 3, 4];
  t.same(
    named.map((level) => commonLevel(level, 3)),
    [1, 1, 1, 1, 2, 1, 3, 3],
  );
  for (const feature of Object.keys(FEATURE_LEVELS) as (keyof typeof FEATURE_LEVELS)[])
    t.same(
      [1, 2, 3].map((level) => knows({ level }, feature)),
      [false, true, true],
      feature,
    );
});

t.test('[CHN-1] unknown frames and fields of a newer device are ignored', async (t) => {
  const { world, a, b } = await connect(2);
  let changed = 0;
  world.peers.tamper = (label, frame) => {
    const decoded = label === 'control' ? decodeChannelFrame(frame) : undefined;
    if (!decoded?.ok) return frame;
    changed++;
    const { value } = decoded;
    if (value.type === 'ping') return encodeCbor({ type: 'typing', on: 1 });
    if (value.type !== 'records') return encodeCbor({ ...value, more: { deep: [1] } });
    return encodeCbor({ ...value, records: value.records.map((each) => ({ ...each, hint: 'x' })) });
  };
  const open = [...world.peers.connections.keys()];
  await a.sendText('hello');
  await world.time.until('told', () => b.texts.includes('hello'));
  await world.time.pass(15_000);
  t.ok(changed > 4);
  t.same([...world.peers.connections.keys()], open, 'the connection stays');
  world.peers.tamper = (label, frame) => (label === 'control' ? new Uint8Array(3) : frame);
  await world.time.pass(15_000);
  t.notOk(
    open.some((id) => world.peers.connections.has(id)),
    'what cannot be read ends it',
  );
  world.peers.tamper = (_label, frame) => frame;
  for (const client of [a, b]) await client.stop();
});
