/*
 * Measures how three nodes with default settings handle ten thousand sockets that connect and authenticate at once,
 * twice. In `reconnect` other people create accounts meanwhile. In `join` nothing else costs CPU time, and each client
 * also learns who is online. Both fail if there is an election in that time.
 */
import { join } from 'node:path';
import type { Bench, Sample } from '../harness/bench.ts';
import type { Child } from '../harness/child.ts';
import { totalCpuSeconds } from '../harness/process-cpu.ts';
import { waitUntilIdle } from '../harness/settled-memory.ts';
import { withDirectory } from '../harness/with-directory.ts';
import { DEVICES_PER_POOL } from '../signal/load-shape.ts';
import { type ClusterStatus, ThreeNodes } from '../signal/three-nodes.ts';
import { arrive, startCrowd } from './crowd.ts';

const SOCKETS = 10_000;
/** The pools whose devices are used. Each device opens several sockets. */
const POOLS = { reconnect: 2, join: 64 };

export const reconnectBench: Bench = {
  name: 'reconnect',
  summary: 'ten thousand sockets connect and reconnect at once, without causing an election',
  async missingRequirement() {
    return process.platform === 'linux' ? undefined : 'it needs all of 127.0.0.0/8';
  },
  async contestants() {
    const description = 'three nodes as shipped, production settings, while people enrol';
    return [{ key: 'ours', description, measure: measureReconnects }];
  },
  defaultRounds: 1,
  ratios: [],
};

export const joinBench: Bench = {
  ...reconnectBench,
  name: 'join',
  summary: 'CPU for each of ten thousand clients that connect, authenticate and see who is online',
  async contestants() {
    const description = 'three nodes as shipped, production settings';
    return [{ key: 'ours', description, measure: () => measureJoins(SOCKETS, POOLS.join) }];
  },
  failure: ({ retries, elections }) =>
    retries?.max === 0 && elections?.max === 0 ? undefined : 'there were retries or elections',
};

function measureReconnects(): Promise<Sample> {
  return withCrowd(POOLS.reconnect, false, async (nodes, crowd, directory) => {
    const before = await nodes.status();
    const newAccounts = new NewAccounts(nodes, directory);
    const come = await arrive(crowd, SOCKETS);
    await crowd.call('cut');
    const back = await arrive(crowd, SOCKETS);
    await newAccounts.stop();
    const retries = come.retries + back.retries;
    const report = { secondsToCome: come.seconds, secondsToReturn: back.seconds, retries };
    return sampleOf(report, before, await nodes.status());
  });
}

export function measureJoins(sockets: number, pools: number): Promise<Sample> {
  return withCrowd(pools, true, async (nodes, crowd) => {
    const before = await nodes.status();
    const come = await arrive(crowd, sockets);
    await crowd.call('cut');
    await Promise.all(nodes.pids.map(waitUntilIdle));
    const cpuBefore = totalCpuSeconds(nodes.pids);
    const back = await arrive(crowd, sockets);
    await crowd.call('untilAllSee', `${DEVICES_PER_POOL}`);
    const cpuMsPerClient = (1000 * (totalCpuSeconds(nodes.pids) - cpuBefore)) / sockets;
    const elections = (await nodes.status()).terms - before.terms;
    return { cpuMsPerClient, ...back, retries: come.retries + back.retries, elections };
  });
}

function withCrowd(
  pools: number,
  watches: boolean,
  measure: (nodes: ThreeNodes, crowd: Child, directory: string) => Promise<Sample>,
): Promise<Sample> {
  return withDirectory(async (directory) => {
    const nodes = await ThreeNodes.start(directory);
    try {
      const membersPath = join(directory, 'members.json');
      await nodes.enrol(membersPath, pools);
      const crowd = await startCrowd({ membersPath, ports: nodes.ports, watches });
      return await measure(nodes, crowd, directory).finally(() => crowd.stop());
    } finally {
      await nodes.stop();
    }
  });
}

/** Throws if there was an election or nothing was committed. */
export function sampleOf(report: Sample, before: ClusterStatus, after: ClusterStatus): Sample {
  const elections = after.terms - before.terms;
  const isSame = before.leaders.every((leader, at) => leader === after.leaders[at]);
  if (elections > 0 || !isSame) {
    throw new Error(`there were ${elections} elections: ${JSON.stringify(report)}`);
  }
  const commits = after.commits - before.commits;
  if (commits === 0) throw new Error('nothing was committed while the sockets connected');
  return { ...report, elections, commits, loopLagMs: after.loopLagMs };
}

/** Creates accounts and pools until stop() is called. */
class NewAccounts {
  readonly #ended: Promise<void>;
  #isStopped = false;

  constructor(nodes: ThreeNodes, directory: string) {
    this.#ended = this.#enrol(nodes, join(directory, 'new-accounts.json'));
    // stop() returns this promise, so a rejection before that is not unhandled.
    this.#ended.catch(() => {});
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#ended;
  }

  async #enrol(nodes: ThreeNodes, path: string): Promise<void> {
    while (!this.#isStopped) await nodes.enrol(path, 1);
  }
}
