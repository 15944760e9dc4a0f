// [FOLD-18] Defines the file format of a bundle: a manifest with batches of changes to a shared folder, followed by the
// content of the changed files.

import {
  array,
  type Bytes,
  bytes,
  bytesUpTo,
  concatBytes,
  decodeCbor,
  encodeCbor,
  map,
  oneOf,
  toHex,
  tuple,
  uint,
} from '@rockpool/protocol';
import { BUNDLE_BATCHES_MAX } from '@rockpool/protocol/limits';
import {
  FOLDER_BATCH_BYTES_MAX,
  FOLDER_BATCH_CHANGES_MAX,
  FOLDER_CHUNK,
  FOLDER_FILE_BYTES_MAX,
} from '@rockpool/protocol/live';
import type { FileSource } from '../../blocks/files/file-source.ts';
import { blockBytesOf, blockCountOf, bytesOf, HASH_BYTES, lengthOf } from './file-chunks.ts';
import { MANIFEST_BYTES_MAX } from './limits.ts';

const LENGTH_BYTES = 4;
const manifestSchema = map(
  {
    v: oneOf(1),
    batches: array(bytesUpTo(FOLDER_BATCH_BYTES_MAX), BUNDLE_BATCHES_MAX),
    files: array(
      tuple(bytes(HASH_BYTES), uint(FOLDER_FILE_BYTES_MAX)),
      BUNDLE_BATCHES_MAX * FOLDER_BATCH_CHANGES_MAX,
    ),
  },
  { times: array(uint(), BUNDLE_BATCHES_MAX) },
);
/** Each batch and each file adds at most this many bytes of overhead to the manifest. */
export const MANIFEST_ENTRY_BYTES = 48;

export interface BundleContent {
  readonly batches: readonly Bytes[];
  /** Gives the time at which each batch was first uploaded to the backup. Only bundles in the backup have this field. */
  readonly times?: readonly number[] | undefined;
  /** Maps each file's hash to its size. */
  readonly files: ReadonlyMap<string, number>;
  /** Returns a file's block or its list of block hashes, numbered as in FOLDER_CHUNK. The caller must verify it. */
  get(hash: string, chunk: number): Promise<Bytes | undefined>;
}

export interface UnpackedBundle extends BundleContent {
  /** Maps each file's hash to the file's offset in the bundle. */
  readonly offsets: ReadonlyMap<string, number>;
}

/** Returns a chunk's offset and length in the bundle, for a file of `size` bytes that starts at `offset`. */
export function rangeOfChunk(offset: number, size: number, chunk: number): [number, number] {
  if (chunk === FOLDER_CHUNK.hashes) return [offset, hashesBytesOf(size)];
  const block = chunk - FOLDER_CHUNK.firstBlock;
  return [offset + hashesBytesOf(size) + block * blockBytesOf(size), lengthOf(size, block)];
}

/** Returns the bytes that a file adds to a bundle, apart from its entry in the manifest. */
export function packedBytesOf(size: number): number {
  return hashesBytesOf(size) + size;
}

function hashesBytesOf(size: number): number {
  const count = blockCountOf(size);
  return count === 1 ? 0 : count * HASH_BYTES;
}

/**
 * The returned file can be read only once, in order. A read rejects if `get` lacks a chunk. `head` is the part of the
 * bundle before the files.
 */
export function packBundle(content: BundleContent): FileSource & { readonly head: Bytes } {
  const { batches, times, files, get } = content;
  const listed = [...files].map(([hash, size]) => [bytesOf(hash), size]);
  const manifest = encodeCbor({ v: 1, batches, files: listed, ...(times && { times }) });
  const head = concatBytes(new Uint8Array(LENGTH_BYTES), manifest);
  new DataView(head.buffer, head.byteOffset).setUint32(0, manifest.length);
  const chunk = async (hash: string, number: number, length: number) => {
    const content = await get(hash, number);
    if (content?.length !== length) throw new Error('a file has changed while it was packed');
    return content;
  };
  async function* allPieces() {
    yield head;
    for (const [hash, size] of files) {
      if (blockCountOf(size) > 1) yield chunk(hash, FOLDER_CHUNK.hashes, hashesBytesOf(size));
      for (let block = 0; size > 0 && block < blockCountOf(size); block++)
        yield chunk(hash, FOLDER_CHUNK.firstBlock + block, lengthOf(size, block));
    }
  }
  const pieces = allPieces();
  let rest: Bytes = new Uint8Array(0);
  return {
    head,
    name: 'parcel',
    mediaType: '',
    size: [...files.values()].reduce((sum, size) => sum + packedBytesOf(size), head.length),
    async read(_offset, length) {
      const content = new Uint8Array(length);
      for (let filled = 0; filled < length; ) {
        const next = rest.length > 0 ? rest : (await pieces.next()).value;
        if (next === undefined) return content.subarray(0, filled);
        const taken = next.subarray(0, length - filled);
        content.set(taken, filled);
        [filled, rest] = [filled + taken.length, next.subarray(taken.length)];
      }
      return content;
    },
  };
}

/** Returns undefined if the file is not a valid bundle. */
export async function unpackBundle({
  size,
  read,
}: Pick<FileSource, 'size' | 'read'>): Promise<UnpackedBundle | undefined> {
  if (size < LENGTH_BYTES) return undefined;
  const start = await read(0, LENGTH_BYTES);
  const length = new DataView(start.buffer, start.byteOffset).getUint32(0);
  if (length > MANIFEST_BYTES_MAX) return undefined;
  const manifest = decodeCbor(await read(LENGTH_BYTES, length), manifestSchema, MANIFEST_BYTES_MAX);
  if (!manifest.ok) return undefined;
  const [files, offsets] = [new Map<string, number>(), new Map<string, number>()];
  let end = LENGTH_BYTES + length;
  for (const [hash, fileSize] of manifest.value.files) {
    files.set(toHex(hash), fileSize);
    offsets.set(toHex(hash), end);
    end += packedBytesOf(fileSize);
  }
  const get = async (hash: string, chunk: number) => {
    const [fileSize, offset] = [files.get(hash), offsets.get(hash)];
    if (fileSize === undefined || offset === undefined) return undefined;
    return read(...rangeOfChunk(offset, fileSize, chunk));
  };
  const { batches, times } = manifest.value;
  return end === size ? { batches, times, files, offsets, get } : undefined;
}
