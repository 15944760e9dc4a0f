// Finds files that a program has locked. Only Linux lists them. Windows refuses by itself to move a file that is open.

import { readFileSync, type Stats } from 'node:fs';
import { LISTS_FILE_LOCKS } from '@rockpool/system/abilities';
import { LOCKS_KEPT_MS } from './limits.ts';
import { reasonOf } from './problem.ts';
import type { Tree } from './tree.ts';

/** SQLite keeps these beside a database. They are valid only together with it. */
const COMPANION = /-(wal|shm|journal)$/;

let read: { readonly atMs: number; readonly locks: ReadonlySet<string> } | undefined;

/** Whether another device's change of the path must wait. */
export function isInUse(tree: Tree, path: string): boolean {
  return isLocked(tree.stat(path)) || (COMPANION.test(path) && isOpenDatabase(tree, path));
}

/** Whether the path belongs to a database that a program has open. Its parts, read one by one, would not fit together. */
export function isOpenDatabase(tree: Tree, path: string): boolean {
  if (!LISTS_FILE_LOCKS) return false;
  const database = path.replace(COMPANION, '');
  // With a suffix, a longer name would exceed the file system's limit, and `stat` would fail.
  const hasSpace = Buffer.byteLength(path.slice(path.lastIndexOf('/') + 1)) < 248;
  const has = (suffix: string) => hasSpace && tree.stat(path + suffix) !== undefined;
  if (database === path && !has('-wal') && !has('-journal')) return false;
  // The cached list is dropped, because the lock may be newer than it.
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
    // A container may hide it.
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
