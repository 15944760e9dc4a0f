// Keeps recently used files open, and closes the least recently used file when too many are open. A file is flushed
// before it is closed, so flush() has nothing to do for a file that is no longer open.

import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { syncDirectory } from '@rockpool/storage';

/** At most this many files stay open while they are not in use. */
export const IDLE_FILES_MAX = 64;

const MODE = 0o600;

export type OpenFile = Pick<FileHandle, 'read' | 'write'>;

interface Entry {
  /** Resolves to undefined if the file does not exist, because a read does not create the file. */
  readonly opened: Promise<FileHandle | undefined>;
  users: number;
  dirty: boolean;
}

export class OpenFiles {
  /** The map's keys are paths, least recently used first. */
  readonly #entries = new Map<string, Entry>();
  /** Maps each path to the error that occurred when the file was flushed and closed. */
  readonly #closeErrors = new Map<string, unknown>();
  readonly #closing = new Set<Promise<void>>();
  readonly #running = new Set<Promise<unknown>>();

  /** Opens the file for `run`. If the file does not exist, 'write' creates the file, and 'read' resolves to undefined. */
  async use<T>(
    path: string,
    mode: 'read' | 'write',
    run: (file: OpenFile) => Promise<T>,
  ): Promise<T | undefined> {
    const running = this.#use(path, mode, run);
    this.#running.add(running);
    try {
      return await running;
    } finally {
      this.#running.delete(running);
    }
  }

  /** Resolves once everything written to the file is on the disk. */
  async flush(path: string): Promise<void> {
    const entry = this.#entries.get(path);
    if (entry?.dirty) {
      entry.users += 1;
      entry.dirty = false;
      try {
        await (await entry.opened)?.datasync();
      } catch (error) {
        entry.dirty = true;
        throw error;
      } finally {
        entry.users -= 1;
      }
    }
    await Promise.all(this.#closing);
    const closeError = this.#closeErrors.get(path);
    if (closeError !== undefined) throw closeError;
  }

  /** Closes the file without flushing it, because it is about to be removed. */
  async discard(path: string): Promise<void> {
    const entry = this.#entries.get(path);
    this.#closeErrors.delete(path);
    if (entry === undefined) return;
    entry.dirty = false;
    this.#entries.delete(path);
    if (entry.users === 0) await this.#closeEntry(path, entry);
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#running);
    const open = [...this.#entries];
    this.#entries.clear();
    for (const [path, entry] of open) if (entry.users === 0) void this.#closeEntry(path, entry);
    await Promise.all(this.#closing);
  }

  async #use<T>(
    path: string,
    mode: 'read' | 'write',
    run: (file: OpenFile) => Promise<T>,
  ): Promise<T | undefined> {
    const entry = this.#entryFor(path, mode);
    entry.users += 1;
    try {
      const file = await entry.opened;
      if (file !== undefined) {
        if (mode === 'write') entry.dirty = true;
        return await run(file);
      }
    } finally {
      entry.users -= 1;
      await this.#afterUse(path, entry);
    }
    // An earlier read had found that the file does not exist, so the write is retried, which creates the file.
    return mode === 'read' ? undefined : this.#use(path, mode, run);
  }

  #entryFor(path: string, mode: 'read' | 'write'): Entry {
    const known = this.#entries.get(path);
    if (known !== undefined) {
      this.#entries.delete(path);
      this.#entries.set(path, known);
      return known;
    }
    const entry: Entry = { opened: openFile(path, mode), users: 0, dirty: false };
    this.#entries.set(path, entry);
    return entry;
  }

  /** Drops a file that could not be opened, so that the next use tries again, and closes surplus files. */
  async #afterUse(path: string, entry: Entry): Promise<void> {
    // A failure to open the file is ignored here, because the file's user has already received that failure.
    const found = await entry.opened.catch(() => undefined);
    const isCurrent = this.#entries.get(path) === entry;
    if (found === undefined) {
      if (isCurrent) this.#entries.delete(path);
    } else if (!isCurrent && entry.users === 0) {
      await this.#closeEntry(path, entry);
    }
    if (this.#entries.size <= IDLE_FILES_MAX) return;
    const idle = [...this.#entries].filter(([, each]) => each.users === 0);
    for (const [oldPath, old] of idle.slice(0, Math.max(0, idle.length - IDLE_FILES_MAX))) {
      this.#entries.delete(oldPath);
      await this.#closeEntry(oldPath, old);
    }
  }

  #closeEntry(path: string, entry: Entry): Promise<void> {
    const closing = closeFile(entry).catch((error: unknown) => {
      this.#closeErrors.set(path, error);
    });
    this.#closing.add(closing);
    return closing.finally(() => this.#closing.delete(closing));
  }
}

async function closeFile(entry: Entry): Promise<void> {
  // A failure to open the file is ignored here, because the file's user has already received that failure.
  const found = await entry.opened.catch(() => undefined);
  if (found === undefined) return;
  try {
    if (entry.dirty) await found.datasync();
  } finally {
    await found.close();
  }
}

async function openFile(path: string, mode: 'read' | 'write'): Promise<FileHandle | undefined> {
  try {
    return await open(path, constants.O_RDWR);
  } catch (error) {
    if (!isCode(error, 'ENOENT')) throw error;
  }
  if (mode === 'read') return undefined;
  const file = await open(path, constants.O_RDWR | constants.O_CREAT, MODE);
  await syncDirectory(dirname(path));
  return file;
}

function isCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}
