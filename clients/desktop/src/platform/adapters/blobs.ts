// Stores each blob as one file on disk, written in place. The engine's blob names are random numbers or hashes in hex.
// Any other name is refused, because it could be a path. A blob can also be a person's original file that is read in
// place.

import { readdir, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { BlobPort } from '@rockpool/client-core';
import { DiskFullError, isDiskFull } from '../disk-full.ts';
import type { Original } from '../originals/original.ts';
import { diskReserve } from './disk-reserve.ts';
import { InPlaceOriginals } from './in-place-originals.ts';
import { type OpenFile, OpenFiles } from './open-files.ts';

const NAME = /^[0-9a-f]{1,64}$/;

export interface FileBlobs extends BlobPort {
  /** Finishes and flushes running writes, then closes every file. */
  close(): Promise<void>;
}

/** Wraps the file system calls that depend on free space. Tests replace these calls to simulate a full disk. */
export interface Disk {
  freeBytes(path: string): Promise<number>;
  write(file: OpenFile, data: Uint8Array, position: number): Promise<number>;
}

const realDisk: Disk = {
  async freeBytes(path) {
    const { bavail, bsize } = await statfs(path);
    return bavail * bsize;
  },
  async write(file, data, position) {
    return (await file.write(data, 0, data.length, position)).bytesWritten;
  },
};

export function fileBlobs(directory: string, disk: Disk = realDisk): FileBlobs {
  const files = new OpenFiles();
  const originals = new InPlaceOriginals(directory);
  const ifSpace = diskReserve(directory, () => disk.freeBytes(directory));
  const rethrow = (error: unknown) => {
    throw isDiskFull(error) ? new DiskFullError(directory, { cause: error }) : error;
  };

  return {
    async write(name, offset, data) {
      const path = pathOf(directory, name);
      const write = (file: OpenFile) =>
        ifSpace(data.length, () => writeAll(file, data, offset, disk));
      await files.use(path, 'write', write).catch(rethrow);
    },
    async read(name, offset, length) {
      const path = pathOf(directory, name);
      if (await originals.has(name)) return originals.read(name, offset, length);
      const read = await files.use(path, 'read', (file) => readAll(file, offset, length));
      return read ?? new Uint8Array(0);
    },
    async link(name, original) {
      pathOf(directory, name);
      return originals.add(name, original as Original).then(() => true, rethrow);
    },
    async flush(name) {
      await files.flush(pathOf(directory, name)).catch(rethrow);
    },
    freeBytes: () => disk.freeBytes(directory),
    async size(name) {
      if (await originals.has(name)) return originals.size(name);
      return (await stat(pathOf(directory, name)).catch(ignoreMissing))?.size;
    },
    async remove(name) {
      const path = pathOf(directory, name);
      await originals.remove(name);
      await files.discard(path);
      await rm(path, { force: true });
    },
    async names() {
      const names = [...(await readdir(directory)), ...(await originals.names())];
      return names.filter((name) => NAME.test(name));
    },
    close: () => files.close(),
  };
}

async function readAll(file: OpenFile, offset: number, length: number): Promise<Uint8Array> {
  const data = new Uint8Array(Buffer.allocUnsafeSlow(length).buffer);
  let done = 0;
  while (done < length) {
    const { bytesRead } = await file.read(data, done, length - done, offset + done);
    if (bytesRead === 0) break;
    done += bytesRead;
  }
  return done === length ? data : data.slice(0, done);
}

async function writeAll(
  file: OpenFile,
  data: Uint8Array,
  offset: number,
  disk: Disk,
): Promise<void> {
  let done = 0;
  while (done < data.length) done += await disk.write(file, data.subarray(done), offset + done);
}

function pathOf(directory: string, name: string): string {
  if (!NAME.test(name)) throw new RangeError('the name of a blob must have 1 to 64 hex digits');
  return join(directory, name);
}

function ignoreMissing(error: unknown): undefined {
  if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
  throw error;
}
