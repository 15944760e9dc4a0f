// Runs three nodes with `rockpool node`, each with its own directory.
import { join } from 'node:path';
import { initCluster } from '@rockpool/cluster';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { freeTcpPorts } from '@rockpool/server';
import type { Child } from '../harness/child.ts';
import { LOOPBACK } from './loopback.ts';
import {
  enrolPools,
  type NodeSettings,
  rockpool,
  startNode,
  waitUntilReady,
} from './prepared-node.ts';

const NODES = 3;

/** The combined status of all nodes. */
export interface ClusterStatus {
  /** The sum of the terms of all groups. Each election increases it by at least one. */
  readonly terms: number;
  /** The leaders of all groups, in the order of the groups. */
  readonly leaders: readonly string[];
  readonly commits: number;
  /** The longest delay of the event loop in a node's cluster thread in the last 10 to 20 s. */
  readonly loopLagMs: number;
}

interface StatusLine {
  readonly cluster: {
    readonly loopLagMs: number;
    readonly groups: readonly {
      readonly group: number;
      readonly term: number;
      readonly leader?: string;
      readonly commitIndex: number;
    }[];
  };
}

export class ThreeNodes {
  readonly settings: readonly NodeSettings[];
  readonly #running: Child[] = [];

  private constructor(settings: readonly NodeSettings[]) {
    this.settings = settings;
  }

  /** Resolves when all nodes are ready. */
  static async start(directory: string): Promise<ThreeNodes> {
    const ports = await freeTcpPorts(2 * NODES);
    const nodes = new ThreeNodes(
      Array.from({ length: NODES }, (_, at) => ({
        data: join(directory, `node-${at + 1}`),
        port: ports[2 * at] ?? 0,
        peerPort: ports[2 * at + 1] ?? 0,
      })),
    );
    const { settings } = nodes;
    await initCluster({
      dataDirs: settings.map(({ data }) => data),
      nodes: settings.map(({ peerPort }, at) => {
        return { name: `${at + 1}`, peerAddress: `${LOOPBACK}:${peerPort}` };
      }),
      level: CLUSTER_VERSION,
    });
    await nodes.startStopped();
    return nodes;
  }

  /** Starts the nodes that do not run, and resolves when all are ready. */
  async startStopped(): Promise<void> {
    for (const [at, node] of this.settings.entries()) {
      if (this.#running[at]?.running !== true) this.#running[at] = await startNode(node);
    }
    await Promise.all(this.#running.map((node, at) => waitUntilReady(node, this.ports[at] ?? 0)));
  }

  async kill(at: number): Promise<void> {
    await this.#running[at]?.stop('SIGKILL');
  }

  /** Creates the accounts of this many pools, and writes their keys to the file. */
  async enrol(membersPath: string, pools: number): Promise<void> {
    const [node] = this.settings;
    if (node === undefined) throw new Error('no node was started');
    await enrolPools(node, membersPath, pools);
  }

  get ports(): readonly number[] {
    return this.settings.map(({ port }) => port);
  }

  get pids(): readonly number[] {
    return this.#running.map(({ pid }) => pid);
  }

  async status(): Promise<ClusterStatus> {
    const lines = await Promise.all(
      this.settings.map(async ({ data }): Promise<StatusLine> => {
        return JSON.parse(await rockpool('status', '--json', '--data', data));
      }),
    );
    const groups = lines[0]?.cluster.groups ?? [];
    const newest = groups.map(({ group }) => {
      const views = lines.flatMap(({ cluster }) =>
        cluster.groups.filter((view) => view.group === group),
      );
      return views.reduce((best, view) => (view.term > best.term ? view : best));
    });
    return {
      terms: newest.reduce((sum, { term }) => sum + term, 0),
      leaders: newest.map(({ leader }) => leader ?? 'none'),
      commits: newest.reduce((sum, { commitIndex }) => sum + commitIndex, 0),
      loopLagMs: Math.max(...lines.map(({ cluster }) => cluster.loopLagMs)),
    };
  }

  async stop(): Promise<void> {
    await Promise.all(this.#running.map((node) => node.stop()));
  }
}
