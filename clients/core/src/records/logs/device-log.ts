// The log of one device incarnation in one pool. Only its end is in memory; the records are in the store.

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
  /** When it arrived here, if its own time was too far ahead. It is shown at this time. */
  readonly arrivedMs?: number | undefined;
}

/** Where a record is. */
export type Position = readonly [logKey: string, seq: number];

/** How many records of a log a device has. */
export type LogLength = readonly [logKey: string, length: number];

/** The time at which a record is shown. */
export function shownTime({ header, arrivedMs }: StoredRecord): HybridTime {
  return arrivedMs === undefined ? header : { ms: arrivedMs, counter: 0 };
}

export interface DeviceLog {
  readonly key: string;
  readonly device: Bytes;
  readonly incarnation: Bytes;
  /** Number of stored records that count. */
  length: number;
  /** Undefined if the log is empty, or its row is damaged. */
  newest: StoredRecord | undefined;
  /** Id of the newest record, which the next one has as `previous`. */
  head: Bytes;
  /** Pool seq of the newest record. The next one must not have a lower one. */
  poolSeq: number;
}

export function logKeyOf(device: Bytes, incarnation: Bytes): string {
  return `${toHex(device)}/${toHex(incarnation)}`;
}

export function logIdOf(logKey: string): [device: Bytes, incarnation: Bytes] {
  const [device = new Uint8Array(), incarnation = device] = logKey.split('/').map(fromHex);
  return [device, incarnation];
}

/** The device (hex) that writes a log. */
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

/** The positions from seq `from` up to, but without, seq `to`. */
export function positionsIn(logKey: string, from: number, to: number): readonly Position[] {
  return Array.from({ length: to - from }, (_, at) => [logKey, from + at]);
}

export function sizeOf({ wire }: StoredRecord): number {
  return wire.record.length + (wire.body?.length ?? 0);
}
