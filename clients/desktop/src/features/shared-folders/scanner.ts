// Turns changes on the disk into changes of the index.

import { setTimeout as sleep } from 'node:timers/promises';
import { parentOf } from '@rockpool/client-core/folder-paths';
import { DELETED, isSameContent } from '@rockpool/client-core/folders';
import { FOLDER_BATCH_CHANGES_MAX, FOLDER_OWN_NAME } from '@rockpool/protocol/live';
import { FileReader } from './file-reader.ts';
import type { Finding, FolderContext } from './folder-context.ts';
import type { LargeFiles } from './large-files.ts';
import { EMPTIED_FILES_MIN, UNPUBLISHED_BYTES_MAX } from './limits.ts';
import { Losses } from './losses.ts';
import { type Reason, reasonOf } from './problem.ts';
import { followRenames } from './recording.ts';
import { Walk } from './walk.ts';
import { Watcher } from './watcher.ts';

export class Scanner {
  readonly watcher: Watcher;
  readonly large: LargeFiles;
  readonly losses: Losses;
  readonly problems = new Map<string, Reason>();
  readonly #context: FolderContext;
  readonly #reader: FileReader;
  readonly #suspects = new Set<string>(['']);
  #walkedMs = 0;

  constructor(context: FolderContext) {
    this.#context = context;
    this.#reader = new FileReader(context);
    this.large = this.#reader.large;
    this.losses = new Losses(context);
    this.watcher = new Watcher(context.tree, (path) => this.suspect(path));
  }

  get isBusy(): boolean {
    const paths = this.#suspects.size + this.#reader.deferred.size + this.losses.size;
    return this.large.isBusy || paths > 0;
  }

  suspect(path: string): void {
    // Changes inside `.rockpool` are not scanned, because each save renames the marker file there.
    if (parentOf(path) !== FOLDER_OWN_NAME) this.#suspects.add(path);
    this.#context.wake(this.#context.timing.gatherMs);
  }

  /**
   * Records and sends all changes except deletions and overwrites, which `losses` delays. Returns true if something has
   * changed.
   */
  async scan(): Promise<boolean> {
    const { ledger, tree } = this.#context;
    for (const path of this.#reader.takeDue()) this.#suspects.add(path);
    const isWhole = this.#suspects.has('');
    const walk = await this.#walk();
    if (walk !== undefined) await this.#recordFindings(this.#readAll(walk.changed.keys()));
    this.#reader.wakeForDeferred();
    if (isWhole && !this.#suspects.has('')) {
      const unread = new Set(this.#reader.unread());
      ledger.former.keepOnly(
        (path, isFolder) => unread.has(path) || tree.isIgnored(path, isFolder),
      );
    }
    return walk?.changed.keys().some((path) => !this.large.has(path)) ?? false;
  }

  /**
   * Makes one attempt to read the known files that a scan has deferred, because the person's decision about the losses
   * covers those files too.
   */
  async readUnread(): Promise<void> {
    if (this.#unreadKnownFiles() === 0) return;
    const { timing, stop } = this.#context;
    await sleep(timing.settleMs, undefined, { signal: stop });
    this.#reader.endRests();
    await this.scan();
    const isKnown = ([path]: readonly [string, unknown]) => this.#context.ledger.held(path);
    if (this.large.pending().some(isKnown)) await this.large.settled();
    await this.scan();
  }

  /** Counts the files that the ledger lists as on disk, but that are gone, overwritten, changed and unread, or not readable. */
  doubtfulFiles(): number {
    const { ledger } = this.#context;
    const hidden = [...this.problems.keys()].flatMap((path) => [path, ...ledger.below(path)]);
    const paths = new Set([...hidden, ...this.losses.files(), ...this.#reader.unread()]);
    return [...paths].filter((path) => {
      const [held, target] = [ledger.held(path), ledger.index.target(path) ?? DELETED];
      return held?.kind === 'file' && isSameContent(held, target);
    }).length;
  }

  /** Returns true if a known file is, or may be, gone or overwritten. */
  hasLostFiles(): boolean {
    return this.losses.files().length + this.#unreadKnownFiles() > 0;
  }

  /** Sends the losses to the other devices once no more losses follow. `tooMany` means that the person must decide. */
  async tellLosses(): Promise<'told' | 'waiting' | 'tooMany'> {
    const { losses } = this;
    if (losses.size === 0) return 'waiting';
    if (this.#looksEmptied()) return 'tooMany';
    const unread = this.#unreadKnownFiles();
    if (!this.#areLossesDue()) {
      if (losses.overwritten.size === 0 || !losses.areFew(unread)) return 'waiting';
      await this.#recordFindings(losses.takeOverwritten());
      return 'told';
    }
    if (losses.areMany()) return 'tooMany';
    // No timer is needed here, because each finished read schedules the next pass.
    if (unread > 0 && losses.areMany(unread)) return 'waiting';
    await this.tellAllLosses();
    return 'told';
  }

  async tellAllLosses(): Promise<void> {
    await this.#recordFindings(this.losses.takeOverwritten());
    await this.#context.record(
      this.losses.takeVanished().map((path) => ({ path, found: DELETED })),
    );
  }

  #unreadKnownFiles(): number {
    return this.#reader.unread().filter((it) => this.#context.ledger.held(it)?.kind === 'file')
      .length;
  }

  /** Returns true if the folder looks as it would after `rm -r *`. */
  #looksEmptied(): boolean {
    const { ledger, tree } = this.#context;
    const { vanished } = this.losses;
    if (vanished.size < EMPTIED_FILES_MIN || this.losses.files().length < EMPTIED_FILES_MIN)
      return false;
    const visible = [
      ...ledger.childrenOf(''),
      ...this.#reader.unread().filter((it) => parentOf(it) === '' && tree.stat(it) !== undefined),
    ].filter((path) => !path.startsWith('.'));
    return visible.length > 0 && visible.every((path) => vanished.has(path));
  }

  /** Returns true if the losses can be sent. If it is too early, a later pass is scheduled. */
  #areLossesDue(): boolean {
    if (this.#mayBeRenaming()) return false;
    const { deletionQuietMs } = this.#context.timing;
    // While many files were being read, the folder may have been emptied, or a file may have come back. The next pass
    // checks that.
    if (this.#suspects.size > 0 && performance.now() - this.#walkedMs > deletionQuietMs)
      return false;
    const waitMs = this.losses.waitMs();
    if (waitMs > 0) this.#context.wake(waitMs);
    return waitMs <= 0;
  }

  /**
   * Returns true if an unread large file may be a vanished file under a new name. The result of reading the file
   * schedules the next pass.
   */
  #mayBeRenaming(): boolean {
    const sizes = new Set(this.large.pending().map(([, { size }]) => size));
    const { vanished } = this.losses;
    return vanished.values().some((it) => sizes.has(this.#context.ledger.held(it)?.size ?? -1));
  }

  async #walk(): Promise<Walk | undefined> {
    if (this.#suspects.size === 0) return undefined;
    const { ledger, settings } = this.#context;
    const { vanished, overwritten } = this.losses;
    const paths = [...this.#suspects];
    if (this.#suspects.has('')) {
      this.watcher.isComplete = true;
      this.watcher.add(FOLDER_OWN_NAME);
      this.problems.clear();
    }
    this.#suspects.clear();
    for (const path of paths) this.problems.delete(path);
    const walk = new Walk(this.#context, this.watcher, vanished);
    await walk.run(paths);
    this.#walkedMs = performance.now();
    for (const path of vanished) {
      const isBack = walk.visited.has(path) && !walk.absent.has(path);
      if (isBack || !ledger.held(path)) vanished.delete(path);
    }
    for (const [path, { disk }] of overwritten) {
      const hasChanged = walk.visited.has(path) && walk.changed.get(path) !== disk?.stamp;
      const isOutdated = hasChanged || walk.absent.has(path) || !ledger.held(path);
      if (isOutdated) overwritten.delete(path);
    }
    for (const path of walk.absent) {
      if (settings().isRecovering) ledger.forget(path);
      else this.losses.addVanished(path);
    }
    for (const [path, reason] of walk.problems) this.#onProblem(path, reason);
    return walk;
  }

  async *#readAll(paths: Iterable<string>): AsyncGenerator<Finding> {
    const { ledger, settings } = this.#context;
    for (const path of paths) {
      if (this.losses.overwritten.has(path)) continue;
      const finding = await this.#reader.read(path).catch((error: unknown) => {
        return this.#onProblem(path, reasonOf(error));
      });
      if (finding === undefined) continue;
      if (settings().isRecovering && finding.found.kind !== 'folder') {
        for (const gone of ledger.below(path)) ledger.forget(gone);
      }
      if (!this.losses.addIfOverwriting(finding)) yield finding;
    }
  }

  async #recordFindings(found: AsyncIterable<Finding> | Iterable<Finding>): Promise<void> {
    const { ledger, record } = this.#context;
    const { vanished } = this.losses;
    const identityOf = (it: Finding['disk'], data?: string) => it?.birth ?? data;
    const moved = Map.groupBy(vanished, (it) => identityOf(ledger.held(it), ledger.held(it)?.data));
    const renamedFolders = new Map<string, string>();
    let [findings, bytes]: [Finding[], number] = [[], 0];
    for await (const finding of found) {
      const { path, found: content } = finding;
      const [source] = moved.get(identityOf(finding.disk, content.data))?.splice(-1) ?? [];
      const from = source !== undefined && vanished.has(source) ? [source] : [];
      if (content.kind === 'folder') for (const old of from) renamedFolders.set(old, path);
      const replaced = content.kind === 'folder' ? [] : ledger.below(path);
      if (replaced.length > 0) this.watcher.remove(path);
      // The old and the new path of a rename go into one batch, so that the other devices also rename the file.
      for (const gone of [...replaced, ...(content.kind === 'file' ? from : [])]) {
        vanished.delete(gone);
        this.watcher.remove(gone);
        findings.push({ path: gone, found: DELETED });
      }
      findings.push(finding);
      bytes += content.size;
      if (findings.length < FOLDER_BATCH_CHANGES_MAX - 1 && bytes < UNPUBLISHED_BYTES_MAX) continue;
      await record(findings);
      [findings, bytes] = [[], 0];
    }
    await record(findings);
    await followRenames(this.#context, renamedFolders);
  }

  #onProblem(path: string, reason: Reason): undefined {
    const isPassing = ['changing', 'ENOENT', 'ENOTDIR', 'ELOOP'].includes(reason);
    if (isPassing) this.#reader.defer(path, this.#context.timing.gatherMs);
    else this.problems.set(path, reason);
    return undefined;
  }
}
