// Stores the names that people chose for one pool only. Each change creates a timeline entry, so that nobody takes
// another name unnoticed.

import { compareKeys } from '../../records/timeline.ts';
import { ALIASES_KEPT_MAX } from '../limits.ts';
import type { NameRecord, Rename } from './renames.ts';

export class Aliases {
  /** The name records of each user (hex id), in chronological order. An empty name removes the alias. */
  readonly #records = new Map<string, readonly NameRecord[]>();

  of(user: string): string | undefined {
    return this.#records.get(user)?.at(-1)?.name || undefined;
  }

  /** Returns false if the record was already known. */
  add(record: NameRecord): boolean {
    const records = this.#records.get(record.user) ?? [];
    if (records.some(({ id }) => id === record.id)) return false;
    const sorted = [...records, record].sort((a, b) => compareKeys(a.key, b.key));
    this.#records.set(record.user, sorted.slice(-ALIASES_KEPT_MAX));
    return true;
  }

  /** Removes the records that `isRemoved` selects. Returns the users (hex ids) who had such records. */
  remove(isRemoved: (entryId: string) => boolean): readonly string[] {
    const changed = [...this.#records].filter(([, all]) => all.some(({ id }) => isRemoved(id)));
    for (const [user, records] of changed) {
      this.#records.set(
        user,
        records.filter(({ id }) => !isRemoved(id)),
      );
    }
    return changed.map(([user]) => user);
  }

  /** Returns a user's name changes. `usual` is the name that applies while the user has no alias. */
  renames(user: string, usual: string): readonly Rename[] {
    const records = this.#records.get(user) ?? [];
    return records.map((record, at) => {
      const [before, name] = [records[at - 1]?.name || usual, record.name || usual];
      return { record: { ...record, name }, nameBefore: before === name ? undefined : before };
    });
  }
}
