// Saves a received file: writes the file under a temporary name, flushes it to the disk, then renames it. Never
// replaces an existing file. The command writes the file, not the agent, so the permissions of the command's user
// apply.

import { constants, type FileHandle, link, mkdir, open } from 'node:fs/promises';
import { join } from 'node:path';
import { numberedFileName, safeFileName } from '@rockpool/client-core/for-file-commands';
import type { Bytes } from '@rockpool/protocol';
import { HAS_BINARY_NAMES } from '@rockpool/system/abilities';
import { markAsDownloaded } from '@rockpool/system/download-mark';
import { NO_HARD_LINKS, remove, rename, syncDirectory } from '@rockpool/system/files';
import { AgentError } from '../agent-errors.ts';
import { isDiskFull } from '../disk-full.ts';
import { SLICE_BYTES_MAX } from '../frames.ts';
import { nameBytes } from '../name-bytes.ts';
import type { Attributes } from '../preserved-attributes.ts';
import { type CopyOptions, copyCheaply } from './copy-file.ts';
import type { PartialCopy } from './early-copy.ts';
import { isHole } from './holes.ts';
import type { ReceivedFile } from './received-file.ts';
import { temporaryPath } from './temporary-files.ts';

export const NAMES_TRIED_MAX = 10_000;

export interface SaveOptions extends CopyOptions {
  readonly directory: string;
  /** This early partial copy is continued if it comes from the blob that is being saved. */
  readonly begun?: PartialCopy | undefined;
}

interface FileOptions extends SaveOptions {
  readonly attributes?: Attributes | undefined;
  /** True if the name was decoded from bytes that are not UTF-8. */
  readonly isNameDecoded?: boolean;
}

/** Resolves to the saved file's path. On a failure, removes the incomplete file, and rejects with SAVE_FULL or SAVE_FAILED. */
export async function saveFile(file: ReceivedFile, options: FileOptions): Promise<string> {
  const { directory } = options;
  const begun = options.begun?.blob.path === file.path ? options.begun : undefined;
  const temporary = begun?.path ?? temporaryPath(directory);
  try {
    await mkdir(directory, { recursive: true });
    try {
      await write(temporary, file, { ...options, begun });
      const name = safeFileName(file.name);
      const move = (encode?: typeof nameBytes) =>
        moveToFreeName(temporary, directory, name, encode);
      // Some file systems accept only UTF-8 names, so the decoded name is the fallback.
      const keepsBytes = options.isNameDecoded && HAS_BINARY_NAMES;
      const path = await (keepsBytes ? move(nameBytes).catch(() => move()) : move());
      await syncDirectory(directory);
      return path;
    } finally {
      await remove(temporary);
    }
  } catch (error) {
    throw saveError(error, directory);
  }
}

async function write(path: string, file: ReceivedFile, options: FileOptions): Promise<void> {
  const { attributes, begun } = options;
  const mode = attributes?.isExecutable ? 0o777 : 0o666;
  const { path: source, size } = file;
  const isCopied =
    source !== undefined &&
    (await copyCheaply({ path: source, size }, path, options, begun?.blob.size));
  // `wx` fails if the path exists, and so never follows a symbolic link.
  const handle = await open(
    path,
    isCopied ? constants.O_WRONLY | constants.O_NOFOLLOW : 'wx',
    mode,
  );
  try {
    // The mode is set, because the copy has the mode of the blob. A failure is ignored, because some file systems have
    // no modes.
    if (isCopied) await handle.chmod(mode & ~process.umask()).catch(() => {});
    else await writeSlices(file, handle, options);
    await markAsDownloaded([path]);
    if (attributes) {
      // A failure is ignored, because some file systems store no times.
      await handle.utimes(new Date(), secondsOf(attributes.modifiedMs)).catch(() => {});
    }
    await handle.sync();
  } finally {
    await handle.close();
  }
}

async function writeSlices(
  file: ReceivedFile,
  handle: FileHandle,
  options: CopyOptions,
): Promise<void> {
  let offset = 0;
  const writeSlice = async (bytes: Bytes) => {
    if (!isHole(bytes)) await writeAll(handle, bytes, offset);
    offset += bytes.length;
  };
  await copySlices(file, writeSlice, options);
  await handle.truncate(file.size);
}

/** Converts milliseconds to seconds. The extra half microsecond keeps rounding from losing a millisecond. */
export function secondsOf(ms: number): number {
  return ms / 1000 + 5e-7;
}

export async function copySlices(
  file: Pick<ReceivedFile, 'size' | 'read'>,
  write: (bytes: Bytes) => Promise<void>,
  { signal, onBytes }: CopyOptions,
): Promise<void> {
  for (let offset = 0; offset < file.size; ) {
    signal?.throwIfAborted();
    const length = Math.min(SLICE_BYTES_MAX, file.size - offset);
    const bytes = await file.read(offset, length);
    if (bytes.length !== length) throw new AgentError('ENTRY_UNKNOWN');
    await write(bytes);
    offset += length;
    onBytes?.(offset);
  }
}

export async function writeAll(handle: FileHandle, bytes: Bytes, offset?: number): Promise<void> {
  for (let at = 0; at < bytes.length; ) {
    const position = offset === undefined ? null : offset + at;
    at += (await handle.write(bytes, at, bytes.length - at, position)).bytesWritten;
  }
}

/** Uses link(), which fails if the name exists, even as a broken symbolic link. rename() would replace an existing file. */
async function moveToFreeName(
  temporary: string,
  directory: string,
  name: string,
  encode?: typeof nameBytes,
): Promise<string> {
  for (let number = 1; number <= NAMES_TRIED_MAX; number++) {
    const numbered = numberedFileName(name, number);
    const bytes = encode?.(numbered);
    const path = bytes
      ? Buffer.concat([Buffer.from(join(directory, '/')), bytes])
      : join(directory, numbered);
    try {
      await link(temporary, path);
      return path.toString();
    } catch (error) {
      const code = codeOf(error);
      if (code === 'EEXIST') continue;
      if (!NO_HARD_LINKS.includes(code)) throw error;
      if (await renameToFreeName(temporary, path)) return path.toString();
    }
  }
  throw new AgentError('SAVE_FAILED', `${directory} has too many files with the name ${name}.`);
}

/**
 * Reserves the name with an empty file, then renames the temporary file over the empty file. Resolves to false if the
 * name exists.
 */
async function renameToFreeName(temporary: string, path: string | Buffer): Promise<boolean> {
  try {
    await (await open(path, 'wx')).close();
  } catch (error) {
    if (codeOf(error) === 'EEXIST') return false;
    throw error;
  }
  await rename(temporary, path);
  return true;
}

export function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : '';
}

/** Converts errors of the file system to AgentError, and returns other errors unchanged. */
export function saveError(error: unknown, directory: string): unknown {
  const code = codeOf(error);
  if (isDiskFull(error)) {
    return new AgentError('SAVE_FULL', directory, { cause: error });
  }
  if (!/^E[A-Z0-9]+$/.test(code)) return error;
  return new AgentError('SAVE_FAILED', `${directory}: ${code}`, { cause: error });
}
