// Backups that the other thread is reading, piece by piece.

import type { BackupRow, Bytes, Cluster } from '../ports.ts';

export class OpenBackups {
  readonly #cluster: Cluster;
  readonly #open = new Map<number, AsyncGenerator<Bytes>>();
  #opened = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async open(metaRow?: BackupRow): Promise<number> {
    const bytes = await this.#cluster.backup(metaRow);
    this.#opened += 1;
    this.#open.set(this.#opened, bytes);
    return this.#opened;
  }

  async read(backup: number): Promise<Bytes | undefined> {
    const next = await this.#open.get(backup)?.next();
    if (next?.done === false) return next.value;
    this.#open.delete(backup);
    return undefined;
  }

  async close(backup: number): Promise<void> {
    const bytes = this.#open.get(backup);
    this.#open.delete(backup);
    await bytes?.return(undefined);
  }
}
