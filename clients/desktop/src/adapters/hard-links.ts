// Blobs that a command has saved by giving them a second name. The person can write to such a blob, so it is read as an
// original at its own path. Moving or deleting the saved file changes the stamp too; the hash then shows that the content is
// the same.

import { hash } from 'node:crypto';
import { open, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { HardLinkPort } from '@rockpool/client-core';
import { BLOCK_BYTES, type Bytes, equalBytes, nodeHash } from '@rockpool/protocol';
import { stampOf } from '../originals/original.ts';
import type { LinkedOriginals } from './linked-originals.ts';
import type { OpenFiles } from './open-files.ts';

/** Reads wait this long for a command that makes a link. */
const LINKING_MAX_MS = 5_000;
/** A file that changes during each of this many checks is in use. */
const HASHINGS_MAX = 3;
const UNREADABLE_FOR_GOOD = ['ENOENT', 'EACCES'];

export class HardLinks implements HardLinkPort {
  readonly #directory: string;
  readonly #files: OpenFiles;
  readonly #originals: LinkedOriginals;
  readonly #linking = new Map<string, Promise<void>>();
  readonly #checks = new Map<string, Promise<boolean>>();
  #isClosed = false;

  constructor(directory: string, files: OpenFiles, originals: LinkedOriginals) {
    this.#directory = directory;
    this.#files = files;
    this.#originals = originals;
  }

  /** Making the link changes the stamp, which a read must not take for a change of the content. */
  linking(name: string): Promise<void> | undefined {
    return this.#linking.get(name);
  }

  async begin(name: string): ReturnType<HardLinkPort['begin']> {
    const path = resolve(this.#directory, name);
    const { promise, resolve: letRead } = Promise.withResolvers<void>();
    this.#linking.set(name, promise);
    const release = () => {
      clearTimeout(timer);
      this.#linking.delete(name);
      letRead();
    };
    const timer = setTimeout(release, LINKING_MAX_MS).unref();
    try {
      const stats = await stat(path, { bigint: true });
      const original = { path: Buffer.from(path), size: Number(stats.size) };
      await this.#originals.add(name, { ...original, stamp: stampOf(stats) });
      // Linux runs no program that is open for writing.
      await this.#files.discard(path);
      return async (stamp) => {
        // Without the new stamp, the next check hashes the content.
        if (stamp !== undefined && (await this.#originals.has(name)))
          await this.#originals.add(name, { ...original, stamp }).catch(() => {});
        release();
      };
    } catch (error) {
      release();
      throw error;
    }
  }

  isIntact(name: string, root: Bytes, size: number): Promise<boolean> {
    const check =
      this.#checks.get(name) ??
      this.#check(name, root, size).finally(() => this.#checks.delete(name));
    this.#checks.set(name, check);
    return check;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled(this.#checks.values());
  }

  async #check(name: string, root: Bytes, size: number): Promise<boolean> {
    await this.linking(name);
    if ((await this.#originals.has(name)) && (await this.#originals.size(name)) === size)
      return true;
    const path = resolve(this.#directory, name);
    try {
      for (let hashings = 0; hashings < HASHINGS_MAX; hashings++) {
        const before = await stat(path, { bigint: true });
        if (Number(before.size) !== size || !equalBytes(await this.#rootOf(path, size), root))
          return false;
        const stamp = stampOf(await stat(path, { bigint: true }));
        if (stamp !== stampOf(before)) continue;
        await this.#originals.add(name, { path: Buffer.from(path), size, stamp });
        return true;
      }
    } catch (error) {
      if (!UNREADABLE_FOR_GOOD.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    }
    return false;
  }

  async #rootOf(path: string, size: number): Promise<Bytes> {
    /** The roots of the complete subtrees so far, the largest first. */
    const roots: Bytes[] = [];
    // The first byte is the prefix of a leaf.
    const input = new Uint8Array(1 + BLOCK_BYTES);
    const file = await open(path);
    try {
      for (let block = 0; block * BLOCK_BYTES < size; block++) {
        if (this.#isClosed) throw new Error('the blobs were closed');
        const { bytesRead } = await file.read(input, 1, BLOCK_BYTES, block * BLOCK_BYTES);
        let node: Bytes = new Uint8Array(
          hash('sha256', input.subarray(0, 1 + bytesRead), 'buffer'),
        );
        for (let at = block; at % 2 === 1; at >>= 1) node = nodeHash(roots.pop() as Bytes, node);
        roots.push(node);
      }
    } finally {
      await file.close();
    }
    return roots.reduceRight((right, left) => nodeHash(left, right));
  }
}
