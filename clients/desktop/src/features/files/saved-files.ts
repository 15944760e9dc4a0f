// Remembers which files were saved, so that `rockpool receive` saves each file only once. The rows are in the engine's
// store, under a separate prefix.

import type { Id, StorePort } from '@rockpool/client-core';

const PREFIX = 'agent/saved/';
const SAVED = new Uint8Array([1]);

export class SavedFiles {
  readonly #store: StorePort;
  readonly #saved = new Set<string>();
  /** Maps each file that a command is saving (`pool/entry`) to a signal that aborts when the command disconnects. */
  readonly #reserved = new Map<string, AbortSignal>();

  private constructor(store: StorePort) {
    this.#store = store;
  }

  static async load(store: StorePort): Promise<SavedFiles> {
    const files = new SavedFiles(store);
    for (const [key] of await store.list(PREFIX)) files.#saved.add(key.slice(PREFIX.length));
    return files;
  }

  /** Returns true if the file is neither saved nor reserved by a connected command. */
  isAvailable(pool: Id, entry: Id): boolean {
    const key = `${pool}/${entry}`;
    return !this.#saved.has(key) && this.#reserved.get(key)?.aborted !== false;
  }

  /** Reserves the file for one command. No other command gets the file until `gone` signals that the command has disconnected. */
  reserve(pool: Id, entry: Id, { gone }: { readonly gone: AbortSignal }): void {
    this.#reserved.set(`${pool}/${entry}`, gone);
  }

  release(pool: Id, entry: Id): void {
    this.#reserved.delete(`${pool}/${entry}`);
  }

  async markSaved(pool: Id, entry: Id): Promise<void> {
    const key = `${pool}/${entry}`;
    await this.#store.write([[`${PREFIX}${key}`, SAVED]]);
    this.#saved.add(key);
    this.#reserved.delete(key);
  }
}
