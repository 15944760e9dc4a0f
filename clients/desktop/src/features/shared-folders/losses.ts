// [FOLD-9] Delays the deletions and overwrites that a scan has found, until it is clear how many files are affected.

import { parentOf } from '@rockpool/client-core/folder-paths';
import { isSameContent } from '@rockpool/client-core/folders';
import type { Finding, FolderContext } from './folder-context.ts';
import { BURST, DELETION_WAIT_MAX_MS } from './limits.ts';
import { reasonOf } from './problem.ts';

/** Describes a run of file losses in quick succession. The loss of content that arrived after the burst began does not count. */
interface Burst {
  readonly generation: number;
  readonly files: number;
  readonly beganMs: number;
  lastMs: number;
  toldFiles: number;
}

export class Losses {
  /** The set has the known paths that no longer exist on disk. */
  readonly vanished = new Set<string>();
  /** Maps each path to the finding that has replaced a known file, or a directory with files, at that path. */
  readonly overwritten = new Map<string, Finding>();
  readonly #context: FolderContext;
  #burst: Burst | undefined;
  #waitingSinceMs = 0;

  constructor(context: FolderContext) {
    this.#context = context;
  }

  get size(): number {
    return this.vanished.size + this.overwritten.size;
  }

  /** Returns how many lost files of the current burst were already reported to the other devices. */
  get toldFiles(): number {
    return this.#burst?.toldFiles ?? 0;
  }

  /** Returns the time at which the current burst began, by the folder's clock. */
  get beganAtMs(): number {
    const nowMs = performance.now();
    return Math.floor(this.#context.clock.nowMs() - (nowMs - (this.#burst?.beganMs ?? nowMs)));
  }

  addVanished(path: string): void {
    if (this.vanished.has(path)) return;
    this.#extendBurst();
    this.vanished.add(path);
  }

  /** Buffers the finding if it overwrites known content. Returns false if the finding destroys nothing. */
  addIfOverwriting(finding: Finding): boolean {
    const { ledger } = this.#context;
    const { path, found } = finding;
    const isKnown = ledger.index.versions(path).some((it) => isSameContent(it, found));
    const held = ledger.held(path);
    // A directory that replaces a file is never delayed, because the directory must be known before the files inside
    // it.
    if (held === undefined || found.kind === 'folder' || isSameContent(held, found)) return false;
    if (isKnown || ledger.former.has(path, found) || !this.#context.mayWrite()) return false;
    this.#endBurstIfOver();
    if (!this.#filesAt(path).some((it) => this.#counts(it))) return false;
    this.#extendBurst();
    this.overwritten.set(path, finding);
    return true;
  }

  /**
   * Forgets the findings whose path has changed its kind, or is no longer inside a directory. Such findings must never
   * be signed.
   */
  dropOutdated(): void {
    for (const finding of this.overwritten.values()) {
      if (this.#isStillThere(finding)) continue;
      this.overwritten.delete(finding.path);
      this.#context.suspect(finding.path);
    }
  }

  /** Returns the known files that are gone or overwritten. */
  files(): readonly string[] {
    const { ledger } = this.#context;
    const vanished = [...this.vanished].filter((it) => ledger.held(it)?.kind === 'file');
    const overwritten = [...this.overwritten.keys()].flatMap((it) => this.#filesAt(it));
    return [...new Set([...vanished, ...overwritten])];
  }

  /** Returns true if the burst is still small, even if `unread` more files turn out to be overwritten. */
  areFew(unread: number): boolean {
    const space = BURST.fewFiles - unread - this.toldFiles;
    return this.size <= space && this.files().length <= space;
  }

  /** Returns true if the burst affects a large share of the folder. Files that were moved or copied do not count as lost. */
  areMany(unread = 0): boolean {
    const lost = this.#lostFiles() + this.toldFiles + unread;
    const least = Math.max(BURST.manyFiles, BURST.share * (this.#burst?.files ?? 0));
    return this.#context.mayWrite() && lost >= least;
  }

  /** Returns how much longer to wait for further losses. */
  waitMs(): number {
    const quietMs = (this.#burst?.lastMs ?? 0) + this.#context.timing.deletionQuietMs;
    return Math.min(quietMs, this.#waitingSinceMs + DELETION_WAIT_MAX_MS) - performance.now();
  }

  /** Removes and returns the findings of overwritten files. The caller sends them to the other devices. */
  takeOverwritten(): readonly Finding[] {
    this.dropOutdated();
    const findings = [...this.overwritten.values()];
    const files = findings.flatMap(({ path }) => this.#filesAt(path));
    if (this.#burst) this.#burst.toldFiles += files.length;
    this.overwritten.clear();
    return findings;
  }

  /**
   * Removes and returns the vanished paths, with each child before its parent. The caller sends the deletions to the
   * other devices.
   */
  takeVanished(): readonly string[] {
    const paths = [...this.vanished].sort().reverse();
    if (this.#burst) this.#burst.toldFiles += this.#lostFiles();
    this.vanished.clear();
    return paths;
  }

  /** Forgets all losses and the burst, for example after the person has decided about them. */
  clear(): void {
    this.vanished.clear();
    this.overwritten.clear();
    this.#burst = undefined;
  }

  #isStillThere({ path, found }: Finding): boolean {
    const { tree } = this.#context;
    try {
      const stat = tree.isFolder(parentOf(path)) ? tree.stat(path) : undefined;
      return (found.kind === 'link' ? stat?.isSymbolicLink() : stat?.isFile()) ?? false;
    } catch (error) {
      // The error is dropped here, because the next scan reports the problem.
      reasonOf(error);
      return false;
    }
  }

  #lostFiles(): number {
    const { ledger } = this.#context;
    const files = new Set(this.files());
    const counted = [...files].filter((path) => this.#counts(path));
    const byData = Map.groupBy(counted, (path) => ledger.held(path)?.data ?? '');
    const isLost = (data: string) =>
      Iterator.from(ledger.pathsOf(data)).every((it) => files.has(it));
    return [...byData].reduce((sum, [data, { length }]) => sum + (isLost(data) ? length : 0), 0);
  }

  #filesAt(path: string): readonly string[] {
    const { ledger } = this.#context;
    return [path, ...ledger.below(path)].filter((it) => ledger.held(it)?.kind === 'file');
  }

  #counts(path: string): boolean {
    return (this.#context.ledger.held(path)?.since ?? 0) <= (this.#burst?.generation ?? Infinity);
  }

  #endBurstIfOver(): void {
    if (this.#burst === undefined || this.size > 0) return;
    const [{ beganMs, lastMs }, nowMs] = [this.#burst, performance.now()];
    const gapMs = this.#context.timing.burstGapMs;
    if (nowMs - lastMs > gapMs || nowMs - beganMs > BURST.longestMs) this.#burst = undefined;
  }

  #extendBurst(): void {
    const { generation, counts } = this.#context.ledger;
    const nowMs = performance.now();
    this.#endBurstIfOver();
    if (this.size === 0) this.#waitingSinceMs = nowMs;
    const start = { generation: generation.number, files: counts.files, beganMs: nowMs };
    this.#burst ??= { ...start, lastMs: nowMs, toldFiles: 0 };
    this.#burst.lastMs = nowMs;
  }
}
