// `npm run sim:month`. docs/internals/month.md describes its options.

import { putBack } from '@rockpool/system/testing';
import { type Options, readOptions } from './options.ts';

const print = (line: string) => void process.stdout.write(`${line}\n`);

let options: Options;
try {
  options = readOptions();
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : error}\n`);
  process.exit(2);
}
if (options.mutant) putBack(options.mutant);
// The engine is loaded only here, because a fault must be put back before that.
const { runSeeds } = await import('./run-seeds.ts');
const failed = await runSeeds(options, print);
print(`${options.seeds - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
