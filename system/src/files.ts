// Syncs, renames and removals that work on every system. Windows syncs only what is open for writing. It also refuses to rename or
// remove what another program has open, and virus scanners open every new file for a moment.

import { execFile } from 'node:child_process';
import * as fs from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { PLATFORM } from './platform.ts';

type Path = string | Buffer;

const IS_WINDOWS = PLATFORM === 'win32';
const MAY_BE_OPEN = ['EPERM', 'EACCES', 'EBUSY'];
const RETRY_AFTER_MS = 50;
const RETRIES_MAX = 200;
/** A blocking call holds up the whole process, so it gives up sooner. */
const BLOCKING_RETRIES_MAX = 40;
/** More files are synced with one call for the whole file system, where there is such a call. */
const SINGLE_SYNCS_MAX = 64;
const OWNER_WRITES = 0o200;

/** The codes of link() on a file system without hard links, such as exFAT. Windows gives EISDIR, or in a cloud's folder UNKNOWN. */
export const NO_HARD_LINKS: readonly unknown[] = [
  ...['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EMLINK', 'EINVAL'],
  ...(IS_WINDOWS ? ['EISDIR', 'UNKNOWN'] : []),
];

/** A new file survives a loss of power only once its directory is on the disk too. */
export async function syncDirectory(path: Path): Promise<void> {
  if (!IS_WINDOWS) return sync(path, 'r');
  await sync(path, 'r+').catch((error: unknown) => {
    // Windows does not promise that a directory can be synced at all. NTFS keeps changes of directories in its journal.
    if (![...MAY_BE_OPEN, 'EISDIR', 'EINVAL', 'ENOTSUP'].includes(codeOf(error))) throw error;
  });
}

/** For a file that is closed. It may be read-only. */
export async function syncFile(path: Path): Promise<void> {
  if (!IS_WINDOWS) return sync(path, 'r');
  const { mode } = await fs.promises.stat(path);
  const isReadOnly = (mode & OWNER_WRITES) === 0;
  if (isReadOnly) await fs.promises.chmod(path, mode | OWNER_WRITES);
  await patiently(() => sync(path, 'r+'));
  if (isReadOnly) await fs.promises.chmod(path, mode);
}

/** Syncs these files and directories, which are all below `root`. */
export async function syncTree(
  root: string,
  files: readonly Path[],
  directories: readonly Path[],
): Promise<void> {
  const syncs = [
    ...files.map((path) => () => syncFile(path)),
    ...directories.map((path) => () => syncDirectory(path)),
  ];
  if (syncs.length > SINGLE_SYNCS_MAX && PLATFORM === 'linux') {
    // Node has no syncfs(). Without this program, each file is synced.
    const synced = await promisify(execFile)('sync', ['-f', '--', root]).catch(() => undefined);
    if (synced !== undefined) return;
  }
  for (let at = 0; at < syncs.length; at += SINGLE_SYNCS_MAX) {
    await Promise.all(syncs.slice(at, at + SINGLE_SYNCS_MAX).map((run) => run()));
  }
}

/** Replaces a file or an empty directory at `to`. */
export function rename(from: Path, to: Path): Promise<void> {
  return patiently(() => {
    makeWay(from, to);
    return fs.promises.rename(from, to);
  });
}

/** Like `rename`, but blocks. */
export function renameSync(from: Path, to: Path): void {
  for (let retries = 0; ; retries++) {
    try {
      makeWay(from, to);
      fs.renameSync(from, to);
      return;
    } catch (error) {
      if (!mayPass(error) || retries === BLOCKING_RETRIES_MAX) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_AFTER_MS);
    }
  }
}

/** Removes a file, or a directory with its content. Does nothing if there is none. */
export function remove(path: Path): Promise<void> {
  return patiently(() => fs.promises.rm(path, { recursive: true, force: true }));
}

/** Whether a call has failed because another program has the file open. */
export function isOpenElsewhere(error: unknown): boolean {
  return IS_WINDOWS && codeOf(error) === 'EBUSY';
}

/** Windows renames nothing onto a directory, not even onto an empty one. */
function makeWay(from: Path, to: Path): void {
  const isDirectory = (path: Path) => fs.lstatSync(path, { throwIfNoEntry: false })?.isDirectory();
  if (IS_WINDOWS && isDirectory(from) && isDirectory(to)) fs.rmdirSync(to);
}

async function patiently(call: () => Promise<void>): Promise<void> {
  for (let retries = 0; ; retries++) {
    try {
      return await call();
    } catch (error) {
      if (!mayPass(error) || retries === RETRIES_MAX) throw error;
      await sleep(RETRY_AFTER_MS);
    }
  }
}

function mayPass(error: unknown): boolean {
  return IS_WINDOWS && MAY_BE_OPEN.includes(codeOf(error));
}

async function sync(path: Path, flags: 'r' | 'r+'): Promise<void> {
  const handle = await fs.promises.open(path, flags);
  await handle.sync().finally(() => handle.close());
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : '';
}
