// Stores the number of the newest batch in a file next to the database. LevelDB drops the end of a damaged
// write-ahead log without an error, and the rest looks intact. A node would then vote without log entries that it has
// acknowledged, and a device would reuse the numbers of its lost records, which other devices treat as an attack.
// Each batch number is therefore written here before the batch counts as written. A database with a lower number has
// lost its newest batches.
//
// Even and odd numbers are written to separate records of the file, so that an interrupted write leaves the previous
// number intact.

import { DiskLastBatchFile, type LastBatchFile } from './last-batch-file.ts';
import type { FailWith } from './store-failure.ts';

/** Higher than the number of any batch. */
const CONDEMNED = Number.MAX_SAFE_INTEGER;

export interface LastBatchOptions {
  /**
   * Whether note() waits until the number is on disk. Otherwise the number survives the end of the process, but after
   * a loss of power it may be older than the database's; it is never newer.
   */
  readonly sync: boolean;
}

export class LastBatch {
  readonly #file: LastBatchFile;
  readonly #sync: boolean;
  #isCondemned = false;
  /** The newest number when the file was opened; undefined if neither record can be read. */
  readonly known: number | undefined;

  private constructor(file: LastBatchFile, known: number | undefined, { sync }: LastBatchOptions) {
    this.#file = file;
    this.#sync = sync;
    this.known = known;
  }

  /** Opens the file. A new file has the number 0. */
  static async open(path: string, options: LastBatchOptions): Promise<LastBatch> {
    return await LastBatch.in(await DiskLastBatchFile.open(path), options);
  }

  /** Reads the file, and closes it if that fails. */
  static async in(file: LastBatchFile, options: LastBatchOptions): Promise<LastBatch> {
    try {
      const readable = (await file.read()).filter((number) => number !== undefined);
      const known = readable.length === 0 ? undefined : Math.max(...readable);
      return new LastBatch(file, known, options);
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** Throws STORE_BEHIND if the database's newest batch, `batch`, is older than the number in this file. */
  requireNotBehind(batch: number, failWith: FailWith): void {
    if (this.known !== undefined && batch >= this.known) return;
    throw failWith('STORE_BEHIND', behindDetail(this.known, batch));
  }

  /** Resolves when the number survives the end of this process. */
  async track(batch: number): Promise<void> {
    if (this.#isCondemned) return;
    this.#file.write(batch % 2 === 0 ? 0 : 1, batch);
    if (this.#sync) await this.#file.sync();
  }

  /** Marks the database as unusable, because it has lost data. requireNotBehind() refuses it from now on. */
  async condemn(): Promise<void> {
    this.#isCondemned = true;
    this.#file.write(0, CONDEMNED);
    this.#file.write(1, CONDEMNED);
    await this.#file.sync();
  }

  close(): Promise<void> {
    return this.#file.close();
  }
}

function behindDetail(known: number | undefined, batch: number): string {
  if (known === undefined) return 'The number of the newest batch cannot be read.';
  if (known === CONDEMNED)
    return 'Other nodes have reported that this store lost data that it had acknowledged.';
  return `Its newest batch is number ${batch}, but number ${known} had been written.`;
}
