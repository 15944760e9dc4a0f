// Marks files as having come from another computer, as browsers do. Windows then asks before it runs them, and Office opens them in
// Protected View. On macOS Gatekeeper checks them. Linux has no such mark.

import { execFile } from 'node:child_process';
import { stat, utimes, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { PLATFORM } from './platform.ts';

const INTERNET_ZONE = '[ZoneTransfer]\r\nZoneId=3\r\n';
const PATHS_AT_ONCE_MAX = 64;

/** Keeps the files' times. Never rejects: FAT and some network drives cannot store the mark, and browsers save there too. */
export async function markAsDownloaded(
  files: readonly (string | Buffer)[],
  platform = PLATFORM,
): Promise<void> {
  if (platform !== 'win32' && platform !== 'darwin') return;
  for (let at = 0; at < files.length; at += PATHS_AT_ONCE_MAX) {
    const paths = files.slice(at, at + PATHS_AT_ONCE_MAX).map(String);
    await Promise.allSettled(platform === 'win32' ? paths.map(setZone) : [quarantine(paths)]);
  }
}

async function setZone(path: string): Promise<void> {
  const { atimeMs, mtimeMs } = await stat(path);
  // The mark is a second stream of the file, so writing it counts as a change.
  await writeFile(`${path}:Zone.Identifier`, INTERNET_ZONE);
  await utimes(path, atimeMs / 1000, mtimeMs / 1000);
}

/** The value has the flags of a download, the time, and the name of the program. */
function quarantine(paths: readonly string[]): Promise<unknown> {
  const value = `0081;${Math.floor(Date.now() / 1000).toString(16)};Rockpool;`;
  return promisify(execFile)('xattr', [
    '-w',
    'com.apple.quarantine',
    value,
    ...paths.map((it) => resolve(it)),
  ]);
}
