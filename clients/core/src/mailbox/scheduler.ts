// Coordinates the tasks that write mail, backups, welcomes and a person's saved data to the servers. It passes the same
// events to all of them, and runs them early when the page is hidden. On a new device, all pools fetch their newest
// messages first; older history and routine writes, such as statuses and wrapped keys, wait.

import type { Scope } from '../base/scope.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import { MANY_POOLS, TURN_CHECK_MS, TURN_WAIT_MAX_MS } from './limits.ts';
import type { Task } from './task.ts';

export interface ScheduledPool {
  /** These tasks skip their timers when the page is hidden, because a hidden page may be stopped within a second. */
  readonly urgent: readonly Task[];
  /** This is called when the mailbox has appeared or disappeared, answers again, or has become writable. */
  onServiceChanged(): void;
  /** This is called when a node has accepted this device, which may have been offline. */
  onOnline?(): void;
  onFileChanged?(fileId: string): void;
  /** Returns whether the pool expects mail and has not fetched it yet. */
  isBehind?(): boolean;
}

export class Scheduler {
  readonly scheduled = new Set<ScheduledPool>();
  /** The set has the pools that are reading their backup and do not have its newest records yet. */
  readonly lackingNewest = new WeakSet<OpenPool>();
  /** The ids (hex) of the pools on the screen. Their work never waits for other pools. */
  shown: readonly string[] = [];
  /** Returns whether a new device still has pools to open, which will then read their mail. */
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

  /** On a new device, waits until all open pools have read their mail, which is small and has the newest messages. */
  afterMail(openPool: OpenPool): Promise<void> {
    return this.#wait(openPool, () => this.#isAnyBehind);
  }

  /** On a new device, delays writes that are not urgent until all pools, even unopened ones, have read their mail. */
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
    const mustWait = () => !this.shown.includes(id) && isBusy();
    const { clock } = deps.platform;
    const untilMs = personKeys.signedInMs + TURN_WAIT_MAX_MS;
    while (
      clock.nowMs() < untilMs &&
      !scope.isClosed &&
      this.#pools.size >= MANY_POOLS &&
      mustWait()
    )
      await new Promise<void>((resolve) => clock.after(TURN_CHECK_MS, resolve));
  }
}
