// The current faults and delays of a simulated machine's disk. They outlive processes.

import type { EventQueue } from '@rockpool/system/testing';
import type { CoverageCounter } from '../coverage.ts';
import type { Random } from '../random.ts';
import type { ProcessLoop } from './process-loop.ts';
import type { StackSwarm } from './stack-swarm.ts';

export class DiskFaults {
  readonly #swarm: StackSwarm['disk'];
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #coverage: CoverageCounter;
  #isHealed = false;
  #nextError: 'append' | 'sync' | undefined;
  #flipsNextRead = false;
  #hasStalled = false;
  #delayMs = 0;
  /** No write completes until the process is restarted. */
  isStalled = false;
  isFull = false;
  isReadOnly = false;
  opensFail = false;
  /** Reads with a flipped bit that this process got since its start. */
  flippedReads = 0;

  constructor(
    swarm: StackSwarm['disk'],
    queue: EventQueue,
    random: Random,
    coverage: CoverageCounter,
  ) {
    this.#swarm = swarm;
    this.#queue = queue;
    this.#random = random;
    this.#coverage = coverage;
  }

  /** Whether a write has hung since the last start. */
  get hasStalled(): boolean {
    return this.#hasStalled;
  }

  stall(): void {
    this.isStalled = true;
    this.#hasStalled = true;
  }

  /** The next write takes longer by this time. */
  delayNext(ms: number): void {
    this.#delayMs = ms;
    this.#coverage.count('diskSlow');
  }

  heal(): void {
    this.#isHealed = true;
    this.#delayMs = 0;
    this.#nextError = undefined;
    this.#flipsNextRead = false;
    this.isStalled = false;
    this.isFull = false;
    this.isReadOnly = false;
    this.opensFail = false;
  }

  /** A new process has started: pending operations of the old one are dropped. */
  processStarted(): void {
    this.#hasStalled = false;
    this.isStalled = false;
    this.flippedReads = 0;
    this.#nextError = undefined;
    this.#flipsNextRead = false;
  }

  failNext(kind: 'append' | 'sync'): void {
    this.#nextError = kind;
  }

  flipNextRead(): void {
    this.#flipsNextRead = true;
  }

  takeReadFlip(): boolean {
    if (!this.#flipsNextRead) return false;
    this.#flipsNextRead = false;
    this.flippedReads += 1;
    this.#coverage.count('bitFlipped');
    return true;
  }

  writeMs(): number {
    const { meanMs, spike, spikeMs } = this.#swarm;
    const takesMs = this.#random.exponential(meanMs) + this.#delayMs;
    this.#delayMs = 0;
    if (this.#isHealed || spike === 0 || !this.#random.chance(spike)) return takesMs;
    this.#coverage.count('diskSlow');
    return takesMs + this.#random.exponential(spikeMs);
  }

  /** The error of the write that completes now, if it fails. */
  writeError(): Error | undefined {
    const failed = (
      key: 'syncFails' | 'writeFails' | 'diskReadOnly' | 'diskFull',
      message: string,
    ): Error => {
      this.#coverage.count(key);
      return new Error(message);
    };
    if (this.isReadOnly) return failed('diskReadOnly', 'EROFS');
    if (this.isFull) return failed('diskFull', 'ENOSPC');
    const kind = this.#nextError;
    this.#nextError = undefined;
    if (kind === 'append') return failed('writeFails', 'EIO: short write');
    return kind === 'sync' ? failed('syncFails', 'EIO: fsync') : undefined;
  }

  readDelay(loop: ProcessLoop): Promise<void> {
    const { readMs } = this.#swarm;
    if (readMs === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#queue.after(this.#random.exponential(readMs), () => loop.enter(resolve));
    });
  }
}
