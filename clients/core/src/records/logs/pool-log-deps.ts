// What PoolLog needs from its pool, and what it returns for records of a peer.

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
 * Where records come from. `unconnected` is the mailbox or a push; only their records may become loose. So may those of a `witness`,
 * which lie beyond the end of their log (REC-18).
 */
export type RecordSource = 'peer' | 'export' | 'unconnected' | 'witness';

/** Whether whoever has handed over the records speaks for the author of this log. */
export type IsFromAuthor = (logKey: string) => boolean;

export interface PoolLogDeps {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly pool: Bytes;
  readonly self: Bytes;
  /** Whether this PoolLog holds the first or the second logs of the devices. */
  readonly which: 'first' | 'second';
  /** Both logs of this device use the same clock. */
  readonly clock: HybridClock;
  readonly moved: MovedRecords;
  sign(message: Bytes): Promise<Bytes>;
  /** The link of the pool's chain that new records cite. */
  citedHead(): Head;
  recordContext(): RecordContext;
  /** Signing key of a member's device, expired or not, because earlier records stay valid. */
  signingPoint(device: Bytes): Bytes | undefined;
  /** The member (hex) who owns the device. */
  userOf(device: Bytes): string | undefined;
  /**
   * A new record was verified and stored: in the order of its log, unless it is `loose`. It is not new to the person if it is from
   * an export, or has `joined` its log after it was shown as a loose record.
   */
  onStored(record: StoredRecord, how?: RecordSource | 'loose' | 'joined'): void;
  /** Whether a ruling has said that what lies beyond the end of the log is a thief's. */
  disowns(record: StoredRecord): boolean;
  /** Loose records have become unconfirmed, or confirmed. */
  onLooseJudged(): void;
  /** A loose record does not count any more. */
  onLooseDropped(record: StoredRecord): void;
  /** A record is replaced, because its body or its time has changed. `onStored` follows. */
  onRemoved(record: StoredRecord): void;
  /**
   * The records of a log from seq `length` on do not count any more: they were written again in a new incarnation, lie
   * beyond its end, or follow a gap in a damaged store.
   */
  onCut(logKey: string, length: number): void;
  /** Whether this device's clock agrees with the servers'. False while that is unknown. */
  isClockRight(): boolean;
  /** The greatest length of this device's log on another device. */
  lengthElsewhere(logKey: string): number;
  /** Whether this is the id that this device had before it renewed its keys, and those keys are still valid. */
  isFormerSelf(device: Bytes): boolean;
  /** Whether a `closed` record ends the log. */
  isClosed(logKey: string): boolean;
  /** Whether to store the body of a record that a peer sent. */
  keepsBody(record: StoredRecord): boolean;
  /** These records of this device were written again: consecutively, from `first` on. */
  onMoved(records: readonly StoredRecord[], first: StoredRecord): void;
  /**
   * This device has removed records from its log without writing them again: their bodies are deleted, or they are `closed`
   * records.
   */
  onDropped(records: readonly StoredRecord[]): void;
  /** The log is shorter than previously reported to peers. */
  onShortened(log: DeviceLog): void;
}

export interface ReceivedRecord {
  readonly signed: SignedRecord<AnyHeader>;
  readonly wire: WireRecord;
  readonly logKey: string;
  /** Another record that is stored in its place. */
  readonly stored: StoredRecord | undefined;
  readonly isSignatureValid: Promise<boolean>;
}

export interface RecordsResult {
  readonly stored: readonly StoredRecord[];
  /** Records that have become loose, or were loose and have got their bodies. */
  readonly loose: readonly StoredRecord[];
  /** A record can only be validated after the chains are read again. */
  readonly needsChains: boolean;
  readonly refused: readonly ErrorCode[];
  /** Stored records that conflict with what the peer sent. Their author must receive them. */
  readonly contradicting: readonly StoredRecord[];
  /** Each such conflict, as a proof whose signatures are not checked yet. */
  readonly conflicts: readonly Proof[];
  /** Records whose signature is not that of the device that they name. */
  readonly missigned: readonly Bytes[];
  /**
   * Logs of this device, if a peer's records prove that the store was rolled back. Their lengths must be sent to
   * all peers again.
   */
  readonly rolledBack: readonly DeviceLog[];
}
