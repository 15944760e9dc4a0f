import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { freeTcpPort, isTcpPortFree } from '../../src/launcher/free-ports.ts';
import { type LocalCluster, startLocalCluster } from '../../src/launcher/local-cluster.ts';

const pidOf = async (cluster: LocalCluster, name: string) =>
  (await cluster.lines()).find((line) => line.name === name)?.pid;

t.test('three processes behind the reverse proxy: a killed one restarts', async (t) => {
  const dataDir = await mkdtemp(join(tmpdir(), 'rockpool-local-'));
  const port = await freeTcpPort();
  const options = { nodes: 3, port, dataDir, fresh: false, webDir: dataDir } as const;
  process.env['ROCKPOOL_DISK_BALLAST'] = '2';
  const cluster = await startLocalCluster({ ...options, changed: () => {} });
  t.teardown(() => rm(dataDir, { recursive: true, force: true }));
  t.teardown(() => cluster.stop());
  await until('all nodes ready', () => cluster.readyNodes() === 3);
  const answers = async (path: string) => (await fetch(`${cluster.origin}${path}`)).ok;
  t.equal(await answers('/livez'), true);
  const ballast = await stat(join(dataDir, 'node-1', 'ballast'));
  t.equal(ballast.size, 2_000_000, 'nodes get the settings for the disk');

  const second = { ...options, port: await freeTcpPort(), changed: () => {} };
  for (const fresh of [false, true]) {
    await t.rejects(startLocalCluster({ ...second, fresh }), { message: /is in use by a running/ });
  }
  const taken = { ...options, dataDir: join(dataDir, 'other'), changed: () => {} };
  await t.rejects(startLocalCluster(taken), { message: /Port \d+ is in use/ });
  const pid = await pidOf(cluster, '2');
  process.kill(pid!, 'SIGKILL');
  await until('the node is gone', async () => (await pidOf(cluster, '2')) === undefined);
  t.equal(await answers('/livez'), true, 'the front door still serves requests');
  t.equal((await fetch(`${cluster.origin}/n/2/livez`)).status, 503);
  await until('it is back', () => cluster.readyNodes() === 3);
  t.not(await pidOf(cluster, '2'), pid);

  await cluster.stop();
  t.equal(await isTcpPortFree(port, '127.0.0.1'), true, 'nothing is left of it');
  const wrong = startLocalCluster({ ...options, nodes: 1, changed: () => {} });
  await t.rejects(wrong, { message: /holds a cluster of 3/ });
});
