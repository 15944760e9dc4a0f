// Runs the daily backups, and restarts them when the backup settings change.

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { SerialQueue } from '@rockpool/async/serial-queue';
import type { ClusterStatus } from '@rockpool/cluster';
import { type BackupState, DailyBackups, type DailyBackupsOptions } from './daily-backups.ts';

interface BackupSettings {
  readonly directory: string | undefined;
  readonly publicKey: string | undefined;
}

export interface RunningBackups {
  /** Returns undefined if this node makes no backups. */
  state(status: ClusterStatus): BackupState | undefined;
  /** Writes a backup before the cluster version rises. Returns undefined if this node makes no backups. */
  writeBeforeRise(): Promise<void> | undefined;
  stop(): Promise<void>;
}

export function startBackups(
  settings: {
    readonly config: { readonly backup: BackupSettings; readonly dataDir: string };
    onChange(listener: () => void): void;
  },
  deps: Pick<DailyBackupsOptions, 'cluster' | 'backup' | 'key' | 'log'>,
): RunningBackups {
  const createdMs = statSync(join(settings.config.dataDir, 'node.json')).mtimeMs;
  let used: BackupSettings | undefined;
  let current: DailyBackups | undefined;
  const switches = new SerialQueue();
  /** The old DailyBackups stops before the new one starts, because both may write the same file. */
  const switchTo = async (next: DailyBackups | undefined) => {
    const former = current;
    current = next;
    await switches.run(async () => {
      await former?.stop();
      next?.start();
    });
  };
  const follow = () => {
    if (isDeepStrictEqual(used, settings.config.backup)) return;
    used = settings.config.backup;
    const { directory } = used;
    const options = { ...deps, createdMs, nowMs: () => Date.now() };
    void switchTo(
      directory === undefined ? undefined : new DailyBackups({ ...options, directory }),
    );
  };
  settings.onChange(follow);
  follow();
  return {
    state({ groups }) {
      current?.notice(groups);
      return current?.state;
    },
    writeBeforeRise: () => current?.writeBeforeRise(),
    stop: () => switchTo(undefined),
  };
}
