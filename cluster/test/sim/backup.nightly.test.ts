// Backups of one node while two others write to all 17 groups all the time. The nodes run in virtual time, with a
// random delay for each frame; the backups are restored to real stores.

import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import { DELAY_MS_MAX } from '../../src/format/command-delay.ts';
import type { ClusterNode } from '../../src/node/cluster-node.ts';
import { restoreCluster } from '../../src/node/restore-cluster.ts';
import { META, SLOTS } from '../../src/ports.ts';
import { putCommand } from '../../testing/key-value/kv-command.ts';
import { CalmCluster } from '../../testing/sim/stack/calm-cluster.ts';
import type { SimMachine } from '../../testing/sim/stack/sim-machine.ts';
import { STACK_CLUSTER_VERSION, stackMachine } from '../../testing/sim/stack/stack-machine.ts';
import { TestNodes } from '../../testing/test-nodes.ts';

const SLOTS_USED = [META, ...Array.from({ length: 16 }, (_, at) => (at * SLOTS) / 16)];
const BACKUPS = 4;
const LAG_MS = 80;
/** Until the leaders are spread. */
const SPREAD_MS = 45_000;

/**
 * Each writer goes round all groups, and writes a step to one only after the step before is committed. So does a
 * join: from the user's shard to the pool's, through the outbox to the user's, and back to settle the outbox.
 */
const WRITERS = Array.from({ length: 2 * SLOTS_USED.length }, (_, at) => ({
  key: Buffer.from(`writer ${at}`),
  slotOf: (step: number) => SLOTS_USED[(at + step * (1 + (at % 16))) % SLOTS_USED.length]!,
}));

async function clusterUnderWrites() {
  const cluster = new CalmCluster(4);
  for (let at = 0; at < 3; at += 1) await cluster.add({});
  await cluster.runFor(SPREAD_MS);
  const [saving, ...others] = cluster.machines as [SimMachine, ...SimMachine[]];
  saving.store!.backupSnapshots = SLOTS_USED.length;
  const writes = { done: WRITERS.map(() => 0), longestMs: 0, failures: [] as unknown[] };
  for (const [at, { key, slotOf }] of WRITERS.entries()) {
    const write = (step: number) => {
      const [machine, startMs] = [others[(at + step) % 2]!, cluster.nowMs];
      const done = () => {
        writes.done[at] = step;
        writes.longestMs = Math.max(writes.longestMs, cluster.nowMs - startMs);
        write(step + 1);
      };
      machine.loop?.enter(() => {
        const submitted = machine.cluster?.submit(
          slotOf(step),
          putCommand(key, Buffer.from(`${step}`)),
        );
        submitted?.then(done, (error) => writes.failures.push(error));
      });
    };
    write(1);
  }
  await cluster.runFor(300);
  writes.longestMs = 0;
  return { cluster, saving, writes };
}

/** Frames to the node are held up, now from one peer and now from the other. So its groups lag by different amounts. */
function lagByTurns(cluster: CalmCluster, node: SimMachine, turn = 0): void {
  const peer = cluster.machines.filter((each) => each !== node)[turn % 2]!;
  cluster.network.cut(peer.id, node.id);
  cluster.after(LAG_MS, () => {
    cluster.network.healLink(peer.id, node.id);
    lagByTurns(cluster, node, turn + 1);
  });
}

async function restored(test: Test, backup: Buffer): Promise<ClusterNode> {
  const root = await mkdtemp(join(tmpdir(), 'rockpool-backup-'));
  const [file, dataDirs] = [join(root, 'backup'), [join(root, '1')]];
  await writeFile(file, backup);
  const nodes = [{ name: '1', peerAddress: '127.0.0.1:1' }];
  const made = await restoreCluster({ file, dataDirs, nodes, ruleVersion: STACK_CLUSTER_VERSION });
  const again = TestNodes.of(root, dataDirs, made, stackMachine);
  test.teardown(() => again.end());
  return await again.start(0, { ruleVersion: STACK_CLUSTER_VERSION });
}

/** For each writer, the newest step in each group. */
function stepsIn(cluster: ClusterNode): Promise<number[][]> {
  const stepOf = async (slot: number, key: Uint8Array) => {
    return Number(Buffer.from((await cluster.get(slot, key)) ?? []).toString());
  };
  return Promise.all(
    WRITERS.map(({ key }) => Promise.all(SLOTS_USED.map((slot) => stepOf(slot, key)))),
  );
}

t.test('[BAK-4] under constant writes a backup has no step without those before it', async (t) => {
  const { cluster, saving, writes } = await clusterUnderWrites();
  await cluster.runFor(300);
  const usualMs = Math.round(writes.longestMs);
  const taken: { backup: Buffer; acknowledged: readonly number[] }[] = [];
  const takeBackups = async () => {
    for (let count = 0; count < BACKUPS; count += 1) {
      const acknowledged = [...writes.done];
      const parts = await cluster.call(saving, async (node) =>
        Array.fromAsync(await node.backup()),
      );
      taken.push({ backup: Buffer.concat(parts), acknowledged });
      await cluster.runFor(100);
    }
  };
  await takeBackups();
  const longestMs = Math.round(writes.longestMs);
  const measured = `the slowest write took ${longestMs} ms, and ${usualMs} ms without backups`;
  t.ok(longestMs < 250, measured);
  lagByTurns(cluster, saving);
  await takeBackups();
  t.same(writes.failures, []);
  for (const { backup, acknowledged } of taken) {
    const steps = await stepsIn(await restored(t, backup));
    // A writer's last 17 steps lie in 17 different groups.
    const withGap = steps.filter((each) => Math.max(...each) - Math.min(...each) >= each.length);
    t.same(withGap, []);
    const isCurrent = steps.every((each, at) => Math.max(...each) >= acknowledged[at]!);
    t.ok(isCurrent, 'it has what was acknowledged before it began');
  }
});

t.test('[PEER-14] no write fails if the node hangs while it delays them', async (t) => {
  const { cluster, saving, writes } = await clusterUnderWrites();
  // The process never goes on, so this call never ends.
  saving.loop?.enter(() => void saving.cluster?.backup());
  const isDelayed = () => cluster.machines.every(({ driver }) => driver?.delay.isOn);
  await cluster.runUntil(isDelayed);
  saving.loop?.pause();
  const before = [...writes.done];
  await cluster.runFor(DELAY_MS_MAX + 500);
  t.same(writes.failures, []);
  t.ok(
    writes.done.every((step, at) => step > before[at]! + 1),
    'all writers go on',
  );
});
