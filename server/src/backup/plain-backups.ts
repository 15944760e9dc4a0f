// Protects the unencrypted backups in the backup folder: encrypts them if the node has a backup key, and otherwise
// removes the push keys that 0.5.0 wrote into them. The files keep their modification times, because those show which
// backups predate this node's creation or restore and must never be deleted.

import type { ReadStream } from 'node:fs';
import { open, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { applicationRows, copyBackup, readBackup } from '@rockpool/cluster';
import { equalBytes } from '@rockpool/protocol';
import { syncDirectory } from '@rockpool/system/files';
import { RESTORED_PUSH_KEYS_KEY } from '../directory/keys.ts';
import { backupFailure, codeOf, exists, writeBackupFile } from './backup-file.ts';
import { isPlainBackupOf, permanentName } from './backup-names.ts';

interface PlainBackupsOptions {
  readonly directory: string;
  /** Backups from before this time may belong to a former cluster, and are never replaced by another backup or deleted. */
  readonly createdMs: number;
  readonly log: Record<'info' | 'error', (fields: object, message: string) => void>;
  isStopped(): boolean;
}

export class PlainBackups {
  readonly #options: PlainBackupsOptions;
  /** Remembers attempts, so that each version of a file is tried only once per day and key. */
  #tried = new Set<string>();

  constructor(options: PlainBackupsOptions) {
    this.#options = options;
  }

  /** If a file cannot be protected, the failure is logged and the file stays unchanged. */
  async protect(realm: string, publicKey: string | undefined, today: number): Promise<void> {
    const { directory, log, isStopped } = this.#options;
    const before = this.#tried;
    this.#tried = new Set();
    for (const name of await readdir(directory)) {
      if (!isPlainBackupOf(realm, name) || isStopped()) continue;
      const path = join(directory, name);
      try {
        const madeMs = (await stat(path)).mtimeMs;
        const attempt = [name, madeMs, publicKey, today].join();
        this.#tried.add(attempt);
        if (before.has(attempt)) continue;
        await (publicKey
          ? this.#encrypt(name, madeMs, publicKey)
          : this.#removePushKeys(path, madeMs));
      } catch (error) {
        // The file is gone because another node with the same folder has just encrypted or deleted it.
        if (codeOf(error) === 'ENOENT') continue;
        const why = backupFailure(error, path);
        log.error({ err: error, path }, `an unencrypted backup could not be rewritten: ${why}`);
      }
    }
  }

  async #encrypt(name: string, madeMs: number, publicKey: string): Promise<void> {
    const { directory, createdMs, log } = this.#options;
    const path = join(directory, name);
    const twinMs = (await exists(`${path}.age`)) ? (await stat(`${path}.age`)).mtimeMs : undefined;
    // Only the newer of two backups of the same day is kept, unless either backup belongs to a former cluster.
    const areBothKept = twinMs !== undefined && Math.min(twinMs, madeMs) < createdMs;
    if (twinMs === undefined || twinMs < madeMs || areBothKept) {
      const target = join(directory, `${areBothKept ? permanentName(name, madeMs) : name}.age`);
      const options = { publicKey, madeMs, mayReplace: true };
      await withReadStream(path, (file) => writeBackupFile(target, file, options));
      await syncDirectory(directory);
    }
    await rm(path, { force: true });
    log.info({ path }, 'replaced a backup with an encrypted one');
  }

  async #removePushKeys(path: string, madeMs: number): Promise<void> {
    if (!(await withReadStream(path, hasPushKeys))) return;
    const options = { publicKey: undefined, madeMs, mayReplace: true };
    await withReadStream(path, (file) =>
      writeBackupFile(path, copyBackup(file, [RESTORED_PUSH_KEYS_KEY, null]), options),
    );
    this.#options.log.info({ path }, 'removed the keys for pushes from an unencrypted backup');
  }
}

/** Closes the file after `use`, because a reader that stops early does not close its source. */
async function withReadStream<T>(path: string, use: (file: ReadStream) => Promise<T>): Promise<T> {
  const handle = await open(path);
  const file = handle.createReadStream();
  try {
    return await use(file);
  } finally {
    file.destroy();
  }
}

/** Reads only the backup's first group, which has the rows of META. */
async function hasPushKeys(file: ReadStream): Promise<boolean> {
  for await (const part of readBackup(file)) {
    if (part.kind === 'groupEnd') break;
    const rows = part.kind === 'rows' ? applicationRows(part.rows) : [];
    if (rows.some(([key]) => equalBytes(key, RESTORED_PUSH_KEYS_KEY))) return true;
  }
  return false;
}
