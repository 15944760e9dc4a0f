// Reads originals, and finds those that have changed. No file stays open between reads, so the person can delete it or
// remove its disk.

import { closeSync, constants, fstatSync, open, read } from 'node:fs';
import { access, stat } from 'node:fs/promises';
import { promisify } from 'node:util';
import { type FileSource, packFolder } from '@rockpool/client-core';
import type { Bytes } from '@rockpool/protocol';
import { ReportedError } from '../failure.ts';
import { fileOfMember, type Original, type OriginalFile, stampOf } from './original.ts';

/** A slice of a folder can have thousands of files. */
const OPEN_FILES_MAX = 16;
const CHECKS_AT_ONCE = 64;

const openFile = promisify(open);
const readFile = promisify(read);

export interface Change {
  readonly path: Buffer;
  readonly how: 'was moved or deleted' | 'became shorter' | 'grew' | 'was changed';
}

/** A read rejects if a file that it needs has changed. Throws FOLDER_TOO_LARGE. */
export function sourceOfOriginal(original: Original, name: string, mediaType = ''): FileSource {
  if (!('members' in original)) {
    const { size } = original;
    const readPart = (offset: number, length: number) =>
      readUnchanged(original, offset, Math.max(0, Math.min(length, size - offset)));
    return { name, size, mediaType, read: readPart };
  }
  const inTurn = limitTo(OPEN_FILES_MAX);
  const packed = packFolder(
    name,
    original.members.map((member) => ({
      ...member,
      read: (offset, length) =>
        inTurn(() => readUnchanged(fileOfMember(original, member), offset, length)),
    })),
  );
  if (!packed.ok) throw new ReportedError(packed.error);
  return { ...packed.value, isUnchanged: async () => (await firstChange(original)) === undefined };
}

async function readUnchanged(file: OriginalFile, offset: number, length: number): Promise<Bytes> {
  // O_NONBLOCK: if a named pipe has replaced the file, opening it would otherwise wait for a writer.
  const descriptor = await openFile(file.path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const bytes = new Uint8Array(Buffer.allocUnsafeSlow(length).buffer);
    let done = 0;
    while (done < length) {
      const { bytesRead } = await readFile(descriptor, bytes, done, length - done, offset + done);
      if (bytesRead === 0) break;
      done += bytesRead;
    }
    // After the read, so that it also covers a change during the read.
    const isSame = stampOf(fstatSync(descriptor, { bigint: true })) === file.stamp;
    if (done < length || !isSame) throw new Error('the original has changed');
    return bytes;
  } finally {
    closeSync(descriptor);
  }
}

/** Undefined if all files are as they were. Never rejects. */
export function firstChange(original: Original): Promise<Change | undefined> {
  return firstOf(original, async ({ path, size, stamp }): Promise<Change | undefined> => {
    const stats = await stat(path, { bigint: true }).catch(() => undefined);
    if (stats === undefined) return { path, how: 'was moved or deleted' };
    if (stampOf(stats) === stamp) return undefined;
    if (stats.size < size) return { path, how: 'became shorter' };
    return { path, how: stats.size > size ? 'grew' : 'was changed' };
  });
}

/** Whether this process finds these very files under their paths, and may read them. */
export async function canRead(original: Original): Promise<boolean> {
  const isDenied = ({ path }: OriginalFile) => access(path, constants.R_OK).catch(() => true);
  return (await firstChange(original)) === undefined && !(await firstOf(original, isDenied));
}

async function firstOf<T>(original: Original, check: (file: OriginalFile) => Promise<T>) {
  if (!('members' in original)) return check(original);
  const files = original.members.filter(({ kind }) => kind !== 'folder');
  for (let at = 0; at < files.length; at += CHECKS_AT_ONCE) {
    const some = files.slice(at, at + CHECKS_AT_ONCE);
    const results = await Promise.all(some.map((it) => check(fileOfMember(original, it))));
    const found = results.find((result) => result !== undefined);
    if (found !== undefined) return found;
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
