// Reads the browser's File objects for the engine, and a pool's files for the page.

import type { FileEntry, FileSource, Id, Rockpool } from '@rockpool/client-core';
import { freeBuffer } from '@rockpool/client-core/free-buffer';
import type { ChosenFile } from '@rockpool/client-core/window';

/** With slices of this size, Chromium needs a third of the CPU time that it needs with slices of 1 MiB. */
const READ_AHEAD_BYTES = 8 * 1024 * 1024;

/** Returns a key that stays the same when the same file is chosen again. */
export function fileKey({ name, size, lastModified }: File): string {
  return `${name}/${size}/${lastModified}`;
}

/**
 * Returns the agent's description of a file whose content only the agent has (see agent-files.ts), or undefined for any
 * other file.
 */
export function chosenOf(file: Blob): ChosenFile | undefined {
  return (file as { readonly chosen?: ChosenFile }).chosen;
}

/** Reads a chosen, pasted or dropped file in slices, never all of it at once. */
export function fileSource(file: File): FileSource {
  const chosen = chosenOf(file);
  return {
    ...(chosen && { chosenId: chosen.id }),
    name: file.name,
    size: file.size,
    mediaType: file.type,
    returnsCopies: true,
    async read(offset, length) {
      return new Uint8Array(await file.slice(offset, offset + length).arrayBuffer());
    },
  };
}

/** Adds a read-ahead buffer, for a caller that reads the file sequentially from start to end. */
export function readingAhead(source: FileSource): FileSource {
  let [start, ahead]: [number, Uint8Array] = [0, new Uint8Array(0)];
  return {
    ...source,
    async read(offset, length) {
      if (offset < start || offset + length > start + ahead.length)
        [start, ahead] = [offset, await source.read(offset, Math.max(length, READ_AHEAD_BYTES))];
      const slice = ahead.slice(offset - start, offset - start + length);
      if (offset + length >= start + ahead.length) {
        freeBuffer(ahead);
        ahead = new Uint8Array(0);
      }
      return slice;
    },
  };
}

/** Reads a complete file of a pool into memory. The caller limits its size. */
export async function readWhole(
  rockpool: Rockpool,
  poolId: Id,
  { id, size, mediaType }: Pick<FileEntry, 'id' | 'size' | 'mediaType'>,
): Promise<Blob> {
  const opened = await rockpool.openFile(poolId, id);
  if (!opened.ok) throw new Error(opened.error.message);
  const content = (await opened.value.read(0, size)) as Uint8Array<ArrayBuffer>;
  return new Blob([content], { type: mediaType });
}

/**
 * Tries to read one byte, which browsers refuse if the file has changed since it was chosen. Data that was already
 * derived from the file is then stale, and must not be sent.
 */
export function isUnchanged(file: File): Promise<boolean> {
  const reading = file.slice(0, 1).arrayBuffer();
  return reading.then(Boolean, () => false);
}
