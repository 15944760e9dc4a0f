// A source whose slow link carries the blocks of several devices, in the simulated network.

import { BLOCK_BYTES } from '@rockpool/protocol';
import t from 'tap';
import { Dice } from '../../testing/mesh/dice.ts';
import { missingFile } from '../../testing/mesh/properties.ts';
import { loadLazyCode, World } from '../../testing/mesh/world.ts';

t.test('[MESH-7] a source whose block waits behind those of circuits gets no strike', async (t) => {
  await loadLazyCode();
  const world = new World(new Dice(1));
  const slow = world.addDevice({ nat: 'symmetric', delayMs: 5, bytesPerMs: 125 });
  world.addDevice({ nat: 'none', delayMs: 5, bytesPerMs: 12_500 });
  for (let count = 0; count < 4; count++) {
    world.addDevice({ nat: 'symmetric', delayMs: 5, bytesPerMs: 12_500 });
  }
  for (const device of world.devices.values()) world.start(device);
  await world.clock.pass(10_000);
  const source = world.programs.get(slow);
  if (source === undefined) throw new Error('the source is not running');
  void world.offer(source, 16 * BLOCK_BYTES);
  await world.clock.pass(90_000);
  const others = world.honest().filter((program) => program !== source);
  t.equal(missingFile(world, world.honest()), undefined);
  t.same(
    others.map(({ peers }) => peers.get(slow.id)?.score?.penalty('source')),
    [0, 0, 0, 0, 0],
  );
});
