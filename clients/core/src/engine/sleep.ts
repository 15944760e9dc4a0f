// Closes idle pools, and opens them again when they are shown or become due. A pool is due when it has updates or
// pending work (docs/internals/sleeping-pools.md).

import { type Bytes, type Ref, toHex } from '@rockpool/protocol';
import type { Scope } from '../base/scope.ts';
import { Soon } from '../base/soon.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import { isTextOrFile } from '../pool/relations/aggregate-entry.ts';
import { SleepingPool } from '../pool/sleep/sleeping-pool.ts';
import { summarize } from '../pool/sleep/summarize.ts';
import { type Summary, summaryFingerprintOf, unopenedSummary } from '../pool/sleep/summary.ts';
import type { Id } from '../view/entries.ts';
import type { ConnectedPools } from './connected-pools.ts';
import type { EngineContext, PoolSleep } from './context.ts';
import { isFollowUpDue } from './follow-up.ts';
import { isErasingDue } from './left-pools.ts';
import {
  DUE_CHECK_MAX_MS,
  FILLING_CHECK_MS,
  FIRST_MESSAGE_WAIT_MS,
  FIRST_POOL_ALONE_MS,
  POOLS_FILLING_MAX,
  POOLS_OPENING_MAX,
  QUIET_MS,
  SLEEP_CHECK_MS,
  WOKEN_LATELY_MAX,
  WOKEN_LATELY_MS,
} from './limits.ts';
import { SummaryRows } from './summary-rows.ts';

export interface SleepDeps {
  readonly engine: EngineContext;
  readonly scope: Scope;
  readonly connected: ConnectedPools;
  open(ref: Ref): Promise<PoolInstance>;
  /** Lists the pool as asleep with the given summary, and closes the pool if it is open. */
  putToSleep(ref: Ref, summary: Summary): Promise<unknown>;
}

export class Sleep implements PoolSleep {
  readonly #deps: SleepDeps;
  readonly #engine: EngineContext;
  readonly #rows: SummaryRows;
  readonly #check: Soon;
  readonly #waking: Soon;
  readonly #holds = new Set<ReadonlySet<Id>>();
  /** For each pool id, the map has the time until which the pool stays open. */
  readonly #untilMs = new Map<Id, number>();
  /** For each open pool, the map has the time at which the pool opened and the summary that it had while asleep. */
  readonly #opened = new WeakMap<PoolInstance, { ms: number; slept: Summary | undefined }>();
  /** For each due pool, the map has the time of the last attempt to open it. A failed attempt is repeated after a pause. */
  readonly #triedMs = new WeakMap<SleepingPool, number>();
  /** The map has the summaries of the pools that are closing because the engine stops. */
  readonly #closingSummaries = new Map<Id, Summary>();
  #openingCount = 0;
  #defersUnopened = false;
  /** The flag is true just after the start, while due pools wait so that the first shown pool can load alone. */
  #isFirstPoolLoading = false;
  #cancelDue: (() => void) | undefined;

  constructor(deps: SleepDeps) {
    const { engine, scope } = deps;
    this.#deps = deps;
    this.#engine = engine;
    this.#rows = new SummaryRows(engine, (id, isRecord) => this.#onWritten(id, isRecord));
    this.#check = new Soon(scope, SLEEP_CHECK_MS, () => this.#checkOpenPools());
    this.#waking = new Soon(scope, 0, () => this.#wakeDue());
  }

  /** Lists the stored pools that have a summary. */
  async load(): Promise<void> {
    const stored = await this.#rows.load();
    const [{ chains }, account] = [this.#engine, this.#engine.account()];
    for (const ref of chains.poolRefs()) {
      const summary = stored.get(toHex(ref[1]));
      // A summary made under another device id is ignored, because a different person may have signed in after the
      // earlier sign-in expired.
      if (account && summary?.basis.startsWith(toHex(account.device)))
        void this.#deps.putToSleep(ref, summary);
    }
  }

  /**
   * Adds a pool that this device has never opened as a sleeping pool, and queues it for opening. Its summary is stored,
   * so that the next start can list the pool without opening it.
   */
  addUnopened(ref: Ref, device: Bytes, role: 'member' | 'owner'): void {
    const id = toHex(ref[1]);
    // The mailbox client requests a new access ticket if the role differs from the one in the summary, so it is set.
    const memos = { mailbox: { cursor: undefined, role } };
    const summary = { ...unopenedSummary(this.#engine.chains, ref, device, role), memos };
    void this.#deps.putToSleep(ref, summary);
    this.#rows.save(id, summary);
    if (this.#deps.connected.isShown(id)) this.onShown(id);
    this.#waking.request();
  }

  /**
   * Finds outdated summaries, because an earlier run may have stopped between storing a chain entry and marking the
   * affected pools as due. The check decodes all chains, so it is deferred until they have been read.
   */
  onChainsRead(): void {
    const [{ chains }, account] = [this.#engine, this.#engine.account()];
    for (const { id, ref, summary } of this.#sleeping)
      if (account && summary.basis !== summaryFingerprintOf(chains, ref, account.device))
        this.outdate(id);
  }

  get #sleeping(): readonly SleepingPool[] {
    return [...this.#engine.pools.values()].filter((it) => it instanceof SleepingPool);
  }

  async wake(id: Id): Promise<PoolInstance | undefined> {
    const { openPools, pools } = this.#engine;
    if (pools.get(id)?.summary) await this.whileOpen([id], () => undefined);
    this.#stayOpenFor(id, QUIET_MS);
    openPools.get(id)?.activate();
    return openPools.get(id);
  }

  use(id: Id): Promise<PoolInstance | undefined> {
    if (this.#engine.pools.has(id)) this.#deps.connected.markUsed(id);
    return this.wake(id);
  }

  async whileOpen<T>(ids: Iterable<Id>, work: () => T | Promise<T>): Promise<T> {
    const keptOpen = new Set(ids);
    this.#holds.add(keptOpen);
    try {
      const pools = [...keptOpen].flatMap((id) => this.#engine.pools.get(id) ?? []);
      for (const closed = pools.filter((it) => it.summary); closed.length > 0; ) {
        const some = closed.splice(0, POOLS_OPENING_MAX);
        await Promise.all(some.map(async ({ ref }) => (await this.#deps.open(ref)).allEntries()));
      }
      return await work();
    } finally {
      this.#holds.delete(keptOpen);
      for (const id of keptOpen) this.#stayOpenFor(id, QUIET_MS);
    }
  }

  keepOpen(id: Id, forMs: number): void {
    this.#stayOpenFor(id, forMs);
    const pool = this.#engine.pools.get(id);
    if (pool?.summary) void this.#open(pool.ref);
  }

  outdate(id: Id): void {
    const pool = this.#engine.pools.get(id);
    if (pool instanceof SleepingPool) {
      pool.outdate();
      this.#waking.request();
    } else this.#engine.openPools.get(id)?.activate();
    this.#rows.markDue(id);
    this.#stayOpenFor(id, QUIET_MS);
  }

  /**
   * Opens a pool that has come on screen, and deletes its stored summary so that the next start opens it early. The
   * summary is saved again only on a platform that sets `firstScreen`, which says which pool to open first.
   */
  onShown(id: Id): void {
    this.#rows.remove(id);
    this.outdate(id);
    this.keepOpen(id, QUIET_MS);
  }

  onOpened(openPool: PoolInstance, slept: Summary | undefined): void {
    this.#opened.set(openPool, { ms: this.#nowMs(), slept });
    this.#stayOpenFor(openPool.id, QUIET_MS);
  }

  onStarted(): void {
    const { firstScreen } = this.#engine.platform;
    if (this.#engine.openPools.has(firstScreen?.poolId ?? '')) {
      this.#isFirstPoolLoading = true;
      this.#deps.scope.after(FIRST_POOL_ALONE_MS, () => {
        this.#isFirstPoolLoading = false;
        this.checkDue();
      });
    } else this.checkDue();
  }

  deferUnopened(isDeferred: boolean): void {
    this.#defersUnopened = isDeferred;
    this.checkDue();
  }

  /** Call this method when the engine has learned the servers' time. */
  checkDue(): void {
    if (this.#engine.platform.poolsSleep) this.#waking.request();
  }

  /**
   * Saves the summaries of the open pools when the page may be about to stop, so that the next start need not open
   * those pools first.
   */
  saveSummaries(): void {
    for (const openPool of [...this.#closablePools(), ...this.#shown()])
      if (this.#isUpToDate(openPool)) this.#saveWhileOpen(openPool);
  }

  /** Closes all pools. Closing writes rows, which removes a pool's summary, so the summaries are saved afterwards. */
  async closeAll(): Promise<void> {
    for (const openPool of [...this.#closablePools(), ...this.#shown()].filter((it) =>
      this.#isUpToDate(it),
    ))
      this.#closingSummaries.set(openPool.id, { ...summarize(openPool, false), dueMs: 0 });
    await Promise.all([...this.#engine.openPools.values()].map((openPool) => openPool.close()));
    for (const [id, summary] of this.#closingSummaries) this.#rows.save(id, summary);
  }

  #onWritten(id: Id, isRecord: boolean): void {
    this.#stayOpenFor(id, 0);
    if (!isRecord) return;
    this.#closingSummaries.delete(id);
    this.outdate(id);
  }

  #stayOpenFor(id: Id, forMs: number): void {
    if (!this.#engine.platform.poolsSleep) return;
    this.#untilMs.set(id, Math.max(this.#untilMs.get(id) ?? 0, this.#nowMs() + forMs));
    this.#check.request();
  }

  #closablePools(): readonly PoolInstance[] {
    const { openPools, platform } = this.#engine;
    const all = platform.poolsSleep ? [...openPools.values()] : [];
    return all.filter(({ id, isOwn }) => !isOwn && !this.#deps.connected.isShown(id));
  }

  /** Returns the pools on screen if their summaries are to be saved, which is only on platforms with `firstScreen`. */
  #shown(): readonly PoolInstance[] {
    const { openPools, platform } = this.#engine;
    const all = platform.firstScreen ? [...openPools.values()] : [];
    return all.filter(({ id, isOwn }) => !isOwn && this.#deps.connected.isShown(id));
  }

  /** Returns whether the open pool reflects everything in its stored rows. */
  #isUpToDate(openPool: PoolInstance): boolean {
    return openPool.isRead && !this.#rows.isWriting(openPool.id);
  }

  #checkOpenPools(): void {
    const { mesh } = this.#engine;
    for (const openPool of this.#shown()) {
      if (this.#isUpToDate(openPool)) this.#saveWhileOpen(openPool);
      else this.#check.request();
    }
    const openPools = this.#closablePools();
    for (const openPool of openPools.filter((it) => this.#isUpToDate(it))) {
      const { id } = openPool;
      const isKept =
        this.#nowMs() < (this.#untilMs.get(id) ?? 0) || [...this.#holds].some((it) => it.has(id));
      const isInUse = isKept || this.#deps.connected.isInUse(openPool) || mesh.isInUse(id);
      if (isInUse || this.#hasWork(openPool)) this.#saveWhileOpen(openPool);
      else
        this.#close(openPool).catch((cause) => this.#engine.fail('A pool was not closed.', cause));
    }
    if (openPools.length === 0) return;
    this.#check.request();
    this.#waking.request();
  }

  #hasWork(openPool: PoolInstance): boolean {
    const engine = this.#engine;
    if (!openPool.isPassive && (!engine.hasCaughtUp || engine.platform.onlySends)) return true;
    return openPool.hasWork || isErasingDue(openPool) || isFollowUpDue(engine, openPool);
  }

  /**
   * Saves a summary that makes the next start open the pool. An open pool may begin work without writing a row, and
   * that work would be forgotten if the engine stopped.
   */
  #saveWhileOpen(openPool: PoolInstance): void {
    if (!this.#rows.has(openPool.id))
      this.#rows.save(openPool.id, { ...summarize(openPool, false), dueMs: 0 });
  }

  async #close(openPool: PoolInstance): Promise<void> {
    const { id, ref } = openPool;
    this.#engine.mesh.disconnect(id);
    const made = summarize(openPool, this.#deps.connected.isLacking(openPool));
    // A passive pool was opened only for reading and has not done its pending work, so it keeps its earlier due time.
    const beforeMs = (openPool.isPassive && this.#opened.get(openPool)?.slept?.dueMs) || Infinity;
    const closed = this.#deps.putToSleep(ref, { ...made, dueMs: Math.min(made.dueMs, beforeMs) });
    const { pools } = this.#engine;
    const summary = pools.get(id)?.summary;
    // The summary is saved after closing, because closing writes rows of the pool, which would remove the summary.
    await closed;
    if (summary && pools.get(id)?.summary === summary) this.#rows.save(id, summary);
  }

  /** After a long absence all pools may be due, so they open a few at a time, the most recently active first. */
  #wakeDue(): void {
    const { session, openPools, isStarting } = this.#engine;
    if (isStarting || this.#isFirstPoolLoading) return;
    const nowMs = session.nowMs();
    const waiting = this.#sleeping;
    const newestMs = ({ summary, values }: SleepingPool) =>
      summary.view.entries.at(-1)?.timeMs ?? values.listedMs;
    const mayOpen = waiting.filter((it) => !(this.#defersUnopened && it.summary.isUnopened));
    const due = mayOpen.filter(
      (it) => it.summary.dueMs <= nowMs && nowMs >= (this.#triedMs.get(it) ?? 0) + DUE_CHECK_MAX_MS,
    );
    const lately = [...openPools.values()].filter(
      (it) => this.#nowMs() - (this.#opened.get(it)?.ms ?? 0) < WOKEN_LATELY_MS,
    );
    const filling = this.#poolsAwaitingFirstMessage();
    // While a shown pool waits for its first message, no other pool opens and competes for the connection.
    const isAwaited = filling.some(({ id }) => this.#deps.connected.isShown(id));
    const beside = isAwaited ? 0 : POOLS_FILLING_MAX - filling.length;
    const count =
      Math.min(POOLS_OPENING_MAX, WOKEN_LATELY_MAX - lately.length, beside) - this.#openingCount;
    for (const pool of due.sort((a, b) => newestMs(b) - newestMs(a)).slice(0, Math.max(0, count))) {
      this.#triedMs.set(pool, nowMs);
      this.#openingCount += 1;
      void this.#open(pool.ref).then(() => {
        this.#openingCount -= 1;
        this.#waking.request();
      });
    }
    const delays = waiting.map((it) => it.summary.dueMs - nowMs).filter((ms) => ms > 0);
    if (filling.length > 0) delays.push(FILLING_CHECK_MS);
    this.#cancelDue?.();
    // The delay is capped, because timers stand still while a computer is suspended.
    const delayMs = Math.ceil(Math.min(DUE_CHECK_MAX_MS, ...delays));
    if (waiting.length > 0) this.#cancelDue = this.#deps.scope.after(delayMs, this.#waking.request);
  }

  /** Returns the pools that have just opened for the first time and are waiting for their first message. */
  #poolsAwaitingFirstMessage(): readonly PoolInstance[] {
    return [...this.#engine.openPools.values()].filter((openPool) => {
      const { ms = 0, slept } = this.#opened.get(openPool) ?? {};
      const isYoung = slept?.isUnopened && this.#nowMs() < ms + FIRST_MESSAGE_WAIT_MS;
      return isYoung && !openPool.view().entries.some(isTextOrFile);
    });
  }

  /** Returns whether any pool that is new on this device is still waiting to be opened or to receive its first message. */
  get isFilling(): boolean {
    return (
      this.#sleeping.some(({ summary }) => summary.isUnopened) ||
      this.#poolsAwaitingFirstMessage().length > 0
    );
  }

  #open(ref: Ref): Promise<unknown> {
    return this.#deps.open(ref).catch((cause) => this.#engine.fail('A pool did not open.', cause));
  }

  #nowMs(): number {
    return this.#engine.platform.clock.nowMs();
  }
}
