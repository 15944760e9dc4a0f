// Files of which no neighbour has a copy, in the simulated network.

import t from 'tap';
import { fileId } from '../../src/blocks/files/shared-file.ts';
import { ASKER_KEPT_MS, UNWANTED_CONNECTION_MS } from '../../src/net/limits.ts';
import { Dice } from '../../testing/mesh/dice.ts';
import type { Nat } from '../../testing/mesh/network.ts';
import type { Program } from '../../testing/mesh/program.ts';
import { loadLazyCode, World } from '../../testing/mesh/world.ts';

const SIZE = 10_000;

/** Two devices with this NAT that have no common neighbour, among others that everybody reaches. */
async function farApart(nat: Nat) {
  await loadLazyCode();
  const world = new World(new Dice(1));
  for (let count = 0; count < 40; count++) {
    world.start(world.addDevice({ nat: 'cone', delayMs: 10, bytesPerMs: 1_000 }));
  }
  await world.clock.pass(5_000);
  const all = world.honest();
  const isFar = (a: Program, b: Program) =>
    a !== b && ![b.owner.id, ...b.peers.keys()].some((id) => a.peers.has(id));
  const [pair] = all.flatMap((a) => all.flatMap((b) => (isFar(a, b) ? [[a, b] as const] : [])));
  if (pair === undefined) throw new Error('all devices have a common neighbour');
  for (const { machine } of pair) machine.nat = nat;
  const [holder, asker] = pair;
  const holders = () => {
    const ids = world.files.map(({ root }) => fileId(root, SIZE));
    return all.filter(({ swarm }) => ids.some((id) => swarm.file(id)?.complete)).length;
  };
  return { world, holder, asker, holders };
}

t.test(
  '[MESH-8] a distant device with a requested file connects, and leaves afterwards',
  async (t) => {
    const { world, holder, asker, holders } = await farApart('restricted');
    void world.offer(holder, SIZE, new Set([asker.owner]));
    await world.clock.pass(10_000);
    t.equal(holders(), 2);
    t.equal(
      asker.mesh.path(holder.peers.get(asker.owner.id)?.pool ?? '', holder.owner.id).path,
      'direct',
    );
    await world.clock.pass(ASKER_KEPT_MS + 2 * UNWANTED_CONNECTION_MS);
    t.notOk(asker.peers.has(holder.owner.id));
  },
);

t.test('[MESH-8] without a path, it comes through a relay that the question names', async (t) => {
  const { world, holder, asker, holders } = await farApart('symmetric');
  void world.offer(holder, SIZE, new Set([asker.owner]));
  await world.clock.pass(20_000);
  t.equal(holders(), 2);
  t.type(asker.peers.get(holder.owner.id)?.through, 'string');
});

t.test('[MESH-8] a device does not show a file that it may not serve in the pool', async (t) => {
  const { world, holder, asker, holders } = await farApart('restricted');
  void world.offer(holder, SIZE, new Set([asker.owner]));
  await world.clock.pass(1);
  for (const file of holder.swarm.files()) file.servedPools.clear();
  await world.clock.pass(20_000);
  t.equal(holders(), 1);
  t.notOk(asker.peers.has(holder.owner.id));
});
