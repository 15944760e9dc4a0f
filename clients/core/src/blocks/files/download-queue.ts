// Schedules the downloads that have at least one source, the smallest file first, so that pictures need not wait for a
// film.

import { countBefore } from '../../base/sorted-index.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import { BLOCKS_PENDING_MAX, DOWNLOADS_ACTIVE_MAX } from '../limits.ts';
import type { Download } from './download.ts';

export class DownloadQueue {
  /** The downloads are sorted by file size. */
  readonly #downloads: Download[] = [];
  #pumping = false;

  /** Returns the number of downloads for which the peer is a usable source. */
  countFrom(peer: Peer): number {
    return this.#downloads.filter((download) => download.hasUsableSourceOn(peer)).length;
  }

  all(): readonly Download[] {
    return [...this.#downloads];
  }

  add(download: Download): void {
    const { size } = download.file;
    const at = countBefore(this.#downloads, ({ file }) => file.size <= size);
    this.#downloads.splice(at, 0, download);
  }

  remove(download: Download): void {
    const at = this.#downloads.indexOf(download);
    if (at >= 0) this.#downloads.splice(at, 1);
  }

  /** Requests more blocks in a microtask, which runs once for many calls. */
  pumpSoon(): void {
    if (this.#pumping) return;
    this.#pumping = true;
    void Promise.resolve().then(() => {
      this.#pumping = false;
      this.#pump();
    });
  }

  /** Starts few files at a time, but more if they are tiny, so that enough blocks are in flight. */
  #pump(): void {
    let active = 0;
    let blocks = 0;
    for (const download of this.all()) {
      if (!download.hasUsableSource) continue;
      if (active >= DOWNLOADS_ACTIVE_MAX && blocks >= BLOCKS_PENDING_MAX) return;
      download.pump();
      // A download whose sources have no more blocks to give does not count as active.
      if (!download.wantsAll || !(download.receiving || download.isQueued)) continue;
      active++;
      blocks += download.file.blocks - download.file.stored.count;
    }
  }
}
