// Collects status reports from the other nodes, and answers their requests for this node's report.

import { randomBytes } from 'node:crypto';
import type { Cluster, PeerState } from '@rockpool/cluster';
import { CLUSTER_VERSION, equalBytes } from '@rockpool/protocol';
import { encodeNodeMessage, type ReportMessage } from '../node-messages/node-messages.ts';

const REPORT_TIMEOUT_MS = 3_000;

type Received = Extract<ReportMessage, { type: 'report' }>;
export type NodeReport = Omit<Received, 'v' | 'type' | 'id'>;
/** The map's keys are node ids. */
export type Reports = ReadonlyMap<string, NodeReport>;
type Nodes = Pick<Cluster['nodes'], 'send'>;

export interface ReportLog {
  warn(fields: object, message: string): void;
}

export class NodeReports {
  readonly #nodes: Nodes;
  readonly #own: () => Promise<NodeReport>;
  readonly #log: ReportLog;
  #round: Promise<Reports> | undefined;
  #onReport: ((node: string, report: Received) => void) | undefined;

  constructor(nodes: Nodes, own: () => Promise<NodeReport>, log: ReportLog) {
    this.#nodes = nodes;
    this.#own = own;
    this.#log = log;
  }

  /** Resolves to the reports that arrive in time. Concurrent callers share one round of requests. */
  collect(peers: readonly PeerState[]): Promise<Reports> {
    this.#round ??= this.#ask(peers).finally(() => {
      this.#round = undefined;
      this.#onReport = undefined;
    });
    return this.#round;
  }

  readonly receive = (node: string, message: ReportMessage): void => {
    if (message.type === 'report') this.#onReport?.(node, message);
    else void this.#answer(node, message.id);
  };

  async #answer(node: string, id: Uint8Array): Promise<void> {
    try {
      const own = await this.#own();
      this.#nodes.send(node, encodeNodeMessage({ v: 1, type: 'report', id, ...own }));
    } catch (error) {
      this.#log.warn({ err: error }, 'could not report to another node');
    }
  }

  async #ask(peers: readonly PeerState[]): Promise<Reports> {
    const id = new Uint8Array(randomBytes(16));
    const question = encodeNodeMessage({ v: 1, type: 'askReport', id, level: CLUSTER_VERSION });
    const asked = peers.filter(({ node }) => this.#nodes.send(node.id, question));
    const reports = new Map<string, NodeReport>();
    if (asked.length === 0) return reports;
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, REPORT_TIMEOUT_MS).unref();
    this.#onReport = (node, report) => {
      if (equalBytes(report.id, id)) reports.set(node, report);
      if (reports.size === asked.length) resolve();
    };
    await promise;
    clearTimeout(timer);
    return reports;
  }
}
