// Compares paths on the disk with the ledger, without reading any file's content.

import { readdirSync } from 'node:fs';
import { childOf, nameOf, parentOf } from '@rockpool/client-core/folder-paths';
import { FOLDER_FILE_BYTES_MAX, FOLDER_OWN_NAME, isFolderPath } from '@rockpool/protocol/live';
import { birthOf } from '../../platform/birth.ts';
import type { FolderContext } from './folder-context.ts';
import { GITIGNORE } from './folder-index/git-rules.ts';
import { pace } from './pace.ts';
import { respell } from './placing.ts';
import { Problem, type Reason, reasonOf } from './problem.ts';
import { stampOf } from './tree.ts';
import type { Watcher } from './watcher.ts';

export class Walk {
  /** Maps each changed path to its stamp. Each directory comes before its contents. */
  readonly changed = new Map<string, string>();
  /**
   * The set has the known paths that are missing from their directory's listing. A read error never makes a path count
   * as absent.
   */
  readonly absent = new Set<string>();
  readonly visited = new Set<string>();
  readonly problems = new Map<string, Reason>();
  readonly #context: FolderContext;
  readonly #watcher: Watcher;
  readonly #vanished: ReadonlySet<string>;
  readonly #listings = new Map<string, ReadonlySet<string>>();

  constructor(context: FolderContext, watcher: Watcher, vanished: ReadonlySet<string>) {
    this.#vanished = vanished;
    this.#context = context;
    this.#watcher = watcher;
  }

  /** Visits the given paths and everything below them. */
  async run(paths: readonly string[]): Promise<void> {
    const { ledger, tree } = this.#context;
    const isSound = (folder: string) =>
      folder === '' ||
      this.#listings.has(folder) ||
      (ledger.held(folder)?.kind === 'folder' && tree.isFolder(folder));
    // Unchanged files are skipped, because most events come from this device's own downloads, and listing a large
    // directory for each event would be slow.
    const groups = [...Map.groupBy(paths, parentOf).values()];
    const doubtful = groups.filter((group) => !group.every((path) => this.#isUnchangedFile(path)));
    for (let path of doubtful.flat().sort()) {
      try {
        while (!isSound(parentOf(path))) path = parentOf(path);
      } catch (error) {
        this.problems.set(path, reasonOf(error));
        continue;
      }
      await this.#visit(path);
    }
  }

  #isUnchangedFile(path: string): boolean {
    const held = this.#context.ledger.held(path);
    try {
      const stat =
        held?.kind === 'file' && !this.#vanished.has(path) && this.#context.tree.stat(path);
      return !!stat && stampOf(stat) === held?.stamp;
    } catch {
      return false;
    }
  }

  async #visit(path: string): Promise<void> {
    if (this.visited.has(path) || this.absent.has(path) || nameOf(path) === FOLDER_OWN_NAME) return;
    await pace(this.#context.stop);
    this.visited.add(path);
    try {
      if (path !== '' && !this.#compare(path)) return;
      // The watcher starts before the directory is listed, so that no change in between is missed.
      this.#watcher.add(path);
      this.#listings.delete(path);
      const listed = [...this.#list(path)].map((name) => childOf(path, name));
      for (const child of [...listed, ...this.#context.ledger.childrenOf(path)]) {
        await this.#visit(child);
      }
    } catch (error) {
      this.problems.set(path, reasonOf(error));
    }
  }

  /** Compares one path with the ledger. Returns true if the path is a directory whose contents are shared. */
  #compare(path: string): boolean {
    const { ledger, tree } = this.#context;
    const held = ledger.held(path);
    // Only the listing has the exact name. On a case-insensitive file system, `a` can still be opened after a rename to
    // `A`.
    const isListed = this.#list(parentOf(path)).has(nameOf(path));
    const stat = isListed ? tree.stat(path) : undefined;
    const isIgnored = tree.isIgnored(path, stat?.isDirectory() ?? held?.kind === 'folder');
    if (stat !== undefined) this.#context.gitignores?.onCompared(path, stat.isDirectory());
    if (isIgnored || !isListed) {
      for (const gone of [...ledger.below(path), ...(held ? [path] : [])]) {
        this.#watcher.remove(gone);
        if (isIgnored || tree.isIgnored(gone, ledger.held(gone)?.kind === 'folder'))
          this.#leaveOut(gone);
        else this.absent.add(gone);
      }
      return false;
    }
    if (held === undefined && !isFolderPath(path)) throw new Problem('unsupported');
    if (stat === undefined) throw new Problem('changing');
    // A directory on another file system is unsupported, because it has no marker file, so its files would count as
    // deleted while it is not mounted.
    const isSupported = stat.isDirectory()
      ? tree.isFolder(path)
      : stat.isSymbolicLink() || (stat.isFile() && stat.size <= FOLDER_FILE_BYTES_MAX);
    if (!isSupported) throw new Problem('unsupported');
    const isOtherFolder = stat.isDirectory() && birthOf(stat) !== held?.birth;
    if (isOtherFolder || stampOf(stat) !== held?.stamp) this.changed.set(path, stampOf(stat));
    return stat.isDirectory();
  }

  #leaveOut(path: string): void {
    const { ledger } = this.#context;
    const held = ledger.held(path);
    if (held !== undefined && !held.isUnshared) ledger.former.store(path, held);
    ledger.hold(path, undefined);
  }

  #list(folder: string): ReadonlySet<string> {
    const listed = this.#listings.get(folder);
    if (listed !== undefined) return listed;
    const { ledger, tree } = this.#context;
    const names = new Set(readdirSync(tree.at(folder)));
    // Some file systems list a name in a different Unicode normalisation than the name was created with.
    for (const name of [...names]) {
      const given = name.normalize('NFC');
      const path = childOf(folder, given);
      if (given === name || names.has(given) || !ledger.held(path) || !tree.stat(path)) continue;
      names.add(given).delete(name);
    }
    respell(this.#context, folder, names);
    if (names.has(GITIGNORE)) this.#context.gitignores?.read(folder);
    this.#listings.set(folder, names);
    return names;
  }
}
