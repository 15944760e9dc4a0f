// The free space of a simulated disk. The units are arbitrary, because the node only compares numbers.

import type { DiskSpace } from '../../../src/node/disk-space.ts';
import type { DiskLimits } from '../../../src/options.ts';
import type { CoverageCounter } from '../coverage.ts';

const SPACE_BYTES = 10_000;
/** Free space of a nearly full disk while the ballast exists. */
const LEFT_BYTES = 400;

export const SPACE_LIMITS: DiskLimits = { freeBytesMin: 1_000, ballastBytes: 500, everyMs: 400 };

export class SimSpace implements DiskSpace {
  readonly #coverage: CoverageCounter;
  #ballastBytes = 0;
  /** Space used by other programs. */
  #takenBytes = 0;

  constructor(coverage: CoverageCounter) {
    this.#coverage = coverage;
  }

  get isNearlyFull(): boolean {
    return this.#takenBytes > 0;
  }

  /** Leaves less space than a node must have. */
  fill(): void {
    this.#takenBytes = SPACE_BYTES - SPACE_LIMITS.ballastBytes - LEFT_BYTES;
  }

  clear(): void {
    this.#takenBytes = 0;
  }

  async freeBytes(): Promise<number> {
    if (this.isNearlyFull) this.#coverage.count('diskNearlyFull');
    return SPACE_BYTES - this.#takenBytes - this.#ballastBytes;
  }

  async createBallast(bytes: number): Promise<boolean> {
    this.#ballastBytes = bytes;
    return true;
  }

  async deleteBallast(): Promise<void> {
    this.#ballastBytes = 0;
  }
}
