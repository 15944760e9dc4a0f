// Identical nodes form a cluster as docs/operating/other-ways.md describes, get lost volumes back, grow, and begin again from a backup.
// Uses real processes.

import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { askWhatNodeAwaits } from '../../src/control/start-signal.ts';
import { NodeProcesses } from '../kit/node-processes.ts';
import { runWith } from '../kit/run-command.ts';
import { ORIGIN } from '../kit/test-cluster.ts';

const THREE = ['1', '2', '3'];

t.setTimeout(600_000);
const nodes = await NodeProcesses.make(4);
t.teardown(() => nodes.discard());
const secretFile = join(nodes.dir, 'secret');
await writeFile(secretFile, '\ufeffa secret that all nodes of this test share\r\n');
const backups = join(nodes.dir, 'backups');
await mkdir(backups);
const backup = join(backups, 'by hand');
const settings = {
  ROCKPOOL_PUBLIC_ORIGIN: ORIGIN,
  ROCKPOOL_CLUSTER_SECRET_FILE: secretFile,
  ROCKPOOL_CLUSTER_NODES: THREE.map((name) => nodes.peerAddress(name)).join(),
  ROCKPOOL_BACKUP_DIR: backups,
};

const start = (name: string, more = {}) =>
  nodes.start(name, nodes.dataDir(name), { ...settings, ...more });
const run = (...args: string[]) =>
  runWith({ env: settings, stopped: new Promise(() => {}) }, ...args);
const health = async (name: string, path: string) =>
  (await fetch(`http://127.0.0.1:${nodes.httpPort(name)}/${path}`)).status;

async function loseData(name: string): Promise<void> {
  const ghost = join(nodes.dir, `ghost-${name}`);
  await nodes.destroy(name, ghost);
  await rm(ghost, { recursive: true });
}

async function waits(name: string, words: RegExp): Promise<void> {
  await until(async () => words.test(await askWhatNodeAwaits(nodes.dataDir(name))));
}

/** Resolves when each of these nodes is ready, lists only these, and knows three voters in each group. */
function areWhole(names: readonly string[]) {
  return Promise.all(
    names.map((name) =>
      nodes.until(name, ({ ready, cluster }) => {
        const haveVoters = cluster.groups.every(({ members }) => members.voters.length === 3);
        return ready && haveVoters && cluster.peers.length === names.length - 1;
      }),
    ),
  );
}

t.test('without all nodes or without the permission there is no cluster', async (t) => {
  for (const name of ['3', '1']) start(name);
  await Promise.all(['3', '1'].map((name) => waits(name, /No cluster answers/)));
  t.match(await run('form', '--timeout', '1'), {
    code: 1,
    errors: new RegExp(`${nodes.peerAddress('2')}: No answer.*CLI_FORM_TIMEOUT`, 's'),
  });
  start('2');
  await Promise.all(THREE.map((name) => waits(name, /all are empty/)));
  t.same([await health('1', 'livez'), await health('1', 'readyz')], [200, 503]);
  const status = await run('status', '--data', nodes.dataDir('1'));
  t.match(status, { code: 1, errors: /waits.*rockpool form/ });
});

t.test('with both, they form one; a second permission changes nothing', async (t) => {
  const formed = await run('form');
  const { groups } = (await nodes.status('1')).cluster;
  t.ok(
    groups.every(({ members }) => members.voters.length === 3),
    'it survives a loss at once',
  );
  const [first] = await areWhole(THREE);
  const { clusterId } = first!.cluster;
  t.match(formed, { code: 0, out: `The nodes have formed cluster ${clusterId}.` });
  t.match(await run('form'), { code: 0, out: `Cluster ${clusterId} exists already` });
  t.match(await run('backup', backup, '--data', nodes.dataDir('1')), { code: 0 });
  t.match(await run('form', '--restore', backup), { code: 1, errors: /CLI_FORM_EXISTS/ });
});

t.test('a node that has lost its data comes back by itself, under its name', async (t) => {
  const before = (await nodes.status('2')).cluster.self;
  await loseData('2');
  start('2');
  const [, after] = await areWhole(THREE);
  t.equal(after!.cluster.self.name, before.name);
  t.not(after!.cluster.self.id, before.id);
});

t.test('a further node joins, but not at the address of a running one', async (t) => {
  start('4', { ROCKPOOL_PEER_ANNOUNCE: nodes.peerAddress('1') });
  await waits('4', /FORM_WRONG_ADDRESS/);
  await loseData('4');
  start('4', { ROCKPOOL_PEER_ANNOUNCE: nodes.peerAddress('4') });
  const all = await areWhole([...THREE, '4']);
  t.equal(new Set(all.map(({ cluster }) => cluster.clusterId)).size, 1);
});

t.test('without a majority nodes wait, and only a backup brings the cluster back', async (t) => {
  const before = (await nodes.status('1')).cluster;
  await Promise.all(['2', '3', '4'].map(loseData));
  for (const name of ['2', '3']) start(name);
  await waits('2', /rockpool recover.*rockpool form --restore/);
  await loseData('1');
  start('1');
  t.match(await run('form'), { code: 1, errors: /has a backup.*CLI_INIT_NOT_NEW/s });
  t.match(await run('form', '--restore', secretFile), { code: 1, errors: /BACKUP_DAMAGED/ });
  t.match(await run('form', '--restore', backup), {
    code: 0,
    errors: /For 24 h/,
  });
  const [restored] = await areWhole(THREE);
  t.not(restored!.cluster.clusterId, before.clusterId);
  t.equal(restored!.cluster.realm, before.realm);
  t.ok(restored!.grace);
});
