// Encodes this device's new records, and appends each to the right one of its two logs.

import {
  type Bytes,
  DISPLAY_NAME_BYTES_MAX,
  encodeCbor,
  FLAG_BULK,
  FLAG_ROUTINE,
  fromHex,
  POOL_NAME_BYTES_MAX,
  type RecordBodies,
  type RecordKind,
  type SecondBodies,
  type SecondKind,
} from '@rockpool/protocol';
import { truncate } from '../../base/text/clean-text.ts';
import type { StoredRecord } from './device-log.ts';
import type { MessageRecords } from './message-records.ts';
import type { MovedRecords } from './moved-records.ts';
import type { PoolLog } from './pool-log.ts';
import type { PoolLogsDeps } from './pool-logs-deps.ts';
import { type RecordBatch, relation, storeInBatch } from './record-batch.ts';

interface RecordWriterDeps extends PoolLogsDeps {
  readonly first: PoolLog;
  readonly second: PoolLog;
  readonly moved: MovedRecords;
  readonly messages: MessageRecords;
}

export class RecordWriter {
  readonly #deps: RecordWriterDeps;

  constructor(deps: RecordWriterDeps) {
    this.#deps = deps;
  }

  /** Appends to the first log. A name that is too long is truncated there, and written in full to the second log. */
  write<K extends RecordKind>(kind: K, body: RecordBodies[K], batch: RecordBatch = {}) {
    const name = 'name' in body && kind !== 'file' ? body.name : '';
    const short = truncate(name, kind === 'profile' ? DISPLAY_NAME_BYTES_MAX : POOL_NAME_BYTES_MAX);
    const relationsOf = (of: Bytes) => [relation('name', { v: 1, of, name })];
    const stored = short === name ? body : { ...body, name: short };
    const store = storeInBatch(
      short === name ? batch : { relationsOf },
      this.#deps.second,
      this.#deps,
    );
    return this.#deps.first.append({ kind, body: encodeCbor(stored) }, store);
  }

  /** `flags` has FLAG_SHOWN if people should be told when their version does not know the kind. */
  writeSecond<K extends SecondKind>(
    kind: K,
    body: SecondBodies[K],
    flags = 0,
    rowsOf?: RecordBatch['rowsOf'],
  ): Promise<StoredRecord> {
    const store = storeInBatch({ rowsOf }, this.#deps.second, this.#deps);
    return this.#deps.second.append({ kind, flags, body: encodeCbor(body) }, store);
  }

  /**
   * Deletes the body of a record on every device. Other devices ignore the retraction unless this user wrote the record
   * or is an owner.
   */
  async retract(record: StoredRecord): Promise<readonly StoredRecord[]> {
    const former = this.#deps.moved.formerId(record);
    const ids = [record.id, ...(former === undefined ? [] : [fromHex(former) ?? record.id])];
    // [CON-10] Previews are separate records, which are retracted together with their file.
    if (record.header.kind === 'file')
      ids.push(...(await this.#deps.messages.partsOf(record.id)).map(({ id }) => id));
    const { kind } = record.header;
    const isBundle = kind === 'parcel' || kind === 'backupParcel';
    const flags = isBundle ? FLAG_ROUTINE : kind === 'board' ? FLAG_BULK : 0;
    return this.#deps.second.appendTogether(
      ids.map((of) => ({ kind: 'retract', flags, body: encodeCbor({ v: 1, of }) })),
    );
  }
}
