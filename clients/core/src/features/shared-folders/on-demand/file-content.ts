// [FOLD-7] [FOLD-10] Handles file content on an on-demand device: reads files from computers, and hashes the device's
// own files.

import { type Bytes, concatBytes, toHex } from '@rockpool/protocol';
import { FOLDER_CHUNK, type FolderContent } from '@rockpool/protocol/live';
import type { CryptoPort } from '../../../base/ports.ts';
import type { FileSource } from '../../../blocks/files/file-source.ts';
import type { BundleContent } from '../bundle-file.ts';
import { blockBytesOf, blockCountOf, HASH_BYTES, hashAt, lengthOf } from '../file-chunks.ts';

type Hasher = Pick<CryptoPort, 'sha256'>;
/** Asks one source for a chunk of the given length. */
export type GetChunk = (chunk: number, length: number) => Promise<Bytes | undefined>;

export class ChunkMissing extends Error {}

/** Returns a `read` function that verifies each block, and rejects with ChunkMissing if no source sends the block. */
export async function readerOf(
  crypto: Hasher,
  { size, data }: FolderContent,
  holders: () => Promise<readonly GetChunk[]>,
): Promise<FileSource['read']> {
  const fetch = async (chunk: number, hash: string, length: number) => {
    for (const get of await holders()) {
      const content = await get(chunk, length);
      if (content?.length === length && toHex(await crypto.sha256(content)) === hash)
        return content;
    }
    throw new ChunkMissing('no connected computer sends this part of the file');
  };
  const [count, blockBytes] = [blockCountOf(size), blockBytesOf(size)];
  const hashes =
    count > 1 ? toHex(await fetch(FOLDER_CHUNK.hashes, data, count * HASH_BYTES)) : data;
  // The last block is cached, because players and viewers read a block in several steps.
  let last: readonly [block: number, content: Bytes] | undefined;
  const blockAt = async (block: number) => {
    if (last?.[0] === block) return last[1];
    const chunk = FOLDER_CHUNK.firstBlock + block;
    const content = await fetch(chunk, hashAt(hashes, block), lengthOf(size, block));
    last = [block, content];
    return content;
  };
  if (count === 1 && size > 0) await blockAt(0);
  return async (offset, length) => {
    const end = Math.min(size, offset + length);
    if (end <= offset) return new Uint8Array(0);
    const first = Math.floor(offset / blockBytes);
    const needed = { length: Math.ceil(end / blockBytes) - first };
    const blocks = await Promise.all(Array.from(needed, (_, at) => blockAt(first + at)));
    return concatBytes(...blocks).slice(offset - first * blockBytes, end - first * blockBytes);
  };
}

/**
 * Hashes a file. The returned `get` reads the file again, and returns undefined for a block that has changed since it
 * was hashed.
 */
export async function hashed(
  crypto: Hasher,
  { size, read }: FileSource,
): Promise<{ readonly data: string; readonly get: BundleContent['get'] }> {
  const blockAt = (block: number) => read(block * blockBytesOf(size), lengthOf(size, block));
  const hashes = new Uint8Array(blockCountOf(size) * HASH_BYTES);
  for (let block = 0; block < blockCountOf(size); block++)
    hashes.set(await crypto.sha256(await blockAt(block)), block * HASH_BYTES);
  const inHex = toHex(hashes);
  return {
    data: blockCountOf(size) === 1 ? inHex : toHex(await crypto.sha256(hashes)),
    async get(_hash, chunk) {
      if (chunk === FOLDER_CHUNK.hashes) return hashes;
      const block = chunk - FOLDER_CHUNK.firstBlock;
      const content = await blockAt(block);
      return toHex(await crypto.sha256(content)) === hashAt(inHex, block) ? content : undefined;
    },
  };
}
