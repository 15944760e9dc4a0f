// A cluster that begins with one node and grows by tokens. Its data can be saved, so that each measurement starts from the same state.
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClusterStatus, initCluster } from '@rockpool/cluster';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { freeTcpPort } from '@rockpool/server';
import type { Child } from '../harness/child.ts';
import { type NodeSettings, rockpool, startNode, waitUntilReady } from '../signal/prepared-node.ts';

/** Nodes move votes once a second, and leaders after four such checks. */
const SETTLED_MS = 6_000;
const SETTLE_CHECKS_MAX = 40;

type Settings = Required<NodeSettings>;
export type RunningNode = Settings & { readonly pid: number };

export class GrowingCluster {
  readonly #directory: string;
  readonly #settings: Settings[] = [];
  readonly #running: Child[] = [];

  constructor(directory: string) {
    this.#directory = directory;
  }

  get nodes(): readonly RunningNode[] {
    return this.#running.map(({ pid }, at) => ({ ...this.#node(at), pid }));
  }

  /** Resolves to the first node when it is ready. */
  async found(): Promise<Settings> {
    const first = await this.#newSettings();
    const nodes = [{ name: '1', peerAddress: peerAddressOf(first) }];
    await initCluster({ dataDirs: [first.data], nodes, level: CLUSTER_VERSION });
    await this.#start(1);
    return first;
  }

  /** Adds nodes up to this size, and saves the data of all. The cluster runs before, and is stopped afterwards. */
  async growAndSave(size: number): Promise<void> {
    while (this.#settings.length < size) {
      const node = await this.#newSettings();
      const printed = await rockpool('token', '--print', '--data', this.#node(0).data);
      const token = /^[\w-]{60,}$/m.exec(printed)?.[0];
      if (token === undefined) throw new Error(`no token: ${printed}`);
      await rockpool('join', token, '--peer-address', peerAddressOf(node), '--data', node.data);
      await this.#start(this.#settings.length);
    }
    await this.settle();
    await this.stop();
    await cp(this.#live, this.#saved(size), { recursive: true, filter: isData });
  }

  /** Starts the cluster as it was saved with this size. */
  async startSaved(size: number): Promise<void> {
    await rm(this.#live, { recursive: true });
    await cp(this.#saved(size), this.#live, { recursive: true });
    await this.#start(size);
  }

  /** Resolves when all nodes are in all groups, and neither votes nor leaders move any more. */
  async settle(): Promise<void> {
    let before = '';
    for (let check = 0; check < SETTLE_CHECKS_MAX; check += 1) {
      const groups = await this.#groups();
      const now = JSON.stringify(groups.map(({ leader, members }) => [leader, members]));
      const isWhole = groups.every(({ members: { voters, learners } }) => {
        return voters.length + learners.length === this.#running.length;
      });
      if (isWhole && now === before) return;
      before = now;
      await sleep(SETTLED_MS);
    }
    throw new Error('the votes and leaders of the cluster keep moving');
  }

  async stop(): Promise<void> {
    await Promise.all(this.#running.splice(0).map((node) => node.stop('SIGKILL')));
  }

  async #groups(): Promise<ClusterStatus['groups']> {
    const line = await rockpool('status', '--json', '--data', this.#node(0).data);
    const { cluster }: { cluster: ClusterStatus } = JSON.parse(line);
    return cluster.groups;
  }

  async #start(size: number): Promise<void> {
    while (this.#running.length < size)
      this.#running.push(await startNode(this.#node(this.#running.length)));
    await Promise.all(this.#running.map((node, at) => waitUntilReady(node, this.#node(at).port)));
  }

  async #newSettings(): Promise<Settings> {
    const number = this.#settings.length + 1;
    const settings = {
      data: join(this.#live, `${number}`),
      port: await freeTcpPort(),
      peerHost: `127.0.0.${number}`,
      peerPort: await freeTcpPort(),
      metricsPort: await freeTcpPort(),
    };
    this.#settings.push(settings);
    return settings;
  }

  #node(at: number): Settings {
    const settings = this.#settings[at];
    if (settings === undefined) throw new Error(`there is no node ${at + 1}`);
    return settings;
  }

  get #live(): string {
    return join(this.#directory, 'live');
  }

  #saved(size: number): string {
    return join(this.#directory, `saved-${size}`);
  }
}

function peerAddressOf({ peerHost, peerPort }: Settings): string {
  return `${peerHost}:${peerPort}`;
}

/** A node makes its control socket and its reserve of disk space anew. */
function isData(path: string): boolean {
  return !/\/(control\.sock|ballast)$/.test(path);
}
