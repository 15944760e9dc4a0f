// Encrypts files in blocks of the size that devices exchange, so that the engine's writes replace whole blocks. Block n
// starts at n times the size of an encrypted block, and only the last block may be shorter. An encrypted file has a
// suffix in its name, so that an interrupted conversion can be recognised.

import { KeyedQueues } from '@rockpool/async/serial-queue';
import type { BlobPort } from '@rockpool/client-core';
import { BLOCK_BYTES, type Bytes } from '@rockpool/protocol';
import { CIPHER_OVERHEAD_BYTES, type Cipher } from './cipher.ts';

const SUFFIX = '.locked';
const ENCRYPTED_BLOCK_BYTES = BLOCK_BYTES + CIPHER_OVERHEAD_BYTES;
const FILE_PIECE_BYTES = 16 * BLOCK_BYTES;

export type Blobs = Omit<BlobPort, 'names'> & Required<Pick<BlobPort, 'names'>>;

/** Returns the names of the encrypted files (`sealed`) and of the unencrypted files (`plain`). */
export async function storedNames(blobs: Blobs) {
  const names = await blobs.names();
  return {
    sealed: names
      .filter((name) => name.endsWith(SUFFIX))
      .map((name) => name.slice(0, -SUFFIX.length)),
    plain: names.filter((name) => !name.endsWith(SUFFIX)),
  };
}

/**
 * Unlike in other blob stores, reading a block that was never written fails, because returning zeros would hide that a
 * block was erased. Set `gaps` to 'zeros' to allow such reads, in order to copy a partly downloaded file.
 */
export function encryptedBlobs(
  blobs: Blobs,
  cipher: Cipher,
  gaps: 'refused' | 'zeros' = 'refused',
): Blobs {
  const blocks = new EncryptedBlocks(blobs, cipher, gaps);
  // Writes to one file run in order, because a write may have to read what the previous write stored.
  const writes = new KeyedQueues();
  return {
    size: (name) => blocks.size(name),
    write: (name, offset, data) => writes.run(name, () => blocks.write(name, offset, data)),
    async read(name, offset, length) {
      const end = Math.min(offset + length, (await blocks.size(name)) ?? 0);
      const found = new Uint8Array(Math.max(0, end - offset));
      const read = piecesOf(offset, end).map(async ({ block, from, to }) => {
        const start = block * BLOCK_BYTES;
        const plain = await blocks.read(name, block);
        found.set(plain.subarray(from - start, to - start), from - offset);
      });
      await Promise.all(read);
      return found;
    },
    flush: (name) => blobs.flush(name + SUFFIX),
    freeBytes: () => blobs.freeBytes(),
    remove: (name) => blobs.remove(name + SUFFIX),
    names: async () => (await storedNames(blobs)).sealed,
  };
}

/** Splits a range of bytes at block boundaries. */
function piecesOf(offset: number, end: number) {
  const pieces: { readonly block: number; readonly from: number; readonly to: number }[] = [];
  for (let from = offset; from < end; ) {
    const block = Math.floor(from / BLOCK_BYTES);
    const to = Math.min(end, (block + 1) * BLOCK_BYTES);
    pieces.push({ block, from, to });
    from = to;
  }
  return pieces;
}

class EncryptedBlocks {
  readonly #blobs: Blobs;
  readonly #cipher: Cipher;
  readonly #gaps: 'refused' | 'zeros';

  constructor(blobs: Blobs, cipher: Cipher, gaps: 'refused' | 'zeros') {
    this.#blobs = blobs;
    this.#cipher = cipher;
    this.#gaps = gaps;
  }

  /** Returns the length of the decrypted content, or undefined if the file does not exist. */
  async size(name: string): Promise<number | undefined> {
    const stored = await this.#blobs.size(name + SUFFIX);
    if (stored === undefined) return undefined;
    const rest = stored % ENCRYPTED_BLOCK_BYTES;
    return (
      Math.floor(stored / ENCRYPTED_BLOCK_BYTES) * BLOCK_BYTES +
      Math.max(0, rest - CIPHER_OVERHEAD_BYTES)
    );
  }

  async read(name: string, block: number): Promise<Bytes> {
    const encrypted = await this.#blobs.read(
      name + SUFFIX,
      block * ENCRYPTED_BLOCK_BYTES,
      ENCRYPTED_BLOCK_BYTES,
    );
    const isGap = this.#gaps === 'zeros' && encrypted.every((byte) => byte === 0);
    return isGap ? new Uint8Array(BLOCK_BYTES) : this.#cipher.open(`${name}/${block}`, encrypted);
  }

  async write(name: string, offset: number, data: Bytes): Promise<void> {
    const size = (await this.size(name)) ?? 0;
    const last = Math.floor(size / BLOCK_BYTES);
    // Only the last block may be short, so fill it before another one follows.
    if (size % BLOCK_BYTES !== 0 && Math.floor(offset / BLOCK_BYTES) > last) {
      await this.#put(name, last, await this.#padded(name, last, size, BLOCK_BYTES));
    }
    for (const { block, from, to } of piecesOf(offset, offset + data.length)) {
      const start = block * BLOCK_BYTES;
      const held = Math.max(0, Math.min(size - start, BLOCK_BYTES));
      const piece = data.subarray(from - offset, to - offset);
      if (from === start && to - start >= held) await this.#put(name, block, piece);
      else {
        const merged = await this.#padded(name, block, size, Math.max(held, to - start));
        merged.set(piece, from - start);
        await this.#put(name, block, merged);
      }
    }
  }

  async #put(name: string, block: number, plain: Bytes): Promise<void> {
    const encrypted = await this.#cipher.encrypt(`${name}/${block}`, plain);
    await this.#blobs.write(name + SUFFIX, block * ENCRYPTED_BLOCK_BYTES, encrypted);
  }

  /** Returns the block's current content, padded with zeros to `length`. */
  async #padded(name: string, block: number, size: number, length: number): Promise<Bytes> {
    const padded = new Uint8Array(length);
    if (size <= block * BLOCK_BYTES) return padded;
    // A block before the end of the file may not have been written yet. Its version byte is then zero.
    const head = await this.#blobs.read(name + SUFFIX, block * ENCRYPTED_BLOCK_BYTES, 1);
    if (head[0] !== 0) padded.set(await this.read(name, block));
    return padded;
  }
}

/** Like `encryptedBlobs`, except for the files named in `open`, which a full disk has left unencrypted. */
export function partlyEncryptedBlobs(
  blobs: Blobs,
  cipher: Cipher,
  open: ReadonlySet<string>,
): Blobs {
  const encrypted = encryptedBlobs(blobs, cipher);
  const placeOf = (name: string) => (open.has(name) ? blobs : encrypted);
  return {
    write: (name, offset, data) => placeOf(name).write(name, offset, data),
    read: (name, offset, length) => placeOf(name).read(name, offset, length),
    flush: (name) => placeOf(name).flush(name),
    size: (name) => placeOf(name).size(name),
    remove: (name) => placeOf(name).remove(name),
    freeBytes: () => blobs.freeBytes(),
    names: async () => Object.values(await storedNames(blobs)).flat(),
  };
}

/** Returns the decrypted content as a File made of several blobs, so that the browser need not keep all of it in one buffer. */
export async function fileFrom(blobs: Blobs, name: string): Promise<File | undefined> {
  const size = await blobs.size(name);
  if (size === undefined) return undefined;
  const pieces: Blob[] = [];
  for (let at = 0; at < size; at += FILE_PIECE_BYTES) {
    const piece = await blobs.read(name, at, Math.min(FILE_PIECE_BYTES, size - at));
    pieces.push(new Blob([piece as Uint8Array<ArrayBuffer>]));
  }
  return new File(pieces, name);
}
