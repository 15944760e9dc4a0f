/*
 * Measures replicated writes of three of our nodes, with a key-value state machine, and of three members of etcd. A
 * separate process sends the load to the leader. Then all three nodes are killed and restarted, and every acknowledged
 * write is read back from each of them.
 */
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Bench, Contestant, RatioSpec, Sample } from '../harness/bench.ts';
import { peerVersion } from '../harness/peer-version.ts';
import { EtcdCluster } from './etcd-cluster.ts';
import type { Phase, PhaseReport } from './load-plan.ts';
import { openClient } from './open-client.ts';
import { countMissing } from './read-back.ts';
import { ETCD, missingForEtcd } from './requirements.ts';
import { RockpoolCluster } from './rockpool-cluster.ts';
import { runLoad } from './run-load.ts';
import type { StoreCluster, Target } from './store-cluster.ts';
import type { Acknowledged } from './write-plan.ts';

const CLIENTS = [1, 64, 256] as const;
const CLIENTS_SHARDED = 256;
/** Enough for most of the just-in-time compilation, which does not matter for a server that runs for weeks. */
const WARM_UP_SECONDS_MAX = 10;
/** A replica may learn of the last committed writes only after its restart. */
const CATCH_UP_TRIES_MAX = 20;
const CATCH_UP_TRY_MS = 500;

export const raftBench: Bench = {
  name: 'raft',
  summary: 'replicated writes of three nodes: rate, CPU and latency, beside three etcd members',
  missingRequirement: missingForEtcd,
  async contestants() {
    const ours = 'the cluster of rockpool node as shipped, key-value state machine, 3 nodes';
    const etcd = `etcd ${await peerVersion(ETCD)} as shipped, TLS between members, 3 members`;
    return [
      contestant('ours', ours, (directory) => RockpoolCluster.create(directory)),
      contestant('etcd', etcd, (directory) => EtcdCluster.create(directory)),
    ];
  },
  // In a few seconds, one compaction or snapshot decides the result.
  defaultSeconds: 15,
  ratios: [
    ...CLIENTS.map((clients) => ratio(`writesPerSecond.${clients}`)),
    ...CLIENTS.filter((clients) => clients > 1).map((clients) => ratio(`cpuPerWrite.${clients}`)),
    { ...ratio('p50Ms.1'), key: 'p50At1' },
  ],
};

function ratio(figure: string): RatioSpec {
  return { key: figure, figure, peer: 'etcd' };
}

type CreateStore = (directory: string) => Promise<StoreCluster>;

function contestant(key: string, description: string, create: CreateStore): Contestant {
  return {
    key,
    description,
    measure: (seconds) => measureStore(create, { seconds, clients: CLIENTS }),
  };
}

export interface MeasureOptions {
  /** The duration of each measurement. */
  readonly seconds: number;
  readonly clients: readonly number[];
}

/** Creates a store in a temporary directory, measures it under load, restarts it and verifies its content. */
export async function measureStore(create: CreateStore, options: MeasureOptions): Promise<Sample> {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
  try {
    const store = await create(directory);
    try {
      return await loadAndVerify(store, options);
    } finally {
      await store.kill();
    }
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function loadAndVerify(store: StoreCluster, options: MeasureOptions): Promise<Sample> {
  const seed = randomBytes(16).toString('hex');
  await store.start();
  const leaders = await store.leaders();
  const phases = phasesOf(leaders, options);
  const { phases: reports, acknowledged } = await runLoad({ seed, pids: store.pids, phases });
  await store.kill();
  await store.start();
  await verifyReplicas(store, leaders, seed, acknowledged);
  return sampleOf(reports);
}

function phasesOf(
  leaders: readonly Target[],
  { seconds, clients }: MeasureOptions,
): readonly Phase[] {
  // Only the last phase writes to more than one group.
  const targets = leaders.slice(0, 1);
  const phases = clients.map((lanes) => ({ name: `${lanes}`, lanes, targets, seconds }));
  const warmUpSeconds = Math.min(4 * seconds, WARM_UP_SECONDS_MAX);
  const warmUp = { name: 'warmup', lanes: 64, targets, seconds: warmUpSeconds };
  if (leaders.length === 1) return [warmUp, ...phases];
  const sharded = { name: 'sharded', lanes: CLIENTS_SHARDED, targets: leaders, seconds };
  return [warmUp, ...phases, sharded];
}

async function verifyReplicas(
  store: StoreCluster,
  targets: readonly Target[],
  seed: string,
  acknowledged: Acknowledged,
): Promise<void> {
  const byTarget = targets.map((target) => store.replicas(target));
  const replicas = byTarget[0]?.map((_, at) => byTarget.flatMap((targets) => targets[at] ?? []));
  for (const [at, groups] of (replicas ?? []).entries()) {
    const clients = await Promise.all(groups.map(openClient));
    let missing = await countMissing(clients, seed, acknowledged);
    for (let tries = 0; missing > 0 && tries < CATCH_UP_TRIES_MAX; tries += 1) {
      await sleep(CATCH_UP_TRY_MS);
      missing = await countMissing(clients, seed, acknowledged);
    }
    for (const client of clients) client.close();
    if (missing > 0) throw new Error(`replica ${at + 1} lost ${missing} acknowledged writes`);
  }
}

/** CPU times are in microseconds. Those of the servers are the sum of all three. */
function sampleOf(reports: Readonly<Record<string, PhaseReport>>): Sample {
  const figures: Record<string, number> = {};
  for (const [name, report] of Object.entries(reports)) {
    const { writes, elapsedSeconds, cpuSeconds, loadCpuSeconds, p50Ms, p99Ms } = report;
    const rate = writes / elapsedSeconds;
    const cpuPerWrite = (cpuSeconds * 1_000_000) / writes;
    if (name === 'sharded') {
      figures['sharded.writesPerSecond'] = rate;
      figures['sharded.cpuPerWrite'] = cpuPerWrite;
    } else if (name !== 'warmup') {
      figures[`writesPerSecond.${name}`] = rate;
      figures[`cpuPerWrite.${name}`] = cpuPerWrite;
      figures[`loadCpuPerWrite.${name}`] = (loadCpuSeconds * 1_000_000) / writes;
      figures[`p50Ms.${name}`] = p50Ms;
      figures[`p99Ms.${name}`] = p99Ms;
    }
  }
  figures['retries'] = Object.values(reports).reduce((sum, { retries }) => sum + retries, 0);
  return figures;
}
