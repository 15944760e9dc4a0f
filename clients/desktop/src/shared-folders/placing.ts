// The only code that changes a person's files on behalf of other devices. Each function checks that the disk still has
// what is known of it, and acts in the same turn of the event loop. After a crash between two calls, a path is at worst
// missing; that counts as a deletion of the old version, which loses against the new one.

import { chmodSync, mkdirSync, rmdirSync, type Stats, symlinkSync, unlinkSync } from 'node:fs';
import type { FolderChange } from '@rockpool/protocol/live';
import { isSameContent } from '../folder-index/folder-index.ts';
import { conflictPath, parentOf } from '../folder-index/paths.ts';
import { merged } from '../folder-index/version-vector.ts';
import { withExecuteBits } from './download.ts';
import type { FolderParts } from './folder-parts.ts';
import { CONFLICT_NAMES_MAX, FREE_BYTES_MIN } from './limits.ts';
import { Problem } from './problem.ts';
import { hasExecuteBit, identityOf, stampOf } from './tree.ts';

/** [FOLD-8] Returns what is at the path. Throws unless that is what is known, in a known folder that is no link. */
export function checked(parts: FolderParts, path: string): Stats | undefined {
  const { tree, ledger } = parts;
  const parent = parentOf(path);
  // A known folder has exactly this name. Another spelling could lead into a different one, or into `.rockpool`.
  if (parent !== '' && ledger.held(parent)?.kind !== 'folder') throw new Problem('blocked');
  const isSound = tree.isFolder(parent);
  const [stat, held] = [isSound ? tree.stat(path) : undefined, ledger.held(path)];
  if (isSound && (stat && stampOf(stat)) === held?.stamp) return stat;
  parts.suspect(path);
  throw new Problem(held === undefined ? 'blocked' : 'changing');
}

/** Files go to the bin. A folder must be empty. */
export function remove(parts: FolderParts, path: string): void {
  const { tree, ledger, bin } = parts;
  const [stat, held] = [checked(parts, path), ledger.held(path)];
  if (stat === undefined || held === undefined) return;
  if (held.kind === 'folder') {
    // Their deletion must be told first, or they would stay known without a folder.
    if (ledger.childrenOf(path).length > 0) throw new Problem('blocked');
    rmdirSync(tree.at(path));
  } else if (held.kind === 'link') unlinkSync(tree.at(path));
  else requireUnchanged(parts, { path, stat, movedTo: bin.add(path, held) });
  tree.noteChange(path);
  ledger.hold(path, undefined);
}

/** Brings a file back that was saved between its check and its move. */
function requireUnchanged(
  parts: FolderParts,
  { path, stat, movedTo }: { path: string; stat: Stats; movedTo: string },
): void {
  const moved = parts.tree.stat(movedTo);
  if (moved === undefined || identityOf(moved) === identityOf(stat)) return;
  const back = parts.tree.stat(path) === undefined ? path : freeConflictPath(parts, path);
  parts.tree.move(movedTo, back);
  parts.suspect(back);
  throw new Problem('changing');
}

/** Renames the file to a conflict copy, which the next scan shares. The caller must record that the path is empty. */
export function setAside(parts: FolderParts, path: string): void {
  checked(parts, path);
  const copy = freeConflictPath(parts, path);
  parts.tree.move(path, copy);
  parts.suspect(copy);
}

function freeConflictPath({ tree, ledger }: FolderParts, path: string): string {
  const held = ledger.held(path);
  for (let attempt = 1; attempt <= CONFLICT_NAMES_MAX; attempt++) {
    const copy = conflictPath(path, held?.data ?? '', attempt);
    const other = ledger.index.target(copy);
    const isFree = !other || other.kind === 'deleted' || (held && isSameContent(held, other));
    if (isFree && tree.stat(copy) === undefined) return copy;
  }
  throw new Problem('blocked');
}

/** For a folder or a link. */
export function create(parts: FolderParts, target: FolderChange): void {
  const { tree } = parts;
  // The disk may have been unmounted during this turn. Files need no such check: they come from within `.rockpool`.
  if (!tree.hasMarker()) throw new Problem('changing');
  if (tree.freeBytes() < FREE_BYTES_MIN) throw new Problem('diskFull');
  remove(parts, target.path);
  if (target.kind === 'folder') mkdirSync(tree.at(target.path));
  else symlinkSync(Buffer.from(target.data, 'hex'), tree.at(target.path));
  tree.noteChange(target.path);
  hold(parts, target);
  // The scan begins to watch a folder.
  parts.suspect(target.path);
}

export function placeFile(
  parts: FolderParts,
  target: FolderChange,
  { from, hashes }: { readonly from: string; readonly hashes: string | undefined },
): void {
  const stat = parts.tree.stat(from);
  if (stat === undefined) throw new Problem('changing');
  remove(parts, target.path);
  parts.tree.place(from, target.path);
  hold(parts, target, { hashes, expected: stat });
}

/** For a target whose content is at a known path that has been deleted. */
export function rename(parts: FolderParts, from: string, target: FolderChange): void {
  const { tree, ledger } = parts;
  const [stat, hashes] = [checked(parts, from), ledger.held(from)?.hashes];
  if (stat === undefined) throw new Problem('changing');
  remove(parts, target.path);
  tree.move(from, target.path);
  ledger.hold(from, undefined);
  hold(parts, target, { hashes, expected: stat });
}

/** For a target whose content is at its path already. */
export function adopt(parts: FolderParts, target: FolderChange): void {
  const [stat, held] = [checked(parts, target.path), parts.ledger.held(target.path)];
  if (stat === undefined || held === undefined) return;
  if (held.isExecutable !== target.isExecutable) {
    chmodSync(parts.tree.at(target.path), withExecuteBits(stat.mode, target.isExecutable));
  }
  const vector = merged([held.vector, target.vector]);
  hold(parts, { ...target, vector }, { hashes: held.hashes, expected: stat });
}

function hold(
  parts: FolderParts,
  { path, kind, size, data, isExecutable, modifiedMs, vector }: FolderChange,
  { hashes, expected }: { readonly hashes?: string | undefined; readonly expected?: Stats } = {},
): void {
  const stat = parts.tree.stat(path);
  // If somebody has written to it already, no stamp matches, and the scan reads it.
  const isIntact =
    stat && (kind !== 'file' || (expected && identityOf(stat) === identityOf(expected)));
  const disk = {
    stamp: isIntact ? stampOf(stat) : '',
    hasExecuteBit: !!stat && hasExecuteBit(stat),
  };
  parts.ledger.hold(path, { kind, size, data, isExecutable, modifiedMs, vector, hashes, ...disk });
  if (!isIntact) parts.suspect(path);
}
