// Finds the offers whose original was moved, changed or deleted, and reports each loss only once, even across restarts.

import type {
  ClientView,
  FileEntry,
  Id,
  PoolView,
  Rockpool,
  StorePort,
} from '@rockpool/client-core';
import { allPools } from '../../agent/pool-facts.ts';

const PREFIX = 'agent/lost/';
const REPORTED = new Uint8Array([1]);

export interface LostOriginal {
  readonly pool: PoolView;
  readonly entry: FileEntry;
}

/**
 * Opens each file that is offered in place. Opening makes the engine check the original and show in its view whether
 * the original is lost or has returned.
 */
export async function checkOriginals(rockpool: Rockpool, pool: Id, files: readonly FileEntry[]) {
  for (const { id, transfer } of files) {
    if (transfer.isOriginal || transfer.isOriginalLost) await rockpool.openFile(pool, id);
  }
}

export class LostOriginals {
  readonly #store: StorePort;
  readonly #reported: Set<string>;
  readonly #checked = new WeakSet<PoolView['files']>();

  private constructor(store: StorePort, reported: Set<string>) {
    this.#store = store;
    this.#reported = reported;
  }

  static async load(store: StorePort): Promise<LostOriginals> {
    return new LostOriginals(store, new Set((await store.list(PREFIX)).map(([key]) => key)));
  }

  /** Returns the lost originals in this view that have not been reported yet. */
  update(view: ClientView): readonly LostOriginal[] {
    const lost: LostOriginal[] = [];
    for (const pool of allPools(view)) {
      if (this.#checked.has(pool.files)) continue;
      this.#checked.add(pool.files);
      for (const entry of pool.files) {
        const { isOriginal, isOriginalLost } = entry.transfer;
        if (!isOriginal && !isOriginalLost) continue;
        const key = `${PREFIX}${pool.id}/${entry.id}`;
        if (this.#reported.has(key) === (isOriginalLost === true)) continue;
        if (isOriginalLost) lost.push({ pool, entry });
        if (!this.#reported.delete(key)) this.#reported.add(key);
        // The store reports a failed write itself, and stops the agent.
        this.#store.write([[key, isOriginalLost && REPORTED]]).catch(() => {});
      }
    }
    return lost;
  }
}
