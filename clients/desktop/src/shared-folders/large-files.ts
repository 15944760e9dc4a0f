// Hashes large files outside the turns of their folder, block by block and the smallest first. It changes nothing: the scan
// takes the results, and uses one only if the file still has the same stamp.

import { closeSync, fstatSync } from 'node:fs';
import { blockCountOf, type Hashed, hashBlock, hashedOf } from './blocks.ts';
import type { FolderParts } from './folder-parts.ts';
import { pace } from './pace.ts';
import { Problem, type Reason, reasonOf } from './problem.ts';
import { stampOf } from './tree.ts';

interface Job {
  readonly path: string;
  readonly size: number;
  readonly stamp: string;
  readonly hashes: string[];
  spentMs: number;
}

export interface LargeResult {
  readonly size: number;
  readonly stamp: string;
  readonly spentMs: number;
  readonly outcome: Hashed | Reason;
}

export class LargeFiles {
  readonly #parts: FolderParts;
  readonly #jobs = new Map<string, Job>();
  #results = new Map<string, LargeResult>();
  /** Undefined: it must be chosen again. */
  #smallest: Job | undefined;
  #running: Promise<void> | undefined;

  constructor(parts: FolderParts) {
    this.#parts = parts;
  }

  /** Whether a file waits for its reading, or a result for the scan. */
  get isBusy(): boolean {
    return this.#jobs.size + this.#results.size > 0;
  }

  has(path: string): boolean {
    return this.#jobs.has(path) || this.#results.has(path);
  }

  /** The paths and sizes of those files. */
  pending(): readonly (readonly [string, { readonly size: number }])[] {
    return [...this.#jobs, ...this.#results];
  }

  add(path: string, size: number, stamp: string): void {
    if (this.#results.has(path) || this.#jobs.get(path)?.stamp === stamp) return;
    this.#jobs.set(path, { path, size, stamp, hashes: [], spentMs: 0 });
    this.#smallest = undefined;
    this.#running ??= this.#run().catch(this.#parts.fail);
  }

  takeResults(): ReadonlyMap<string, LargeResult> {
    const results = this.#results;
    this.#results = new Map();
    return results;
  }

  /** Resolves when nothing is read. */
  async settled(): Promise<void> {
    await this.#running;
  }

  async #run(): Promise<void> {
    do {
      await pace(this.#parts.stop);
      this.#smallest ??= this.#jobs.values().reduce((a, b) => (b.size < a.size ? b : a));
      const job = this.#smallest;
      const beganMs = performance.now();
      const outcome = this.#readNextBlock(job);
      job.spentMs += performance.now() - beganMs;
      if (outcome === undefined) continue;
      const { path, size, stamp, spentMs } = job;
      this.#jobs.delete(path);
      this.#smallest = undefined;
      this.#results.set(path, { size, stamp, spentMs, outcome });
      this.#parts.wake();
    } while (this.#jobs.size > 0);
    this.#running = undefined;
  }

  /** Opens the file each time, so that the reading ends as soon as it changes or moves. */
  #readNextBlock({ path, size, stamp, hashes }: Job): Hashed | Reason | undefined {
    try {
      using files = new DisposableStack();
      const file = files.adopt(this.#parts.tree.open(path, stamp), closeSync);
      if (hashes.push(hashBlock(file, size, hashes.length)) < blockCountOf(size)) return undefined;
      if (stampOf(fstatSync(file)) !== stamp) throw new Problem('changing');
      return hashedOf(hashes);
    } catch (error) {
      return reasonOf(error);
    }
  }
}
