// What a device stores of a shared folder: the signed batches, from which the index is built, and what it last saw at each
// path of its disk.

import { ancestorsOf, isLitter, parentOf } from '@rockpool/client-core/folder-paths';
import { decoded, FolderIndex, isConflictCopy, isSameContent } from '@rockpool/client-core/folders';
import type { Bytes } from '@rockpool/protocol';
import type { FolderChange, VersionVector } from '@rockpool/protocol/live';
import { Batches, type Times } from './batches.ts';
import { sha256 } from './blocks.ts';
import type { Known } from './folder-index/decide.ts';
import { isGitignore } from './folder-index/git-rules.ts';
import { FormerVersions } from './former-versions.ts';
import type { Generation } from './generation.ts';
import { SHARED_VECTORS_MAX } from './limits.ts';
import { Owed } from './parcels/owed.ts';
import { heldShape } from './row-shapes.ts';
import type { Rows } from './rows.ts';

export interface Held extends Known {
  readonly stamp: string;
  /** Differs from `isExecutable` on a file system that cannot keep the bit. */
  readonly hasExecuteBit: boolean;
  /** The hashes of the blocks, in hex. Omitted if the file has only one block. */
  readonly hashes?: string | undefined;
  /** Identifies a folder on the disk. It stays the same after a rename. */
  readonly birth?: string | undefined;
  /** The generation with which this content came. The ledger sets it. */
  readonly since?: number | undefined;
}

export class Ledger {
  readonly index = new FolderIndex();
  /** Paths at which the index or the disk has changed. Whoever acts on them takes them out. */
  readonly touched = new Set<string>();
  /** The deleted paths whose content was not here, by its hash. Whoever acts on them takes them out. */
  readonly goneUnfetched = new Map<string, string>();
  /** Totals of what this device holds on its disk. */
  readonly counts = { files: 0, bytes: 0, conflicts: 0, unshared: 0 };
  /** The paths of the index that are named `.gitignore`. */
  readonly gitignores = new Set<string>();
  readonly rows: Rows;
  readonly generation: Generation;
  readonly batches: Batches;
  readonly former: FormerVersions;
  readonly owed: Owed;
  readonly #held = new Map<string, Held>();
  readonly #children = new Map<string, Set<string>>();
  /** The paths by content hash. A single path is kept as a string, because that is the usual case and a set takes 170 bytes. */
  readonly #byData = new Map<string, string | Set<string>>();
  readonly #vectors = new Map<string, VersionVector>();
  readonly #lacked = { files: 0, bytes: 0 };
  readonly #excused = new Set<string>();

  private constructor(rows: Rows, generation: Generation) {
    this.rows = rows;
    this.generation = generation;
    this.batches = new Batches(rows);
    this.former = new FormerVersions(rows);
    this.owed = new Owed(rows);
  }

  /** `undatedMs` is the time of the batches that have none. */
  static async load(rows: Rows, generation: Generation, undatedMs: number): Promise<Ledger> {
    const ledger = new Ledger(rows, generation);
    for await (const { bytes, madeMs } of ledger.batches.stored()) {
      const times = { madeMs: madeMs ?? undatedMs, isStored: madeMs !== undefined };
      ledger.addBatch(bytes, decoded(bytes).changes, times);
    }
    // The rows are read in parts, because memory used for all of them at once would not be fully returned to the system.
    for (const digit of '0123456789abcdef') {
      for (const [, [path, held]] of await rows.listJson(`h/${digit}`, heldShape)) {
        ledger.#remember(path, held);
      }
    }
    await ledger.former.load();
    await ledger.owed.load();
    // A release that stored no such rows may have replaced batches.
    for (const copy of ledger.owed.copies()) {
      const replaced = [...ledger.owed.to(copy)].filter((id) => !ledger.batches.get(id));
      ledger.owed.settle(copy, replaced);
    }
    ledger.goneUnfetched.clear();
    ledger.batches.beginSaving()();
    return ledger;
  }

  /** The files and links of the index whose content is not at their path, whether it is wanted or not. */
  get lacked(): { readonly files: number; readonly bytes: number } {
    const lacked = { ...this.#lacked };
    for (const path of this.#excused) {
      const target = this.#held.has(path) ? undefined : this.index.target(path);
      if (target?.kind !== 'file' && target?.kind !== 'link') continue;
      lacked.files--;
      lacked.bytes -= target.size;
    }
    return lacked;
  }

  /** [FOLD-29] A path that all computers leave out does not count as lacked, or none would ever have a complete copy. */
  excuse(path: string, isExcused: boolean): void {
    if (isExcused && !isLitter(path)) this.#excused.add(path);
    else this.#excused.delete(path);
  }

  held(path: string): Held | undefined {
    return this.#held.get(path);
  }

  allHeld(): ReadonlyMap<string, Held> {
    return this.#held;
  }

  childrenOf(path: string): readonly string[] {
    return [...(this.#children.get(path) ?? [])];
  }

  /** The held paths below this one, each before its parent. */
  below(path: string): readonly string[] {
    return this.childrenOf(path).flatMap((child) => [...this.below(child), child]);
  }

  /** The paths of the files with this hash. */
  pathsOf(data: string): Iterable<string> {
    const paths = this.#byData.get(data) ?? [];
    return typeof paths === 'string' ? [paths] : paths;
  }

  has(data: string): boolean {
    return this.#byData.has(data);
  }

  hold(path: string, given: Held | undefined): void {
    const before = this.#held.get(path);
    const isOld = before && given && isSameContent(before, given);
    const held = given && { ...given, since: isOld ? before.since : this.generation.number + 1 };
    this.#remember(path, held);
    if (held !== undefined) this.former.delete(path);
    // The removal of a deleted parent folder may have been waiting for this path to go.
    else if (parentOf(path) !== '') this.touched.add(parentOf(path));
    this.generation.noteChange();
    this.rows.putJson(`h/${sha256(Buffer.from(path))}`, held && [path, held]);
  }

  /** Forgets a path whose absence from the disk must not count as a deletion. */
  forget(path: string): void {
    this.hold(path, undefined);
    this.generation.noteForgetting();
  }

  addBatch(bytes: Bytes, changes: readonly FolderChange[], times: Times = { madeMs: Date.now() }) {
    const id = sha256(bytes);
    if (this.batches.get(id) !== undefined) return;
    for (const { path, kind } of changes) {
      const before =
        kind === 'deleted' && !this.#held.has(path) ? this.index.target(path) : undefined;
      if (before?.kind === 'file') this.goneUnfetched.set(before.data, path);
    }
    // The ancestors of a changed path may become folders, or stop being folders.
    const paths = new Set(changes.flatMap(({ path }) => [path, ...ancestorsOf(path)]));
    for (const path of paths) this.#countLacked(path, -1);
    const { touched, unused } = this.index.add(
      id,
      changes.map((change) => ({ ...change, vector: this.#shared(change.vector) })),
    );
    for (const path of paths) this.#countLacked(path, 1);
    for (const path of touched) this.touched.add(path);
    for (const path of touched.filter(isGitignore)) this.gitignores.add(path);
    this.batches.add(id, bytes, unused, times);
    for (const copy of this.owed.copies()) this.owed.settle(copy, unused);
  }

  /** Writes all changes at once, after `first` has made durable what they describe. False if there were none. */
  async save(first: () => Promise<void>): Promise<boolean> {
    if (!this.rows.hasUnwritten) return false;
    const onSaved = this.batches.beginSaving();
    await this.rows.write(first);
    onSaved();
    return true;
  }

  /** Reuses the index's strings where they are equal, so that each is in memory only once. */
  #remember(givenPath: string, given: Held | undefined): void {
    const [version] = this.index.versions(givenPath);
    const path = version?.path ?? givenPath;
    const isOfVersion = version?.vector.join() === given?.vector.join();
    const held = given && {
      kind: given.kind,
      size: given.size,
      data: version?.data === given.data ? version.data : given.data,
      isExecutable: given.isExecutable,
      modifiedMs: given.modifiedMs,
      vector: version && isOfVersion ? version.vector : this.#shared(given.vector),
      isUnshared: given.isUnshared === true,
      stamp: given.stamp,
      hasExecuteBit: given.hasExecuteBit,
      hashes: given.hashes,
      birth: given.birth,
      since: given.since,
    };
    this.#count(path, -1);
    setMember(this.#children, parentOf(path), path, held !== undefined);
    if (held === undefined) this.#held.delete(path);
    else this.#held.set(path, held);
    this.#count(path, 1);
    this.touched.add(path);
  }

  #count(path: string, by: 1 | -1): void {
    this.#countLacked(path, by);
    const held = this.#held.get(path);
    if (held === undefined) return;
    if (held.isUnshared) this.counts.unshared += by;
    if (isConflictCopy(path)) this.counts.conflicts += by;
    if (held.kind !== 'file') return;
    this.counts.files += by;
    this.counts.bytes += by * held.size;
    this.#setPathOf(held.data, path, by === 1);
  }

  #countLacked(path: string, by: 1 | -1): void {
    const [version, held] = [this.index.target(path), this.#held.get(path)];
    if (version?.kind !== 'file' && version?.kind !== 'link') return;
    if ((held && isSameContent(held, version)) || isLitter(path)) return;
    this.#lacked.files += by;
    this.#lacked.bytes += by * version.size;
  }

  #setPathOf(data: string, path: string, isIn: boolean): void {
    const paths = this.#byData.get(data);
    if (typeof paths === 'object') {
      if (isIn) paths.add(path);
      else if (paths.delete(path) && paths.size === 0) this.#byData.delete(data);
    } else if (isIn) this.#byData.set(data, paths === undefined ? path : new Set([paths, path]));
    else this.#byData.delete(data);
  }

  /** Returns one shared object for equal vectors. Most files have one of a few vectors, and a decoded one takes 400 bytes. */
  #shared(vector: VersionVector): VersionVector {
    const key = vector.join();
    const known = this.#vectors.get(key);
    if (known !== undefined) return known;
    if (this.#vectors.size >= SHARED_VECTORS_MAX) this.#vectors.clear();
    this.#vectors.set(key, vector);
    return vector;
  }
}

function setMember(sets: Map<string, Set<string>>, key: string, member: string, isIn: boolean) {
  const set = sets.get(key) ?? new Set();
  if (isIn) sets.set(key, set.add(member));
  else if (set.delete(member) && set.size === 0) sets.delete(key);
}
