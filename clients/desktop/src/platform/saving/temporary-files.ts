// Names the temporary files for saving, and removes those of commands that were killed.

import { createHash, randomBytes } from 'node:crypto';
import { lstat, readdir, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';

/** The names that earlier releases left on disk contain neither computer nor process id. */
const NAME = /^\.rockpool-(?:([0-9a-f]{8})-(\d{1,10})-)?[0-9a-f]{16}\.part$/;
/** A running command writes continuously, so an older file is abandoned. */
const UNCHANGED_MAX_MS = 24 * 60 * 60_000;

/** Identifies this computer. Other computers may share the directory, and their process ids mean nothing on this one. */
const COMPUTER = createHash('sha256').update(hostname()).digest('hex').slice(0, 8);

export function temporaryPath(directory: string): string {
  const random = randomBytes(8).toString('hex');
  return join(directory, `.rockpool-${COMPUTER}-${process.pid}-${random}.part`);
}

/** Deletes the temporary files and folders of killed commands. Never rejects, because saving a file reports the same problems. */
export async function removeLeftovers(directory: string): Promise<void> {
  const names = await readdir(directory).catch(() => []);
  for (const name of names) {
    const [isTemporary, computer, pid] = NAME.exec(name) ?? [];
    if (isTemporary === undefined) continue;
    const path = join(directory, name);
    const hasEnded = computer === COMPUTER && !isRunning(Number(pid));
    if (hasEnded || (await isUnchanged(path)))
      // What stays is tried again with the next saving.
      await rm(path, { recursive: true, force: true }).catch(() => {});
  }
}

function isRunning(pid: number): boolean {
  try {
    // Signal 0 only checks whether the process exists.
    return process.kill(pid, 0);
  } catch (error) {
    // EPERM: the process runs as another user.
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}

async function isUnchanged(path: string): Promise<boolean> {
  // The command that wrote the file may just have renamed it.
  const stats = await lstat(path).catch(() => undefined);
  return stats !== undefined && Date.now() - stats.mtimeMs > UNCHANGED_MAX_MS;
}
