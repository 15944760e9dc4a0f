// Gives access to the directory of a shared folder on this disk. No method follows a symbolic link or replaces a file.

import {
  closeSync,
  constants,
  fstatSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  type Stats,
  statfsSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { ancestorsOf, childOf, isLitter, parentOf } from '@rockpool/client-core/folder-paths';
import { FOLDER_OWN_NAME } from '@rockpool/protocol/live';
import { syncDirectory } from '@rockpool/storage';
import { hide } from '@rockpool/system/hide';
import { isPossiblePath } from '@rockpool/system/paths';
import ignore from 'ignore';
import { decodeIgnoreRules } from './folder-index/ignore-text.ts';
import { IGNORE_FILE_BYTES_MAX } from './limits.ts';
import { Problem, reasonOf } from './problem.ts';

/** Without O_NONBLOCK, opening a named pipe would wait for a writer. */
const READ_FLAGS = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
const IGNORE_PATH = `${FOLDER_OWN_NAME}/ignore`;
/** `ignore.txt` is accepted too, because Notepad adds that extension and Windows hides it. */
const IGNORE_TEXT_PATH = `${IGNORE_PATH}.txt`;
export const UNFINISHED_PATH = `${FOLDER_OWN_NAME}/unfinished`;

/** Identifies a version of a file. The value stays the same after a rename. */
export function identityOf(stat: Stats): string {
  return `${stat.ino}:${stat.size}:${stat.mtimeMs}`;
}

/** Returns a value that changes whenever the content may have changed. */
export function stampOf(stat: Stats): string {
  return stat.isDirectory() ? 'folder' : `${identityOf(stat)}:${stat.ctimeMs}`;
}

export function hasExecuteBit(stat: Stats): boolean {
  return stat.isFile() && (stat.mode & constants.S_IXUSR) !== 0;
}

function markerOf(writer: number): string {
  return `${FOLDER_OWN_NAME}/marker-${writer}`;
}

export class Tree {
  readonly root: string;
  ignoresLitter = false;
  /** This predicate is set if the folder obeys its `.gitignore` files. */
  alsoIgnores: ((path: string, isFolder: boolean) => boolean) | undefined;
  #marker: string;
  readonly #changedFolders = new Set<string>();
  #fileSystem: number | undefined;
  /** The rule sets are sorted newest first. */
  #rules: readonly { text: string; matcher: ignore.Ignore; readMs: number }[] = [];

  /**
   * `writer` is part of the marker file's name, so that the directory of another device or of an earlier join is not
   * accepted.
   */
  constructor(root: string, writer: number) {
    this.root = root;
    this.#marker = markerOf(writer);
  }

  /** Returns the absolute path, for calls to the file system. */
  at(path: string): string {
    if (!isPossiblePath(path)) throw new Problem('unsupported');
    return `${this.root}/${path}`;
  }

  stat(path: string): Stats | undefined {
    return lstatSync(this.at(path), { throwIfNoEntry: false });
  }

  /**
   * Writes the ignore rules first, unless the rules file exists, because a folder with a marker file and no rules would
   * share everything.
   */
  async writeMarker(writer: number, ignoreRules = ''): Promise<void> {
    this.#marker = markerOf(writer);
    mkdirSync(this.root, { recursive: true });
    this.makeFolders(FOLDER_OWN_NAME, 0o700);
    if (ignoreRules !== '' && this.stat(IGNORE_PATH) === undefined)
      writeFileSync(this.at(IGNORE_PATH), ignoreRules, { flag: 'wx', flush: true });
    if (!this.hasMarker()) writeFileSync(this.at(this.#marker), '', { flag: 'wx' });
    this.trackChange(this.#marker);
    await this.sync();
    await hide(this.at(FOLDER_OWN_NAME));
  }

  removeMarker(): void {
    if (this.hasMarker()) unlinkSync(this.at(this.#marker));
  }

  /** Returns the time at which the directory joined the folder, by the disk's clock. */
  get markedMs(): number {
    return this.stat(this.#marker)?.ctimeMs ?? Infinity;
  }

  hasMarker(): boolean {
    try {
      this.#fileSystem = this.stat(FOLDER_OWN_NAME)?.dev;
      return this.stat(this.#marker) !== undefined;
    } catch (error) {
      reasonOf(error);
      return false;
    }
  }

  /** Returns true if the path and all its ancestors are directories on the folder's file system, and not symbolic links. */
  isFolder(path: string): boolean {
    const outermostFirst = path === '' ? [] : [path, ...ancestorsOf(path)].reverse();
    return outermostFirst.every((it) => {
      const stat = this.stat(it);
      return stat?.isDirectory() === true && stat.dev === this.#fileSystem;
    });
  }

  makeFolders(path: string, mode = 0o777): void {
    for (const it of path === '' ? [] : [path, ...ancestorsOf(path)].reverse()) {
      if (this.stat(it)?.isDirectory()) continue;
      mkdirSync(this.at(it), mode);
      this.trackChange(it);
    }
  }

  /** Opens a file for reading, which the caller must close. Throws if the file's stamp differs from `stamp`. */
  open(path: string, stamp?: string): number {
    const file = openSync(this.at(path), READ_FLAGS);
    const stat = fstatSync(file);
    if (stat.isFile() && (stamp === undefined || stampOf(stat) === stamp)) return file;
    closeSync(file);
    throw new Problem('changing');
  }

  /**
   * Moves a file by hard-linking it, and throws if something exists at `to`. A rename would replace a file that a
   * person has just saved there.
   */
  place(from: string, to: string): void {
    try {
      linkSync(this.at(from), this.at(to));
    } catch (error) {
      if (reasonOf(error) === 'blocked') throw error;
      // A plain move is the fallback for a file system without hard links.
      this.move(from, to);
      return;
    }
    unlinkSync(this.at(from));
    this.trackChange(to);
  }

  /**
   * Moves whatever is at `from` at this moment. The method does not wait for an open file, because the preceding check
   * would then be out of date.
   */
  move(from: string, to: string): void {
    if (this.stat(to) !== undefined) throw new Problem('blocked');
    renameSync(this.at(from), this.at(to));
    this.trackChange(from);
    this.trackChange(to);
  }

  /** Works like `move`, for two names that the file system may treat as the same name. */
  respell(from: string, to: string): void {
    const other = this.stat(to);
    if (other !== undefined && other.ino !== this.stat(from)?.ino) throw new Problem('blocked');
    renameSync(this.at(from), this.at(to));
    this.trackChange(to);
  }

  trackChange(path: string): void {
    this.#changedFolders.add(parentOf(path));
  }

  /**
   * Flushes the changed directories to disk. Must be called before the ledger is stored, because after a power failure
   * a known file that is missing would count as deleted.
   */
  async sync(): Promise<void> {
    const folders = [...this.#changedFolders];
    this.#changedFolders.clear();
    for (const path of folders) {
      try {
        // The path may be gone by now, or may have become a symbolic link to a named pipe, whose opening would block
        // for ever.
        if (this.isFolder(path)) await syncDirectory(this.at(path));
      } catch (error) {
        // Some file systems cannot sync a directory.
        reasonOf(error);
      }
    }
  }

  freeBytes(): number {
    const { bavail, bsize } = statfsSync(this.root);
    return bavail * bsize;
  }

  /** Returns the newest rules that still apply and are not empty. */
  get ignoreRules(): string {
    return this.#rules.find(({ text }) => text !== '')?.text ?? '';
  }

  get hasFormerRules(): boolean {
    return this.#rules.length > 1;
  }

  /**
   * Reads the ignore rules, and returns true if they have changed. Private files must not be shared by accident, so the
   * method throws if the rules cannot be read. Former rules also apply for `formerMs` more, because an editor may have
   * emptied the file for a moment.
   */
  readIgnoreRules(formerMs: number): boolean {
    const text = this.savedIgnoreRules();
    const [newest] = this.#rules;
    if (text !== (newest?.text ?? '')) {
      const matcher = ignore({ ignorecase: false, allowRelativePaths: true }).add(text);
      this.#rules = [{ text, matcher, readMs: performance.now() }, ...this.#rules];
      return true;
    }
    if (!newest || !this.hasFormerRules || performance.now() - newest.readMs < formerMs)
      return false;
    this.#rules = [newest];
    return true;
  }

  savedIgnoreRules(): string {
    const texts = [IGNORE_PATH, IGNORE_TEXT_PATH].map((path) => this.#rulesIn(path));
    return texts.filter((it) => it !== '').join('\n');
  }

  /** Replaces the rules atomically, so that any rule that exists both before and after the save applies at every moment. */
  async saveIgnoreRules(text: string): Promise<void> {
    if (!this.hasMarker()) throw new Problem('changing');
    const unfinished = this.at(`${IGNORE_PATH}.new`);
    rmSync(unfinished, { force: true });
    writeFileSync(unfinished, text, { flag: 'wx', flush: true });
    renameSync(unfinished, this.at(IGNORE_PATH));
    this.trackChange(IGNORE_PATH);
    await this.sync();
    rmSync(this.at(IGNORE_TEXT_PATH), { force: true });
  }

  #rulesIn(path: string): string {
    const size = this.stat(path)?.size ?? 0;
    if (size === 0) return '';
    const isSmall = size <= IGNORE_FILE_BYTES_MAX;
    const text = isSmall ? decodeIgnoreRules(readFileSync(this.at(path))) : undefined;
    if (text === undefined) throw new Problem('ignoreRules');
    return text;
  }

  /** System files such as `.DS_Store` are ignored unless a rule that begins with `!` includes them. */
  isIgnored(path: string, isFolder: boolean): boolean {
    if (this.alsoIgnores?.(path, isFolder)) return true;
    const isLeftOut = this.ignoresLitter && isLitter(path);
    if (this.#rules.length === 0) return isLeftOut;
    const name = (isFolder ? childOf(path, '') : path).normalize('NFC');
    return this.#rules.some(({ matcher }) => {
      return isLeftOut ? !matcher.test(name).unignored : matcher.ignores(name);
    });
  }
}
