// Describes one log of a device in a pool. A log is identified by its device and its incarnation, a random id that the
// device chooses when it begins the log. Only the newest record is in memory; the others are in the store.

import {
  type AnyHeader,
  type Bytes,
  fromHex,
  NO_RECORD,
  toHex,
  type WireRecord,
} from '@rockpool/protocol';

import type { HybridTime } from './hybrid-clock.ts';

export interface StoredRecord {
  readonly id: Bytes;
  readonly header: AnyHeader;
  /** The record as it is sent and stored. */
  readonly wire: WireRecord;
  readonly logKey: string;
  /**
   * The time at which the record arrived here, set only if the record's own time was too far ahead. The record is then
   * shown at this time.
   */
  readonly arrivedMs?: number | undefined;
}

/** Identifies a record by its log and seq. */
export type Position = readonly [logKey: string, seq: number];

/** States how many records of a log a device has. */
export type LogLength = readonly [logKey: string, length: number];

/** Returns the time at which a record is shown. */
export function shownTime({ header, arrivedMs }: StoredRecord): HybridTime {
  return arrivedMs === undefined ? header : { ms: arrivedMs, counter: 0 };
}

export interface DeviceLog {
  readonly key: string;
  readonly device: Bytes;
  readonly incarnation: Bytes;
  /** The number of stored records, without those that are hidden beyond the log's end. */
  length: number;
  /** The newest record, which is undefined if the log is empty or the record's row is damaged. */
  newest: StoredRecord | undefined;
  /** The id of the newest record, which the next record has as `previous`. */
  head: Bytes;
  /** The seq of the pool's chain that the newest record cites. The next record must not cite a lower seq. */
  poolSeq: number;
}

export function logKeyOf(device: Bytes, incarnation: Bytes): string {
  return `${toHex(device)}/${toHex(incarnation)}`;
}

export function logIdOf(logKey: string): [device: Bytes, incarnation: Bytes] {
  const [device = new Uint8Array(), incarnation = device] = logKey.split('/').map(fromHex);
  return [device, incarnation];
}

/** Returns the id (hex) of the device that writes a log. */
export function deviceOf(logKey: string): string {
  return logKey.slice(0, logKey.indexOf('/'));
}

export function emptyLog(device: Bytes, incarnation: Bytes): DeviceLog {
  const key = logKeyOf(device, incarnation);
  return { key, device, incarnation, length: 0, newest: undefined, head: NO_RECORD, poolSeq: 0 };
}

/** Makes a record the newest of its log. */
export function setNewest(log: DeviceLog, record: StoredRecord): void {
  log.length = record.header.seq + 1;
  log.newest = record;
  log.head = record.id;
  log.poolSeq = record.header.poolSeq;
}

export function positionOf({ logKey, header }: StoredRecord): Position {
  return [logKey, header.seq];
}

/** Returns the positions from seq `from` up to, but excluding, seq `to`. */
export function positionsIn(logKey: string, from: number, to: number): readonly Position[] {
  return Array.from({ length: to - from }, (_, at) => [logKey, from + at]);
}

export function sizeOf({ wire }: StoredRecord): number {
  return wire.record.length + (wire.body?.length ?? 0);
}
