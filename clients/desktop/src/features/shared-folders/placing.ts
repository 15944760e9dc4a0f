// This file has the only code that changes a person's files on behalf of other devices. Each function checks that the
// disk still matches the ledger, and acts in the same turn of the event loop. After a crash between two calls, a path
// is at worst missing, which counts as a deletion of the old version and loses against the new version.

import {
  chmodSync,
  mkdirSync,
  readdirSync,
  rmdirSync,
  type Stats,
  symlinkSync,
  unlinkSync,
  utimesSync,
} from 'node:fs';
import { childOf, isLitter, nameOf, parentOf } from '@rockpool/client-core/folder-paths';
import {
  DELETED,
  freeConflictPaths,
  isSameContent,
  merged,
  originOf,
} from '@rockpool/client-core/folders';
import type { FolderChange, FolderContent } from '@rockpool/protocol/live';
import { birthOf } from '../../platform/birth.ts';
import { type BinnedFile, binPathOf } from './bin.ts';
import { withExecuteBits } from './download.ts';
import type { Finding, FolderContext } from './folder-context.ts';
import { FREE_BYTES_MIN } from './limits.ts';
import { isInUse } from './locks.ts';
import { Problem, reasonOf } from './problem.ts';
import { hasExecuteBit, identityOf, stampOf } from './tree.ts';

/**
 * [FOLD-8] Returns the path's stats. Throws unless the path matches the ledger and lies in a known directory that is
 * not a symbolic link.
 */
function checked(context: FolderContext, path: string): Stats | undefined {
  const { tree, ledger } = context;
  const parent = parentOf(path);
  // The parent must be known under exactly this name. Another spelling could lead into a different directory, or into
  // `.rockpool`.
  if (parent !== '' && ledger.held(parent)?.kind !== 'folder') throw new Problem('blocked');
  const isSound = tree.isFolder(parent);
  const [stat, held] = [isSound ? tree.stat(path) : undefined, ledger.held(path)];
  if (isSound && (stat && stampOf(stat)) === held?.stamp) return stat;
  context.suspect(path);
  throw new Problem(held === undefined ? 'blocked' : 'changing');
}

/**
 * Works like `checked`, but also throws if a program is using the file. Called for a path that is about to be replaced
 * or moved.
 */
export function checkedNotInUse(context: FolderContext, path: string): Stats | undefined {
  const stat = checked(context, path);
  if (isInUse(context.tree, path)) throw new Problem('inUse');
  return stat;
}

/** Removes a path. A file goes to the bin. A directory must be empty except for system files such as `.DS_Store`. */
export function remove(context: FolderContext, path: string): void {
  const { tree, ledger, bin } = context;
  const [stat, held] = [checkedNotInUse(context, path), ledger.held(path)];
  if (stat === undefined || held === undefined) return;
  if (held.kind === 'folder') {
    // The deletion of the directory's children must be recorded first, or the children would stay in the ledger without
    // a parent.
    if (ledger.childrenOf(path).length > 0) throw new Problem('blocked');
    binLitter(context, path);
    rmdirSync(tree.at(path));
  } else if (held.kind === 'link') unlinkSync(tree.at(path));
  else {
    const { size, data, hashes } = held;
    const file = bin.add(path, { size, data, hashes, modifiedMs: stat.mtimeMs });
    const moved = tree.stat(binPathOf(file));
    // A changed identity means that a program saved the file between the check and the move.
    if (moved !== undefined && identityOf(moved) !== identityOf(stat)) {
      takeBack(context, file, tree.stat(path) === undefined);
      throw new Problem('changing');
    }
  }
  tree.trackChange(path);
  ledger.hold(path, undefined);
}

/** Returns true if a deleted directory must stay because it contains files that this device ignores. */
export function keepsIgnored(context: FolderContext, path: string): boolean {
  const { tree, ledger } = context;
  const isKept = (child: string): boolean => {
    if (ledger.held(child)?.kind === 'folder') return keepsIgnored(context, child);
    const stat = tree.stat(child);
    const isFileOfLitter = stat?.isFile() && isLitter(child);
    return !isFileOfLitter && tree.isIgnored(child, stat?.isDirectory() === true);
  };
  return tree.isFolder(path) && readdirSync(tree.at(path)).some((it) => isKept(childOf(path, it)));
}

function binLitter({ tree, bin }: FolderContext, folder: string): void {
  const paths = readdirSync(tree.at(folder)).map((name) => childOf(folder, name));
  if (!paths.every((path) => isLitter(path) && tree.isIgnored(path, false))) return;
  for (const path of paths) {
    const stat = tree.stat(path);
    if (stat?.isFile()) bin.add(path, { size: stat.size, modifiedMs: stat.mtimeMs });
  }
}

/** Moves a file that a program has written to out of the bin, either under the file's own name or as a conflict copy. */
export function takeBack(context: FolderContext, file: BinnedFile, isNameFree = false): void {
  const { tree, bin } = context;
  const path = tree.isFolder(parentOf(file.path)) ? file.path : nameOf(file.path);
  const content = {
    ...DELETED,
    kind: 'file',
    data: file.data ?? '0',
    modifiedMs: context.clock.nowMs(),
  } as const;
  const back = isNameFree ? file.path : freeConflictPath(context, path, content);
  tree.move(binPathOf(file), back);
  bin.forget(file);
  context.suspect(back);
}

/** Renames the file to a conflict copy, which the next scan shares. The caller must record that the path is empty. */
export function setAside(context: FolderContext, path: string): void {
  checkedNotInUse(context, path);
  const copy = freeConflictPath(context, path, context.ledger.held(path) ?? DELETED);
  context.tree.move(path, copy);
  context.suspect(copy);
}

/** Works like `setAside`, for a file that a scan has just read and that is not in the ledger. */
export function setAsideFound(context: FolderContext, { path, found, disk }: Finding): void {
  const { tree } = context;
  try {
    const stat = tree.isFolder(parentOf(path)) ? tree.stat(path) : undefined;
    if (stat === undefined || stampOf(stat) !== disk?.stamp) throw new Problem('changing');
    const copy = freeConflictPath(context, path, found);
    tree.move(path, copy);
    context.suspect(copy);
    context.ledger.touched.add(path);
  } catch (error) {
    // Other errors are dropped, because the puller reports the path as blocked and requests a scan on each retry.
    if (reasonOf(error) === 'changing') context.suspect(path);
  }
}

export function freeConflictPath(
  context: FolderContext,
  path: string,
  content: FolderContent,
): string {
  const { tree, ledger } = context;
  const { deps } = context.pool();
  const version = ledger.index.versions(path).find((it) => isSameContent(it, content));
  const author = deps.describe(ledger.batches.authorOf(version?.batch) ?? deps.self);
  const origin = originOf(version ?? content, author);
  for (const copy of freeConflictPaths(ledger.index, { ...content, path }, origin))
    if (tree.stat(copy) === undefined) return copy;
  throw new Problem('blocked');
}

/**
 * Renames each new entry of a directory whose name differs from a name in the index only in its Unicode normalisation,
 * because macOS and other systems store accents differently. `names` is the directory's listing, and is updated to
 * match.
 */
export function respell(
  { tree, ledger, suspect }: FolderContext,
  folder: string,
  names: Set<string>,
) {
  const isShared = (path: string) => (ledger.index.target(path)?.kind ?? 'deleted') !== 'deleted';
  for (const name of [...names].filter((it) => /\P{ASCII}/u.test(it))) {
    const path = childOf(folder, name);
    if (ledger.held(path) || isShared(path) || tree.isIgnored(path, true)) continue;
    const other = [name.normalize('NFC'), name.normalize('NFD')].find((it) => {
      return !names.has(it) && isShared(childOf(folder, it)) && !ledger.held(childOf(folder, it));
    });
    if (other === undefined) continue;
    try {
      tree.respell(path, childOf(folder, other));
      names.add(other).delete(name);
      suspect(childOf(folder, other));
    } catch (error) {
      // If the rename fails, the path is shared under its current name.
      reasonOf(error);
    }
  }
}

/** Creates a directory or a symbolic link. */
export function create(context: FolderContext, target: FolderChange): void {
  const { tree } = context;
  // The disk may have been unmounted during this pass. Files need no such check, because they are moved from inside
  // `.rockpool`.
  if (!tree.hasMarker()) throw new Problem('changing');
  if (tree.freeBytes() < FREE_BYTES_MIN) throw new Problem('diskFull');
  remove(context, target.path);
  if (target.kind === 'folder') mkdirSync(tree.at(target.path));
  else symlinkSync(Buffer.from(target.data, 'hex'), tree.at(target.path));
  tree.trackChange(target.path);
  hold(context, target);
  // For a directory, the scan of this path starts a watcher.
  context.suspect(target.path);
}

export function placeFile(
  context: FolderContext,
  target: FolderChange,
  { from, hashes }: { readonly from: string; readonly hashes: string | undefined },
): void {
  const stat = context.tree.stat(from);
  if (stat === undefined) throw new Problem('changing');
  remove(context, target.path);
  context.tree.place(from, target.path);
  hold(context, target, { hashes, expected: stat });
}

/**
 * Moves the file at `from` to the target's path. The file at `from` must have the target's content, and be deleted in
 * the index.
 */
export function rename(context: FolderContext, from: string, target: FolderChange): void {
  const { tree, ledger } = context;
  const [stat, held] = [checkedNotInUse(context, from), ledger.held(from)];
  if (stat === undefined || held === undefined) throw new Problem('changing');
  remove(context, target.path);
  tree.move(from, target.path);
  ledger.hold(from, undefined);
  // The time can differ if files with equal content have changed places. The scan then reads the file again, because
  // setting the time could hide a concurrent save.
  if (held.modifiedMs !== target.modifiedMs) setTime(context, target);
  hold(context, target, { hashes: held.hashes, expected: stat });
}

function setTime({ tree }: FolderContext, { path, modifiedMs }: FolderChange): void {
  try {
    utimesSync(tree.at(path), new Date(), modifiedMs / 1000);
  } catch (error) {
    // Some file systems store no times.
    reasonOf(error);
  }
}

/** Records the target in the ledger, for a path that already has the target's content. */
export function adopt(context: FolderContext, target: FolderChange): void {
  const [stat, held] = [checked(context, target.path), context.ledger.held(target.path)];
  if (stat === undefined || held === undefined) return;
  if (held.isExecutable !== target.isExecutable) {
    chmodSync(context.tree.at(target.path), withExecuteBits(stat.mode, target.isExecutable));
  }
  const vector = merged([held.vector, target.vector]);
  hold(context, { ...target, vector }, { hashes: held.hashes, expected: stat });
}

function hold(
  context: FolderContext,
  { path, kind, size, data, isExecutable, modifiedMs, vector }: FolderChange,
  { hashes, expected }: { readonly hashes?: string | undefined; readonly expected?: Stats } = {},
): void {
  const stat = context.tree.stat(path);
  // If a program has already written to the file, the stamp is left empty, so that the scan reads the file.
  const isIntact =
    stat && (kind !== 'file' || (expected && identityOf(stat) === identityOf(expected)));
  const disk = {
    stamp: isIntact ? stampOf(stat) : '',
    hasExecuteBit: !!stat && hasExecuteBit(stat),
    birth: kind === 'folder' ? birthOf(stat) : undefined,
  };
  context.ledger.hold(path, {
    kind,
    size,
    data,
    isExecutable,
    modifiedMs,
    vector,
    hashes,
    ...disk,
  });
  if (!isIntact) context.suspect(path);
}
