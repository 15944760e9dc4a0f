// Runs one shared folder. It works in turns, one after another: scan, follow the index, store. Only downloads and the
// reading of large files go on beside them.

import { setImmediate } from 'node:timers/promises';
import type { StorePort } from '@rockpool/client-core';
import type { Bytes } from '@rockpool/protocol';
import { encodeFolderChanges, type FolderChange } from '@rockpool/protocol/live';
import { versionFor } from '../folder-index/decide.ts';
import { isWithin } from '../folder-index/paths.ts';
import { Bin } from './bin.ts';
import type { Finding, FolderParts } from './folder-parts.ts';
import { drawWriter, type FolderSettings, saveSettings } from './folder-settings.ts';
import { type Held, inBatches, type Ledger } from './ledger.ts';
import { RESCAN_MS, RETRIED_PATHS, type Timing, UNWATCHED_RESCAN_MS } from './limits.ts';
import { Problem, reasonOf } from './problem.ts';
import { Puller } from './puller.ts';
import { releaseMemoryAtRest } from './release-memory.ts';
import { Scanner } from './scanner.ts';
import type { Tree } from './tree.ts';

/** What a folder needs from its pool. */
export interface FolderPool {
  mayWrite(folder: Folder): boolean;
  /** Returns the signed batch. */
  sign(folder: Folder, changes: Bytes): Promise<Bytes>;
  /** The folder has new batches or files. */
  onStored(folder: Folder): void;
}

export interface FolderHost {
  readonly store: StorePort;
  readonly timing: Timing;
  readonly tree: Tree;
  readonly ledger: Ledger;
}

export class Folder {
  settings: FolderSettings;
  readonly parts: FolderParts;
  readonly scanner: Scanner;
  readonly puller: Puller;
  isMissing = false;
  /** The first scan has not ended, so the index may lack most files of this device. */
  isStarting = true;
  /** Why the last turn ended early, or why the folder has stopped. */
  failure: string | undefined;
  readonly #store: StorePort;
  readonly #stop = new AbortController();
  #pool: FolderPool | undefined;
  #turns: Promise<unknown> = Promise.resolve();
  /** Outlasts the pool, since a turn may be running when that closes. */
  #isWriter = false;
  #turnsOpen = 0;
  #isTurnWaiting = false;
  #alarm: { readonly atMs: number; readonly timer: NodeJS.Timeout } | undefined;
  /** When each of these last happened. */
  readonly #lastMs = { rescan: performance.now(), retry: performance.now(), prune: 0 };

  constructor(settings: FolderSettings, { store, timing, tree, ledger }: FolderHost) {
    this.settings = settings;
    this.#store = store;
    this.parts = {
      ...{ tree, ledger, timing },
      bin: new Bin(tree),
      stop: this.#stop.signal,
      sources: new Set(),
      mayWrite: () => !this.settings.isReadOnly && this.#isWriter,
      record: (findings) => this.#record(findings),
      suspect: (path) => this.scanner.suspect(path),
      wake: (delayMs) => this.#wake(delayMs),
      fail: (error) => this.#fail(error),
    };
    this.scanner = new Scanner(this.parts);
    this.puller = new Puller(this.parts, (path) => {
      return this.settings.wanted.some((top) => isWithin(path, top));
    });
  }

  get hasPool(): boolean {
    return this.#pool !== undefined;
  }

  get isBusy(): boolean {
    return (
      this.#turnsOpen > 0 ||
      this.parts.tree.hasFormerRules ||
      this.scanner.isBusy ||
      this.puller.isBusy
    );
  }

  /** The folder rests while it has no pool. */
  setPool(pool: FolderPool | undefined): void {
    this.#pool = pool;
    if (pool !== undefined) this.#isWriter = pool.mayWrite(this);
    this.#wake();
  }

  /** Runs a job between two turns. */
  inTurn<T>(job: () => Promise<T>): Promise<T> {
    this.#turnsOpen++;
    const result = this.#turns.then(job).finally(() => this.#turnsOpen--);
    this.#turns = result.catch(() => {});
    return result;
  }

  async change(settings: Partial<FolderSettings>): Promise<void> {
    this.settings = { ...this.settings, ...settings };
    await saveSettings(this.#store, this.settings);
    if (settings.wanted !== undefined) this.#touchAll();
    this.#wake();
  }

  /** Goes on after the files or the marker have vanished. */
  resume(how: 'fetch' | 'delete'): Promise<void> {
    const { tree, ledger } = this.parts;
    return this.inTurn(async () => {
      if (how === 'fetch' && !tree.hasMarker()) {
        // Stored before the marker is written: with it, missing files count as deleted.
        for (const path of ledger.below('')) ledger.hold(path, undefined);
        await this.#save();
        // As if it joined again: the old disk must not pass if it comes back, and files that are here replace nothing.
        await this.change({ writer: drawWriter() });
        await tree.writeMarker(this.settings.writer, this.settings.ignoreRules);
      }
      this.#requireMarker();
      await this.#readIgnoreRules();
      this.scanner.suspect('');
      await this.scanner.scan();
      if (how === 'delete') await this.scanner.tellDeletions();
      for (const path of this.scanner.vanished) ledger.hold(path, undefined);
      this.scanner.vanished.clear();
      await this.#save();
      await this.change({ isEmptied: false });
      this.puller.retry();
    });
  }

  /** What is not stored yet is found again at the next start. */
  async close(): Promise<void> {
    this.#stop.abort();
    clearTimeout(this.#alarm?.timer);
    await this.#turns;
    await Promise.all([this.puller.settled(), this.scanner.large.settled()]);
    this.scanner.watcher.close();
  }

  #wake(delayMs = 0): void {
    if (this.#stop.signal.aborted) return;
    if (delayMs > 0) {
      const atMs = performance.now() + delayMs;
      if (this.#alarm !== undefined && this.#alarm.atMs <= atMs) return;
      clearTimeout(this.#alarm?.timer);
      const ring = () => {
        this.#alarm = undefined;
        this.#wake();
      };
      this.#alarm = { atMs, timer: setTimeout(ring, Math.ceil(delayMs)) };
    } else if (!this.#isTurnWaiting) {
      this.#isTurnWaiting = true;
      this.inTurn(() => this.#turn().then(() => this.#endStart())).catch(this.parts.fail);
    }
  }

  /** Each turn asks again for the later turns that it needs, because only the earliest alarm is kept. */
  async #turn(): Promise<void> {
    await setImmediate();
    this.#isTurnWaiting = false;
    const { tree, timing } = this.parts;
    if (this.#pool === undefined || this.#stop.signal.aborted) return;
    const wasMissing = this.isMissing;
    this.isMissing = !tree.hasMarker();
    if (this.isMissing) {
      this.scanner.watcher.close();
      await this.#save();
      return this.#wake(timing.markerMs);
    }
    try {
      if (wasMissing || this.failure !== undefined) this.#lastMs.rescan = -Infinity;
      await this.#readIgnoreRules();
      this.#repeatWhatIsDue();
      await this.#work();
      this.failure = undefined;
      releaseMemoryAtRest();
    } catch (error) {
      this.failure = reasonOf(error);
      this.#wake(timing.markerMs);
    }
  }

  async #readIgnoreRules(): Promise<void> {
    const { tree, timing } = this.parts;
    if (tree.readIgnoreRules(timing.deletionQuietMs)) {
      this.#lastMs.rescan = -Infinity;
      this.#touchAll();
      await this.change({ ignoreRules: tree.ignoreRules });
    }
    if (tree.hasFormerRules) this.#wake(timing.deletionQuietMs);
  }

  #endStart(): void {
    if (!this.isStarting || this.#pool === undefined || this.scanner.large.isBusy) return;
    this.isStarting = false;
    this.#pool.onStored(this);
  }

  #repeatWhatIsDue(): void {
    const { scanner, puller } = this;
    const nowMs = performance.now();
    const rescanMs = scanner.watcher.isComplete ? RESCAN_MS : UNWATCHED_RESCAN_MS;
    if (nowMs - this.#lastMs.rescan >= rescanMs) {
      this.#lastMs.rescan = nowMs;
      scanner.suspect('');
    }
    const problems = scanner.problems.size + puller.problems.size;
    const retryMs = this.parts.timing.retryMs * (1 + problems / RETRIED_PATHS);
    if (nowMs - this.#lastMs.retry >= retryMs) {
      this.#lastMs.retry = nowMs;
      for (const path of scanner.problems.keys()) scanner.suspect(path);
      puller.retry();
    }
    this.#wake(Math.min(this.#lastMs.retry + retryMs - nowMs, this.parts.timing.retryMs));
  }

  async #work(): Promise<void> {
    const { scanner, puller } = this;
    const { bin, timing, stop } = this.parts;
    let hasChanged = await scanner.scan();
    const wasEmptied = this.settings.isEmptied;
    const isEmptied = wasEmptied ? scanner.vanishedFiles() > 0 : scanner.looksEmptied();
    if (isEmptied !== wasEmptied) {
      this.#requireMarker();
      // Stored before it is shown: a pause that the person has seen must outlast a power failure.
      await saveSettings(this.#store, { ...this.settings, isEmptied });
      await this.change({ isEmptied });
    }
    if (!isEmptied) {
      if (scanner.areDeletionsDue()) {
        await scanner.tellDeletions();
        hasChanged = true;
      }
      if ((await puller.pass()) || hasChanged) {
        puller.retry('blocked', 'changing');
        this.#wake();
      }
    }
    await this.#save();
    if (performance.now() - this.#lastMs.prune < timing.retryMs) return;
    this.#lastMs.prune = performance.now();
    await bin.prune(this.settings.binBytes, 2 * timing.retryMs, stop);
  }

  async #record(findings: readonly Finding[]): Promise<void> {
    if (findings.length === 0) return;
    const { ledger, tree, mayWrite } = this.parts;
    const pool = this.#pool;
    if (pool === undefined) throw new Problem('unavailable');
    this.#requireMarker();
    // A first scan can take hours, and a person may add rules meanwhile.
    await this.#readIgnoreRules();
    const shared = findings.filter(({ path, found, disk }) => {
      return !tree.isIgnored(path, (disk ? found : ledger.held(path))?.kind === 'folder');
    });
    const writer = mayWrite() ? this.settings.writer : undefined;
    const changes: FolderChange[] = [];
    const rows = shared.map(({ path, found, disk }): [string, Held | undefined] => {
      const known = ledger.held(path);
      const { vector, is } = versionFor(ledger.index, path, { known, found }, writer);
      if (is === 'new') changes.push({ ...found, path, vector });
      return [
        path,
        disk && { ...found, ...disk, vector, ...(is === 'unshared' && { isUnshared: true }) },
      ];
    });
    const signing = inBatches(changes).map(async (batch) => {
      return [await pool.sign(this, encodeFolderChanges(batch)), batch] as const;
    });
    // The batches and what is known enter the ledger together, so that they are stored together.
    for (const [bytes, batch] of await Promise.all(signing)) ledger.addBatch(bytes, batch);
    for (const [path, held] of rows) ledger.hold(path, held);
    await this.#save();
  }

  /** [FOLD-9] What was seen without the marker says nothing about the folder. */
  #requireMarker(): void {
    if (!this.parts.tree.hasMarker()) throw new Problem('changing');
  }

  async #save(): Promise<void> {
    const { ledger, tree } = this.parts;
    if (await ledger.save(() => tree.sync())) this.#pool?.onStored(this);
  }

  #touchAll(): void {
    const { ledger } = this.parts;
    for (const path of ledger.index.paths()) ledger.touched.add(path);
  }

  #fail(error: unknown): void {
    if (this.#stop.signal.aborted) return;
    this.failure = error instanceof Error ? error.message : String(error);
    void this.close();
  }
}
