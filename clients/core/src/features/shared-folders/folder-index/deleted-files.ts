// [FOLD-21] Tracks the last versions of deleted paths on an on-demand device. The result does not depend on the order
// in which the batches arrive.

import type { FolderChange } from '@rockpool/protocol/live';
import { DELETED_KEPT_MAX } from '../limits.ts';
import { count, type FolderIndex, type Version } from './folder-index.ts';
import { versionsIn } from './listing.ts';
import { ancestorsOf, isLitter, isWithin } from './paths.ts';
import { counterOf, sumOf } from './version-vector.ts';

/** A version vector's counter or a `modifiedMs` counts as a timestamp only from this value on, which is in 2001. */
const TIME_MS_MIN = 10 ** 12;
/** Paths in one directory that were deleted within this time count as one deletion. */
const SAME_DELETION_MS = 5_000;

export interface Deletion {
  /** The path names a file, or a directory that was deleted as a whole. */
  readonly path: string;
  /** The time is 0 if it is unknown. */
  readonly deletedMs: number;
  readonly versions: readonly Version[];
}

export class DeletedFiles {
  readonly #index: FolderIndex;
  readonly #last = new Map<string, Version>();
  readonly #uses = new Map<string, number>();

  constructor(index: FolderIndex) {
    this.#index = index;
  }

  needs(batch: string): boolean {
    return this.#uses.has(batch);
  }

  /**
   * Adds the batch to the index. Returns the batches that the index no longer needs (`unused`), and those that this
   * class may no longer need (`released`). Check with `needs` before deleting either kind.
   */
  add(batch: string, changes: readonly FolderChange[]) {
    const before = changes.map(({ path }) => this.#index.versions(path)[0]);
    const { unused } = this.#index.add(batch, changes);
    const released: string[] = [];
    for (const [at, change] of changes.entries()) {
      const { path } = change;
      const isDeleted = this.#index.versions(path)[0]?.kind === 'deleted';
      const known = isDeleted ? [this.#last.get(path), before[at], { ...change, batch }] : [];
      released.push(...this.#set(path, newestOf(known)));
    }
    if (this.#last.size > DELETED_KEPT_MAX) {
      for (const { path } of this.#newestFirst('').slice(DELETED_KEPT_MAX / 2))
        released.push(...this.#set(path, undefined));
    }
    return { unused, released };
  }

  /** Returns the deletions, newest first. Files that were only renamed or moved are omitted. */
  all(): readonly Deletion[] {
    const isGone = (path: string) => this.#index.target(path)?.kind !== 'folder';
    const byTop = Map.groupBy(
      this.#newestFirst(''),
      ({ path }) => ancestorsOf(path).findLast(isGone) ?? path,
    );
    const present = new Set(Array.from(versionsIn(this.#index, ''), ({ data }) => data));
    const deletions = [...byTop].flatMap(([path, versions]) => {
      const lost = versions.find((it) => it.kind === 'file' && !present.has(it.data));
      return lost ? this.#deletionOf(path, versions, this.#timeOf(lost)) : [];
    });
    return deletions.sort((a, b) => b.deletedMs - a.deletedMs);
  }

  /** Returns what was deleted at and below `path` at `deletedMs`, or the latest deletion there if `deletedMs` is omitted. */
  at(path: string, deletedMs?: number): Deletion | undefined {
    const versions = path === '' ? [] : this.#newestFirst(path);
    return versions[0] && this.#deletionOf(path, versions, deletedMs ?? this.#timeOf(versions[0]));
  }

  #deletionOf(path: string, all: readonly Version[], deletedMs: number): Deletion {
    const versions = all.filter((it) => Math.abs(this.#timeOf(it) - deletedMs) <= SAME_DELETION_MS);
    return { path, deletedMs, versions };
  }

  #newestFirst(top: string): readonly Version[] {
    return [...this.#last.values()]
      .filter(({ path }) => isWithin(path, top))
      .map((version) => ({ version, timeMs: this.#timeOf(version) }))
      .sort((a, b) => b.timeMs - a.timeMs)
      .map(({ version }) => version);
  }

  /**
   * Returns when the version was deleted. Batches have no timestamps, but an on-demand device puts the time in the
   * deletion's `modifiedMs`, and a computer uses it as its counter in the version vector (FOLD-4).
   */
  #timeOf({ path, vector }: Version): number {
    const times = this.#index.versions(path).flatMap((deletion) => {
      const risen = deletion.vector.filter(([writer, it]) => it > counterOf(vector, writer));
      return [deletion.modifiedMs, ...risen.map(([, counter]) => counter)];
    });
    return Math.max(0, ...times.filter((it) => it >= TIME_MS_MIN));
  }

  #set(path: string, version: Version | undefined): readonly string[] {
    const before = this.#last.get(path);
    if (version) {
      this.#last.set(path, version);
      count(this.#uses, version.batch, 1);
    } else this.#last.delete(path);
    return before && count(this.#uses, before.batch, -1) === 0 ? [before.batch] : [];
  }
}

function newestOf(known: readonly (Version | undefined)[]): Version | undefined {
  return known
    .flatMap((it) => (it && it.kind !== 'deleted' && !isLitter(it.path) ? it : []))
    .sort((a, b) => sumOf(b.vector) - sumOf(a.vector) || (a.data < b.data ? 1 : -1))[0];
}
