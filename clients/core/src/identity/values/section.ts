// Keeps one section of the shared values, such as the drafts or the read markers. For each key the highest version
// wins, so merges can happen in any order. If the section is full, the keys with the lowest versions are dropped.

import {
  type Bytes,
  encodeCbor,
  SHARED_SECTION_BYTES_MAX,
  SHARED_SECTION_VALUES_MAX,
  type SharedValue,
  sha256Bytes,
  toHex,
} from '@rockpool/protocol';

const DIGEST_BYTES = 16;

export class Section {
  readonly values = new Map<string, SharedValue>();
  #bytes = 0;
  #digest: Bytes | undefined;

  /** Returns the keys that have changed: the value's own key, and the keys that were removed to make space for the value. */
  merge(value: SharedValue): readonly string[] {
    const [key] = value;
    const stored = this.values.get(key);
    if (stored !== undefined && !isNewer(value, stored)) return [];
    this.#bytes += sizeOf(value) - (stored === undefined ? 0 : sizeOf(stored));
    this.values.set(key, value);
    const changed = new Set([key]);
    while (this.values.size > SHARED_SECTION_VALUES_MAX || this.#bytes > SHARED_SECTION_BYTES_MAX) {
      changed.add(this.#removeOldest(value));
    }
    if (stored === undefined && !this.values.has(key)) changed.delete(key);
    this.#digest = undefined;
    return [...changed];
  }

  /** Two devices have the same digest if all their values in the section are equal. */
  get digest(): Bytes {
    if (this.#digest === undefined) {
      const sorted = [...this.values.values()].sort(([a], [b]) => (a < b ? -1 : 1));
      this.#digest = sha256Bytes(encodeCbor(sorted)).slice(0, DIGEST_BYTES);
    }
    return this.#digest;
  }

  #removeOldest(added: SharedValue): string {
    let oldest: SharedValue | undefined;
    for (const value of this.values.values()) {
      if (oldest === undefined || isNewer(oldest, value)) oldest = value;
    }
    const removed = oldest ?? added;
    this.values.delete(removed[0]);
    this.#bytes -= sizeOf(removed);
    return removed[0];
  }
}

/** Equal versions are ordered by key and value, so that all devices choose the same winner. */
function isNewer([key, version, value]: SharedValue, other: SharedValue): boolean {
  if (version !== other[1]) return version > other[1];
  return key === other[0] ? toHex(value) > toHex(other[2]) : key > other[0];
}

export function sizeOf([key, , value]: SharedValue): number {
  return key.length + value.length;
}
