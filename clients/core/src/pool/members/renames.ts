// Keeps each person's names in chronological order; each change creates a timeline entry. Records arrive in any order,
// usually newest first, so the previous name may arrive last.

import { countBefore } from '../../base/sorted-index.ts';
import { compareKeys, type TimelineKey } from '../../records/timeline.ts';

/** A record that sets a person's name. */
export interface NameRecord {
  /** The id of the timeline entry that is shown if this record changes the name. */
  readonly id: string;
  readonly user: string;
  readonly key: TimelineKey;
  readonly name: string;
}

/** Pairs a name with the previous name. `nameBefore` is undefined if the name is unchanged or is the person's first. */
export interface Rename {
  readonly record: NameRecord;
  readonly nameBefore: string | undefined;
}

export class Renames {
  /** The name records of each user (hex id), in chronological order. */
  readonly #records = new Map<string, NameRecord[]>();

  /** Adds a name. Returns the renames for the added name and for the name that follows it. */
  add(record: NameRecord): readonly Rename[] {
    const records = this.#records.get(record.user) ?? [];
    this.#records.set(record.user, records);
    const at = countBefore(records, (stored) => compareKeys(stored.key, record.key) <= 0);
    records.splice(at, 0, record);
    return renamesBetween(records, at, at + 2);
  }

  /** Removes a name. Returns the rename for the name that followed it. */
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
