// Records by a device that its owner added while the reader was away.

import { type ChannelFrame, decodeChannelFrame } from '@rockpool/protocol';
import t from 'tap';
import { addDeviceTo, twoInAPool } from '../../testing/index.ts';

t.test('they arrive also if that device is offline by then', async (t) => {
  const { world, placeB, a, b } = await twoInAPool();
  await b.stop();
  const added = await addDeviceTo({ world, a }, world.device().open());
  await added.until('its pool', () => added.view.pools.length === 1);
  await added.sendText('from the new device');
  await a.until('it came', () => a.texts.length === 1);
  await added.stop();
  const again = placeB.open();
  await again.until('it came', () => again.texts.length === 1);
  await world.time.pass(10_000);
  const sent: ChannelFrame['type'][] = [];
  world.peers.tamper = (label, frame) => {
    const decoded = label === 'control' ? decodeChannelFrame(frame) : undefined;
    if (decoded?.ok) sent.push(decoded.value.type);
    return frame;
  };
  await world.time.pass(30_000);
  t.same(
    sent.filter((type) => type !== 'ping' && type !== 'pong'),
    [],
    'nothing repeats',
  );
  for (const client of [a, again]) await client.stop();
});
