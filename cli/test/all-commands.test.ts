// The real program loads only some groups of commands for some names. That must hide no command.

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import t from 'tap';

t.setTimeout(180_000);

const COMMAND = join(import.meta.dirname, '..', '..', 'bin', 'rockpool.cjs');
const rockpool = (...args: readonly string[]) => {
  return spawnSync(process.execPath, [COMMAND, ...args], { encoding: 'utf8' });
};

t.test('each command that the help lists is reached by its name', async (t) => {
  const listed = [...rockpool('help').stdout.matchAll(/^ {2}(\S+) +(.+)$/gm)];
  t.ok(listed.length > 40);
  for (const [name = '', lines] of Map.groupBy(listed, ([, name]) => name)) {
    const printed = rockpool(name, '--help').stdout.split('\n');
    for (const [, , summary = ''] of lines) t.ok(printed.includes(summary), `${name}: ${summary}`);
  }
});

t.test('status asks the agent with --agent, and a node without it', async (t) => {
  const data = t.testdir();
  const ofAgent = rockpool('status', '--data', data, '--agent', '--json');
  t.match(ofAgent.stdout, /"code":"AGENT_NOT_RUNNING"/);
  const ofNode = rockpool('status', '--data', data, '--groups');
  t.match(ofNode, { status: 1, stderr: /node/i });
});
