// `npm run sim:month -- [--seed 1] [--seeds 1] [--people 50] [--days 30]`

import { parseArgs } from 'node:util';
import { simulateMonth } from './month.ts';

const number = (fallback: number) => ({ type: 'string', default: `${fallback}` }) as const;
const { values } = parseArgs({
  options: { seed: number(1), seeds: number(1), people: number(50), days: number(30) },
});
const [first, seeds, people, days] = [values.seed, values.seeds, values.people, values.days].map(
  Number,
) as [number, number, number, number];
if (![first, seeds, people - 1, days].every((value) => Number.isInteger(value) && value > 0)) {
  process.stderr.write('All options take whole numbers above 0, and --people at least 2.\n');
  process.exit(2);
}

let failed = 0;
for (let seed = first; seed < first + seeds; seed++) {
  try {
    const counts = await simulateMonth({ seed, people, days });
    process.stdout.write(`ok    seed ${seed}  ${JSON.stringify(counts)}\n`);
  } catch (error) {
    failed++;
    process.stdout.write(`FAIL  seed ${seed}\n${error instanceof Error ? error.stack : error}\n`);
  }
}
process.stdout.write(`${seeds - failed} passed, ${failed} failed\n`);
process.exitCode = failed === 0 ? 0 : 1;
