// Finds the stored records that belong to one message: the message itself, its edits, previews and other relations.

import { type Bytes, equalBytes } from '@rockpool/protocol';
import type { StoredRecord } from './device-log.ts';
import { parentMessageOf } from './expiring-relations.ts';
import type { LogReader } from './log-reader.ts';
import type { MovedRecords } from './moved-records.ts';
import type { PoolLog } from './pool-log.ts';

export class MessageRecords {
  readonly #reader: LogReader;
  readonly #second: PoolLog;
  readonly #moved: MovedRecords;

  constructor(reader: LogReader, second: PoolLog, moved: MovedRecords) {
    this.#reader = reader;
    this.#second = second;
    this.#moved = moved;
  }

  /**
   * Returns the record with this id, or its copy if it was moved, followed by its edits. The result is empty if the
   * record is not stored.
   */
  async withEdits(id: Bytes): Promise<readonly StoredRecord[]> {
    const found = await this.#reader.findAll(id);
    const edits = found.filter((record) => !equalBytes(record.id, id));
    const [record] =
      edits.length < found.length
        ? found.filter((it) => !edits.includes(it))
        : await this.#reader.readAt(this.#moved.claimedCopies(id));
    return record === undefined ? [] : [record, ...edits];
  }

  /** Returns the edits and previews of the message with this record id, as far as they still have their bodies. */
  async partsOf(id: Bytes): Promise<readonly StoredRecord[]> {
    const found = await this.#reader.findAll(id);
    return found.filter((record) => equalBytes(parentMessageOf(record) ?? new Uint8Array(0), id));
  }

  /**
   * Returns the stored relations to the message with this record id: the relations without a date, or those of the
   * given month.
   */
  async relationsTo(id: Bytes, month?: string): Promise<readonly StoredRecord[]> {
    return this.#reader.readAt(await this.#second.relationsTo([id], month));
  }
}
