// Runs one shared folder. The work runs in passes, one at a time: each pass scans the disk, applies the index to the
// disk, and saves. Only downloads and the reading of large files run concurrently with the passes.

import { setImmediate } from 'node:timers/promises';
import { SerialQueue } from '@rockpool/async/serial-queue';
import type { StorePort } from '@rockpool/client-core';
import { releaseMemoryWhenIdle } from '../../platform/release-memory.ts';
import { Bin } from './bin.ts';
import { DeviceRecords } from './device-records.ts';
import type { Finding, FolderContext, FolderPool } from './folder-context.ts';
import { type FolderSettings, saveSettings } from './folder-settings.ts';
import { followFreed } from './free.ts';
import { Generation } from './generation.ts';
import { Gitignores } from './gitignores.ts';
import { Ledger } from './ledger.ts';
import {
  RESCAN_MS,
  RETRIED_PATHS,
  SERVER_TIME_LAG_MAX_MS,
  type Timing,
  UNWATCHED_RESCAN_MS,
} from './limits.ts';
import { Problem, reasonOf } from './problem.ts';
import { Puller } from './puller.ts';
import { publish, record } from './recording.ts';
import { findHalt, type Halt, learnFormerVersions, startOver, undoLosses } from './recovery.ts';
import { Rows } from './rows.ts';
import { Scanner } from './scanner.ts';
import { Spares } from './spares.ts';
import type { Tree } from './tree.ts';
import { Upkeep } from './upkeep.ts';

export interface FolderDeps {
  readonly store: StorePort;
  readonly timing: Timing;
  readonly tree: Tree;
}

/**
 * The estimate of the servers' time lags by the transit time of their hello. If that lag explains the difference, the
 * local clock is used. Otherwise a change could be dated before a timestamp that a program took just before making the
 * change, and a restore to that timestamp would keep the change.
 */
function exactMs(serverMs: number, localMs: number): number {
  return localMs - serverMs <= SERVER_TIME_LAG_MAX_MS ? Math.max(serverMs, localMs) : serverMs;
}

export class Folder {
  settings: FolderSettings;
  readonly context: FolderContext;
  readonly scanner: Scanner;
  readonly puller: Puller;
  readonly upkeep: Upkeep;
  readonly devices: DeviceRecords;
  halt: Halt | undefined;
  /** True until the first scan has ended. Until then, the index may lack most files of this device. */
  isStarting = true;
  /** True while the options of `share`, such as the backup, are still being recorded. */
  isBeingShared = false;
  /** Says why the last pass ended early, or why the folder has stopped. */
  failure: string | undefined;
  readonly #store: StorePort;
  readonly #stop = new AbortController();
  #pool: FolderPool | undefined;
  readonly #queue = new SerialQueue();
  /** The flag keeps its value after the pool has closed, because a pass may still be running then. */
  #isWriter = false;
  /**
   * The function stays set after the pool has closed, because the progress of other devices is recorded, with a time,
   * when their connections close.
   */
  #serverMs = () => Date.now();
  #turnsOpen = 0;
  #isTurnWaiting = false;
  #alarm: { readonly atMs: number; readonly timer: NodeJS.Timeout } | undefined;
  /** Records the times of the last full scan and the last retry. */
  readonly #lastMs = { rescan: performance.now(), retry: performance.now() };

  private constructor(
    settings: FolderSettings,
    { store, timing, tree }: FolderDeps,
    ledger: Ledger,
  ) {
    this.settings = settings;
    this.#store = store;
    const clock = {
      nowMs: () => exactMs(this.#serverMs(), Date.now()),
      isRight: () => this.#pool?.deps.isClockRight() ?? false,
    };
    const [bin, stop] = [new Bin(tree, ledger, clock), this.#stop.signal];
    this.context = {
      ...{ tree, ledger, timing, clock, bin, stop },
      spares: new Spares({ tree, ledger, bin, stop, binBytes: () => this.settings.binBytes }),
      sources: new Set(),
      bundles: new Set(),
      settings: () => this.settings,
      change: (changed) => this.change(changed),
      pool: () => this.#requirePool(),
      mayWrite: () => !this.settings.isReadOnly && this.#isWriter,
      requireDirectory: () => this.#requireDirectory(),
      record: (findings) => this.#record(findings),
      publish: (changes, alongside) => publish(this.context, changes, alongside),
      save: () => this.#save(),
      suspect: (path) => this.scanner.suspect(path),
      wake: (delayMs) => this.#wake(delayMs),
      fail: (error) => this.#fail(error),
    };
    if (settings.definition.gitignore) {
      const gitignores = new Gitignores(this.context);
      this.context.gitignores = gitignores;
      tree.alsoIgnores = (path, isFolder) => gitignores.ignores(path, isFolder);
    }
    this.scanner = new Scanner(this.context);
    this.puller = new Puller(this.context);
    this.upkeep = new Upkeep(this.context, this.scanner, this.puller);
    this.devices = new DeviceRecords(ledger);
  }

  static async open(settings: FolderSettings, deps: FolderDeps): Promise<Folder> {
    deps.tree.ignoresLitter = settings.ignoresLitter === true;
    const rows = new Rows(deps.store, settings.id);
    const generation = await Generation.load(deps.tree, rows, settings.writer);
    const folder = new Folder(settings, deps, await Ledger.load(rows, generation, Date.now()));
    await folder.devices.load();
    return folder;
  }

  get hasPool(): boolean {
    return this.#pool !== undefined;
  }

  get isBusy(): boolean {
    return (
      this.#turnsOpen > 0 ||
      this.context.tree.hasFormerRules ||
      this.context.gitignores?.isBusy === true ||
      this.scanner.isBusy ||
      this.puller.isBusy
    );
  }

  /** The folder runs no passes while it has no pool. */
  setPool(pool: FolderPool | undefined): void {
    this.#pool = pool;
    if (pool !== undefined) {
      this.#isWriter = pool.mayWrite(this);
      this.#serverMs = pool.deps.serverMs;
    }
    this.#wake();
  }

  /** Queues a job, which then runs between two passes. */
  enqueue<T>(job: () => Promise<T>): Promise<T> {
    this.#turnsOpen++;
    return this.#queue.run(job).finally(() => this.#turnsOpen--);
  }

  async change(settings: Partial<FolderSettings>): Promise<void> {
    this.settings = { ...this.settings, ...settings };
    await saveSettings(this.#store, this.settings);
    if (settings.wanted !== undefined) this.context.ledger.touchAll();
    if (settings.binBytes !== undefined) this.puller.retry('binFull');
    this.#wake();
  }

  /** Resolves when a pass has compared all files. Some changed files may still have to be read. */
  scanNow(): Promise<void> {
    return this.enqueue(() => {
      this.#lastMs.rescan = -Infinity;
      this.upkeep.hurry();
      this.puller.retry();
      return this.#turn();
    });
  }

  /** Ends a pause. `fetch` brings back the files that the disk has lost. `delete` accepts the disk as it is, for all devices. */
  resume(how: 'fetch' | 'delete'): Promise<void> {
    const { context, scanner } = this;
    return this.enqueue(async () => {
      await this.change({ isPaused: false });
      const halt = await findHalt(context);
      if (halt !== undefined && how === 'fetch') await startOver(context);
      else if (halt === 'setBack') context.ledger.generation.beginAnew();
      this.#requireDirectory();
      this.halt = undefined;
      await this.#readIgnoreRules();
      scanner.suspect('');
      await this.#scan();
      await scanner.readUnread();
      if (how === 'fetch') await undoLosses(context, scanner);
      else await scanner.tellAllLosses();
      if (how === 'delete') this.puller.allowDeletions();
      scanner.losses.clear();
      await this.#save();
      await this.change({ isEmptied: false });
      this.puller.retry();
    });
  }

  /** Stops the folder without saving, because the next start finds the unsaved changes again. */
  async close(): Promise<void> {
    this.#stop.abort();
    clearTimeout(this.#alarm?.timer);
    await this.#queue.settled();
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
      const turn = async () => {
        await setImmediate();
        this.#isTurnWaiting = false;
        await this.#turn();
      };
      this.enqueue(turn).catch(this.context.fail);
    }
  }

  /** Runs one pass. Each pass must schedule again all later passes that it needs, because only the earliest timer is kept. */
  async #turn(): Promise<void> {
    if (this.#pool === undefined || this.#stop.signal.aborted) return;
    try {
      const mayHaveMissed = this.halt !== undefined || this.failure !== undefined;
      if (mayHaveMissed) this.#lastMs.rescan = -Infinity;
      this.halt = await findHalt(this.context);
      await (this.halt === undefined ? this.#work() : this.#idleWhileHalted());
      this.failure = undefined;
      if (this.halt !== undefined || !this.puller.isBusy) this.context.ledger.dropCaches();
      releaseMemoryWhenIdle();
    } catch (error) {
      this.failure = reasonOf(error);
      this.#wake(this.context.timing.markerMs);
    }
    if (this.isStarting && !this.scanner.large.isBusy) {
      this.isStarting = false;
      this.#pool?.onStored(this);
    }
    this.#pool?.onTurnEnded(this);
  }

  async #idleWhileHalted(): Promise<void> {
    this.scanner.watcher.close();
    await this.#save();
    if (this.halt !== 'paused') this.#wake(this.context.timing.markerMs);
  }

  async #work(): Promise<void> {
    const { scanner, puller } = this;
    const { bin, stop, clock } = this.context;
    if (this.settings.historySinceMs === undefined) {
      await this.change({ historySinceMs: Math.floor(clock.nowMs()) });
    }
    await this.#readIgnoreRules();
    await bin.load(stop);
    this.#repeatWhatIsDue();
    const hasFound = await this.#scan();
    const wasEmptied = this.settings.isEmptied;
    const losses = wasEmptied ? undefined : await scanner.tellLosses();
    const isEmptied = wasEmptied ? scanner.hasLostFiles() : losses === 'tooMany';
    if (isEmptied !== wasEmptied) {
      this.#requireDirectory();
      // The pause is stored before it is shown, so that a pause that the person has seen survives a power failure.
      await saveSettings(this.#store, { ...this.settings, isEmptied });
      await this.change({ isEmptied });
    }
    if (!isEmptied) {
      await followFreed(this.context);
      if ((await puller.pass()) || hasFound || losses === 'told') {
        puller.retry('blocked', 'changing');
        this.#wake();
      }
      await this.upkeep.run();
    }
    this.#readGitignores();
    await this.context.gitignores?.release();
    await this.#save();
  }

  async #scan(): Promise<boolean> {
    if (!this.settings.isRecovering) return this.scanner.scan();
    await learnFormerVersions(this.context);
    this.#readGitignores();
    this.scanner.losses.clear();
    this.scanner.suspect('');
    await this.scanner.scan();
    this.#requireDirectory();
    await this.#save();
    await this.change({ isRecovering: false });
    return true;
  }

  #readGitignores(paths?: readonly string[]): void {
    const isComing = (path: string) => {
      const plan = this.puller.plan(path);
      return 'target' in plan && plan.action !== 'adopt' && plan.target.kind === 'file';
    };
    if (!this.context.gitignores?.update(isComing, paths)) return;
    this.scanner.suspect('');
    this.context.ledger.touchAll();
  }

  async #readIgnoreRules(paths?: readonly string[]): Promise<void> {
    const { tree, timing } = this.context;
    if (tree.readIgnoreRules(timing.deletionQuietMs)) {
      this.scanner.suspect('');
      this.context.ledger.touchAll();
      await this.change({ ignoreRules: tree.ignoreRules });
    }
    if (tree.hasFormerRules) this.#wake(timing.deletionQuietMs);
    this.#readGitignores(paths);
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
    const retryMs = this.context.timing.retryMs * (1 + problems / RETRIED_PATHS);
    if (nowMs - this.#lastMs.retry >= retryMs) {
      this.#lastMs.retry = nowMs;
      for (const path of scanner.problems.keys()) scanner.suspect(path);
      puller.retry();
    }
    this.#wake(Math.min(this.#lastMs.retry + retryMs - nowMs, this.context.timing.retryMs));
  }

  async #record(findings: readonly Finding[]): Promise<void> {
    if (findings.length === 0) return;
    this.#requirePool();
    this.#requireDirectory();
    // A first scan can take hours, and a person may add rules or pause the folder meanwhile.
    await this.#readIgnoreRules(findings.map(({ path }) => path));
    if (this.settings.isPaused) throw new Problem('changing');
    await record(this.context, findings);
  }

  #requirePool(): FolderPool {
    if (this.#pool === undefined) throw new Problem('unavailable');
    return this.#pool;
  }

  #requireDirectory(): void {
    const { tree, ledger } = this.context;
    if (!tree.hasMarker() || ledger.generation.continuity() !== 'unbroken') {
      throw new Problem('changing');
    }
  }

  async #save(): Promise<void> {
    const { ledger, tree } = this.context;
    if (tree.hasMarker()) ledger.generation.advance();
    if (await ledger.save(() => tree.sync())) this.#pool?.onStored(this);
  }

  #fail(error: unknown): void {
    if (this.#stop.signal.aborted) return;
    this.failure = error instanceof Error ? error.message : String(error);
    void this.close();
    this.#pool?.onTurnEnded(this);
  }
}
