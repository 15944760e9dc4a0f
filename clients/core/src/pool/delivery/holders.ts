// Counts how many other devices store each record, from the vectors that they sent. Saved across restarts,
// because devices keep what they have stored. A device whose keys were renewed is still the same one; devices that
// expired, were shut out, signed out or have long been silent do not count.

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
/** The first row of a device. Releases up to 0.5.0 wrote it like the others. */
const firstRowSchema = map({ v: oneOf(1), heardMs: uint(), lengths: rowSchema });
/** Entries per row, so that a new message rewrites one small row, whatever the number of logs. */
const PAGE_ENTRIES = 16;

/** The log lengths of one device. It uses no object per log, because a pool has a length for each neighbour and log. */
interface Vector {
  /** By log key: the position in the two lists, which is also that in the rows. */
  readonly indexOf: Map<string, number>;
  readonly keys: string[];
  readonly lengths: number[];
}

/** How much of a log the devices in use have, except its author's and this one. */
interface Copies {
  /** The author's device (hex), if it is in use. */
  readonly author: string | undefined;
  readonly lengthOn: Map<string, number>;
  readonly ascending: number[];
}

export interface RecordHoldersDeps {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly pool: Bytes;
  readonly self: Bytes;
  /** The device (hex) that a key belonged or belongs to, under its newest key. Undefined if it is not in use any more. */
  deviceInUse(device: string): string | undefined;
  /** When a device (hex) got its keys. */
  addedMs(device: string): number;
  nowMs(): number;
}

export class RecordHolders {
  readonly #deps: RecordHoldersDeps;
  readonly #self: string;
  /** By device. */
  readonly #vectors = new Map<string, Vector>();
  /** By log key, for the rows. */
  readonly #logIds = new Map<string, ReturnType<typeof logIdOf>>();
  /** By log key: its greatest length on any device except its author's, in use or not. */
  readonly #longest = new Map<string, number>();
  readonly #copies = new Map<string, Copies>();
  /** By device: when it has last shown that it exists. */
  readonly #heardMs = new Map<string, number>();
  /** Answers of `counted` on which the counts are based. */
  readonly #inUse = new Map<string, string | undefined>();
  /** Changed pages of each device. */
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
      // Earlier versions stored more entries in a row. Those stay marked as unsaved, so that they are written again in
      // pages.
      if (isInPlace && lengths.length <= PAGE_ENTRIES)
        this.#unsaved.get(device)?.delete(Number(page));
    }
  }

  /** [CLI-52] The newest id of a device (hex) whose copies count. */
  readonly counted = (device: string): string | undefined => {
    const id = this.#deps.deviceInUse(device);
    if (id === undefined || id === this.#self) return id;
    const heardMs = Math.max(this.#heardMs.get(id) ?? 0, this.#deps.addedMs(id));
    return this.#deps.nowMs() - heardMs < SILENT_DEVICE_MS ? id : undefined;
  };

  /** A device (hex) has existed at this time. True if its copies count again because of that. */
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

  /** Whether `devicesChanged` is due, because a device is back or may have fallen silent. */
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

  /** Returns the previously known length of the log, if the new one is longer. */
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

  /** The number of other devices in use that store the record. The author's device always counts as storing it. */
  count(logKey: string, seq: number): number {
    const { ascending, author } = this.#copiesOf(logKey);
    const copies = ascending.length - countUpTo(ascending, seq);
    return author === undefined || author === this.#self ? copies : copies + 1;
  }

  /** Like `count`, but with the silent devices, because a record need not go to them again. */
  reached(logKey: string, seq: number): number {
    const devices = [deviceOf(logKey), ...this.devicesWith(logKey, seq)];
    const inUse = devices.flatMap((device) => this.#deps.deviceInUse(device) ?? []);
    return new Set(inUse.filter((device) => device !== this.#self)).size;
  }

  /** Whether the device (hex) has said that it stores the record. */
  has(device: string, logKey: string, seq: number): boolean {
    return seq < this.lengthOn(device, logKey);
  }

  /** How much of the log the device (hex) has said that it stores. */
  lengthOn(device: string, logKey: string): number {
    const vector = this.#vectors.get(device);
    return vector?.lengths[vector.indexOf.get(logKey) ?? -1] ?? 0;
  }

  /** The devices (hex) that have said that they store the record, whether they are in use or not. */
  devicesWith(logKey: string, seq: number): readonly string[] {
    return [...this.#vectors.keys()].filter((device) => this.has(device, logKey, seq));
  }

  /** Call this when devices may have come, renewed their keys or ended. True if the counts have changed. */
  devicesChanged(): boolean {
    this.#checkedMs = this.#deps.nowMs();
    const isSame = ([device, before]: [string, string | undefined]) =>
      this.counted(device) === before;
    if ([...this.#inUse].every(isSame)) return false;
    this.#countAnew();
    return true;
  }

  /** [CLI-47] Forgets what a device (hex) has said. That is saved at once, because the reason for it comes only once. */
  forget(device: string): void {
    this.#dropVector(device);
    this.#countAnew();
    this.save();
  }

  #dropVector(device: string): void {
    const pages = this.#vectors.get(device)?.keys.map((_, at) => Math.floor(at / PAGE_ENTRIES));
    this.#unsaved.set(device, new Set([...(this.#unsaved.get(device) ?? []), ...(pages ?? [])]));
    this.#vectors.delete(device);
  }

  #countAnew(): void {
    this.#inUse.clear();
    this.#copies.clear();
    for (const [device, { indexOf, lengths }] of this.#vectors) {
      for (const [logKey, index] of indexOf) this.#addCopy(device, logKey, lengths[index] ?? 0);
    }
  }

  /**
   * Drops what a device has said under a former id, and has repeated under a later one. Otherwise each renewal of keys would add
   * another length for each log of the pool. The lengths of the logs that `isKept` names stay under every id.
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

  /** The greatest length of the log on any device except its author's. */
  lengthElsewhere(logKey: string): number {
    return this.#longest.get(logKey) ?? 0;
  }

  /** The greatest lengths of all logs of a device (hex) elsewhere, by log key. */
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
