import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { restoreCluster } from '@rockpool/cluster';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { Upgrade } from '../../src/upgrade.ts';
import { run } from '../kit/run-command.ts';
import { TestCluster } from '../kit/test-cluster.ts';

t.test('an operator finishes the upgrade of a cluster of level 1', async (t) => {
  const cluster = await TestCluster.start(1, {}, 1);
  t.teardown(() => cluster.discard());
  const upgrade = (...args: string[]) => run('upgrade', ...args, '--data', cluster.dataDir('1'));

  const { out } = await upgrade('--json');
  t.match(JSON.parse(out), {
    level: { cluster: 1, newest: CLUSTER_VERSION, isHeld: false },
    peers: [],
  });

  const renewKey = () => run('renew-key', '--data', cluster.dataDir('1'));
  t.match(await renewKey(), { code: 1, errors: /KEY_LEVEL.*Update all nodes/ });
  const renewal = await run('renew-key', '--push', '--data', cluster.dataDir('1'));
  t.match(renewal, { code: 1, errors: /need level 4\. Upgrade all nodes/ });

  const open = await cluster.client('1');
  t.match(await upgrade('finish'), { code: 0, out: `level ${CLUSTER_VERSION}\n` });
  t.same((await open.push('drain')).to, ['1'], '[GW-19] clients connect anew');
  t.match(await upgrade('finish'), { code: 0 }, 'a second time there is nothing to do');
  const { metricsPort } = cluster.running.get('1')!;
  const metrics = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
  t.match(metrics, `rockpool_level{of="cluster"} ${CLUSTER_VERSION}`);
  const lines = cluster.logged.map((line) => JSON.parse(line));
  t.match(lines[0], { msg: 'Rockpool starts', newestClusterVersion: CLUSTER_VERSION });
  t.match(await renewKey(), { code: 0, out: /^Node 1 has a new key/ });
  t.match(await run('audit', '--data', cluster.dir), { out: /renew-key.*KEY_LEVEL.*renew-key/s });
  t.match(await upgrade('hold'), { code: 2, errors: /finish, or nothing/ });
});

/** Starts the nodes of a cluster anew, as after an update of all of them. */
async function updated(t: Test, count: 1 | 3, clusterVersion: number, backups: string) {
  const cluster = await TestCluster.start(count, {}, clusterVersion);
  t.teardown(() => cluster.discard());
  const names = cluster.nodes.map(({ name }) => name);
  await Promise.all(names.map((name) => cluster.stopNode(name)));
  // The files in which releases up to 0.5.0 stored `rockpool upgrade hold` and the week of waiting.
  await writeFile(join(cluster.dataDir('1'), 'hold-level'), '');
  await writeFile(join(cluster.dataDir('1'), 'level-wait'), `3 1 ${Date.now()}\n`);
  cluster.keepsClusterVersion = false;
  await Promise.all(
    names.map((name) =>
      cluster.startNode(name, name === '1' ? { ROCKPOOL_BACKUP_DIR: backups } : {}),
    ),
  );
  await until('the level has risen', async () => {
    return (await cluster.running.get('1')!.status()).cluster.level.cluster === CLUSTER_VERSION;
  });
  return cluster;
}

for (const [count, clusterVersion] of [
  [1, 1],
  [1, 2],
  [3, 3],
] as const) {
  t.test(
    `[STO-11] ${count} updated nodes leave level ${clusterVersion} after a lasting backup`,
    async (t) => {
      const backups = t.testdir();
      const cluster = await updated(t, count, clusterVersion, backups);
      await until(() => cluster.logged.some((line) => line.includes('from before the rise')));
      const lasting = (await readdir(backups)).filter((name) => /-\d{6}\.backup$/.test(name));
      t.equal(lasting.length, 1);
      const { nodes } = await restoreCluster({
        file: () => createReadStream(join(backups, lasting[0]!)),
        dataDirs: [join(backups, 'restored')],
        nodes: [{ name: '1', peerAddress: '127.0.0.1:1' }],
        ruleVersion: clusterVersion,
      });
      t.equal(nodes.length, 1, 'a program of the former level restores it');
    },
  );
}

t.test('a backup that fails does not keep the cluster version from rising', async (t) => {
  const cluster = await updated(t, 1, 3, join(t.testdir({ file: '' }), 'file', 'backups'));
  t.match(cluster.logged.join(), 'the level rises without a backup');
});

t.test('a backup that hangs does not keep the cluster version from rising', async (t) => {
  const cluster = await TestCluster.start(1, {}, 3);
  t.teardown(() => cluster.discard());
  const { cluster: status } = await cluster.running.get('1')!.status();
  const calls: string[] = [];
  const writeBeforeRise = () => new Promise<void>(() => void calls.push('backup'));
  await new Upgrade({
    cluster: { status: () => status, raiseClusterVersion: async () => void calls.push('rise') },
    backups: { writeBeforeRise },
    log: { warn: (_, message) => t.fail(message) },
    backupWaitMs: 1,
  }).finish();
  t.same(calls, ['backup', 'rise']);
});

/** Has this status, and no figures of other nodes. Resolves to its data directory. */
async function fakeNode(t: Test, cluster: unknown): Promise<string> {
  const dataDir = await mkdtemp(join(tmpdir(), 'rockpool-fake-'));
  t.teardown(() => rm(dataDir, { recursive: true }));
  const server = createServer((socket) => {
    socket.once('data', (line) => {
      const answer = { ok: true, value: String(line).includes('status') ? { cluster } : [] };
      socket.end(`${JSON.stringify(answer)}\n`);
    });
  });
  server.listen(join(dataDir, 'control.sock'));
  await once(server, 'listening');
  t.teardown(() => server.close());
  return dataDir;
}

t.test('a node that is away is shown as such', async (t) => {
  const peers = [{ node: { name: '3' }, connected: false, level: 2 }];
  const clusterVersion = { cluster: 1, newest: 2, isHeld: false };
  const dataDir = await fakeNode(t, { level: clusterVersion, peers, self: { name: '1' } });
  const { out } = await run('upgrade', '--data', dataDir);
  t.match(out, 'only after you start node 3\n');
  t.match(out, '\nnode 3  away, level 2');
});
