// Decides for one path what a change on the disk means for the index, and what the index means for the disk.

import type { FolderChange, FolderContent, VersionVector } from '@rockpool/protocol/live';
import { type FolderIndex, isSameContent, isSameState } from './folder-index.ts';
import { counterOf, covers, merged, withCounter } from './version-vector.ts';

/** What this device last saw at a path. */
export interface Known extends FolderContent {
  readonly vector: VersionVector;
  /** It was changed on a device that may only read, and is in no index. `vector` is that of the version before. */
  readonly isUnshared?: boolean;
}

export type Plan =
  | { readonly action: 'nothing' | 'remove' }
  /** `adopt`: the content is there already. `setAside`: the known content becomes a conflict copy, not a part of the bin. */
  | { readonly action: 'adopt' | 'put' | 'setAside'; readonly target: FolderChange };

const NOTHING: Plan = { action: 'nothing' };

/** [FOLD-6] Content goes to the bin only if a device that had it has replaced it. */
export function planFor(
  index: FolderIndex,
  path: string,
  known: Known | undefined,
  mayWrite: boolean,
): Plan {
  const target = index.target(path);
  if (target === undefined || target.kind === 'deleted') {
    const stays = known === undefined || known.isUnshared === true;
    return stays ? NOTHING : { action: 'remove' };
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

/**
 * The vector for what was found on the disk, and whether the other devices must be told. `writer` is undefined on a device
 * that may only read.
 */
export function versionFor(
  index: FolderIndex,
  path: string,
  { known, found }: { readonly known: Known | undefined; readonly found: FolderContent },
  writer: number | undefined,
): { readonly vector: VersionVector; readonly is: 'old' | 'new' | 'unshared' } {
  const before = known?.vector ?? [];
  if (known !== undefined && isSameState(known, found)) {
    return { vector: before, is: known.isUnshared ? 'unshared' : 'old' };
  }
  const [target, versions] = [index.target(path), index.versions(path)];
  const isLeft = (it: FolderContent) => known !== undefined && isSameContent(it, known);
  // A version that this device leaves must be replaced, or it would count again once the target is deleted.
  if (target && isSameState(target, found) && (writer === undefined || !versions.some(isLeft))) {
    return { vector: merged([before, target.vector]), is: 'old' };
  }
  if (writer === undefined) return { vector: before, is: 'unshared' };
  // [FOLD-4] A version that the person has not seen is not replaced, unless that loses no content.
  const seen = versions.filter((it) => {
    return it.kind === 'deleted' || isLeft(it) || isSameContent(it, found);
  });
  const base = merged([before, ...seen.map(({ vector }) => vector)]);
  const counters = [base, ...versions.map(({ vector }) => vector)].map((it) =>
    counterOf(it, writer),
  );
  return { vector: withCounter(base, writer, Math.max(...counters) + 1), is: 'new' };
}
