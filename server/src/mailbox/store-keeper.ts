// Keeps the store of a mailbox usable: reopens the store after a failed write or a lost directory, deletes expired
// items, scans for damage, and watches the disk.

import { freeBytesAt } from '@rockpool/cluster';
import { MAILBOX_PUT_BYTES_MAX } from '@rockpool/protocol/limits';
import { shortageOf } from '@rockpool/storage';
import { Losses } from './losses.ts';
import { type OpenOptions, openStore } from './open-store.ts';
import { Refusal } from './refusal.ts';
import { Scrub } from './scrub.ts';
import type { FreeMin } from './settings.ts';
import type { OfferAnswer, StoredRow } from './standby/changes.ts';
import type { Replica } from './standby/replica.ts';
import type { Store } from './store.ts';

const SWEEP_EVERY_MS = 1000;
const WARN_EVERY_MS = 60_000;

export interface KeeperOptions extends Omit<OpenOptions, 'discarded' | 'lost' | 'corrupted'> {
  readonly freeMin: FreeMin;
  /** Is called when the store has been reopened, which invalidates all cursors. */
  reopened(): void;
  /** Is called when single damaged rows were discarded. Another mailbox may still have these rows. */
  discarded(): void;
  /** Is called when the store has lost so much mail that a standby should take over. */
  damaged(): void;
}

export class StoreKeeper {
  /** This is the free disk space at the last sweep, minus the bytes accepted since. */
  freeBytes = 0;
  readonly #options: KeeperOptions;
  readonly #opening: OpenOptions;
  readonly #losses = new Losses();
  readonly #scrub: Scrub;
  #store!: Store;
  #isCorrupt = false;
  #isWritable = true;
  #timer: NodeJS.Timeout | undefined;
  #sweeping: Promise<void> | undefined;
  #warnedAtMs = Number.NEGATIVE_INFINITY;

  private constructor(options: KeeperOptions) {
    const { log, nowMs } = options;
    this.#options = options;
    this.#scrub = new Scrub(nowMs);
    this.#opening = {
      ...options,
      discarded: (keys) => {
        if (this.#losses.count === 0) log.warn({}, 'damaged mail is discarded');
        this.#losses.add(keys, nowMs());
        options.discarded();
      },
      lost: (keys) => {
        this.#losses.add(keys, nowMs());
        options.damaged();
      },
      corrupted: () => {
        this.#isCorrupt = true;
      },
    };
  }

  static async open(options: KeeperOptions): Promise<StoreKeeper> {
    const keeper = new StoreKeeper(options);
    keeper.#store = await openStore(keeper.#opening);
    await keeper.#sweep();
    keeper.#timer = setInterval(() => void keeper.#tick(), SWEEP_EVERY_MS);
    return keeper;
  }

  get hasFailed(): boolean {
    return this.#store.hasFailed;
  }

  get cannotWrite(): boolean {
    return this.#store.hasFailed || !this.#isWritable;
  }

  /**
   * Counts the rows that the store has lost and not got back. A standby reports 0, because it fetches everything from
   * the active mailbox again.
   */
  get damaged(): number {
    return this.#store.isCopy ? 0 : this.#losses.count;
  }

  get replica(): Replica {
    return this.#store.replica;
  }

  get total() {
    return { ...this.#store.catalog.all.total, boxes: this.#store.catalog.namespaces.size };
  }

  /** Returns the used percentage of the quota, or of the space that the disk can offer if that is smaller. */
  get usedPercent(): number {
    const { quotas, freeMin } = this.#options;
    const { bytes, items } = this.total;
    const freeBytes = this.freeBytes - freeMin.files;
    if (freeBytes <= 0 || this.#store.hasFailed) return 100;
    const share = Math.max(
      bytes / Math.min(quotas.diskBytes, bytes + freeBytes),
      items / quotas.items,
    );
    return Math.min(100, Math.floor(100 * share));
  }

  /**
   * Runs a request against the store. If the disk fails, a request that `writes` is refused as `full`, and any other as
   * `noDisk`.
   */
  async use<T>(writes: boolean, request: (store: Store) => Promise<T> | T): Promise<T> {
    if (this.#store.hasFailed) throw new Refusal(writes ? 'full' : 'noDisk');
    const store = this.#store;
    try {
      return await request(store);
    } catch (err) {
      if (err instanceof Refusal || !(store.hasFailed || shortageOf(err))) throw err;
      this.#warn(err);
      throw new Refusal(writes ? 'full' : 'noDisk');
    }
  }

  /** Throws a Refusal unless the bytes fit. */
  reserveSpace(bytes: number, isFile: boolean): void {
    if (!this.hasSpace(bytes, isFile)) throw new Refusal('full');
  }

  /**
   * Reserves the bytes if they fit. Nodes may share the disk and must not find it full. No item is evicted to free disk
   * space, because other programs may have filled the disk.
   */
  hasSpace(bytes: number, isFile: boolean): boolean {
    const fits = this.freeBytes - bytes >= this.#options.freeMin[isFile ? 'files' : 'all'];
    if (fits) this.freeBytes -= bytes;
    return fits;
  }

  /** Returns whether an upload of the maximum size would be refused. */
  lacksSpaceFor(kind: keyof FreeMin): boolean {
    return this.freeBytes - MAILBOX_PUT_BYTES_MAX < this.#options.freeMin[kind];
  }

  /** [STBY-9] Stores the rows that so far only a standby has. Throws a Refusal if the rows cannot be stored. */
  adopt(rows: readonly StoredRow[]): Promise<OfferAnswer> {
    const bytes = rows.reduce((sum, { data }) => sum + (data?.length ?? 0), 0);
    if (bytes > 0) this.reserveSpace(bytes, false);
    return this.use(true, (store) => store.adopt(rows, this.#losses.has));
  }

  /** Is called once this standby has everything that the active mailbox has. */
  forgetLosses(): void {
    this.#losses.clear();
  }

  async standBy(): Promise<Replica> {
    while (this.#sweeping !== undefined) await this.#sweeping;
    this.#store.becomeCopy();
    return this.replica;
  }

  /** Prepares the store for serving. A standby's store is reopened, which loads its catalog. */
  async serve(): Promise<Replica> {
    while (this.#sweeping !== undefined) await this.#sweeping;
    this.#store.hasFailed ||= this.#store.isCopy;
    const opening = this.#reopenIfNeeded();
    this.#sweeping = opening.catch((err) => this.#warn(err));
    await this.#sweeping;
    this.#sweeping = undefined;
    await opening;
    return this.replica;
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#sweeping;
    await this.#store.close();
  }

  async #tick(): Promise<void> {
    // A sweep with a compaction can take minutes, and the free space must still be measured meanwhile.
    if (this.#sweeping !== undefined) return this.#measure().catch((err) => this.#warn(err));
    this.#sweeping = this.#sweep();
    await this.#sweeping;
    this.#sweeping = undefined;
  }

  async #sweep(): Promise<void> {
    try {
      await this.#reopenIfNeeded().finally(() => this.#measure());
      await this.#store.sweep();
      await this.#losses.review(this.replica, this.#options.nowMs());
      await this.#scrub.step(this.#store);
    } catch (err) {
      this.#warn(err);
    }
  }

  async #reopenIfNeeded(): Promise<void> {
    if (!this.#store.hasFailed && (await this.#store.isGone())) {
      this.#options.log.warn({}, 'the directory was emptied or replaced, so it is opened anew');
      this.#opening.lost(undefined);
      this.#store.hasFailed = true;
    }
    this.#store.hasFailed ||= this.#isCorrupt;
    if (!this.#store.hasFailed) return;
    await this.#store.close();
    this.#store = await openStore(this.#opening, this.#isCorrupt);
    this.#isCorrupt = false;
    this.#options.reopened();
  }

  async #measure(): Promise<void> {
    this.freeBytes = await freeBytesAt(this.#options.dataDir);
    const [probe] = await Promise.allSettled([this.#store.probe()]);
    this.#isWritable = probe.status === 'fulfilled';
    if (probe.status === 'rejected') this.#warn(probe.reason);
  }

  /** Warnings are throttled, because a full disk fails every request. */
  #warn(err: unknown): void {
    if (performance.now() - this.#warnedAtMs < WARN_EVERY_MS) return;
    this.#warnedAtMs = performance.now();
    this.#options.log.warn({ err }, 'the mailbox cannot use its disk');
  }
}
