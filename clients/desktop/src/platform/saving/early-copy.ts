// Copies the verified start of a blob to a temporary file while the rest is downloaded, so that little is left to save at the end.

import { mkdir, rm, statfs } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  AT_ONCE_BYTES_MAX,
  canClone,
  copyDirectly,
  directMemory,
  PIECE_BYTES,
} from './copy-file.ts';
import { temporaryPath } from './temporary-files.ts';

const POLL_MS = 100;
/** The copy of a download that is slow, paused or deleted is given up, so that it does not stay in the directory. */
const IDLE_POLLS_MAX = 50;

/** The first `size` bytes of the file at `path` never change. */
export interface BlobStart {
  readonly path: string;
  readonly size: number;
}

/** The temporary file at `path` has these bytes of the blob. */
export interface Begun {
  readonly path: string;
  readonly blob: BlobStart;
}

export interface EarlyCopyOptions {
  readonly directory: string;
  /** Of the whole file. */
  readonly size: number;
  /** Resolves to undefined once the blob is complete. */
  verified(): Promise<BlobStart | undefined>;
  /** Makes it return what it has. */
  readonly enough: AbortSignal;
  /** Makes it stop at once, and leave nothing. */
  readonly signal: AbortSignal;
}

/** The caller must remove the file that it gets. Never rejects. */
export async function copyEarly(options: EarlyCopyOptions): Promise<Begun | undefined> {
  const path = temporaryPath(options.directory);
  // The whole file is then saved from its start, which reports the same problem.
  const blob = await follow(path, options).catch(() => undefined);
  if (blob !== undefined) return { path, blob };
  // What stays is removed by the next command.
  await rm(path, { force: true }).catch(() => {});
  return undefined;
}

async function follow(path: string, options: EarlyCopyOptions): Promise<BlobStart | undefined> {
  const { directory, enough, signal } = options;
  if (options.size <= AT_ONCE_BYTES_MAX) return undefined;
  await mkdir(directory, { recursive: true });
  const { bavail, bsize } = await statfs(directory);
  // The download may need the same disk, and must not fail for the copy.
  if (bavail * bsize < 3 * options.size) return undefined;
  const memory = directMemory();
  let copied: BlobStart | undefined;
  for (let idlePolls = 0; idlePolls < IDLE_POLLS_MAX && !signal.aborted; idlePolls++) {
    const verified = enough.aborted ? undefined : await options.verified();
    if (verified === undefined) return copied;
    if (copied !== undefined && copied.path !== verified.path) return undefined;
    const blob = { path: verified.path, size: verified.size - (verified.size % PIECE_BYTES) };
    if (blob.size > (copied?.size ?? 0)) {
      // A clone of the whole file will take neither time nor space.
      if (copied === undefined && (await canClone(blob.path, path))) return undefined;
      await copyDirectly(blob, path, { signal }, copied?.size, memory);
      [copied, idlePolls] = [blob, 0];
    }
    // The pause rejects only if it is cut short.
    await sleep(POLL_MS, undefined, { signal: enough }).catch(() => {});
  }
  return undefined;
}
