// Provides the time that a node tells its clients and uses to check their proofs. While the node's machine has a wrong
// clock, the node uses the time of the other machines; otherwise its clients would sign expiries that the leaders
// refuse.

import type { ClusterStatus } from '@rockpool/cluster';

const READ_EVERY_MS = 1_000;
/** Smaller changes of the time do not count as a jump, because proofs and certificates tolerate them. */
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

  /**
   * The time is monotonic between two calls of `read`, so that a jump of the machine's clock counts only if the cluster
   * agrees.
   */
  readonly nowMs = (): number => Math.ceil(this.#baseMs + performance.now());

  /**
   * Returns a function that stops the periodic readings. `onJump` is called when the time that clients were told has
   * become wrong.
   */
  start(onJump: () => void): () => void {
    // If the cluster has failed, onFatal reports the reason.
    const timer = setInterval(() => this.read(onJump).catch(() => {}), READ_EVERY_MS).unref();
    return () => clearInterval(timer);
  }

  async read(onJump: () => void): Promise<void> {
    // A single node has no other clock to compare with, and reading its status every second would be much of its idle
    // load.
    const isAlone = this.#cluster.nodes?.peers().length === 0;
    const { clockAheadMs = 0 } = isAlone ? {} : await this.#cluster.status();
    const beforeMs = this.#baseMs;
    this.#baseMs = Date.now() - clockAheadMs - performance.now();
    if (Math.abs(this.#baseMs - beforeMs) > JUMP_MIN_MS) onJump();
  }
}
