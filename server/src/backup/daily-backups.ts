// Writes a backup every day into the folder of ROCKPOOL_BACKUP_DIR, and deletes old ones. What exists is read from the folder, so that
// nodes with the same folder make one backup a day together, and a restart makes no further one.

import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Cluster } from '@rockpool/cluster';
import { backupFailure, codeOf, writeBackupFile } from './backup-file.ts';
import { type DailyBackup, dailyBackupsOf, dailyName, dayOf, outdated } from './backup-names.ts';
import type { ClusterBackupKey } from './cluster-backup-key.ts';

const CHECK_EVERY_MS = 3600 * 1000;
const WAIT_FOR_READY_MS = 5000;

export interface BackupState {
  readonly directory: string;
  /** When the newest backup was made; missing if there is none. */
  readonly newestMs?: number;
  /** Why the last try failed, and what to do. */
  readonly failure?: string;
}

export interface DailyBackupsOptions {
  readonly cluster: Pick<Cluster, 'ready' | 'backup' | 'identity'>;
  readonly directory: string;
  readonly key: Pick<ClusterBackupKey, 'current' | 'learn'>;
  readonly nowMs: () => number;
  readonly log: {
    info(fields: object, message: string): void;
    error(fields: object, message: string): void;
  };
}

export class DailyBackups {
  readonly #options: DailyBackupsOptions;
  #newestMs: number | undefined;
  #failure: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #running: Promise<void> = Promise.resolve();
  #isStopped = false;

  constructor(options: DailyBackupsOptions) {
    this.#options = options;
  }

  get state(): BackupState {
    return {
      directory: this.#options.directory,
      ...(this.#newestMs === undefined ? {} : { newestMs: this.#newestMs }),
      ...(this.#failure === undefined ? {} : { failure: this.#failure }),
    };
  }

  start(): void {
    this.#running = this.#round();
  }

  /** Gives up a backup that is being written. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    await this.#running;
  }

  /** Makes the backup of today if there is none. */
  async check(): Promise<void> {
    const { cluster, directory, key, nowMs, log } = this.#options;
    const publicKey = key.current;
    const today = dayOf(nowMs());
    const path = join(directory, dailyName(cluster.identity.realm, today, publicKey !== undefined));
    try {
      const before = await this.#list(today);
      if (!before.some(({ day, isDraft }) => day === today && !isDraft)) {
        await this.#write(path, publicKey);
        const after = await this.#list(today);
        for (const { name } of outdated(after, today)) await rm(join(directory, name));
      }
      this.#failure = undefined;
    } catch (error) {
      if (this.#isStopped) return;
      this.#failure = backupFailure(error, path);
      log.error(
        { err: error },
        `the daily backup failed and is tried again in an hour: ${this.#failure}`,
      );
    }
  }

  async #round(): Promise<void> {
    const { cluster, key, nowMs } = this.#options;
    // What exists is known without a majority too. A check reports a folder that cannot be read.
    await this.#list(dayOf(nowMs())).catch(() => {});
    // If the cluster has failed, onFatal reports the reason.
    const isReady = await Promise.resolve(cluster.ready())
      .then((ready) => ready && key.learn())
      .catch(() => false);
    if (isReady && !this.#isStopped) await this.check();
    if (this.#isStopped) return;
    this.#timer = setTimeout(() => this.start(), isReady ? CHECK_EVERY_MS : WAIT_FOR_READY_MS);
  }

  /** The backups in the folder, newest first. Notes when the newest one was made. */
  async #list(today: number): Promise<readonly DailyBackup[]> {
    const { cluster, directory } = this.#options;
    const found = dailyBackupsOf(cluster.identity.realm, await readdir(directory));
    // A wrong clock may have made one of the future.
    const newest = found.find(({ day, isDraft }) => !isDraft && day <= today);
    const made = newest && (await stat(join(directory, newest.name)));
    this.#newestMs = made?.mtimeMs;
    return found;
  }

  async #write(path: string, publicKey: string | undefined): Promise<void> {
    const { cluster, log } = this.#options;
    const bytes = await cluster.backup();
    try {
      await writeBackupFile(path, this.#untilStopped(bytes), { publicKey });
      log.info({ path }, 'wrote the backup of today');
    } catch (error) {
      // Another node with the same folder was faster.
      if (codeOf(error) !== 'EEXIST') throw error;
    } finally {
      // If the file could not even be opened, nothing was read, and the cluster would keep its snapshots.
      await bytes.return(undefined);
    }
  }

  async *#untilStopped(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const piece of bytes) {
      if (this.#isStopped) return;
      yield piece;
    }
  }
}
