// Implements the index of a shared folder, which keeps for each path the versions that no other version replaces, and
// picks the winner among them. Devices with the same batches have the same index, in whatever order the batches
// arrived.

import type { FolderChange, FolderContent } from '@rockpool/protocol/live';
import { ancestorsOf, isWithin } from './paths.ts';
import { covers, merged, sumOf, withCounter } from './version-vector.ts';

const NO_CONTENT = { size: 0, data: '', isExecutable: false, modifiedMs: 0 };
export const DELETED: FolderContent = { kind: 'deleted', ...NO_CONTENT };
export const FOLDER: FolderContent = { kind: 'folder', ...NO_CONTENT };

const RECENT_PATHS = 4_096;
const RANKS = { deleted: 0, link: 1, file: 2, folder: 3 } as const;

export interface Version extends FolderChange {
  /** The id of the batch that contains this version. */
  readonly batch: string;
}

export function isSameContent(a: FolderContent, b: FolderContent): boolean {
  return a.kind === b.kind && a.data === b.data && a.size === b.size;
}

export function isSameState(a: FolderContent, b: FolderContent): boolean {
  return isSameContent(a, b) && a.isExecutable === b.isExecutable;
}

/** [FOLD-5] The winning version sorts first. */
function byPrecedence(a: FolderChange, b: FolderChange): number {
  return (
    RANKS[b.kind] - RANKS[a.kind] ||
    sumOf(b.vector) - sumOf(a.vector) ||
    Number(b.data > a.data) - Number(b.data < a.data) ||
    b.size - a.size ||
    Number(b.isExecutable) - Number(a.isExecutable)
  );
}

/**
 * Returns whether `a` supersedes `b`. If their version vectors are equal but their contents differ, as can happen after
 * a device is restored from a backup, neither supersedes the other.
 */
function replaces(a: FolderChange, b: FolderChange): boolean {
  return covers(a.vector, b.vector) && (!covers(b.vector, a.vector) || isSameState(a, b));
}

function exists(versions: readonly Version[]): boolean {
  return (versions[0]?.kind ?? 'deleted') !== 'deleted';
}

/** The part of a Map that an index needs. */
export interface IndexMap<V> {
  get(key: string): V | undefined;
  has(key: string): boolean;
  set(key: string, value: V): void;
  delete(key: string): void;
  /** The result may omit the keys that do not start with `prefix`. */
  keys(prefix?: string): Iterable<string>;
}

export interface IndexMaps {
  readonly versions: IndexMap<readonly Version[]>;
  /** Maps each path to the number of paths that exist below it. */
  readonly below: IndexMap<number>;
  /** Maps each batch id to the number of the batch's versions that are in the index. */
  readonly uses: IndexMap<number>;
}

export class FolderIndex {
  readonly #versions: IndexMaps['versions'];
  readonly #below: IndexMaps['below'];
  readonly #uses: IndexMaps['uses'];
  #size: number;
  /** Lists the most recently touched paths, for `touchedSince`. */
  #recent: string[] = [];
  #revision = 0;

  /** An agent passes maps that are backed by its store, and the number of versions in those maps as `size`. */
  constructor(maps?: IndexMaps, size = 0) {
    this.#versions = maps?.versions ?? new Map();
    this.#below = maps?.below ?? new Map();
    this.#uses = maps?.uses ?? new Map();
    this.#size = size;
  }

  /** Returns the number of versions in the index. */
  get size(): number {
    return this.#size;
  }

  /** The revision rises by one for each touched path. */
  get revision(): number {
    return this.#revision;
  }

  /** Returns the paths that may have changed since `revision`, or undefined if there were too many to remember. */
  touchedSince(revision: number): readonly string[] | undefined {
    const start = this.#recent.length - (this.#revision - revision);
    return start < 0 ? undefined : this.#recent.slice(start);
  }

  /** Yields the paths at and below `top`. */
  *paths(top = ''): Generator<string> {
    for (const path of this.#versions.keys(top)) if (isWithin(path, top)) yield path;
  }

  versions(path: string): readonly Version[] {
    return this.#versions.get(path) ?? [];
  }

  /** Returns how many versions of the batch are in the index. */
  usesOf(batch: string): number {
    return this.#uses.get(batch) ?? 0;
  }

  /** Returns what should exist at the path. As long as anything exists below the path, the target is a folder. */
  target(path: string): FolderChange | undefined {
    const [first] = this.versions(path);
    const isImplied = first?.kind !== 'folder' && this.#below.has(path);
    return isImplied ? { ...FOLDER, path, vector: [] } : first;
  }

  /** Returns the paths whose target may have changed, and the batches that are no longer needed, which may include `batch`. */
  add(batch: string, changes: readonly FolderChange[]): { touched: string[]; unused: string[] } {
    const [touched, unused]: [string[], string[]] = [[], []];
    const use = (id: string, by: number) => {
      if (count(this.#uses, id, by) === 0) unused.push(id);
    };
    use(batch, 1);
    for (const change of changes) {
      const before = this.#versions.get(change.path) ?? [];
      if (before.some((it) => replaces(it, change))) continue;
      // The fields are listed, because an object that is built by spreading needs 50 % more memory.
      const { path, vector, kind, size, data, isExecutable, modifiedMs } = change;
      const after = [{ path, vector, kind, size, data, isExecutable, modifiedMs, batch }];
      use(batch, 1);
      for (const version of before) {
        if (replaces(change, version)) use(version.batch, -1);
        else after.push(version);
      }
      this.#versions.set(change.path, after.sort(byPrecedence));
      this.#size += after.length - before.length;
      touched.push(change.path);
      const by = Number(exists(after)) - Number(exists(before));
      for (const ancestor of by === 0 ? [] : ancestorsOf(change.path)) {
        if (count(this.#below, ancestor, by) <= 1) touched.push(ancestor);
      }
    }
    use(batch, -1);
    this.#revision += touched.length;
    for (const path of touched) this.#recent.push(path);
    if (this.#recent.length > 2 * RECENT_PATHS) this.#recent = this.#recent.slice(-RECENT_PATHS);
    return { touched, unused };
  }
}

export function count(counts: IndexMap<number>, key: string, by: number): number {
  const sum = (counts.get(key) ?? 0) + by;
  if (sum === 0) counts.delete(key);
  else counts.set(key, sum);
  return sum;
}

/**
 * [FOLD-14] Returns a change that replaces the path's current version with `content`. `writer`, the id in the version
 * vector, must not have been used before, so that no later edit can supersede the change without having seen it.
 */
export function overridingChange(
  index: FolderIndex,
  path: string,
  content: FolderContent,
  writer: number,
): FolderChange {
  // Files that lost a conflict with the current version are not replaced, so that they still become conflict copies.
  const replaced = index.versions(path).filter((it, at) => at === 0 || it.kind !== 'file');
  const base = merged(replaced.map(({ vector }) => vector));
  return { ...content, path, vector: withCounter(base, writer, 1) };
}
