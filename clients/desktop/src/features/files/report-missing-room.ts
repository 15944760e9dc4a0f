// Reports each file of this run that does not come because the disk is almost full.

import type { ClientView, FileEntry, Id, PoolView } from '@rockpool/client-core';
import { allPools } from '../../agent/pool-facts.ts';

export interface FileWithoutRoom {
  readonly pool: PoolView;
  readonly entry: FileEntry;
}

export class MissingRoomReport {
  readonly #reported = new Set<Id>();
  readonly #checked = new WeakSet<PoolView['files']>();

  /** Returns the files that are new in this view. */
  update(view: ClientView): readonly FileWithoutRoom[] {
    const news: FileWithoutRoom[] = [];
    for (const pool of allPools(view)) {
      if (this.#checked.has(pool.files)) continue;
      this.#checked.add(pool.files);
      for (const entry of pool.files) {
        const { lacksRoom, state } = entry.transfer;
        if (!lacksRoom) this.#reported.delete(entry.id);
        else if ((!entry.wasStored || state === 'failed') && !this.#reported.has(entry.id)) {
          this.#reported.add(entry.id);
          news.push({ pool, entry });
        }
      }
    }
    return news;
  }
}
