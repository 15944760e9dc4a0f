// Keeps the entries of one pool in the order that all devices show: by hybrid logical time, then device, then seq. Each
// entry is inserted at its place, so that a long history never has to be sorted again.

import { toHex } from '@rockpool/protocol';
import { countBefore } from '../base/sorted-index.ts';
import type { Entry, FileEntry } from '../view/entries.ts';
import { type StoredRecord, shownTime } from './logs/device-log.ts';
import type { HybridTime } from './logs/hybrid-clock.ts';

export interface TimelineKey extends HybridTime {
  readonly device: string;
  readonly seq: number;
}

export interface TimelineItem<E extends Entry = Entry> {
  readonly key: TimelineKey;
  readonly entry: E;
}

export class Timeline<E extends Entry = Entry> {
  /** The keys are sorted, and `#entries` has the entry for each key at the same index. */
  #keys: TimelineKey[] = [];
  #entries: E[] = [];
  readonly #keyOf = new Map<string, TimelineKey>();
  #newest: readonly E[] | undefined;

  get length(): number {
    return this.#entries.length;
  }

  insert(key: TimelineKey, entry: E): void {
    const at = this.#indexAfter(key);
    this.#keys.splice(at, 0, key);
    this.#entries.splice(at, 0, entry);
    this.#keyOf.set(entry.id, key);
    this.#newest = undefined;
  }

  /**
   * Inserts many entries, given in any order. Only the existing entries between the oldest and the newest inserted
   * entry are merged with them.
   */
  insertAll(items: readonly TimelineItem<E>[]): void {
    const added = items.toSorted((a, b) => compareKeys(a.key, b.key));
    const [first, last] = [added[0], added.at(-1)];
    if (first === undefined || last === undefined) return;
    if (first === last) {
      this.insert(first.key, first.entry);
      return;
    }
    const [from, to] = [this.#indexAfter(first.key), this.#indexAfter(last.key)];
    const merged = [...this.items(from, to), ...added].sort((a, b) => compareKeys(a.key, b.key));
    const keys = merged.map(({ key }) => key);
    const entries = merged.map(({ entry }) => entry);
    if (to >= this.length - (this.#newest?.length ?? 0)) this.#newest = undefined;
    this.#keys = this.#keys.slice(0, from).concat(keys, this.#keys.slice(to));
    this.#entries = this.#entries.slice(0, from).concat(entries, this.#entries.slice(to));
    for (const { key, entry } of added) this.#keyOf.set(entry.id, key);
  }

  remove(id: string): void {
    const at = this.#indexOf(id);
    if (at === -1) return;
    this.#keyOf.delete(id);
    this.#keys.splice(at, 1);
    this.#entries.splice(at, 1);
    this.#newest = undefined;
  }

  has(id: string): boolean {
    return this.#keyOf.has(id);
  }

  find(id: string): E | undefined {
    return this.#entries[this.#indexOf(id)];
  }

  /** Returns false if nothing changed. */
  update(id: string, change: (entry: E) => E): boolean {
    return this.#updateAt(this.#indexOf(id), change);
  }

  updateAll(change: (entry: E) => E): void {
    for (const at of this.#entries.keys()) this.#updateAt(at, change);
  }

  /** Returns the entries from index `from` up to, but excluding, index `to`. */
  items(from = 0, to = this.length): readonly TimelineItem<E>[] {
    return this.#entries.slice(from, to).flatMap((entry, at) => {
      const key = this.#keys[from + at];
      return key === undefined ? [] : [{ key, entry }];
    });
  }

  /** Returns the number of entries that are not older than this key. */
  countFrom(key: TimelineKey): number {
    return this.length - countBefore(this.#keys, (stored) => compareKeys(stored, key) < 0);
  }

  /** Returns the number of entries from this time on. */
  countSince(timeMs: number): number {
    return this.length - countBefore(this.#keys, ({ ms }) => ms < timeMs);
  }

  /** Among the oldest `count` entries, removes the entries for which `isRemoved` is true, and returns them. */
  removeOldest(count: number, isRemoved: (entry: E) => boolean): readonly TimelineItem<E>[] {
    const oldest = this.items(0, count);
    const kept = oldest.filter(({ entry }) => !isRemoved(entry));
    const removed = oldest.filter(({ entry }) => isRemoved(entry));
    if (removed.length === 0) return removed;
    for (const { entry } of removed) this.#keyOf.delete(entry.id);
    this.#keys = kept.map(({ key }) => key).concat(this.#keys.slice(count));
    this.#entries = kept.map(({ entry }) => entry).concat(this.#entries.slice(count));
    this.#newest = undefined;
    return removed;
  }

  /** Returns the newest entries, at most `count`. The same array is returned until the entries or their number change. */
  newest(count: number): readonly E[] {
    const length = Math.min(count, this.#entries.length);
    if (this.#newest?.length !== length) {
      this.#newest = this.#entries.slice(this.#entries.length - length);
    }
    return this.#newest;
  }

  #updateAt(at: number, change: (entry: E) => E): boolean {
    const entry = this.#entries[at];
    const next = entry && change(entry);
    if (next === undefined || next === entry) return false;
    this.#entries[at] = next;
    this.#newest = undefined;
    return true;
  }

  /** Returns -1 if there is no such entry. */
  #indexOf(id: string): number {
    const key = this.#keyOf.get(id);
    if (key === undefined) return -1;
    let at = this.#indexAfter(key) - 1;
    // Logs of a device whose store was rolled back may contain equal keys.
    while (at >= 0 && this.#entries[at]?.id !== id) at--;
    return at;
  }

  /** Returns the index of the first key that is greater than the given key. */
  #indexAfter(key: TimelineKey): number {
    return countBefore(this.#keys, (stored) => compareKeys(stored, key) <= 0);
  }
}

export function keyOf(record: StoredRecord): TimelineKey {
  const { ms, counter } = shownTime(record);
  const { device, seq } = record.header;
  return { ms, counter, device: toHex(device), seq };
}

export function compareKeys(a: TimelineKey, b: TimelineKey): number {
  if (a.ms !== b.ms) return a.ms - b.ms;
  if (a.counter !== b.counter) return a.counter - b.counter;
  if (a.device !== b.device) return a.device < b.device ? -1 : 1;
  return a.seq - b.seq;
}

export function markStored({ key, entry }: TimelineItem): TimelineItem {
  return { key, entry: { ...entry, wasStored: true } };
}

export function isOffer(item: TimelineItem): item is TimelineItem<FileEntry> {
  return item.entry.kind === 'file';
}
