// `npm run mutants -- [WORDS]`: runs the mutants whose id has one of these words, or all. Exits with 1 if one is not noticed.

import { spawnSync } from 'node:child_process';
import { MUTANTS } from './all-mutants.ts';
import { type Mutant, ROOT } from './mutant.ts';

const PRELOAD = new URL('preload.ts', import.meta.url).href;
const TIMEOUT_MS = 300_000;
const FAILED = /^ *not ok \d+ - (.*)/m;

function run(test: string, mutant?: Mutant) {
  const args = [...(mutant ? ['--import', PRELOAD] : []), test];
  // With and without a mutant, a test must run alike.
  const seed = { TEST_SEED: '1', TAP: '1', TAP_BAIL: '1', TAP_TIMEOUT: '0' };
  const env = { ...process.env, ...seed, MUTANT: mutant?.id };
  const options = { cwd: ROOT, env, encoding: 'utf8', timeout: TIMEOUT_MS } as const;
  return spawnSync(process.execPath, args, options);
}

/** A mutant that does not load, or only makes a test hang, is not noticed. */
function problemOf(mutant: Mutant): string | undefined {
  const { status, stdout, stderr } = run(mutant.test, mutant);
  if (status === 0) return `${mutant.test} passes with it`;
  return FAILED.test(stdout) ? undefined : `no test has failed: ${stderr}`;
}

const words = process.argv.slice(2);
const chosen = MUTANTS.filter(
  ({ id }) => words.length === 0 || words.some((it) => id.includes(it)),
);
let failed = 0;
for (const [test, mutants] of Map.groupBy(chosen, (it) => it.test)) {
  const passes = run(test).status === 0;
  for (const mutant of mutants) {
    const problem = passes ? problemOf(mutant) : `${test} fails without it too`;
    process.stdout.write(
      problem ? `FAIL  ${mutant.id}\n      ${problem}\n` : `ok    ${mutant.id}\n`,
    );
    if (problem !== undefined) failed++;
  }
}
process.stdout.write(`${chosen.length - failed} noticed, ${failed} not\n`);
process.exitCode = failed > 0 || chosen.length === 0 ? 1 : 0;
