// This device's settings for files, kept at hand for the lines that the agent prints.

import type { FileSettings, Rockpool } from '@rockpool/client-core';
import type { News } from '../../agent/report-entries.ts';

export class FileLimits {
  readonly #rockpool: Rockpool;
  #settings: FileSettings | undefined;

  constructor(rockpool: Rockpool) {
    this.#rockpool = rockpool;
  }

  /** Must be called after the sign-in, and after each change. */
  async load(): Promise<void> {
    const storage = await this.#rockpool.storage();
    if (storage.ok) this.#settings = storage.value.settings;
  }

  /** Marks a new file that these settings keep from coming by itself. */
  mark(news: News): News {
    const { pool, entry } = news;
    if (news.kind !== 'entry' || entry.kind !== 'file' || this.#settings === undefined) return news;
    const { cacheBytes, askAboveBytes, askAboveBytesByPool } = this.#settings;
    const bytesMax = Math.min(cacheBytes, askAboveBytesByPool[pool.id] ?? askAboveBytes);
    const isOwnPool = pool.id === this.#rockpool.view().ownPool?.id;
    const comes = isOwnPool || entry.size <= bytesMax || entry.transfer.state === 'complete';
    return comes ? news : { ...news, onRequest: true };
  }
}
