// What the logs of a pool need from the pool, and what they tell it.

import type { Head } from '@rockpool/protocol';
import type { Position, StoredRecord } from './device-log.ts';
import type { EarlyRecordsDeps } from './early-records.ts';
import type { ExpiryRules } from './expired-bodies.ts';
import type { KeptBodiesDeps } from './kept-bodies.ts';
import type { LogEndsDeps } from './log-ends.ts';
import type { PoolLogDeps } from './pool-log-deps.ts';
import type { RecordContext } from './validate-record.ts';

export interface PoolLogsDeps
  extends Omit<
      PoolLogDeps,
      | 'which'
      | 'clock'
      | 'moved'
      | 'isClosed'
      | 'keepsBody'
      | 'onMoved'
      | 'onDropped'
      | 'onStored'
      | 'onLooseDropped'
      | 'onLooseJudged'
      | 'disowns'
      | 'citedHead'
      | 'recordContext'
    >,
    LogEndsDeps,
    Pick<EarlyRecordsDeps, 'onEarly' | 'onEarlyRemoved'>,
    Pick<KeptBodiesDeps, 'isByOwner' | 'isPrivate' | 'onAwaitedChanged'>,
    ExpiryRules {
  /** Called when a background write has failed, so that no caller gets the error. */
  onWriteFailed(cause: unknown): void;
  /**
   * Called in the same cases as `PoolLogDeps.onStored`. `wasEarly` is true if the record has already been shown as an
   * early record.
   */
  onStored(record: StoredRecord, wasEarly: boolean): void;
  /** Called with records that were read from the store, possibly more than once, or that come from an export. */
  onRead(records: readonly StoredRecord[]): void;
  /**
   * [REC-11] Called when a record was removed because its author has written it again elsewhere. Another record may
   * take its position.
   */
  onReplaced(place: Position, copies: readonly Position[]): void;
  /** Returns the entry of the pool's chain that new records of a log cite. */
  citedHead(which: PoolLogDeps['which']): Head;
  recordContext(): Omit<RecordContext, 'endOf'>;
  /** Reads the new entries of the pool's chain. Returns true if any of those entries may change where logs end. */
  readChainEnds(): boolean;
  /**
   * Called when the ends of logs have changed. `isShownChanged` is true if records stored here have become unconfirmed,
   * confirmed or disowned.
   */
  onEndsChanged(isShownChanged: boolean): void;
  /** Called when records could not be read or hidden after a log's end had changed. */
  onEndsFailed(cause: unknown): void;
  /** Called when PoolLogs itself writes a relation, or a `closed` or `moved` record. The listener sends the record to peers. */
  onWritten(logKey: string): void;
}
