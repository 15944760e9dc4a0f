// `npm run nightly`: the tests that take too long for every change. Chaos and the NAT matrix need root; deployment also
// needs Docker. A command that cannot run on this machine prints what is missing and counts as failed.
import { runInTurn } from './run-in-turn.ts';

const failed = await runInTurn(
  [
    ['npm', 'run', 'sim', '--', '--seeds', '2000'],
    ['npm', 'run', 'sim:mesh', '--', '--seeds', '500'],
    ['npm', 'run', 'sim:month', '--', '--seeds', '20'],
    ['npm', 'run', 'e2e', '--', 'chaos', '--minutes', '10'],
    ['npm', 'run', 'e2e', '--', 'screens', '--shots', 'dist/shots'],
    ['npm', 'run', 'e2e', '--', 'accounts', 'archive', 'languages', 'take-back', 'versions'],
    [
      'npm',
      'run',
      'e2e',
      '--',
      'always-on',
      'board',
      'finding',
      'hand-over',
      'installed',
      'inviting',
      'notifications',
      'places',
      'search-results',
      'window',
      'shared-folders',
    ],
    [
      'env',
      'FOLDER_SEEDS=1-200',
      'FOLDER_STEPS=300',
      'npx',
      'node',
      'clients/desktop/test/shared-folders-random.test.ts',
    ],
    ['npm', 'test', '--', 'bench/'],
    ['npm', 'run', 'e2e', '--', 'broadcast', 'call', 'nearby', 'nat'],
    ['npm', 'run', 'e2e', '--', 'deploy', 'machines', 'machine-faults'],
  ],
  (line) => process.stdout.write(`${line}\n`),
);
process.exitCode = failed === 0 ? 0 : 1;
