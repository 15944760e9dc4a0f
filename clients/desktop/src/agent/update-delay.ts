// Delays an update until the names of its pool and author are known. Names come in records from other devices, and
// often arrive after the pool's messages. Until then the engine shows invented names.

import type { ClientView, Clock, Id } from '@rockpool/client-core';
import type { Update } from './report-entries.ts';

/** If no name arrives within this time, the person has probably not chosen one. */
export const NAME_WAIT_MS = 5_000;

export class UpdateDelay {
  readonly #clock: Clock;
  readonly #onDue: () => void;
  /** The time at which a pool or member was first seen without a name. The key is the pool's id, or `pool/user`. */
  readonly #namelessSinceMs = new Map<string, number>();
  /** The member lists that have already been searched for missing names. */
  readonly #checkedMembers = new WeakSet<object>();
  #delayed: readonly Update[] = [];
  #cancel: (() => void) | undefined;

  /** `onDue` is called when delayed updates are due. */
  constructor(clock: Clock, onDue: () => void) {
    this.#clock = clock;
    this.#onDue = onDue;
  }

  stop(): void {
    this.#cancel?.();
  }

  /**
   * Adds updates, and returns those that are due because their names are known or NAME_WAIT_MS has passed. The order of
   * updates within each pool is kept.
   */
  add(view: ClientView, updates: readonly Update[]): readonly Update[] {
    this.#recordMissingNames(view);
    const delayedPools = new Set<Id>();
    const due: Update[] = [];
    const delayed: Update[] = [];
    for (const each of [...this.#delayed, ...updates]) {
      const current = withCurrentNames(view, each);
      if (delayedPools.has(current.pool.id) || this.#lacksRecentName(current)) {
        delayedPools.add(current.pool.id);
        delayed.push(current);
      } else due.push(current);
    }
    this.#delayed = delayed;
    if (delayed.length > 0) {
      this.#cancel ??= this.#clock.after(NAME_WAIT_MS, () => {
        this.#cancel = undefined;
        this.#onDue();
      });
    }
    return due;
  }

  #recordMissingNames({ pools }: ClientView): void {
    for (const pool of pools) {
      if (pool.hasInventedName) this.#recordNameless(pool.id);
      if (this.#checkedMembers.has(pool.members)) continue;
      this.#checkedMembers.add(pool.members);
      for (const { hasInventedName, userId } of pool.members) {
        if (hasInventedName) this.#recordNameless(`${pool.id}/${userId}`);
      }
    }
  }

  #recordNameless(key: string): void {
    if (!this.#namelessSinceMs.has(key)) this.#namelessSinceMs.set(key, this.#clock.nowMs());
  }

  #lacksRecentName({ pool, entry }: Update): boolean {
    const { hasInventedName, userId } = entry.author;
    const isRecent = (key: string) => {
      return this.#clock.nowMs() - (this.#namelessSinceMs.get(key) ?? 0) < NAME_WAIT_MS;
    };
    return (
      (pool.hasInventedName === true && isRecent(pool.id)) ||
      (hasInventedName === true && isRecent(`${pool.id}/${userId}`))
    );
  }
}

function withCurrentNames(view: ClientView, update: Update): Update {
  const pool = view.pools.find(({ id }) => id === update.pool.id) ?? update.pool;
  if (pool === update.pool) return update;
  const now = pool.entries.findLast(({ id }) => id === update.entry.id) ?? update.entry;
  // Only a message's author is refreshed, because an edit or retraction in the meantime is reported as a separate
  // update.
  const isMessage = update.entry.kind === 'text' || update.entry.kind === 'file';
  const entry = isMessage ? { ...update.entry, author: now.author } : now;
  return { ...update, pool, entry } as Update;
}
