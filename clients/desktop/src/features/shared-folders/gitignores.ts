// Tracks the `.gitignore` files of a running folder. Those files are synced, so any writer can change the rules, but a
// writer must not be able to obtain private files that way.

import { closeSync, existsSync, readFileSync } from 'node:fs';
import { ancestorsOf, childOf, parentOf } from '@rockpool/client-core/folder-paths';
import { GITIGNORE, GitRules, isGitignore, patternsIn } from './folder-index/git-rules.ts';
import type { FolderSettings } from './folder-settings.ts';
import type { Ledger } from './ledger.ts';
import { HELD_RULE_SETS_MAX, IGNORE_FILE_BYTES_MAX, type Timing } from './limits.ts';
import { Problem, type Reason, reasonOf } from './problem.ts';
import { stampOf, type Tree } from './tree.ts';

interface Deps {
  readonly tree: Tree;
  readonly ledger: Ledger;
  readonly timing: Timing;
  settings(): FolderSettings;
  change(settings: Partial<FolderSettings>): Promise<void>;
  mayWrite(): boolean;
  wake(delayMs: number): void;
}

export class Gitignores {
  readonly #deps: Deps;
  /** These are the rules that are currently on the disk. */
  #current = new GitRules();
  /** [FOLD-30] These rules are from before other devices changed the `.gitignore` files, and still apply. */
  #held: readonly GitRules[];
  /**
   * Replaced rules still apply for a moment, because an editor or git may have removed a `.gitignore` file only to
   * write the file again.
   */
  #recent: readonly { readonly rules: GitRules; readonly atMs: number }[] = [];
  /** `#stamps`, `#unreadable` and `#awaited` are keyed by directory. */
  readonly #stamps = new Map<string, string>();
  readonly #unreadable = new Map<string, Reason>();
  #awaited: ReadonlySet<string> = new Set();
  readonly #withheld = new Set<string>();
  #hasChanged = false;
  /** Lists the `.gitignore` files whose loosened rules the person has not confirmed. */
  loosened: readonly string[] = [];

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#held = (deps.settings().heldRules ?? []).map((it) => new GitRules(new Map(it)));
  }

  get isBusy(): boolean {
    return this.#hasChanged || this.#recent.length > 0;
  }

  ignores(path: string, isFolder: boolean): boolean {
    const says = (rules: GitRules) => rules.ignores(path, isFolder);
    return (
      says(this.#current) ||
      this.#held.some(says) ||
      this.#recent.some(({ rules }) => says(rules)) ||
      this.#lacksRules(path, isFolder)
    );
  }

  /** Returns true if every computer with the same index excludes the file. */
  isIgnoredByAll(path: string): boolean {
    return this.#awaited.size === 0 && this.#current.ignores(path, false);
  }

  /**
   * [FOLD-29] Returns true if a new path on this disk must wait, because a `.gitignore` file above the path has not
   * arrived or cannot be read.
   */
  #lacksRules(path: string, isFolder: boolean): boolean {
    if (this.#awaited.size + this.#unreadable.size === 0 || isGitignore(path)) return false;
    const { ledger, tree } = this.#deps;
    if (ledger.held(path) || (isFolder && ledger.index.target(path)?.kind === 'folder'))
      return false;
    const isLacking = (it: string) => this.#awaited.has(it) || this.#unreadable.has(it);
    if (![...ancestorsOf(path), ''].some(isLacking)) return false;
    try {
      return tree.stat(path) !== undefined;
    } catch (error) {
      reasonOf(error);
      return true;
    }
  }

  /** Reads the directory's `.gitignore` file if the file has changed. */
  read(directory: string): void {
    const { tree } = this.#deps;
    const path = childOf(directory, GITIGNORE);
    const wasUnreadable = this.#unreadable.delete(directory);
    try {
      const stat = tree.stat(path);
      // A symbolic link is not followed, because git does not follow a linked `.gitignore` either.
      const stamp = stat?.isFile() && tree.isFolder(directory) ? stampOf(stat) : undefined;
      if (stamp === undefined) this.#set(directory, undefined);
      else if (stamp !== this.#stamps.get(directory)) {
        if ((stat?.size ?? 0) > IGNORE_FILE_BYTES_MAX) throw new Problem('unsupported');
        const file = tree.open(path, stamp);
        try {
          this.#set(directory, patternsIn(readFileSync(file)));
        } finally {
          closeSync(file);
        }
        this.#stamps.set(directory, stamp);
      }
    } catch (error) {
      const reason = reasonOf(error);
      if (reason === 'ENOTDIR') this.#set(directory, undefined);
      else this.#unreadable.set(directory, reason);
    }
    if (wasUnreadable !== this.#unreadable.has(directory)) this.#hasChanged = true;
  }

  #set(directory: string, patterns: readonly string[] | undefined): void {
    this.#stamps.delete(directory);
    const rules = this.#current;
    const before = rules.patterns.get(directory);
    if (before?.join('\n') === patterns?.join('\n')) return;
    this.#current = rules.with(directory, patterns);
    this.#hasChanged = true;
    if (before !== undefined && rules.loosenedIn(this.#current).length > 0)
      this.#recent = [...this.#recent, { rules, atMs: performance.now() }];
  }

  /**
   * Reads the known `.gitignore` files and those above `paths`. Returns true if the set of ignored paths may have
   * changed since the last call.
   */
  update(isComing: (path: string) => boolean, paths: readonly string[] = []): boolean {
    const { ledger, timing, wake } = this.#deps;
    const known = [...this.#current.patterns.keys(), ...this.#unreadable.keys()];
    for (const directory of new Set(['', ...known, ...paths.flatMap(ancestorsOf)]))
      this.read(directory);
    const awaited = new Set([...ledger.gitignores()].filter(isComing).map(parentOf));
    const nowMs = performance.now();
    const recent = this.#recent.filter(({ atMs }) => nowMs - atMs < timing.deletionQuietMs);
    const hasChanged =
      this.#hasChanged ||
      recent.length < this.#recent.length ||
      awaited.symmetricDifference(this.#awaited).size > 0;
    [this.#awaited, this.#recent, this.#hasChanged] = [awaited, recent, false];
    if (recent.length > 0) wake(timing.deletionQuietMs);
    return hasChanged;
  }

  /** Called by a scan for each path that the scan compares. Throws for a `.gitignore` file that cannot be read. */
  onCompared(path: string, isFolder: boolean): void {
    const isWithheld =
      this.#held.some((it) => it.ignores(path, isFolder)) && !this.#current.ignores(path, isFolder);
    if (isWithheld) this.#withheld.add(path);
    else this.#withheld.delete(path);
    const reason = isGitignore(path) ? this.#unreadable.get(parentOf(path)) : undefined;
    if (reason !== undefined) throw new Problem(reason);
  }

  /** Returns the paths that would be shared if the person confirmed the loosened rules. */
  get withheld(): readonly string[] {
    const { tree } = this.#deps;
    return [...this.#withheld].filter((it) => existsSync(tree.at(it))).sort();
  }

  /**
   * [FOLD-30] Applies a change that another device has caused. The rules from before the change are stored first, so
   * that they survive a crash.
   */
  async follow(paths: readonly string[], change: () => Promise<void> | void): Promise<void> {
    const directories = paths.filter(isGitignore).map(parentOf);
    const { isReadOnly, definition } = this.#deps.settings();
    const isReader = isReadOnly || (definition.writers !== undefined && !this.#deps.mayWrite());
    for (const it of directories) this.read(it);
    if (!isReader) {
      const needed = this.#held.filter((it) => it.loosenedIn(this.#current).length > 0);
      await this.#hold([...needed, this.#current].slice(0, HELD_RULE_SETS_MAX));
    }
    try {
      await change();
    } finally {
      for (const it of directories) this.read(it);
    }
  }

  /**
   * Drops the retained earlier rules that exclude nothing beyond the current rules. Must be called after a scan,
   * because the scan finds all `.gitignore` files.
   */
  async release(): Promise<void> {
    const { ledger } = this.#deps;
    // A directory with ignored files is never removed, so a directory that no longer exists has nothing to protect.
    const exists = (it: string) => it === '' || !!ledger.held(it) || this.ignores(it, true);
    const loosened = this.#held.map((it) => it.loosenedIn(this.#current).filter(exists));
    const needed = this.#held.filter((_, at) => loosened[at]?.length);
    if (needed.length < this.#held.length) await this.#hold(needed);
    const settled = [...new Set(loosened.flat())].filter((it) => !this.#awaited.has(it));
    this.loosened = settled.map((it) => childOf(it, GITIGNORE)).sort();
  }

  /** Accepts the rules that are on the disk, after the person has confirmed them. */
  async confirm(): Promise<void> {
    await this.#hold([]);
    [this.loosened, this.#hasChanged] = [[], true];
  }

  async #hold(held: readonly GitRules[]): Promise<void> {
    await this.#deps.change({ heldRules: held.map((it) => [...it.patterns]) });
    this.#held = held;
    if (held.length === 0) this.#withheld.clear();
  }
}

/** Applies another device's change to these paths. If a path is a `.gitignore` file, the earlier rules are retained first. */
export function followOthers(
  { gitignores }: { readonly gitignores?: Gitignores },
  paths: readonly string[],
  change: () => Promise<void> | void,
): Promise<void> | void {
  return gitignores && paths.some(isGitignore) ? gitignores.follow(paths, change) : change();
}
