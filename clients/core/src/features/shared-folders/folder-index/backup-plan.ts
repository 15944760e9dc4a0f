// [FOLD-25] Decides what a folder's backup lacks, and what it needs no more. An item is a batch or the content of a file, by its hash.

import type { FolderChange } from '@rockpool/protocol/live';
import { FolderIndex, type Version } from './folder-index.ts';

export type Items = Pick<ReadonlySet<string>, 'has'>;

/** What the backup lacks of one batch. */
export interface Debt {
  /** The size of each file, by its hash. */
  readonly files: Map<string, number>;
  /** The changed paths, apart from directories, that the backup does not have as they are now. */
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

/** By batch. `here` has the items that this device can upload. */
export function debtsOf(
  versions: Iterable<Version>,
  there: Items,
  here: Items,
): ReadonlyMap<string, Debt> {
  const debts = new Map<string, Debt>();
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

/** The items that make up the folder as the index has it. */
export function itemsOf(index: FolderIndex): Set<string> {
  const items = new Set<string>();
  for (const { batch, data } of allVersions(index)) items.add(batch).add(data);
  return items;
}

/**
 * The items of each state that the backup has had since `sinceMs`. Only its own batches can replace anything there, because a change that
 * has not been uploaded may be lost with its computer. A path whose newest content the backup lacks keeps all its earlier ones.
 */
export function neededItems(batches: readonly DatedChanges[], there: Items, sinceMs: number) {
  const index = new FolderIndex();
  const young = batches.filter(({ timeMs }) => timeMs >= sinceMs);
  for (const { id, timeMs, changes } of batches) if (timeMs < sinceMs) index.add(id, changes);
  const needed = itemsOf(index);
  for (const { id, changes } of young) index.add(id, changes);
  const lacked = [...allVersions(index)].filter((it) => hasContent(it) && !there.has(it.data));
  const lackedData = new Set(lacked.map(({ data }) => data));
  // The file may have been renamed since.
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

/** Whether a file loses against another version, so that nobody sees it until it gets a name of its own (FOLD-6). */
export function isOutranked(index: FolderIndex, { kind, path, data }: Version): boolean {
  return kind === 'file' && index.target(path)?.data !== data;
}

interface Weighed {
  /** The bytes of each item. */
  readonly items: ReadonlyMap<string, number>;
}

/**
 * The bytes that each parcel must keep. `parcels` has the newest first. An item that several of them have counts for the newest one,
 * on all devices alike, so two devices never each drop a copy for the sake of the other.
 */
export function sharesOf<P extends Weighed>(bundles: readonly P[], needed: Items) {
  const seen = new Set<string>();
  return bundles.map((bundle) => {
    const kept = new Set([...bundle.items.keys()].filter((it) => needed.has(it) && !seen.has(it)));
    const sum = (items: Iterable<string>) =>
      [...items].reduce((bytes, it) => bytes + (bundle.items.get(it) ?? 0), 0);
    for (const item of kept) seen.add(item);
    return { bundle, kept, keptBytes: sum(kept), bytes: sum(bundle.items.keys()) };
  });
}
