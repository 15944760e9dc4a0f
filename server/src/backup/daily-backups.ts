// Keeps one backup per day in the folder ROCKPOOL_BACKUP_DIR, rewrites today's backup after changes, and deletes old
// backups. Nodes that use the same folder share its files.

import { readdir, rm, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { SerialQueue } from '@rockpool/async/serial-queue';
import type { Cluster } from '@rockpool/cluster';
import { rename } from '@rockpool/system/files';
import type { BackupContents } from './backup-contents.ts';
import { backupFailure, codeOf, writeBackupFile } from './backup-file.ts';
import {
  type DailyBackup,
  dailyBackupsOf,
  dailyName,
  dayOf,
  outdated,
  permanentName,
} from './backup-names.ts';
import type { ClusterBackupKey } from './cluster-backup-key.ts';
import { MIRROR_FAULT_FILE, mirrorFault, STILL_COPYING } from './mirror-names.ts';
import { PlainBackups } from './plain-backups.ts';

const CHECK_EVERY_MS = 15_000;
const WAIT_FOR_READY_MS = 5000;
const READY_POLL_MS = 250;
/** The pause after a check is this many times as long as the check, so that backups take 5 % of a busy node's time. */
const PAUSE_FACTOR = 20;
const PAUSE_MAX_MS = 3600 * 1000;

type Progress = readonly { readonly appliedIndex: number }[];
type Listed = DailyBackup & { readonly madeMs: number };

export interface BackupState {
  readonly directory: string;
  /** The time when the newest backup was made; absent if there is no backup. */
  readonly newestMs?: number;
  /**
   * `accounts` and `pools` count the contents of the newest backup. Both are absent until this node has written a
   * backup since its start.
   */
  readonly accounts?: number;
  readonly pools?: number;
  /** The time since which the cluster may have changes that no backup contains; absent if the backup is up to date. */
  readonly behindSinceMs?: number;
  /** Says why the last attempt failed, and what the operator should do. */
  readonly failure?: string;
}

export interface DailyBackupsOptions {
  readonly cluster: Pick<Cluster, 'ready' | 'identity' | 'clusterVersion'> & {
    status(): { readonly groups: Progress } | Promise<{ readonly groups: Progress }>;
  };
  readonly backup: (isEncrypted: boolean) => ReturnType<Cluster['backup']>;
  /**
   * The time when this node was created, restored or recovered. Older backups are never replaced or deleted, because
   * they may come from the cluster before a restore, and hold data that this cluster lacks.
   */
  readonly createdMs: number;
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
  readonly #plain: PlainBackups;
  #newestMs: number | undefined;
  #written: BackupContents | undefined;
  #writtenWithKey: string | undefined;
  #behindSinceMs: number | undefined;
  #failure: string | undefined;
  /** The mailbox copies the pool backups into the same folder. Says why and since when that copy is incomplete. */
  #mirrorFault: { readonly fault: string; readonly sinceMs: number } | undefined;
  #timer: NodeJS.Timeout | undefined;
  #running: Promise<void> = Promise.resolve();
  readonly #permanentBackups = new SerialQueue();
  #isStopped = false;

  constructor(options: DailyBackupsOptions) {
    this.#options = options;
    this.#plain = new PlainBackups({ ...options, isStopped: () => this.#isStopped });
    this.#behindSinceMs = options.nowMs();
  }

  get state(): BackupState {
    const { fault, sinceMs } = this.#mirrorFault ?? {};
    const behindSinceMs = sinceMs ?? this.#behindSinceMs;
    const failure = this.#failure ?? (fault === STILL_COPYING ? undefined : fault);
    return {
      directory: this.#options.directory,
      ...(this.#newestMs === undefined ? {} : { newestMs: this.#newestMs }),
      ...(this.#written && { accounts: this.#written.accounts, pools: this.#written.pools }),
      ...(behindSinceMs === undefined ? {} : { behindSinceMs }),
      ...(failure === undefined ? {} : { failure }),
    };
  }

  /** Marks the backup as out of date if any Raft group has applied entries that the newest backup lacks. */
  notice(groups: Progress): void {
    const held = this.#written?.head.groups ?? [];
    if (groups.some(({ appliedIndex }, group) => appliedIndex > (held[group]?.base.index ?? -1))) {
      this.#behindSinceMs ??= this.#options.nowMs();
    }
  }

  start(): void {
    this.#running = this.#round();
  }

  /** Stops the checks, and abandons a backup that is being written. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    await Promise.all([this.#running, this.#permanentBackups.settled()]);
  }

  /**
   * Writes today's backup if it is missing or out of date. Then encrypts older unencrypted backups, or, if there is no
   * backup key, removes the secret Web Push keys from them.
   */
  async check(): Promise<void> {
    const { cluster, directory, key, nowMs, createdMs, log } = this.#options;
    const publicKey = key.current;
    const today = dayOf(nowMs());
    const path = join(directory, dailyName(cluster.identity.realm, today, publicKey !== undefined));
    try {
      this.notice((await cluster.status()).groups);
      const same = (await this.#list(today)).find(({ name }) => name === basename(path));
      const isBehind = this.#behindSinceMs !== undefined || this.#writtenWithKey !== publicKey;
      if (same === undefined || isBehind) {
        if (same !== undefined && same.madeMs < createdMs && this.#written === undefined) {
          await rename(path, join(directory, permanentName(same.name, same.madeMs)));
        }
        await this.#write(path, publicKey);
        if (same === undefined) log.info({ path }, 'wrote the backup of today');
        const own = (await this.#list(today)).filter(
          ({ madeMs, isDraft }) => isDraft || madeMs >= createdMs,
        );
        for (const { name } of outdated(own, today))
          await rm(join(directory, name), { force: true });
      }
      this.#failure = undefined;
      await this.#plain.protect(cluster.identity.realm, publicKey, today);
    } catch (error) {
      if (this.#isStopped) return;
      const isRepeated = this.#failure !== undefined;
      this.#failure = backupFailure(error, path);
      if (isRepeated) return;
      log.error(
        { err: error },
        `the daily backup failed and is tried again within an hour: ${this.#failure}`,
      );
    }
  }

  /**
   * Writes a permanent backup before the cluster version is raised. Does nothing if the version rises before the backup
   * can start. A failure is logged and not thrown.
   */
  writeBeforeRise(): Promise<void> {
    return this.#permanentBackups.run(() => this.#writeUpgradeBackup());
  }

  async #writeUpgradeBackup(): Promise<void> {
    const { cluster, backup, directory, key, nowMs, log } = this.#options;
    const { clusterVersion } = cluster;
    const isWanted = () => !this.#isStopped && cluster.clusterVersion === clusterVersion;
    try {
      while (isWanted() && !((await cluster.ready()) && (await key.learn())))
        await sleep(READY_POLL_MS);
      if (!isWanted()) return;
      const publicKey = key.current;
      const name = dailyName(cluster.identity.realm, dayOf(nowMs()), publicKey !== undefined);
      const path = join(directory, permanentName(name, nowMs()));
      const bytes = await backup(publicKey !== undefined);
      try {
        if (!isWanted()) return;
        await writeBackupFile(path, this.#untilStopped(bytes), { publicKey, mayReplace: true });
        log.info({ path, clusterVersion }, 'wrote a backup from before the rise of the level');
      } finally {
        await bytes.return(undefined);
      }
    } catch (error) {
      if (this.#isStopped) return;
      const why = backupFailure(error, directory);
      log.error({ err: error }, `the level rises without a backup from before: ${why}`);
    }
  }

  async #round(): Promise<void> {
    const { cluster, key, nowMs } = this.#options;
    // Listing the existing backups needs no majority, so it happens before the cluster is ready. An unreadable folder
    // is reported later, by `check`.
    await this.#list(dayOf(nowMs())).catch(() => {});
    // An error is ignored here, because the node's `onFatal` callback reports a failure of the cluster.
    const isReady = await Promise.resolve(cluster.ready())
      .then((ready) => ready && key.learn())
      .catch(() => false);
    const beganMs = performance.now();
    if (isReady && !this.#isStopped) await this.check();
    if (this.#isStopped) return;
    const pauseMs = Math.min(
      Math.max(CHECK_EVERY_MS, PAUSE_FACTOR * (performance.now() - beganMs)),
      PAUSE_MAX_MS,
    );
    this.#timer = setTimeout(() => this.start(), isReady ? pauseMs : WAIT_FOR_READY_MS);
  }

  /**
   * Returns the backups in the folder, newest first. Also records when the newest backup was made, and whether the
   * mailbox has failed to copy the pool backups into the folder.
   */
  async #list(today: number): Promise<readonly Listed[]> {
    const { cluster, directory, nowMs } = this.#options;
    const names = await readdir(directory);
    const fault = names.includes(MIRROR_FAULT_FILE) ? await mirrorFault(directory) : undefined;
    this.#mirrorFault = fault
      ? { fault, sinceMs: this.#mirrorFault?.sinceMs ?? nowMs() }
      : undefined;
    const found: Listed[] = [];
    for (const backup of dailyBackupsOf(cluster.identity.realm, names)) {
      try {
        found.push({ ...backup, madeMs: (await stat(join(directory, backup.name))).mtimeMs });
      } catch (error) {
        // The file may be gone because another node with the same folder has just renamed or deleted it.
        if (codeOf(error) !== 'ENOENT') throw error;
      }
    }
    found.sort((one, other) => other.day - one.day || other.madeMs - one.madeMs);
    // Backups with a future date are skipped, because a wrong clock may have produced them.
    this.#newestMs = found.find(({ day, isDraft }) => !isDraft && day <= today)?.madeMs;
    return found;
  }

  async #write(path: string, publicKey: string | undefined): Promise<void> {
    const bytes = await this.#options.backup(publicKey !== undefined);
    try {
      const options = { publicKey, mayReplace: true };
      this.#written = await writeBackupFile(path, this.#untilStopped(bytes), options);
      this.#writtenWithKey = publicKey;
      this.#behindSinceMs = undefined;
    } finally {
      // The stream is closed explicitly: if the file could not be opened, nothing was read, and the cluster would keep
      // its snapshots.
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
