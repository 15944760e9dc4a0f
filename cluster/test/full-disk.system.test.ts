// Nearly full disks make the cluster read-only while no majority has free space.

import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { requirePrograms, requireRoot, until } from '@rockpool/system/testing';
import t from 'tap';
import type { ClusterNode } from '../src/node/cluster-node.ts';
import { initCluster } from '../src/node/init-cluster.ts';
import { startCluster } from '../src/node/start-cluster.ts';
import { ClusterError } from '../src/ports.ts';
import { counterMachine } from '../testing/counter-machine.ts';
import { TestLog, TestNodes } from '../testing/test-nodes.ts';

requireRoot();
requirePrograms({ mount: 'mount' });

const MIN = 1_000_000;
const BALLAST = 100_000;
const EVERY_MS = 20;
const HOUR_MS = 3_600_000;
const TIMEOUT_MS = 20_000;
const key = (text: string) => new Uint8Array(Buffer.from(text));

function outcomeOf(cluster: ClusterNode): Promise<string> {
  return cluster.submit(3, key('k'), { timeoutMs: TIMEOUT_MS }).then(
    () => 'taken',
    (error: unknown) => (error instanceof ClusterError ? error.code : String(error)),
  );
}

/** Polls until the condition holds; the test's own timeout ends it otherwise. */

const sizeOf = (path: string) =>
  stat(path).then(
    ({ size }) => size,
    () => 0,
  );

t.test('[STO-26] changes are refused only while no majority has free space', async (t) => {
  const free = [10 * MIN, 10 * MIN];
  let looks = 0;
  const nodes = await TestNodes.init(counterMachine, 3);
  t.teardown(() => nodes.end());
  const start = (at: number) => {
    const freeBytes = async () => {
      if (at === 0) looks += 1;
      return free[at] ?? 10 * MIN;
    };
    const disk = { freeBytesMin: MIN, ballastBytes: BALLAST, everyMs: EVERY_MS, freeBytes };
    return nodes.start(at, { disk });
  };
  const all = [await start(0), await start(1), await start(2)];
  const others = all.slice(1);
  const allKnow = (of: ClusterNode[], names: string) =>
    until(() => of.every((cluster) => cluster.status().full.toSorted().join() === names));
  const ballast = join(nodes.dataDirs[0]!, 'ballast');
  t.equal(await sizeOf(ballast), BALLAST);
  for (const cluster of all) t.equal(await outcomeOf(cluster), 'taken');

  free[0] = MIN - 1;
  await allKnow(all, '1');
  for (const cluster of all) {
    t.equal(await outcomeOf(cluster), 'taken', 'one full disk stops no node');
    t.equal(cluster.status().majorityHasRoom, true);
  }

  free[1] = MIN - 1;
  await allKnow(all, '1,2');
  for (const cluster of all) {
    t.equal(await outcomeOf(cluster), 'CLUSTER_READ_ONLY');
    t.equal(cluster.status().majorityHasRoom, false);
    await cluster.barrier(3, { timeoutMs: TIMEOUT_MS });
    t.equal((await cluster.scan(3, { prefix: key('k'), limit: 9 })).length, 1, 'reads go on');
  }
  await until(() => all[2]!.groups.every((group) => all[2]!.isLeader(group)));
  t.pass('the node with room leads all groups');

  free[1] = 10 * MIN;
  await allKnow(all, '1');
  await nodes.stop(0);
  for (const cluster of others)
    t.equal(await outcomeOf(cluster), 'taken', 'changes go on while the full node is down');

  const again = await start(0);
  t.equal(await sizeOf(ballast), 0, 'a start on a full disk deletes the ballast');
  await until(() => again.ready());
  free[0] = 1.25 * MIN;
  const seen = looks;
  await until(() => looks > seen + 3);
  t.same(again.status().full, ['1'], 'slightly more space is not enough');
  free[0] = 1.25 * MIN + BALLAST;
  await allKnow([again, ...others], '');
  t.equal(await sizeOf(ballast), BALLAST, 'the ballast is there again');
  for (const cluster of [again, ...others]) t.equal(await outcomeOf(cluster), 'taken');
});

function mountSmall(path: string, bytes: number): void {
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${bytes}`, 'tmpfs', path]);
}

t.test(
  '[STO-26] the cluster becomes read-only when a file system fills up, and recovers when it has space',
  async (t) => {
    const root = await mkdtemp(join(tmpdir(), 'rockpool-small-'));
    mountSmall(root, 30 * MIN);
    t.teardown(async () => {
      execFileSync('umount', ['-l', root]);
      await rm(root, { recursive: true, force: true });
    });
    const fillerBytes = 16 * MIN;
    const filler = join(root, 'filler');
    const dataDir = join(root, 'node');
    await initCluster({
      dataDirs: [dataDir],
      nodes: [{ name: '1', peerAddress: '127.0.0.1:1' }],
      shardGroups: 1,
    });
    const cluster = await startCluster({
      dataDir,
      stateMachine: counterMachine,
      logger: new TestLog(),
      listenAddress: '127.0.0.1:0',
      disk: {
        freeBytesMin: 12 * MIN,
        ballastBytes: 4 * MIN,
        everyMs: EVERY_MS,
      },
    });
    t.equal(await outcomeOf(cluster), 'taken');
    await writeFile(filler, new Uint8Array(fillerBytes));
    await until(() => cluster.status().full.length === 1);
    t.equal(await outcomeOf(cluster), 'CLUSTER_READ_ONLY');
    await rm(filler);
    await until(() => cluster.status().full.length === 0);
    t.equal(await outcomeOf(cluster), 'taken');
    await cluster.stop();
  },
);

t.test(
  'a node without disk space stops, loses nothing, and starts again by deleting its ballast',
  async (t) => {
    const root = await mkdtemp(join(tmpdir(), 'rockpool-small-'));
    mountSmall(root, 30 * MIN);
    t.teardown(async () => {
      execFileSync('umount', ['-l', root]);
      await rm(root, { recursive: true, force: true });
    });
    const dataDir = join(root, 'node');
    const nodes = [{ name: '1', peerAddress: '127.0.0.1:1' }];
    await initCluster({ dataDirs: [dataDir], nodes, shardGroups: 1 });
    const start = async (everyMs: number) => {
      const fatal = Promise.withResolvers<string>();
      const cluster = await startCluster({
        dataDir,
        stateMachine: counterMachine,
        logger: new TestLog(),
        listenAddress: '127.0.0.1:0',
        disk: { freeBytesMin: 12 * MIN, ballastBytes: 4 * MIN, everyMs },
        onFatal: ({ code }) => fatal.resolve(code),
      });
      return { cluster, fatal: fatal.promise };
    };
    const first = await start(HOUR_MS);
    t.equal(await outcomeOf(first.cluster), 'taken');
    const filler = join(root, 'filler');
    await t.rejects(writeFile(filler, new Uint8Array(40 * MIN)), { code: 'ENOSPC' });
    let taken = 1;
    const code = await Promise.race([
      first.fatal,
      (async () => {
        while ((await outcomeOf(first.cluster)) === 'taken') taken += 1;
        return first.fatal;
      })(),
    ]);
    t.equal(code, 'STORE_WRITE_FAILED');
    await t.rejects(
      first.cluster.stop(),
      { code: 'STORE_WRITE_FAILED' },
      'a stop cannot write either',
    );
    const { cluster } = await start(EVERY_MS);
    t.equal(await sizeOf(join(dataDir, 'ballast')), 0);
    await until(() => cluster.status().full.length === 1);
    t.equal(await outcomeOf(cluster), 'CLUSTER_READ_ONLY');
    await cluster.barrier(3, { timeoutMs: TIMEOUT_MS });
    const [row] = await cluster.scan(3, { prefix: key('k'), limit: 1 });
    const count = Buffer.from(row?.value ?? []).readUInt32BE();
    // The write that failed was not acknowledged, so its row may exist or not.
    t.ok(count === taken || count === taken + 1, `${count} of ${taken}`);
    await rm(filler);
    await until(() => cluster.status().full.length === 0);
    t.equal(await outcomeOf(cluster), 'taken');
    await cluster.stop();
  },
);
