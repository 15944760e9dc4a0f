// Runs deploy/guard without containers: folders stand for its volumes, and a script for the commands that it guards.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t, { type Test } from 'tap';

const DEPLOY = join(import.meta.dirname, '..', '..', 'deploy');
const NODE = 'nodes/node-1/node.json';
const GOOD = {
  ROCKPOOL_HOST: 'a.example',
  ROCKPOOL_PUBLIC_ORIGIN: '',
  FRONT_DOOR_SCHEME: 'https',
  FRONT_DOOR_HTTP: '80',
  FRONT_DOOR_HTTPS: '443',
  ROCKPOOL_DISK_FREE_MIN: '',
  ROCKPOOL_DISK_BALLAST: '',
  MACHINE_TOKEN: '',
};

function newMachine(t: Test) {
  const guard = readFileSync(join(DEPLOY, 'guard'), 'utf8');
  const cwd = t.testdir({
    guard: guard.replaceAll(/\/(settings|nodes|backups|cluster)\b/g, './$1'),
    settings: {},
    backups: {},
    cluster: {},
    nodes: { 'node-1': {} },
  });
  const command = `#!/bin/sh\n[ "$1" != "$REFUSES" ] || exit 1\n[ "$1" != init ] || touch ${NODE}`;
  writeFileSync(join(cwd, 'rockpool'), command, { mode: 0o755 });
  return {
    path: (name: string) => join(cwd, name),
    /** Returns the host name with which services start, or undefined if they do not start. */
    up(settings: Record<string, string> = {}, command = 'init') {
      const lines = `bash guard settings config; bash settings/guard init ${command}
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
  t.equal(up({ MACHINE_PEERS: '198.51.100.1' }), undefined);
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

t.test("the cluster's secret is made once, and only .env changes it", async (t) => {
  const { up, path } = newMachine(t);
  const secretAfter = (settings = {}) => {
    up(settings);
    return readFileSync(path('cluster/secret'), 'utf8');
  };
  const made = secretAfter();
  t.match(made, /^[0-9a-f]{64}\n$/);
  t.same(
    [secretAfter(), secretAfter({ CLUSTER_SECRET: 'wrong', REFUSES: 'config' })],
    [made, made],
  );
  t.same([secretAfter({ CLUSTER_SECRET: 'given' }), secretAfter()], ['given\n', 'given\n']);
  t.notMatch(readFileSync(path('settings/accepted'), 'utf8'), 'given');
});

const APPLY = { ON_REFUSAL: 'fail' };

t.test('a change after which nobody could reach or change the cluster is refused', async (t) => {
  const { up } = newMachine(t);
  t.equal(up(), 'a.example');
  for (const mistake of [
    { ROCKPOOL_PUBLIC_ORIGIN: 'https://a.example:8443' },
    { ROCKPOOL_PUBLIC_ORIGIN: 'https://a.example:9443', FRONT_DOOR_HTTPS: '8443' },
    { ROCKPOOL_PUBLIC_ORIGIN: 'http://a.example' },
    { ROCKPOOL_PUBLIC_ORIGIN: 'https://axexample' },
    { ROCKPOOL_PUBLIC_ORIGIN: 'https://a.example', ROCKPOOL_HOST: 'b.example' },
    { FRONT_DOOR_SCHEME: 'http' },
    { ROCKPOOL_DISK_FREE_MIN: '99999999999' },
    { ROCKPOOL_DISK_BALLAST: '99999999999' },
  ]) {
    t.equal(up({ ...mistake, ...APPLY }), undefined, JSON.stringify(mistake));
  }
  const proxied = { FRONT_DOOR_SCHEME: 'http', FRONT_DOOR_HTTP: '127.0.0.1:8081' };
  for (const change of [
    { ROCKPOOL_PUBLIC_ORIGIN: 'https://A.example:8443/', FRONT_DOOR_HTTPS: '127.0.0.1:8443' },
    { ROCKPOOL_PUBLIC_ORIGIN: 'https://a.example', FRONT_DOOR_HTTPS: '8443' },
    proxied,
    { ...proxied, ROCKPOOL_PUBLIC_ORIGIN: 'https://a.example:9443' },
    { ROCKPOOL_DISK_FREE_MIN: '08', ROCKPOOL_DISK_BALLAST: '1' },
  ]) {
    t.equal(up({ ...change, ...APPLY }), 'a.example', JSON.stringify(change));
  }
});

t.test(
  'the first machine becomes a further one only after its other nodes are given up',
  async (t) => {
    const { up, path } = newMachine(t);
    const nodeFile = (clusterId: string) => JSON.stringify({ clusterId, name: 'a' }, null, 2);
    t.equal(up(), 'a.example');
    mkdirSync(path('nodes/node-3'));
    for (const file of [NODE, 'nodes/node-3/node.json']) writeFileSync(path(file), nodeFile('aa'));
    t.equal(up(APPLY, 'join'), undefined);
    writeFileSync(path(NODE), nodeFile('bb'));
    t.equal(up(APPLY, 'join'), 'a.example', 'after recover');
    t.equal(up(APPLY), undefined, 'and starts no nodes 2 and 3 again');
  },
);
