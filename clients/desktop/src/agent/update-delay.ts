// Delays news until the names of its pool and author are known. Names are records of other devices, and often arrive
// after the messages of their pool. Until then the engine shows invented names.

import type { ClientView, Clock, Id } from '@rockpool/client-core';
import type { Update } from './report-entries.ts';

/** If no name has arrived by then, the person has probably not chosen one. */
export const NAME_WAIT_MS = 5_000;

export class UpdateDelay {
  readonly #clock: Clock;
  readonly #onDue: () => void;
  /** When a pool or member was first seen without a name. The key is the pool's id, or `pool/user`. */
  readonly #namelessSinceMs = new Map<string, number>();
  /** Lists of members that were already searched for missing names. */
  readonly #checkedMembers = new WeakSet<object>();
  #delayed: readonly Update[] = [];
  #cancel: (() => void) | undefined;

  /** `onDue` is called when delayed news is due. */
  constructor(clock: Clock, onDue: () => void) {
    this.#clock = clock;
    this.#onDue = onDue;
  }

  stop(): void {
    this.#cancel?.();
  }

  /** Adds news. Returns the news that is due: its names are known, or NAME_WAIT_MS is over. Keeps the order in each pool. */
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
  // An edit or retraction since then is news of its own.
  const isMessage = update.entry.kind === 'text' || update.entry.kind === 'file';
  const entry = isMessage ? { ...update.entry, author: now.author } : now;
  return { ...update, pool, entry } as Update;
}
