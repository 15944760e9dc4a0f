// The ways in which browsers give a folder.

import { t } from '../../features/files/folders/texts.ts';
import { fileToSend } from '../location/photo-location.ts';
import { ChosenFolder, type Found, Unreadable } from './chosen-folder.ts';

type Add = (found: Found) => void;

/** Files that are opened at once. */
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
  const name = t('looseName', { date: new Date().toISOString().slice(0, 10) });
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
