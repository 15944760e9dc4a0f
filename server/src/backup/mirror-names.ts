// What a mailbox keeps in the folder of the daily backups, and how it tells nodes and commands that this is not complete.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

export const MIRROR_FOLDER = 'pool-backups';
/** It has the reason. It lies beside the daily backups, because a node lists those anyway. */
export const MIRROR_FAULT_FILE = `${MIRROR_FOLDER}.incomplete`;
export const STILL_COPYING = 'The backups of pools are still being copied.';

/** Undefined if the mirror in this folder of backups is complete, or if there is none. */
export async function mirrorFault(folder: string): Promise<string | undefined> {
  // A full disk leaves the file empty.
  const unknown = 'The backups of pools cannot be copied. The log of the mailbox says why.';
  return readFile(join(folder, MIRROR_FAULT_FILE), 'utf8').then(
    (text) => text || unknown,
    ({ code }: NodeJS.ErrnoException) => (code === 'ENOENT' ? undefined : unknown),
  );
}
