// Finds files that a program has locked. Only Linux lists file locks. Windows itself refuses to move an open file.

import { readFileSync, type Stats } from 'node:fs';
import { LISTS_FILE_LOCKS } from '@rockpool/system/abilities';
import { LOCKS_KEPT_MS } from './limits.ts';
import { reasonOf } from './problem.ts';
import type { Tree } from './tree.ts';

/** SQLite keeps files with these suffixes beside a database. Those files are valid only together with the database. */
const COMPANION = /-(wal|shm|journal)$/;

let read: { readonly atMs: number; readonly locks: ReadonlySet<string> } | undefined;

/** Returns true if another device's change to the path must wait, because a program is using the file. */
export function isInUse(tree: Tree, path: string): boolean {
  return isLocked(tree.stat(path)) || (COMPANION.test(path) && isOpenDatabase(tree, path));
}

/**
 * Returns true if the path belongs to a database that a program has open. The files of such a database would be
 * inconsistent if read one by one.
 */
export function isOpenDatabase(tree: Tree, path: string): boolean {
  if (!LISTS_FILE_LOCKS) return false;
  const database = path.replace(COMPANION, '');
  // With a suffix, a longer name would exceed the file system's limit, and `stat` would fail.
  const hasSpace = Buffer.byteLength(path.slice(path.lastIndexOf('/') + 1)) < 248;
  const has = (suffix: string) => hasSpace && tree.stat(path + suffix) !== undefined;
  if (database === path && !has('-wal') && !has('-journal')) return false;
  // The cached list of locks is dropped, because the lock may be newer than the list.
  read = undefined;
  return isLocked(tree.stat(database));
}

function isLocked(stat: Stats | undefined): boolean {
  if (!LISTS_FILE_LOCKS || !stat?.isFile()) return false;
  if (read === undefined || performance.now() - read.atMs > LOCKS_KEPT_MS) {
    read = { locks: readLocks(), atMs: performance.now() };
  }
  return read.locks.has(keyOf(Math.floor(stat.dev / 256) % 4096, stat.dev % 256, stat.ino));
}

/** See proc_locks(5). */
function readLocks(): ReadonlySet<string> {
  let text = '';
  try {
    text = readFileSync('/proc/locks', 'latin1');
  } catch (error) {
    // A container may hide /proc/locks, in which case no file counts as locked.
    reasonOf(error);
  }
  const files = text.matchAll(/ ([0-9a-f]+):([0-9a-f]+):(\d+) /g);
  return new Set(
    files.map(([, major, minor, inode]) =>
      keyOf(Number(`0x${major}`), Number(`0x${minor}`), Number(inode)),
    ),
  );
}

/** Btrfs and overlay file systems have major number 0, and `stat` reports a different minor number than the list of locks. */
function keyOf(major: number, minor: number, inode: number): string {
  return `${major}:${major === 0 ? 0 : minor % 256}:${inode}`;
}
