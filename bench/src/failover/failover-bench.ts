/*
 * Measures how long writes fail after the node that leads the most groups was killed, for three of our nodes and for
 * three members of etcd, with etcd's default timeouts and with ours. Also counts unnecessary elections under full load.
 */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import {
  type Bench,
  FAILOVER_DEFAULTS,
  type FailoverOptions,
  type Sample,
} from '../harness/bench.ts';
import { peerVersion } from '../harness/peer-version.ts';
import { withDirectory } from '../harness/with-directory.ts';
import { EtcdCluster } from '../raft/etcd-cluster.ts';
import { percentile } from '../raft/percentile.ts';
import { ETCD, missingForEtcd } from '../raft/requirements.ts';
import { RockpoolCluster } from '../raft/rockpool-cluster.ts';
import { runLoad } from '../raft/run-load.ts';
import type { StoreCluster } from '../raft/store-cluster.ts';
import { joinGapP99Ms } from './join-gap.ts';
import { outageMs } from './outage.ts';

const CLIENTS = 256;
const SECONDS_PER_MINUTE = 60;
/** Our nodes send heartbeats every 100 ms and start an election after 0.5 to 1 s without one. etcd also uses 1 to 2 times its timeout. */
const OUR_TIMEOUTS = ['--heartbeat-interval=100', '--election-timeout=500'];

export const failoverBench: Bench = {
  name: 'failover',
  summary: 'after kill -9 of a leader: time to the next committed write, beside three etcd members',
  missingRequirement: missingForEtcd,
  async contestants() {
    const etcd = `etcd ${await peerVersion(ETCD)}, TLS between members, 3 members`;
    return [
      {
        key: 'ours',
        description:
          'the cluster of rockpool node as shipped, key-value state machine, 3 nodes, 16 shard groups',
        measure: (_, failover = FAILOVER_DEFAULTS) =>
          withDirectory((directory) => measureOurs(directory, failover)),
      },
      {
        key: 'etcd',
        description: `${etcd}, as shipped`,
        measure: (_, { kills } = FAILOVER_DEFAULTS) =>
          withDirectory(async (directory) =>
            measureKills(await EtcdCluster.create(directory), kills),
          ),
      },
      {
        key: 'etcdSameTimeouts',
        description: `${etcd}, ${OUR_TIMEOUTS.join(' ')}`,
        measure: (_, { kills } = FAILOVER_DEFAULTS) =>
          withDirectory(async (directory) =>
            measureKills(await EtcdCluster.create(directory, OUR_TIMEOUTS), kills),
          ),
      },
    ];
  },
  defaultRounds: 1,
  ratios: [
    { key: 'p99', figure: 'p99Ms', peer: 'etcd' },
    { key: 'p99SameTimeouts', figure: 'p99Ms', peer: 'etcdSameTimeouts' },
  ],
};

async function measureOurs(
  directory: string,
  { kills, minutes }: FailoverOptions,
): Promise<Sample> {
  const needlessElections = await countElections(join(directory, 'calm'), minutes);
  const outages = await measureKills(
    await RockpoolCluster.create(join(directory, 'killed')),
    kills,
  );
  return { ...outages, needlessElections, joinGapP99Ms: await joinGapP99Ms(directory, kills) };
}

/** Kills the leader `kills` times, each time after all three processes are ready. */
export async function measureKills(store: StoreCluster, kills: number): Promise<Sample> {
  try {
    const outagesMs: number[] = [];
    for (let kill = 0; kill < kills; kill += 1) {
      await store.start();
      outagesMs.push(await outageMs(store));
    }
    return { p50Ms: percentile(outagesMs, 0.5), p99Ms: percentile(outagesMs, 0.99) };
  } finally {
    await store.kill();
  }
}

/** Counts the elections under full load. No process fails, so each of them is unnecessary. */
async function countElections(directory: string, minutes: number): Promise<number> {
  const cluster = await RockpoolCluster.create(directory);
  try {
    await cluster.start();
    const before = await cluster.terms();
    const targets = await cluster.leaders();
    const seconds = minutes * SECONDS_PER_MINUTE;
    const phase = { name: 'calm', lanes: CLIENTS, targets, seconds };
    const seed = randomBytes(16).toString('hex');
    await runLoad({ seed, pids: cluster.pids, phases: [phase] });
    return (await cluster.terms()) - before;
  } finally {
    await cluster.kill();
  }
}
