// Provides the time that a node sends to its clients and uses to check their credentials. If this machine's clock is
// wrong, the time of the other machines is used. Otherwise clients would sign expiry times that Raft leaders refuse.

import type { ClusterStatus } from '@rockpool/cluster';

const READ_EVERY_MS = 1_000;
/** Smaller changes of the time do not count as a jump, because proofs and certificates tolerate them. */
const JUMP_MIN_MS = 10_000;

type ClockStatus = Pick<ClusterStatus, 'clockAheadMs'>;

interface ClockSource {
  status(): ClockStatus | Promise<ClockStatus>;
  readonly nodes?: { peers(): readonly unknown[] };
}

export class ClusterClock {
  readonly #cluster: ClockSource;
  #baseMs = Date.now() - performance.now();

  constructor(cluster: ClockSource) {
    this.#cluster = cluster;
  }

  /**
   * Follows the monotonic clock between calls of `read`, so that a jump of the system clock has no effect until `read`
   * has compared it with the other nodes' clocks.
   */
  readonly nowMs = (): number => Math.ceil(this.#baseMs + performance.now());

  /**
   * Returns a function that stops the periodic readings. `onJump` is called when the time that clients were told has
   * become wrong.
   */
  start(onJump: () => void): () => void {
    // An error is ignored here, because the node's `onFatal` callback reports a failure of the cluster.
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
