// `npm run mutants -- SUITE [WORDS] [--write]` runs a list of mutants against its killer; see docs/internals/testing.md#mutants.

import { readFileSync, writeFileSync } from 'node:fs';
import { type Killer, killMutants, type Mutant } from '@rockpool/system/testing';
import { killBySteps } from '../../clients/core/testing/month/mutants/run-mutants.ts';
import { failingScenarios, killBySimulation } from '../../cluster/testing/mutants/killers.ts';
import { CLUSTER, CLUSTER_TESTED, CONDITIONS, MONTH } from './all-mutants.ts';
import { failingTests } from './tested-mutant.ts';

const KILLS = new URL('kills.json', import.meta.url);

const [suite = '', ...words] = process.argv.slice(2).filter((arg) => arg !== '--write');
const isWriting = process.argv.includes('--write');

const SUITES = new Map([
  ['scenarios', () => run(CLUSTER, async (it) => asRecorded(it, await failingScenarios(it)))],
  [
    'simulation',
    () =>
      run(
        CLUSTER.filter((it) => !it.survivesSimulation),
        killBySimulation,
      ),
  ],
  [
    'cluster-tests',
    () => run(CLUSTER_TESTED, async (it) => asRecorded(it, failingTests(it, 'all'))),
  ],
  ['conditions', () => run(CONDITIONS, async (it) => failingTests(it, 'first').join())],
  ['month', () => run(MONTH, killBySteps)],
]);

async function run<M extends Mutant>(mutants: readonly M[], kill: Killer<M>): Promise<number> {
  const chosen = mutants.filter(
    ({ id }) => words.length === 0 || words.some((it) => id.includes(it)),
  );
  if (chosen.length === 0) return usage();
  const failed = await killMutants(chosen, kill, console.log);
  console.log(`${chosen.length - failed} passed, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

/** Exactly the recorded scenarios or tests must fail, so that none of them loses its effect unnoticed. */
function asRecorded({ id }: Mutant, failing: readonly string[]): string {
  const kills: Record<string, readonly string[]> = JSON.parse(readFileSync(KILLS, 'utf8'));
  const key = `${suite} ${id}`;
  if (isWriting) {
    const rows = Object.entries({ ...kills, [key]: failing })
      .filter(([, names]) => names.length > 0)
      .map(([key, names]) => `  "${key}": ${JSON.stringify(names)}`);
    writeFileSync(KILLS, `{\n${rows.join(',\n')}\n}\n`);
  } else if (failing.join() !== (kills[key] ?? []).join()) {
    throw new Error(`[${failing}] fail in place of [${kills[key] ?? ''}]; --write records that`);
  }
  return `fails ${failing.length}`;
}

function usage(): number {
  console.error(
    `usage: npm run mutants -- ${[...SUITES.keys()].join('|')} [WORDS OF IDS] [--write]`,
  );
  return 2;
}

process.exitCode = await (SUITES.get(suite) ?? usage)();
