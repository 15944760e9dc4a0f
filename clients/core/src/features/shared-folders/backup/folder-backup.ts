// [FOLD-23] to [FOLD-25] Keeps one folder in its pool's backup, on a computer or an on-demand device. Decides when to
// read and write, and reports the backup's state.

import type { Bytes } from '@rockpool/protocol';
import { NotNow, Task } from '../../../mailbox/task.ts';
import { isWriter } from '../batch-rules.ts';
import { IN_BACKUP } from '../limits.ts';
import type { BackupBundle } from './backup-bundles.ts';
import { BackupSender } from './backup-sender.ts';
import type { BackupDeps, Copy } from './copy.ts';
import { StoredFolder } from './stored-folder.ts';

export interface FolderBackupState {
  /**
   * `done`: the local copy has all changes that are in the backup. `coming`: the backup has not been read yet.
   * `missing`: some changes are lost from the backup or cannot be read, but may still arrive.
   */
  readonly reading: 'done' | 'coming' | 'missing';
  /** `files` and `bytes` count the changed paths and the content that the local copy has and the backup lacks. */
  readonly files: number;
  readonly bytes: number;
  readonly error?: 'noRoom' | 'tooLarge' | 'unreachable';
}

type Work = 'read' | 'write';

export class FolderBackup {
  readonly stored: StoredFolder;
  readonly #deps: BackupDeps;
  readonly #copy: Copy;
  readonly #sender: BackupSender;
  /** Reading and writing are separate tasks, so that a long upload does not delay other devices' changes. */
  readonly #tasks: Readonly<Record<Work, Task>>;
  /** Keeps the cause of each task's last failure. A failed task retries by itself. */
  readonly #failing = new Map<Work, unknown>();
  /**
   * When to fetch the list of the backup's bundles again. Undefined if not fetched since the backup became reachable.
   */
  #nextListingMs: number | undefined;
  #isClosed = false;
  #recordsMissingSinceMs: number | undefined;
  /** Whether the backup lacked records or space at the last `#write`. A change in either is reported to `#copy`. */
  #lastReportedState = '';

  constructor(deps: BackupDeps, copy: Copy) {
    this.#deps = deps;
    this.#copy = copy;
    this.stored = new StoredFolder(deps.openPool, deps.backup, copy);
    this.#sender = new BackupSender(deps, this.stored, copy);
    this.#tasks = {
      read: this.#task('read', () => this.#read()),
      write: this.#task('write', () => this.#write()),
    };
  }

  get isOn(): boolean {
    return this.#deps.records.isBackedUp(this.#copy.id);
  }

  get reading(): FolderBackupState['reading'] {
    const [{ records, openPool }, { stored }] = [this.#deps, this];
    if (!this.#hasTriedAllBundles || !this.#isReachable) return 'coming';
    const senders = new Set(records.computersOf(this.#copy.id).map(({ device }) => device));
    const mayCome = (it: BackupBundle) =>
      !stored.isLost(it) || senders.has(openPool.members.newestId(it.device));
    return stored.unread().some(mayCome) || stored.awaitsLog ? 'missing' : 'done';
  }

  /** Returns undefined unless the backup keeps the folder. */
  state(): FolderBackupState | undefined {
    if (!this.isOn) return undefined;
    const isKnown = this.stored.isLoaded && this.#mayWrite;
    const debts = isKnown ? [...this.#sender.debts.unsafe().values()] : [];
    const sizes = new Map(debts.flatMap(({ files }) => [...files]));
    const paths = debts.reduce((sum, it) => sum + it.paths, 0);
    const lack = debts.length > 0 ? this.#whyNotSent() : undefined;
    const error = this.#isReachable ? lack : 'unreachable';
    return {
      reading: this.reading,
      // A new directory also counts as a change, although `paths` omits directories.
      files: Math.max(paths, Math.min(1, debts.length)),
      bytes: [...sizes.values()].reduce((sum, size) => sum + size, 0),
      ...(error && { error }),
    };
  }

  /** Returns whether the backup has bundles without their records, which a new device needs in order to find them. */
  get hasUnnamed(): boolean {
    return this.#sender.debts.unnamed().length > 0;
  }

  /**
   * Returns the copy's batches and file contents that a new device would not find in the backup, or undefined while
   * they are unknown.
   */
  lacked(): ReadonlySet<string> | undefined {
    if (!this.isOn || !this.#hasTriedAllBundles) return undefined;
    const debts = [...this.#sender.debts.unsafe()];
    return new Set(debts.flatMap(([id, { files }]) => [id, ...files.keys()]));
  }

  /**
   * Returns a test for whether the backup has a batch of changes and its files, or soon will. Such a batch need not
   * also be sent through the mailbox.
   */
  covers(): (batch: string) => boolean {
    if (!this.isOn) return () => false;
    const { debts, isRefused } = this.#sender;
    const [unsafe, mayGo] = [debts.unsafe(), this.#mayWrite && this.#isReachable && !isRefused];
    return (batch) => {
      const sizes = unsafe.get(batch)?.files.values();
      return sizes === undefined || (mayGo && [...sizes].every((it) => debts.fits(it)));
    };
  }

  /** Starts any reading or uploading that is due. Called whenever the local folder or the pool may have changed. */
  check(): void {
    for (const work of this.isOn ? (['read', 'write'] as const) : [])
      if (!this.#failing.has(work)) void this.#tasks[work].run();
  }

  /** Retries the failed tasks at once, without waiting for their pauses to end. */
  hurry(): void {
    for (const work of this.#failing.keys()) this.#tasks[work].hurry();
    this.check();
  }

  /** Returns undefined if the backup lacks the chunk or does not answer. The caller must check the hash of the result. */
  async get(hash: string, part: number): Promise<Bytes | undefined> {
    if (!this.#deps.backup.isOn) return undefined;
    try {
      const content = await this.stored.get(hash, part);
      // The backup should have had this content. Listing it again reveals what was lost, so that it can be re-uploaded.
      if (content === undefined && this.stored.items().has(hash))
        this.#listWithin(IN_BACKUP.soonMs);
      return content;
    } catch (cause) {
      if (!(cause instanceof NotNow)) throw cause;
      this.#failing.set('read', cause);
      this.#listWithin(IN_BACKUP.soonMs);
      return undefined;
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#sender.close();
  }

  get #mayWrite(): boolean {
    const { topic, definition } = this.#copy;
    return this.#deps.records.mayWrite && isWriter(topic, definition, this.#deps.openPool.deviceId);
  }

  get #isReachable(): boolean {
    const isDown = (cause: unknown) => cause instanceof NotNow && cause.reason !== 'later';
    return this.#deps.backup.isReachable && ![...this.#failing.values()].some(isDown);
  }

  /** Returns whether this device has listed the backup, and has read or tried to read every bundle of the folder. */
  get #hasTriedAllBundles(): boolean {
    const isListed = this.#nextListingMs !== undefined && this.#deps.backup.isRead;
    return isListed && this.stored.unread().every((it) => this.stored.hasFailed(it));
  }

  #whyNotSent(): 'noRoom' | 'tooLarge' | undefined {
    const { debts, isRefused, isUploading } = this.#sender;
    if (isRefused) return 'noRoom';
    if (isUploading || !this.#hasTriedAllBundles || debts.sendable().size > 0) return undefined;
    const sizes = [...debts.owed().values()].flatMap(({ files }) => [...files.values()]);
    if (sizes.length === 0) return undefined;
    return sizes.some((it) => debts.fits(it, Infinity)) ? 'noRoom' : 'tooLarge';
  }

  #task(name: Work, work: () => Promise<void>): Task {
    return new Task(this.#deps.openPool.scope, async () => {
      if (this.#isClosed || !this.isOn) return void this.#failing.delete(name);
      try {
        await work();
      } catch (cause) {
        this.#failing.set(name, cause);
        this.#copy.onChanged(false);
        throw cause;
      }
      if (this.#failing.delete(name)) this.#copy.onChanged(true);
    });
  }

  #listWithin(delayMs: number): void {
    const atMs = this.#deps.openPool.scope.nowMs() + delayMs;
    if (this.#nextListingMs !== undefined)
      this.#nextListingMs = Math.min(this.#nextListingMs, atMs);
    this.#tasks.read.runAfter(delayMs);
  }

  readonly #list = async (): Promise<void> => {
    await this.#deps.backup.list();
    this.#nextListingMs = this.#deps.openPool.scope.nowMs() + IN_BACKUP.listingMs;
  };

  async #read(): Promise<void> {
    const [{ backup, openPool }, { stored }] = [this.#deps, this];
    await stored.load();
    if (!backup.isReachable) this.#nextListingMs = undefined;
    if (!backup.isReachable || !this.#copy.mayWork('read')) return;
    const hasNew = stored.unread().some((it) => !stored.hasFailed(it));
    if (hasNew || openPool.scope.nowMs() >= (this.#nextListingMs ?? 0)) {
      await Promise.all([stored.read(), this.#list()]);
      // An unread bundle is retried, because its batches can be verified only once their author's chain has arrived.
      if (stored.unread().some((it) => !stored.isLost(it))) this.#listWithin(IN_BACKUP.pauseMs);
      this.#copy.onChanged(true);
      void this.#tasks.write.run();
    }
    this.#tasks.read.runAfter((this.#nextListingMs ?? 0) - openPool.scope.nowMs());
  }

  async #write(): Promise<void> {
    const [sender, { write }, { scope }] = [this.#sender, this.#tasks, this.#deps.openPool];
    const may = (work: 'send' | 'tidy') =>
      !this.#isClosed &&
      this.isOn &&
      this.#mayWrite &&
      this.#deps.backup.isReachable &&
      this.#hasTriedAllBundles &&
      this.#copy.mayWork(work);
    while (may('send') && (await sender.sendDue(this.#list))) this.#copy.onChanged(false);
    const isShort = may('send') && this.state()?.error === 'noRoom';
    if (may('tidy') && (await sender.tidy(isShort, this.#list))) void write.run();
    // The backup is polled to learn when it has space again, or has received the missing records of its bundles.
    if (isShort) this.#listWithin(IN_BACKUP.pauseMs);
    const unnamed = sender.debts.unnamed();
    const isUnnamed = unnamed.length > 0;
    this.#deps.backup.listRecords(unnamed);
    // The polling for missing records slows down over time, because it can last a day: a new member who gets no history
    // may not see other members' records in the backup for that long.
    this.#recordsMissingSinceMs = isUnnamed
      ? (this.#recordsMissingSinceMs ?? scope.nowMs())
      : undefined;
    const pauseMs = (scope.nowMs() - (this.#recordsMissingSinceMs ?? 0)) / 4;
    if (isUnnamed && !sender.isRefused)
      write.runAfter(Math.min(IN_BACKUP.pauseMs, Math.max(IN_BACKUP.soonMs, pauseMs)));
    if (`${isUnnamed} ${isShort}` !== this.#lastReportedState) this.#copy.onChanged(false);
    this.#lastReportedState = `${isUnnamed} ${isShort}`;
  }
}
