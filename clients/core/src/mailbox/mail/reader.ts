// Processes a listing of the pool's mailbox: the on/off switch, keys, statuses, records and files, in that order.

import { toHex } from '@rockpool/protocol';
import { WAIT_PAUSE_MS } from '../limits.ts';
import type { Stream } from '../namespace.ts';
import type { DeviceStatus } from '../statuses.ts';
import { StoredNamespace } from '../stored-namespace.ts';
import { NotNow, Task } from '../task.ts';
import type { Components } from './components.ts';
import { WantedOffers } from './wanted-offers.ts';

export interface ReaderEvents {
  /** This is called once this device knows what the namespace contains, and who lacks what. */
  onListed(isFirst: boolean): void;
  /**
   * This is called once this device has fetched what it can. `hasUpdates` means that it should publish its new status
   * to the other devices without delay.
   */
  onFetched(hasUpdates: boolean): void;
  /** This is called after loading old offers whose files another device wants. */
  onWanted(): void;
}

export class Reader {
  /**
   * Says how far the namespace has been read since this device connected. From `listed` on, the device may upload its
   * own records. At `fetched`, the device also has the rules and records that were waiting in the mailbox.
   */
  stage: 'unread' | 'listed' | 'fetched' = 'unread';
  /** This is true if the listing dates from before this device went offline. */
  isStale = false;
  isFetching = false;
  isFaulty = false;
  waitsForKey = false;
  /** Files have their own task, so that no message waits behind a file. */
  readonly tasks: Readonly<Record<'records' | 'files' | 'list' | 'wanted', Task>>;
  readonly #components: Components;
  readonly #events: ReaderEvents;
  readonly #stored: StoredNamespace;
  readonly #wanted: WantedOffers;
  #hadFaults = false;

  constructor(components: Components, events: ReaderEvents) {
    const { scope } = components.openPool;
    this.#components = components;
    this.#events = events;
    this.#stored = new StoredNamespace(components.openPool, components.namespace, 'mail');
    this.#wanted = new WantedOffers(components.openPool, components.offers);
    this.tasks = {
      wanted: new Task(scope, () => this.#readWanted()),
      records: new Task(scope, () => this.#read()),
      files: new Task(scope, () => this.#download()),
      list: new Task(scope, () => components.namespace.list()),
    };
  }

  get isUsable(): boolean {
    return this.#components.service.isUsable && this.#components.openPool.isMember;
  }

  async #read(): Promise<void> {
    const { namespace, keys, index, statuses, ownItems, recordFetcher } = this.#components;
    if (!this.isUsable || this.isStale || namespace.cursor === undefined) return;
    const isSwitchRead = await this.#components.switch.read();
    for (const user of this.#components.users) await user.fetch();
    const store = this.#stored.trackListing();
    const reading = namespace.readAhead(this.#stored);
    // The rejection is ignored here, because `reading` is awaited below.
    reading.catch(() => {});
    // If all wrapped keys are stored locally, the request for the records need not wait for the statuses.
    if (!namespace.ofKind('key').every(this.#stored.itemsOf)) await reading;
    await keys.read();
    await index.update();
    const [ahead, hasStatuses] = await Promise.all([
      reading,
      reading.then(() => this.#readStatuses()),
      recordFetcher.compareOwnLogs(this.#stored.has, reading),
    ]);
    if (
      ahead.size > 0 &&
      recordFetcher.contradicting.size === 0 &&
      !this.#components.openPool.deps.platform.onlySends
    )
      await store(async () => ({
        itemsOf: (it) => (this.#hasOpened(it) ? ahead.get(it) : undefined),
      }));
    await statuses.count();
    ownItems.updateLogs(index);
    if (this.isStale) return;
    const isFirst = this.stage !== 'fetched';
    if (isFirst) this.stage = 'listed';
    this.#events.onListed(isFirst);
    const { isBehind } = recordFetcher;
    const isFetched = await this.#fetchRecords(isBehind);
    if (this.isStale) return;
    this.stage = 'fetched';
    if (isFirst) this.#components.openPool.changed();
    const wasEmptied = namespace.switch === undefined;
    this.#events.onFetched(isFirst || isBehind || hasStatuses || this.waitsForKey || wasEmptied);
    void this.tasks.files.run();
    await this.#components.removals.review();
    if (!isSwitchRead || !isFetched) throw new NotNow('later');
  }

  /**
   * Returns whether the stream was decrypted. Only such streams are cached on this device, because any other may have
   * been damaged in transit, and should be downloaded again when the pool next opens.
   */
  #hasOpened({ kind, name }: Stream): boolean {
    const { keys, statuses } = this.#components;
    return kind === 'key' ? keys.of(name) !== undefined : statuses.hasOpened(toHex(name));
  }

  /** Resolves with true if any status was new. */
  async #readStatuses(): Promise<boolean> {
    const all = await this.#components.statuses.read(this.#stored.has);
    for (const status of all) this.#onStatus(status);
    return all.length > 0;
  }

  #onStatus(status: DeviceStatus): void {
    const { openPool, statuses, recordUploader, fileUploader } = this.#components;
    recordUploader.reconsider();
    fileUploader.onStatus(status);
    if (status.wants.size > 0 && openPool.history.hasUnreadFiles) void this.tasks.wanted.run();
    for (const { key } of status.failed.size > 0 ? openPool.logs.logs() : []) {
      if (status.failed.has(statuses.logTag(key))) recordUploader.distrust(key);
    }
  }

  /**
   * [BOX-25] Loads the old file offers that other devices ask for, so that their files can be uploaded. While the
   * backup is on, only requests from devices that cannot read the backup count.
   */
  async #readWanted(): Promise<void> {
    const { statuses, fileUploader, backup } = this.#components;
    const asking = [...statuses.all.values()].filter((it) => it.lacksBackup || backup().isOff);
    if (!(await this.#wanted.read(asking.flatMap(({ wants }) => [...wants])))) return;
    for (const status of asking) fileUploader.onStatus(status);
    this.#events.onWanted();
  }

  async #fetchRecords(isBehind: boolean): Promise<boolean> {
    const { openPool, keys, statuses, recordFetcher } = this.#components;
    this.isFetching = isBehind;
    if (isBehind) openPool.changed();
    try {
      const isFetched = await recordFetcher.fetch();
      await statuses.count();
      this.#checkForFaults();
      return isFetched;
    } finally {
      this.isFetching = false;
      this.waitsForKey = keys.lacking().length > 0;
      openPool.changed();
    }
  }

  async #download(): Promise<void> {
    const { openPool, fileFetcher } = this.#components;
    if (openPool.deps.platform.onlySends) return;
    await openPool.allEntries();
    if (fileFetcher.hasNewPointer()) this.#components.backup().onPointer();
    if (!this.isUsable || !(await fileFetcher.fetch())) return;
    this.#checkForFaults();
    openPool.changed();
    this.#events.onFetched(true);
  }

  /**
   * An item may have expired between the listing and the read, so a missing item is a fault only if the next listing
   * still has it.
   */
  #checkForFaults(): void {
    const { recordFetcher, fileFetcher } = this.#components;
    const hasFaults = recordFetcher.failedLogs().length > 0 || fileFetcher.failedTags().length > 0;
    if (hasFaults && !this.#hadFaults) this.tasks.list.runAfter(WAIT_PAUSE_MS);
    this.isFaulty = hasFaults && this.#hadFaults;
    this.#hadFaults = hasFaults;
  }
}
