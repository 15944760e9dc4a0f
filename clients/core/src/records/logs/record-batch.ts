// Stores a record in one batch with its relations, so that no crash can turn a poll into a plain text or a reply into a
// plain message.

import { type Bytes, encodeCbor, type SecondBodies, type SecondKind } from '@rockpool/protocol';
import type { Row, RowWriter } from '../../base/store/row-writer.ts';
import type { RecordContent } from './compose-records.ts';
import { entryId } from './entry-id.ts';
import type { PoolLog } from './pool-log.ts';
import type { StoreRows } from './stored-logs.ts';

/** Describes what is stored in the same batch as a record. */
export interface RecordBatch {
  /**
   * Returns the records for the second log, given the id of the record in the first log. Other devices receive these
   * relations before that record.
   */
  readonly relationsOf?: ((of: Bytes) => readonly RecordContent[]) | undefined;
  readonly rowsOf?: ((entryId: string) => readonly Row[]) | undefined;
}

export function relation<K extends SecondKind>(kind: K, body: SecondBodies[K]): RecordContent {
  return { kind, flags: 0, body: encodeCbor(body) };
}

/**
 * Returns a function that stores a record together with its relations. It makes the first log's queue wait for the
 * second log's queue, so a task in the second queue that waits for the first would deadlock.
 */
export function storeInBatch(
  { relationsOf, rowsOf }: RecordBatch,
  second: PoolLog,
  deps: { readonly writer: Pick<RowWriter, 'putAll'>; onWritten(logKey: string): void },
): StoreRows {
  return async (rows, records) => {
    const others = records.flatMap((it) => rowsOf?.(entryId(it.logKey, it.header.seq)) ?? []);
    const relations = records.flatMap(({ id }) => relationsOf?.(id) ?? []);
    const store = (ofRelations: readonly Row[]) =>
      deps.writer.putAll([...rows, ...others, ...ofRelations]);
    if (relations.length === 0) return store([]);
    await second.appendAll(relations, store);
    deps.onWritten(second.ownKey);
  };
}
