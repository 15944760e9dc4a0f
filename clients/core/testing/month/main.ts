// `npm run sim:month`. docs/internals/month.md describes its options.

import { MUTANTS } from './mutants/all-mutants.ts';
import { putBack } from './mutants/mutant.ts';
import { type Options, readOptions } from './options.ts';

const print = (line: string) => void process.stdout.write(`${line}\n`);

/** The engine is loaded only here, because a fault must be put back before that. */
async function run(options: Options): Promise<readonly [all: number, failed: number]> {
  if (options.mutants) {
    const { runMutants } = await import('./mutants/run-mutants.ts');
    const mutants = options.mutant ? [options.mutant] : MUTANTS;
    return [mutants.length, await runMutants(mutants, print)];
  }
  if (options.mutant) putBack(options.mutant);
  const { runSeeds } = await import('./run-seeds.ts');
  return [options.seeds, await runSeeds(options, print)];
}

let options: Options;
try {
  options = readOptions();
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : error}\n`);
  process.exit(2);
}
const [all, failed] = await run(options);
print(`${all - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
