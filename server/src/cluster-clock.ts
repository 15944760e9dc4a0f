// The time that a node tells its clients, and by which it judges their proofs. While the clock of its machine is wrong, it
// is the time of the other machines: otherwise its clients would sign expiries that the leaders refuse.

import type { ClusterStatus } from '@rockpool/cluster';

const READ_EVERY_MS = 1_000;
/** Proofs and certificates tolerate smaller changes. */
const JUMP_MIN_MS = 10_000;

type ClockStatus = Pick<ClusterStatus, 'clockAheadMs'>;

interface Watched {
  status(): ClockStatus | Promise<ClockStatus>;
  readonly nodes?: { peers(): readonly unknown[] };
}

export class ClusterClock {
  readonly #cluster: Watched;
  #baseMs = Date.now() - performance.now();

  constructor(cluster: Watched) {
    this.#cluster = cluster;
  }

  /** Monotonic between two readings, so that a jump of the machine's clock counts only if the cluster agrees. */
  readonly nowMs = (): number => Math.ceil(this.#baseMs + performance.now());

  /** Returns a function that stops. `onJump`: the time that clients were told is wrong now. */
  start(onJump: () => void): () => void {
    // If the cluster has failed, onFatal reports the reason.
    const timer = setInterval(() => this.read(onJump).catch(() => {}), READ_EVERY_MS).unref();
    return () => clearInterval(timer);
  }

  async read(onJump: () => void): Promise<void> {
    // A single node has no clock to compare with, and a status each second would be much of its work at rest.
    const isAlone = this.#cluster.nodes?.peers().length === 0;
    const { clockAheadMs = 0 } = isAlone ? {} : await this.#cluster.status();
    const beforeMs = this.#baseMs;
    this.#baseMs = Date.now() - clockAheadMs - performance.now();
    if (Math.abs(this.#baseMs - beforeMs) > JUMP_MIN_MS) onJump();
  }
}
