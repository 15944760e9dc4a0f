// Finds blocks by their leaf hash in the complete files of this device. Files are added when a search needs them, and the index
// is dropped after a while without a search. A result is only a hint: the block must be verified after it is read.

import { type Bytes, LEAVES_PER_FRAME_MAX } from '@rockpool/protocol';
import type { Clock } from '../../base/ports.ts';
import { REUSE_INDEX_BLOCKS_MAX, REUSE_INDEX_KEPT_MS } from '../limits.ts';
import type { FileRegistry } from './file-registry.ts';
import { splitLeaves } from './leaf-requests.ts';
import type { SharedFile } from './shared-file.ts';

export interface StoredBlock {
  readonly file: SharedFile;
  readonly block: number;
}

export type FindBlock = (leaf: Bytes) => StoredBlock | undefined;

interface Entry extends StoredBlock {
  /** Points to the same block in another file. */
  readonly next: Entry | undefined;
}

interface Table {
  /** The map's keys are the results of `keyOf`. */
  readonly entries: Map<number, Entry>;
  /** Each promise resolves when the file's leaves have been added. */
  readonly files: Map<SharedFile, Promise<void>>;
  blocks: number;
}

export class LeafIndex {
  readonly #clock: Clock;
  readonly #registry: FileRegistry;
  #table: Table | undefined;
  #cancelTimer: (() => void) | undefined;
  #isStopped = false;

  constructor(clock: Clock, registry: FileRegistry) {
    this.#clock = clock;
    this.#registry = registry;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer?.();
  }

  /**
   * Prepares a search of the allowed files for the blocks of a file of the given size. Resolves with undefined if no
   * file is allowed.
   */
  async search(
    size: number,
    isAllowed: (file: SharedFile) => boolean,
  ): Promise<FindBlock | undefined> {
    const files: SharedFile[] = [];
    for (const { file } of this.#registry.all()) {
      if (file.complete && file.blocks > 1 && isAllowed(file)) files.push(file);
    }
    if (files.length === 0 || this.#isStopped) return undefined;
    const table = this.#getOrCreateTable();
    // Files of a similar size are indexed first, because an earlier version of the file has about the same size.
    const distance = (file: SharedFile) => Math.abs(file.size - size);
    const added = files.filter((file) => !table.files.has(file));
    for (const file of added.sort((a, b) => distance(a) - distance(b))) {
      if (!table.files.has(file))
        table.files.set(
          file,
          // The error can be dropped: the store logs its failure, and the blocks of this file are just not reused.
          this.#add(table, file).catch(() => {}),
        );
      await table.files.get(file);
    }
    await Promise.all(files.map((file) => table.files.get(file)));
    return (leaf) => {
      let original: Entry | undefined;
      for (let entry = table.entries.get(keyOf(leaf)); entry !== undefined; entry = entry.next) {
        const { file } = entry;
        if (this.#registry.get(file.id)?.file !== file || !isAllowed(file)) continue;
        // A file read in place from the person's disk may have changed unnoticed, so a copy in the store is preferred.
        if (!file.use.isInPlace) return entry;
        original ??= entry;
      }
      return original;
    };
  }

  #getOrCreateTable(): Table {
    // A full index is left to expire, so that it is rebuilt without the files that have been deleted in the meantime.
    if (this.#table !== undefined && this.#table.blocks >= REUSE_INDEX_BLOCKS_MAX)
      return this.#table;
    this.#cancelTimer?.();
    this.#cancelTimer = this.#clock.after(REUSE_INDEX_KEPT_MS, () => {
      this.#table = undefined;
    });
    this.#table ??= { entries: new Map(), files: new Map(), blocks: 0 };
    return this.#table;
  }

  async #add(table: Table, file: SharedFile): Promise<void> {
    for (let from = 0; from < file.blocks; from += LEAVES_PER_FRAME_MAX) {
      if (this.#isStopped || table.blocks >= REUSE_INDEX_BLOCKS_MAX) return;
      for (const [at, leaf] of splitLeaves(await file.leaves(from)).entries()) {
        const key = keyOf(leaf);
        const next = table.entries.get(key);
        if (next?.file === file) continue;
        table.entries.set(key, { file, block: from + at, next });
        table.blocks++;
      }
    }
  }
}

/** Returns the first 48 bits of a leaf. If two leaves share these bits, a block is read in vain and then fetched. */
function keyOf(leaf: Bytes): number {
  let key = 0;
  for (let at = 0; at < 6; at++) key = key * 256 + (leaf[at] ?? 0);
  return key;
}
