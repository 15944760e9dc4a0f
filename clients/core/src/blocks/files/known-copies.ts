// [FILE-20] Tracks which other devices have confirmed a complete copy of a file, and when. If the file is complete here
// too, the confirmations are saved, because two phones are seldom online at the same time to confirm again.

import {
  array,
  type Bytes,
  bytes,
  decodeCbor,
  encodeCbor,
  fromHex,
  map,
  oneOf,
  toHex,
  tuple,
  uint,
} from '@rockpool/protocol';
import type { Clock } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import { COPIES_KNOWN_MAX, COPY_REFRESH_INTERVAL_MS, COPY_TRUSTED_MS } from '../limits.ts';
import type { FileStores, SharedFile } from './shared-file.ts';

const ROW_BYTES_MAX = 4096;
const rowSchema = map({ v: oneOf(1), copies: array(tuple(bytes(32), uint()), COPIES_KNOWN_MAX) });

export class KnownCopies {
  readonly #stores: Pick<FileStores, 'store' | 'writer'>;
  readonly #clock: Clock;
  /** The outer map's keys are file ids. The inner map's keys are device ids in hex, the oldest confirmation first. */
  readonly #confirmedMs = new Map<string, Map<string, number>>();

  constructor(stores: Pick<FileStores, 'store' | 'writer'>, clock: Clock) {
    this.#stores = stores;
    this.#clock = clock;
  }

  /**
   * Loads the stored rows about the given files. Rows of files that are not complete on this device are deleted,
   * because earlier versions left such rows behind.
   */
  add(rows: readonly (readonly [string, Bytes])[], files: readonly SharedFile[]): void {
    const prefix = rowKeys.fileCopies('');
    const complete = new Set(files.flatMap(({ id, complete }) => (complete ? id : [])));
    for (const [key, row] of rows) {
      const id = key.slice(prefix.length);
      const decoded = decodeCbor(row, rowSchema, ROW_BYTES_MAX);
      if (decoded.ok && complete.has(id))
        this.#confirmedMs.set(id, new Map(decoded.value.copies.map(([it, ms]) => [toHex(it), ms])));
      else this.#stores.writer.putUnawaited(key, undefined);
    }
  }

  /**
   * Returns the ids, in hex, of the devices that have recently confirmed a copy. A connected device's confirmation does
   * not expire, because the device would have reported a deletion.
   */
  of(id: string, isConnected: (device: string) => boolean): readonly string[] {
    const sinceMs = this.#clock.nowMs() - COPY_TRUSTED_MS;
    const all = [...(this.#confirmedMs.get(id) ?? [])];
    return all.flatMap(([device, ms]) => (ms > sinceMs || isConnected(device) ? device : []));
  }

  has(id: string, device: string): boolean {
    return this.#confirmedMs.get(id)?.has(device) === true;
  }

  /** Records whether `device` has the whole file. Returns false if that was known already and needed no renewal. */
  track(file: SharedFile, device: string, hasAll: boolean): boolean {
    const nowMs = Math.floor(this.#clock.nowMs());
    const copies = this.#confirmedMs.get(file.id) ?? new Map<string, number>();
    const beforeMs = copies.get(device);
    if (beforeMs === undefined ? !hasAll : hasAll && nowMs - beforeMs < COPY_REFRESH_INTERVAL_MS)
      return false;
    copies.delete(device);
    if (hasAll) copies.set(device, nowMs);
    for (const oldest of [...copies.keys()].slice(0, -COPIES_KNOWN_MAX)) copies.delete(oldest);
    this.#confirmedMs.set(file.id, copies);
    if (file.complete) this.save(file.id);
    return true;
  }

  /** Forgets the copies that a device (id in hex) confirmed before `beforeMs`. Returns the ids of the affected files. */
  withdraw(device: string, beforeMs: number): readonly string[] {
    const stale = [...this.#confirmedMs].filter(
      ([, it]) => (it.get(device) ?? Infinity) < beforeMs,
    );
    for (const [id, copies] of stale) {
      copies.delete(device);
      this.save(id);
    }
    return stale.map(([id]) => id);
  }

  save(id: string): void {
    const known = [...(this.#confirmedMs.get(id) ?? [])];
    const copies = known.map(([device, ms]) => [fromHex(device) ?? new Uint8Array(32), ms]);
    const row = copies.length > 0 ? encodeCbor({ v: 1, copies }) : undefined;
    this.#stores.writer.putUnawaited(rowKeys.fileCopies(id), row);
  }

  forget(id: string): void {
    if (this.#confirmedMs.delete(id)) this.save(id);
  }
}
