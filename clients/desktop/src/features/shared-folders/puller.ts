// Applies the index to the disk: starts downloads, and changes each path once its content has arrived.

import { rmSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { isWithin } from '@rockpool/client-core/folder-paths';
import { DELETED, isSameState } from '@rockpool/client-core/folders';
import type { FolderChange } from '@rockpool/protocol/live';
import { countedBytes } from './bin.ts';
import { type Downloaded, download, unfinishedPathOf } from './download.ts';
import type { FolderContext } from './folder-context.ts';
import { type Plan, planFor } from './folder-index/decide.ts';
import { isWanted } from './folder-settings.ts';
import { followOthers } from './gitignores.ts';
import { DOWNLOADS_MAX } from './limits.ts';
import { pace } from './pace.ts';
import {
  adopt,
  checkedNotInUse,
  create,
  keepsIgnored,
  placeFile,
  remove,
  rename,
  setAside,
} from './placing.ts';
import { Problem, type Reason, reasonOf } from './problem.ts';
import { UNFINISHED_PATH } from './tree.ts';

/** At most this many paths with the same content are checked to find the former path of a renamed file. */
const TWINS_MAX = 64;

export class Puller {
  readonly problems = new Map<string, Reason>();
  /** Counts the bytes that the running downloads have obtained so far. */
  arrivedBytes = 0;
  readonly #context: FolderContext;
  readonly #queued = new Set<string>();
  readonly #running = new Map<string, Promise<void>>();
  readonly #ready = new Map<string, Downloaded>();
  /**
   * The set has the paths whose old content became a conflict copy. Their new content is fetched even if the path is
   * not wanted.
   */
  readonly #replacing = new Set<string>();
  /** The set has the paths whose deletion the person has allowed, although the bin cannot keep the files. */
  readonly #allowed = new Set<string>();
  readonly #promised = { bytes: 0 };
  /** Counts the calls of `retry('unavailable')`, so that a call during a download is not missed. */
  #retries = 0;
  #passing: readonly string[] = [];
  /**
   * The first download sets this flag. Until then, the unfinished files of an earlier run are kept, because a download
   * may reuse those files.
   */
  #hasUnfinished = false;

  constructor(context: FolderContext) {
    this.#context = context;
  }

  get isBusy(): boolean {
    return this.isBusyWith('');
  }

  isBusyWith(top: string): boolean {
    if (this.#context.ledger.isAllTouched) return true;
    const all = [this.#context.ledger.touched, this.#passing, this.#queued, this.#running.keys()];
    return all.some((paths) => Iterator.from(paths).some((path) => isWithin(path, top)));
  }

  /** Returns true if the path is being retried. */
  isTrying(path: string): boolean {
    const { isAllTouched, touched } = this.#context.ledger;
    return isAllTouched || touched.has(path) || this.#queued.has(path) || this.#running.has(path);
  }

  /** Allows the deletions that are waiting for space in the bin. */
  allowDeletions(): void {
    for (const [path, reason] of this.problems) if (reason === 'binFull') this.#allowed.add(path);
    this.retry('binFull');
  }

  /** Resolves when no download runs. */
  async settled(): Promise<void> {
    await Promise.all(this.#running.values());
  }

  /** Retries the paths that failed for one of the given reasons, or all failed paths if no reason is given. */
  retry(...reasons: readonly Reason[]): void {
    if (reasons.includes('unavailable')) this.#retries++;
    for (const [path, reason] of this.problems) {
      if (reasons.length > 0 && !reasons.includes(reason)) continue;
      this.#context.ledger.touched.add(path);
      this.#context.wake();
    }
  }

  /** The plan is `nothing` for ignored paths, and for files that nobody has asked for. */
  plan(path: string): Plan {
    const { ledger, tree, mayWrite, settings } = this.#context;
    const held = ledger.held(path);
    const plan = planFor(ledger.index, path, held, mayWrite());
    if (plan.action === 'nothing') return plan;
    const target = 'target' in plan ? plan.target : undefined;
    const isIgnored = tree.isIgnored(path, (target ?? held)?.kind === 'folder');
    const isLeftOut =
      target?.kind === 'file' &&
      !(held || isWanted(settings(), path) || this.#replacing.has(path) || this.#oldPathOf(target));
    return isIgnored || isLeftOut ? { action: 'nothing' } : plan;
  }

  /** Applies the index to all touched paths. Returns true if a path has changed. */
  async pass(): Promise<boolean> {
    const { ledger, bin, tree, gitignores } = this.#context;
    // Sorting puts each directory before its contents.
    const paths = ledger.takeTouched().toSorted();
    this.#passing = paths;
    bin.nextVersion();
    const removals: string[] = [];
    for (const path of paths) {
      await this.#attempt(path, (plan) => {
        ledger.excuse(path, !ledger.held(path) && gitignores?.isIgnoredByAll(path) === true);
        if (plan.action === 'remove') removals.push(path);
        return 'target' in plan ? this.#put(plan) : undefined;
      });
    }
    // Removals come last, because a rename takes its content from a path that is to be removed.
    await this.#removeAll(removals.reverse());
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

  /** [FOLD-15] A file is not removed if the bin has no space for it, unless the person has turned the bin off. */
  async #removeAll(paths: readonly string[]): Promise<void> {
    const context = this.#context;
    const { ledger, bin } = context;
    const { binBytes } = context.settings();
    let freeBytes = paths.length === 0 || binBytes === 0 ? Infinity : bin.spaceBytes(binBytes);
    for (const path of paths) {
      await this.#attempt(path, async ({ action }) => {
        const held = ledger.held(path);
        if (action !== 'remove' || held === undefined) return;
        // The directory is retried later, because the removal of each child touches the directory again.
        if (held.kind === 'folder' && this.#hasReasonToStay(path)) return;
        const [, twin] = ledger.pathsOf(held.data);
        const bytes = held.kind === 'file' && twin === undefined ? countedBytes(held) : 0;
        if (bytes > Math.max(0, freeBytes) && !this.#allowed.has(path))
          throw new Problem('binFull');
        await followOthers(context, [path], () => remove(context, path));
        this.#allowed.delete(path);
        freeBytes -= bytes;
      });
    }
  }

  /**
   * Returns true if a deleted directory must stay, because a child has a problem of its own or because the directory
   * has ignored files.
   */
  #hasReasonToStay(folder: string): boolean {
    const below = this.#context.ledger.below(folder);
    return below.some((path) => this.problems.has(path)) || keepsIgnored(this.#context, folder);
  }

  async #attempt(path: string, act: (plan: Plan) => Promise<void> | void): Promise<void> {
    await pace(this.#context.stop);
    this.problems.delete(path);
    try {
      await act(this.plan(path));
    } catch (error) {
      this.problems.set(path, reasonOf(error));
    }
  }

  async #put({ action, target }: Extract<Plan, { target: FolderChange }>): Promise<void> {
    const context = this.#context;
    const { path } = target;
    if (action === 'adopt') return adopt(context, target);
    if (this.#running.has(path)) return;
    const ready = this.#ready.get(path);
    const isReady = ready !== undefined && isSameState(ready.target, target);
    const oldPath = isReady ? undefined : this.#oldPathOf(target);
    if (target.kind === 'file' && !isReady && oldPath === undefined) {
      checkedNotInUse(context, path);
      this.#queued.add(path);
    } else if (action === 'setAside') {
      await followOthers(context, [path], () => setAside(context, path));
      this.#replacing.add(path);
      await context.record([{ path, found: DELETED }]);
    } else {
      if (isReady) checkedNotInUse(context, path);
      this.#ready.delete(path);
      await followOthers(context, [path, oldPath ?? path], () => {
        if (isReady)
          placeFile(context, target, { from: unfinishedPathOf(path), hashes: ready.hashes });
        else if (oldPath !== undefined) rename(context, oldPath, target);
        else create(context, target);
      });
      this.#replacing.delete(path);
    }
  }

  /**
   * Returns a path that has the target's content and is due to be removed, so that the file can be renamed instead of
   * downloaded.
   */
  #oldPathOf(target: FolderChange): string | undefined {
    const { ledger, mayWrite } = this.#context;
    if (target.kind !== 'file') return undefined;
    const twins = Iterator.from(ledger.pathsOf(target.data)).take(TWINS_MAX);
    const gone = [...twins].filter((path) => {
      const held = ledger.held(path);
      const { action } = planFor(ledger.index, path, held, mayWrite());
      return action === 'remove' && held !== undefined && isSameState(held, target);
    });
    return gone.find((path) => ledger.held(path)?.modifiedMs === target.modifiedMs) ?? gone[0];
  }

  #startDownloads(): void {
    for (const path of this.#queued) {
      if (this.#running.size >= DOWNLOADS_MAX || this.#context.stop.aborted) return;
      this.#queued.delete(path);
      const plan = this.plan(path);
      const isNeeded = 'target' in plan && plan.action !== 'adopt' && plan.target.kind === 'file';
      if (isNeeded) this.#running.set(path, this.#download(plan.target));
    }
  }

  async #download(target: FolderChange): Promise<void> {
    const { ledger, tree, wake, stop, fail } = this.#context;
    const [{ path }, retries] = [target, this.#retries];
    this.#ready.delete(path);
    let filled = 0;
    const onFilled = (bytes: number) => {
      filled += bytes;
      this.arrivedBytes += bytes;
    };
    try {
      await pace(stop);
      if (tree.stat(UNFINISHED_PATH) === undefined && tree.hasMarker())
        tree.makeFolders(UNFINISHED_PATH);
      this.#hasUnfinished = true;
      this.#ready.set(path, await download(this.#context, target, this.#promised, onFilled));
      ledger.touched.add(path);
    } catch (error) {
      try {
        this.problems.set(path, reasonOf(error));
      } catch {
        fail(error);
      }
      const isOutdated =
        retries !== this.#retries || !isDeepStrictEqual(ledger.index.target(path), target);
      if (isOutdated) ledger.touched.add(path);
    }
    this.arrivedBytes -= filled;
    this.#running.delete(path);
    this.#startDownloads();
    wake();
  }
}
