// Copies the verified start of a blob to a temporary file while the rest is downloaded, so that little is left to save at the end.

import { mkdir, rm, statfs } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  canClone,
  copyDirectly,
  directMemory,
  PIECE_BYTES,
  SYSTEM_COPY_BYTES_MAX,
} from './copy-file.ts';
import { temporaryPath } from './temporary-files.ts';

const POLL_MS = 100;
/**
 * After this many polls without progress the copy is abandoned, so that a slow, paused or deleted download leaves no
 * temporary file in the directory.
 */
const IDLE_POLLS_MAX = 50;

/** The first `size` bytes of the file at `path` never change. */
export interface BlobStart {
  readonly path: string;
  readonly size: number;
}

/** The temporary file at `path` contains the first `blob.size` bytes of the blob. */
export interface PartialCopy {
  readonly path: string;
  readonly blob: BlobStart;
}

export interface EarlyCopyOptions {
  readonly directory: string;
  /** This is the size of the whole file. */
  readonly size: number;
  /** Resolves to the verified start of the blob, or to undefined once the blob is complete. */
  verified(): Promise<BlobStart | undefined>;
  /** When this signal aborts, the copy ends and returns what has been copied so far. */
  readonly enough: AbortSignal;
  /** When this signal aborts, the copy stops at once and leaves no file behind. */
  readonly signal: AbortSignal;
}

/** The caller must remove the returned temporary file. Never rejects. */
export async function copyEarly(options: EarlyCopyOptions): Promise<PartialCopy | undefined> {
  const path = temporaryPath(options.directory);
  // A failure is ignored, because the whole file is then saved from its start, which reports the same problem.
  const blob = await follow(path, options).catch(() => undefined);
  if (blob !== undefined) return { path, blob };
  // If the file cannot be removed, the next command removes it.
  await rm(path, { force: true }).catch(() => {});
  return undefined;
}

async function follow(path: string, options: EarlyCopyOptions): Promise<BlobStart | undefined> {
  const { directory, enough, signal } = options;
  if (options.size <= SYSTEM_COPY_BYTES_MAX) return undefined;
  await mkdir(directory, { recursive: true });
  const { bavail, bsize } = await statfs(directory);
  // The download may need the same disk, and must not fail because the copy has used the space.
  if (bavail * bsize < 3 * options.size) return undefined;
  const memory = directMemory();
  let copied: BlobStart | undefined;
  for (let idlePolls = 0; idlePolls < IDLE_POLLS_MAX && !signal.aborted; idlePolls++) {
    const verified = enough.aborted ? undefined : await options.verified();
    if (verified === undefined) return copied;
    if (copied !== undefined && copied.path !== verified.path) return undefined;
    const blob = { path: verified.path, size: verified.size - (verified.size % PIECE_BYTES) };
    if (blob.size > (copied?.size ?? 0)) {
      // If cloning works, no early copy is needed, because a clone of the whole file will take neither time nor space.
      if (copied === undefined && (await canClone(blob.path, path))) return undefined;
      await copyDirectly(blob, path, { signal }, copied?.size, memory);
      [copied, idlePolls] = [blob, 0];
    }
    // The sleep rejects only if `enough` aborts, which the next iteration handles.
    await sleep(POLL_MS, undefined, { signal: enough }).catch(() => {});
  }
  return undefined;
}
