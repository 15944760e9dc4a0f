// Decides when mail, backups, welcomes and a person's saved things go to their boxes. It tells all of them of the same events,
// hurries them when the page is hidden, and orders the pools of an empty device: their newest messages come before the history
// of any, and before the device's own bookkeeping.

import type { Scope } from '../base/scope.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import { MANY_POOLS, TURN_CHECK_MS, TURN_WAIT_MAX_MS } from './limits.ts';
import type { Task } from './task.ts';

export interface ScheduledPool {
  /** A hidden page may be stopped within a second, so these then do not wait for their timers. */
  readonly urgent: readonly Task[];
  /** The mailbox has come or gone, answers again, or may now be written to. */
  onServiceChanged(): void;
  /** A node has accepted this device, which may have been away. */
  onOnline?(): void;
  onFileChanged?(fileId: string): void;
  /** Whether it expects mail, and has not fetched it yet. */
  isBehind?(): boolean;
}

export class Scheduler {
  readonly scheduled = new Set<ScheduledPool>();
  /** The rooms that are reading their backup, and do not have its newest records yet. */
  readonly lackingNewest = new WeakSet<OpenPool>();
  /** The pools (hex) on the screen wait for no other. */
  shown: readonly string[] = [];
  /** Whether further pools of an empty device are about to read their mail. */
  isFilling = () => false;
  readonly #openPools: ReadonlyMap<string, OpenPool>;
  readonly #pools: { readonly size: number };

  constructor(openPools: ReadonlyMap<string, OpenPool>, pools: { readonly size: number }) {
    this.#openPools = openPools;
    this.#pools = pools;
  }

  join(scope: Scope, scheduled: ScheduledPool): void {
    this.scheduled.add(scheduled);
    scope.own({ stop: () => this.scheduled.delete(scheduled) });
  }

  hurry(scheduled: Iterable<ScheduledPool> = this.scheduled): void {
    for (const { urgent } of scheduled) for (const task of urgent) task.hurry();
  }

  /** Resolves once all open pools have read their mailbox, which has the newest messages and little else. */
  afterMail(openPool: OpenPool): Promise<void> {
    return this.#wait(openPool, () => this.#isAnyBehind);
  }

  /** Bookkeeping also waits for the pools that have not opened yet. */
  beforeWriting(openPool: OpenPool, isUrgent: () => boolean): Promise<void> {
    return this.#wait(openPool, () => !isUrgent() && (this.#isAnyBehind || this.isFilling()));
  }

  get #isAnyBehind(): boolean {
    return [...this.scheduled].some((it) => it.isBehind?.());
  }

  afterNewestOfOthers(openPool: OpenPool): Promise<void> {
    this.lackingNewest.delete(openPool);
    return this.#wait(openPool, () =>
      [...this.#openPools.values()].some((it) => this.lackingNewest.has(it)),
    );
  }

  async #wait({ id, deps, scope, personKeys }: OpenPool, isBusy: () => boolean): Promise<void> {
    const isStored = () => !this.shown.includes(id) && isBusy();
    const { clock } = deps.platform;
    const untilMs = personKeys.signedInMs + TURN_WAIT_MAX_MS;
    while (
      clock.nowMs() < untilMs &&
      !scope.isClosed &&
      this.#pools.size >= MANY_POOLS &&
      isStored()
    )
      await new Promise<void>((resolve) => clock.after(TURN_CHECK_MS, resolve));
  }
}
