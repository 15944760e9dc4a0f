// Reads a chat export from disk, without extracting any files to disk.

import type { FileHandle } from 'node:fs/promises';
import type { ArchivedFile, ArchiveReader } from '@rockpool/client-core';
import { unwrappedEntries } from '@rockpool/client-core/for-file-commands';
import { type ChatExport, readExport } from '@rockpool/client-core/moving-in';
import { configure, Reader, ZipReader } from '@zip.js/zip.js/lib/zip-core-native.js';
import { slicesOf } from '../../platform/sending/read-pipe.ts';

configure({ useWebWorkers: false });

class DiskReader extends Reader<FileHandle> {
  readonly #file: FileHandle;
  shiftBytes = 0;

  constructor(file: FileHandle, size: number) {
    super(file);
    this.#file = file;
    this.size = size;
  }

  override async readUint8Array(offset: number, length: number) {
    const bytes = new Uint8Array(Math.max(0, Math.min(length, this.size - offset)));
    const { bytesRead } = await this.#file.read(bytes, 0, bytes.length, offset + this.shiftBytes);
    return bytes.subarray(0, bytesRead);
  }
}

/** `file` must stay open until the import has ended. */
export async function openExport(
  path: string,
  file: FileHandle,
  onProgress: (bytes: number, size: number) => void,
): Promise<ChatExport> {
  const disk = new DiskReader(file, (await file.stat()).size);
  const open = async (): Promise<ArchiveReader> => {
    let at = 0;
    const read = (length: number) => {
      at += length;
      return disk.readUint8Array(at - length, length);
    };
    return { read, close: async () => {} };
  };
  return readExport({ path, size: disk.size, open }, () => unzip(file, disk.size), onProgress);
}

async function unzip(file: FileHandle, size: number): Promise<readonly ArchivedFile[]> {
  const entries = await unwrappedEntries(size, async () => {
    const disk = new DiskReader(file, size);
    return {
      entries: await new ZipReader(disk, { checkCrc32: true }).getEntries(),
      shift(bytes) {
        disk.shiftBytes = bytes;
      },
    };
  });
  return entries.flatMap((entry): readonly ArchivedFile[] => {
    if (entry.directory) return [];
    const open = async (): Promise<ArchiveReader> => {
      let fail = (_cause: unknown) => {};
      const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>({
        start(controller) {
          fail = (cause) => controller.error(cause);
        },
      });
      // The stream is closed only after `getData` has verified the checksum.
      void entry
        .getData(writable, { preventClose: true })
        .then(() => writable.close())
        .catch(fail);
      return {
        read: slicesOf(readable, { isPipe: false }),
        close: async () => fail(new Error('it is closed')),
      };
    };
    return [{ path: entry.filename, size: entry.uncompressedSize, open }];
  });
}
