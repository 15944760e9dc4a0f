// Raises the cluster version as soon as the cluster allows it, after making a backup that the previous release can
// restore.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '@rockpool/cluster';
import type { RunningBackups } from './backup/start-backups.ts';

const CHECK_MS = 1_000;
/** After this time the cluster version is raised without waiting any longer for the backup. */
const BACKUP_WAIT_MS = 30_000;
/** A node without a backup folder waits this long, so that the nodes with such a folder can make the backup. */
const WAIT_FOR_PEER_BACKUP_MS = 3 * CHECK_MS;

export interface UpgradeDeps {
  readonly cluster: Pick<Cluster, 'status' | 'raiseClusterVersion'>;
  readonly backups: Pick<RunningBackups, 'writeBeforeRise'>;
  readonly log: { warn(fields: object, message: string): void };
  readonly backupWaitMs?: number;
}

export class Upgrade {
  readonly #deps: UpgradeDeps;
  #timer: NodeJS.Timeout | undefined;
  #backup: Promise<unknown> | undefined;
  #isStopped = false;

  constructor(deps: UpgradeDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#check().catch((err) => {
      if (this.#isStopped) return;
      this.#deps.log.warn({ err }, 'the level could not be raised; this is tried again');
      this.#checkLater();
    });
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  /** Rejects as `Cluster.raiseClusterVersion` does. */
  async finish(): Promise<void> {
    const { cluster } = this.#deps;
    const { level: clusterVersion, peers } = await cluster.status();
    if (isDue(clusterVersion.risesAtMs)) {
      this.#backup ??= this.#backUp(peers.length > 0);
      await this.#backup;
    }
    await cluster.raiseClusterVersion();
  }

  async #check(): Promise<void> {
    const { level: clusterVersion } = await this.#deps.cluster.status();
    if (clusterVersion.cluster >= clusterVersion.newest) return;
    if (isDue(clusterVersion.risesAtMs)) await this.finish();
    // The upgrade is postponed, so it will need a new backup: an earlier one would lack the changes made meanwhile.
    else this.#backup = undefined;
    this.#checkLater();
  }

  #checkLater(): void {
    if (!this.#isStopped) this.#timer = setTimeout(() => this.start(), CHECK_MS);
  }

  async #backUp(hasPeers: boolean): Promise<void> {
    const { backups, backupWaitMs = BACKUP_WAIT_MS } = this.#deps;
    const wait = (ms: number) => sleep(ms, undefined, { ref: false });
    const writing = backups.writeBeforeRise();
    if (writing !== undefined) await Promise.race([writing, wait(backupWaitMs)]);
    else if (hasPeers) await wait(WAIT_FOR_PEER_BACKUP_MS);
  }
}

function isDue(risesAtMs: number | undefined): boolean {
  return risesAtMs !== undefined && risesAtMs <= Date.now();
}
