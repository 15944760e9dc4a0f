// Stores a record together with its notes, so that no crash can turn a poll into a plain text or a reply into a message.

import { type Bytes, encodeCbor, type SecondBodies, type SecondKind } from '@rockpool/protocol';
import type { Row, RowWriter } from '../../base/store/row-writer.ts';
import type { RecordContent } from './compose-records.ts';
import { entryId } from './entry-id.ts';
import type { PoolLog } from './pool-log.ts';
import type { StoreRows } from './stored-logs.ts';

/** What is stored in the batch of a record. */
export interface RecordBatch {
  /** Records for the second log, given the id of one of the first. Other devices get them before it. */
  readonly relationsOf?: ((of: Bytes) => readonly RecordContent[]) | undefined;
  readonly rowsOf?: ((entryId: string) => readonly Row[]) | undefined;
}

export function relation<K extends SecondKind>(kind: K, body: SecondBodies[K]): RecordContent {
  return { kind, flags: 0, body: encodeCbor(body) };
}

/** The first log waits here for the second, so nothing in the queue of the second may wait for the first. */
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
