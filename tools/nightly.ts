// `npm run nightly`: the tests that take too long for every change. `-- PART …` runs only these parts, and `-- --list`
// names all. A part that cannot run on this machine prints what is missing and counts as failed.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { type Command, runSerially } from './run-serially.ts';
import { STAGES } from './test-stages.ts';

const FOLDERS = 'clients/desktop/test/shared-folders-random.long.test.ts';
const FOLDERS_POOL = 'clients/desktop/test/shared-folders-random-pool.long.test.ts';

const parts = new Map<string, Command>([
  // Without TEST_SEED, each night tries other seeds than CI.
  ...STAGES.map((stage) => [`${stage}-tests`, ['npm', 'test', '--', '--stage', stage]] as const),
  ['sim', ['npm', 'run', 'sim', '--', '--seeds', '2000']],
  ['sim:mesh', ['npm', 'run', 'sim:mesh', '--', '--seeds', '500']],
  ['sim:month', ['npm', 'run', 'sim:month', '--', '--seeds', '200']],
  ['sim:month-direct', ['npm', 'run', 'sim:month', '--', '--seeds', '50', '--mailbox', 'none']],
  [
    'sim:month-mailbox',
    ['npm', 'run', 'sim:month', '--', '--seeds', '25', '--mailbox', 'together'],
  ],
  [
    'sim:month-backup',
    ['npm', 'run', 'sim:month', '--', '--seeds', '50', '--mailbox', 'apart', '--backup'],
  ],
  ['sim:month-apart', ['npm', 'run', 'sim:month', '--', '--seeds', '25', '--mailbox', 'apart']],
  ['sim:month-large', ['npm', 'run', 'sim:month', '--', '--people', '50', '--mailbox', 'none']],
  [
    'sim:mailbox',
    ['env', 'MAILBOX_SEEDS=1-500', 'node', 'server/test/mailbox/replication.long.test.ts'],
  ],
  ...['conditions', 'cluster-tests', 'month'].map(
    (suite) => [`mutants-${suite}`, ['npm', 'run', 'mutants', '--', suite]] as const,
  ),
  ['sim:folders', ['env', 'FOLDER_SEEDS=1-200', 'FOLDER_STEPS=300', 'node', FOLDERS]],
  ['sim:folders-pool', ['env', 'FOLDER_SEEDS=1-60', 'FOLDER_STEPS=30', 'node', FOLDERS_POOL]],
  ['fuzz', ['env', 'FUZZ_SCALE=50', 'npm', 'test', '--', '/fuzz.test.ts']],
  ...nightlyJourneys().map(
    (name) => [name, ['npm', 'run', 'e2e', '--', name, '--tier', 'nightly']] as const,
  ),
]);

const names = process.argv.slice(2);
const unknown = names.filter((name) => !parts.has(name));
if (names.includes('--list')) {
  for (const name of parts.keys()) print(name);
} else if (unknown.length > 0) {
  print(`unknown part: ${unknown.join(', ')}; the parts are ${[...parts.keys()].join(', ')}`);
  process.exitCode = 2;
} else {
  const chosen = [...parts].filter(([name]) => names.length === 0 || names.includes(name));
  const commands = chosen.map(([, command]) => command);
  process.exitCode = (await runSerially(commands, print)) === 0 ? 0 : 1;
}

function nightlyJourneys(): readonly string[] {
  const args = [join(import.meta.dirname, '..', 'e2e', 'main.ts'), '--list', '--tier', 'nightly'];
  return execFileSync(process.execPath, args, { encoding: 'utf8' }).match(/^\S+/gm) ?? [];
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
