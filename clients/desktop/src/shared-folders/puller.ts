// Makes the disk follow the index: starts downloads, and has each path changed when its content is here.

import { rmSync } from 'node:fs';
import type { FolderChange } from '@rockpool/protocol/live';
import { type Plan, planFor } from '../folder-index/decide.ts';
import { DELETED, isSameState } from '../folder-index/folder-index.ts';
import { isWithin } from '../folder-index/paths.ts';
import { type Downloaded, download, unfinishedPathOf } from './download.ts';
import type { FolderParts } from './folder-parts.ts';
import { DOWNLOADS_MAX } from './limits.ts';
import { pace } from './pace.ts';
import { adopt, checked, create, placeFile, remove, rename, setAside } from './placing.ts';
import { type Reason, reasonOf } from './problem.ts';
import { UNFINISHED_PATH } from './tree.ts';

/** Paths with the same content among which the old end of a rename is looked for. */
const TWINS_MAX = 64;

export class Puller {
  readonly problems = new Map<string, Reason>();
  readonly #parts: FolderParts;
  readonly #isWanted: (path: string) => boolean;
  readonly #queued = new Set<string>();
  readonly #running = new Map<string, Promise<void>>();
  readonly #ready = new Map<string, Downloaded>();
  /** Paths whose old content was set aside, and which are wanted for that reason. */
  readonly #replacing = new Set<string>();
  readonly #promised = { bytes: 0 };
  /** Counts the reasons to try again, so that one which comes during a download is not missed. */
  #retries = 0;
  #passing: readonly string[] = [];
  /** What an earlier run has left stays until the next download, which may be for the same file. */
  #hasUnfinished = false;

  constructor(parts: FolderParts, isWanted: (path: string) => boolean) {
    this.#parts = parts;
    this.#isWanted = isWanted;
  }

  get isBusy(): boolean {
    return this.isBusyWith('');
  }

  isBusyWith(top: string): boolean {
    const all = [this.#parts.ledger.touched, this.#passing, this.#queued, this.#running.keys()];
    return all.some((paths) => Iterator.from(paths).some((path) => isWithin(path, top)));
  }

  /** Resolves when no download runs. */
  async settled(): Promise<void> {
    await Promise.all(this.#running.values());
  }

  /** Without reasons, tries everything again. */
  retry(...reasons: readonly Reason[]): void {
    if (reasons.includes('unavailable')) this.#retries++;
    for (const [path, reason] of this.problems) {
      if (reasons.length > 0 && !reasons.includes(reason)) continue;
      this.#parts.ledger.touched.add(path);
      this.#parts.wake();
    }
  }

  /** Nothing for what is ignored, and for files that nobody has asked for. */
  plan(path: string): Plan {
    const { ledger, tree, mayWrite } = this.#parts;
    const held = ledger.held(path);
    const plan = planFor(ledger.index, path, held, mayWrite());
    if (plan.action === 'nothing') return plan;
    const target = 'target' in plan ? plan.target : undefined;
    const isIgnored = tree.isIgnored(path, (target ?? held)?.kind === 'folder');
    const isLeftOut =
      target?.kind === 'file' &&
      !(held || this.#isWanted(path) || this.#replacing.has(path) || this.#oldPathOf(target));
    return isIgnored || isLeftOut ? { action: 'nothing' } : plan;
  }

  /** True if a path has changed. */
  async pass(): Promise<boolean> {
    const { ledger, bin, tree } = this.#parts;
    // Each folder comes before what it contains.
    const paths = [...ledger.touched].sort();
    ledger.touched.clear();
    this.#passing = paths;
    bin.nextVersion();
    const removals: string[] = [];
    for (const path of paths) {
      await this.#attempt(path, (plan) => {
        if (plan.action === 'remove') removals.push(path);
        return 'target' in plan ? this.#put(plan) : undefined;
      });
    }
    // Last, because a rename takes the content from there.
    for (const path of removals.reverse()) {
      await this.#attempt(path, ({ action }) => {
        if (action === 'remove') remove(this.#parts, path);
      });
    }
    this.#passing = [];
    const hasChanged = ledger.touched.size > 0;
    this.#startDownloads();
    if (this.#hasUnfinished && !this.isBusy && this.problems.size === 0) {
      rmSync(tree.at(UNFINISHED_PATH), { recursive: true, force: true });
      this.#ready.clear();
      this.#hasUnfinished = false;
    }
    return hasChanged;
  }

  async #attempt(path: string, act: (plan: Plan) => Promise<void> | void): Promise<void> {
    await pace(this.#parts.stop);
    this.problems.delete(path);
    try {
      await act(this.plan(path));
    } catch (error) {
      this.problems.set(path, reasonOf(error));
    }
  }

  async #put({ action, target }: Extract<Plan, { target: FolderChange }>): Promise<void> {
    const parts = this.#parts;
    const { path } = target;
    if (action === 'adopt') return adopt(parts, target);
    if (this.#running.has(path)) return;
    const ready = this.#ready.get(path);
    const isReady = ready !== undefined && isSameState(ready.target, target);
    const oldPath = isReady ? undefined : this.#oldPathOf(target);
    if (target.kind === 'file' && !isReady && oldPath === undefined) {
      checked(parts, path);
      this.#queued.add(path);
    } else if (action === 'setAside') {
      setAside(parts, path);
      this.#replacing.add(path);
      await parts.record([{ path, found: DELETED }]);
    } else {
      if (isReady) checked(parts, path);
      this.#ready.delete(path);
      if (isReady) placeFile(parts, target, { from: unfinishedPathOf(path), hashes: ready.hashes });
      else if (oldPath !== undefined) rename(parts, oldPath, target);
      else create(parts, target);
      this.#replacing.delete(path);
    }
  }

  /** A path that has the content of the target, and should be removed. */
  #oldPathOf(target: FolderChange): string | undefined {
    const { ledger, mayWrite } = this.#parts;
    if (target.kind !== 'file') return undefined;
    return Iterator.from(ledger.pathsOf(target.data))
      .take(TWINS_MAX)
      .find((path) => {
        const held = ledger.held(path);
        const { action } = planFor(ledger.index, path, held, mayWrite());
        return action === 'remove' && held !== undefined && isSameState(held, target);
      });
  }

  #startDownloads(): void {
    for (const path of this.#queued) {
      if (this.#running.size >= DOWNLOADS_MAX || this.#parts.stop.aborted) return;
      this.#queued.delete(path);
      const plan = this.plan(path);
      const isNeeded = 'target' in plan && plan.action !== 'adopt' && plan.target.kind === 'file';
      if (isNeeded) this.#running.set(path, this.#download(plan.target));
    }
  }

  async #download(target: FolderChange): Promise<void> {
    const { ledger, tree, wake, stop, fail } = this.#parts;
    const [{ path }, retries] = [target, this.#retries];
    this.#ready.delete(path);
    try {
      await pace(stop);
      if (tree.stat(UNFINISHED_PATH) === undefined && tree.hasMarker())
        tree.makeFolders(UNFINISHED_PATH);
      this.#hasUnfinished = true;
      this.#ready.set(path, await download(this.#parts, target, this.#promised));
      ledger.touched.add(path);
    } catch (error) {
      try {
        this.problems.set(path, reasonOf(error));
      } catch {
        fail(error);
      }
      const isOutdated = retries !== this.#retries || ledger.index.target(path) !== target;
      if (isOutdated) ledger.touched.add(path);
    }
    this.#running.delete(path);
    this.#startDownloads();
    wake();
  }
}
