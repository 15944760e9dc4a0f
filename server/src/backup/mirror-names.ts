// A mailbox keeps a copy (mirror) of the pool backups in the folder of the daily cluster backups. This module names the
// mirror's subfolder, and the file that tells nodes and commands that the mirror is incomplete.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

export const MIRROR_FOLDER = 'pool-backups';
/**
 * This file contains the reason why the mirror is incomplete. The file is next to the daily backups, because a node
 * lists that folder anyway.
 */
export const MIRROR_FAULT_FILE = `${MIRROR_FOLDER}.incomplete`;
export const STILL_COPYING = 'The backups of pools are still being copied.';

/**
 * Returns the reason why the mirror in this backup folder is incomplete, or undefined if the mirror is complete or does
 * not exist.
 */
export async function mirrorFault(folder: string): Promise<string | undefined> {
  // This text is used if the fault file is unreadable or empty, as it is on a full disk.
  const unknown = 'The backups of pools cannot be copied. The log of the mailbox says why.';
  return readFile(join(folder, MIRROR_FAULT_FILE), 'utf8').then(
    (text) => text || unknown,
    ({ code }: NodeJS.ErrnoException) => (code === 'ENOENT' ? undefined : unknown),
  );
}
