// Delivers a board's updates to one user interface, without duplicates and only up to the board's size limits.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { BoardEnd, BoardEvents, BoardUpdate } from './api.ts';
import { BOARD_BYTES_MAX, BOARD_RECORDS_MAX } from './limits.ts';

export interface BoardWatcher {
  onUpdate(update: BoardUpdate): void;
  /** Called when delivered updates have become invalid, or omitted updates have become valid. */
  onOutdated(): void;
}

/** Provides the board updates that this device regards as valid. */
export interface BoardSource {
  /** Reads the updates in pages, roughly the newest first. */
  read(): AsyncIterable<readonly BoardUpdate[]>;
  /** Tells the watcher of changes until the returned function is called. */
  watch(watcher: BoardWatcher): () => void;
  /** Called when the members' roles, the pool's rules on who may write, or the blocked people may have changed. */
  onMembersChanged(): void;
}

/** An open board may grow to this multiple of its limits before it is read again. */
const GROWTH_MAX = 1.25;

export class BoardFeed {
  readonly events: BoardEvents;
  readonly #onClosed: () => void;
  readonly #unwatch: () => void;
  readonly #ids = new Set<string>();
  #bytes = 0;
  #waiting: BoardUpdate[] = [];
  readonly #calls = new SerialQueue();
  #isClosed = false;

  constructor(source: BoardSource, events: BoardEvents, onClosed: () => void) {
    this.events = events;
    this.#onClosed = onClosed;
    this.#unwatch = source.watch({
      onUpdate: (update) => this.#add(update),
      onOutdated: () => this.close('outdated'),
    });
    // The error is not logged here, because the store logs its own failures.
    this.#read(source).catch(() => this.close('failed'));
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Closes the feed. The user interface is told only if `why` is given. */
  close(why?: BoardEnd): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#unwatch();
    this.#onClosed();
    if (why !== undefined) this.#enqueueCallback(() => this.events.onClosed(why));
  }

  async #read(source: BoardSource): Promise<void> {
    let isCut = false;
    for await (const page of source.read()) {
      for (const update of page) {
        isCut ||= this.#usedShareOfLimit >= 1;
        if (!isCut) this.#add(update);
      }
      await this.#calls.settled();
      if (isCut || this.#isClosed) break;
    }
    this.#enqueueCallback(() => this.#isClosed || this.events.onRead(isCut));
  }

  get #usedShareOfLimit(): number {
    return Math.max(this.#bytes / BOARD_BYTES_MAX, this.#ids.size / BOARD_RECORDS_MAX);
  }

  #add(update: BoardUpdate): void {
    if (this.#isClosed || this.#ids.has(update.id)) return;
    this.#ids.add(update.id);
    this.#bytes += update.update.length;
    if (this.#usedShareOfLimit > GROWTH_MAX) this.close('outdated');
    else if (this.#waiting.push(update) === 1) this.#enqueueCallback(() => this.#deliverWaiting());
  }

  #deliverWaiting(): unknown {
    const updates = this.#waiting;
    this.#waiting = [];
    return this.#isClosed || this.events.onUpdates(updates);
  }

  #enqueueCallback(call: () => unknown): void {
    this.#calls.run(call).catch(() => this.close());
  }
}
