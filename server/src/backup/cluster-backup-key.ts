// Provides the public key that encrypts this node's backups. A node with no key in its settings copies another node's
// key into its data directory, so that backups stay encrypted even if that node is down or removed.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../replace-file.ts';
import { isPublicKey, NO_BACKUP_KEY } from './backup-key.ts';

const KEY_FILE = 'backup-key';

interface ReportedKeys {
  readonly backupKey?: string;
  readonly learnedBackupKey?: string;
}

export interface BackupKeyOptions {
  readonly dataDir: string;
  /** Returns the current value of ROCKPOOL_BACKUP_KEY. */
  readonly setting: () => string | undefined;
  readonly askPeers: () => Promise<readonly { readonly figures?: ReportedKeys }[]>;
}

/**
 * Stores the key in a node's data directory. The node uses the stored key unless its own settings or another node's
 * settings have a key.
 */
export function storeBackupKey(dataDir: string, publicKey: string): void {
  replaceFile(join(dataDir, KEY_FILE), publicKey);
}

export class ClusterBackupKey {
  readonly #options: BackupKeyOptions;
  #learned: string | undefined;
  #learning: Promise<boolean> | undefined;

  constructor(options: BackupKeyOptions) {
    this.#options = options;
    const path = join(options.dataDir, KEY_FILE);
    this.#learned = existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  }

  /** Returns undefined if backups are not encrypted. */
  get current(): string | undefined {
    const key = this.#options.setting() ?? this.#learned;
    return key === NO_BACKUP_KEY ? undefined : key;
  }

  get isLearned(): boolean {
    return this.#options.setting() === undefined && this.#learned !== undefined;
  }

  /**
   * Asks the other nodes for their backup keys. Resolves to false if no key is known and a connected node has not said
   * whether it has a key.
   */
  learn(): Promise<boolean> {
    this.#learning ??= this.#learn().finally(() => {
      this.#learning = undefined;
    });
    return this.#learning;
  }

  async #learn(): Promise<boolean> {
    if (this.#options.setting() !== undefined) return true;
    const peers = await this.#options.askPeers();
    const key = [
      ...peers.map(({ figures }) => figures?.backupKey),
      this.#learned,
      ...peers.map(({ figures }) => figures?.learnedBackupKey),
    ].find((each) => each !== undefined && isPublicKey(each));
    if (key === undefined) return peers.every(({ figures }) => figures !== undefined);
    if (key === this.#learned) return true;
    this.#learned = key;
    storeBackupKey(this.#options.dataDir, key);
    return true;
  }
}
