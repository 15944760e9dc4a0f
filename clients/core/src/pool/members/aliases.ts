// The names that people chose for one pool only. Each change makes an entry, so that nobody takes another name unnoticed.

import { compareKeys } from '../../records/timeline.ts';
import { ALIASES_KEPT_MAX } from '../limits.ts';
import type { NameRecord, Rename } from './renames.ts';

export class Aliases {
  /** By user id (hex), in chronological order. An empty name removes the alias. */
  readonly #records = new Map<string, readonly NameRecord[]>();

  of(user: string): string | undefined {
    return this.#records.get(user)?.at(-1)?.name || undefined;
  }

  /** False if it was known. */
  add(record: NameRecord): boolean {
    const records = this.#records.get(record.user) ?? [];
    if (records.some(({ id }) => id === record.id)) return false;
    const sorted = [...records, record].sort((a, b) => compareKeys(a.key, b.key));
    this.#records.set(record.user, sorted.slice(-ALIASES_KEPT_MAX));
    return true;
  }

  /** Returns the users (hex) that had such records. */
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

  /** The changes of a user whose usual name is given. */
  renames(user: string, usual: string): readonly Rename[] {
    const records = this.#records.get(user) ?? [];
    return records.map((record, at) => {
      const [before, name] = [records[at - 1]?.name || usual, record.name || usual];
      return { record: { ...record, name }, nameBefore: before === name ? undefined : before };
    });
  }
}
