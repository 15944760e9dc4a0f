// Runs a folder's periodic maintenance of its bin, its history, and its persistent problems.

import { outranking } from '@rockpool/client-core/folders';
import type { FolderContext } from './folder-context.ts';
import { givingUp, isDeleted } from './folder-index/decide.ts';
import { drawWriter } from './folder-settings.ts';
import { BIN_LOSS_SHOWN_MS, BIN_WATCH_MS, FREE_BYTES_MIN, RESCAN_MS, SPARES } from './limits.ts';
import { pace } from './pace.ts';
import { takeBack } from './placing.ts';
import { type Reason, reasonOf } from './problem.ts';
import type { Puller } from './puller.ts';
import type { Scanner } from './scanner.ts';

export class Upkeep {
  /** The set has the reasons of the problems that have persisted and need the person's attention. */
  lasting: ReadonlySet<Reason> = new Set();
  /** True if another program syncs the directory with the directory of another device. */
  hasOtherTool = false;
  readonly #context: FolderContext;
  readonly #scanner: Scanner;
  readonly #puller: Puller;
  #problems = new Map<string, { readonly reason: Reason; readonly sinceMs: number }>();
  readonly #lastMs = { problems: -Infinity, bin: -Infinity, whole: -Infinity };

  constructor(context: FolderContext, scanner: Scanner, puller: Puller) {
    this.#context = context;
    this.#scanner = scanner;
    this.#puller = puller;
  }

  /** Makes all maintenance jobs due on the next run. */
  hurry(): void {
    Object.assign(this.#lastMs, { problems: -Infinity, bin: -Infinity, whole: -Infinity });
  }

  async run(): Promise<void> {
    const { timing, clock, ledger, wake } = this.#context;
    const problems = this.#scanner.problems.size + this.#puller.problems.size;
    if (problems + this.#problems.size > 0) {
      const isDue = this.#isDue('problems', timing.markerMs);
      if (!isDue || (await this.#checkProblems())) wake(timing.markerMs);
    }
    if (!this.#isDue('bin', timing.retryMs)) return;
    const isWhole = this.#isDue('whole', RESCAN_MS);
    await this.#takeBackChanged(isWhole ? Infinity : BIN_WATCH_MS);
    const { bin, spares, settings } = this.#context;
    const { binBytes } = settings();
    await spares.prune(SPARES.shareOfBin * binBytes);
    // A spare copy will become a previous version, so spare copies may displace only older versions from the bin.
    if (spares.bytes > 0 && bin.bytes + spares.bytes > binBytes)
      await spares.prune(bin.spaceBytes(binBytes, ['last', 'previous']));
    await this.#prune(binBytes - spares.bytes, 2 * timing.retryMs);
    this.hasOtherTool = ledger.generation.hasOtherTool();
    if (isWhole) await ledger.batches.prune(clock.isRight() ? clock.nowMs() : undefined);
  }

  #isDue(job: 'problems' | 'bin' | 'whole', everyMs: number): boolean {
    if (performance.now() - this.#lastMs[job] < everyMs) return false;
    this.#lastMs[job] = performance.now();
    return true;
  }

  /** Returns true if some problem must be checked again soon: a file is in use, or the problem is still new. */
  async #checkProblems(): Promise<boolean> {
    const [before, nowMs] = [this.#problems, performance.now()];
    this.#problems = new Map([...before].filter(([path]) => this.#puller.isTrying(path)));
    for (const [path, reason] of [...this.#puller.problems, ...this.#scanner.problems]) {
      const known = before.get(path);
      this.#problems.set(path, known?.reason === reason ? known : { reason, sinceMs: nowMs });
    }
    const [lasting, orphans] = [new Set<Reason>(), [] as string[]];
    const isRemoved = this.#removedAuthors();
    for (const [path, { reason, sinceMs }] of this.#problems) {
      // The path is scanned again, because no event signals that a program has released its lock.
      if (reason === 'inUse') this.#scanner.suspect(path);
      if (reason === 'changing' || nowMs - sinceMs < this.#context.timing.lastingMs) continue;
      // Missing content counts as a problem only if its author was removed, because a device that is merely offline
      // will deliver the content later.
      if (reason === 'unavailable' && !isRemoved(path)) continue;
      if (reason === 'unavailable' && !this.#puller.isTrying(path)) orphans.push(path);
      lasting.add(reason);
    }
    this.lasting = lasting;
    this.#puller.retry('inUse');
    await this.#fallBack(orphans);
    await this.#makeSpace();
    return this.#problems.values().some(({ reason, sinceMs }) => {
      return reason === 'inUse' || nowMs - sinceMs < this.#context.timing.lastingMs;
    });
  }

  #removedAuthors(): (path: string) => boolean {
    const { ledger, pool } = this.#context;
    const byBatch = new Map<string, boolean>();
    return (path) => {
      const batch = ledger.index.versions(path)[0]?.batch ?? '';
      if (!byBatch.has(batch)) {
        const author = ledger.batches.authorOf(batch);
        byBatch.set(batch, author !== undefined && pool().deps.describe(author).isRemoved);
      }
      return byBatch.get(batch) === true;
    };
  }

  /**
   * [FOLD-14] Makes the local version of each path current again. If a device has the newer version after all, the newer version
   * becomes a conflict copy.
   */
  async #fallBack(paths: readonly string[]): Promise<void> {
    const { ledger, mayWrite, publish } = this.#context;
    const changes = paths.flatMap((path) => {
      const [held, target] = [ledger.held(path), ledger.index.target(path)];
      if (!mayWrite() || held?.kind !== 'file' || target === undefined) return [];
      if (isDeleted(ledger.index, path, held)) return givingUp(path, target.vector, drawWriter());
      return { ...held, path, vector: outranking(held.vector, target.vector, drawWriter()) };
    });
    if (changes.length === 0) return;
    await publish(changes);
    this.#context.wake();
  }

  /**
   * On a full disk, deletes spare copies and then files from the bin, if that frees enough space for the smallest
   * waiting file.
   */
  async #makeSpace(): Promise<void> {
    const { ledger, tree, bin, spares } = this.#context;
    let smallest = Infinity;
    for (const [path, reason] of this.#puller.problems) {
      if (reason === 'diskFull')
        smallest = Math.min(smallest, ledger.index.target(path)?.size ?? 0);
    }
    if (smallest === Infinity) return;
    const neededBytes = smallest + FREE_BYTES_MIN - tree.freeBytes();
    const keptBytes = bin.bytes + spares.bytes - neededBytes;
    if (keptBytes < 0) return;
    await spares.prune(keptBytes - bin.bytes);
    if (keptBytes < bin.bytes) await this.#prune(keptBytes, 0);
    this.#puller.retry('diskFull');
  }

  async #takeBackChanged(ageMs: number): Promise<void> {
    const { bin, stop } = this.#context;
    for (const file of bin.youngerThan(ageMs)) {
      await pace(stop);
      try {
        if (bin.hasChanged(file)) takeBack(this.#context, file);
      } catch (error) {
        this.#scanner.problems.set(file.path, reasonOf(error));
      }
    }
  }

  async #prune(limitBytes: number, keptMs: number): Promise<void> {
    const { bin, stop, clock, settings, change } = this.#context;
    const early = await bin.prune(limitBytes, keptMs, stop);
    const [{ binLoss, binBytes }, atMs] = [settings(), Math.floor(clock.nowMs())];
    const before = binLoss && atMs - binLoss.atMs < BIN_LOSS_SHOWN_MS ? binLoss : undefined;
    if (early.length === 0 || binBytes === 0) {
      if (before !== binLoss) await change({ binLoss: undefined });
      return;
    }
    const files = (before?.files ?? 0) + early.filter((worth) => worth !== 'surplus').length;
    await change({ binLoss: { atMs, files, versions: (before?.versions ?? 0) + early.length } });
  }
}
