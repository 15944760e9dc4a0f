// The seeded simulation of replication. MAILBOX_SEEDS=1-500 runs other seeds.

import t from 'tap';
import { Simulation } from './sim/simulation.ts';

const [first = 1, last = first] = (process.env['MAILBOX_SEEDS'] ?? '1-12').split('-').map(Number);

t.setTimeout(0);
t.test('[STBY-2] [STBY-4] [STBY-5] no fault loses what was acknowledged', async (t) => {
  const sums: Record<string, number> = {};
  for (let seed = first; seed <= last; seed += 1) {
    const simulation = new Simulation(seed);
    await t.resolves(simulation.run(), `seed ${seed}`);
    for (const [name, count] of Object.entries(simulation.counts))
      sums[name] = (sums[name] ?? 0) + count;
  }
  t.comment(JSON.stringify(sums));
  t.ok(sums['acknowledged'], 'devices were answered');
});
