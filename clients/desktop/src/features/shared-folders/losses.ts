// [FOLD-9] Holds back what a scan has found deleted or overwritten, until it is clear how much that is.

import { parentOf } from '@rockpool/client-core/folder-paths';
import { isSameContent } from '@rockpool/client-core/folders';
import type { Finding, FolderContext } from './folder-context.ts';
import { BURST, DELETION_WAIT_MAX_MS } from './limits.ts';
import { reasonOf } from './problem.ts';

/** Losses that follow each other closely. Losing content that arrived after the burst began does not count. */
interface Burst {
  readonly generation: number;
  readonly files: number;
  readonly beganMs: number;
  lastMs: number;
  toldFiles: number;
}

export class Losses {
  /** Known paths that are gone. */
  readonly vanished = new Set<string>();
  /** By path: what has taken the place of a known file, or of a folder with files. */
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

  /** The files of the present burst that the other devices were told of. */
  get toldFiles(): number {
    return this.#burst?.toldFiles ?? 0;
  }

  /** When the present burst began, by the folder's clock. */
  get beganAtMs(): number {
    const nowMs = performance.now();
    return Math.floor(this.#context.clock.nowMs() - (nowMs - (this.#burst?.beganMs ?? nowMs)));
  }

  addVanished(path: string): void {
    if (this.vanished.has(path)) return;
    this.#extendBurst();
    this.vanished.add(path);
  }

  /** Holds the finding back if it overwrites known content. Returns false if it destroys nothing. */
  addIfOverwriting(finding: Finding): boolean {
    const { ledger } = this.#context;
    const { path, found } = finding;
    const isKnown = ledger.index.versions(path).some((it) => isSameContent(it, found));
    const held = ledger.held(path);
    // A folder that replaces a file must be known before the files in it.
    if (held === undefined || found.kind === 'folder' || isSameContent(held, found)) return false;
    if (isKnown || ledger.former.has(path, found) || !this.#context.mayWrite()) return false;
    this.#endBurstIfOver();
    if (!this.#filesAt(path).some((it) => this.#counts(it))) return false;
    this.#extendBurst();
    this.overwritten.set(path, finding);
    return true;
  }

  /** Forgets the findings whose path has another kind by now, or is no longer in a directory. They must never be signed. */
  dropOutdated(): void {
    for (const finding of this.overwritten.values()) {
      if (this.#isStillThere(finding)) continue;
      this.overwritten.delete(finding.path);
      this.#context.suspect(finding.path);
    }
  }

  /** The known files that are gone or overwritten. */
  files(): readonly string[] {
    const { ledger } = this.#context;
    const vanished = [...this.vanished].filter((it) => ledger.held(it)?.kind === 'file');
    const overwritten = [...this.overwritten.keys()].flatMap((it) => this.#filesAt(it));
    return [...new Set([...vanished, ...overwritten])];
  }

  /** Whether the burst is still small, even if `unread` more files turn out to be overwritten. */
  areFew(unread: number): boolean {
    const space = BURST.fewFiles - unread - this.toldFiles;
    return this.size <= space && this.files().length <= space;
  }

  /** Whether the burst takes a large share of the folder. Files that were moved or copied are not lost. */
  areMany(unread = 0): boolean {
    const lost = this.#lostFiles() + this.toldFiles + unread;
    const least = Math.max(BURST.manyFiles, BURST.share * (this.#burst?.files ?? 0));
    return this.#context.mayWrite() && lost >= least;
  }

  /** How much longer to wait for further losses. */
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

  /** Removes and returns the vanished paths, each before its parent. The caller sends them to the other devices. */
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
      // The next scan reports the problem.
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
