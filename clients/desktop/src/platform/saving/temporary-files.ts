// Names the temporary files used for saving, and removes the temporary files of commands that were killed.

import { createHash, randomBytes } from 'node:crypto';
import { lstat, readdir, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';

/** The computer id and process id are optional, because the names that earlier releases left on disk contain neither. */
const NAME = /^\.rockpool-(?:([0-9a-f]{8})-(\d{1,10})-)?[0-9a-f]{16}\.part$/;
/** A running command writes continuously, so a file that is unchanged for this long is abandoned. */
const UNCHANGED_MAX_MS = 24 * 60 * 60_000;

/** Identifies this computer. Other computers may share the directory, and their process ids mean nothing on this computer. */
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
      // If the removal fails, the next save tries again.
      await rm(path, { recursive: true, force: true }).catch(() => {});
  }
}

function isRunning(pid: number): boolean {
  try {
    // Signal 0 only checks whether the process exists.
    return process.kill(pid, 0);
  } catch (error) {
    // EPERM means that the process exists, but runs as another user.
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}

async function isUnchanged(path: string): Promise<boolean> {
  // `lstat` can fail, because the command that wrote the file may have just renamed the file.
  const stats = await lstat(path).catch(() => undefined);
  return stats !== undefined && Date.now() - stats.mtimeMs > UNCHANGED_MAX_MS;
}
