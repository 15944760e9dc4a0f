// Writes a backup to a file. The data is verified while it arrives, and the file gets its name only after everything is on the disk
// and no damage was found.

import { randomBytes } from 'node:crypto';
import { access, link, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ClusterError, NodeError } from '@rockpool/cluster';
import { NO_HARD_LINKS, remove, rename } from '@rockpool/system/files';
import { operatorMessage } from '../operator-errors.ts';
import { type BackupContents, readContents } from './backup-contents.ts';
import { encryptFor, type Target } from './backup-key.ts';

/** Only the file's owner may read a backup: it contains no messages or names, but all accounts, devices and memberships. */
const MODE = 0o600;

export interface BackupFileOptions {
  /** The backup is encrypted for this key. If the key is undefined, the backup is not encrypted. */
  readonly publicKey: string | undefined;
  /** Reports the bytes written so far. */
  readonly onBytes?: (bytes: number) => void;
  readonly mayReplace?: boolean;
  /** The modification time to set on the file. The default is the current time. */
  readonly madeMs?: number;
}

/** Rejects with the code EEXIST if the file exists and `mayReplace` is not set. */
export async function writeBackupFile(
  path: string,
  bytes: AsyncIterable<Uint8Array>,
  options: BackupFileOptions,
): Promise<BackupContents> {
  const draft = `${path}.${randomBytes(6).toString('hex')}`;
  const file = await open(draft, 'wx', MODE);
  try {
    const contents = await writeBackup((piece) => file.writeFile(piece), bytes, options);
    if (options.madeMs !== undefined) await file.utimes(new Date(), options.madeMs / 1000);
    await file.sync();
    await (options.mayReplace ? rename : moveWithoutReplacing)(draft, path);
    return contents;
  } finally {
    await file.close();
    await remove(draft);
  }
}

export async function writeBackup(
  write: Target['write'],
  bytes: AsyncIterable<Uint8Array>,
  { publicKey, onBytes }: BackupFileOptions,
): Promise<BackupContents> {
  const target = publicKey === undefined ? { write } : await encryptFor(publicKey, write);
  const pieces = writeAndYield(target, bytes);
  try {
    const contents = await readContents(pieces, onBytes);
    await target.end?.();
    return contents;
  } finally {
    await pieces.return(undefined);
    await target.abort?.();
  }
}

async function* writeAndYield(
  { write }: Target,
  bytes: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  for await (const piece of bytes) {
    await write(piece);
    yield piece;
  }
}

/** Creates a hard link where possible, because renaming would replace a file that another program has created since. */
async function moveWithoutReplacing(draft: string, path: string): Promise<void> {
  try {
    await link(draft, path);
  } catch (error) {
    if (!NO_HARD_LINKS.includes(codeOf(error)) || (await exists(path))) throw error;
    await rename(draft, path);
  }
}

export function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}

export function codeOf(error: unknown): string | undefined {
  return error instanceof Error && 'code' in error ? String(error.code) : undefined;
}

/** Returns a message that tells the operator why the backup failed and what to do next. */
export function backupFailure(error: unknown, path: string): string {
  if (error instanceof ClusterError || error instanceof NodeError) return error.message;
  return operatorMessage('CLI_BACKUP_UNWRITABLE', unwritable(error, dirname(path)));
}

function unwritable(error: unknown, directory: string): string {
  switch (codeOf(error)) {
    case 'ENOENT':
      return `There is no folder ${directory}. Create it.`;
    case 'EACCES':
    case 'EPERM': {
      const user = process.getuid?.() ?? 'that runs this program';
      return `User ${user} may not write to ${directory}. Make this user the owner of the folder (chown ${user}).`;
    }
    case 'ENOSPC':
    case 'EDQUOT':
      return `There is no space left for a backup in ${directory}. Free some.`;
    default:
      return `${directory}: ${error instanceof Error ? error.message : error}.`;
  }
}
