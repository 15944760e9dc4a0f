// Writes to the pool's mailbox. Each kind of work is a separate task, so that slow or failing work delays no other
// work.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { MailboxError } from '../../view/mailbox.ts';
import {
  CONFIRMATION_WAIT_MS,
  DELETION_EXPLAINS_MS,
  ERROR_SHOWN_MS,
  RECIPIENTS_CHECK_MS,
} from '../limits.ts';
import { tagOf } from '../statuses.ts';
import { NotNow, Task } from '../task.ts';
import type { Components } from './components.ts';
import type { Reader } from './reader.ts';

export class Writer {
  /** This is the most recent error, which is cleared after a short time. */
  error: MailboxError | undefined;
  /**
   * `own` writes the on/off switch and this device's records. `upkeep` handles drops, wrapped keys, the status and
   * other devices' records.
   */
  readonly tasks: Readonly<Record<'own' | 'upkeep' | 'files' | 'endError', Task>>;
  readonly #components: Components;
  readonly #reader: Reader;
  /** Serialises writes, so that a deleted message is dropped only after the uploads in flight, which may contain it. */
  readonly #queue = new SerialQueue();
  /**
   * This is true if uploaded records had vanished from the mailbox. That is reported only after the mail has been read,
   * because it may contain a deletion that explains the loss.
   */
  #mayHaveLost = false;
  #deletionMs = -Infinity;
  /**
   * `sent` counts the person's sends in this run. `own` and `files` are the value of `sent` at which each task last
   * found nothing to upload.
   */
  readonly #counts = { sent: 0, own: -1, files: -1 };
  /** This is true once the drops and key wraps that remained from an earlier run are done. */
  #hasRunUpkeep = false;

  constructor(components: Components, reader: Reader) {
    const { scope } = components.openPool;
    this.#components = components;
    this.#reader = reader;
    this.tasks = {
      own: new Task(scope, () => this.#repeat(() => this.#writeOwn())),
      upkeep: new Task(scope, () => this.#repeat(() => this.#runUpkeep())),
      files: new Task(scope, () => this.#uploadFiles()),
      endError: new Task(scope, async () => this.#setError(undefined)),
    };
  }

  get isReady(): boolean {
    const reader = this.#reader;
    return reader.isUsable && reader.stage !== 'unread' && this.#components.service.hasReadChains;
  }

  onSent(): void {
    this.#counts.sent += 1;
    this.tasks.files.runAfter(0);
  }

  /** Returns undefined if this run has nothing unsent, but leftovers from an earlier run are not ruled out yet. */
  get hasUnsent(): boolean | undefined {
    const { sent, own, files } = this.#counts;
    const { ownItems, fileUploader } = this.#components;
    const isUploading = Object.values(ownItems.files).some(({ state }) => state === 'uploading');
    if (isUploading || fileUploader.hasUndecided) return true;
    if (Math.min(own, files) < sent) return sent > 0 || undefined;
    return this.#hasRunUpkeep ? false : undefined;
  }

  runAllAfter(delayMs: number): void {
    if (!this.#components.switch.wasChosen && this.#components.namespace.streams.size === 0) return;
    for (const task of [this.tasks.own, this.tasks.upkeep, this.tasks.files])
      task.runAfter(delayMs);
  }

  /**
   * This is called when somebody has deleted a message or changed a setting, and may therefore have dropped this
   * device's items.
   */
  onDeletion(): void {
    this.#deletionMs = this.#components.openPool.deps.platform.clock.nowMs();
  }

  #reportLoss(): void {
    const sinceMs = this.#components.openPool.deps.platform.clock.nowMs() - this.#deletionMs;
    if (this.#mayHaveLost && sinceMs > DELETION_EXPLAINS_MS) this.#setError('emptied');
    this.#mayHaveLost = false;
  }

  /** Repeats `step` until it returns false, which means that nothing more is due. */
  async #repeat(step: () => Promise<boolean>): Promise<void> {
    await this.#components.service.scheduler.beforeWriting(
      this.#components.openPool,
      () => this.#counts.sent > 0,
    );
    try {
      for (let hasMore = true; hasMore && this.isReady; ) hasMore = await step();
    } catch (cause) {
      const reason = cause instanceof NotNow ? cause.reason : undefined;
      if (reason === 'full') this.#setError('full');
      if (reason === 'off') await this.#onRefusedAsOff();
      throw cause;
    }
  }

  /**
   * The server has refused a write because the mailbox is off. A new listing should then have the owner's signed "off"
   * setting. If it does not, the server is reported as faulty.
   */
  async #onRefusedAsOff(): Promise<void> {
    await this.#components.namespace.list();
    await this.#reader.tasks.records.run();
    if (this.#components.switch.isOn) this.#setError('faulty');
  }

  async #writeOwn(): Promise<boolean> {
    const { sent } = this.#counts;
    await this.#components.switch.write();
    const hasUploaded = await this.#uploadRecords((logKey) => this.#components.needs.isOwn(logKey));
    if (!hasUploaded) this.#counts.own = sent;
    return hasUploaded;
  }

  async #runUpkeep(): Promise<boolean> {
    const { namespace, keys, needs, drops, ownItems, index, recordUploader } = this.#components;
    if (this.#reader.stage !== 'fetched') return false;
    this.#reportLoss();
    if (await this.#queue.run(() => drops.carryOut())) {
      ownItems.forgetEarlier();
      ownItems.updateLogs(index);
      recordUploader.forgetUploads();
      void this.tasks.own.run();
    }
    if (namespace.switch?.on === 0) return false;
    await keys.wrapAll();
    this.#hasRunUpkeep = true;
    if (this.#components.openPool.deps.platform.onlySends) return false;
    await this.#writeStatus();
    const hasUploaded = await this.#uploadRecords((logKey) => !needs.isOwn(logKey));
    if (!hasUploaded) needs.onRefilled();
    return hasUploaded;
  }

  async #writeStatus(): Promise<void> {
    const { openPool, statuses, recordFetcher, fileFetcher } = this.#components;
    await openPool.allEntries();
    const update = {
      ...fileFetcher.tags(this.#components.backup()),
      failed: [
        ...recordFetcher.failedLogs().map((logKey) => tagOf(logKey)),
        ...fileFetcher.failedTags(),
      ],
      contradicting: [...recordFetcher.contradicting.values()],
      hasGap: recordFetcher.hasGap,
    };
    await statuses.write(update, this.#components.switch);
  }

  /** Makes one upload request if any records are due. Resolves with true if a request was made. */
  async #uploadRecords(isAmong: (logKey: string) => boolean): Promise<boolean> {
    const { ownItems, index, recordUploader } = this.#components;
    if (!this.#components.switch.isOn) return false;
    const uploaded = await this.#queue.run(() => recordUploader.uploadSome(isAmong));
    if (uploaded === undefined) return false;
    if (uploaded.some((record) => ownItems.shouldBeThere(record))) {
      this.#mayHaveLost = true;
      this.tasks.upkeep.runAfter(CONFIRMATION_WAIT_MS);
    }
    if (this.error === 'full') this.#setError(undefined);
    ownItems.updateLogs(index);
    return true;
  }

  async #uploadFiles(): Promise<void> {
    const { openPool, ownItems, fileUploader } = this.#components;
    await openPool.allEntries();
    while (this.isReady && this.#components.switch.isOn) {
      const { sent } = this.#counts;
      const result = await fileUploader.uploadSome();
      if (result === 'uploaded') continue;
      if (result === 'waiting') this.tasks.files.runAfter(RECIPIENTS_CHECK_MS);
      this.#counts.files = sent;
      return;
    }
    fileUploader.uploading = new Set();
    if (!this.#components.switch.isOn) ownItems.updateFiles({});
  }

  #setError(error: MailboxError | undefined): void {
    this.error = error;
    if (error !== undefined) this.tasks.endError.postpone(ERROR_SHOWN_MS);
    this.#components.openPool.changed();
  }
}
