// Defines how a pool's components and plugins learn of its records.

import { toHex } from '@rockpool/protocol';
import { SECOND_KINDS } from '@rockpool/protocol/conversation';
import type { Position, StoredRecord } from './logs/device-log.ts';
import { positionOf } from './logs/device-log.ts';
import type { TimelineKey } from './timeline.ts';
import { compareKeys, keyOf } from './timeline.ts';

export interface RecordReader {
  /**
   * Receives records of every kind, in any order and more than once. `isNew` is true if the record has just been
   * written or received.
   */
  add(record: StoredRecord, isNew: boolean): void;
  /** Called when a record no longer counts. The record may be added again, with a different body or time. */
  remove?(record: StoredRecord): void;
  /** Called when the records of a log from seq `length` on no longer count. */
  cut?(logKey: string, length: number): void;
}

export interface NewestRule<Value> {
  /**
   * Returns the named value that a record sets, if any. Records of all kinds are passed in, but a kind that sets a
   * value must be declared with `isState`.
   */
  read(record: StoredRecord): readonly [name: string, value: Value] | undefined;
  /** Called when a value has been set or removed. `isNew` is true if the value's record has just been written or received. */
  changed?(value: Value, name: string, isNew?: boolean): void;
  /**
   * If set, the record with the greater id wins between two records with the same time. Otherwise the order of the
   * timeline decides.
   */
  readonly breaksTiesById?: true;
  /**
   * If set, the record that cites the later entry of the pool's chain wins. A former owner must cite an old entry to
   * count as an owner, and so cannot overrule a later change.
   */
  readonly ordersByLink?: true;
}

interface Newest<Value> {
  readonly value: Value;
  readonly key: TimelineKey;
  /** The record's id, in hex. */
  readonly id: string;
  readonly position: Position;
  readonly poolSeq: number;
}

/**
 * Keeps named values, such as pictures, for which the newest record wins. When that record stops counting, the previous
 * value returns.
 */
export class NewestRecords<Value> implements RecordReader {
  readonly #rule: NewestRule<Value>;
  readonly #readAgain: () => void;
  readonly #newest = new Map<string, Newest<Value>>();

  /** `readAgain` must pass all stored `isState` records to `add` again, to restore the previous value. */
  constructor(rule: NewestRule<Value>, readAgain: () => void) {
    this.#rule = rule;
    this.#readAgain = readAgain;
  }

  get size(): number {
    return this.#newest.size;
  }

  of(name: string): Value | undefined {
    return this.#newest.get(name)?.value;
  }

  all(): readonly Value[] {
    return Array.from(this.#newest.values(), ({ value }) => value);
  }

  add(record: StoredRecord, isNew = false): void {
    const read = this.#rule.read(record);
    if (read === undefined) return;
    const [name, value] = read;
    const added = {
      value,
      key: keyOf(record),
      id: toHex(record.id),
      position: positionOf(record),
      poolSeq: record.header.poolSeq,
    };
    const before = this.#newest.get(name);
    if (before !== undefined && !this.#isLater(added, before)) return;
    this.#newest.set(name, added);
    this.#rule.changed?.(value, name, isNew);
  }

  remove({ logKey, header }: StoredRecord): void {
    if (SECOND_KINDS.get(header.kind)?.isState)
      this.#remove(([key, seq]) => key === logKey && seq === header.seq);
  }

  cut(logKey: string, length: number): void {
    this.#remove(([key, seq]) => key === logKey && seq >= length);
  }

  #remove(isRemoved: (position: Position) => boolean): void {
    for (const [name, { value, position }] of this.#newest) {
      if (!isRemoved(position)) continue;
      this.#newest.delete(name);
      this.#rule.changed?.(value, name);
      this.#readAgain();
    }
  }

  #isLater(a: Newest<Value>, b: Newest<Value>): boolean {
    if (this.#rule.ordersByLink && a.poolSeq !== b.poolSeq) return a.poolSeq > b.poolSeq;
    const isTie = a.key.ms === b.key.ms && a.key.counter === b.key.counter;
    return isTie && this.#rule.breaksTiesById ? a.id > b.id : compareKeys(a.key, b.key) > 0;
  }
}
