// Runs the mailbox of one open pool: turns the pool's events into reads and writes, and builds the mailbox's view.

import { type Bytes, type Ref, toHex } from '@rockpool/protocol';
import { kindPropertiesOf } from '@rockpool/protocol/conversation';
import { logOf } from '../../base/log.ts';
import { reuseIfEqual, reuseIfSameFields } from '../../base/reuse-if-equal.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { PluginPeerHandlers, PoolPlugin } from '../../pool/pool-plugin.ts';
import type { PluginSummary } from '../../pool/sleep/summary.ts';
import { deviceOf, type StoredRecord } from '../../records/logs/device-log.ts';
import type { PoolMailbox } from '../../view/mailbox.ts';
import type { PoolView } from '../../view/pool.ts';
import type { BackupRoute, MailRoute } from '../file-routes.ts';
import { CONFIRMATION_WAIT_MS, FILES_DELAY_MS, GATHER_MS, STATUS_DELAY_MS } from '../limits.ts';
import type { ScheduledPool } from '../scheduler.ts';
import type { MailboxService, Watched } from '../service.ts';
import type { Source } from '../stream-index.ts';
import type { Task } from '../task.ts';
import { type Components, createComponents } from './components.ts';
import { Reader } from './reader.ts';
import type { MailboxMemo, SleepingNamespaces } from './sleeping-namespaces.ts';
import { Writer } from './writer.ts';

export class MailboxInPool implements PoolPlugin, ScheduledPool, Watched, MailRoute {
  readonly readers = [
    { add: (record: StoredRecord, isNew: boolean) => this.#onRecord(record, isNew) },
  ];
  readonly ref: Ref;
  readonly components: Components;
  readonly urgent: readonly Task[];
  readonly #reader: Reader;
  readonly #writer: Writer;
  readonly #sleeping: SleepingNamespaces;
  readonly #memo: MailboxMemo | undefined;
  #role: MailboxMemo['role'];
  #view: PoolMailbox | undefined;
  /** Prevents a loop: reading mail triggers `followUpRemovalsSoon`, which reads the mail again through `catchUp`. */
  #isCatchingUp = false;

  constructor(
    service: MailboxService,
    sleeping: SleepingNamespaces,
    openPool: OpenPool,
    memo: MailboxMemo | undefined,
    backup: () => BackupRoute,
  ) {
    this.#sleeping = sleeping;
    this.#memo = memo;
    this.#role = memo?.role ?? 'none';
    this.ref = openPool.ref;
    this.components = createComponents(
      service,
      openPool,
      {
        mayEncrypt: () => this.#writer.isReady,
        onListed: () => {
          this.#reader.isStale = false;
          void this.#reader.tasks.records.run();
        },
        onSwitched: () => this.#onSwitched(),
      },
      backup,
    );
    this.#reader = new Reader(this.components, {
      onListed: (isFirst) => {
        const { own } = this.#writer.tasks;
        // A waiting task is not run early, so that the online devices still have time to confirm a new record.
        if (isFirst || !own.isWaiting) void own.run();
      },
      onWanted: () => this.#writer.tasks.files.runAfter(0),
      onFetched: (hasUpdates) => {
        openPool.keeping.resume();
        this.#writer.tasks.upkeep.runAfter(hasUpdates ? 0 : CONFIRMATION_WAIT_MS);
        this.#writer.tasks.files.runAfter(0);
        if (hasUpdates && !this.#isCatchingUp) openPool.deps.followUpRemovalsSoon();
        const mayHaveLost =
          this.components.namespace.own('status', openPool.self.device) === undefined;
        openPool.events.emit('caughtUp', mayHaveLost);
      },
    });
    this.#writer = new Writer(this.components, this.#reader);
    const { own, files, upkeep } = this.#writer.tasks;
    this.urgent = [own, files, upkeep];
    openPool.events.on('opened', () => this.#onOpened());
    openPool.events.on('active', () => this.#onActive());
    openPool.events.on('membersChanged', () => this.#onMembersChanged());
    openPool.events.on('sent', () => this.#onSent());
    openPool.events.on('awayChanged', () => this.#writer.tasks.files.hurry());
  }

  /** Returns whether this device has read the namespace and the chains since it connected. */
  get isReady(): boolean {
    return this.#writer.isReady && this.#reader.stage === 'fetched';
  }

  get isMember(): boolean {
    return this.components.openPool.isMember;
  }

  get cursor(): Bytes | undefined {
    return this.components.namespace.cursor;
  }

  get needsListing(): boolean {
    const isExpected =
      this.components.switch.wasChosen || [...this.components.users].some((it) => it.needsListing);
    return this.#reader.isStale || (isExpected && this.cursor === undefined);
  }

  #onOpened(): void {
    const { openPool, ownItems, drops, removals } = this.components;
    const loaded = Promise.all([ownItems.load(), drops.load(), removals.forgetOldListings()]);
    logOf(openPool.deps.platform, 'mailbox').spawn(
      loaded,
      'What was left in the mailbox was not read.',
    );
  }

  #onActive(): void {
    const { openPool, service } = this.components;
    this.#sleeping.remove(openPool.id);
    service.scheduler.join(openPool.scope, this);
    service.add(this);
  }

  hasWork(): boolean {
    const { openPool, service } = this.components;
    if (openPool.isPassive || !openPool.isMember || !service.mayExist) return false;
    const isUnread = this.cursor !== undefined && this.#reader.stage !== 'fetched';
    return this.needsListing || isUnread || this.#tasks.some((task) => task.isPending);
  }

  summary(): PluginSummary {
    const cursor = this.components.openPool.isPassive
      ? this.#memo?.cursor
      : this.cursor && toHex(this.cursor);
    return { memos: { mailbox: { cursor, role: this.#role } } };
  }

  get #tasks() {
    return [this.#reader, this.#writer].flatMap(({ tasks }) => Object.values(tasks));
  }

  stop(): void {
    this.components.service.remove(this);
  }

  list(): Promise<void> {
    return this.components.namespace.list();
  }

  /** [BOX-18] Lists the mailbox and fetches its records right away, for example before a removal. */
  async catchUp(): Promise<void> {
    this.components.openPool.activate();
    await this.components.service.readInfo();
    if (!this.#reader.isUsable) return;
    this.#isCatchingUp = true;
    try {
      await this.list();
      await this.#reader.tasks.records.run();
    } finally {
      this.#isCatchingUp = false;
    }
  }

  isBehind(): boolean {
    return (
      this.isMember && (this.#isUnread || [...this.components.users].some((it) => it.isAwaiting))
    );
  }

  get #isUnread(): boolean {
    const { openPool, service } = this.components;
    const isRead = this.#reader.stage === 'fetched' || service.isDown;
    return this.#isInUse && !(openPool.deps.session.online && isRead);
  }

  hasUnsent(): boolean | undefined {
    return this.#isInUse && this.#writer.hasUnsent;
  }

  get #isInUse(): boolean {
    return this.components.switch.isOn && this.components.service.mayExist;
  }

  /**
   * Returns whether the mailbox may still have records of `device` (hex) that this device lacks, or undefined if the
   * mailbox cannot tell.
   */
  hasMoreOf(device: string): boolean | undefined {
    const { keys, statuses, recordFetcher, service } = this.components;
    const isListed = recordFetcher.shortLogs().some((logKey) => deviceOf(logKey) === device);
    if (isListed || keys.lacking().length > 0 || statuses.nameMoreOf(device)) return true;
    // If no device has a status in the mailbox, the server may have lost data, so finding no records proves nothing.
    const isRead = this.#reader.stage === 'fetched' && !service.isDown && statuses.all.size > 0;
    return isRead && this.components.switch.isOn ? false : undefined;
  }

  /** This is called when this device is about to remove the member `user` (hex). */
  onRemoving(user: string): void {
    const { keys, recordFetcher, removals } = this.components;
    const isRead = this.#reader.stage === 'fetched' && !recordFetcher.hasGap;
    if (!isRead || keys.lacking().length > 0) removals.saveListing(user);
  }

  onOnline(): void {
    this.#reader.stage = 'unread';
    this.#reader.isStale = this.cursor !== undefined;
  }

  onServiceChanged(): void {
    this.components.openPool.changed();
    if (this.components.service.isDown) return;
    if (this.#reader.stage === 'unread') void this.#reader.tasks.records.run();
    this.#writer.runAllAfter(0);
  }

  onFileChanged(fileId: string): void {
    const { openPool, needs } = this.components;
    const [entry] = openPool.files.entriesOf(fileId);
    if (entry === undefined || this.#reader.stage === 'unread' || !this.components.switch.isOn)
      return;
    this.#reader.tasks.files.runAfter(FILES_DELAY_MS);
    this.#writer.tasks.files.runAfter(FILES_DELAY_MS);
    this.#writer.tasks.upkeep.runAfter(
      needs.isAnybodyAway ? CONFIRMATION_WAIT_MS : STATUS_DELAY_MS,
    );
  }

  isUploading(entryId: string): boolean {
    return this.components.fileUploader.uploading.has(entryId);
  }

  onBackupChanged(hasUploaded: boolean): void {
    if (this.#reader.stage === 'unread' || !this.components.switch.isOn) return;
    const { files, upkeep } = this.#writer.tasks;
    // The `files` task runs at once, because a hidden page may be stopped before a timer fires. After an upload it runs
    // only if it is already pending, which means that some recipient still lacks a file.
    if (!hasUploaded || files.isPending) void files.run();
    if (this.components.fileFetcher.isWaiting) upkeep.runAfter(CONFIRMATION_WAIT_MS);
  }

  #onMembersChanged(): void {
    const { openPool, service, keys, recordUploader } = this.components;
    const role = openPool.isOwner ? 'owner' : openPool.isMember ? 'member' : 'none';
    keys.outdate();
    recordUploader.reconsider();
    if (role !== this.#role) service.renewTicket(this.ref);
    this.#role = role;
    if (this.#reader.stage !== 'unread') this.#reader.tasks.records.runAfter(GATHER_MS);
  }

  onPeer({ device }: Peer): PluginPeerHandlers {
    const { needs } = this.components;
    needs.onConnected(device, true);
    return {
      onClosed: () => {
        needs.onConnected(device, false);
        this.#writer.runAllAfter(CONFIRMATION_WAIT_MS);
      },
    };
  }

  #onSent(): void {
    if (!this.components.switch.isOn) return;
    this.#writer.tasks.own.runAfter(this.components.needs.isAnybodyAway ? 0 : CONFIRMATION_WAIT_MS);
    this.#writer.onSent();
    // Browsers delay the timers of a hidden page by a second or more.
    if (this.components.openPool.isHidden) this.components.service.scheduler.hurry([this]);
  }

  #onRecord(record: StoredRecord, isNew: boolean): void {
    const { openPool, keys, drops, needs } = this.components;
    const { own, upkeep } = this.#writer.tasks;
    if (record.header.kind === 'setting') keys.outdate();
    if (isNew && ['retract', 'setting'].includes(record.header.kind)) this.#writer.onDeletion();
    if (isNew && record.header.kind === 'ruling' && this.#reader.stage !== 'unread')
      this.#reader.tasks.records.runAfter(GATHER_MS);
    if (!isNew || !this.components.switch.isOn) return;
    if (drops.onRecord(record)) upkeep.runAfter(GATHER_MS);
    const isOwn = deviceOf(record.logKey) === openPool.deviceId;
    if (isOwn) own.runAfter(needs.isAnybodyAway ? GATHER_MS : CONFIRMATION_WAIT_MS);
    else upkeep.runAfter(STATUS_DELAY_MS);
    if (isOwn && kindPropertiesOf(record.header).isSent) this.#writer.onSent();
  }

  #onSwitched(): void {
    const { openPool, service, ownItems, recordUploader } = this.components;
    if (!this.components.switch.isOn) {
      ownItems.forgetEarlier();
      recordUploader.forgetUploads();
    }
    openPool.changed();
    if (this.needsListing && !openPool.isPassive) service.watchAgain();
    this.#writer.runAllAfter(0);
  }

  /** Returns whether the namespace can be read but has not been read since the pool was opened. */
  get #isFirstRead(): boolean {
    const { openPool } = this.components;
    return (
      openPool.deps.session.online && openPool.isMember && !openPool.isPassive && this.#isUnread
    );
  }

  view(): Partial<PoolView> {
    const { openPool, service, ownItems, index, statuses } = this.components;
    const { isOn } = this.components.switch;
    const { waitsForKey, isFaulty } = this.#reader;
    const isFetching = this.#reader.isFetching || this.#isFirstRead;
    if (!isOn && !waitsForKey && !isFetching) return {};
    const error = service.isDown ? 'down' : isFaulty ? 'faulty' : this.#writer.error;
    const isLacking = (id: string) => {
      const file = openPool.deps.swarm.file(openPool.files.ofEntry(id)?.id ?? '');
      // An item after the file's last block only points to the backup, so it does not count as having the file.
      const hasBlock = ({ stream }: Source) => (stream.ranges[0]?.[0] ?? 0) < (file?.blocks ?? 1);
      return !file?.complete && index.ofFile(id).some(hasBlock);
    };
    const listed = reuseIfEqual(this.#view?.listed, index.fileEntries().filter(isLacking));
    this.#view = reuseIfSameFields<PoolMailbox>(this.#view, {
      isOn,
      uploaded: ownItems.logs,
      files: ownItems.files,
      ...(listed.length > 0 && { listed }),
      ...(waitsForKey && { waitsForKey }),
      ...(isFetching && { isFetching }),
      ...(statuses.mayLackOwn() && { mayLackOwn: true }),
      ...(error && { error }),
    });
    return { mailbox: this.#view };
  }
}
