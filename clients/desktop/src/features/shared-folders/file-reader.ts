// Reads a changed path once the path has stopped changing.

import { closeSync, fstatSync, readlinkSync, type Stats } from 'node:fs';
import { parentOf } from '@rockpool/client-core/folder-paths';
import { FOLDER } from '@rockpool/client-core/folders';
import { birthOf } from '../../platform/birth.ts';
import { type Hashed, hashFile } from './blocks.ts';
import type { Finding, FolderContext } from './folder-context.ts';
import { LargeFiles, type LargeResult } from './large-files.ts';
import { COARSE_SETTLE_MS, GROWTH_BYTES_PER_MS_MAX, LARGE_FILE_BYTES } from './limits.ts';
import { isOpenDatabase } from './locks.ts';
import { Problem } from './problem.ts';
import { hasExecuteBit, stampOf } from './tree.ts';

export class FileReader {
  readonly large: LargeFiles;
  /** The set has the changed paths that are not read until their time in `#cooldownUntilMs` has passed. */
  readonly deferred = new Set<string>();
  readonly #context: FolderContext;
  /** Maps each path to the time before which the path is not read again. */
  readonly #cooldownUntilMs = new Map<string, number>();
  /**
   * Tracks the files that have changed too often to be read. Each value has the time when tracking began, and the
   * file's size at that time.
   */
  readonly #frequentlyChanged = new Map<
    string,
    { readonly sinceMs: number; readonly size: number }
  >();
  #results: ReadonlyMap<string, LargeResult> = new Map();

  constructor(context: FolderContext) {
    this.#context = context;
    this.large = new LargeFiles(context);
  }

  /** Returns the changed paths that have not been read yet. */
  unread(): readonly string[] {
    return [...this.deferred, ...this.large.pending().map(([path]) => path)];
  }

  /** Returns the paths that are due to be read. Called at the start of a scan. */
  takeDue(): readonly string[] {
    const due = [];
    for (const path of this.#frequentlyChanged.keys()) {
      if (!this.deferred.has(path) && !this.large.has(path)) this.#frequentlyChanged.delete(path);
    }
    for (const [path, untilMs] of this.#cooldownUntilMs) {
      if (untilMs > performance.now()) continue;
      this.#cooldownUntilMs.delete(path);
      if (this.deferred.delete(path)) due.push(path);
    }
    this.#results = this.large.takeResults();
    for (const [path, { spentMs }] of this.#results) this.#rest(path, spentMs);
    return [...due, ...this.#results.keys()];
  }

  /** Schedules a wake-up for each deferred path. Called at the end of a scan. */
  wakeForDeferred(): void {
    for (const path of this.deferred) {
      this.#context.wake((this.#cooldownUntilMs.get(path) ?? 0) - performance.now());
    }
  }

  endRests(): void {
    for (const path of this.#cooldownUntilMs.keys()) this.#cooldownUntilMs.set(path, 0);
  }

  defer(path: string, delayMs: number): undefined {
    if (!this.#cooldownUntilMs.has(path))
      this.#cooldownUntilMs.set(path, performance.now() + delayMs);
    this.deferred.add(path);
    return undefined;
  }

  /** Returns undefined if the path will be read later. */
  async read(path: string): Promise<Finding | undefined> {
    const { tree } = this.#context;
    // The parent is checked, because a directory above the path may have become a symbolic link since the walk.
    const stat = tree.isFolder(parentOf(path)) ? tree.stat(path) : undefined;
    if (stat === undefined) throw new Problem('changing');
    const disk = { stamp: stampOf(stat), hasExecuteBit: false };
    if (stat.isDirectory()) return { path, found: FOLDER, disk: { ...disk, birth: birthOf(stat) } };
    if (stat.isSymbolicLink()) {
      const data = readlinkSync(tree.at(path), 'buffer').toString('hex');
      return { path, found: { ...FOLDER, kind: 'link', data }, disk };
    }
    if (isOpenDatabase(tree, path)) throw new Problem('inUse');
    const hashed = await this.#hashed(path, stat);
    if (hashed === undefined) return undefined;
    this.#frequentlyChanged.delete(path);
    return this.#findingOf(path, ...hashed);
  }

  async #hashed(path: string, stat: Stats): Promise<[Stats, Hashed] | undefined> {
    const result = this.#results.get(path);
    if (result?.isGrowing || result?.stamp === stampOf(stat)) {
      if (typeof result.outcome === 'string') throw new Problem(result.outcome);
      if (result.isGrowing) this.defer(path, 0);
      return [result.stat, result.outcome];
    }
    const isGrowing = this.#isGrowing(path, stat);
    const settleMs = stat.ctimeMs % 1000 === 0 ? COARSE_SETTLE_MS : this.#context.timing.settleMs;
    const isSettled = isGrowing || Math.abs(Date.now() - stat.ctimeMs) >= settleMs;
    if (this.#cooldownUntilMs.has(path) || !isSettled) return this.defer(path, settleMs);
    if (isGrowing || stat.size >= LARGE_FILE_BYTES)
      return void this.large.add(path, stat, isGrowing);
    const beganMs = performance.now();
    try {
      return [stat, await this.#hash(path, stat)];
    } finally {
      this.#rest(path, performance.now() - beganMs);
    }
  }

  /** Returns true if the file has grown slowly for a long time, as a log file does. */
  #isGrowing(path: string, { size }: Stats): boolean {
    const first = this.#frequentlyChanged.get(path) ?? { sinceMs: performance.now(), size };
    this.#frequentlyChanged.set(path, first);
    const [grown, passedMs] = [size - first.size, performance.now() - first.sinceMs];
    const isSlow = grown > 0 && grown < passedMs * GROWTH_BYTES_PER_MS_MAX;
    return isSlow && passedMs >= this.#context.timing.lastingMs;
  }

  async #hash(path: string, stat: Stats): Promise<Hashed> {
    const { tree, stop } = this.#context;
    const file = tree.open(path, stampOf(stat));
    try {
      const hashed = await hashFile(file, stat.size, stop);
      if (stampOf(fstatSync(file)) !== stampOf(stat)) throw new Problem('changing');
      return hashed;
    } finally {
      closeSync(file);
    }
  }

  #findingOf(path: string, stat: Stats, { data, hashes }: Hashed): Finding {
    const [held, hasBit] = [this.#context.ledger.held(path), hasExecuteBit(stat)];
    const isExecutable = held?.hasExecuteBit === hasBit ? held.isExecutable : hasBit;
    const modifiedMs = Math.min(Math.max(0, Math.round(stat.mtimeMs)), Number.MAX_SAFE_INTEGER);
    return {
      path,
      found: { kind: 'file', size: stat.size, isExecutable, modifiedMs, data },
      disk: { stamp: stampOf(stat), hasExecuteBit: hasBit, hashes },
    };
  }

  #rest(path: string, spentMs: number): void {
    this.#cooldownUntilMs.set(path, performance.now() + this.#context.timing.restMs + 10 * spentMs);
  }
}
