/*
 * Measures how three nodes with default settings handle ten thousand sockets that connect and authenticate at once,
 * twice, while other people create accounts. The bench fails if there is an election in that time.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Bench, Sample } from '../harness/bench.ts';
import { Child } from '../harness/child.ts';
import { enrolPools } from '../signal/prepared-node.ts';
import { type ClusterStatus, ThreeNodes } from '../signal/three-nodes.ts';
import type { FloodOptions, FloodReport } from './flood-options.ts';

const SOCKETS = 10_000;
/** The pools whose devices are used. Each device opens several sockets. */
const POOLS = 2;
/** It takes half a minute on an idle machine. */
const FLOOD_MAX_MS = 600_000;
const FLOOD = join(import.meta.dirname, 'flood-main.ts');

export const reconnectBench: Bench = {
  name: 'reconnect',
  summary: 'ten thousand sockets connect and reconnect at once, without causing an election',
  async missingRequirement() {
    return process.platform === 'linux' ? undefined : 'it needs all of 127.0.0.0/8';
  },
  async contestants() {
    const description = 'three nodes as shipped, production settings, while people enrol';
    return [{ key: 'ours', description, measure }];
  },
  defaultRounds: 1,
  ratios: [],
};

async function measure(): Promise<Sample> {
  const { report, before, after } = await measureReconnects(SOCKETS, POOLS);
  return sampleOf(report, before, after);
}

interface Reconnects {
  readonly report: FloodReport;
  readonly before: ClusterStatus;
  readonly after: ClusterStatus;
}

async function measureReconnects(sockets: number, pools: number): Promise<Reconnects> {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
  try {
    const nodes = await ThreeNodes.start(directory);
    try {
      const membersPath = join(directory, 'members.json');
      const [node] = nodes.settings;
      if (node === undefined) throw new Error('no node was started');
      await enrolPools(node, membersPath, pools);
      const before = await nodes.status();
      const ports = nodes.settings.map(({ port }) => port);
      const newAccounts = new NewAccounts(node, directory);
      const report = await flood({ membersPath, ports, sockets });
      await newAccounts.stop();
      return { report, before, after: await nodes.status() };
    } finally {
      await nodes.stop();
    }
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Throws if there was an election or nothing was committed. */
export function sampleOf(report: FloodReport, before: ClusterStatus, after: ClusterStatus): Sample {
  const elections = after.terms - before.terms;
  const isSame = before.leaders.every((leader, at) => leader === after.leaders[at]);
  if (elections > 0 || !isSame) {
    throw new Error(`there were ${elections} elections: ${JSON.stringify(report)}`);
  }
  const commits = after.commits - before.commits;
  if (commits === 0) throw new Error('nothing was committed while the sockets connected');
  return { ...report, elections, commits, loopLagMs: after.loopLagMs };
}

async function flood(order: FloodOptions): Promise<FloodReport> {
  const args = [FLOOD, JSON.stringify(order)];
  const child = await Child.start({ command: process.execPath, args });
  return JSON.parse(await child.finished(FLOOD_MAX_MS));
}

/** Creates accounts and pools until stop() is called. */
class NewAccounts {
  readonly #ended: Promise<void>;
  #isStopped = false;

  constructor(node: { readonly data: string; readonly port: number }, directory: string) {
    this.#ended = this.#enrol(node, join(directory, 'new-accounts.json'));
    // stop() returns this promise, so a rejection before that is not unhandled.
    this.#ended.catch(() => {});
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#ended;
  }

  async #enrol(
    node: { readonly data: string; readonly port: number },
    path: string,
  ): Promise<void> {
    while (!this.#isStopped) await enrolPools(node, path, 1);
  }
}
