// Keeps the files that changes of other devices have replaced or deleted, as `.rockpool/bin/TIME/PATH`.

import { readdirSync, rmSync } from 'node:fs';
import { FOLDER_OWN_NAME } from '@rockpool/protocol/live';
import { childOf, isWithin, parentOf } from '../folder-index/paths.ts';
import { BIN_DAYS, BINNED_BYTES_MIN } from './limits.ts';
import { pace } from './pace.ts';
import type { Tree } from './tree.ts';

const BIN_PATH = `${FOLDER_OWN_NAME}/bin`;
const DAY_MS = 86_400_000;

export interface BinnedFile {
  readonly path: string;
  /** When it was put into the bin, in milliseconds. */
  readonly version: number;
  readonly size: number;
}

export function binPathOf({ path, version }: Pick<BinnedFile, 'path' | 'version'>): string {
  return `${BIN_PATH}/${version}/${path}`;
}

function countedBytes({ size }: BinnedFile): number {
  return Math.max(size, BINNED_BYTES_MIN);
}

export class Bin {
  readonly #tree: Tree;
  /** Oldest first. Undefined until the directory has been read. */
  #files: BinnedFile[] | undefined;
  /** Where content has gone since the start, by hash: a rename may arrive as a deletion and a later file. */
  readonly #byData = new Map<string, BinnedFile>();
  #version = 0;

  constructor(tree: Tree) {
    this.#tree = tree;
  }

  /** The files that follow get a new version. */
  nextVersion(): void {
    this.#version = Math.max(Date.now(), this.#version + 1);
  }

  /** Returns where the file is now. */
  add(path: string, { size, data }: { readonly size: number; readonly data?: string }): string {
    const file = { path, version: this.#version, size };
    this.#tree.makeFolders(parentOf(binPathOf(file)));
    this.#tree.move(path, binPathOf(file));
    this.#files?.push(file);
    if (data !== undefined) this.#byData.set(data, file);
    return binPathOf(file);
  }

  find(data: string): string | undefined {
    const file = this.#byData.get(data);
    return file && binPathOf(file);
  }

  /** Reads the directory, in which a person may have deleted something. Newest first. */
  async list(top: string, stop: AbortSignal): Promise<readonly BinnedFile[]> {
    const files: BinnedFile[] = [];
    const walk = async (version: number, folder: string) => {
      for (const name of readdirSync(this.#tree.at(binPathOf({ path: folder, version })))) {
        await pace(stop);
        const path = childOf(folder, name);
        const stat = this.#tree.stat(binPathOf({ path, version }));
        if (stat?.isDirectory()) await walk(version, path);
        else if (stat?.isFile()) files.push({ path, version, size: stat.size });
      }
    };
    const names = this.#tree.isFolder(BIN_PATH) ? readdirSync(this.#tree.at(BIN_PATH)) : [];
    const versions = names.filter((name) => /^[1-9]\d{0,14}$/.test(name)).map(Number);
    for (const version of versions.sort((a, b) => a - b)) await walk(version, '');
    this.#files = files;
    return files.filter(({ path }) => isWithin(path, top)).reverse();
  }

  /** Deletes the oldest versions. What came within the last `keptMs` stays beyond the limit, since a rename may need it. */
  async prune(limitBytes: number, keptMs: number, stop: AbortSignal): Promise<void> {
    if (this.#files === undefined) await this.list('', stop);
    const files = this.#files ?? [];
    let bytes = files.reduce((sum, file) => sum + countedBytes(file), 0);
    let count = 0;
    for (const file of files) {
      const ageMs = Math.abs(Date.now() - file.version);
      if (ageMs < BIN_DAYS * DAY_MS && (bytes <= limitBytes || ageMs < keptMs)) break;
      await pace(stop);
      const isLast = files[++count]?.version !== file.version;
      const path = binPathOf(isLast ? { ...file, path: '' } : file);
      rmSync(this.#tree.at(path), { recursive: true, force: true });
      bytes -= countedBytes(file);
    }
    const gone = new Set(files.splice(0, count).map(binPathOf));
    for (const [data, file] of count > 0 ? this.#byData : []) {
      if (gone.has(binPathOf(file))) this.#byData.delete(data);
    }
  }
}
