// The items of files, one file each. In LevelDB, compactions would copy them several times, and free their space late.

import { mkdir, open, opendir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ConcurrencyLimit } from '@rockpool/cluster';
import { syncDirectory } from '@rockpool/storage';
import { keepOthersOut } from '@rockpool/system/directories';

const NAME = /^(\d{1,16})\.block$/;
/** Node has four threads for all files. A message should not wait for them behind an upload. */
const CHANGES_AT_ONCE_MAX = 3;

export class BlockFiles {
  readonly #dir: string;
  readonly #changes = new ConcurrencyLimit(CHANGES_AT_ONCE_MAX);

  constructor(dir: string) {
    this.#dir = dir;
  }

  /** The ids of all files. */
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

  /** Resolves when all are durable. If it rejects, no write is still under way. */
  async write(
    blocks: readonly { readonly id: number; readonly data: Uint8Array }[],
  ): Promise<void> {
    const how = { flag: 'wx', mode: 0o600, flush: true };
    const writes = blocks.map(({ id, data }) =>
      this.#changes.run(() => writeFile(this.#path(id), data, how)),
    );
    await Promise.allSettled(writes);
    await Promise.all(writes);
    await syncDirectory(this.#dir);
  }

  /** Undefined if the file is missing or cut short. Its reader notices other damage, because the item is sealed. */
  async read(id: number, bytes: number): Promise<Uint8Array | undefined> {
    try {
      const file = await open(this.#path(id));
      const reading = file.read(Buffer.allocUnsafe(bytes), 0, bytes, 0);
      const { bytesRead, buffer } = await reading.finally(() => file.close());
      return bytesRead === bytes ? buffer : undefined;
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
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
