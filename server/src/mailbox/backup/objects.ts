// [BKP-2] Defines the store of backups, which consists of immutable named objects, and implements it as a directory. A
// bucket uses the same names.

import { mkdir, readdir, readFile, rename, rm, rmdir, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { ConcurrencyLimit, freeBytesAt } from '@rockpool/cluster';
import { syncDirectory } from '@rockpool/storage';
import { keepOthersOut } from '@rockpool/system/directories';
import { PROBE } from './names.ts';

export interface Objects {
  /** Yields the names below `prefix`, which must end with a slash. */
  list(prefix: string): AsyncIterable<string>;
  /** Resolves with undefined if the object does not exist. */
  get(name: string): Promise<Uint8Array | undefined>;
  /** Resolves once the object is durable. */
  put(name: string, data: Uint8Array): Promise<void>;
  remove(name: string): Promise<void>;
  /** Rejects if the store cannot be reached. */
  freeBytes(): Promise<number>;
  /** Resolves with whether the store keeps removed objects as old versions that cannot be erased. */
  keepsVersions?(): Promise<boolean>;
  close?(): void;
}

/** Node has only four threads for all file operations, and backups must leave some free for mail. */
const CHANGES_AT_ONCE_MAX = 2;
const READS_AT_ONCE_MAX = 8;

export class DirectoryObjects implements Objects {
  readonly #dir: string;
  readonly #changes = new ConcurrencyLimit(CHANGES_AT_ONCE_MAX);
  readonly #reads = new ConcurrencyLimit(READS_AT_ONCE_MAX);
  /** All writes reuse these few temporary file names, so that files left by a crash are overwritten. */
  readonly #temporaryNames: string[];

  /** `writer` keeps the temporary files of several processes apart. */
  constructor(dir: string, writer = '') {
    this.#dir = resolve(dir);
    this.#temporaryNames = Array.from(
      { length: CHANGES_AT_ONCE_MAX },
      (_, at) => `${writer}${at}.tmp`,
    );
  }

  async *list(prefix: string): AsyncIterable<string> {
    const reading = readdir(join(this.#dir, prefix), { withFileTypes: true });
    for (const entry of (await reading.catch(ignoreCodes('ENOENT'))) ?? []) {
      if (entry.isDirectory()) yield* this.list(`${prefix}${entry.name}/`);
      else yield prefix + entry.name;
    }
  }

  async folders(prefix: string): Promise<readonly string[]> {
    return (await readdir(join(this.#dir, prefix)).catch(ignoreCodes('ENOENT'))) ?? [];
  }

  get(name: string): Promise<Uint8Array | undefined> {
    return this.#reads.run(() => readFile(join(this.#dir, name)).catch(ignoreCodes('ENOENT')));
  }

  put(name: string, data: Uint8Array): Promise<void> {
    return this.#changes.run(async () => {
      const [path, draft = ''] = [join(this.#dir, name), this.#temporaryNames.pop()];
      try {
        const isNew = await mkdir(dirname(path), { recursive: true, mode: 0o700 });
        await writeFile(join(this.#dir, draft), data, { mode: 0o600, flush: true });
        await rename(join(this.#dir, draft), path);
        for (const dir of isNew ? this.#parentDirectories(name) : [dirname(path)])
          await syncDirectory(dir);
      } finally {
        this.#temporaryNames.push(draft);
      }
    });
  }

  /** Also removes the directories that become empty, so this method must not run concurrently with a `put` for the same pool. */
  remove(name: string): Promise<void> {
    return this.#changes.run(async () => {
      await rm(join(this.#dir, name), { force: true });
      for (const dir of this.#parentDirectories(name).slice(0, -2))
        await rmdir(dir).catch(ignoreCodes('ENOENT', 'ENOTEMPTY', 'EEXIST'));
    });
  }

  async move(name: string, to: string): Promise<void> {
    await mkdir(dirname(join(this.#dir, to)), { recursive: true, mode: 0o700 });
    await rename(join(this.#dir, name), join(this.#dir, to));
  }

  /** Rejects unless the directory accepts a write. */
  async probe(): Promise<void> {
    await this.freeBytes();
    await writeFile(join(this.#dir, PROBE), Uint8Array.of(0), { mode: 0o600, flush: true });
    await rm(join(this.#dir, PROBE));
  }

  async freeBytes(): Promise<number> {
    if (await mkdir(this.#dir, { recursive: true, mode: 0o700 })) await keepOthersOut(this.#dir);
    return freeBytesAt(this.#dir);
  }

  /** Returns the directories that lead to an object, the deepest first. */
  #parentDirectories(name: string): readonly string[] {
    const parts = name.split('/');
    return parts.map((_, at) => join(this.#dir, ...parts.slice(0, at))).reverse();
  }
}

/**
 * Returns whether a read failed because of the file rather than the process. Linux reports a failed checksum as EBADMSG
 * or EUCLEAN.
 */
export function isUnreadable(error: unknown): boolean {
  const { code = '', errno } = error as NodeJS.ErrnoException;
  return ['EIO', 'EACCES'].includes(code) || errno === -74 || errno === -117;
}

export function ignoreCodes(...codes: readonly string[]) {
  return (error: NodeJS.ErrnoException): undefined => {
    if (!codes.includes(error.code ?? '')) throw error;
  };
}
