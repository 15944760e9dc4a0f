// Stores each item of kind `file` in a file of its own, which ends with the item's CRC-32. In LevelDB, compactions
// would copy these items several times and free their space late.

import { access, constants, mkdir, open, opendir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { ConcurrencyLimit } from '@rockpool/cluster';
import { syncDirectory } from '@rockpool/storage';
import { keepOthersOut } from '@rockpool/system/directories';

const NAME = /^(\d{1,16})\.block$/;
/** Node has only four threads for all file operations. One stays free, so that a message does not wait behind an upload. */
const CHANGES_AT_ONCE_MAX = 3;
const CRC_BYTES = 4;
const UNREADABLE: readonly unknown[] = ['ENOENT', 'EIO'];
/** This block is written to test the disk. A real item's random id is 0 only with a probability of 2^-52. */
const PROBE = { id: 0, data: Uint8Array.of(0) };

export class BlockFiles {
  readonly #dir: string;
  readonly #changes = new ConcurrencyLimit(CHANGES_AT_ONCE_MAX);
  #hasFailed = false;

  constructor(dir: string) {
    this.#dir = dir;
  }

  /** Resolves with the ids of all block files. */
  async list(): Promise<Set<number>> {
    await mkdir(this.#dir, { recursive: true, mode: 0o700 });
    await keepOthersOut(this.#dir);
    const ids = new Set<number>();
    for await (const { name } of await opendir(this.#dir, { bufferSize: 4096 })) {
      const [, id] = NAME.exec(name) ?? [];
      if (id !== undefined) ids.add(Number(id));
    }
    return ids;
  }

  /** Resolves when all blocks are durable. Rejects only after every write has finished. */
  async write(
    blocks: readonly { readonly id: number; readonly data: Uint8Array }[],
  ): Promise<void> {
    const how = { flag: 'wx', mode: 0o600, flush: true };
    const writes = blocks.map(({ id, data }) =>
      this.#changes.run(() => writeFile(this.#path(id), [data, crcOf(data)], how)),
    );
    this.#hasFailed = (await Promise.allSettled(writes)).some(
      ({ status }) => status === 'rejected',
    );
    await Promise.all(writes);
    await syncDirectory(this.#dir);
  }

  /** Rejects unless files can be written. A test file is written only after a failure, so that an idle disk can rest. */
  async probe(): Promise<void> {
    await mkdir(this.#dir, { recursive: true, mode: 0o700 });
    await access(this.#dir, constants.W_OK);
    if (this.#hasFailed) await this.write([PROBE]).finally(() => this.remove([PROBE.id]));
  }

  /**
   * Resolves with undefined if the file is missing or damaged. Files written by version 0.5.0 or earlier have no
   * checksum, and expire within 30 days.
   */
  async read(id: number, bytes: number): Promise<Uint8Array | undefined> {
    try {
      const file = await open(this.#path(id));
      const reading = file.read(Buffer.allocUnsafe(bytes + CRC_BYTES), { position: 0 });
      const { bytesRead, buffer } = await reading.finally(() => file.close());
      const data = buffer.subarray(0, bytes);
      return bytesRead === bytes || crcOf(data).equals(buffer.subarray(bytes, bytesRead))
        ? data
        : undefined;
    } catch (error) {
      if (error instanceof Error && 'code' in error && UNREADABLE.includes(error.code))
        return undefined;
      throw error;
    }
  }

  async remove(ids: Iterable<number>): Promise<void> {
    for (const id of ids) await this.#changes.run(() => rm(this.#path(id), { force: true }));
  }

  #path(id: number): string {
    return join(this.#dir, `${id}.block`);
  }
}

function crcOf(data: Uint8Array): Buffer {
  const crc = Buffer.alloc(CRC_BYTES);
  crc.writeUInt32BE(crc32(data));
  return crc;
}
