// Writes and reads ZIP files as streams. The module is loaded only when somebody exports, imports or saves a folder.

import { type ArchivedFile, type ExportedFile, unwrappedEntries } from '@rockpool/client-core';
import {
  BlobReader,
  configure,
  Reader,
  ZipReader,
  ZipWriter,
} from '@zip.js/zip.js/lib/zip-core-native.js';
import { streamReader } from './stream-reader.ts';

// The page's Content-Security-Policy does not allow the worker scripts of zip.js.
configure({ useWebWorkers: false });

/** Smaller archives avoid ZIP64, which some programs cannot read. Large files and more than 65,535 entries need ZIP64. */
const PLAIN_ZIP_BYTES_MAX = 1024 * 1024 * 1024;

const BATCH_BYTES = 1024 * 1024;

export interface ZipContent {
  /** The estimated total size. */
  readonly bytes: number;
  readonly files: readonly ZipEntry[];
}

export interface ZipEntry extends Pick<ExportedFile, 'path' | 'content'> {
  readonly kind?: 'file' | 'executable' | 'folder';
  readonly modifiedMs?: number;
}

interface Progress {
  readonly signal: AbortSignal;
  onBytes(bytes: number): void;
}

/** Releases its lock on `out` even after a failure, so that the caller can abort the stream. */
export async function writeZip(
  content: ZipContent,
  out: WritableStream<Uint8Array>,
  progress: Progress,
): Promise<void> {
  const writer = out.getWriter();
  await writeEntries(content, batched(writer), progress).finally(() => writer.releaseLock());
}

async function writeEntries(
  { bytes, files }: ZipContent,
  out: WritableStream<Uint8Array>,
  { signal, onBytes }: Progress,
): Promise<void> {
  const zip = new ZipWriter(out, {
    // The entries are stored uncompressed, because most files are compressed already.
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

/**
 * Collects small writes into batches, because each ZIP entry causes several small writes, and each write to a file
 * takes about a millisecond.
 */
function batched(writer: WritableStreamDefaultWriter<Uint8Array>): WritableStream<Uint8Array> {
  let batch = new Uint8Array(BATCH_BYTES);
  let length = 0;
  const flush = async () => {
    if (length === 0) return;
    const full = batch.subarray(0, length);
    [batch, length] = [new Uint8Array(BATCH_BYTES), 0];
    await writer.write(full);
  };
  return new WritableStream({
    async write(chunk) {
      if (length + chunk.length > BATCH_BYTES) await flush();
      if (chunk.length > BATCH_BYTES) return writer.write(chunk);
      batch.set(chunk, length);
      length += chunk.length;
    },
    close: () => flush().then(() => writer.close()),
  });
}

/** Caps the time, because a sender may state any time, and ZIP cannot store dates after 2107. */
function zipDate(timeMs: number): Date {
  return new Date(Math.min(timeMs, Date.UTC(2107, 0)));
}

class ShiftedReader extends Reader<Blob> {
  rest: BlobReader;

  constructor(file: Blob) {
    super(file);
    this.size = file.size;
    this.rest = new BlobReader(file);
  }

  override readUint8Array(offset: number, length: number) {
    return this.rest.readUint8Array(offset, length);
  }

  override createReadable(...range: Parameters<BlobReader['createReadable']>) {
    return this.rest.createReadable(...range);
  }
}

/** With `checkCrc32`, reading a damaged entry rejects, but only when a read goes past the entry's last byte. */
export async function readZip(
  file: Blob,
  options: { readonly checkCrc32?: boolean } = {},
): Promise<readonly ArchivedFile[]> {
  const entries = await unwrappedEntries(file.size, async () => {
    const reader = new ShiftedReader(file);
    return {
      entries: await new ZipReader(reader, options).getEntries(),
      shift(bytes) {
        reader.rest = new BlobReader(file.slice(bytes));
      },
    };
  });
  return entries.flatMap((entry): readonly ArchivedFile[] => {
    if (entry.directory) return [];
    const open = async () => {
      const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
      // A failure is passed on through the stream, so the stream's reader reports it.
      entry.getData(writable).catch((cause) => writable.abort(cause).catch(() => {}));
      return streamReader(readable);
    };
    return [{ path: entry.filename, size: entry.uncompressedSize, open }];
  });
}
