// Writes and reads ZIP files, as streams. Loaded only when somebody exports, imports or saves a folder.

import type { ArchivedFile, ExportedFile } from '@rockpool/client-core';
import { BlobReader, configure, ZipReader, ZipWriter } from '@zip.js/zip.js/lib/zip-core-native.js';
import { streamReader } from './stream-reader.ts';

// The page's Content-Security-Policy allows no scripts of this library.
configure({ useWebWorkers: false });

/** Some programs cannot read ZIP64, which larger files and more than 65,535 entries need. */
const PLAIN_ZIP_BYTES_MAX = 1024 * 1024 * 1024;

export interface ZipContent {
  /** An estimate. */
  readonly bytes: number;
  readonly files: readonly ZipEntry[];
}

export interface ZipEntry extends Pick<ExportedFile, 'path' | 'content'> {
  readonly kind?: 'file' | 'executable' | 'folder';
  readonly modifiedMs?: number;
}

export async function writeZip(
  { bytes, files }: ZipContent,
  out: WritableStream<Uint8Array>,
  { signal, onBytes }: { readonly signal: AbortSignal; onBytes(bytes: number): void },
): Promise<void> {
  const zip = new ZipWriter(out, {
    // Most files are compressed already.
    level: 0,
    signal,
    ...(bytes < PLAIN_ZIP_BYTES_MAX && files.length < 0xffff ? { zip64: false } : {}),
  });
  let written = 0;
  for (const { path, content, kind, modifiedMs } of files) {
    const time = modifiedMs === undefined ? {} : { lastModDate: zipDate(modifiedMs) };
    if (kind === 'folder') {
      await zip.add(path, undefined, { ...time, directory: true });
      continue;
    }
    const pieces = content()[Symbol.asyncIterator]();
    const readable = new ReadableStream<Uint8Array>({
      async pull(controller) {
        const { done, value } = await pieces.next();
        if (done) return controller.close();
        written += value.length;
        onBytes(written);
        controller.enqueue(value);
      },
    });
    await zip.add(path, readable, { ...time, executable: kind === 'executable' });
  }
  await zip.close();
}

/** A sender may state any time, but a ZIP file has none after 2107. */
function zipDate(timeMs: number): Date {
  return new Date(Math.min(timeMs, Date.UTC(2107, 0)));
}

export async function readZip(file: Blob): Promise<readonly ArchivedFile[]> {
  const entries = await new ZipReader(new BlobReader(file)).getEntries();
  return entries.flatMap((entry): readonly ArchivedFile[] => {
    if (entry.directory) return [];
    const open = async () => {
      const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
      // The reader gets the same failure.
      entry.getData(writable).catch((cause) => writable.abort(cause).catch(() => {}));
      return streamReader(readable);
    };
    return [{ path: entry.filename, size: entry.uncompressedSize, open }];
  });
}
