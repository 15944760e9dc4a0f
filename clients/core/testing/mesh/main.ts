// `npm run sim:mesh -- [--seed 1] [--seeds 1] [--devices N] [--trace]`

import { parseArgs } from 'node:util';
import { Violation } from './properties.ts';
import { simulateMesh } from './simulate.ts';

const print = (line: string) => void process.stdout.write(`${line}\n`);
const text = { type: 'string' } as const;
const { values } = parseArgs({
  options: { seed: text, seeds: text, devices: text, trace: { type: 'boolean' } },
});
const [first, seeds] = [Number(values.seed ?? 1), Number(values.seeds ?? 1)];
const devices = values.devices === undefined ? undefined : Number(values.devices);
if (![first, seeds, (devices ?? 2) - 1].every((value) => Number.isInteger(value) && value > 0)) {
  process.stderr.write('All options take whole numbers above 0, and --devices at least 2.\n');
  process.exit(2);
}

let failed = 0;
for (let seed = first; seed < first + seeds; seed++) {
  try {
    const counts = await simulateMesh({ seed, devices, trace: values.trace ? print : undefined });
    print(`ok    seed ${seed}  ${JSON.stringify(counts)}`);
  } catch (error) {
    failed++;
    print(
      `FAIL  seed ${seed}  ${error instanceof Violation ? error.message : (error as Error).stack}`,
    );
  }
  // A promise that the product has rejected, and that nobody handles, ends the process here.
  await new Promise(setImmediate);
}
print(`${seeds - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
