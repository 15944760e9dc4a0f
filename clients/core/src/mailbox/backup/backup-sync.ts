// [BKP-7] to [BKP-12] Synchronises an open pool with its backup. Each kind of work is a separate task, so that slow
// work delays no other work.

import { backoffMs } from '@rockpool/async/backoff';
import { SerialQueue } from '@rockpool/async/serial-queue';
import type { Range } from '@rockpool/protocol/mailbox';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import { DAY_MS } from '../../pool/rules/rules.ts';
import { entryId } from '../../records/logs/entry-id.ts';
import type { Id } from '../../view/entries.ts';
import type { PoolBackup } from '../../view/mailbox.ts';
import { type BackupRoute, type BackupState, covers, type MailRoute } from '../file-routes.ts';
import {
  CONFIRMATION_WAIT_MS,
  ERROR_SHOWN_MS,
  FEW_MEMBERS,
  HELPER_TURN_MS,
  POINTER_SCANS_MAX,
  PUT_BLOCKS_MAX,
  WAIT_PAUSE_MS,
} from '../limits.ts';
import type { OfferedFile } from '../offers.ts';
import { StoredNamespace } from '../stored-namespace.ts';
import { NotNow, Task } from '../task.ts';
import { BackupFiles } from './backup-files.ts';
import type { Components } from './components.ts';
import { dropDuplicates } from './duplicates.ts';
import { fetchNewest } from './fetch-newest.ts';
import {
  AUTHORS_TURN_MS,
  CHECK_PAUSES,
  FILE_LISTING_PAUSES,
  FULL_PAUSE_MS,
  KEY_WAIT_MS,
  LISTING_PAUSES,
  NO_BACKUP_RECHECK_MS,
} from './limits.ts';
import { msSince, storeTimestamp } from './moments.ts';
import { Rewriter } from './rewriter.ts';
import { encodeKeys, restoreKeys } from './stored-keys.ts';

/**
 * `own` uploads this device's records, and `others` uploads other devices' records. `upkeep` handles the on/off switch,
 * wrapped keys, deletions and the retention limit. `list` lists the files.
 */
type Work = 'read' | 'own' | 'upkeep' | 'others' | 'upload' | 'list' | 'download' | 'duplicates';

export class BackupSync implements BackupRoute {
  /**
   * Says how far the backup has been read since this device connected. From `listed` on, the device may upload its own
   * records.
   */
  stage: 'unread' | 'listed' | 'fetched' = 'unread';
  isFetching = false;
  waitsForKey = false;
  /** This is true if the mailbox has lost data, so this device may have missed the record that turns the backup on. */
  mayLackSetting = false;
  /** This is true if the backup had keys at the last listing or upload. */
  wasFilled = false;
  completeFiles: readonly Id[] = [];
  /** The running tasks that have found something to upload. The view reports "saving" while there are any. */
  readonly saving = new Set<Work>();
  readonly tasks: Readonly<Record<Work, Task>>;
  readonly files: BackupFiles;
  readonly #components: Components;
  readonly #mail: MailRoute;
  readonly #onFetched: () => void;
  readonly #rewriter: Rewriter;
  readonly #stored: StoredNamespace;
  /** Lists the backup again later while the pool is open. This task does not keep the pool open. */
  readonly #nextListing: Task;
  /** [BKP-21] Lists the files again while a file is awaited. This task does not keep the pool open. */
  readonly #nextFileListing: Task;
  /** Counts each task's consecutive failures, including requests that got no answer. */
  readonly #failures = new Map<Work, number>();
  /** Serialises writes, so that a deleted message is removed only after the uploads in flight, which may contain it. */
  readonly #writes = new SerialQueue();
  readonly #listings = new SerialQueue();
  readonly #refusals = new Map<Work, { readonly reason: NotNow['reason']; readonly ms: number }>();
  /**
   * [BKP-8] This is true for up to KEY_WAIT_MS while the device lacks a backup key. It uploads nothing from other
   * devices meanwhile, because the streams that it cannot decrypt may already have the same data.
   */
  #isWaitingForKey = false;
  #lacksChains = false;
  #hasSoughtDuplicates = false;
  #emptiedMs = -Infinity;
  #listedMs = 0;
  #listingBackoffStep = 0;
  #fileListingBackoffStep = 0;
  /**
   * Counts the consecutive reads after which listed records were missing. A single such read may only mean that an item
   * was replaced in the meantime.
   */
  #faultyReadsInARow = 0;
  #hasFaultyFiles = false;

  constructor(components: Components, mail: MailRoute, onFetched: () => void) {
    this.#mail = mail;
    this.#components = components;
    this.#onFetched = onFetched;
    this.#rewriter = new Rewriter(components);
    this.#stored = new StoredNamespace(components.openPool, components.namespace, 'records');
    this.files = new BackupFiles(components);
    this.#nextListing = new Task(components.openPool.scope, () => this.tasks.read.run());
    this.#nextFileListing = new Task(components.openPool.scope, async () => {
      if (!components.setting.isOn || !this.files.awaitsUpload) return;
      this.#fileListingBackoffStep += 1;
      await this.tasks.list.run();
    });
    this.tasks = {
      read: this.#task('read', () => {
        const { lackingNewest } = components.service.scheduler;
        lackingNewest.add(components.openPool);
        return this.#read().finally(() => lackingNewest.delete(components.openPool));
      }),
      own: this.#task('own', () => this.#uploadOwn()),
      upkeep: this.#task('upkeep', () => this.#runUpkeep()),
      others: this.#task('others', () => this.#uploadOthers()),
      upload: this.#task('upload', () => this.#uploadFiles()),
      duplicates: this.#task('duplicates', () => dropDuplicates(components, this.#writes)),
      list: this.#task('list', () => this.#listFiles()),
      download: this.#task('download', () => this.#download()),
    };
  }

  get isUsable(): boolean {
    const { service, openPool } = this.#components;
    return service.hasBackup && service.isUsable && openPool.isMember && !openPool.isPassive;
  }

  get isOff(): boolean {
    const { service, setting } = this.#components;
    const isAbsent =
      service.offer === 'none' || (!!service.offer && !service.isDown && !service.hasBackup);
    return !setting.isOn || isAbsent;
  }

  get mayEncrypt(): boolean {
    return this.isUsable && this.stage !== 'unread' && this.#components.service.hasReadChains;
  }

  /**
   * Returns whether this device has all records that the backup had at the last listing, except records that will never
   * arrive.
   */
  get hasFetchedAll(): boolean {
    return (
      this.stage === 'fetched' && !this.isFetching && !this.#isWaitingForKey && !this.#lacksChains
    );
  }

  get #mayUpload(): boolean {
    return (
      this.mayEncrypt &&
      this.#components.setting.isOn &&
      this.#components.namespace.switch?.on !== 0 &&
      !this.#isPaused &&
      !this.#isWithoutKey
    );
  }

  /**
   * [BKP-8] A new member of a large pool waits for an existing key. If each new member created a key, the number of
   * wrapped keys would grow with the square of the members.
   */
  get #isWithoutKey(): boolean {
    const { openPool, keys } = this.#components;
    if (!this.#isWaitingForKey || keys.hasOpenKey || openPool.members.all().size <= FEW_MEMBERS)
      return false;
    // A device with a file of its own to upload creates a key after all. Other devices back up its records for it, but
    // they get a large file, and so can back it up, only if somebody opens it.
    return !this.files.due().some((it) => this.files.isOwn(it));
  }

  /**
   * [BKP-7] The backup pauses while the mailbox is off, because an owner who turns the mailbox off wants to keep
   * messages off the server.
   */
  get #isPaused(): boolean {
    return this.#components.mailboxSetting.isOff;
  }

  get error(): PoolBackup['error'] {
    const { service, openPool, namespace, setting } = this.#components;
    const refused = (why: string) => [...this.#refusals].filter(([, it]) => it.reason === why);
    if (this.#isPaused) return 'paused';
    if (service.offer === 'none') return 'absent';
    if (service.isDown) return 'down';
    if (service.offer && !service.hasBackup) return 'absent';
    const staysOff =
      setting.isOn &&
      namespace.switch?.on === 0 &&
      !this.tasks.upkeep.isPending &&
      !this.tasks.read.isPending;
    if (refused('down').length + refused('off').length > 0 || staysOff) return 'down';
    if (this.#faultyReadsInARow > 1 || this.#hasFaultyFiles) return 'faulty';
    if (refused('full').length > 0 && service.backupsAtLimit.has(openPool.id)) return 'atLimit';
    if (refused('full').some(([work]) => work !== 'upload')) return 'full';
    if (refused('full').length > 0) return 'filesFull';
    return openPool.scope.nowMs() < this.#emptiedMs + ERROR_SHOWN_MS ? 'emptied' : undefined;
  }

  stateOf(offer: OfferedFile): BackupState {
    const { service, setting, namespace } = this.#components;
    const { files } = this;
    // An entry with `recipients` is a file without a message in the timeline. Those are reported as absent.
    if (
      !setting.isOn ||
      !service.hasBackup ||
      namespace.switch?.on === 0 ||
      'recipients' in offer.entry
    )
      return 'absent';
    if (covers(files.blocksOf(offer), [0, offer.file.blocks])) return 'stored';
    if (!files.knows(offer) || !this.mayEncrypt) return 'unknown';
    const mayUpload = this.#mayUpload && (!this.#isWaitingForKey || files.isOwn(offer));
    const isWorking = this.error === undefined && !this.#failures.has('upload') && !files.isStalled;
    return mayUpload && isWorking && files.isComing(offer) ? 'due' : 'absent';
  }

  blocksOf(offer: OfferedFile): readonly Range[] {
    return this.files.blocksOf(offer);
  }

  isTooSlowFor({ entry }: OfferedFile): boolean {
    const mayBeStopped = this.#components.openPool.isHidden && this.files.sent.has(entry.id);
    return mayBeStopped || this.error !== undefined || this.#failures.has('read');
  }

  get isUnreadable(): boolean {
    const { error } = this;
    // A single unanswered request is ignored, because it is more likely a fault of this device's network.
    const isSilent = (['read', 'list', 'download'] as const).some(
      (it) => (this.#failures.get(it) ?? 0) > 1,
    );
    return (
      error === 'down' || error === 'faulty' || isSilent || this.#components.keys.hasJunkWrappedKey
    );
  }

  uploadSoon(): void {
    if (!this.mayEncrypt) return;
    const { list, upload } = this.tasks;
    if (!upload.isPending) void upload.run();
    if (!this.files.isListed && this.stage === 'fetched' && !list.isPending) void list.run();
  }

  onPointer(): void {
    this.#fileListingBackoffStep = 0;
    void this.tasks.list.run();
  }

  /**
   * Restarts the polling for files. Call this when a file was offered or blocks have arrived, because more are then
   * likely to follow.
   */
  expectFiles(): void {
    this.#fileListingBackoffStep = 0;
    this.#listFilesLater();
  }

  #listFilesLater(): void {
    const { random } = this.#components.openPool.deps.platform;
    this.#nextFileListing.runAfter(
      backoffMs(FILE_LISTING_PAUSES, this.#fileListingBackoffStep, random),
    );
  }

  async #listFiles(): Promise<void> {
    await this.files.list();
    await this.files.unlock(() => this.#list());
    void this.tasks.download.run();
  }

  /** Schedules a check of whether the backup has everything that this device has. */
  checkSoon(): void {
    this.tasks.read.runAfter(
      backoffMs(CHECK_PAUSES, 0, this.#components.openPool.deps.platform.random),
    );
  }

  #task(name: Work, work: () => Promise<void>): Task {
    const { openPool, setting } = this.#components;
    return new Task(openPool.scope, async () => {
      const last = this.#refusals.get(name);
      const isPaused = last?.reason === 'full' && openPool.scope.nowMs() < last.ms + FULL_PAUSE_MS;
      if (!this.isUsable || (isPaused && name !== 'upkeep')) return;
      try {
        await work();
        this.#refusals.delete(name);
        this.#failures.delete(name);
      } catch (cause) {
        this.#failures.set(name, (this.#failures.get(name) ?? 0) + 1);
        if (!(cause instanceof NotNow) || cause.reason === 'later') throw cause;
        this.#refusals.set(name, { reason: cause.reason, ms: openPool.scope.nowMs() });
        if (cause.reason === 'down') throw cause;
        // The error is not rethrown, because the backup may stay full for months and retries must not keep the pool
        // open.
        this.#listLater();
      } finally {
        const hasSavedFiles = this.saving.delete(name) && name === 'upload';
        const isNew =
          hasSavedFiles || name === 'read' || name === 'list' || this.#failures.has(name);
        if (setting.wasChosen) openPool.changed();
        if (setting.wasChosen && isNew) this.#mail.onBackupChanged(false);
      }
    });
  }

  #listLater(): void {
    const { namespace, setting } = this.#components;
    const isWaiting =
      this.waitsForKey || (setting.isOn && (this.error || namespace.switch?.on === 0));
    if (!isWaiting) this.#listingBackoffStep = 0;
    this.#nextListing.runAfter(
      isWaiting
        ? backoffMs(
            LISTING_PAUSES,
            this.#listingBackoffStep,
            this.#components.openPool.deps.platform.random,
          )
        : LISTING_PAUSES.maxMs,
    );
  }

  /** Resolves with false if the backup's on/off switch must be read again once the chains have grown. */
  #list(): Promise<boolean> {
    const { openPool, namespace, keys, index, setting } = this.#components;
    return this.#listings.run(async () => {
      this.#listedMs = openPool.deps.session.nowMs();
      await namespace.list();
      await restoreKeys(this.#components, this.#stored.takeKeys());
      const isSwitchRead = await setting.read();
      await keys.read();
      await index.update();
      const isFilled = namespace.ofKind('key').length > 0;
      if (this.wasFilled && !isFilled && namespace.switch?.on !== 0)
        this.#emptiedMs = openPool.scope.nowMs();
      this.wasFilled = isFilled;
      await this.#trackLacking(keys.lacking().length > 0);
      return isSwitchRead;
    });
  }

  /** Times the wait for a missing key. The wait is limited, because the key may be bogus, or all its holders gone. */
  async #trackLacking(isLacking: boolean): Promise<void> {
    const { openPool } = this.#components;
    const mayBeTracked = isLacking || this.waitsForKey || this.stage === 'unread';
    const waitedMs = mayBeTracked ? await msSince(openPool, 'lackedKey') : undefined;
    if (isLacking === (waitedMs === undefined)) storeTimestamp(openPool, 'lackedKey', isLacking);
    this.waitsForKey = isLacking;
    this.#isWaitingForKey = isLacking && (waitedMs ?? 0) < KEY_WAIT_MS;
  }

  async #read(): Promise<void> {
    const { service, openPool, namespace, fetcher, removals, setting, uploader } = this.#components;
    if (!openPool.isOwn) await service.scheduler.afterMail(openPool);
    const wasEmpty = ((await msSince(openPool, 'foundEmpty')) ?? Infinity) < NO_BACKUP_RECHECK_MS;
    if (wasEmpty && !setting.wasChosen && !this.mayLackSetting) {
      this.stage = 'fetched';
      return this.#onFetched();
    }
    const isSwitchRead = await this.#list();
    const store = this.#stored.trackListing();
    // Uploads wait until this device has all listed records. One of them may be the setting that hides the history from
    // new members, and without it this device would give those members the keys to the history.
    if (this.stage === 'unread' && !fetcher.isBehind) this.stage = 'listed';
    if (setting.isOn) void this.tasks.own.run();
    if (this.files.sent.size > 0) void this.tasks.upload.run();
    const isFetched = openPool.deps.platform.onlySends || (await this.#fetch());
    this.stage = 'fetched';
    this.#onFetched();
    if (!setting.wasChosen && namespace.streams.size === 0 && isSwitchRead)
      return storeTimestamp(openPool, 'foundEmpty');
    if (isFetched && !openPool.deps.platform.onlySends && fetcher.contradicting.size === 0)
      await store(async () => ({ keys: await encodeKeys(this.#components) }));
    // The fetch may have brought record bodies that were missing.
    uploader.reconsider();
    void this.tasks.upkeep.run();
    this.#faultyReadsInARow = fetcher.failedLogs().length > 0 ? this.#faultyReadsInARow + 1 : 0;
    if (this.#faultyReadsInARow === 1) this.tasks.read.runAfter(CONFIRMATION_WAIT_MS);
    this.#listLater();
    this.#listingBackoffStep += 1;
    await openPool.allEntries();
    const hasFiles = openPool.history.hasSettled || openPool.entries.fileEntries().length > 0;
    if (hasFiles && (setting.isOn || namespace.switch?.on !== 0)) await this.files.list();
    for (const task of [this.tasks.download, this.tasks.upload]) void task.run();
    await removals.review();
    if (!isSwitchRead || !isFetched) throw new NotNow('later');
  }

  async #fetch(): Promise<boolean> {
    const { openPool, fetcher } = this.#components;
    this.isFetching = fetcher.isBehind;
    try {
      if (this.isFetching) {
        openPool.changed();
        await fetchNewest(this.#components);
      }
      await fetcher.compareOwnLogs(this.#stored.has);
      const isFetched = await fetcher.fetch();
      this.#lacksChains = await fetcher.lacksChains();
      return isFetched;
    } finally {
      if (this.isFetching) openPool.changed();
      this.isFetching = false;
    }
  }

  async #runUpkeep(): Promise<void> {
    const { openPool, namespace, keys, setting } = this.#components;
    if (!this.mayEncrypt || this.stage !== 'fetched') return;
    const wasOff = namespace.switch?.on === 0;
    await setting.write();
    if (namespace.switch?.on === 0) return;
    if (wasOff) return void this.tasks.read.run();
    void this.tasks.own.run();
    void this.tasks.others.run();
    await this.#carryOutDrops().finally(() => keys.wrapAll());
    // Duplicates are dropped after the keys are wrapped, so that whoever could decrypt a duplicate can decrypt the copy
    // that stays.
    if (this.#hasSoughtDuplicates || !this.#mayUpload || openPool.deps.platform.onlySends) return;
    this.#hasSoughtDuplicates = true;
    void this.tasks.duplicates.run();
  }

  async #carryOutDrops(): Promise<void> {
    const { openPool, drops } = this.#components;
    if (drops.due.length === 0) return;
    // [BKP-22] The listing omits old files unless they are requested by entry id, so the deleted ones are named here.
    const deleted: Id[] = [];
    for (const { what, of } of openPool.history.hasUnreadFiles ? drops.due : []) {
      const record = of && (await openPool.logs.reader.find(of));
      if (record?.header.kind === 'file') deleted.push(entryId(record.logKey, record.header.seq));
      if (what !== 'retracted') await openPool.allFiles();
    }
    await Promise.all([this.#list(), this.files.list(deleted)]);
    await this.files.dropRetracted();
    // Dropping the files may have freed space.
    this.#refusals.delete('upload');
    void this.tasks.upload.run();
    await this.#writes.run(() => this.#rewriter.carryOutDrops());
  }

  async #uploadOwn(): Promise<void> {
    for (let count = 0; await this.#uploadSome(this.#components.needs.isOwn); count++)
      if (count > 0) this.#onSaving('own');
  }

  async #uploadOthers(): Promise<void> {
    const { openPool, namespace, needs } = this.#components;
    if (openPool.deps.platform.onlySends) return;
    // Under a retention limit, an owner uploads even while it lacks keys. The server hides a whole item once its oldest
    // message has expired, so the item's newer messages must be uploaded again at once.
    const hasLimit =
      openPool.isOwner && (openPool.rules.current.keptDays > 0 || !!namespace.limit?.beforeMs);
    const isDue = (logKey: string) => {
      if (needs.isOwn(logKey) || (this.#isWaitingForKey && !hasLimit)) return false;
      const ms = openPool.logs.log(logKey)?.newest?.header.ms ?? 0;
      const isFresh =
        ms > this.#listedMs - AUTHORS_TURN_MS &&
        ms < openPool.deps.session.nowMs() + AUTHORS_TURN_MS;
      if (isFresh) this.checkSoon();
      return !isFresh;
    };
    try {
      while (await this.#uploadSome(isDue)) {
        this.#onSaving('others');
        // The backup is listed again, because other devices may be uploading the same records.
        await this.#list();
      }
      if (this.#mayUpload) await this.#rewriter.dropSpareHeaders();
    } finally {
      // The retention limit is sent last, because it hides expired items, whose record headers must have been uploaded
      // separately by then. It is sent even if the uploads failed because the backup is full.
      await this.#writeLimit();
    }
  }

  /**
   * Makes one upload request if any records are due, and otherwise merges small items. Resolves with true if a request
   * was due.
   */
  #uploadSome(isAmong: (logKey: string) => boolean): Promise<boolean> {
    const { uploader } = this.#components;
    return this.#writes.run(async () => {
      if (!this.#mayUpload) return false;
      const uploaded = await this.#rewriter.noting(() => uploader.uploadSome(isAmong));
      if (uploaded === undefined) await this.#rewriter.merge();
      else this.wasFilled = true;
      return uploaded !== undefined;
    });
  }

  async #writeLimit(): Promise<void> {
    const { openPool, namespace, service, fetcher } = this.#components;
    if (!this.#mayUpload || !openPool.isOwner || this.stage !== 'fetched') return;
    const [nowMs, keptMs] = [
      Math.floor(openPool.deps.session.nowMs()),
      openPool.rules.current.keptDays * DAY_MS,
    ];
    // Messages that an earlier, shorter retention limit has deleted stay deleted.
    const expiredMs = openPool.rules.expiredBeforeMs(nowMs);
    const beforeMs = keptMs > 0 && expiredMs <= nowMs - keptMs ? 0 : expiredMs;
    const there = namespace.limit ?? { keptMs: 0, beforeMs: 0 };
    if (there.keptMs === keptMs && there.beforeMs === beforeMs) return;
    // A device that may not have received the retention setting must not lift the limit.
    if (keptMs + beforeMs === 0 && (this.waitsForKey || fetcher.hasGap)) return;
    await this.tasks.own.run();
    await service.askBackup(openPool.ref, 'limit', { v: 1, keptMs, beforeMs });
    await this.#list();
    // The items that the new limit hides may also have contained younger messages, which must be uploaded again.
    this.#components.uploader.forgetUploads();
    if (namespace.limit?.keptMs === keptMs && namespace.limit.beforeMs === beforeMs)
      this.tasks.read.runAfter(WAIT_PAUSE_MS);
  }

  async #uploadFiles(): Promise<void> {
    const { openPool } = this.#components;
    await openPool.allEntries();
    if (this.files.lacksRows || this.files.turns.isWaiting) await this.files.list();
    try {
      const count = openPool.entries.fileEntries().length;
      const due = this.files.dueHere();
      if (this.files.turns.isWaiting && this.#mayUpload) this.tasks.upload.runAfter(HELPER_TURN_MS);
      const toldEvery = Math.ceil(due.length / POINTER_SCANS_MAX);
      for (const [at, next] of due.entries()) {
        if (!this.#mayUpload || (this.#isWaitingForKey && !this.files.isOwn(next))) return;
        // A large file goes to the mailbox first, because people are waiting for it there and both uploads share a
        // phone's connection.
        const isMailed = this.#mail.isUploading(next.entry.id) && !this.#failures.has('upload');
        if (isMailed && next.file.blocks > PUT_BLOCKS_MAX)
          return this.tasks.upload.runAfter(CONFIRMATION_WAIT_MS);
        this.#onSaving('upload');
        while (this.#mayUpload && (await this.files.uploadSome(next))) {
          this.#failures.delete('upload');
          if (at % toldEvery === 0) this.#mail.onBackupChanged(true);
          // The loop restarts when a file was added, so that the new file does not wait behind the earlier files.
          if (openPool.entries.fileEntries().length !== count) return void this.tasks.upload.run();
        }
      }
    } finally {
      this.completeFiles = reuseIfEqual(this.completeFiles, this.files.complete());
    }
  }

  async #download(): Promise<void> {
    const { fetcher } = this.files;
    if (this.#components.openPool.deps.platform.onlySends) return;
    if (this.files.isPartial) await this.#components.openPool.deps.swarm.offersProcessed();
    if (this.files.lacksRows) await this.files.list();
    this.completeFiles = reuseIfEqual(this.completeFiles, this.files.complete());
    if (await fetcher.fetch()) this.#fileListingBackoffStep = 0;
    this.#hasFaultyFiles = fetcher.failedTags().length > 0;
    if (this.#hasFaultyFiles) this.#mail.onBackupChanged(false);
    if (this.files.awaitsUpload) this.#listFilesLater();
  }

  #onSaving(name: Work): void {
    this.saving.add(name);
    this.#components.openPool.changed();
  }
}
