// [FOLD-31] Stores this device's state of a shared folder: the signed batches, the index derived from the batches, and
// what the device last saw at each path of its disk. Only totals and the pages in use are in memory.

import {
  ancestorsOf,
  childOf,
  isLitter,
  nameOf,
  parentOf,
} from '@rockpool/client-core/folder-paths';
import {
  decodeStoredBatch,
  FolderIndex,
  isConflictCopy,
  isSameContent,
} from '@rockpool/client-core/folders';
import type { Bytes } from '@rockpool/protocol';
import type { FolderChange } from '@rockpool/protocol/live';
import { Batches, type Times } from './batches.ts';
import { sha256 } from './blocks.ts';
import { Owed } from './bundles/owed.ts';
import { ContentPaths } from './content-paths.ts';
import { isGitignore } from './folder-index/git-rules.ts';
import { FormerVersions } from './former-versions.ts';
import type { Generation } from './generation.ts';
import { asStored, type Held, ledgerMaps } from './ledger-maps.ts';
import { heldRowSchema, totalsSchema } from './row-schemas.ts';
import type { Rows } from './rows.ts';

const TOTALS_ROW = 'totals';

export class Ledger {
  readonly index: FolderIndex;
  /** The set has the paths at which the index or the disk has changed. The code that handles a path removes it from the set. */
  readonly touched = new Set<string>();
  /** If true, all paths count as touched, although `touched` does not list them. */
  isAllTouched = false;
  /**
   * Maps content hashes to deleted paths whose content was never fetched to this device. The code that handles the
   * entries removes them.
   */
  readonly goneUnfetched = new Map<string, string>();
  /** These totals count what this device has on its disk. */
  readonly counts = { files: 0, bytes: 0, conflicts: 0, unshared: 0 };
  readonly rows: Rows;
  readonly generation: Generation;
  readonly batches: Batches;
  readonly former: FormerVersions;
  readonly owed: Owed;
  /** Called with a file's hash when a path no longer has that content. */
  onReleased = (_data: string) => {};
  readonly #maps: ReturnType<typeof ledgerMaps>;
  readonly #content: ContentPaths;
  readonly #lacked = { files: 0, bytes: 0 };
  readonly #excused = new Set<string>();
  readonly #hasMaps: boolean;
  #haveMapsChanged = false;
  #saving: Promise<unknown> | undefined;

  private constructor(rows: Rows, generation: Generation) {
    const totals = rows.getJson(TOTALS_ROW, totalsSchema);
    this.rows = rows;
    this.generation = generation;
    this.batches = new Batches(rows);
    this.former = new FormerVersions(rows);
    this.owed = new Owed(rows);
    this.#maps = ledgerMaps(rows);
    this.#content = new ContentPaths(rows, this.#maps.twins);
    this.#hasMaps = totals !== undefined;
    this.index = new FolderIndex(this.#maps, totals?.versions);
    Object.assign(this.counts, totals?.counts);
    Object.assign(this.#lacked, totals?.lacked);
  }

  /** `undatedMs` is the time given to stored batches that have no time. */
  static async load(rows: Rows, generation: Generation, undatedMs: number): Promise<Ledger> {
    const ledger = new Ledger(rows, generation);
    if (ledger.#hasMaps) await ledger.batches.load(ledger.#maps.uses.keys());
    else await ledger.#buildMaps(undatedMs);
    await ledger.former.load();
    await ledger.owed.load();
    // Owed batches that no longer exist are settled, because a release that did not track owed batches may have
    // replaced them.
    for (const copy of ledger.owed.copies()) {
      const replaced = [...ledger.owed.to(copy)].filter((id) => !ledger.batches.has(id));
      ledger.owed.settle(copy, replaced);
    }
    ledger.touchAll();
    ledger.batches.beginSaving()();
    return ledger;
  }

  /**
   * Builds the maps from version 1 rows, or from the batches that remain after a folder was left. The next save stores
   * the maps and deletes the replaced rows in one write.
   */
  async #buildMaps(undatedMs: number): Promise<void> {
    for await (const { bytes, madeMs = undatedMs } of this.batches.stored())
      this.addBatch(bytes, decodeStoredBatch(bytes).changes, { madeMs, isStored: true });
    const rows = await this.rows.listJson('h/', heldRowSchema);
    // The rows are sorted by path, so that they fill one page after another.
    for (const [key, [path, held]] of rows.sort(([, [a]], [, [b]]) => (a < b ? -1 : 1))) {
      this.#remember(path, held);
      this.rows.put(`h/${key}`, undefined);
    }
    this.goneUnfetched.clear();
  }

  touchAll(): void {
    this.isAllTouched = this.index.size > 0 || this.holdsAny;
  }

  /** Returns the touched paths, and clears the set. */
  takeTouched(): readonly string[] {
    if (this.isAllTouched) {
      for (const path of this.index.paths()) this.touched.add(path);
      // A directory that has paths below it in the index need not have a version of its own, so such directories are
      // added separately.
      for (const path of this.#maps.below.keys()) this.touched.add(path);
      for (const [path] of this.allHeld()) this.touched.add(path);
    }
    const paths = [...this.touched];
    this.touched.clear();
    this.isAllTouched = false;
    return paths;
  }

  /** Returns the paths in the index that are named `.gitignore`. */
  gitignores(): Iterable<string> {
    return this.#maps.gitignores.keys();
  }

  /** Returns the paths that `lacked` counts, plus the excused paths and system files such as `.DS_Store`. */
  lackedPaths(): Iterable<string> {
    return this.#maps.lacked.keys();
  }

  /**
   * Counts the files and symbolic links of the index whose content is not at their path on disk, whether or not the
   * content is wanted.
   */
  get lacked(): { readonly files: number; readonly bytes: number } {
    const lacked = { ...this.#lacked };
    for (const path of this.#excused) {
      const target = this.held(path) ? undefined : this.index.target(path);
      if (target?.kind !== 'file' && target?.kind !== 'link') continue;
      lacked.files--;
      lacked.bytes -= target.size;
    }
    return lacked;
  }

  /**
   * [FOLD-29] A path that all computers exclude does not count as lacked, because otherwise no computer would ever have
   * a complete copy.
   */
  excuse(path: string, isExcused: boolean): void {
    if (isExcused && !isLitter(path)) this.#excused.add(path);
    else this.#excused.delete(path);
  }

  held(path: string): Held | undefined {
    return this.#maps.held.get(heldKey(path));
  }

  get holdsAny(): boolean {
    return !this.#maps.held.keys().next().done;
  }

  *allHeld(): Generator<readonly [path: string, held: Held]> {
    for (const [key, held] of this.#maps.held.entries()) yield [pathOfHeldKey(key), held];
  }

  childrenOf(path: string): readonly string[] {
    return Array.from(this.#maps.held.keys(`${path}\0`), pathOfHeldKey);
  }

  /** Returns the ledger's on-disk paths below `path`, with each child before its parent. */
  below(path: string): readonly string[] {
    return this.childrenOf(path).flatMap((child) => [...this.below(child), child]);
  }

  /** Yields the paths of the files that have this hash. */
  *pathsOf(data: string): Generator<string> {
    for (const path of this.#content.of(data)) if (this.held(path)?.data === data) yield path;
  }

  has(data: string): boolean {
    return !this.pathsOf(data).next().done;
  }

  hold(path: string, given: Held | undefined): void {
    const before = this.held(path);
    const isOld = before && given && isSameContent(before, given);
    const held = given && { ...given, since: isOld ? before.since : this.generation.number + 1 };
    this.#remember(path, held);
    if (held !== undefined) this.former.delete(path);
    // The removal of a deleted parent folder may have been waiting for this path to go.
    else if (parentOf(path) !== '') this.touched.add(parentOf(path));
    this.generation.trackChange();
    if (before?.kind === 'file' && !isOld) this.onReleased(before.data);
  }

  /** Forgets a path whose absence from the disk must not count as a deletion. */
  forget(path: string): void {
    this.hold(path, undefined);
    this.generation.trackForgetting();
  }

  addBatch(
    bytes: Bytes,
    changes: readonly FolderChange[],
    times: Times & { isStored?: boolean } = { madeMs: Date.now() },
  ) {
    const id = sha256(bytes);
    if (this.batches.has(id)) return;
    this.#haveMapsChanged = true;
    for (const { path, kind } of changes) {
      const before = kind === 'deleted' && !this.held(path) ? this.index.target(path) : undefined;
      if (before?.kind === 'file') this.goneUnfetched.set(before.data, path);
    }
    // The ancestors of a changed path may become folders, or stop being folders.
    const paths = new Set(changes.flatMap(({ path }) => [path, ...ancestorsOf(path)]));
    for (const path of paths) this.#countLacked(path, -1);
    const { touched, unused } = this.index.add(id, changes);
    for (const path of paths) this.#countLacked(path, 1);
    for (const path of touched) this.touched.add(path);
    for (const path of touched.filter(isGitignore)) this.#maps.gitignores.set(path, 1);
    this.batches.add(id, bytes, unused, times);
    for (const copy of this.owed.copies()) this.owed.settle(copy, unused);
  }

  /**
   * Writes all changes atomically, after `first` has made the files that the changes describe durable. Returns false if
   * there were no changes.
   */
  async save(first: () => Promise<void>): Promise<boolean> {
    // Writes must not overlap, because the pages of a later write depend on the pages of an earlier write.
    while (this.#saving !== undefined) await this.#saving;
    if (this.#haveMapsChanged) {
      for (const map of Object.values(this.#maps)) map.flush();
      const [{ counts }, lacked] = [this, this.#lacked];
      this.rows.putJson(TOTALS_ROW, { versions: this.index.size, counts, lacked });
      this.#haveMapsChanged = false;
    }
    if (!this.rows.hasUnwritten) return false;
    const onSaved = this.batches.beginSaving();
    const writing = this.rows.write(first).finally(() => (this.#saving = undefined));
    this.#saving = Promise.allSettled([writing]);
    await writing;
    onSaved();
    return true;
  }

  /** Resolves when no write is in progress. No row is read or written afterwards. */
  async close(): Promise<void> {
    this.rows.close();
    await this.#saving;
  }

  dropCaches(): void {
    for (const map of Object.values(this.#maps)) map.dropCache();
  }

  #remember(path: string, held: Held | undefined): void {
    this.#haveMapsChanged = true;
    this.#count(path, -1);
    if (held === undefined) this.#maps.held.delete(heldKey(path));
    else this.#maps.held.set(heldKey(path), asStored(held));
    this.#count(path, 1);
    this.touched.add(path);
  }

  #count(path: string, by: 1 | -1): void {
    this.#countLacked(path, by);
    const held = this.held(path);
    if (held === undefined) return;
    if (held.isUnshared) this.counts.unshared += by;
    if (isConflictCopy(path)) this.counts.conflicts += by;
    if (held.kind !== 'file') return;
    this.counts.files += by;
    this.counts.bytes += by * held.size;
    if (by === 1) this.#content.add(held.data, path);
    else this.#content.delete(held.data, path);
  }

  #countLacked(path: string, by: 1 | -1): void {
    const version = this.index.target(path);
    if (version?.kind !== 'file' && version?.kind !== 'link') return;
    const held = this.held(path);
    if (held && isSameContent(held, version)) return;
    if (by === 1) this.#maps.lacked.set(path, 1);
    else this.#maps.lacked.delete(path);
    if (isLitter(path)) return;
    this.#lacked.files += by;
    this.#lacked.bytes += by * version.size;
  }
}

/** No path contains a zero byte, so the keys of a directory's children share a prefix that no other key has. */
function heldKey(path: string): string {
  return `${parentOf(path)}\0${nameOf(path)}`;
}

function pathOfHeldKey(key: string): string {
  const at = key.indexOf('\0');
  return childOf(key.slice(0, at), key.slice(at + 1));
}
