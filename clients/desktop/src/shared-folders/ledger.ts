// What a device stores of a shared folder: the signed batches, from which the index is built, and what it last saw at each
// path of its disk.

import type { StorePort } from '@rockpool/client-core';
import type { Bytes } from '@rockpool/protocol';
import {
  FOLDER_BATCH_BYTES_MAX,
  FOLDER_BATCH_CHANGES_MAX,
  type FolderChange,
  readFolderBatch,
  readFolderChanges,
  type VersionVector,
} from '@rockpool/protocol/live';
import type { Known } from '../folder-index/decide.ts';
import { FolderIndex } from '../folder-index/folder-index.ts';
import { parentOf } from '../folder-index/paths.ts';
import { sha256 } from './blocks.ts';
import { SHARED_VECTORS_MAX } from './limits.ts';

export interface Held extends Known {
  readonly stamp: string;
  /** Differs from `isExecutable` on a file system that cannot keep the bit. */
  readonly hasExecuteBit: boolean;
  /** Of the blocks, in hex, if there are several. */
  readonly hashes?: string | undefined;
}

/** Numbers the batches of all folders, so that a folder that is left and joined again repeats no number. */
let lastSeq = 1;

export class Ledger {
  readonly index = new FolderIndex();
  /** Paths at which the index or the disk has changed. Whoever acts on them takes them out. */
  readonly touched = new Set<string>();
  readonly #store: StorePort;
  readonly #prefix: string;
  readonly #held = new Map<string, Held>();
  readonly #children = new Map<string, Set<string>>();
  /** Most content is at one path, and a set takes 170 bytes. */
  readonly #byData = new Map<string, string | Set<string>>();
  readonly #vectors = new Map<string, VersionVector>();
  /** By id, with rising `seq`. */
  readonly #batches = new Map<string, { readonly bytes: Bytes; readonly seq: number }>();
  readonly #unwritten = new Map<string, Bytes | undefined>();
  #storedSeq = 0;

  private constructor(store: StorePort, folder: string) {
    this.#store = store;
    this.#prefix = `shared-folder/${folder}/`;
  }

  static async load(store: StorePort, folder: string): Promise<Ledger> {
    const ledger = new Ledger(store, folder);
    for (const [, bytes] of await store.list(`${ledger.#prefix}b/`)) {
      const batch = readFolderBatch(bytes);
      const changes = batch.ok ? readFolderChanges(batch.value.changes) : batch;
      if (!changes.ok) throw new Error(`a stored batch cannot be read: ${changes.detail}`);
      ledger.addBatch(bytes, changes.value);
    }
    // In parts, because the system does not get back all the memory that the rows take at one time.
    for (const digit of '0123456789abcdef') {
      for (const [, bytes] of await store.list(`${ledger.#prefix}h/${digit}`)) {
        const [path, held] = JSON.parse(Buffer.from(bytes).toString()) as [string, Held];
        ledger.#remember(path, held);
      }
    }
    ledger.#unwritten.clear();
    ledger.#storedSeq = lastSeq;
    return ledger;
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

  hold(path: string, held: Held | undefined): void {
    this.#remember(path, held);
    this.#unwritten.set(
      `h/${sha256(Buffer.from(path))}`,
      held && Buffer.from(JSON.stringify([path, held])),
    );
  }

  batch(id: string): Bytes | undefined {
    return this.#batches.get(id)?.bytes;
  }

  addBatch(bytes: Bytes, changes: readonly FolderChange[]): void {
    const id = sha256(bytes);
    if (this.#batches.has(id)) return;
    this.#batches.set(id, { bytes, seq: ++lastSeq });
    this.#unwritten.set(`b/${id}`, bytes);
    const { touched, unused } = this.index.add(
      id,
      changes.map((change) => ({ ...change, vector: this.#shared(change.vector) })),
    );
    for (const path of touched) this.touched.add(path);
    for (const old of unused) {
      this.#batches.delete(old);
      this.#unwritten.set(`b/${old}`, undefined);
    }
  }

  /** Only stored batches are listed: a device that forgot one of its own would use its counters again. */
  list(after: number, max: number): { ids: string[]; upTo: number; isCut: boolean } {
    const ids = [];
    for (const [id, { seq }] of this.#batches) {
      if (seq > this.#storedSeq) break;
      if (ids.length === max) return { ids, upTo: seq - 1, isCut: true };
      if (seq > after) ids.push(id);
    }
    return { ids, upTo: this.#storedSeq, isCut: false };
  }

  /** Writes all changes at once, after `first` has made durable what they describe. False if there were none. */
  async save(first: () => Promise<void>): Promise<boolean> {
    if (this.#unwritten.size === 0) return false;
    const rows = [...this.#unwritten].map(([key, value]) => [this.#prefix + key, value] as const);
    const seq = lastSeq;
    this.#unwritten.clear();
    await first();
    await this.#store.write(rows);
    this.#storedSeq = seq;
    return true;
  }

  /** Deletes all rows, together with the given one. */
  async erase(also: string): Promise<void> {
    const keys = (await this.#store.list(this.#prefix)).map(([key]) => key);
    await this.#store.write([also, ...keys].map((key) => [key, undefined]));
  }

  /** Uses the texts of the index where they are equal, so that memory has each only once. */
  #remember(givenPath: string, given: Held | undefined): void {
    const [version] = this.index.versions(givenPath);
    const path = version?.path ?? givenPath;
    const held = given && {
      kind: given.kind,
      size: given.size,
      data: version?.data === given.data ? version.data : given.data,
      isExecutable: given.isExecutable,
      modifiedMs: given.modifiedMs,
      vector: this.#shared(given.vector),
      isUnshared: given.isUnshared === true,
      stamp: given.stamp,
      hasExecuteBit: given.hasExecuteBit,
      hashes: given.hashes,
    };
    const before = this.#held.get(path);
    if (before?.kind === 'file') this.#setPathOf(before.data, path, false);
    if (held?.kind === 'file') this.#setPathOf(held.data, path, true);
    setMember(this.#children, parentOf(path), path, held !== undefined);
    if (held === undefined) this.#held.delete(path);
    else this.#held.set(path, held);
    this.touched.add(path);
  }

  #setPathOf(data: string, path: string, isIn: boolean): void {
    const paths = this.#byData.get(data);
    if (typeof paths === 'object') {
      if (isIn) paths.add(path);
      else if (paths.delete(path) && paths.size === 0) this.#byData.delete(data);
    } else if (isIn) this.#byData.set(data, paths === undefined ? path : new Set([paths, path]));
    else this.#byData.delete(data);
  }

  /** Most files have one of a few vectors, and a decoded one takes 400 bytes. */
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

/** Divides changes, in their order, into groups that fit into a batch. */
export function inBatches(changes: readonly FolderChange[]): readonly FolderChange[][] {
  const batches: FolderChange[][] = [];
  let bytes = 0;
  for (const change of changes) {
    const atMost = 200 + 3 * change.path.length + change.data.length + 20 * change.vector.length;
    const last = batches.at(-1);
    const fits = bytes + atMost < FOLDER_BATCH_BYTES_MAX;
    if (last !== undefined && fits && last.length < FOLDER_BATCH_CHANGES_MAX) {
      last.push(change);
      bytes += atMost;
    } else {
      batches.push([change]);
      bytes = atMost;
    }
  }
  return batches;
}
