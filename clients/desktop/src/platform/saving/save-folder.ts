// Saves a received folder: writes the folder under a temporary name, flushes it to the disk, then renames it. Never
// replaces anything. Files are written with synchronous calls, which are several times as fast for small files.

import {
  closeSync,
  ftruncateSync,
  futimesSync,
  mkdirSync,
  openSync,
  utimesSync,
  writeSync,
} from 'node:fs';
import { mkdir, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { ArchivedMember, NameRules } from '@rockpool/client-core';
import { pathInWords, safeFileName, safePaths } from '@rockpool/client-core/for-file-commands';
import type { Bytes } from '@rockpool/protocol';
import { markAsDownloaded } from '@rockpool/system/download-mark';
import { remove, rename, syncDirectory, syncTree } from '@rockpool/system/files';
import { AgentError } from '../agent-errors.ts';
import { SLICE_BYTES_MAX } from '../frames.ts';
import { pathBelow } from '../originals/original.ts';
import { isHole } from './holes.ts';
import { nameRulesIn } from './name-rules.ts';
import type { ReceivedFile } from './received-file.ts';
import { codeOf, NAMES_TRIED_MAX, type SaveOptions, saveError, secondsOf } from './save-file.ts';
import { temporaryPath } from './temporary-files.ts';

export interface ReceivedFolder {
  readonly name: string;
  readonly archive: ReceivedFile;
  /** The list has all members of the archive, or the members below one directory, in the archive's order. */
  readonly members: readonly ArchivedMember[];
}

export interface SavedFolder {
  readonly path: string;
  /** Lists the paths inside the folder that were saved under a different name than the sender's. */
  readonly renamed: readonly { readonly from: string; readonly to: string }[];
}

/** On a failure, removes the incomplete folder, and rejects with SAVE_FULL or SAVE_FAILED. */
export async function saveFolder(
  folder: ReceivedFolder,
  options: SaveOptions & { readonly rules?: NameRules },
): Promise<SavedFolder> {
  const { directory } = options;
  const temporary = temporaryPath(directory);
  try {
    await mkdir(directory, { recursive: true });
    await mkdir(temporary);
    try {
      const rules = options.rules ?? nameRulesIn(temporary);
      const { files, directories, renamed } = await writeMembers(
        folder,
        Buffer.from(temporary),
        rules,
        options,
      );
      await markAsDownloaded(files);
      await syncTree(temporary, files, directories);
      const path = await moveToFreeName(temporary, join(directory, safeFileName(folder.name)));
      await syncDirectory(directory);
      return { path, renamed };
    } finally {
      await remove(temporary);
    }
  } catch (error) {
    throw saveError(error, directory);
  }
}

async function writeMembers(
  { archive, members }: ReceivedFolder,
  root: Buffer,
  rules: NameRules,
  options: SaveOptions,
) {
  const paths = safePaths(members, rules);
  const readAt = readAhead(archive, members, options);
  /** The map's keys are paths in Latin-1, with one character for each byte. */
  const folders = new Map<string, { readonly path: Buffer; modifiedMs?: number }>();
  const folderAt = (path: Buffer) => {
    const key = path.toString('latin1');
    if (!folders.has(key)) mkdirSync(path);
    const folder = folders.get(key) ?? { path };
    folders.set(key, folder);
    return folder;
  };
  const files: Buffer[] = [];
  const renamed: SavedFolder['renamed'][number][] = [];
  for (const [at, member] of members.entries()) {
    const { names = [], isRenamed } = paths[at] ?? {};
    const parent = names.slice(0, -1).reduce<Buffer>((above, name) => {
      return folderAt(pathBelow(above, name)).path;
    }, root);
    const path = pathBelow(parent, names.at(-1) ?? new Uint8Array(0));
    if (member.kind === 'folder') folderAt(path).modifiedMs = member.modifiedMs;
    else {
      await writeMember(path, member, readAt);
      files.push(path);
    }
    const to = path.subarray(root.length + 1);
    if (isRenamed) renamed.push({ from: pathInWords(member.path), to: pathInWords(to) });
  }
  // The times of directories are set last, because each new entry changes the time of its directory.
  for (const { path, modifiedMs } of folders.values()) {
    if (modifiedMs !== undefined)
      ifSupported(() => utimesSync(path, new Date(), secondsOf(modifiedMs)));
  }
  const directories = [root, ...folders.values().map(({ path }) => path)];
  return { files, directories, renamed };
}

type ReadAt = (offset: number, lengthMax: number) => Promise<Bytes>;

/** Reads whole slices of the archive, but nothing after the last member. The returned function gives at least one byte. */
function readAhead(
  archive: ReceivedFile,
  members: readonly ArchivedMember[],
  { signal, onBytes }: SaveOptions,
): ReadAt {
  const last = members.at(-1);
  const end = (last?.offset ?? 0) + (last?.size ?? 0);
  let slice: Bytes = new Uint8Array(0);
  let start = 0;
  return async (offset, lengthMax) => {
    if (offset >= start + slice.length) {
      signal?.throwIfAborted();
      onBytes?.(offset - (members[0]?.offset ?? 0));
      start = offset;
      slice = await archive.read(offset, Math.min(SLICE_BYTES_MAX, end - offset));
      if (slice.length === 0) throw new AgentError('ENTRY_UNKNOWN');
    }
    return slice.subarray(offset - start, offset - start + lengthMax);
  };
}

async function writeMember(path: Buffer, member: ArchivedMember, readAt: ReadAt): Promise<void> {
  // `wx` fails if the path exists, including a path that differs only in case on a case-insensitive file system.
  const file = openSync(path, 'wx', member.kind === 'executable' ? 0o777 : 0o666);
  try {
    for (let done = 0; done < member.size; ) {
      const piece = await readAt(member.offset + done, member.size - done);
      if (isHole(piece)) {
        done += piece.length;
        ftruncateSync(file, done);
      } else done += writeSync(file, piece, 0, piece.length, done);
    }
    ifSupported(() => futimesSync(file, new Date(), secondsOf(member.modifiedMs)));
  } finally {
    closeSync(file);
  }
}

/** Some file systems do not allow setting times, so those errors are ignored. */
function ifSupported(setTimes: () => void): void {
  try {
    setTimes();
  } catch (error) {
    if (!['EPERM', 'ENOTSUP', 'ENOSYS', 'EINVAL'].includes(codeOf(error))) throw error;
  }
}

/** An empty directory reserves the name. rename() replaces an empty directory, but would refuse a directory with content. */
async function moveToFreeName(temporary: string, wanted: string): Promise<string> {
  for (let number = 1; number <= NAMES_TRIED_MAX; number++) {
    const path = number === 1 ? wanted : `${wanted} (${number})`;
    try {
      await mkdir(path);
    } catch (error) {
      if (codeOf(error) === 'EEXIST') continue;
      throw error;
    }
    await rename(temporary, path).catch(async (error: unknown) => {
      // A failed clean-up is ignored, because the failed rename is the error to report.
      await rmdir(path).catch(() => {});
      throw error;
    });
    return path;
  }
  throw new AgentError('SAVE_FAILED', `There are too many folders with the name ${wanted}.`);
}
