// Saves a file from the device's store without loading it into memory: streamed if the browser has a save
// picker, otherwise as a download that the browser reads from disk.

import type { ActionResult, FileEntry, FileSource, Id } from '@rockpool/client-core';
import { WINDOW_FILES_PATH } from '@rockpool/client-core/window';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { log, logged } from '../../platform/log.ts';
import type { AppServices } from '../../platform/services.ts';
import { pageError } from '../../ui/own-error.ts';
import { saveByAgent } from '../window/agent-work.ts';
import { namedFile, openShareSheet, savesByShareSheet, shareFiles } from './share-files.ts';
import { t } from './texts.ts';

const SLICE_BYTES = 4 * 1024 * 1024;
/**
 * The download's object URL is revoked after this time. The download has started by then, and the browser keeps its own
 * reference to the file.
 */
const OBJECT_URL_LIFE_MS = 60_000;

type Content = Pick<FileSource, 'size' | 'read'>;

interface SavePicker {
  showSaveFilePicker?(options: { suggestedName: string }): Promise<FileSystemFileHandle>;
}

export async function saveToDisk(
  services: AppServices,
  poolId: Id,
  entry: FileEntry,
  bySheet = savesByShareSheet(),
): Promise<ActionResult<unknown>> {
  const { rockpool, blobs, askAgent } = services;
  if (bySheet && (await shareFiles(services, () => poolId, [entry])))
    return { ok: true, value: undefined };
  if (askAgent) {
    return saveByAgent(askAgent, { poolId, entryId: entry.id });
  }
  const opened = await rockpool.openFile(poolId, entry.id);
  if (!opened.ok) return opened;
  const options = { ...entry.transfer, bySheet: false };
  const saved = await saveContent(
    opened.value,
    () => downloadSourceOf(opened.value, blobs),
    options,
  );
  if (!saved.ok) return saved;
  if (saved.value !== undefined) void rockpool.trackSaved(poolId, entry.id, saved.value);
  return { ok: true, value: undefined };
}

/** Resolves to the name under which the file was saved, or to undefined if the person cancelled. */
export async function saveContent(
  content: Content & { readonly name: string },
  toDownload: () => Promise<Blob | URL | undefined>,
  { isOriginal, bySheet }: { readonly isOriginal?: boolean; readonly bySheet?: boolean } = {},
): Promise<ActionResult<string | undefined>> {
  // If the content is read from the original file on the person's disk, the save dialog is skipped. The dialog empties
  // the file that the person picks, and they might pick that original.
  const target = isOriginal ? undefined : await pickTarget(content.name);
  if (target === 'cancelled') return { ok: true, value: undefined };
  try {
    if (target !== undefined) await writeContent(content, target);
    else {
      const file = await toDownload();
      if (!file) return unreadable;
      if (!(await shareOrDownload(file, content.name, bySheet)))
        return { ok: true, value: undefined };
    }
    return { ok: true, value: target?.name ?? content.name };
  } catch (cause) {
    return saveFailed(cause);
  }
}

/** Asks where to save a file. Returns undefined if the browser has no save dialog, or cannot show it at the moment. */
export async function pickTarget(
  name: string,
): Promise<FileSystemFileHandle | 'cancelled' | undefined> {
  try {
    return await (window as SavePicker).showSaveFilePicker?.({ suggestedName: name });
  } catch (cause) {
    return cause instanceof DOMException && cause.name === 'AbortError' ? 'cancelled' : undefined;
  }
}

/** Writes the file that the person chose. If that fails, deletes the empty file that the save dialog has made. */
export async function writeTarget(
  target: FileSystemFileHandle & { remove?(): Promise<void> },
  write: (out: FileSystemWritableFileStream) => Promise<void>,
): Promise<void> {
  let out: FileSystemWritableFileStream | undefined;
  try {
    out = await target.createWritable();
    await write(out);
  } catch (cause) {
    await out?.abort().catch(logged('A file that was not saved stays open.'));
    // If `getFile` fails, the file is gone and need not be removed.
    const left = await target.getFile().catch(() => undefined);
    if (left?.size === 0) await target.remove?.().catch(logged('An empty file was left behind.'));
    throw cause;
  }
}

/**
 * Saves without a save dialog: through the share sheet if the sheet accepts the file, or else as a download. Returns
 * false if the person cancelled.
 */
export async function shareOrDownload(
  file: Blob | URL,
  name: string,
  bySheet = savesByShareSheet(),
): Promise<boolean> {
  const isForSheet = bySheet && file instanceof Blob;
  const end = isForSheet
    ? await openShareSheet([namedFile(file, { name, mediaType: file.type })])
    : 'failed';
  if (end === 'failed') download(file, name);
  return end !== 'closed';
}

/** The default type is generic, so that no browser opens received HTML in this origin. */
export function download(
  file: Blob | URL,
  name: string,
  type: 'application/octet-stream' | 'text/calendar' = 'application/octet-stream',
): void {
  const link = document.createElement('a');
  if (file instanceof URL) link.href = file.href;
  else {
    link.href = URL.createObjectURL(file.slice(0, file.size, type));
    setTimeout(() => URL.revokeObjectURL(link.href), OBJECT_URL_LIFE_MS);
  }
  link.download = name;
  link.click();
}

/**
 * Returns what the browser should download. An empty file has no stored blob. The desktop app's window gets a URL of
 * its agent, because the browser would have to copy the file to make a blob of it.
 */
async function downloadSourceOf({ size, blobName }: FileSource, blobs: AppServices['blobs']) {
  if (size === 0) return new Blob();
  if (blobName === undefined) return undefined;
  return isAgentWindow
    ? new URL(WINDOW_FILES_PATH + blobName, location.href)
    : blobs.asFile(blobName);
}

export async function* slicesOf({ size, read }: Content): AsyncGenerator<Uint8Array<ArrayBuffer>> {
  for (let offset = 0; offset < size; offset += SLICE_BYTES) {
    const length = Math.min(SLICE_BYTES, size - offset);
    const slice = await read(offset, length);
    if (slice.length !== length) throw new Error('the file ended before its size');
    yield slice as Uint8Array<ArrayBuffer>;
  }
}

export function writeContent(content: Content, target: FileSystemFileHandle): Promise<void> {
  return writeTarget(target, async (out) => {
    for await (const slice of slicesOf(content)) await out.write(slice);
    await out.close();
  });
}

export function saveFailed(cause: unknown): ActionResult<never> {
  log.warn('A file was not saved.', cause);
  const full = cause instanceof DOMException && cause.name === 'QuotaExceededError';
  return full ? diskFull : unreadable;
}

const diskFull: ActionResult<never> = {
  ok: false,
  error: pageError(t, 'diskFull', 'STORE_FULL'),
};

const unreadable: ActionResult<never> = {
  ok: false,
  error: pageError(t, 'notSaved'),
};
