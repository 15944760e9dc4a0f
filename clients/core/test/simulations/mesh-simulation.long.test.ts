// A few seeds of `npm run sim:mesh`, and those that have found a fault.

import t from 'tap';
import { simulateMesh } from '../../testing/mesh/simulate.ts';

const KEPT_SEEDS: Readonly<Record<number, string>> = {
  4: 'a requested file arrives although no neighbour has it',
  20: 'a device that has only an extra connection left cannot be reached',
  114: '[MESH-9] four devices that have three neighbours each find the others',
  139: '[MESH-9] two devices whose other neighbours are bad members find honest ones',
  456: '[MESH-6] a spare neighbour is given up once the neighbours are reached',
};

t.test('the same seed gives the same run', async (t) => {
  const first = await simulateMesh({ seed: 5 });
  t.ok(first.deliveries > 0 && first.blockBytes > 0);
  t.same(await simulateMesh({ seed: 5 }), first);
});

for (const [seed, shown] of Object.entries(KEPT_SEEDS)) {
  t.test(`seed ${seed}: ${shown}`, (t) => t.resolves(simulateMesh({ seed: Number(seed) })));
}
