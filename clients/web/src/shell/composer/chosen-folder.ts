// A folder that the person has dropped or picked. It is listed at once, which takes seconds if it is large.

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

/** A file, or without `file` a folder. `path` is relative to the chosen folder. */
export interface Found {
  readonly path: string;
  readonly file?: File;
}

/** Thrown by a listing for what it cannot read. */
class Unreadable extends Error {
  readonly path: string;

  constructor(path: string) {
    super(`${path} cannot be read`);
    this.path = path;
  }
}

/** `add` throws if the listing is to end. */
export type List = (add: (found: Found) => void) => Promise<void>;

const TELL_MS = 100;

export class ChosenFolder {
  readonly key = crypto.randomUUID();
  readonly name: string;
  /** If the folder was made of files that were chosen one by one, these are those files. */
  readonly loose: readonly File[] | undefined;
  /** The numbers of files and bytes grow while the folder is listed. */
  files = 0;
  size = 0;
  isListed = false;
  /** How often the subscribers were called. */
  changes = 0;
  /** The path of something that could not be listed or read. */
  unreadable: string | undefined;
  readonly #found: Found[] = [];
  readonly #listed: Promise<void>;
  readonly #listeners = new Set<() => void>();
  #toldMs = 0;
  #isCancelled = false;

  constructor(name: string, list: List, loose?: readonly File[]) {
    this.name = name;
    this.loose = loose;
    this.#listed = list((found) => this.#add(found))
      .catch((cause) => {
        // Too many entries are refused when they are packed.
        if (this.#found.length > FOLDER_ENTRIES_MAX) return;
        this.unreadable = cause instanceof Unreadable ? cause.path : name;
      })
      .then(() => {
        this.isListed = true;
        this.#tell();
      });
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  cancel(): void {
    this.#isCancelled = true;
  }

  /** Waits for the listing. A folder is never sent with a part missing. */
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

  /** Browsers tell neither the time of a folder nor whether a file is executable. */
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
    if (Date.now() - this.#toldMs >= TELL_MS) this.#tell();
  }

  #tell(): void {
    this.#toldMs = Date.now();
    this.changes++;
    for (const listener of this.#listeners) listener();
  }
}

/** The time of the newest file in or below each folder. So a changed file leaves the headers of other folders as they were. */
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

// The ways in which browsers give a folder.

type Add = (found: Found) => void;

/** This many files are opened at once. */
const BATCH_FILES = 100;

export function droppedFolder(entry: FileSystemDirectoryEntry): ChosenFolder {
  return new ChosenFolder(entry.name, (add) => listEntries(entry, '', add));
}

export function pickedFolder(handle: FileSystemDirectoryHandle): ChosenFolder {
  return new ChosenFolder(handle.name, (add) => listHandles(handle, '', add));
}

/** From an input with `webkitdirectory`, which leaves out empty folders. Undefined without a file. */
export function inputFolder(files: readonly File[]): ChosenFolder | undefined {
  const name = files[0]?.webkitRelativePath.split('/')[0];
  if (name === undefined) return undefined;
  return new ChosenFolder(name, async (add) => {
    for (const file of files) add({ path: file.webkitRelativePath.slice(name.length + 1), file });
  });
}

/** Equal names are numbered when the folder is saved. Photos lose their location, as they would one by one. */
export function looseFolder(files: readonly File[]): ChosenFolder {
  const name = toCleanLine(t('looseName', { date: new Date().toISOString().slice(0, 10) }));
  const list = async (add: Add) => {
    for (const file of files) add({ path: file.name, file: await fileToSend(file) });
  };
  return new ChosenFolder(name, list, files);
}

async function listEntries(folder: FileSystemDirectoryEntry, prefix: string, add: Add) {
  const reader = folder.createReader();
  // Each call returns a part of the entries, and none at the end.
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
