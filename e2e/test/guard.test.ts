// Runs deploy/guard without containers: folders stand for its volumes, and a script for the commands that it guards.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t, { type Test } from 'tap';

const DEPLOY = join(import.meta.dirname, '..', '..', 'deploy');
const NODE = 'nodes/node-1/node.json';
const GOOD = {
  ROCKPOOL_HOST: 'a.example',
  ROCKPOOL_PUBLIC_ORIGIN: '',
  FRONT_DOOR_SCHEME: 'https',
  FRONT_DOOR_HTTPS: '443',
  MACHINE_TOKEN: '',
};

function newMachine(t: Test) {
  const guard = readFileSync(join(DEPLOY, 'guard'), 'utf8');
  const cwd = t.testdir({
    guard: guard.replaceAll(/\/(settings|nodes|backups)\b/g, './$1'),
    settings: {},
    backups: {},
    nodes: { 'node-1': {} },
  });
  const command = `#!/bin/sh\n[ "$1" != "$REFUSES" ] || exit 1\n[ "$1" != init ] || touch ${NODE}`;
  writeFileSync(join(cwd, 'rockpool'), command, { mode: 0o755 });
  return {
    path: (name: string) => join(cwd, name),
    /** Returns the host name with which services start, or undefined if they do not start. */
    up(settings: Record<string, string> = {}) {
      const lines = `bash guard settings config; bash settings/guard init init
        [ ! -e settings/fallback ] || . settings/fallback; printf %s "$ROCKPOOL_HOST"`;
      const env = { PATH: `${cwd}:${process.env['PATH']}`, ...GOOD, ...settings };
      const { status, stdout } = spawnSync('sh', ['-ec', lines], { cwd, env, encoding: 'utf8' });
      return status === 0 ? stdout : undefined;
    },
  };
}

for (const mistake of [{ REFUSES: 'config' }, { REFUSES: 'init' }, { FRONT_DOOR_HTTPS: '8443' }]) {
  t.test(`${JSON.stringify(mistake)} neither stops a cluster nor makes one`, async (t) => {
    const { up, path } = newMachine(t);
    const odd = `it's $(a) "name" \\ & more`;
    t.equal(up(mistake), undefined);
    t.equal(up({ ROCKPOOL_HOST: odd, RELAY_SECRET: 'hidden' }), odd);
    t.equal(up({ ...mistake, ON_REFUSAL: 'fail' }), undefined);
    t.notOk(existsSync(path('settings/fallback')));
    t.same([up(mistake), up(mistake)], [odd, odd]);
    t.notMatch(readFileSync(path('settings/fallback'), 'utf8'), 'hidden');
    t.equal(up(), 'a.example');
    rmSync(path(NODE));
    t.equal(up(mistake), undefined);
    t.notOk(existsSync(path(NODE)));
  });
}

t.test('no cluster is made beside a token, or without a folder for backups', async (t) => {
  const { up, path } = newMachine(t);
  t.equal(up({ MACHINE_TOKEN: 'abc' }), undefined);
  rmSync(path('backups'), { recursive: true });
  t.equal(up(), undefined);
  t.notOk(existsSync(path(NODE)));
});

t.test('a cluster of an earlier release keeps its port and its old token', async (t) => {
  const { up, path } = newMachine(t);
  writeFileSync(path(NODE), '');
  const settings = { FRONT_DOOR_HTTPS: '8443', MACHINE_TOKEN: 'abc', ON_REFUSAL: 'fail' };
  t.same([up(settings), up(settings)], ['a.example', 'a.example']);
});
