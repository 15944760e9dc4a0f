// [FOLD-21] Builds the changes that an on-demand device, such as a browser, makes to a shared folder. A change replaces
// only versions that the person could see, and overwrites a file of the same name only on request.

import { type FolderChange, type FolderContent, isFolderPath } from '@rockpool/protocol/live';
import { numberedFileName, portableFileName } from '../../../base/text/safe-file-name.ts';
import {
  DELETED,
  FOLDER,
  type FolderIndex,
  isSameContent,
  overridingChange,
} from './folder-index.ts';
import { childrenIn, versionsIn } from './listing.ts';
import { ancestorsOf, childOf, isLitter, nameOf, parentOf } from './paths.ts';

/** Returns a look-up of the directory's entries that ignores case and Unicode form, as some file systems do. */
function nameLookupIn(index: FolderIndex, directory: string, except?: string) {
  const folded = (path: string) => path.normalize('NFC').toLowerCase();
  const others = childrenIn(index, directory).filter(({ path }) => path !== except);
  const taken = new Map(others.map(({ path }) => [folded(path), path]));
  return (path: string) => {
    const exact = index.target(path);
    return exact && exact.kind !== 'deleted' ? exact : index.target(taken.get(folded(path)) ?? '');
  };
}

function isAllowedPath(path: string): boolean {
  return isFolderPath(path) && !isLitter(path);
}

function isDirectory(index: FolderIndex, path: string): boolean {
  return path === '' || index.target(path)?.kind === 'folder';
}

/**
 * Finds a path for `name`, adding a number if the name is in use. If one of the paths tried already has `content`, that
 * file is returned as `same`.
 */
function findFreePath(
  index: FolderIndex,
  directory: string,
  name: string,
  content?: FolderContent,
) {
  const namesakeOf = nameLookupIn(index, directory);
  const first = namesakeOf(childOf(directory, name));
  for (let number = 1; ; number++) {
    const path = childOf(directory, numberedFileName(name, number));
    const other = namesakeOf(path);
    if (other === undefined) return { path, first };
    if (content && isSameContent(other, content)) return { path: other.path, first, same: other };
  }
}

/**
 * Makes the name valid on all operating systems, unless the directory already has a file of that name. A computer may
 * have shared one such as `Who pays?.txt`.
 */
function nameFor(index: FolderIndex, directory: string, name: string): string {
  const portable = portableFileName(name);
  if (portable === name || nameOf(name) !== name) return portable;
  return nameLookupIn(index, directory)(childOf(directory, name)) ? name : portable;
}

export interface Addition {
  readonly directory: string;
  readonly name: string;
  readonly ifTaken: IfTaken;
  /** Returns whether the folder is known to still have this version. */
  isSure(version: FolderChange): boolean;
  /** Returns whether the batch of changes is not backed up, and so may be lost with the computer that wrote it. */
  mayBeLost(batch: string): boolean;
}

/** Says what happens if another file already has the name. */
export type IfTaken = 'keepBoth' | 'replace' | 'refuse';

/** Returns no changes if the file is already in the folder. */
export function adding(
  index: FolderIndex,
  { directory, name, ifTaken, isSure, mayBeLost }: Addition,
  content: FolderContent,
  writer: number,
): readonly FolderChange[] | 'invalid' | 'unknown' | 'taken' {
  if (!isDirectory(index, directory)) return 'unknown';
  const { path, first, same } = findFreePath(
    index,
    directory,
    nameFor(index, directory, name),
    content,
  );
  if (!isAllowedPath(path)) return 'invalid';
  // A different file with the requested name is a name clash, even if a numbered copy already has the new content.
  const rival = first?.kind === 'file' && first !== same ? first : undefined;
  if (rival && ifTaken === 'refuse') return 'taken';
  const replaced = rival && ifTaken === 'replace' ? rival : same;
  if (same && replaced === same && isSure(same)) return [];
  const isExecutable = replaced?.isExecutable ?? false;
  // If the deletion of an earlier file at this path gets lost, other devices still have that file. The version vector
  // therefore starts afresh, because one that included the deletion would silently overwrite their file.
  if (!replaced && index.versions(path).some(({ batch }) => mayBeLost(batch)))
    return [{ ...content, path, vector: [[writer, 1]] }];
  return [overridingChange(index, replaced?.path ?? path, { ...content, isExecutable }, writer)];
}

export function makingDirectory(
  index: FolderIndex,
  directory: string,
  name: string,
  writer: number,
): readonly FolderChange[] | 'invalid' | 'unknown' | 'taken' {
  const path = childOf(directory, name);
  if (!isDirectory(index, directory)) return 'unknown';
  if (!isAllowedPath(path)) return 'invalid';
  return nameLookupIn(index, directory)(path)
    ? 'taken'
    : [overridingChange(index, path, FOLDER, writer)];
}

export function deleting(
  index: FolderIndex,
  top: string,
  writer: number,
  nowMs = 0,
): readonly FolderChange[] | 'unknown' {
  const versions = top === '' ? [] : [...versionsIn(index, top)];
  if (versions.length === 0) return 'unknown';
  const deletion = { ...DELETED, modifiedMs: nowMs };
  return versions.map(({ path }) => overridingChange(index, path, deletion, writer));
}

/**
 * Returns a function that maps each deleted path at or below `top` to the path at which it is restored. A name that has
 * been reused in the meantime gets a number.
 */
export function restoredPathOf(index: FolderIndex, top: string): (path: string) => string {
  const gone = [top, ...ancestorsOf(top)].findLast((it) => !isDirectory(index, it));
  if (gone === undefined) return (path) => path;
  const to = findFreePath(index, parentOf(gone), nameOf(gone)).path;
  return (path) => to + path.slice(gone.length);
}

/** The new paths come before the deletions, so that a computer which gets only some of the batches deletes nothing. */
export function renaming(
  index: FolderIndex,
  top: string,
  name: string,
  writer: number,
): readonly FolderChange[] | 'invalid' | 'unknown' | 'taken' {
  const [deletions, to] = [deleting(index, top, writer), childOf(parentOf(top), name)];
  if (typeof deletions === 'string') return deletions;
  if (to === top) return [];
  if (nameLookupIn(index, parentOf(top), top)(to)) return 'taken';
  const moved = [...versionsIn(index, top)].map((version) =>
    overridingChange(index, to + version.path.slice(top.length), version, writer),
  );
  if (!isAllowedPath(to) || !moved.every(({ path }) => isFolderPath(path))) return 'invalid';
  return [...moved, ...deletions];
}
