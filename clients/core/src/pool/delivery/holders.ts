// Counts how many other devices store each record, from the log lengths (vectors) that they report. The vectors are
// saved across restarts, because devices keep what they have stored. A device whose keys were renewed counts as the
// same device. Devices that have expired, were revoked, have signed out or have long been unheard of do not count.

import {
  array,
  type Bytes,
  decodeCbor,
  encodeCbor,
  fromHex,
  map,
  oneOf,
  toHex,
  uint,
  VECTOR_ENTRIES_MAX,
  vectorEntrySchema,
} from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { countBefore } from '../../base/sorted-index.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import { RECORD_LOGS_MAX } from '../../records/limits.ts';
import { deviceOf, type LogLength, logIdOf, logKeyOf } from '../../records/logs/device-log.ts';
import { HEARD_STEP_MS, SILENT_DEVICE_MS } from '../limits.ts';

const SAVE_DELAY_MS = 2_000;
const ROW_BYTES_MAX = 128 * 1024;
const rowSchema = array(vectorEntrySchema, VECTOR_ENTRIES_MAX);
/**
 * The first row of a device also has the time at which the device was last heard of. Releases up to 0.5.0 wrote the
 * first row like the other rows.
 */
const firstRowSchema = map({ v: oneOf(1), heardMs: uint(), lengths: rowSchema });
/** Each row has this many log lengths, so that a new message rewrites one small row, whatever the number of logs. */
const PAGE_ENTRIES = 16;

/**
 * Stores the log lengths of one device. Parallel arrays replace an object per log, because a pool has a length for each
 * neighbour and log.
 */
interface Vector {
  /** Maps a log key to its index in `keys` and `lengths`, which is also its position in the stored rows. */
  readonly indexOf: Map<string, number>;
  readonly keys: string[];
  readonly lengths: number[];
}

/** Records how much of one log each device in use stores, apart from the author's device and this device. */
interface Copies {
  /** The id (hex) of the author's device, if that device is in use. */
  readonly author: string | undefined;
  readonly lengthOn: Map<string, number>;
  readonly ascending: number[];
}

export interface RecordHoldersDeps {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly pool: Bytes;
  readonly self: Bytes;
  /** Returns the newest id (hex) of the device that has or had this id, or undefined if the device is no longer in use. */
  deviceInUse(device: string): string | undefined;
  /** Returns the time at which a device (hex id) got its keys. */
  addedMs(device: string): number;
  nowMs(): number;
}

export class RecordHolders {
  readonly #deps: RecordHoldersDeps;
  readonly #self: string;
  /** The map's keys are device ids in hex. */
  readonly #vectors = new Map<string, Vector>();
  /** Caches the decoded id of each log key, for writing the rows. */
  readonly #logIds = new Map<string, ReturnType<typeof logIdOf>>();
  /** For each log key, the log's greatest length on any device except its author's, whether or not that device is in use. */
  readonly #longest = new Map<string, number>();
  readonly #copies = new Map<string, Copies>();
  /** For each device id, the time at which the device last showed that it exists. */
  readonly #heardMs = new Map<string, number>();
  /** For each device id, the result of `counted` when the copies were counted, so that changes can be detected. */
  readonly #inUse = new Map<string, string | undefined>();
  /** For each device id, the numbers of the pages that have changed since the last save. */
  readonly #unsaved = new Map<string, Set<number>>();
  #checkedMs = -Infinity;
  #cancelSave: (() => void) | undefined;

  constructor(deps: RecordHoldersDeps) {
    this.#deps = deps;
    this.#self = toHex(deps.self);
  }

  async load(): Promise<void> {
    const { platform, pool } = this.#deps;
    const prefix = rowKeys.vectors(pool);
    for (const [key, row] of await platform.store.list(prefix)) {
      const [device = '', page = '0'] = key.slice(prefix.length).split('/');
      const { heardMs, lengths } = readRow(row) ?? {};
      if (lengths === undefined || device === this.#self) continue;
      if (heardMs !== undefined) this.#heardMs.set(device, heardMs);
      const isInPlace =
        (this.#vectors.get(device)?.keys.length ?? 0) === Number(page) * PAGE_ENTRIES;
      for (const [author, incarnation, length] of lengths) {
        this.#update(device, logKeyOf(author, incarnation), length);
      }
      // Earlier versions stored more entries in a row. Such rows stay marked as unsaved, so that they are rewritten in
      // pages.
      if (isInPlace && lengths.length <= PAGE_ENTRIES)
        this.#unsaved.get(device)?.delete(Number(page));
    }
  }

  /**
   * [CLI-52] Returns the newest id (hex) of a device whose copies count. Returns undefined if the device is out of use,
   * or is silent: not heard of for SILENT_DEVICE_MS.
   */
  readonly counted = (device: string): string | undefined => {
    const id = this.#deps.deviceInUse(device);
    if (id === undefined || id === this.#self) return id;
    const heardMs = Math.max(this.#heardMs.get(id) ?? 0, this.#deps.addedMs(id));
    return this.#deps.nowMs() - heardMs < SILENT_DEVICE_MS ? id : undefined;
  };

  /** Records a sign of life from a device (hex id). Returns true if that makes its copies count again. */
  heardOf(device: string, claimedMs: number): boolean {
    const ms = Math.floor(Math.min(claimedMs, this.#deps.nowMs()));
    if (ms < (this.#heardMs.get(device) ?? 0) + HEARD_STEP_MS) return false;
    const before = this.counted(device);
    this.#heardMs.set(device, ms);
    if (this.#vectors.has(device)) {
      this.#unsaved.set(device, (this.#unsaved.get(device) ?? new Set<number>()).add(0));
      this.#saveSoon();
    }
    const isBack = before !== this.counted(device);
    if (isBack) this.#checkedMs = -Infinity;
    return isBack;
  }

  /** True if `devicesChanged` must be called: a long-absent device is back, or one may have been gone too long. */
  get isOutdated(): boolean {
    return this.#deps.nowMs() >= this.#checkedMs + HEARD_STEP_MS;
  }

  /** Updates what a device stores. `onNewlyStored` gets the range [from, to) of new records in each log. */
  update(
    device: string,
    lengths: readonly LogLength[],
    onNewlyStored: (logKey: string, from: number, to: number) => void,
  ): void {
    if (device === this.#self) return;
    for (const [logKey, length] of lengths) {
      const before = this.#update(device, logKey, length);
      if (before !== undefined) onNewlyStored(logKey, before, length);
    }
    if (this.#unsaved.size > 0) this.#saveSoon();
  }

  /** Returns the previously known length of the log if the new length is greater, and undefined otherwise. */
  #update(device: string, logKey: string, length: number): number | undefined {
    const vector: Vector = this.#vectors.get(device) ?? {
      indexOf: new Map(),
      keys: [],
      lengths: [],
    };
    this.#vectors.set(device, vector);
    const index = vector.indexOf.get(logKey) ?? vector.keys.length;
    const before = vector.lengths[index] ?? 0;
    if (length <= before || index >= RECORD_LOGS_MAX) return undefined;
    vector.indexOf.set(logKey, index);
    vector.keys[index] = logKey;
    vector.lengths[index] = length;
    if (!logKey.startsWith(device)) {
      this.#longest.set(logKey, Math.max(length, this.lengthElsewhere(logKey)));
    }
    this.#addCopy(device, logKey, length);
    const pages = this.#unsaved.get(device) ?? new Set<number>();
    this.#unsaved.set(device, pages.add(Math.floor(index / PAGE_ENTRIES)));
    return before;
  }

  /**
   * Returns the number of other devices in use that store the record. The author's device always counts as storing the
   * record.
   */
  count(logKey: string, seq: number): number {
    const { ascending, author } = this.#copiesOf(logKey);
    const copies = ascending.length - countUpTo(ascending, seq);
    return author === undefined || author === this.#self ? copies : copies + 1;
  }

  /** Like `count`, but includes devices that have long been unheard of, because the record was delivered to them. */
  reached(logKey: string, seq: number): number {
    const devices = [deviceOf(logKey), ...this.devicesWith(logKey, seq)];
    const inUse = devices.flatMap((device) => this.#deps.deviceInUse(device) ?? []);
    return new Set(inUse.filter((device) => device !== this.#self)).size;
  }

  /** Returns true if the device (hex id) has reported that it stores the record. */
  has(device: string, logKey: string, seq: number): boolean {
    return seq < this.lengthOn(device, logKey);
  }

  /** Returns the length of the log that the device (hex id) has reported to store. */
  lengthOn(device: string, logKey: string): number {
    const vector = this.#vectors.get(device);
    return vector?.lengths[vector.indexOf.get(logKey) ?? -1] ?? 0;
  }

  /** Returns the devices (hex ids) that have reported that they store the record, whether or not they are in use. */
  devicesWith(logKey: string, seq: number): readonly string[] {
    return [...this.#vectors.keys()].filter((device) => this.has(device, logKey, seq));
  }

  /**
   * Must be called when devices may have been added, renewed their keys or gone out of use. Returns true if the counts
   * have changed.
   */
  devicesChanged(): boolean {
    this.#checkedMs = this.#deps.nowMs();
    const isSame = ([device, before]: [string, string | undefined]) =>
      this.counted(device) === before;
    if ([...this.#inUse].every(isSame)) return false;
    this.#recountCopies();
    return true;
  }

  /**
   * [CLI-47] Forgets the log lengths that a device (hex id) has reported, after its store was restored from an older
   * copy. The change is saved at once, because the device's notice of the restore is handled only once.
   */
  forget(device: string): void {
    this.#dropVector(device);
    this.#recountCopies();
    this.save();
  }

  #dropVector(device: string): void {
    const pages = this.#vectors.get(device)?.keys.map((_, at) => Math.floor(at / PAGE_ENTRIES));
    this.#unsaved.set(device, new Set([...(this.#unsaved.get(device) ?? []), ...(pages ?? [])]));
    this.#vectors.delete(device);
  }

  #recountCopies(): void {
    this.#inUse.clear();
    this.#copies.clear();
    for (const [device, { indexOf, lengths }] of this.#vectors) {
      for (const [logKey, index] of indexOf) this.#addCopy(device, logKey, lengths[index] ?? 0);
    }
  }

  /**
   * A device gets a new id when it renews its keys. This drops the log lengths under its old id that it has reported
   * again under a newer one, so that storage does not grow with each renewal. Logs that match `isKept` are exempt.
   */
  dropRepeated(
    renewedAs: (device: string) => string | undefined,
    isKept: (logKey: string) => boolean,
  ): void {
    const isRepeated = (later: string | undefined, logKey: string, length: number): boolean =>
      later !== undefined &&
      (this.lengthOn(later, logKey) >= length || isRepeated(renewedAs(later), logKey, length));
    for (const [device, { keys, lengths }] of [...this.#vectors]) {
      const later = renewedAs(device);
      if (later === undefined) continue;
      const remaining = keys
        .map((logKey, at): LogLength => [logKey, lengths[at] ?? 0])
        .filter(([logKey, length]) => isKept(logKey) || !isRepeated(later, logKey, length));
      if (remaining.length === keys.length) continue;
      this.#dropVector(device);
      for (const [logKey, length] of remaining) this.#update(device, logKey, length);
      this.#saveSoon();
    }
  }

  /** Returns the greatest length of the log on any device except its author's. */
  lengthElsewhere(logKey: string): number {
    return this.#longest.get(logKey) ?? 0;
  }

  /** Returns, for each log that a device (hex id) has written, the log's greatest length on any other device. */
  lengthsElsewhere(device: string): readonly LogLength[] {
    return [...this.#longest].filter(([key]) => deviceOf(key) === device);
  }

  #deviceInUse(device: string): string | undefined {
    if (device === this.#self) return device;
    if (!this.#inUse.has(device)) this.#inUse.set(device, this.counted(device));
    return this.#inUse.get(device);
  }

  #copiesOf(logKey: string): Copies {
    const known = this.#copies.get(logKey);
    if (known !== undefined) return known;
    const author = this.#deviceInUse(deviceOf(logKey));
    const copies = { author, lengthOn: new Map(), ascending: [] };
    this.#copies.set(logKey, copies);
    return copies;
  }

  #addCopy(device: string, logKey: string, length: number): void {
    const holder = this.#deviceInUse(device);
    if (holder === undefined || holder === this.#self) return;
    const { author, lengthOn, ascending } = this.#copiesOf(logKey);
    if (holder === author) return;
    const before = lengthOn.get(holder) ?? 0;
    if (length <= before) return;
    lengthOn.set(holder, length);
    if (before > 0) ascending.splice(countUpTo(ascending, before) - 1, 1);
    ascending.splice(countUpTo(ascending, length), 0, length);
  }

  #saveSoon(): void {
    this.#cancelSave ??= this.#deps.platform.clock.after(SAVE_DELAY_MS, () => this.save());
  }

  save(): void {
    const { writer, pool } = this.#deps;
    this.#cancelSave?.();
    this.#cancelSave = undefined;
    for (const [device, pages] of this.#unsaved) {
      const { keys = [], lengths = [] } = this.#vectors.get(device) ?? {};
      for (const page of pages) {
        const from = page * PAGE_ENTRIES;
        const row = keys.slice(from, from + PAGE_ENTRIES).map((logKey, at) => {
          const id = this.#logIds.get(logKey) ?? logIdOf(logKey);
          this.#logIds.set(logKey, id);
          return [...id, lengths[from + at] ?? 0];
        });
        const key = rowKeys.vector(pool, fromHex(device) ?? new Uint8Array(0), page);
        const heardMs = this.#heardMs.get(device) ?? 0;
        const value = page === 0 ? { v: 1, heardMs, lengths: row } : row;
        writer.putUnawaited(key, row.length > 0 ? encodeCbor(value) : undefined);
      }
    }
    this.#unsaved.clear();
  }
}

function readRow(row: Bytes) {
  const first = decodeCbor(row, firstRowSchema, ROW_BYTES_MAX);
  if (first.ok) return first.value;
  const plain = decodeCbor(row, rowSchema, ROW_BYTES_MAX);
  return plain.ok ? { heardMs: undefined, lengths: plain.value } : undefined;
}

function countUpTo(ascending: readonly number[], value: number): number {
  return countBefore(ascending, (other) => other <= value);
}
