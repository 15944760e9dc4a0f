// Devices of other versions in one pool.

import { CHANNEL_VERSION, decodeChannelFrame, encodeCbor } from '@rockpool/protocol';
import t from 'tap';
import { TestWorld } from '../../testing/index.ts';

async function connect() {
  const world = new TestWorld();
  const [placeA, placeB] = [world.device(), world.device()];
  const a = placeA.open(world.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  await a.succeeds(a.rockpool.createPool('Harbour'));
  const b = placeB.open(await a.inviteFragment());
  await b.succeeds(b.rockpool.createAccount());
  await world.time.until('connected', () => a.connectedDevices === 1 && b.connectedDevices === 1);
  return { world, a, b };
}

for (const version of [1, 2, CHANNEL_VERSION + 1]) {
  t.test(`[CHN-4] a device refuses a peer that names version ${version}`, async (t) => {
    const { world, a, b } = await connect();
    const types = new Set<string>();
    world.peers.tamper = (label, frame) => {
      const decoded = label === 'control' ? decodeChannelFrame(frame) : undefined;
      if (!decoded?.ok) return frame;
      types.add(decoded.value.type);
      return decoded.value.type === 'hello' ? encodeCbor({ ...decoded.value, version }) : frame;
    };
    world.peers.closeAll();
    await world.time.pass(30_000);
    t.same([...types], ['hello']);
    t.equal(a.connectedDevices + b.connectedDevices, 0);
    await a.sendText('hello');
    world.peers.tamper = (_label, frame) => frame;
    await world.time.until('the text has come after the update', () => b.texts.includes('hello'));
    for (const client of [a, b]) await client.stop();
  });
}

t.test('[CHN-1] unknown frames and fields of a newer device are ignored', async (t) => {
  const { world, a, b } = await connect();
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
