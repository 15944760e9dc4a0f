// Whom this person muted or blocked in a pool. Only the person's own devices know it.

import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { Entry } from '../../view/entries.ts';
import type { Ignored, PoolView } from '../../view/pool.ts';
import type { PoolValues } from '../pool-values.ts';
import type { People } from './people.ts';

export class IgnoredPeople {
  readonly #values: Pick<PoolValues, 'ignored'>;
  /** By user id (hex). */
  #all: ReadonlyMap<string, Ignored>;
  #view: PoolView['ignored'] = {};

  constructor(values: Pick<PoolValues, 'ignored'>) {
    this.#values = values;
    this.#all = values.ignored();
  }

  /** Reads the shared values again. Returns the users (hex) that were blocked or unblocked since. */
  update(): readonly string[] {
    const before = this.#all;
    this.#all = this.#values.ignored();
    return [...new Set([...before.keys(), ...this.#all.keys()])].filter(
      (user) => (before.get(user) === 'blocked') !== this.isBlocked(user),
    );
  }

  /** Returns the same object until somebody is added, removed or renamed. */
  view(people: People): PoolView['ignored'] {
    const ignored = [...this.#all].map(([id, how]) => [id, { ...people.person(id), how }] as const);
    this.#view = reuseIfEqual(this.#view, Object.fromEntries(ignored));
    return this.#view;
  }

  isBlocked(userId: string): boolean {
    return this.#all.get(userId) === 'blocked';
  }

  /** Whether a message counts as unread until it is seen. */
  isNews(entry: Entry): boolean {
    return !(entry.mine || 'isUnpermitted' in entry || this.#all.has(entry.author.userId));
  }
}
