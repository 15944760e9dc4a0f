// [FOLD-25] Decides what a folder's backup lacks and what it no longer needs. An item is a batch or the content of a
// file, identified by its hash.

import type { FolderChange } from '@rockpool/protocol/live';
import { FolderIndex, type Version } from './folder-index.ts';

export type Items = Pick<ReadonlySet<string>, 'has'>;

/** Describes what the backup lacks of one batch. */
export interface PendingUpload {
  /** Maps each file's hash to its size. */
  readonly files: Map<string, number>;
  /** Counts the changed paths, apart from directories, whose current state the backup lacks. */
  paths: number;
}

export interface DatedChanges {
  readonly id: string;
  readonly timeMs: number;
  readonly changes: readonly FolderChange[];
}

function* allVersions(index: FolderIndex): Generator<Version> {
  for (const path of index.paths()) yield* index.versions(path);
}

function hasContent({ kind, size }: FolderChange): boolean {
  return kind === 'file' && size > 0;
}

/** Whether the backup lacks the version's batch or its content. */
export function isLacked(version: Version, there: Items): boolean {
  return !there.has(version.batch) || (hasContent(version) && !there.has(version.data));
}

/**
 * Returns what the backup lacks, keyed by batch id. `there` has the backup's items, and `here` has the items that this
 * device can upload.
 */
export function pendingUploadsOf(
  versions: Iterable<Version>,
  there: Items,
  here: Items,
): ReadonlyMap<string, PendingUpload> {
  const debts = new Map<string, PendingUpload>();
  const isOwed = (item: string) => !there.has(item) && here.has(item);
  for (const version of versions) {
    const { batch, data, size, kind } = version;
    const owesContent = hasContent(version) && isOwed(data);
    if (!owesContent && !isOwed(batch)) continue;
    const debt = debts.get(batch) ?? { files: new Map(), paths: 0 };
    debts.set(batch, debt);
    if (owesContent) debt.files.set(data, size);
    if (kind !== 'folder') debt.paths++;
  }
  return debts;
}

/** Returns the batches and file contents that the versions in the index refer to. */
export function itemsOf(index: FolderIndex): Set<string> {
  const items = new Set<string>();
  for (const { batch, data } of allVersions(index)) items.add(batch).add(data);
  return items;
}

/**
 * Returns the items needed to restore the folder as it was at any time since `sinceMs`. `batches` are only those in the
 * backup, because a change that has not been uploaded may be lost with its computer. If the backup lacks a path's
 * newest content, all earlier contents of that path are needed.
 */
export function neededItems(batches: readonly DatedChanges[], there: Items, sinceMs: number) {
  const index = new FolderIndex();
  const young = batches.filter(({ timeMs }) => timeMs >= sinceMs);
  for (const { id, timeMs, changes } of batches) if (timeMs < sinceMs) index.add(id, changes);
  const needed = itemsOf(index);
  for (const { id, changes } of young) index.add(id, changes);
  const lacked = [...allVersions(index)].filter((it) => hasContent(it) && !there.has(it.data));
  const lackedData = new Set(lacked.map(({ data }) => data));
  // Every path that has had the missing content counts, because the file may have been renamed.
  const lackedPaths = new Set<string>();
  for (const { changes } of batches)
    for (const { path, data } of changes) if (lackedData.has(data)) lackedPaths.add(path);
  for (const { id, timeMs, changes } of batches) {
    for (const { path, data } of changes)
      if (timeMs >= sinceMs || (lackedPaths.has(path) && (there.has(data) || lackedData.has(data))))
        needed.add(id).add(data);
  }
  return needed;
}

/**
 * Returns whether a file has lost a conflict with another version at its path. Such a file is invisible until it is
 * renamed to a conflict copy (FOLD-6).
 */
export function isOutranked(index: FolderIndex, { kind, path, data }: Version): boolean {
  return kind === 'file' && index.target(path)?.data !== data;
}

interface WithItemSizes {
  /** Maps each item to its size in bytes. */
  readonly items: ReadonlyMap<string, number>;
}

/**
 * Returns the items and bytes that each bundle must keep. `bundles` must be sorted newest first. An item that is in
 * several bundles is always assigned to the newest, so that two devices cannot each delete a different copy of it.
 */
export function sharesOf<P extends WithItemSizes>(bundles: readonly P[], needed: Items) {
  const seen = new Set<string>();
  return bundles.map((bundle) => {
    const kept = new Set([...bundle.items.keys()].filter((it) => needed.has(it) && !seen.has(it)));
    const sum = (items: Iterable<string>) =>
      [...items].reduce((bytes, it) => bytes + (bundle.items.get(it) ?? 0), 0);
    for (const item of kept) seen.add(item);
    return { bundle, kept, keptBytes: sum(kept), bytes: sum(bundle.items.keys()) };
  });
}
