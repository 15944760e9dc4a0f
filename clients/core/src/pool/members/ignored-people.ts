// Tracks whom this user has muted in a pool, or blocked anywhere. Only the user's own devices have this information.

import { toHex } from '@rockpool/protocol';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { Entry } from '../../view/entries.ts';
import type { Ignored, PoolView } from '../../view/pool.ts';
import type { PoolValues } from '../pool-values.ts';
import type { Members } from './members.ts';
import type { People } from './people.ts';

export class IgnoredPeople {
  readonly #values: Pick<PoolValues, 'ignored' | 'wasIgnoredHere'>;
  /** The map's keys are user ids in hex. */
  #all: ReadonlyMap<string, Ignored>;
  #view: PoolView['ignored'] = {};

  constructor(values: Pick<PoolValues, 'ignored' | 'wasIgnoredHere'>) {
    this.#values = values;
    this.#all = values.ignored();
  }

  /** Reads the shared values again. Returns the users (hex ids) who were blocked or unblocked since the last call. */
  update(): readonly string[] {
    const before = this.#all;
    this.#all = this.#values.ignored();
    return [...new Set([...before.keys(), ...this.#all.keys()])].filter(
      (user) => (before.get(user) === 'blocked') !== this.isBlocked(user),
    );
  }

  /**
   * Returns the muted and blocked people for the view, except those who were blocked elsewhere and have never been in
   * this pool. The same object is returned until somebody is added, removed or renamed.
   */
  view(people: People, members: Members): PoolView['ignored'] {
    const wasHere = ([id]: readonly [string, Ignored]) =>
      this.#values.wasIgnoredHere(id) ||
      members.all().has(id) ||
      members.state.former?.some(({ user }) => toHex(user[1]) === id);
    const ignored = [...this.#all]
      .filter(wasHere)
      .map(([id, how]) => [id, { ...people.person(id), how }] as const);
    this.#view = reuseIfEqual(this.#view, Object.fromEntries(ignored));
    return this.#view;
  }

  isBlocked(userId: string): boolean {
    return this.#all.get(userId) === 'blocked';
  }

  /** Returns true if the message counts as unread until it is seen. */
  isNew(entry: Entry): boolean {
    return !(entry.mine || 'isUnpermitted' in entry || this.#all.has(entry.author.userId));
  }
}
