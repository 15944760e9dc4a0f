// [FOLD-25] What a copy owes to the backup, and what of that goes into the next parcel. The listing is the receipt.

import type { Bytes } from '@rockpool/protocol';
import { BUNDLE_BATCHES_MAX } from '@rockpool/protocol/limits';
import { LINE_BYTES, packedBytesOf } from '../bundle-file.ts';
import { type Debt, debtsOf, type Items, isLacked } from '../folder-index/backup-plan.ts';
import type { Version } from '../folder-index/folder-index.ts';
import { MatchingPaths } from '../folder-index/matching-paths.ts';
import { IN_BACKUP, MANIFEST_BYTES_MAX } from '../limits.ts';
import type { BackupBundle, BackupBundles } from './backup-bundles.ts';
import type { Copy } from './copy.ts';
import type { StoredFolder } from './stored-folder.ts';

/** What a parcel adds to its only file. */
const OVERHEAD_BYTES = 4 * LINE_BYTES;

export class BackupDebts {
  readonly #backup: BackupBundles;
  readonly #stored: StoredFolder;
  readonly #copy: Copy;
  readonly #lacked: MatchingPaths;
  /** The keys of the parcels with which `#lacked` was last compared. */
  #compared: readonly string[] = [];
  readonly #known = new WeakMap<object, { revision: string; debts: ReadonlyMap<string, Debt> }>();

  constructor(backup: BackupBundles, stored: StoredFolder, copy: Copy) {
    this.#backup = backup;
    this.#stored = stored;
    this.#copy = copy;
    this.#lacked = new MatchingPaths(copy.index);
  }

  /** By batch: what must be uploaded. */
  owed(): ReadonlyMap<string, Debt> {
    return this.#against(this.#stored.items());
  }

  /** That, and what an empty device would not find yet. */
  unsafe(): ReadonlyMap<string, Debt> {
    const unnamed = this.unnamed();
    if (unnamed.length === 0) return this.owed();
    return this.#against(this.#stored.items(unnamed));
  }

  /** The parcels whose records the backup does not list. Another device may have gone before it has put its own. */
  unnamed(): readonly BackupBundle[] {
    const backup = this.#backup;
    if (!backup.hasListedRecords) return [];
    return this.#stored.listed().filter((it) => !backup.isNamed(it));
  }

  fits(size: number, freeBytes = this.#backup.lastFreeBytes ?? Infinity): boolean {
    return packedBytesOf(size) <= Math.min(freeBytes, this.#backup.bytesMax - OVERHEAD_BYTES);
  }

  /** The batches of which something can go. */
  sendable(): ReadonlySet<string> {
    const there = this.#stored.items();
    const mayGo = ([id, { files }]: readonly [string, Debt]) =>
      this.#isOwed(id, there) || [...files.values()].some((it) => this.fits(it));
    return new Set([...this.owed()].filter(mayGo).map(([id]) => id));
  }

  /** A batch follows all of its content that can go, so that the backup names no file that it is yet to get. */
  pack(ids: readonly string[], usualBytes: number) {
    const [batches, files, owed] = [[] as Bytes[], new Map<string, number>(), this.owed()];
    let [bytes, manifestBytes, freeBytes] = [
      2 * LINE_BYTES,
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
    // A document does not wait behind a film.
    const large = new Set(ids.filter((id) => sizesOf(id).some((it) => it > IN_BACKUP.usualBytes)));
    for (const id of [...ids.filter((it) => !large.has(it)), ...large]) {
      for (const [hash, size] of owed.get(id)?.files ?? []) {
        if (files.has(hash) || !this.fits(size, freeBytes)) continue;
        if (!takes(packedBytesOf(size), LINE_BYTES)) return { batches, files, isFull: true };
        files.set(hash, size);
        freeBytes -= packedBytesOf(size);
      }
      const batch = this.#isOwed(id, there) ? this.#copy.batch(id) : undefined;
      if (batch && !takes(0, batch.length + LINE_BYTES)) return { batches, files, isFull: true };
      if (batch) batches.push(batch);
    }
    return { batches, files, isFull: false };
  }

  #isOwed(batch: string, there: Items): boolean {
    return !there.has(batch) && this.#copy.has(batch);
  }

  #against(there: Items): ReadonlyMap<string, Debt> {
    const [revision, known] = [this.#copy.revision(), this.#known.get(there)];
    if (known?.revision === revision) return known.debts;
    const debts = debtsOf(this.#lackedVersions(), there, this.#copy);
    this.#known.set(there, { revision, debts });
    return debts;
  }

  /** What an empty device would not find. Only the loss of a parcel takes a pass over the whole index. */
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
