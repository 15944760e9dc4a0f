// Runs deploy/apply without containers: a script stands for Docker, and files for the nodes that run.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t, { type Test } from 'tap';

const APPLY = join(import.meta.dirname, '..', '..', 'deploy', 'apply');
const DOCKER = `#!/bin/sh
for last; do :; done
case "$*" in
  'compose ps --all --quiet node-'*) case $NODES in *$last*) echo id ;; esac ;;
  'compose up --detach --no-deps node-'*) touch "$last" && echo "$last" >>started ;;
  *' rockpool status') [ -e "$4" ] ;;
  *' may-stop '*) ls $NODES ;;
  inspect*) echo false ;;
esac`;

/** Returns the nodes in the order in which they were started. */
function apply(t: Test, nodes: string, running: readonly string[]): string[] {
  const cwd = t.testdir({ apply: readFileSync(APPLY), Caddyfile: '', 'machines.caddy': '' });
  for (const node of running) writeFileSync(join(cwd, node), '');
  writeFileSync(join(cwd, 'docker'), DOCKER, { mode: 0o755 });
  const env = { PATH: `${cwd}:${process.env['PATH']}`, NODES: nodes };
  const { status, stderr } = spawnSync('sh', ['apply'], { cwd, env, encoding: 'utf8' });
  t.equal(status, 0, stderr);
  return readFileSync(join(cwd, 'started'), 'utf8').trim().split('\n');
}

t.test('a node that has lost its volume is started before any other one stops', async (t) => {
  const started = apply(t, 'node-1 node-2 node-3', ['node-1', 'node-2']);
  t.same(started, ['node-3', 'node-1', 'node-2', 'node-3']);
});

t.test('a further machine starts its one node only', async (t) => {
  t.same(apply(t, 'node-1', ['node-1']), ['node-1']);
});
