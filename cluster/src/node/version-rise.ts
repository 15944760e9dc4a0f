// Decides when the cluster version may rise to the newest that this node knows [STO-11]. The application asks for the
// rise, because it writes a backup first. Every node does so: the first one raises the version, and the commands of the
// others change nothing.

import type { Submissions } from '../driver/submissions.ts';
import type { Machine, Transport } from '../machine.ts';
import type { MemberNode } from '../meta/meta-records.ts';
import type { MetaState } from '../meta/meta-state.ts';
import { META_GROUP } from '../meta/slot-groups.ts';
import { NodeError } from '../node-error.ts';
import { type ClusterVersionStatus, META } from '../ports.ts';

/** Longer than a restart takes, so that the rise does not stop an old node that is about to return. */
export const CLUSTER_VERSION_AWAY_MS = 10 * 60_000;
const COMMAND_MS = 5_000;
/** Only the rule version of this command matters: a program that does not know it stops there. */
const EMPTY_COMMAND = new Uint8Array(0);

export interface VersionRiseDeps {
  readonly self: string;
  /** The newest cluster version that this node knows. */
  readonly newest: number;
  readonly awayMs: number;
  readonly meta: MetaState;
  /** The voters of the meta group. */
  voters(): readonly string[];
  readonly submissions: Submissions;
  readonly transport: Pick<Transport, 'isConnected'>;
  readonly clock: Pick<Machine['clock'], 'nowMs' | 'monotonicMs'>;
}

export class VersionRise {
  readonly #deps: VersionRiseDeps;
  readonly #startMs: number;
  /** The newest cluster version that each node knows, if it was connected since the start. */
  readonly #levels = new Map<string, number>();
  /** When each node last connected or went away, on the monotonic clock. */
  readonly #changedMs = new Map<string, number>();

  constructor(deps: VersionRiseDeps) {
    this.#deps = deps;
    this.#startMs = deps.clock.monotonicMs();
  }

  heard(nodeId: string, clusterVersion: number): void {
    this.#levels.set(nodeId, clusterVersion);
  }

  connectionChanged(nodeId: string): void {
    this.#changedMs.set(nodeId, this.#deps.clock.monotonicMs());
  }

  clusterVersionOf(nodeId: string): number | undefined {
    return this.#levels.get(nodeId);
  }

  get status(): ClusterVersionStatus {
    const { meta, newest, clock } = this.#deps;
    const status = { cluster: meta.clusterVersion, newest, isHeld: false } as const;
    const leftMs = meta.clusterVersion < newest ? this.#leftMs() : Number.POSITIVE_INFINITY;
    if (leftMs === Number.POSITIVE_INFINITY) return status;
    return { ...status, risesAtMs: clock.nowMs() + leftMs };
  }

  /** Rejects with LEVEL_NOT_SHARED, which names the nodes that prevent the rise. */
  async raise(): Promise<void> {
    const { meta, newest, submissions, transport } = this.#deps;
    if (meta.clusterVersion >= newest) return;
    if (this.#leftMs() > 0) {
      const reasons = this.#notReady().map(({ id, name }) => {
        return `Node ${name} ${transport.isConnected(id) ? 'runs an older version' : 'is not connected'}.`;
      });
      throw new NodeError('LEVEL_NOT_SHARED', reasons.join(' '));
    }
    await submissions.submit(META_GROUP, META, EMPTY_COMMAND, COMMAND_MS, newest);
  }

  /** Infinite if waiting alone does not help. */
  #leftMs(): number {
    const { transport, clock, awayMs } = this.#deps;
    const notReady = this.#notReady().map(({ id }) => id);
    if (notReady.length === 0) return 0;
    const voters = this.#deps.voters();
    const isMajorityReady = voters.filter((id) => notReady.includes(id)).length < voters.length / 2;
    if (!isMajorityReady || notReady.some((id) => transport.isConnected(id))) {
      return Number.POSITIVE_INFINITY;
    }
    const lastSeenMs = Math.max(...notReady.map((id) => this.#changedMs.get(id) ?? this.#startMs));
    return Math.max(0, lastSeenMs + awayMs - clock.monotonicMs());
  }

  /** The other nodes that are away or older. */
  #notReady(): readonly MemberNode[] {
    const { meta, self, newest, transport } = this.#deps;
    const isReady = (id: string) =>
      transport.isConnected(id) && (this.clusterVersionOf(id) ?? 0) >= newest;
    const nodes = meta.nodes.filter(({ id }) => id !== self && !isReady(id));
    return nodes.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  }
}
