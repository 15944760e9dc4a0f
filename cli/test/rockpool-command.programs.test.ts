// bin/rockpool.cjs on a Node that is too old: it runs the command in a newer one.

import { spawnSync } from 'node:child_process';
import { constants } from 'node:os';
import { join } from 'node:path';
import t from 'tap';

const COMMAND = join(import.meta.dirname, '..', '..', 'bin', 'rockpool.cjs');

/** Preloaded in both processes. The outer one pretends to be an old Node, and the inner one sends itself a signal. */
const PRELOAD = `
  const [, program = ''] = process.argv;
  if (program.endsWith('rockpool.cjs')) {
    const node = process.version.replace(/^v\\d+/, '20');
    Object.defineProperty(process, 'versions', { value: { ...process.versions, node } });
  } else if (/main.[jt]s$/.test(program) && process.env.TEST_SIGNAL) process.kill(process.pid, process.env.TEST_SIGNAL);
`;

t.test('a command that a signal ends gives 128 and the number of the signal', async (t) => {
  const preload = join(t.testdir({ 'preload.cjs': PRELOAD }), 'preload.cjs');
  const run = (signal: string) => {
    const env = { ...process.env, NODE_OPTIONS: `--require=${preload}`, TEST_SIGNAL: signal };
    return spawnSync(process.execPath, [COMMAND, '--version'], { env, encoding: 'utf8' });
  };
  t.match(run(''), { status: 0, stdout: /^rockpool \d/ });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGKILL'] as const) {
    t.equal(run(signal).status, 128 + constants.signals[signal], signal);
  }
});
