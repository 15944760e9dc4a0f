// Saves a file from the device's store without loading it into memory: streamed if the browser has a save
// picker, otherwise as a download that the browser reads from disk.

import type { ActionResult, FileEntry, FileSource, Id } from '@rockpool/client-core';
import type { AppServices } from '../../services.ts';
import { ownError } from '../../ui/own-error.ts';
import { t } from './texts.ts';

const SLICE_BYTES = 4 * 1024 * 1024;
/**
 * How long the download link exists. The download has started by then, and the browser keeps its own
 * reference to the file.
 */
const LINK_LIFE_MS = 60_000;

interface SavePicker {
  showSaveFilePicker?(options: { suggestedName: string }): Promise<FileSystemFileHandle>;
}

export async function saveToDisk(
  { rockpool, blobs }: AppServices,
  poolId: Id,
  entry: FileEntry,
): Promise<ActionResult> {
  const opened = await rockpool.openFile(poolId, entry.id);
  if (!opened.ok) return opened;
  const target = await pickTarget(entry.name);
  if (target === 'cancelled') return { ok: true, value: undefined };
  if (target !== undefined) return stream(opened.value, target);
  const file = await fileOf(opened.value, blobs);
  if (!file) return unreadable;
  download(file, entry.name);
  return { ok: true, value: undefined };
}

/** Asks where to save a file. Undefined if the browser cannot ask, or not now. */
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
    await out?.abort().catch(() => {});
    const left = await target.getFile().catch(() => undefined);
    if (left?.size === 0) await target.remove?.().catch(() => {});
    throw cause;
  }
}

export function download(file: Blob, name: string): void {
  // Use a generic type, so that no browser opens received HTML in this origin.
  const link = document.createElement('a');
  link.href = URL.createObjectURL(file.slice(0, file.size, 'application/octet-stream'));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), LINK_LIFE_MS);
}

/** An empty file has no content on the disk. */
async function fileOf({ size, blobName }: FileSource, blobs: AppServices['blobs']) {
  if (size === 0) return new Blob();
  return blobName === undefined ? undefined : blobs.asFile(blobName);
}

async function stream(source: FileSource, target: FileSystemFileHandle): Promise<ActionResult> {
  try {
    await writeTarget(target, async (out) => {
      for (let offset = 0; offset < source.size; offset += SLICE_BYTES) {
        const length = Math.min(SLICE_BYTES, source.size - offset);
        await out.write((await source.read(offset, length)) as Uint8Array<ArrayBuffer>);
      }
      await out.close();
    });
    return { ok: true, value: undefined };
  } catch (cause) {
    return saveFailed(cause);
  }
}

export function saveFailed(cause: unknown): ActionResult {
  const full = cause instanceof DOMException && cause.name === 'QuotaExceededError';
  return full ? diskFull : unreadable;
}

const diskFull: ActionResult = {
  ok: false,
  error: ownError(t, 'diskFull', 'STORE_FULL'),
};

const unreadable: ActionResult = {
  ok: false,
  error: ownError(t, 'notSaved'),
};
