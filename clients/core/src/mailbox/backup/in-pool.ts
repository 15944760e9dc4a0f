// Runs the backup of one open pool: turns the pool's events into tasks, and builds the backup's view.

import { MAILBOX_ITEM_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import { logOf } from '../../base/log.ts';
import { reuseIfEqual, reuseIfSameFields } from '../../base/reuse-if-equal.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { PoolPlugin } from '../../pool/pool-plugin.ts';
import { MAILBOX_SETTING } from '../../pool/rules/rules.ts';
import type { PluginSummary } from '../../pool/sleep/summary.ts';
import { deviceOf, type StoredRecord } from '../../records/logs/device-log.ts';
import type { Id } from '../../view/entries.ts';
import type { PoolBackup } from '../../view/mailbox.ts';
import type { PoolView } from '../../view/pool.ts';
import type { BackupRoute, MailRoute } from '../file-routes.ts';
import { FILES_DELAY_MS, GATHER_MS } from '../limits.ts';
import { ownRanges } from '../own-items.ts';
import type { ScheduledPool } from '../scheduler.ts';
import type { MailboxService } from '../service.ts';
import { NotNow, type Task } from '../task.ts';
import { BackupSync } from './backup-sync.ts';
import { type Components, createComponents } from './components.ts';

const DAY_MS = 86_400_000;

interface BackupMemo {
  readonly wasFilled: boolean;
}

declare module '../../pool/sleep/summary.ts' {
  interface Memos {
    readonly backup: BackupMemo;
  }
}

export class BackupInPool implements PoolPlugin, ScheduledPool {
  readonly readers = [
    { add: (record: StoredRecord, isNew: boolean) => this.#onRecord(record, isNew) },
  ];
  readonly components: Components;
  readonly urgent: readonly Task[];
  readonly #backupSync: BackupSync;
  #view: PoolBackup | undefined;
  #hasSent = false;
  /** This is true while a removed device's logs cannot be ended yet, as the backup may have more of their records. */
  #isRemovalWaiting = false;

  constructor(
    service: MailboxService,
    openPool: OpenPool,
    memo: BackupMemo | undefined,
    mail: MailRoute,
  ) {
    this.components = createComponents(service, openPool, {
      mayEncrypt: () => this.#backupSync.mayEncrypt,
      onSwitched: () => this.#onSwitched(),
    });
    this.#backupSync = new BackupSync(this.components, mail, () => {
      openPool.keeping.resume();
      if (!this.#isRemovalWaiting || this.#backupSync.waitsForKey || this.components.fetcher.hasGap)
        return;
      this.#isRemovalWaiting = false;
      openPool.deps.followUpRemovalsSoon();
    });
    this.#backupSync.wasFilled = memo?.wasFilled ?? false;
    const { own, upkeep, upload, read } = this.#backupSync.tasks;
    this.urgent = [own, upkeep, upload, read];
    service.scheduler.join(openPool.scope, this);
    openPool.events.on('opened', () => this.#onOpened());
    openPool.events.on('active', () => this.onServiceChanged());
    openPool.events.on('membersChanged', () => this.#onMembersChanged());
    openPool.events.on('caughtUp', (mayHaveLost) => this.#onCaughtUp(mayHaveLost));
    openPool.events.on('sent', (entryId) => this.#onSent(entryId));
  }

  get route(): BackupRoute {
    return this.#backupSync;
  }

  /**
   * Returns whether the pool has a backup setting, or anything in its backup. If not, the backup is still listed once a
   * day, because a new device has no other way to learn that one exists.
   */
  get #isInUse(): boolean {
    return this.components.setting.wasChosen || this.components.namespace.streams.size > 0;
  }

  get #mayExist(): boolean {
    const { openPool, service } = this.components;
    const isUnknown = service.offer === undefined || service.isDown;
    return openPool.isMember && service.mayExist && (service.hasBackup || isUnknown);
  }

  #onOpened(): void {
    const { openPool, drops } = this.components;
    logOf(openPool.deps.platform, 'backup').spawn(drops.load(), 'The due deletions were not read.');
    this.#settleIfOff();
  }

  #settleIfOff(): void {
    const { openPool } = this.components;
    const settle = async () => {
      await openPool.allEntries();
      if (this.#backupSync.isOff) await this.#backupSync.files.settleWithoutBackup();
    };
    logOf(openPool.deps.platform, 'backup').spawn(settle(), 'Old offers were not settled.');
  }

  onOnline(): void {
    this.#backupSync.stage = 'unread';
    // A read that began before the device came online does not count, so the read runs again.
    if (this.#backupSync.tasks.read.isPending) void this.#backupSync.tasks.read.run();
  }

  onServiceChanged(): void {
    const { stage, tasks } = this.#backupSync;
    this.#settleIfOff();
    if (!this.#backupSync.isUsable) return;
    if (stage === 'unread' && tasks.read.isPending) tasks.read.hurry();
    else if (stage === 'unread') void tasks.read.run();
    else if (this.#isInUse) for (const it of [tasks.own, tasks.upkeep, tasks.upload]) void it.run();
  }

  #onMembersChanged(): void {
    this.components.keys.outdate();
    if (this.#isInUse) this.#backupSync.tasks.read.runAfter(GATHER_MS);
  }

  /** Runs after the mail is read. Its sender may also have added a key to the backup that this device lacks. */
  #onCaughtUp(mayHaveLost: boolean): void {
    const isFirstDoubt = mayHaveLost && !this.#backupSync.mayLackSetting && !this.#isInUse;
    this.#backupSync.mayLackSetting ||= mayHaveLost;
    if (this.#backupSync.waitsForKey || isFirstDoubt) void this.#backupSync.tasks.read.run();
  }

  onFileChanged(fileId: string): void {
    const { openPool } = this.components;
    const [entry] = openPool.files.entriesOf(fileId);
    if (entry === undefined || !this.#isInUse) return;
    const { upload, download } = this.#backupSync.tasks;
    download.runAfter(FILES_DELAY_MS);
    if (openPool.files.hasCome(entry)) upload.runAfter(FILES_DELAY_MS);
  }

  #onSent(entryId: Id): void {
    if (this.components.openPool.files.ofEntry(entryId)) this.#backupSync.files.sent.add(entryId);
    if (!this.components.setting.isOn) return;
    this.#hasSent = true;
    for (const task of [this.#backupSync.tasks.own, this.#backupSync.tasks.upload]) void task.run();
  }

  #onRecord(record: StoredRecord, isNew: boolean): void {
    const { keys, drops, needs, setting } = this.components;
    const { own, upkeep, read } = this.#backupSync.tasks;
    const { kind } = record.header;
    if (kind === 'setting') keys.outdate();
    // [BKP-22] An old file offer was loaded from the store, so the `download` task must load its part of the cached
    // listing. The task is debounced, because more offers may follow.
    if (!isNew && kind === 'file' && this.#backupSync.files.isPartial)
      this.#backupSync.tasks.download.postpone(FILES_DELAY_MS);
    if (!isNew || !this.#isInUse) return;
    // Deletions are tracked even while the backup is off, because turning it on again restores its items. Settings are
    // skipped, because the server applies a retention limit itself.
    if (kind !== 'setting' && drops.onRecord(record)) upkeep.runAfter(GATHER_MS);
    if (!setting.isOn) return;
    if (kind === 'file' || kind === 'whisper') this.#backupSync.expectFiles();
    if (needs.isOwn(record.logKey)) own.runAfter(GATHER_MS);
    else if (this.#backupSync.isFetching && kind !== 'ruling') return;
    if (kind === 'setting' || kind === 'ruling') read.runAfter(GATHER_MS);
    else this.#backupSync.checkSoon();
  }

  #onSwitched(): void {
    this.components.openPool.changed();
    if (this.#backupSync.stage === 'unread') return;
    this.#settleIfOff();
    this.#backupSync.tasks.read.runAfter(0);
  }

  /** [BKP-10] Also uploads a changed on/off switch, because an account that is being closed cannot do that later. */
  async catchUp(): Promise<void> {
    if (this.#backupSync.stage === 'fetched' && !this.#isInUse) return;
    this.components.openPool.activate();
    await this.components.service.readInfo();
    await this.#backupSync.tasks.read.run();
    if (this.#isInUse) await this.#backupSync.tasks.upkeep.run();
  }

  /** Returns whether this device has yet to fetch the backup, which may have records that the mailbox no longer has. */
  get lacksOlder(): boolean {
    const { openPool, setting } = this.components;
    const { stage, error } = this.#backupSync;
    const canRead = this.#mayExist && error === undefined && !openPool.isPassive;
    return setting.isOn && canRead && stage !== 'fetched';
  }

  /** Shared folders need this access, because their bundles are files that no timeline entry offers. */
  get backupSync(): Pick<BackupSync, 'files' | 'isUsable' | 'error' | 'hasFetchedAll' | 'tasks'> {
    return this.#backupSync;
  }

  /** Returns whether the backup is on and reachable, but this device has no complete listing of its files yet. */
  get lacksListOfFiles(): boolean {
    const { setting, service } = this.components;
    const { isListed, lacksRows } = this.#backupSync.files;
    return setting.isOn && service.hasBackup && service.isUsable && (!isListed || lacksRows);
  }

  /**
   * [FILE-21] Returns the entries whose files this device need not keep, once `readBack` has confirmed that the backup
   * has them.
   */
  spareFiles(): readonly Id[] {
    const { isUsable, error, files } = this.#backupSync;
    const isReliable = this.components.setting.isOn && isUsable && error !== 'down';
    return isReliable ? files.spare() : [];
  }

  async readBack(entryId: Id): Promise<boolean> {
    const isWhole = await this.#backupSync.files.readBack(entryId);
    if (!isWhole) this.#backupSync.tasks.upload.runAfter(FILES_DELAY_MS);
    return isWhole && this.components.setting.isOn;
  }

  hasMoreOf(device: string): boolean {
    const { stage, waitsForKey, tasks, error } = this.#backupSync;
    const isExpected =
      this.components.setting.isOn || (tasks.read.isPending && error === undefined);
    const isListed = this.components.fetcher
      .shortLogs()
      .some((logKey) => deviceOf(logKey) === device);
    const hasMore =
      this.#mayExist && (isListed || waitsForKey || (isExpected && stage !== 'fetched'));
    this.#isRemovalWaiting ||= hasMore;
    return hasMore;
  }

  hasUnsent(): boolean | undefined {
    const { tasks, error, mayEncrypt, files } = this.#backupSync;
    if (!this.components.setting.isOn || !this.#mayExist || error !== undefined) return false;
    const next = tasks.upload.isPending ? files.due()[0] : undefined;
    const isDue =
      !mayEncrypt || tasks.own.isPending || tasks.upkeep.isPending || (next && files.isOwn(next));
    return isDue ? this.#hasSent || undefined : false;
  }

  hasWork(): boolean {
    const { tasks, error, mayEncrypt } = this.#backupSync;
    if (this.components.openPool.isPassive || !this.#mayExist) return false;
    if (!this.#isInUse) return tasks.read.isPending && error === undefined;
    // The backup may be down for days. Only this device's changes and pending deletions keep the pool awake then.
    if (error === 'down') return this.#hasSent || this.components.drops.due.length > 0;
    return !mayEncrypt || Object.values(tasks).some((task) => task.isPending);
  }

  summary(): PluginSummary {
    const { isOn, wasChosen } = this.components.setting;
    const { error, wasFilled } = this.#backupSync;
    const backup = { isOn, ...(isOn && error && error !== 'emptied' && { error }) };
    return wasChosen
      ? { memos: { backup: { wasFilled } }, shorten: (view) => ({ ...view, backup }) }
      : {};
  }

  /** Resolves with false if the servers keep no backups. */
  async set(isOn: boolean): Promise<boolean> {
    const { openPool, setting, service } = this.components;
    if (isOn && service.offer !== undefined && !this.#mayExist) return false;
    if (isOn && !openPool.view().mailbox?.isOn)
      await openPool.writeSecond('setting', { v: 1, key: MAILBOX_SETTING, value: 'on' });
    this.#hasSent = true;
    await setting.set(isOn);
    return true;
  }

  /** Resolves with false if the backup does not answer. */
  async repair(): Promise<boolean> {
    const { openPool, service, drops } = this.components;
    try {
      await service.askBackup(openPool.ref, 'undo', { v: 1 });
    } catch (cause) {
      if (cause instanceof NotNow) return false;
      throw cause;
    } finally {
      // `undo` also restores items that were rightly deleted, even if its answer is lost, so all deletions are applied
      // again.
      drops.add({ what: 'all', isOwn: 1 });
      void this.#backupSync.tasks.read.run();
    }
    return true;
  }

  view(): Partial<PoolView> {
    const { isOn, wasChosen } = this.components.setting;
    const { error, isFetching, waitsForKey, saving, completeFiles: files } = this.#backupSync;
    // A person who has turned the mailbox off has decided against a backup too.
    const isRefused = this.components.mailboxSetting.isOff && !this.components.openPool.isOwn;
    if (!wasChosen && !isRefused && !isFetching) return {};
    // The time is rounded to whole days, so that the view does not change all the time.
    const endedMs = this.components.openPool.deps.session.nowMs() - MAILBOX_ITEM_LIFE_MAX_MS;
    const mailEndedMs = Math.ceil(endedMs / DAY_MS) * DAY_MS;
    const { openPool, index } = this.components;
    const saved = isOn && openPool.members.all().size === 1 ? ownRanges(openPool, index) : [];
    this.#view = reuseIfSameFields<PoolBackup>(this.#view, {
      isOn,
      ...(saved.length > 0 && {
        saved: reuseIfEqual(this.#view?.saved, Object.fromEntries(saved)),
      }),
      ...(isOn && error && { error }),
      ...(isFetching && { isFetching }),
      ...(saving.size > 0 && { isSaving: true }),
      ...(waitsForKey && { waitsForKey }),
      ...(files.length > 0 && { files }),
    });
    return { backup: this.#view, ...(isOn && { mailEndedMs }) };
  }
}
