// Reads originals, and detects originals that have changed. No file stays open between reads, so the person can delete
// the file or remove its disk.

import { closeSync, constants, fstatSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import type { FileSource } from '@rockpool/client-core';
import { packFolder } from '@rockpool/client-core/for-file-commands';
import type { Bytes } from '@rockpool/protocol';
import { ReportedError } from '../failure.ts';
import { type FileCalls, fileCalls } from './file-calls.ts';
import { fileOfMember, hasStamp, type Original, type OriginalFile } from './original.ts';

/** The number of open files is limited, because one slice of a folder can span thousands of files. */
const OPEN_FILES_MAX = 16;
const CHECKS_AT_ONCE = 32;

export interface Change {
  readonly path: Buffer;
  /** `cannot be read` does not mean that the file has changed, because the file's disk or server may answer again later. */
  readonly how:
    | 'cannot be read'
    | 'was moved or deleted'
    | 'became shorter'
    | 'grew'
    | 'was changed';
}

/** Returns a source whose reads reject if a needed file has changed. Throws FOLDER_TOO_LARGE if the folder cannot be packed. */
export function sourceOfOriginal(original: Original, name: string, mediaType = ''): FileSource {
  const [withCalls, enqueue] = [fileCalls(), limitTo(OPEN_FILES_MAX)];
  const readerOf = (file: () => OriginalFile) => (offset: number, length: number) =>
    enqueue(() => withCalls((calls) => readUnchanged(calls, file(), offset, length)));
  let source: FileSource;
  if ('members' in original) {
    const members = original.members.map((member) => {
      return { ...member, read: readerOf(() => fileOfMember(original, member)) };
    });
    const packed = packFolder(name, members, { marksBinaryPaths: original.marksBinaryPaths });
    if (!packed.ok) throw new ReportedError(packed.error);
    source = { ...packed.value, isUnchanged: async () => !(await firstChange(original)) };
  } else source = { name, mediaType, size: original.size, read: readerOf(() => original) };
  return {
    ...source,
    async read(offset, length) {
      await setImmediate();
      return source.read(offset, Math.max(0, Math.min(length, source.size - offset)));
    },
  };
}

async function readUnchanged(
  calls: FileCalls,
  file: OriginalFile,
  offset: number,
  length: number,
): Promise<Bytes> {
  // O_NONBLOCK is needed, because if a named pipe has replaced the file, opening the pipe would wait for a writer.
  const descriptor = await calls.open(file.path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const bytes = new Uint8Array(Buffer.allocUnsafeSlow(length).buffer);
    let done = 0;
    while (done < length) {
      const bytesRead = await calls.read(descriptor, bytes.subarray(done), offset + done);
      if (bytesRead === 0) break;
      done += bytesRead;
    }
    // The stamp is checked after the read, so that a change during the read is noticed too.
    const isSame = hasStamp(fstatSync(descriptor, { bigint: true }), file.stamp);
    if (done < length || !isSame) throw new Error('the original has changed');
    return bytes;
  } finally {
    closeSync(descriptor);
  }
}

/** Resolves to the first changed file, or to undefined if all files are unchanged. Never rejects. */
export function firstChange(original: Original): Promise<Change | undefined> {
  return firstOf(original, changeOf);
}

async function changeOf(calls: FileCalls, file: OriginalFile): Promise<Change | undefined> {
  const { path, size, stamp } = file;
  try {
    const stats = await calls.stat(path);
    if (hasStamp(stats, stamp)) return undefined;
    if (stats.size < size) return { path, how: 'became shorter' };
    return { path, how: stats.size > size ? 'grew' : 'was changed' };
  } catch (error) {
    const isGone = ['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '');
    return { path, how: isGone ? 'was moved or deleted' : 'cannot be read' };
  }
}

/** Resolves to true if this process finds exactly these files at their paths, and may read the files. */
export function canRead(original: Original): Promise<boolean> {
  const check = async (calls: FileCalls, file: OriginalFile) => {
    await calls.access(file.path, constants.R_OK);
    return changeOf(calls, file);
  };
  return firstOf(original, check).then(
    (change) => change === undefined,
    () => false,
  );
}

async function firstOf(original: Original, check: typeof changeOf): Promise<Change | undefined> {
  const withCalls = fileCalls();
  if (!('members' in original)) return withCalls((calls) => check(calls, original));
  const files = original.members.filter(({ kind }) => kind !== 'folder');
  for (let at = 0; at < files.length; at += CHECKS_AT_ONCE) {
    const some = files.slice(at, at + CHECKS_AT_ONCE).map((it) => fileOfMember(original, it));
    const changes = await withCalls((calls) => Promise.all(some.map((it) => check(calls, it))));
    const found = changes.find((change) => change !== undefined);
    if (found !== undefined) return found;
    await setImmediate();
  }
  return undefined;
}

function limitTo(runningMax: number) {
  const waiting: (() => void)[] = [];
  let running = 0;
  return async <T>(run: () => Promise<T>): Promise<T> => {
    if (running < runningMax) running++;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await run();
    } finally {
      const next = waiting.shift();
      if (next === undefined) running--;
      else next();
    }
  };
}
