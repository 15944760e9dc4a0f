// Decides for one path what a change on the disk means for the index, and what the index means for the disk.

import {
  counterOf,
  covers,
  DELETED,
  type FolderIndex,
  isSameContent,
  isSameState,
  merged,
  outranking,
  withCounter,
} from '@rockpool/client-core/folders';
import type { FolderChange, FolderContent, VersionVector } from '@rockpool/protocol/live';

/** Describes what this device last saw at a path. */
export interface Known extends FolderContent {
  readonly vector: VersionVector;
  /**
   * True if the path was changed on a read-only device, so the change is in no index. `vector` then belongs to the
   * previous version.
   */
  readonly isUnshared?: boolean;
}

export type Plan =
  | { readonly action: 'nothing' | 'remove' }
  /**
   * `adopt` means that the content is already on disk. `setAside` means that the local file becomes a conflict copy
   * instead of going to the bin.
   */
  | { readonly action: 'adopt' | 'put' | 'setAside'; readonly target: FolderChange };

/**
 * [FOLD-14] This value marks a deletion by a device that could not fetch the file. A device that still has the file
 * then has the only copy.
 */
export const GIVEN_UP: FolderContent = { ...DELETED, modifiedMs: 1 };

function isGivingUp({ kind, modifiedMs }: FolderContent): boolean {
  return kind === 'deleted' && modifiedMs === GIVEN_UP.modifiedMs;
}

/** Returns true if a person has deleted this version of the path. */
export function isDeleted(
  index: FolderIndex,
  path: string,
  { vector }: Pick<Known, 'vector'>,
): boolean {
  const deletions = index.versions(path).filter((it) => it.kind === 'deleted' && !isGivingUp(it));
  return deletions.some((it) => covers(it.vector, vector));
}

/**
 * Builds the change that gives up a lost version. The change does not replace a person's deletion in the index, so that
 * deletion still allows the earlier version to be removed.
 */
export function givingUp(path: string, lost: VersionVector, writer: number): FolderChange {
  return { ...GIVEN_UP, path, vector: withCounter(lost, writer, 1) };
}

const NOTHING: Plan = { action: 'nothing' };

/**
 * [FOLD-6] Decides how to bring one path on disk in line with the index. Content goes to the bin only if it was
 * replaced by a device that had that content.
 */
export function planFor(
  index: FolderIndex,
  path: string,
  known: Known | undefined,
  mayWrite: boolean,
): Plan {
  const target = index.target(path);
  if (target === undefined || target.kind === 'deleted') {
    const stays = known === undefined || known.isUnshared === true;
    if (stays) return NOTHING;
    const isGivenUp = index.versions(path).some(isGivingUp) && !isDeleted(index, path, known);
    const isKept = mayWrite && known.kind === 'file' && isGivenUp;
    return target && isKept ? { action: 'setAside', target } : { action: 'remove' };
  }
  if (known === undefined) return { action: 'put', target };
  const isSeen = covers(known.vector, target.vector);
  if (isSameContent(known, target)) {
    const isDone = isSeen && isSameState(known, target) && !known.isUnshared;
    return isDone ? NOTHING : { action: 'adopt', target };
  }
  if (known.isUnshared && isSeen && target.vector.length > 0) return NOTHING;
  const hasLost = mayWrite && index.versions(path).some((it) => isSameContent(it, known));
  const isKept = known.kind !== 'folder' && (hasLost || known.isUnshared === true);
  return { action: isKept ? 'setAside' : 'put', target };
}

export interface Seen {
  readonly known: Known | undefined;
  readonly found: FolderContent;
  /** True if the path has had this content before, so the disk may simply have missed the later versions. */
  readonly isFormer?: boolean;
}

/**
 * `old` means that the index already has this version. `outdated` means that the index has a newer file for the path,
 * so the file on disk becomes a conflict copy at once.
 */
export interface Verdict {
  readonly is: 'old' | 'new' | 'unshared' | 'outdated';
  readonly vector: VersionVector;
}

/** Returns the version vector for what was found on the disk. `author` is undefined on a read-only device. */
export function versionFor(
  index: FolderIndex,
  path: string,
  { known, found, isFormer }: Seen,
  author: { readonly writer: number; readonly nowMs: number } | undefined,
): Verdict {
  const before = known?.vector ?? [];
  if (known !== undefined && isSameState(known, found)) {
    return { vector: before, is: known.isUnshared ? 'unshared' : 'old' };
  }
  const [target, versions] = [index.target(path), index.versions(path)];
  const isLeft = (it: FolderContent) => known !== undefined && isSameContent(it, known);
  // If the disk's previous version is still in the index, a new version must replace it. Otherwise the previous version
  // would become current again once the target is deleted.
  if (target && isSameState(target, found) && (author === undefined || !versions.some(isLeft))) {
    return { vector: merged([before, target.vector]), is: 'old' };
  }
  const isInIndex = versions.some((it) => isSameContent(it, found));
  // An old copy gets the empty vector, which every other version replaces.
  if (isFormer && target && !isInIndex && !versions.some(isLeft)) return { vector: [], is: 'old' };
  const isRival = known === undefined && target?.kind === 'file' && found.kind === 'file';
  const rival = isRival && !isSameContent(target, found) ? target : undefined;
  // Other sync tools create an empty placeholder, with the real file's time, for content that they have not fetched.
  if (rival && found.size === 0) return { vector: [], is: 'old' };
  if (author === undefined) return { vector: before, is: 'unshared' };
  const placeholder = rival?.size === 0 ? rival : undefined;
  if (rival && !placeholder && found.modifiedMs < rival.modifiedMs)
    return { vector: [], is: 'outdated' };
  // [FOLD-4] A version that the person has not seen is replaced only if no content is lost by that.
  const seen = versions.filter((it) => {
    return it.kind === 'deleted' || it === placeholder || isLeft(it) || isSameContent(it, found);
  });
  const base = merged([before, ...seen.map(({ vector }) => vector)]);
  const unseen = versions.filter((it) => it.kind !== 'folder' && !covers(base, it.vector));
  // The loop tries other writer numbers, because a higher counter could also replace one of this device's own versions
  // that the device has since freed or lost.
  for (let { writer } = author; ; writer = (writer + 1) % 2 ** 32) {
    const least = outranking(base, rival?.vector ?? [], writer);
    const counters = versions.map(({ vector }) => counterOf(vector, writer) + 1);
    // A restored disk snapshot looks like a restart. Using the time as a counter at least keeps counters from being reused.
    const counter = Math.max(author.nowMs, counterOf(least, writer), ...counters);
    const vector = withCounter(base, writer, counter);
    if (!unseen.some((it) => covers(vector, it.vector))) return { vector, is: 'new' };
  }
}
