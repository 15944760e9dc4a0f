// Writes a received folder into a directory that the person has chosen. Everything goes into a new subfolder, so
// nothing is overwritten.

import { numberedFileName } from '@rockpool/client-core';
import { writeContent } from '../save-to-disk.ts';
import type { ReceivedMember } from './received-folder.ts';

/** Several files are written in parallel, because browsers take milliseconds to close a file, however small it is. */
const FILES_AT_ONCE = 8;
const NUMBER_MAX = 10_000;

export interface WrittenFolder {
  readonly name: string;
  /** Paths that the browser does not let a page write, such as those of shortcuts. */
  readonly refused: readonly string[];
}

export async function writeFolder(
  parent: FileSystemDirectoryHandle,
  { name, members }: { readonly name: string; readonly members: readonly ReceivedMember[] },
  { signal, onBytes }: { readonly signal: AbortSignal; onBytes(bytes: number): void },
): Promise<WrittenFolder> {
  const top = await newFolder(parent, name);
  const folders = new Map([['', Promise.resolve(top)]]);
  const folderAt = (names: readonly string[]): Promise<FileSystemDirectoryHandle> => {
    const folder =
      folders.get(names.join('/')) ??
      folderAt(names.slice(0, -1)).then((outer) =>
        outer.getDirectoryHandle(names.at(-1) ?? '', { create: true }),
      );
    folders.set(names.join('/'), folder);
    return folder;
  };
  let written = 0;
  const write = async (member: ReceivedMember) => {
    const { kind, names, size } = member;
    const folder = await folderAt(kind === 'folder' ? names : names.slice(0, -1));
    if (kind === 'folder') return;
    const read = async (offset: number, length: number) => {
      signal.throwIfAborted();
      const slice = await member.read(offset, length);
      written += slice.length;
      onBytes(written);
      return slice;
    };
    const target = await folder.getFileHandle(names.at(-1) ?? '', { create: true });
    await writeContent({ size, read }, target);
  };
  const refused: string[] = [];
  const failures: unknown[] = [];
  const waiting = members.values();
  const work = async () => {
    for (const member of waiting) {
      if (signal.aborted || failures.length > 0) return;
      await write(member).catch((cause) =>
        cause instanceof TypeError ? refused.push(member.shownPath) : failures.push(cause),
      );
    }
  };
  await Promise.all(Array.from({ length: FILES_AT_ONCE }, work));
  signal.throwIfAborted();
  if (failures.length > 0) throw failures[0];
  return { name: top.name, refused };
}

async function newFolder(parent: FileSystemDirectoryHandle, name: string) {
  for (let number = 1; number <= NUMBER_MAX; number++) {
    const tried = numberedFileName(name, number);
    try {
      await parent.getDirectoryHandle(tried);
    } catch (cause) {
      const fault = cause instanceof DOMException ? cause.name : '';
      if (fault === 'NotFoundError') return parent.getDirectoryHandle(tried, { create: true });
      // A `TypeMismatchError` means that a file has this name, so the next name is tried.
      if (fault !== 'TypeMismatchError') throw cause;
    }
  }
  throw new Error('all names for the folder are taken');
}
