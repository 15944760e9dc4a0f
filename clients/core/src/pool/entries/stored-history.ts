// Reads a pool's records from the store: the newest ones before the pool is shown, and the other needed ones
// afterwards. A file offer (a message with a file) is settled if it is old and needs no more transfers. Settled offers
// are skipped at startup.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { Bytes } from '@rockpool/protocol';
import type { Scope } from '../../base/scope.ts';
import type { Swarm } from '../../blocks/files/swarm.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import { type FileOfferPosition, tagOfRoot } from '../../records/logs/record-index.ts';
import type { EntryWindow } from './entry-window.ts';

export interface StoredHistoryDeps {
  readonly scope: Scope;
  readonly logs: PoolLogs;
  readonly window: EntryWindow;
  readonly swarm: Swarm;
  /** Records from before this time need not be read. */
  startMs(): number;
  /** Returns true if the messages of some period are hidden from this device. That period may lie after `startMs`. */
  isWithholding(): boolean;
  /** Returns true if the settled file offers must be read at startup too. */
  needsAllFiles(): boolean;
  /** Called when reading from the store has failed. */
  onFailed(cause: unknown): void;
  /** Called when reading has ended. */
  onEnd(): void;
}

export class StoredHistory {
  readonly #reads = new SerialQueue();
  /** [FILE-26] True if the store contains settled file offers, which `readSettled` loads. */
  hasSettled = false;
  #readingSettled: Promise<void> | undefined;
  #settled: 'unread' | 'reading' | 'read' = 'unread';
  readonly #deps: StoredHistoryDeps;
  #isReading = false;
  /** The last value of `deps.startMs()`, or undefined until `load` has finished. */
  #startMs: number | undefined;
  #wasWithholding = false;

  constructor(deps: StoredHistoryDeps) {
    this.#deps = deps;
  }

  /** Resolves once all file offers are loaded, except the settled ones. */
  get read(): Promise<void> {
    return this.#reads.settled();
  }

  /** Returns true while entries or file offers are still being read. */
  get isReading(): boolean {
    return this.#isReading || this.isReadingSettled || this.#deps.window.isReading;
  }

  get isReadingSettled(): boolean {
    return this.#settled === 'reading';
  }

  get hasUnreadFiles(): boolean {
    return this.hasSettled && this.#settled !== 'read';
  }

  /** Resolves once all offers of files are known. */
  async readSettled(): Promise<void> {
    await this.read;
    await this.#readSettledOnce();
  }

  /** Resolves once all offers of the file with this root are known. */
  async readOffersOf(root: Bytes): Promise<void> {
    await this.read;
    const { reader } = this.#deps.logs;
    if (this.hasUnreadFiles) await reader.showAt(await reader.positionsOf(tagOfRoot(root)));
  }

  /** Marks an offer as not settled, because its download must continue at the next start, however old the offer is. */
  unsettle(offer: FileOfferPosition): void {
    const { logs, onFailed } = this.#deps;
    if (this.hasSettled && !logs.isSecond(offer.position[0]))
      logs.reader.settle([offer], false).catch(onFailed);
  }

  /** [FILE-26] Marks offers as settled: they stay in memory in this run, and are skipped at the next start. */
  settle(offers: readonly FileOfferPosition[]): Promise<void> {
    if (!this.hasSettled) this.#settled = 'read';
    this.hasSettled = true;
    return this.#deps.logs.reader.settle(offers, true);
  }

  #readSettledOnce(): Promise<void> {
    if (this.hasUnreadFiles) this.#readingSettled ??= this.#readSettled();
    return this.#readingSettled ?? Promise.resolve();
  }

  async #readSettled(): Promise<void> {
    this.#settled = 'reading';
    await this.#readPages(this.#deps.logs.reader.showTagged('settled'));
    this.#settled = 'read';
    this.#deps.onEnd();
  }

  async load(): Promise<void> {
    const { logs, window } = this.#deps;
    await logs.load();
    const [settled] = await Promise.all([
      logs.reader.positionsOf('hasSettled'),
      window.open(logs.logs()),
    ]);
    this.hasSettled = settled.length > 0;
    this.#startMs = this.#deps.startMs();
    this.#wasWithholding = this.#deps.isWithholding();
    this.#isReading = true;
    this.#reads.push(() => this.#readRest());
  }

  /**
   * Reads the logs again if this device may see earlier messages than before. Reading them reveals which message bodies
   * are missing and must be requested.
   */
  onStartChanged(): void {
    const { scope, logs, window, startMs, isWithholding, onEnd, onFailed } = this.#deps;
    if (this.#startMs === undefined) return;
    const isEarlier = startMs() < this.#startMs || (this.#wasWithholding && !isWithholding());
    this.#startMs = startMs();
    this.#wasWithholding = isWithholding();
    if (!isEarlier) return;
    const readAgain = async () => (scope.isClosed ? undefined : window.readAgain(logs.logs()));
    this.#reads.push(() => readAgain().then(onEnd, onFailed));
  }

  async #readRest(): Promise<void> {
    await this.#readPages(this.#deps.logs.reader.readRest());
    if (this.hasSettled && this.#deps.needsAllFiles()) await this.#readSettledOnce();
    this.#isReading = false;
    this.#deps.onEnd();
  }

  async #readPages(pages: AsyncIterable<void>): Promise<void> {
    const { scope, swarm } = this.#deps;
    try {
      for await (const _ of pages) if (scope.isClosed) break;
      // [FILE-27] The stored state of files is loaded lazily. Until it is loaded, the files look as if they were not on
      // this device, so the read waits for it.
      if (swarm.stored.hasUnread) await swarm.offersProcessed();
    } catch (cause) {
      if (!scope.isClosed) this.#deps.onFailed(cause);
    }
  }

  /** Resolves once all reads have ended. */
  async stop(): Promise<void> {
    this.#deps.window.close();
    await this.read;
    await this.#readingSettled;
  }
}
