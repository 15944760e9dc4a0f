// The names of each person in chronological order. Each change makes an entry. Records arrive in any order,
// usually newest first, so the previous name may arrive last.

import { countBefore } from '../../base/sorted-index.ts';
import { compareKeys, type TimelineKey } from '../../records/timeline.ts';

/** A record that sets a person's name. */
export interface NameRecord {
  /** Id of the entry that is shown if this record changes the name. */
  readonly id: string;
  readonly user: string;
  readonly key: TimelineKey;
  readonly name: string;
}

/** A name and the one before it. `nameBefore` is undefined if the name is the same or the first one. */
export interface Rename {
  readonly record: NameRecord;
  readonly nameBefore: string | undefined;
}

export class Renames {
  /** By user id (hex), in chronological order. */
  readonly #records = new Map<string, NameRecord[]>();

  /** Adds a name. Returns the changes for it and for the next one. */
  add(record: NameRecord): readonly Rename[] {
    const records = this.#records.get(record.user) ?? [];
    this.#records.set(record.user, records);
    const at = countBefore(records, (stored) => compareKeys(stored.key, record.key) <= 0);
    records.splice(at, 0, record);
    return renamesBetween(records, at, at + 2);
  }

  /** Removes a name. Returns the change for the next one. */
  remove(user: string, key: TimelineKey): readonly Rename[] {
    const records = this.#records.get(user) ?? [];
    const at = countBefore(records, (stored) => compareKeys(stored.key, key) <= 0) - 1;
    const stored = records[at];
    if (stored === undefined || compareKeys(stored.key, key) !== 0) return [];
    records.splice(at, 1);
    return renamesBetween(records, at, at + 1);
  }
}

function renamesBetween(
  records: readonly NameRecord[],
  from: number,
  to: number,
): readonly Rename[] {
  return records.slice(from, to).map((record, i) => {
    const before = records[from + i - 1]?.name;
    return { record, nameBefore: before === record.name ? undefined : before };
  });
}
