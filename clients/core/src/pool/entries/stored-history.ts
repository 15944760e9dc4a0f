// Reads a pool's records from the store: the newest before the pool is shown, and afterwards what else is needed of it.

import type { Scope } from '../../base/scope.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import type { EntryWindow } from './entry-window.ts';

export interface StoredHistoryHost {
  readonly scope: Scope;
  readonly logs: PoolLogs;
  readonly window: EntryWindow;
  /** Records from before this time need not be read. */
  startMs(): number;
  /** Whether the messages of some period are hidden from this device. That period may lie after `startMs`. */
  isWithholding(): boolean;
  /** The store failed. */
  onFailed(cause: unknown): void;
  /** Called when reading has ended. */
  onEnd(): void;
}

export class StoredHistory {
  /** Resolves once all offers of files are known. */
  read: Promise<void> = Promise.resolve();
  readonly #host: StoredHistoryHost;
  #isReading = false;
  /** The latest start that the window has had; undefined until it is open. */
  #startMs: number | undefined;
  #wasWithholding = false;

  constructor(host: StoredHistoryHost) {
    this.#host = host;
  }

  /** Entries or offers of files are still being read. */
  get isReading(): boolean {
    return this.#isReading || this.#host.window.isReading;
  }

  async load(): Promise<void> {
    const { logs, window } = this.#host;
    await logs.load();
    await window.open(logs.logs());
    this.#startMs = this.#host.startMs();
    this.#wasWithholding = this.#host.isWithholding();
    this.#isReading = true;
    this.read = this.#readRest();
  }

  /** Reads the logs again if this device may now have earlier messages. Reading finds the missing bodies to ask for. */
  onStartChanged(): void {
    const { scope, logs, window, startMs, isWithholding, onEnd, onFailed } = this.#host;
    if (this.#startMs === undefined) return;
    const isEarlier = startMs() < this.#startMs || (this.#wasWithholding && !isWithholding());
    this.#startMs = startMs();
    this.#wasWithholding = isWithholding();
    if (!isEarlier) return;
    this.read = this.read
      .then(() => (scope.isClosed ? undefined : window.readAgain(logs.logs())))
      .then(onEnd, onFailed);
  }

  async #readRest(): Promise<void> {
    const { scope, logs } = this.#host;
    try {
      for await (const _ of logs.reader.readRest()) if (scope.isClosed) break;
    } catch (cause) {
      if (!scope.isClosed) this.#host.onFailed(cause);
    }
    this.#isReading = false;
    this.#host.onEnd();
  }

  /** Resolves once nothing is read any more. */
  stop(): Promise<void> {
    this.#host.window.close();
    return this.read;
  }
}
