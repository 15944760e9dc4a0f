// Backups of one node while the two others write to all groups all the time, with real stores and TLS.

import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import type { ClusterNode } from '../src/node/cluster-node.ts';
import { restoreCluster } from '../src/node/restore-cluster.ts';
import { META, SLOTS } from '../src/ports.ts';
import { counterMachine } from '../testing/counter-machine.ts';
import { TestNodes } from '../testing/test-nodes.ts';

const SHARDS = 4;
const SLOTS_USED = [META, ...Array.from({ length: SHARDS }, (_, at) => (at * SLOTS) / SHARDS)];
const WRITERS = 60;
const BACKUPS = 6;
const PATIENT = { timeoutMs: 20_000 };

/**
 * Each writer goes round all groups, and counts a step in one only after the step before is committed. So does a
 * join: from the user's shard to the pool's, through the outbox to the user's, and back to settle the outbox.
 */
const writers = Array.from({ length: WRITERS }, (_, at) => {
  const slots = at % 2 === 0 ? SLOTS_USED : SLOTS_USED.toReversed();
  const first = at % slots.length;
  return {
    key: Buffer.from(`writer ${at}`),
    round: [...slots.slice(first), ...slots.slice(0, first)],
  };
});

async function restored(test: Test, backup: Buffer): Promise<ClusterNode> {
  const root = await mkdtemp(join(tmpdir(), 'rockpool-backup-'));
  const [file, dataDirs] = [join(root, 'backup'), [join(root, '1')]];
  await writeFile(file, backup);
  const nodes = [{ name: '1', peerAddress: '127.0.0.1:1' }];
  const made = await restoreCluster({ file, dataDirs, nodes });
  const again = TestNodes.of(root, dataDirs, made, counterMachine);
  test.teardown(() => again.end());
  return await again.start(0);
}

/** For each writer, the counts in the order of its round. */
function countsIn(cluster: ClusterNode): Promise<number[][]> {
  const countOf = async (slot: number, key: Uint8Array) => {
    const value = await cluster.get(slot, key);
    return value === undefined ? 0 : Buffer.from(value).readUInt32BE();
  };
  return Promise.all(
    writers.map(({ key, round }) => Promise.all(round.map((slot) => countOf(slot, key)))),
  );
}

function lacksEarlierStep(counts: readonly number[]): boolean {
  const [first = 0] = counts;
  return counts.some((count, at) => count > (counts[at - 1] ?? first) || count < first - 1);
}

const sumOf = (counts: readonly number[]) => counts.reduce((sum, count) => sum + count, 0);

t.test('[BAK-4] under constant writes a backup has no step without those before it', async (t) => {
  const nodes = await TestNodes.init(counterMachine, 3, SHARDS);
  t.teardown(() => nodes.end());
  const [saving, ...others] = await nodes.startAll();
  let [steps, isOver] = [0, false];
  let stepped = () => {};
  const writing = Promise.all(
    writers.map(async ({ key, round }, at) => {
      for (let step = 0; !isOver; step += 1) {
        await others[(at + step) % 2]!.submit(round[step % round.length]!, key, PATIENT);
        steps += 1;
        stepped();
      }
    }),
  );
  const taken: { backup: Buffer; stepsBefore: number }[] = [];
  const saveAll = async () => {
    while (taken.length < BACKUPS) {
      const stepsBefore = steps + 3 * WRITERS;
      await new Promise<void>((resolve) => {
        stepped = () => steps >= stepsBefore && resolve();
      });
      const backup = Buffer.concat(await Array.fromAsync(await saving!.backup()));
      taken.push({ backup, stepsBefore });
    }
  };
  const saved = saveAll().finally(() => {
    isOver = true;
  });
  await Promise.all([writing, saved]);
  await Promise.all(SLOTS_USED.map((slot) => saving!.barrier(slot, PATIENT)));
  t.equal(sumOf((await countsIn(saving!)).flat()), steps, 'each delayed write took effect once');
  for (const { backup, stepsBefore } of taken) {
    const counts = await countsIn(await restored(t, backup));
    t.same(counts.filter(lacksEarlierStep), []);
    t.ok(sumOf(counts.flat()) >= stepsBefore, 'it has what was acknowledged before it began');
  }
});
