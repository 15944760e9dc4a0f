// Copies a blob to a new file in the cheapest way that the file system allows.

import { constants, copyFile, type FileHandle, open, rm } from 'node:fs/promises';
import { isDiskFull } from '../disk-full.ts';
import { isHole } from './holes.ts';

/**
 * A copy made by the operating system shows no progress and cannot be interrupted, so only files up to this size are
 * copied that way.
 */
export const SYSTEM_COPY_BYTES_MAX = 32 * 1024 * 1024;
export const PIECE_BYTES = 8 * 1024 * 1024;
/** A direct write (O_DIRECT) must consist of whole sectors. */
const SECTOR_BYTES = 4096;
const WASM_PAGE_BYTES = 65_536;

export interface CopyOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onBytes?: ((bytes: number) => void) | undefined;
}

/** Node's types lack WebAssembly. */
declare const WebAssembly: { Memory: new (size: { initial: number }) => { buffer: ArrayBuffer } };

/**
 * Returns false if no file was made, in which case the caller must copy slices. The caller must set the file's mode.
 * The file at `path` may already have the first `copiedBytes` bytes.
 */
export async function copyCheaply(
  source: { readonly path: string; readonly size: number },
  path: string,
  options: CopyOptions,
  copiedBytes = 0,
): Promise<boolean> {
  const succeeds = (copying: Promise<void>) =>
    copying.then(
      () => true,
      async (error: unknown) => {
        if (isDiskFull(error) || options.signal?.aborted) throw error;
        await rm(path, { force: true });
        return false;
      },
    );
  options.signal?.throwIfAborted();
  if (copiedBytes > 0) return succeeds(copyDirectly(source, path, options, copiedBytes));
  const { COPYFILE_EXCL, COPYFILE_FICLONE, COPYFILE_FICLONE_FORCE } = constants;
  const isSmall = source.size <= SYSTEM_COPY_BYTES_MAX;
  // A clone shares the disk blocks of the blob, and takes neither time nor space.
  const clone = isSmall ? COPYFILE_FICLONE : COPYFILE_FICLONE_FORCE;
  if (await succeeds(copyFile(source.path, path, COPYFILE_EXCL | clone))) return true;
  return !isSmall && succeeds(copyDirectly(source, path, options));
}

/** Tries to clone `source`. If the result is true, the clone exists at `path`. */
export function canClone(source: string, path: string): Promise<boolean> {
  const { COPYFILE_EXCL, COPYFILE_FICLONE_FORCE } = constants;
  return copyFile(source, path, COPYFILE_EXCL | COPYFILE_FICLONE_FORCE).then(
    () => true,
    () => false,
  );
}

/** A direct write needs page-aligned memory, which WebAssembly memory provides and a Buffer does not. */
export function directMemory(): ArrayBuffer {
  return new WebAssembly.Memory({ initial: (2 * PIECE_BYTES) / WASM_PAGE_BYTES }).buffer;
}

/**
 * Copies with O_DIRECT, which bypasses the system's cache and so saves a copy in memory and the long flush at the end.
 * `copiedBytes` must be a multiple of `PIECE_BYTES`.
 */
export async function copyDirectly(
  { path: from, size }: { readonly path: string; readonly size: number },
  path: string,
  { signal, onBytes }: CopyOptions,
  copiedBytes = 0,
  buffer = directMemory(),
): Promise<void> {
  if (!('O_DIRECT' in constants)) throw new Error('this system has no direct writes');
  const { O_WRONLY, O_CREAT, O_EXCL, O_NOFOLLOW, O_DIRECT } = constants;
  const source = await open(from);
  let target: FileHandle | undefined;
  const readPiece = async (at: number) => {
    const length = Math.max(0, Math.min(PIECE_BYTES, size - at));
    const sectors = Math.ceil(length / SECTOR_BYTES);
    const piece = new Uint8Array(buffer, at % (2 * PIECE_BYTES), sectors * SECTOR_BYTES);
    const { bytesRead } = await source.read(piece, 0, length, at);
    if (bytesRead < length) throw new Error('the blob is too short');
    return piece;
  };
  try {
    const opening = copiedBytes === 0 ? O_CREAT | O_EXCL : O_NOFOLLOW;
    target = await open(path, O_WRONLY | O_DIRECT | opening, 0o600);
    for (let at = copiedBytes, piece = await readPiece(at); at < size; at += PIECE_BYTES) {
      signal?.throwIfAborted();
      onBytes?.(at);
      const writing = isHole(piece)
        ? { bytesWritten: piece.length }
        : target.write(piece, 0, piece.length, at);
      const [{ bytesWritten }, next] = await Promise.all([writing, readPiece(at + PIECE_BYTES)]);
      if (bytesWritten < piece.length) throw new Error('a part was not written');
      piece = next;
    }
    await target.truncate(size);
  } finally {
    await Promise.all([source.close(), target?.close()]);
  }
}
