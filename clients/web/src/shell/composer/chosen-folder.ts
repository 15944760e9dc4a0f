// Lists and packs a folder that the person has dropped or picked. The listing starts at once, and takes seconds for a
// large folder.

import {
  type ActionResult,
  type FileSource,
  FOLDER_ENTRIES_MAX,
  type FolderMember,
  packFolder,
} from '@rockpool/client-core';
import { toCleanLine, utf8 } from '@rockpool/protocol';
import { fileToSend } from '../location/photo-location.ts';
import { t } from './texts.ts';

/** A file, or a folder if `file` is missing. `path` is relative to the chosen folder. */
export interface Found {
  readonly path: string;
  readonly file?: File;
}

/** A listing throws this error for a file or folder that cannot be read. */
class Unreadable extends Error {
  readonly path: string;

  constructor(path: string) {
    super(`${path} cannot be read`);
    this.path = path;
  }
}

/** Lists a folder by calling `add` for each entry. `add` throws to stop the listing. */
export type List = (add: (found: Found) => void) => Promise<void>;

const NOTIFY_INTERVAL_MS = 100;

export class ChosenFolder {
  readonly key = crypto.randomUUID();
  readonly name: string;
  /** If the folder was made of individually chosen files, this field contains those files. */
  readonly loose: readonly File[] | undefined;
  /** The numbers of files and bytes grow while the folder is listed. */
  files = 0;
  size = 0;
  isListed = false;
  /** Counts how often the subscribers have been notified. */
  changes = 0;
  /** The path of a file or folder that could not be listed or read. */
  unreadable: string | undefined;
  readonly #found: Found[] = [];
  readonly #listed: Promise<void>;
  readonly #listeners = new Set<() => void>();
  #notifiedMs = 0;
  #isCancelled = false;

  constructor(name: string, list: List, loose?: readonly File[]) {
    this.name = name;
    this.loose = loose;
    this.#listed = list((found) => this.#add(found))
      .catch((cause) => {
        // A folder with too many entries is not unreadable: `packFolder` refuses it later.
        if (this.#found.length > FOLDER_ENTRIES_MAX) return;
        this.unreadable = cause instanceof Unreadable ? cause.path : name;
      })
      .then(() => {
        this.isListed = true;
        this.#notify();
      });
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  cancel(): void {
    this.#isCancelled = true;
  }

  /**
   * Waits for the listing and returns the archive. Fails if anything was unreadable, so that an incomplete folder is
   * never sent.
   */
  async source(): Promise<ActionResult<FileSource>> {
    await this.#listed;
    const failure = this.failure();
    if (failure !== undefined) return failure;
    // Sort, because the order of a listing varies, and the same folder must give the same archive.
    const sorted = this.#found.toSorted((a, b) => (a.path < b.path ? -1 : 1));
    const nowMs = Date.now();
    const newestMs = sorted.reduce((ms, { file }) => Math.max(ms, file?.lastModified ?? 0), 0);
    const times = folderTimes(sorted);
    return packFolder(
      this.name,
      sorted.map((found) => this.#memberOf(found, times.get(found.path) ?? (newestMs || nowMs))),
    );
  }

  failure(): ActionResult<never> | undefined {
    if (this.unreadable === undefined) return undefined;
    const message = t('unreadable', { path: this.unreadable });
    return { ok: false, error: { code: 'FILE_CHANGED', message, remedy: t('chooseFolderAgain') } };
  }

  /**
   * Describes one file or subfolder of the archive. A subfolder gets the time `folderMs`, and no file is marked as
   * executable, because browsers report neither a folder's modification time nor a file's permissions.
   */
  #memberOf({ path, file }: Found, folderMs: number): FolderMember {
    const content = file ?? new Blob();
    return {
      path: utf8(path),
      kind: file ? 'file' : 'folder',
      size: content.size,
      modifiedMs: file?.lastModified ?? folderMs,
      read: async (offset, length) => {
        try {
          // A whole file is read without `slice`, which would double the time for a small one.
          const part = length === content.size ? content : content.slice(offset, offset + length);
          return new Uint8Array(await part.arrayBuffer());
        } catch (cause) {
          this.unreadable = path;
          throw cause;
        }
      },
    };
  }

  #add(found: Found): void {
    if (this.#isCancelled || this.#found.length > FOLDER_ENTRIES_MAX) {
      throw new Error('the listing was ended');
    }
    this.#found.push(found);
    this.files += found.file ? 1 : 0;
    this.size += found.file?.size ?? 0;
    if (Date.now() - this.#notifiedMs >= NOTIFY_INTERVAL_MS) this.#notify();
  }

  #notify(): void {
    this.#notifiedMs = Date.now();
    this.changes++;
    for (const listener of this.#listeners) listener();
  }
}

/**
 * Returns the time of the newest file in or below each folder, by path. A changed file therefore does not change the
 * archive headers of unrelated folders.
 */
function folderTimes(found: readonly Found[]): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  for (const { path, file } of found) {
    if (file === undefined) continue;
    for (let end = path.indexOf('/'); end >= 0; end = path.indexOf('/', end + 1)) {
      const folder = path.slice(0, end);
      times.set(folder, Math.max(times.get(folder) ?? 0, file.lastModified));
    }
  }
  return times;
}

// The functions below cover the different APIs through which browsers provide a folder.

type Add = (found: Found) => void;

/** The number of files that are opened concurrently. */
const BATCH_FILES = 100;

export function droppedFolder(entry: FileSystemDirectoryEntry): ChosenFolder {
  return new ChosenFolder(entry.name, (add) => listEntries(entry, '', add));
}

export function pickedFolder(handle: FileSystemDirectoryHandle): ChosenFolder {
  return new ChosenFolder(handle.name, (add) => listHandles(handle, '', add));
}

/**
 * Builds a folder from the files of a `webkitdirectory` input, which omits empty folders. Returns undefined if there
 * are no files.
 */
export function inputFolder(files: readonly File[]): ChosenFolder | undefined {
  const name = files[0]?.webkitRelativePath.split('/')[0];
  if (name === undefined) return undefined;
  return new ChosenFolder(name, async (add) => {
    for (const file of files) add({ path: file.webkitRelativePath.slice(name.length + 1), file });
  });
}

/**
 * Builds a folder from individual files. Duplicate names are numbered when the folder is saved. Photos lose their
 * location, as they do when sent individually.
 */
export function looseFolder(files: readonly File[]): ChosenFolder {
  const name = toCleanLine(t('looseName', { date: new Date().toISOString().slice(0, 10) }));
  const list = async (add: Add) => {
    for (const file of files) add({ path: file.name, file: await fileToSend(file) });
  };
  return new ChosenFolder(name, list, files);
}

async function listEntries(folder: FileSystemDirectoryEntry, prefix: string, add: Add) {
  const reader = folder.createReader();
  // `readEntries` returns one batch of entries per call, and an empty batch at the end.
  for (;;) {
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) =>
      reader.readEntries(resolve, () => reject(new Unreadable(prefix || folder.name))),
    );
    if (batch.length === 0) return;
    const files = batch.filter(({ isFile }) => isFile) as FileSystemFileEntry[];
    const open = (entry: FileSystemFileEntry) =>
      new Promise<File>((resolve, reject) => entry.file(resolve, reject));
    await addFiles(files, open, prefix, add);
    for (const inner of batch.filter(({ isDirectory }) => isDirectory)) {
      add({ path: prefix + inner.name });
      await listEntries(inner as FileSystemDirectoryEntry, `${prefix}${inner.name}/`, add);
    }
  }
}

async function listHandles(folder: FileSystemDirectoryHandle, prefix: string, add: Add) {
  const files: FileSystemFileHandle[] = [];
  const addBatch = () => addFiles(files.splice(0), (handle) => handle.getFile(), prefix, add);
  for await (const handle of folder.values()) {
    if (handle.kind === 'directory') {
      add({ path: prefix + handle.name });
      await listHandles(handle, `${prefix}${handle.name}/`, add);
    } else if (files.push(handle) === BATCH_FILES) await addBatch();
  }
  await addBatch();
}

async function addFiles<Entry extends { readonly name: string }>(
  entries: readonly Entry[],
  open: (entry: Entry) => Promise<File>,
  prefix: string,
  add: Add,
): Promise<void> {
  const found = entries.map(async (entry) => {
    const path = prefix + entry.name;
    return { path, file: await open(entry).catch(() => Promise.reject(new Unreadable(path))) };
  });
  for (const it of await Promise.all(found)) add(it);
}
