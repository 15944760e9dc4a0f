// Turns what has changed on the disk into changes of the index.

import { closeSync, fstatSync, readlinkSync, type Stats } from 'node:fs';
import { FOLDER_BATCH_CHANGES_MAX, FOLDER_OWN_NAME } from '@rockpool/protocol/live';
import { DELETED, FOLDER } from '../folder-index/folder-index.ts';
import { parentOf } from '../folder-index/paths.ts';
import { type Hashed, hashFile } from './blocks.ts';
import type { Finding, FolderParts } from './folder-parts.ts';
import { LargeFiles, type LargeResult } from './large-files.ts';
import {
  COARSE_SETTLE_MS,
  DELETION_WAIT_MAX_MS,
  EMPTIED_FILES_MIN,
  LARGE_FILE_BYTES,
  UNTOLD_BYTES_MAX,
} from './limits.ts';
import { Problem, type Reason, reasonOf } from './problem.ts';
import { hasExecuteBit, stampOf } from './tree.ts';
import { Walk } from './walk.ts';
import { Watcher } from './watcher.ts';

export class Scanner {
  readonly watcher: Watcher;
  readonly large: LargeFiles;
  readonly problems = new Map<string, Reason>();
  /** Known paths that are gone, and whose deletion is not told yet. */
  readonly vanished = new Set<string>();
  readonly #parts: FolderParts;
  readonly #suspects = new Set<string>(['']);
  /** Until when a path is not read again. */
  readonly #resting = new Map<string, number>();
  /** Changed paths that wait for the end of their rest. */
  readonly #deferred = new Set<string>();
  #vanishedMs = { first: 0, last: 0 };
  #walkedMs = 0;

  constructor(parts: FolderParts) {
    this.#parts = parts;
    this.large = new LargeFiles(parts);
    this.watcher = new Watcher(parts.tree, (path) => this.suspect(path));
  }

  get isBusy(): boolean {
    return this.large.isBusy || this.#suspects.size + this.#deferred.size + this.vanished.size > 0;
  }

  suspect(path: string): void {
    this.#suspects.add(path);
    this.#parts.wake(this.#parts.timing.gatherMs);
  }

  /** Tells everything but deletions. True if something has changed. */
  async scan(): Promise<boolean> {
    for (const [path, untilMs] of this.#resting) {
      if (untilMs > performance.now()) continue;
      this.#resting.delete(path);
      if (this.#deferred.delete(path)) this.#suspects.add(path);
    }
    const results = this.large.takeResults();
    for (const [path, { spentMs }] of results) {
      this.#suspects.add(path);
      this.#rest(path, spentMs);
    }
    const walk = await this.#walk();
    if (walk !== undefined) await this.#readAll(walk.changed, results);
    for (const path of this.#deferred) {
      this.#parts.wake((this.#resting.get(path) ?? 0) - performance.now());
    }
    return walk?.changed.some((path) => !this.large.has(path)) ?? false;
  }

  /** Whether all is gone that `rm -r *` would delete. */
  looksEmptied(): boolean {
    const { ledger, tree } = this.#parts;
    if (this.vanishedFiles() < EMPTIED_FILES_MIN) return false;
    const unread = this.large.pending().map(([path]) => path);
    const visible = [
      ...ledger.childrenOf(''),
      ...unread.filter((path) => parentOf(path) === '' && tree.stat(path) !== undefined),
    ].filter((path) => !path.startsWith('.'));
    return visible.length > 0 && visible.every((path) => this.vanished.has(path));
  }

  vanishedFiles(): number {
    return [...this.vanished].filter((it) => this.#parts.ledger.held(it)?.kind === 'file').length;
  }

  /** Whether the deletions should be told now. If it is too early, it asks for a later turn. */
  areDeletionsDue(): boolean {
    if (this.vanished.size === 0 || this.#mayBeRenaming()) return false;
    const { deletionQuietMs } = this.#parts.timing;
    // While many files were read, the folder may have been emptied, or a file may have come back. The next turn looks.
    if (this.#suspects.size > 0 && performance.now() - this.#walkedMs > deletionQuietMs)
      return false;
    const { first, last } = this.#vanishedMs;
    const dueMs = Math.min(last + deletionQuietMs, first + DELETION_WAIT_MAX_MS);
    if (dueMs > performance.now()) this.#parts.wake(dueMs - performance.now());
    return dueMs <= performance.now();
  }

  /** Whether a large file that is not read yet may be one that has vanished. Its result asks for the next turn. */
  #mayBeRenaming(): boolean {
    const sizes = new Set(this.large.pending().map(([, { size }]) => size));
    return this.vanished.values().some((it) => sizes.has(this.#parts.ledger.held(it)?.size ?? -1));
  }

  async tellDeletions(): Promise<void> {
    const innermostFirst = [...this.vanished].sort().reverse();
    await this.#parts.record(innermostFirst.map((path) => ({ path, found: DELETED })));
    this.vanished.clear();
  }

  async #walk(): Promise<Walk | undefined> {
    if (this.#suspects.size === 0) return undefined;
    const paths = [...this.#suspects].filter((path) => parentOf(path) !== FOLDER_OWN_NAME);
    if (this.#suspects.has('')) {
      this.watcher.isComplete = true;
      this.watcher.add(FOLDER_OWN_NAME);
      this.problems.clear();
    }
    this.#suspects.clear();
    for (const path of paths) this.problems.delete(path);
    const walk = new Walk(this.#parts, this.watcher, this.vanished);
    await walk.run(paths);
    this.#walkedMs = performance.now();
    for (const path of this.vanished) {
      const isBack = walk.visited.has(path) && !walk.absent.has(path);
      if (isBack || !this.#parts.ledger.held(path)) this.vanished.delete(path);
    }
    for (const path of walk.absent) {
      if (this.vanished.has(path)) continue;
      const last = performance.now();
      this.#vanishedMs = { first: this.vanished.size === 0 ? last : this.#vanishedMs.first, last };
      this.vanished.add(path);
    }
    for (const [path, reason] of walk.problems) this.#onProblem(path, reason);
    return walk;
  }

  async #readAll(
    paths: readonly string[],
    results: ReadonlyMap<string, LargeResult>,
  ): Promise<void> {
    const { ledger, record } = this.#parts;
    const moved = Map.groupBy(this.vanished, (path) => ledger.held(path)?.data);
    let [findings, bytes]: [Finding[], number] = [[], 0];
    for (const path of paths) {
      const finding = await this.#read(path, results.get(path)).catch((error: unknown) => {
        return this.#onProblem(path, reasonOf(error));
      });
      if (finding === undefined) continue;
      const { kind, data, size } = finding.found;
      const replaced = kind === 'folder' ? [] : ledger.below(path);
      if (replaced.length > 0) this.watcher.remove(path);
      // Both ends of a rename go into one batch, so that the other devices rename too.
      const from = kind === 'file' ? (moved.get(data)?.splice(-1) ?? []) : [];
      for (const gone of [...replaced, ...from.filter((it) => this.vanished.has(it))]) {
        this.vanished.delete(gone);
        this.watcher.remove(gone);
        findings.push({ path: gone, found: DELETED });
      }
      findings.push(finding);
      bytes += size;
      if (findings.length < FOLDER_BATCH_CHANGES_MAX - 1 && bytes < UNTOLD_BYTES_MAX) continue;
      await record(findings);
      [findings, bytes] = [[], 0];
    }
    await record(findings);
  }

  async #read(path: string, result: LargeResult | undefined): Promise<Finding | undefined> {
    const { tree, timing } = this.#parts;
    // A folder above it may have become a link since the walk.
    const stat = tree.isFolder(parentOf(path)) ? tree.stat(path) : undefined;
    if (stat === undefined) throw new Problem('changing');
    const disk = { stamp: stampOf(stat), hasExecuteBit: hasExecuteBit(stat) };
    if (stat.isDirectory()) return { path, found: FOLDER, disk };
    if (stat.isSymbolicLink()) {
      const data = readlinkSync(tree.at(path), 'buffer').toString('hex');
      return { path, found: { ...FOLDER, kind: 'link', data }, disk };
    }
    if (result?.stamp === disk.stamp) {
      if (typeof result.outcome === 'string') throw new Problem(result.outcome);
      return this.#findingOf(path, stat, result.outcome);
    }
    const settleMs = stat.ctimeMs % 1000 === 0 ? COARSE_SETTLE_MS : timing.settleMs;
    if (this.#resting.has(path) || Math.abs(Date.now() - stat.ctimeMs) < settleMs) {
      return this.#defer(path, settleMs);
    }
    if (stat.size >= LARGE_FILE_BYTES) return void this.large.add(path, stat.size, disk.stamp);
    const beganMs = performance.now();
    try {
      return this.#findingOf(path, stat, await this.#hash(path, stat));
    } finally {
      this.#rest(path, performance.now() - beganMs);
    }
  }

  async #hash(path: string, stat: Stats): Promise<Hashed> {
    const { tree, stop } = this.#parts;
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
    const [held, hasBit] = [this.#parts.ledger.held(path), hasExecuteBit(stat)];
    const isExecutable = held?.hasExecuteBit === hasBit ? held.isExecutable : hasBit;
    const modifiedMs = Math.min(Math.max(0, Math.round(stat.mtimeMs)), Number.MAX_SAFE_INTEGER);
    return {
      path,
      found: { kind: 'file', size: stat.size, isExecutable, modifiedMs, data },
      disk: { stamp: stampOf(stat), hasExecuteBit: hasBit, hashes },
    };
  }

  #rest(path: string, spentMs: number): void {
    this.#resting.set(path, performance.now() + this.#parts.timing.restMs + 10 * spentMs);
  }

  #onProblem(path: string, reason: Reason): undefined {
    const isPassing = ['changing', 'ENOENT', 'ENOTDIR', 'ELOOP'].includes(reason);
    if (isPassing) this.#defer(path, this.#parts.timing.gatherMs);
    else this.problems.set(path, reason);
    return undefined;
  }

  #defer(path: string, delayMs: number): undefined {
    if (!this.#resting.has(path)) this.#resting.set(path, performance.now() + delayMs);
    this.#deferred.add(path);
    return undefined;
  }
}
