// Runs a chaos test: clients use a cluster while faults are injected. Afterwards all faults are undone, every replica is
// read, and the history is checked for linearizability.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkHistory, KvNodeClient, Random } from '@rockpool/cluster/testing';
import { ChaosCluster } from './chaos-cluster.ts';
import { Clients, SLOTS } from './clients.ts';
import { type Fault, Nemesis } from './nemesis.ts';
import type { TestNetwork } from './test-network.ts';

const MINUTE_MS = 60_000;
const LEADER_POLL_MS = 250;
const LAST_READ_TRIES_MAX = 40;

export interface ChaosOptions {
  readonly network: TestNetwork;
  readonly size: 3 | 5;
  readonly faults: Readonly<Record<string, Fault>>;
  readonly minutes: number;
  readonly seed: number;
  readonly report: (line: string) => void;
}

/** Rejects after a violation and keeps histories and logs. Otherwise deletes all files. Removes the network in both cases. */
export async function runChaos(options: ChaosOptions): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-chaos-'));
  const cluster = await ChaosCluster.make(directory, options.network, options.size);
  const run = new Run(cluster, options);
  const interrupted = (): void => run.stop();
  process.once('SIGINT', interrupted).once('SIGTERM', interrupted);
  try {
    await run.execute();
  } catch (error) {
    await run.keepEvidence();
    options.report(`histories, faults and the nodes' logs: ${directory}`);
    throw error;
  } finally {
    process.off('SIGINT', interrupted).off('SIGTERM', interrupted);
    await cluster.end();
  }
  await rm(directory, { recursive: true, force: true });
}

class Run {
  readonly #cluster: ChaosCluster;
  readonly #options: ChaosOptions;
  readonly #clients: Clients;
  readonly #nemesis: Nemesis;
  readonly #faults: { readonly atMs: number; readonly what: string }[] = [];
  /** Each leader, as `slot term node`. */
  readonly #leaders = new Set<string>();
  readonly #groups = new Set<number>();
  readonly #end = new AbortController();

  constructor(cluster: ChaosCluster, options: ChaosOptions) {
    const random = new Random(options.seed);
    this.#cluster = cluster;
    this.#options = options;
    this.#clients = new Clients(cluster, random.fork('clients'));
    this.#nemesis = new Nemesis(options.faults, cluster, random.fork('nemesis'), {
      note: (what) => this.#faults.push({ atMs: performance.now(), what }),
      requireService: (nodes) => this.#clients.requireService(nodes),
    });
  }

  stop(): void {
    this.#end.abort();
  }

  async execute(): Promise<void> {
    const { minutes, seed, report } = this.#options;
    const { signal } = this.#end;
    report(`  seed ${seed}, ${minutes} minutes`);
    const everyMinute = setInterval(() => report(`  ${this.#counts()}`), MINUTE_MS);
    const leaderPoll = setInterval(() => void this.#recordLeaders(), LEADER_POLL_MS);
    const timer = setTimeout(() => this.stop(), minutes * MINUTE_MS);
    try {
      const parts = [this.#clients.work(signal), this.#nemesis.injectFaults(signal)];
      await Promise.all(parts).finally(() => this.stop());
    } finally {
      clearTimeout(timer);
      clearInterval(leaderPoll);
      clearInterval(everyMinute);
    }
    await this.#cluster.waitUntilReady();
    await this.#readEverywhere();
    await this.#checkHistory();
    report(`  ${this.#counts()}`);
  }

  async keepEvidence(): Promise<void> {
    const { directory } = this.#cluster;
    const lines = this.#clients.history.map((operation) => JSON.stringify(operation));
    const faults = this.#faults.map(({ atMs, what }) => `${atMs.toFixed(1)} ${what}`);
    await writeFile(join(directory, 'history.jsonl'), `${lines.join('\n')}\n`);
    await writeFile(join(directory, 'faults.txt'), `${faults.join('\n')}\n`);
  }

  #counts(): string {
    const { answered, refused, unknown, longestGap } = this.#clients;
    const meanwhile = this.#faults
      .filter(({ atMs }) => atMs >= longestGap.fromMs && atMs <= longestGap.toMs)
      .map(({ what }) => what);
    const gapSeconds = ((longestGap.toMs - longestGap.fromMs) / 1000).toFixed(1);
    const faults = [...this.#nemesis.counts].map(([name, count]) => `${name} ${count}`).join(', ');
    return [
      `${answered} operations, ${unknown} unknown, ${refused} refused`,
      `faults: ${faults}`,
      `${this.#leaders.size} leaders of ${this.#groups.size} groups`,
      `longest time without a commit ${gapSeconds} s (${meanwhile.join(', ')})`,
    ].join('; ');
  }

  async #recordLeaders(): Promise<void> {
    for (const node of this.#cluster.nodes) {
      // Skip nodes that are down.
      const state = await this.#cluster.stateOf(node).catch(() => undefined);
      for (const { slot, leads, term } of state?.groups ?? []) {
        this.#groups.add(slot);
        if (leads) this.#leaders.add(`${slot} ${term} ${node}`);
      }
    }
  }

  /** Reads every hot key at every node and records it, and checks that every replica has all acknowledged rows. */
  async #readEverywhere(): Promise<void> {
    for (const node of this.#cluster.nodes) {
      for (const slot of SLOTS) {
        const client = await KvNodeClient.open(this.#cluster.socketOf(node), slot);
        await this.#readCurrent(node, slot);
        const rows = await allRows(client);
        client.close();
        const missing = this.#clients.kept.filter(
          (row) => row.slot === slot && rows.get(row.key) !== row.value,
        );
        if (missing.length > 0) {
          const names = missing.map(({ key }) => key).slice(0, 10);
          throw new Error(`node ${node + 1} lost acknowledged rows: ${names.join(', ')}`);
        }
      }
    }
  }

  async #readCurrent(node: number, slot: number): Promise<void> {
    for (const key of this.#clients.keysOf(slot)) {
      for (let tries = 0; ; tries += 1) {
        const read = await this.#clients.call(node, slot, key, { kind: 'read' });
        if (read?.outcome !== undefined) break;
        if (tries === LAST_READ_TRIES_MAX) throw new Error(`node ${node + 1} does not read ${key}`);
      }
    }
  }

  async #checkHistory(): Promise<void> {
    if (this.#cluster.unexpectedExits.length > 0) {
      throw new Error(this.#cluster.unexpectedExits.join('; '));
    }
    const result = checkHistory(this.#clients.history);
    if (result.verdict === 'linearizable') return;
    const operation =
      result.verdict === 'violated' ? ` at ${JSON.stringify(result.operation)}` : '';
    throw new Error(`the history of ${result.key} is ${result.verdict}${operation}`);
  }
}

async function allRows(client: KvNodeClient): Promise<ReadonlyMap<string, string>> {
  const rows = new Map<string, string>();
  for (let after: Buffer | undefined; ; ) {
    const page = await client.page(after);
    for (const { key, value } of page) rows.set(key.toString(), value.toString());
    after = page.at(-1)?.key;
    if (after === undefined) return rows;
  }
}
