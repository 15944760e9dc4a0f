// [FOLD-25] Computes which batches of changes and which files of a local folder the backup lacks, and which of them go
// into the next bundle. A bundle counts as uploaded only once the server lists it.

import type { Bytes } from '@rockpool/protocol';
import { BUNDLE_BATCHES_MAX } from '@rockpool/protocol/limits';
import { MANIFEST_ENTRY_BYTES, packedBytesOf } from '../bundle-file.ts';
import {
  type Items,
  isLacked,
  type PendingUpload,
  pendingUploadsOf,
} from '../folder-index/backup-plan.ts';
import type { Version } from '../folder-index/folder-index.ts';
import { MatchingPaths } from '../folder-index/matching-paths.ts';
import { IN_BACKUP, MANIFEST_BYTES_MAX } from '../limits.ts';
import type { BackupBundle, BackupBundles } from './backup-bundles.ts';
import type { Copy } from './copy.ts';
import type { StoredFolder } from './stored-folder.ts';

/** A bundle with a single file is at most this much larger than the packed file. */
const OVERHEAD_BYTES = 4 * MANIFEST_ENTRY_BYTES;

export class PendingUploads {
  readonly #backup: BackupBundles;
  readonly #stored: StoredFolder;
  readonly #copy: Copy;
  readonly #lacked: MatchingPaths;
  /** The keys of the bundles that the backup had when `#lacked` was last computed. */
  #compared: readonly string[] = [];
  readonly #known = new WeakMap<
    object,
    { revision: string; debts: ReadonlyMap<string, PendingUpload> }
  >();

  constructor(backup: BackupBundles, stored: StoredFolder, copy: Copy) {
    this.#backup = backup;
    this.#stored = stored;
    this.#copy = copy;
    this.#lacked = new MatchingPaths(copy.index);
  }

  /** Returns what must still be uploaded, keyed by batch id. */
  owed(): ReadonlyMap<string, PendingUpload> {
    return this.#against(this.#stored.items());
  }

  /**
   * Like `owed`, but includes uploaded bundles whose records the backup lacks, since a new device cannot find those.
   */
  unsafe(): ReadonlyMap<string, PendingUpload> {
    const unnamed = this.unnamed();
    if (unnamed.length === 0) return this.owed();
    return this.#against(this.#stored.items(unnamed));
  }

  /**
   * Returns the bundles whose records the backup does not list. Another device may have gone offline before uploading
   * the record of its bundle.
   */
  unnamed(): readonly BackupBundle[] {
    const backup = this.#backup;
    if (!backup.hasListedRecords) return [];
    return this.#stored.listed().filter((it) => !backup.isNamed(it));
  }

  fits(size: number, freeBytes = this.#backup.lastFreeBytes ?? Infinity): boolean {
    return packedBytesOf(size) <= Math.min(freeBytes, this.#backup.bytesMax - OVERHEAD_BYTES);
  }

  /** Returns the ids of the batches for which the batch itself or one of its files can be uploaded. */
  sendable(): ReadonlySet<string> {
    const there = this.#stored.items();
    const mayGo = ([id, { files }]: readonly [string, PendingUpload]) =>
      this.#isOwed(id, there) || [...files.values()].some((it) => this.fits(it));
    return new Set([...this.owed()].filter(mayGo).map(([id]) => id));
  }

  /**
   * Selects the content of the next bundle. A batch is packed only after all its uploadable files, so that no reader
   * sees a file whose content has yet to be uploaded.
   */
  pack(ids: readonly string[], usualBytes: number) {
    const [batches, files, owed] = [[] as Bytes[], new Map<string, number>(), this.owed()];
    let [bytes, manifestBytes, freeBytes] = [
      2 * MANIFEST_ENTRY_BYTES,
      0,
      this.#backup.lastFreeBytes ?? Infinity,
    ];
    const takes = (added: number, line: number) => {
      [bytes, manifestBytes] = [bytes + added + line, manifestBytes + line];
      const isOver =
        bytes > Math.min(this.#backup.bytesMax, usualBytes) ||
        manifestBytes > MANIFEST_BYTES_MAX / 2 ||
        batches.length === BUNDLE_BATCHES_MAX;
      return !isOver || batches.length + files.size === 0;
    };
    const there = this.#stored.items();
    const sizesOf = (id: string) => [...(owed.get(id)?.files.values() ?? [])];
    // Batches with large files go last, so that a document does not wait behind a film.
    const large = new Set(ids.filter((id) => sizesOf(id).some((it) => it > IN_BACKUP.usualBytes)));
    for (const id of [...ids.filter((it) => !large.has(it)), ...large]) {
      for (const [hash, size] of owed.get(id)?.files ?? []) {
        if (files.has(hash) || !this.fits(size, freeBytes)) continue;
        if (!takes(packedBytesOf(size), MANIFEST_ENTRY_BYTES))
          return { batches, files, isFull: true };
        files.set(hash, size);
        freeBytes -= packedBytesOf(size);
      }
      const batch = this.#isOwed(id, there) ? this.#copy.batch(id) : undefined;
      if (batch && !takes(0, batch.length + MANIFEST_ENTRY_BYTES))
        return { batches, files, isFull: true };
      if (batch) batches.push(batch);
    }
    return { batches, files, isFull: false };
  }

  #isOwed(batch: string, there: Items): boolean {
    return !there.has(batch) && this.#copy.has(batch);
  }

  #against(there: Items): ReadonlyMap<string, PendingUpload> {
    const [revision, known] = [this.#copy.revision(), this.#known.get(there)];
    if (known?.revision === revision) return known.debts;
    const debts = pendingUploadsOf(this.#lackedVersions(), there, this.#copy);
    this.#known.set(there, { revision, debts });
    return debts;
  }

  /**
   * Returns the versions that a new device would not find in the backup. The whole index is scanned only after a bundle
   * was lost.
   */
  #lackedVersions(): readonly Version[] {
    const unnamed = this.unnamed();
    const named = this.#stored.listed().filter((it) => !unnamed.includes(it));
    const keys = new Set(named.map(({ key }) => key));
    if (!this.#compared.every((key) => keys.has(key))) this.#lacked.reset();
    this.#compared = [...keys];
    const there = this.#stored.items(unnamed);
    return this.#lacked.versions((it) => isLacked(it, there));
  }
}
