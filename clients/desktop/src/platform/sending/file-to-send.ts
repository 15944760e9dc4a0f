// Finds the files, folders and pipes to send, and checks all of them before the first is offered.

import type { BigIntStats } from 'node:fs';
import { access, constants, type FileHandle, open, realpath, stat } from 'node:fs/promises';
import { countInWords } from '@rockpool/client-core/for-commands';
import type { Bytes } from '@rockpool/protocol';
import { FILE_BYTES_MAX } from '@rockpool/protocol';
import { AgentError } from '../agent-errors.ts';
import { type OriginalFile, stampOf } from '../originals/original.ts';
import type { Attributes } from '../preserved-attributes.ts';
import { type ListedFolder, listFolder } from './list-folder.ts';
import { fileNameOf, filesNamed, type NamedFile, reasonOf } from './named-files.ts';

export const STANDARD_INPUT = '-';
const FAILURES_SHOWN = 10;

/** The item is a file, unless `folder` or `isPipe` is set. */
export interface ItemToSend extends NamedFile {
  readonly folder?: ListedFolder;
  readonly isPipe?: true;
}

export interface FileToSend {
  readonly name: string;
  /** True if the name on the disk is not UTF-8. */
  readonly isNameDecoded: boolean;
  readonly size: number;
  readonly original: OriginalFile;
  readonly attributes: Attributes;
  /** Resolves to true if the content is unchanged, even if the file has been moved or deleted. */
  isUnchanged(): Promise<boolean>;
  /** Resolves to undefined if the file has changed. */
  read(offset: number, length: number): Promise<Bytes | undefined>;
  close(): Promise<void>;
}

interface FindOptions {
  readonly typedBytes?: ((argument: string) => readonly Buffer[]) | undefined;
  readonly isInputDirectory?: boolean;
  readonly signal?: AbortSignal;
}

/**
 * Finds the files, folders and pipes that these paths name. Rejects with SEND_UNREADABLE, which lists why files cannot
 * be sent.
 */
export async function findFilesToSend(
  paths: readonly string[],
  { typedBytes, isInputDirectory, signal }: FindOptions = {},
): Promise<readonly ItemToSend[]> {
  const found: ItemToSend[] = [];
  const failures: string[] = [];
  const counts = new Map<string, number>();
  for (const path of paths) counts.set(path, (counts.get(path) ?? 0) + 1);
  for (const [path, count] of counts) {
    if (path === STANDARD_INPUT && isInputDirectory) {
      failures.push('Standard input is a folder: name it in place of the dash.');
      continue;
    }
    const files = await filesNamed(path, typedBytes);
    // A shell pattern such as *.txt yields one identical path for each file whose name decodes to that path. With fewer
    // paths than files, it is unclear which file is meant.
    if (files.length > count) {
      failures.push(
        `${path}: ${files.length} files have names that look like this, because they are not valid UTF-8. Rename the one to send.`,
      );
      continue;
    }
    for (const file of files) {
      try {
        found.push(await itemToSend(file, signal));
      } catch (error) {
        if (!(error instanceof AgentError) || error.code !== 'SEND_UNREADABLE') throw error;
        failures.push(error.detail);
      }
    }
  }
  if (failures.length === 0) return found;
  const shown = failures.slice(0, FAILURES_SHOWN);
  if (failures.length > shown.length) {
    const more = countInWords(failures.length - shown.length, 'more file', 'more files');
    shown.push(`${more} cannot be sent.`);
  }
  if (found.length > 0) shown.push('Nothing was sent.');
  throw new AgentError('SEND_UNREADABLE', shown.join(' '));
}

/** Rejects with SEND_UNREADABLE. A pipe is not opened yet, because closing the pipe again would end its writer. */
async function itemToSend(file: NamedFile, signal?: AbortSignal): Promise<ItemToSend> {
  if (file.path === STANDARD_INPUT) return { ...file, isPipe: true };
  // A failed `stat` is ignored, because opening the file below fails with the reason.
  const stats = await stat(file.location).catch(() => undefined);
  if (stats?.isDirectory()) return { ...file, folder: await listFolder(file, signal) };
  if (stats?.isFIFO()) {
    await access(file.location, constants.R_OK).catch((error: unknown) => {
      throw new AgentError('SEND_UNREADABLE', `${file.path} ${reasonOf(error)}.`);
    });
    return { ...file, isPipe: true };
  }
  await (await openFileToSend(file)).close();
  return file;
}

/** Rejects with SEND_UNREADABLE if the file cannot be sent. */
export async function openFileToSend({ path, location }: NamedFile): Promise<FileToSend> {
  let handle: FileHandle | undefined;
  try {
    // Without O_NONBLOCK, opening a named pipe would wait for a writer.
    handle = await open(location, constants.O_RDONLY | constants.O_NONBLOCK);
    const stats = await handle.stat({ bigint: true });
    const problem = problemOf(stats);
    if (problem !== undefined) throw new AgentError('SEND_UNREADABLE', `${path} ${problem}.`);
    // A deleted file behind /dev/fd has no path. The agent then cannot read the file itself, and gets the slices from
    // the command.
    const absolute = await realpath(location, 'buffer').catch(() => Buffer.alloc(0));
    return fileOf(location, absolute, handle, stats);
  } catch (error) {
    await handle?.close();
    if (error instanceof AgentError) throw error;
    throw new AgentError('SEND_UNREADABLE', `${path} ${reasonOf(error)}.`, { cause: error });
  }
}

function problemOf(stats: BigIntStats): string | undefined {
  if (!stats.isFile()) return 'is not a regular file';
  return stats.size > FILE_BYTES_MAX ? 'is too large' : undefined;
}

function fileOf(
  location: NamedFile['location'],
  path: Buffer,
  handle: FileHandle,
  before: BigIntStats,
): FileToSend {
  const size = Number(before.size);
  const isUnchanged = async () => {
    const after = await handle.stat({ bigint: true });
    return after.size === before.size && after.mtimeNs === before.mtimeNs;
  };
  const name = fileNameOf(location);
  return {
    name,
    isNameDecoded: !location.toString().endsWith(name),
    size,
    original: { path, size, stamp: stampOf(before) },
    attributes: { modifiedMs: Number(before.mtimeMs), isExecutable: (before.mode & 0o100n) > 0n },
    isUnchanged,
    async read(offset, length) {
      const bytes = new Uint8Array(length);
      for (let at = 0; at < length; ) {
        const { bytesRead } = await handle.read(bytes, at, length - at, offset + at);
        if (bytesRead === 0) return undefined;
        at += bytesRead;
      }
      return (await isUnchanged()) ? bytes : undefined;
    },
    close: () => handle.close(),
  };
}
