// Writes an export to a directory, and passes an exported directory to the agent for import.

import { lstat, mkdir, open, readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ImportReport } from '@rockpool/client-core';
import { markAsDownloaded } from '@rockpool/system/download-mark';
import type { AgentConnection } from '../../agent/control-client.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { saveError, writeAll } from '../../platform/saving/save-file.ts';
import { type FileToSend, openFileToSend } from '../../platform/sending/file-to-send.ts';
import { ARCHIVE, IMPORTED_PATHS_MAX } from './requests.ts';

/** An export contains everything unencrypted, including whispers, so it must be as private as the data directory. */
export const DIRECTORY_MODE = 0o700;
const FILE_MODE = 0o600;

interface ArchiveTask {
  readonly agent: AgentConnection;
  readonly signal: AbortSignal;
  /** Is called before an export starts, with the export's estimated size in bytes. */
  onSize?(bytes: number): void;
  onProgress(bytes: number, size: number, name: string): void;
}

/** Resolves to the number of bytes written. */
export async function writeExport(
  { agent, signal, onSize, onProgress }: ArchiveTask,
  directory: string,
): Promise<number> {
  const { bytes: size } = await agent.request(ARCHIVE.export, {});
  onSize?.(size);
  let bytes = 0;
  for (;;) {
    const name = await agent.request(ARCHIVE.exportFile, {});
    if (name === null) return bytes;
    const path = join(directory, name);
    try {
      await mkdir(dirname(path), { recursive: true, mode: DIRECTORY_MODE });
      const file = await open(path, 'wx', FILE_MODE);
      try {
        for (;;) {
          signal.throwIfAborted();
          const slice = await agent.request(ARCHIVE.exportSlice, {});
          if (slice.length === 0) break;
          await writeAll(file, slice);
          bytes += slice.length;
          onProgress(bytes, Math.max(size, bytes), name);
        }
      } finally {
        await file.close();
      }
    } catch (error) {
      throw saveError(error, path);
    }
    // Paths that contain `/files/` are files that members have sent. All other paths are the archive's own pages.
    if (name.includes('/files/')) await markAsDownloaded([path]);
  }
}

interface FoundFile {
  readonly path: string;
  readonly size: number;
}

export async function importFrom(
  { agent, onProgress }: ArchiveTask,
  directory: string,
): Promise<ImportReport> {
  const files = await filesIn(directory);
  for (let at = 0; at < files.length; at += IMPORTED_PATHS_MAX) {
    await agent.request(ARCHIVE.importFiles, { files: files.slice(at, at + IMPORTED_PATHS_MAX) });
  }
  const size = files.reduce((sum, file) => sum + file.size, 0);
  const reader = new JoinedFiles(directory, files);
  const read = async (offset: number, length: number) => {
    onProgress(offset, size, directory);
    return reader.read(offset, length);
  };
  try {
    return await agent.request(ARCHIVE.import, {}, { read });
  } finally {
    await reader.close();
  }
}

async function filesIn(directory: string): Promise<readonly FoundFile[]> {
  try {
    const files: FoundFile[] = [];
    const waiting = [''];
    for (const parent of waiting) {
      for (const name of await readdir(join(directory, parent))) {
        const path = parent === '' ? name : `${parent}/${name}`;
        // A directory listing on Windows reports everything that OneDrive manages as a link, so `lstat` is called on
        // each entry.
        const stats = await lstat(join(directory, path));
        if (stats.isDirectory()) waiting.push(path);
        else if (stats.isFile()) files.push({ path, size: stats.size });
      }
    }
    return files;
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : 'unreadable';
    throw new AgentError('IMPORT_UNREADABLE', `${directory}: ${code}`, { cause: error });
  }
}

/** Reads a list of files as if they were concatenated into one file. */
class JoinedFiles {
  readonly #directory: string;
  readonly #files: readonly FoundFile[];
  #open: { readonly index: number; readonly file: FileToSend } | undefined;
  /**
   * The index and start offset of the file that the previous slice came from. The search for the next slice starts at
   * that file, unless the slice lies before it.
   */
  #index = 0;
  #start = 0;

  constructor(directory: string, files: readonly FoundFile[]) {
    this.#directory = directory;
    this.#files = files;
  }

  async read(offset: number, length: number) {
    if (offset < this.#start) this.#index = this.#start = 0;
    for (;;) {
      const { size } = this.#files[this.#index] ?? { size: Number.POSITIVE_INFINITY };
      if (offset < this.#start + size) break;
      this.#start += size;
      this.#index++;
    }
    const found = this.#files[this.#index];
    if (found === undefined) return undefined;
    if (this.#open?.index !== this.#index) {
      await this.close();
      const path = join(this.#directory, found.path);
      const file = await openFileToSend({ path, location: path });
      this.#open = { index: this.#index, file };
    }
    return this.#open.file.read(offset - this.#start, length);
  }

  async close(): Promise<void> {
    await this.#open?.file.close();
    this.#open = undefined;
  }
}
