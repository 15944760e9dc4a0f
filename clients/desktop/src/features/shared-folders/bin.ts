// Keeps the files that were replaced or deleted, as `.rockpool/bin/TIME/PATH`.

import { readdirSync, rmSync } from 'node:fs';
import { childOf, isWithin, parentOf } from '@rockpool/client-core/folder-paths';
import { FOLDER_OWN_NAME } from '@rockpool/protocol/live';
import { sha256 } from './blocks.ts';
import { overflowOf, type RetentionRank, type Weighed } from './folder-index/bin-order.ts';
import type { Ledger } from './ledger.ts';
import { BIN_DAYS, BIN_WATCH_MS, BINNED_BYTES_MIN, DAY_MS } from './limits.ts';
import { pace } from './pace.ts';
import { reasonOf } from './problem.ts';
import { binnedSchema } from './row-schemas.ts';
import type { Tree } from './tree.ts';

const BIN_PATH = `${FOLDER_OWN_NAME}/bin`;
export const BIN_ROWS = 'n/';

export interface BinnedFile {
  readonly path: string;
  /** The version is the time at which the file was put into the bin, in milliseconds. */
  readonly version: number;
  readonly size: number;
  readonly modifiedMs: number;
  /**
   * This is the hash of the content. The hash is unknown if the file was never shared, or if release 0.2.0 put the file
   * into the bin.
   */
  readonly data?: string | undefined;
  readonly hashes?: string | undefined;
}

export interface BinClock {
  nowMs(): number;
  isRight(): boolean;
}

export function binPathOf({ path, version }: Pick<BinnedFile, 'path' | 'version'>): string {
  return `${BIN_PATH}/${version}/${path}`;
}

export function countedBytes({ size }: { readonly size: number }): number {
  return Math.max(size, BINNED_BYTES_MIN);
}

export class Bin {
  readonly #tree: Tree;
  readonly #ledger: Ledger;
  readonly #clock: BinClock;
  /** The map's keys are the files' paths in the bin. */
  readonly #files = new Map<string, BinnedFile>();
  readonly #byData = new Map<string, Set<BinnedFile>>();
  #isRead = false;
  #version = 0;
  #bytes = 0;

  constructor(tree: Tree, ledger: Ledger, clock: BinClock) {
    this.#tree = tree;
    this.#ledger = ledger;
    this.#clock = clock;
  }

  /** Returns the size of the bin as counted against its limit. Each file counts as at least `BINNED_BYTES_MIN`. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Begins a new version number for the files that are added from now on. */
  nextVersion(): void {
    this.#version = Math.max(Math.floor(this.#clock.nowMs()), this.#version + 1);
  }

  /** Moves the file, or its copy at `from`, into the bin, and returns the bin's entry for the file. */
  add(path: string, facts: Omit<BinnedFile, 'path' | 'version'>, from = path): BinnedFile {
    const file = { ...facts, path, version: this.#version };
    this.#tree.makeFolders(parentOf(binPathOf(file)));
    this.#tree.move(from, binPathOf(file));
    this.#remember(file);
    this.#ledger.rows.putJson(rowOf(file), file);
    return file;
  }

  /** Removes the entry of a file that is no longer in the bin. */
  forget(file: BinnedFile): void {
    if (!this.#files.delete(binPathOf(file))) return;
    this.#bytes -= countedBytes(file);
    const twins = this.#byData.get(file.data ?? '');
    if (twins?.delete(file) && twins.size === 0) this.#byData.delete(file.data ?? '');
    this.#ledger.rows.put(rowOf(file), undefined);
  }

  /** Finds a file by its hash. The disk is checked too, because a person or a restored backup may have emptied the bin. */
  find(data: string): BinnedFile | undefined {
    const isThere = (file: BinnedFile) => {
      try {
        return this.#tree.stat(binPathOf(file))?.size === file.size;
      } catch (error) {
        reasonOf(error);
        return false;
      }
    };
    return this.#byData.get(data)?.values().find(isThere);
  }

  /** Returns true if the bin received this content only moments ago, so that a second copy would hardly be kept any longer. */
  hasJustGot(data: string): boolean {
    const sinceMs = this.#clock.nowMs() - BIN_WATCH_MS;
    return (this.find(data)?.version ?? 0) > sinceMs;
  }

  /** Reads the bin from disk, unless the bin has been read already. */
  async load(stop: AbortSignal): Promise<void> {
    if (!this.#isRead) await this.list('', stop);
  }

  /** Lists the files, newest first. The bin's directory is read each time, because a person may have deleted something there. */
  async list(top: string, stop: AbortSignal): Promise<readonly BinnedFile[]> {
    const stored = this.#isRead ? [] : await this.#ledger.rows.listJson(BIN_ROWS, binnedSchema);
    for (const [, file] of stored) if (!this.#files.has(binPathOf(file))) this.#remember(file);
    const found = new Map<string, BinnedFile>();
    const walk = async (version: number, folder: string) => {
      for (const name of readdirSync(this.#tree.at(binPathOf({ path: folder, version })))) {
        await pace(stop);
        const path = childOf(folder, name);
        const place = binPathOf({ path, version });
        const stat = this.#tree.stat(place);
        if (stat?.isDirectory()) await walk(version, path);
        if (!stat?.isFile()) continue;
        const file = { path, version, size: stat.size, modifiedMs: stat.mtimeMs };
        found.set(place, this.#files.get(place) ?? this.#remember(file));
      }
    };
    for (const version of this.#versionsOnDisk()) await walk(version, '');
    for (const [place, file] of this.#files) if (!found.has(place)) this.forget(file);
    this.#isRead = true;
    return [...found.values()].filter(({ path }) => isWithin(path, top)).reverse();
  }

  /**
   * Returns true if a program has written to the file since the file was put into the bin. The check tolerates times
   * that were rounded when the bin was copied.
   */
  hasChanged(file: BinnedFile): boolean {
    const stat = this.#tree.stat(binPathOf(file));
    if (stat === undefined) return false;
    const isRounded = stat.mtimeMs % 1000 === 0;
    const isLater = stat.mtimeMs - file.modifiedMs > (isRounded ? 2_000 : 1);
    return stat.size !== file.size || isLater;
  }

  youngerThan(ageMs: number): readonly BinnedFile[] {
    const sinceMs = this.#clock.nowMs() - ageMs;
    return [...this.#files.values().filter(({ version }) => version > sinceMs)];
  }

  /**
   * Returns how many more bytes fit into the bin. Only files whose `Worth` is in `worths` count as using space, because
   * the other files are deleted first.
   */
  spaceBytes(limitBytes: number, worths: readonly RetentionRank[] = ['last']): number {
    const kept = this.#weighed().filter(({ worth }) => worths.includes(worth));
    return kept.reduce((freeBytes, { bytes }) => freeBytes - bytes, limitBytes);
  }

  /**
   * [FOLD-15] Deletes files that are too old or that exceed the size limit. Files added within the last `keptMs` stay,
   * because a rename may need them. Returns the `Worth` of each file that was deleted early.
   */
  async prune(
    limitBytes: number,
    keptMs: number,
    stop: AbortSignal,
  ): Promise<readonly RetentionRank[]> {
    await this.load(stop);
    const ageOf = ({ version }: BinnedFile) => this.#clock.nowMs() - version;
    const all = this.#clock.isRight() ? [...this.#files.values()] : [];
    await this.#delete(
      all.filter((it) => ageOf(it) >= BIN_DAYS * DAY_MS),
      stop,
    );
    if (this.#bytes <= limitBytes) return [];
    const overflow = overflowOf(this.#weighed(), limitBytes);
    const early = overflow.filter(({ file }) => Math.abs(ageOf(file)) >= keptMs);
    await this.#delete(
      early.map(({ file }) => file),
      stop,
    );
    return early.flatMap(({ file, worth }) => (this.#ledger.has(file.data ?? '') ? [] : worth));
  }

  async #delete(files: readonly BinnedFile[], stop: AbortSignal): Promise<void> {
    if (files.length === 0) return;
    for (const file of files) {
      await pace(stop);
      if (this.hasChanged(file)) continue;
      rmSync(this.#tree.at(binPathOf(file)), { force: true });
      this.forget(file);
    }
    const emptied = new Set(files.map(({ version }) => version));
    for (const { version } of this.#files.values()) emptied.delete(version);
    for (const version of emptied) {
      await pace(stop);
      rmSync(this.#tree.at(binPathOf({ path: '', version })), { recursive: true, force: true });
    }
  }

  #weighed(): readonly (Weighed & { readonly file: BinnedFile })[] {
    const ledger = this.#ledger;
    const files = [...this.#files.values()].sort((a, b) => a.version - b.version);
    const newest = new Map(files.map((file) => [file.path, file]));
    const worthOf = (file: BinnedFile): RetentionRank => {
      if (ledger.has(file.data ?? '')) return 'surplus';
      // The index wants this content at its path again, so somebody is restoring the file.
      if (file.data !== undefined && ledger.index.target(file.path)?.data === file.data)
        return 'last';
      if (newest.get(file.path) !== file) return 'surplus';
      return ledger.held(file.path)?.kind === 'file' ? 'previous' : 'last';
    };
    return files.map((file) => {
      return { file, version: file.version, bytes: countedBytes(file), worth: worthOf(file) };
    });
  }

  #versionsOnDisk(): readonly number[] {
    const names = this.#tree.isFolder(BIN_PATH) ? readdirSync(this.#tree.at(BIN_PATH)) : [];
    const versions = names.filter((name) => /^[1-9]\d{0,14}$/.test(name)).map(Number);
    return versions.sort((a, b) => a - b);
  }

  #remember(file: BinnedFile): BinnedFile {
    const { data } = file;
    this.#files.set(binPathOf(file), file);
    this.#bytes += countedBytes(file);
    if (data !== undefined) this.#byData.set(data, (this.#byData.get(data) ?? new Set()).add(file));
    return file;
  }
}

function rowOf(file: BinnedFile): string {
  return BIN_ROWS + sha256(Buffer.from(binPathOf(file)));
}
