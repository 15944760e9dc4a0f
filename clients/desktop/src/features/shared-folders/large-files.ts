// Hashes large files outside the folder's work loop, block by block and the smallest file first. This class changes no
// state of the folder: the scan collects the results, and uses a result only if the file still has the same stamp.
//
// A file that never stops growing is read twice, up to the size that it had at the start. If both reads agree, that
// content counts as a version of the file.

import { closeSync, fstatSync, type Stats } from 'node:fs';
import { blockCountOf } from '@rockpool/client-core/folders';
import { type Hashed, hashBlock, hashedOf } from './blocks.ts';
import type { FolderContext } from './folder-context.ts';
import { pace } from './pace.ts';
import { Problem, type Reason, reasonOf } from './problem.ts';
import { stampOf } from './tree.ts';

interface Job {
  readonly path: string;
  readonly size: number;
  readonly stamp: string;
  readonly stat: Stats;
  readonly isGrowing: boolean;
  readonly hashes: string[];
  spentMs: number;
}

export interface LargeResult extends Omit<Job, 'hashes'> {
  readonly outcome: Hashed | Reason;
}

export class LargeFiles {
  readonly #context: FolderContext;
  readonly #jobs = new Map<string, Job>();
  #results = new Map<string, LargeResult>();
  /** Caches the job with the smallest file. The field is undefined if the job must be chosen again. */
  #smallest: Job | undefined;
  #running: Promise<void> | undefined;

  constructor(context: FolderContext) {
    this.#context = context;
  }

  /** Returns true if a file still has to be read, or if the scan still has to collect a result. */
  get isBusy(): boolean {
    return this.#jobs.size + this.#results.size > 0;
  }

  has(path: string): boolean {
    return this.#jobs.has(path) || this.#results.has(path);
  }

  /** Returns the paths and sizes of the files that still have to be read, or whose result the scan has not collected yet. */
  pending(): readonly (readonly [string, { readonly size: number }])[] {
    return [...this.#jobs, ...this.#results];
  }

  add(path: string, stat: Stats, isGrowing: boolean): void {
    const [stamp, job] = [stampOf(stat), this.#jobs.get(path)];
    if (this.#results.has(path) || job?.isGrowing || job?.stamp === stamp) return;
    this.#jobs.set(path, { path, size: stat.size, stamp, stat, isGrowing, hashes: [], spentMs: 0 });
    this.#smallest = undefined;
    this.#running ??= this.#run().catch(this.#context.fail);
  }

  takeResults(): ReadonlyMap<string, LargeResult> {
    const results = this.#results;
    this.#results = new Map();
    return results;
  }

  /** Resolves when no file is being read any more. */
  async settled(): Promise<void> {
    await this.#running;
  }

  async #run(): Promise<void> {
    do {
      await pace(this.#context.stop);
      this.#smallest ??= this.#jobs.values().reduce((a, b) => (b.size < a.size ? b : a));
      const job = this.#smallest;
      const beganMs = performance.now();
      const outcome = this.#readNextBlock(job);
      job.spentMs += performance.now() - beganMs;
      if (outcome === undefined) continue;
      this.#jobs.delete(job.path);
      this.#smallest = undefined;
      this.#results.set(job.path, { ...job, outcome });
      this.#context.wake();
    } while (this.#jobs.size > 0);
    this.#running = undefined;
  }

  /** Opens the file anew for each block, so that reading stops as soon as the file changes or moves. */
  #readNextBlock({ path, size, stamp, isGrowing, hashes }: Job): Hashed | Reason | undefined {
    const count = blockCountOf(size);
    try {
      using files = new DisposableStack();
      const file = files.adopt(
        this.#context.tree.open(path, isGrowing ? undefined : stamp),
        closeSync,
      );
      hashes.push(hashBlock(file, size, hashes.length % count));
      if (hashes.length < (isGrowing ? 2 : 1) * count) return undefined;
      const isWhole = isGrowing
        ? hashes.every((hash, at) => hash === hashes[at % count])
        : stampOf(fstatSync(file)) === stamp;
      if (!isWhole) throw new Problem('changing');
      return hashedOf(hashes.slice(0, count));
    } catch (error) {
      return reasonOf(error);
    }
  }
}
