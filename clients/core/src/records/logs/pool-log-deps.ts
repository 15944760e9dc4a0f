// Defines what `PoolLog` needs from its pool, and the result of adding a peer's records.

import type {
  AnyHeader,
  Bytes,
  ErrorCode,
  Head,
  SignedRecord,
  WireRecord,
} from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import type { DeviceLog, StoredRecord } from './device-log.ts';
import type { HybridClock } from './hybrid-clock.ts';
import type { MovedRecords } from './moved-records.ts';
import type { Proof } from './proofs.ts';
import type { RecordContext } from './validate-record.ts';

/**
 * Says where records come from. `unconnected` is the mailbox or a push. `witness` is a peer that sends unconfirmed
 * settings from beyond a removed author's log end (REC-18). Only records from these two sources may be stored as loose.
 */
export type RecordSource = 'peer' | 'export' | 'unconnected' | 'witness';

/** Returns true if the records come from the author of this log, and are not just passed on by another member. */
export type IsFromAuthor = (logKey: string) => boolean;

export interface PoolLogDeps {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly pool: Bytes;
  readonly self: Bytes;
  /** Says whether this PoolLog has the devices' first logs or their second logs. */
  readonly which: 'first' | 'second';
  /** Both logs of this device use the same clock. */
  readonly clock: HybridClock;
  readonly moved: MovedRecords;
  sign(message: Bytes): Promise<Bytes>;
  /** Returns the entry of the pool's chain that new records cite. */
  citedHead(): Head;
  recordContext(): RecordContext;
  /** Returns the signing key of a member's device, expired or not, because earlier records stay valid. */
  signingPoint(device: Bytes): Bytes | undefined;
  /** Returns the member (hex id) who owns the device. */
  userOf(device: Bytes): string | undefined;
  /**
   * Called when a new record has been verified and stored. Calls are in log order, except for `loose` records. `joined`
   * means that a record already shown as loose has become part of its log. Neither a `joined` record nor one from an
   * export is new to the user.
   */
  onStored(record: StoredRecord, how?: RecordSource | 'loose' | 'joined'): void;
  /** Returns true if a ruling has declared the record, which lies beyond the end of its log, to be a thief's. */
  disowns(record: StoredRecord): boolean;
  /** Called when loose records have become unconfirmed or confirmed. */
  onLooseJudged(): void;
  /** Called when a loose record no longer counts. */
  onLooseDropped(record: StoredRecord): void;
  /** Called when a record is replaced because its body or its time has changed. A call of `onStored` follows. */
  onRemoved(record: StoredRecord): void;
  /**
   * Called when the records of a log from seq `length` on no longer count: they were written again in a new
   * incarnation, lie beyond the log's end, or follow a gap in a damaged store.
   */
  onCut(logKey: string, length: number): void;
  /** Returns true if this device's clock agrees with the servers' time, and false while that is unknown. */
  isClockRight(): boolean;
  /** Returns the greatest length that this device's log has on any other device. */
  lengthElsewhere(logKey: string): number;
  /** Returns true if the id is the one that this device had before it renewed its keys, and those keys are still valid. */
  isFormerSelf(device: Bytes): boolean;
  /** Returns true if a `closed` record ends the log. */
  isClosed(logKey: string): boolean;
  /** Returns true if the body of a record that a peer sent should be stored. */
  keepsBody(record: StoredRecord): boolean;
  /** Called when these records of this device have been written again. The copies are consecutive, and start with `first`. */
  onMoved(records: readonly StoredRecord[], first: StoredRecord): void;
  /**
   * Called when this device has removed records from its log without writing them again, because their bodies are
   * deleted or they are `closed` records.
   */
  onDropped(records: readonly StoredRecord[]): void;
  /** Called when the log has become shorter than was reported to peers. */
  onShortened(log: DeviceLog): void;
}

export interface ReceivedRecord {
  readonly signed: SignedRecord<AnyHeader>;
  readonly wire: WireRecord;
  readonly logKey: string;
  /** A different record that is already stored at the received record's position. */
  readonly stored: StoredRecord | undefined;
  readonly isSignatureValid: Promise<boolean>;
}

export interface RecordsResult {
  readonly stored: readonly StoredRecord[];
  /** The records that have become loose, or were loose and have received their bodies. */
  readonly loose: readonly StoredRecord[];
  /** True if some record can be validated only after the chains are read again. */
  readonly needsChains: boolean;
  readonly refused: readonly ErrorCode[];
  /** The stored records that conflict with what the peer sent. Their author needs them to notice its rollback. */
  readonly contradicting: readonly StoredRecord[];
  /** Each conflict between a stored and a received record, as a proof whose signatures are not checked yet. */
  readonly conflicts: readonly Proof[];
  /** The records whose signature is not that of the device that they name. */
  readonly missigned: readonly Bytes[];
  /**
   * The logs of this device for which a peer's records prove that the store was rolled back. Their lengths must be sent
   * to all peers again.
   */
  readonly rolledBack: readonly DeviceLog[];
}
