// Checks the free space of a node's disk and manages the ballast file. A nearly full disk is reported to the
// cluster, and the report holds until there is clearly more space. A node that
// starts on a full disk deletes the ballast first, so that it can start and take part in replication.

import type { After, Cancel } from '@rockpool/storage';
import type { ClusterLogger, DiskLimits } from '../options.ts';
import type { DiskSpace } from './disk-space.ts';

const EVERY_MS = 5_000;
/** The disk counts as no longer full at this multiple of the limit. */
const CLEAR_FACTOR = 1.25;

/** The free space at which a full disk counts as no longer full, if the ballast must be made again. */
export function freeBytesToResume({ freeBytesMin, ballastBytes }: DiskLimits): number {
  return freeBytesMin * CLEAR_FACTOR + ballastBytes;
}

export interface DiskWatchPorts {
  readonly after: After;
  readonly logger: ClusterLogger;
  /** Whether the cluster currently lists this node's disk as full. */
  isReported(): boolean;
  /** Resolves once the report is committed. */
  report(isFull: boolean): Promise<void>;
}

export class DiskWatch {
  readonly #space: DiskSpace;
  readonly #limits: DiskLimits;
  #isFull = false;
  /** This process has logged that the disk is full. A disk that was full before the start is logged again. */
  #isLogged = false;
  #hasBallast = false;
  #cancel: Cancel | undefined;
  #working: Promise<void> = Promise.resolve();
  #stopped = false;

  private constructor(space: DiskSpace, limits: DiskLimits) {
    this.#space = space;
    this.#limits = limits;
  }

  /** Creates the ballast before anything else is written, or deletes it if the disk is full. */
  static async open(space: DiskSpace, limits: DiskLimits): Promise<DiskWatch> {
    const watch = new DiskWatch(space, limits);
    watch.#isFull = (await space.freeBytes()) < limits.freeBytesMin;
    if (watch.#isFull) await space.deleteBallast();
    else await watch.#createBallast();
    return watch;
  }

  start(ports: DiskWatchPorts): void {
    // A report from before the restart holds until there is clearly more space.
    if (ports.isReported()) this.#isFull = true;
    this.#working = this.#check(ports);
  }

  /** Resolves once no check is running. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#cancel?.();
    await this.#working;
  }

  async #check(ports: DiskWatchPorts): Promise<void> {
    try {
      await this.#update(ports);
    } catch (error) {
      // There is no leader, or the file system does not answer; the next check follows soon.
      ports.logger.debug(
        { reason: String(error) },
        'checking or reporting the free disk space failed; it will be tried again',
      );
    }
    if (this.#stopped) return;
    this.#cancel = ports.after(this.#limits.everyMs ?? EVERY_MS, () => {
      this.#working = this.#check(ports);
    });
  }

  async #update({ logger, isReported, report }: DiskWatchPorts): Promise<void> {
    const { freeBytesMin, ballastBytes } = this.#limits;
    const freeBytes = await this.#space.freeBytes();
    const toResume = freeBytesToResume(this.#limits) - (this.#hasBallast ? ballastBytes : 0);
    if (freeBytes < freeBytesMin) this.#isFull = true;
    if (this.#isFull && freeBytes >= toResume) {
      await this.#createBallast();
      this.#isFull = false;
      this.#isLogged = false;
      logger.info({ freeBytes }, 'the disk of this node has enough free space again');
    } else if (this.#isFull && !this.#isLogged) {
      this.#isLogged = true;
      logger.error(
        { freeBytes, freeBytesMin },
        'the disk of this node is nearly full: changes need a majority with room',
      );
    }
    if (!this.#stopped && isReported() !== this.#isFull) await report(this.#isFull);
  }

  async #createBallast(): Promise<void> {
    this.#hasBallast = await this.#space.createBallast(this.#limits.ballastBytes);
  }
}
