// Reads and encodes the store rows of one pool's first or second logs.

import {
  type Bytes,
  bytes,
  decodeAnyRecord,
  decodeCbor,
  encodeCbor,
  fromHex,
  map,
  oneOf,
  recordHash,
  uint,
  type WireRecord,
  wireRecordSchema,
} from '@rockpool/protocol';
import type { StorePort } from '../../base/ports.ts';
import { type LogKeys, positionIn } from '../../base/store/row-keys.ts';
import type { Row } from '../../base/store/row-writer.ts';
import {
  type DeviceLog,
  emptyLog,
  logKeyOf,
  type Position,
  positionOf,
  type StoredRecord,
  setNewest,
} from './device-log.ts';

const ROW_BYTES_MAX = 64 * 1024;
export const INCARNATION_BYTES = 16;
const timeSchema = map({ v: oneOf(1), ms: uint() });
const ownLogSchema = map({ v: oneOf(1), incarnation: bytes(INCARNATION_BYTES) });

export class StoredRecords {
  readonly #store: StorePort;
  readonly #keys: LogKeys;
  /** The arrival times of records that were dated too far ahead, by the key of their row. */
  readonly #arrivals = new Map<string, number>();

  constructor(store: StorePort, keys: LogKeys) {
    this.#store = store;
    this.#keys = keys;
  }

  /** Finds the logs by their last rows. Must be called before anything else is read. */
  async load(): Promise<readonly DeviceLog[]> {
    for (const [key, row] of await this.#store.list(this.#keys.arrivals)) {
      const decoded = decodeCbor(row, timeSchema, ROW_BYTES_MAX);
      if (decoded.ok) this.#arrivals.set(key, decoded.value.ms);
    }
    const { records } = this.#keys;
    const rows = await (this.#store.lastOfEach?.(records) ?? this.#store.list(records));
    const last = new Map(rows.map((row) => [positionIn(row[0])[0], row]));
    return [...last.values()].flatMap(([key, row]) => {
      const [logKey, seq] = positionIn(key);
      const [device, incarnation] = logKey.split('/').map(fromHex);
      if (device === undefined || incarnation === undefined || !Number.isInteger(seq)) return [];
      const log = { ...emptyLog(device, incarnation), length: seq + 1 };
      const newest = this.#decode([logKey, seq], row);
      if (newest !== undefined) setNewest(log, newest);
      return [log];
    });
  }

  /** Returns the record at each position, or undefined where the row is missing or damaged. */
  async read(positions: readonly Position[]): Promise<readonly (StoredRecord | undefined)[]> {
    const keys = positions.map((position) => this.#keys.record(...position));
    const found = [...requestsFor(keys)].map(async ([prefix, only]): Promise<readonly Row[]> => {
      return only === undefined ? this.#store.list(prefix) : [[only, await this.#store.get(only)]];
    });
    const rows = new Map((await Promise.all(found)).flat());
    return positions.map((position, at) => this.#decode(position, rows.get(keys[at] ?? '')));
  }

  /** Returns the rows that store a record. */
  rowsOf(record: StoredRecord): readonly Row[] {
    const position = positionOf(record);
    const row: Row = [this.#keys.record(...position), encodeCbor(record.wire)];
    return [row, ...this.#arrivalRows(position, record.arrivedMs)];
  }

  /** Returns the rows that remove a record. */
  removalOf(position: Position): readonly Row[] {
    return [[this.#keys.record(...position), undefined], ...this.#arrivalRows(position, undefined)];
  }

  #arrivalRows(position: Position, ms: number | undefined): readonly Row[] {
    const key = this.#keys.arrival(...position);
    if (ms === undefined) return this.#arrivals.delete(key) ? [[key, undefined]] : [];
    this.#arrivals.set(key, ms);
    return [[key, encodeCbor({ v: 1, ms })]];
  }

  /** Returns the random id (incarnation) of the log that this device writes, or undefined if it has no log yet. */
  async readOwnIncarnation(): Promise<Bytes | undefined> {
    const row = await this.#store.get(this.#keys.ownLog);
    const own = row && decodeCbor(row, ownLogSchema, ROW_BYTES_MAX);
    return own?.ok ? own.value.incarnation : undefined;
  }

  ownIncarnationRow(incarnation: Bytes): Row {
    return [this.#keys.ownLog, encodeCbor({ v: 1, incarnation })];
  }

  /** Returns the time at which this device hid the records after the end of a log. Those records are deleted some weeks later. */
  async readHiddenSince(logKey: string): Promise<number | undefined> {
    const row = await this.#store.get(this.#keys.hidden(logKey));
    const since = row && decodeCbor(row, timeSchema, ROW_BYTES_MAX);
    return since?.ok ? since.value.ms : undefined;
  }

  hiddenSinceRow(logKey: string, ms: number | undefined): Row {
    return [this.#keys.hidden(logKey), ms === undefined ? undefined : encodeCbor({ v: 1, ms })];
  }

  #decode([logKey, seq]: Position, row: Bytes | undefined): StoredRecord | undefined {
    const wire = row && decodeCbor<WireRecord>(row, wireRecordSchema, ROW_BYTES_MAX);
    const signed = wire?.ok ? decodeAnyRecord(wire.value.record) : undefined;
    if (!wire?.ok || !signed?.ok) return undefined;
    const { header, headerBytes } = signed.value;
    if (header.seq !== seq || logKeyOf(header.device, header.incarnation) !== logKey)
      return undefined;
    const arrivedMs =
      this.#arrivals.size === 0 ? undefined : this.#arrivals.get(this.#keys.arrival(logKey, seq));
    return { id: recordHash(headerBytes), header, wire: wire.value, logKey, arrivedMs };
  }
}

/**
 * Groups keys into few store requests, because in a browser one request costs as much as reading many rows. Keys that
 * differ only in the last digit share a request. So do keys that differ in the last two digits, if more than a third of
 * those rows are wanted. Maps each prefix to its only wanted key, or to undefined if the whole prefix is to be listed.
 */
function requestsFor(keys: readonly string[]): ReadonlyMap<string, string | undefined> {
  const requests = new Map<string, string | undefined>();
  const wanted = new Map<string, number>();
  for (const key of keys) wanted.set(key.slice(0, -2), (wanted.get(key.slice(0, -2)) ?? 0) + 1);
  for (const key of keys) {
    const prefix = key.slice(0, (wanted.get(key.slice(0, -2)) ?? 0) > 100 / 3 ? -2 : -1);
    requests.set(prefix, requests.has(prefix) ? undefined : key);
  }
  return requests;
}
