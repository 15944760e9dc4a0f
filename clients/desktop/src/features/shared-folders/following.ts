// Follows one connected device's batches for one folder, and exchanges progress reports with that device.

import type { ProgramTopicDeps } from '@rockpool/client-core';
import { acceptedChanges, BATCHES_AT_ONCE_MAX, isWriter } from '@rockpool/client-core/folders';
import { type Bytes, toHex } from '@rockpool/protocol';
import { FOLDER_BATCH_BYTES_MAX, FOLDER_CHUNK, type FolderFrame } from '@rockpool/protocol/live';
import type { Times } from './batches.ts';
import { sha256 } from './blocks.ts';
import type { Folder } from './folder.ts';
import type { Source } from './folder-context.ts';
import { isOnDemand } from './folder-settings.ts';
import { HISTORY_BATCHES_MAX, MISSED_BATCHES_MAX, RESCAN_MS, VERSIONS_MAX } from './limits.ts';

export type Frame<T extends FolderFrame['type']> = Extract<FolderFrame, { type: T }>;

export interface FollowingDeps {
  readonly topic: ProgramTopicDeps;
  /** This is the other device's id in hex. */
  readonly device: string;
  send(frame: FolderFrame): void;
  get(folder: Bytes, hash: string, part: number, bytesMax: number): Promise<Bytes | undefined>;
  /** Returns true once the other device's first `list` has arrived. */
  hasAsked(): boolean;
  /** Returns the other device's latest progress report for the folder. */
  progress(): Frame<'progress'> | undefined;
  onNewer(): void;
}

interface Listed extends Partial<Times> {
  readonly id: string;
}

export class Following implements Source {
  readonly folder: Folder;
  readonly id: Bytes;
  readonly #deps: FollowingDeps;
  /** This is the `after` value of the `list` request that has not been answered yet. */
  #awaited: number | undefined = 0;
  #listedUpTo = 0;
  #isListed = false;
  /**
   * The map has the batches to request again. A `lost` batch did not arrive, a `refused` batch may be accepted later,
   * and a `void` batch is invalid.
   */
  readonly #missed = new Map<string, Listed & { readonly is: 'lost' | 'refused' | 'void' }>();
  #retry: NodeJS.Timeout | undefined;
  #retryMs: number;
  #recall: (PromiseWithResolvers<void> & { readonly listed: Listed[] }) | undefined;
  #question = 0;
  #answer = 0;
  #isAnswering = false;
  #lastSent = '';
  #isClosed = false;

  constructor(folder: Folder, deps: FollowingDeps) {
    this.folder = folder;
    this.id = Buffer.from(folder.settings.id, 'hex');
    this.#deps = deps;
    this.#retryMs = folder.context.timing.markerMs;
    folder.context.sources.add(this);
    folder.puller.retry('unavailable');
    deps.send({ type: 'list', folder: this.id, after: 0, hasMore: 1 });
  }

  get device(): string {
    return this.#deps.device;
  }

  get hasCaughtUp(): boolean {
    return this.#isListed && !this.#lacks('lost');
  }

  /** Returns true if the other device has changes that this device may not accept from that sender. */
  get hasRefused(): boolean {
    return this.#lacks('refused');
  }

  /** Returns true if the refusal has lasted for several retries, so that the cause is not just an author who is not known yet. */
  get hasLongRefused(): boolean {
    return this.hasRefused && this.#retryMs > this.folder.context.timing.lastingMs;
  }

  /** [FOLD-13] Returns the other device's progress, but only if both devices have the same index. */
  get progress(): Frame<'progress'> | undefined {
    const progress = this.#deps.progress();
    if (progress === undefined || this.#listedUpTo < progress.newest) return undefined;
    const isCurrent =
      progress.upTo > 0 && progress.upTo >= this.folder.context.ledger.batches.newestSeq;
    return isCurrent && !this.#lacks('lost') && !this.hasRefused ? progress : undefined;
  }

  /**
   * Returns true if the other device has reported that it cannot tell which files it has, for example while its folder
   * is paused.
   */
  get isStopped(): boolean {
    return this.#deps.progress()?.upTo === 0;
  }

  /** Returns true if the other device has scanned its disk since the last `ask`, or has answered that it cannot scan. */
  get isAnswered(): boolean {
    const isTold = this.progress !== undefined || this.isStopped;
    return isTold && this.#deps.progress()?.answer === this.#question;
  }

  /** Asks the other device to scan its disk and report again. The question is sent with this device's next report. */
  ask(): void {
    this.#question++;
    this.folder.context.wake();
  }

  async get(hash: string, part: number, bytesMax: number): Promise<Bytes | undefined> {
    return this.#isClosed ? undefined : this.#deps.get(this.id, hash, part, bytesMax);
  }

  recall(): Promise<void> {
    if (!this.#deps.hasAsked()) return Promise.resolve();
    if (this.#recall === undefined) this.#deps.send({ type: 'recall', folder: this.id });
    this.#recall ??= { ...Promise.withResolvers(), listed: [] };
    return this.#recall.promise;
  }

  close(): void {
    this.trackProgress();
    this.#isClosed = true;
    clearTimeout(this.#retry);
    const { context, devices } = this.folder;
    context.sources.delete(this);
    devices.flush();
    context.wake();
  }

  trackProgress(): void {
    const { progress, folder } = this;
    if (progress === undefined || folder.halt !== undefined) return;
    folder.devices.track(this.device, progress, Math.floor(folder.context.clock.nowMs()));
  }

  /**
   * Answers the other device's `ask` after a full scan: the watcher can miss changes, and the other device may be about to delete
   * its own copies.
   */
  async answer(): Promise<void> {
    const asked = () => this.#deps.progress()?.question ?? this.#answer;
    if (this.#isAnswering) return;
    this.#isAnswering = true;
    while (asked() !== this.#answer && !this.#isClosed) {
      const question = asked();
      await this.folder.scanNow();
      this.#answer = question;
      this.folder.context.wake();
    }
    this.#isAnswering = false;
  }

  /** Called when the other device starts following. That device knows no earlier report, so the report is sent again. */
  reportAgain(): void {
    this.#lastSent = '';
    this.#answer = 0;
    this.folder.context.wake();
  }

  /**
   * [FOLD-13] Sends this device's progress if it has changed. Must be called at the end of a pass, when the whole
   * ledger is durable.
   */
  report(): void {
    if (!this.#deps.hasAsked()) return;
    const { context, scanner, puller, halt, failure, settings, isStarting } = this.folder;
    const { lacked, batches } = context.ledger;
    // A paused folder also counts as not knowing its disk, because the folder does not scan and the disk may have been
    // gone for days.
    const knowsDisk = halt === undefined && !failure && !isStarting && !settings.isRecovering;
    const isWhole = !this.#lacks('lost') && !this.hasRefused;
    const isStopped = halt !== undefined || settings.isEmptied;
    const report = {
      upTo: knowsDisk && isWhole ? this.#listedUpTo : 0,
      newest: batches.newestSeq,
      files: lacked.files + scanner.doubtfulFiles(),
      bytes: lacked.bytes,
      isBehind: isStopped || puller.isBusy || puller.problems.size > 0 ? 1 : 0,
      // An automatically kept copy is reported as on-demand, because a setting can end that copy, so no device may rely
      // on the copy to free its own files.
      isOnDemand: isOnDemand(settings) || settings.isKept ? 1 : 0,
      question: this.#question,
      answer: this.#answer,
    } as const;
    const text = JSON.stringify(report);
    if (text !== this.#lastSent) this.#deps.send({ type: 'progress', folder: this.id, ...report });
    this.#lastSent = text;
  }

  async onIds({ after, ids, times = [], upTo, hasMore }: Frame<'ids'>): Promise<void> {
    // Any other answer belongs to a request from before this device left the folder and joined it again.
    if (this.#awaited !== after) return;
    this.#awaited = undefined;
    this.#isListed = false;
    const isOvertaken = await this.#fetchAll(ids.map((id, at) => this.#listed(id, times[at])));
    this.#awaited = upTo;
    this.#listedUpTo = upTo;
    this.#isListed = hasMore === 0 && !isOvertaken;
    if (this.#isClosed) return;
    this.#deps.send({ type: 'list', folder: this.id, after: upTo, hasMore });
    this.folder.context.wake();
  }

  async onRecalled({ batches, hasMore, sinceMs }: Frame<'recalled'>): Promise<void> {
    const recall = this.#recall;
    if (recall === undefined) return;
    const space = Math.max(0, HISTORY_BATCHES_MAX - recall.listed.length);
    recall.listed.push(...batches.slice(0, space).map((it) => this.#listed(...it)));
    if (hasMore === 1) return;
    this.#recall = undefined;
    const known = await this.folder.context.ledger.batches.replaced();
    const isNew = ({ id, madeMs = Infinity }: Listed) => {
      const batch = known.get(id);
      return batch === undefined || madeMs < batch.madeMs;
    };
    await this.#fetchAll(recall.listed.filter(isNew));
    const { historySinceMs = Infinity } = this.folder.settings;
    if (this.#isTrusted() && !this.#isClosed && sinceMs < historySinceMs) {
      await this.folder.change({ historySinceMs: sinceMs });
    }
    recall.resolve();
  }

  #lacks(is: 'lost' | 'refused'): boolean {
    const { batches } = this.folder.context.ledger;
    return this.#missed.values().some((it) => it.is === is && !batches.has(it.id));
  }

  /**
   * Returns true if the other device's batch times are accepted. Times decide what a restore brings back, so they are
   * accepted only from writers, who could make those changes anyway.
   */
  #isTrusted(): boolean {
    return isWriter(this.#deps.topic, this.folder.settings.definition, this.device);
  }

  #listed(id: Bytes, madeMs: number | undefined, replacedMs?: number): Listed {
    const hasTimes = madeMs !== undefined && this.#isTrusted();
    return { id: toHex(id), ...(hasTimes && { madeMs, replacedMs }) };
  }

  /**
   * Fetches the missing batches. Returns true if the other device has replaced one of the batches with newer batches,
   * which its next listing names.
   */
  async #fetchAll(listed: readonly Listed[]): Promise<boolean> {
    const { ledger, wake } = this.folder.context;
    let isOvertaken = false;
    for (let at = 0; at < listed.length; at += BATCHES_AT_ONCE_MAX) {
      const some = listed.slice(at, at + BATCHES_AT_ONCE_MAX);
      for (const { id, madeMs = Infinity } of some) ledger.batches.date(id, madeMs);
      const lacking = some.filter(({ id }) => !ledger.batches.has(id));
      const entering = await Promise.all(lacking.map((it) => this.#fetch(it)));
      for (const { id } of some) this.#missed.delete(id);
      // The batches enter the index in the order in which they were listed.
      for (const enter of entering) enter?.();
      isOvertaken ||= entering.includes(undefined);
      if (lacking.length > 0) wake();
    }
    if (this.#missed.size > 0 && !this.#isClosed)
      this.#retry ??= setTimeout(() => this.#fetchMissed(), this.#retryMs);
    return isOvertaken;
  }

  /** Fetches one batch. Returns a function that applies the outcome, or undefined if the other device has dropped the batch. */
  async #fetch(listed: Listed): Promise<(() => void) | undefined> {
    const { settings, context } = this.folder;
    const miss = (is: 'lost' | 'refused' | 'void') => () => {
      if (this.#missed.size < MISSED_BATCHES_MAX) this.#missed.set(listed.id, { ...listed, is });
    };
    const bytes = await this.get(listed.id, FOLDER_CHUNK.batch, FOLDER_BATCH_BYTES_MAX);
    if (bytes?.length === 0) return undefined;
    if (bytes === undefined || sha256(bytes) !== listed.id) return miss('lost');
    const changes = await acceptedChanges(this.#deps.topic, settings, this.device, bytes);
    if (changes === 'newer') return this.#deps.onNewer;
    if (changes === undefined) return miss('void');
    if (changes === 'unconfirmed' || context.ledger.index.size >= VERSIONS_MAX)
      return miss('refused');
    const nowMs = Math.floor(context.clock.nowMs());
    const madeMs = Math.min(nowMs, listed.madeMs ?? nowMs);
    const replacedMs = Math.min(nowMs, listed.replacedMs ?? nowMs);
    return () => context.ledger.addBatch(bytes, changes, { madeMs, replacedMs });
  }

  /** Retries with a growing delay, because a refused batch may never be accepted. */
  #fetchMissed(): void {
    this.#retry = undefined;
    this.#retryMs = Math.min(2 * this.#retryMs, RESCAN_MS);
    const { wake, fail } = this.folder.context;
    this.#fetchAll([...this.#missed.values()]).then(() => wake(), fail);
  }
}
