// [MESH-10] Decides in which pools this device is online, and how much the device needs each connection there.

import type { Scope } from '../base/scope.ts';
import { Soon } from '../base/soon.ts';
import type { Need } from '../net/mesh/mesh-deps.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import { hasAllRecords, isDownloading, isLacking } from '../pool/sleep/exchange-needs.ts';
import type { KnownPool } from '../pool/sleep/sleeping-pool.ts';
import type { Id } from '../view/entries.ts';
import type { EngineContext } from './context.ts';
import { isFollowUpDue } from './follow-up.ts';
import { CONNECTION_CHECK_DELAY_MS, IN_USE_MS } from './limits.ts';

const AGENT_KINDS: readonly unknown[] = ['desktop', 'anchor'];

export class ConnectedPools {
  readonly #engine: EngineContext;
  readonly #scope: Scope;
  #shown: readonly Id[] = [];
  /** Maps each pool in which the person has just acted to the function that cancels the pool's timer. */
  readonly #inUseTimers = new Map<Id, () => void>();
  /**
   * For each pool in which this device is missing records or files, lists the peers that it has already tried. A peer
   * is removed from the list when it goes offline.
   */
  readonly #triedPeers = new Map<Id, Set<Id>>();
  /** Computing these two flags scans all of a pool's files, so they are cached until the pool changes. */
  readonly #cachedNeeds = new WeakMap<
    PoolInstance,
    { isLacking: boolean; isDownloading: boolean }
  >();
  /** Preserves each sleeping pool's `peers.met`: the devices that have told it which records they have. */
  readonly #met = new Map<Id, ReadonlySet<Id>>();
  readonly #changed = new Set<Id>();
  readonly #check: Soon;

  constructor(engine: EngineContext, scope: Scope) {
    this.#scope = scope;
    this.#engine = engine;
    this.#check = new Soon(scope, CONNECTION_CHECK_DELAY_MS, () => {
      const changed = [...this.#changed];
      this.#changed.clear();
      for (const id of changed) this.#reconsider(id);
    });
  }

  /** Returns whether this device is online in the pool. The device is online in sleeping pools too. */
  has({ isOwn, isMember, values }: KnownPool): boolean {
    const { platform } = this.#engine;
    if (platform.onlySends) return false;
    if (isOwn) return true;
    return isMember && (platform.deviceKind !== 'anchor' || values.isKept);
  }

  /** The pools that were shown last still count as shown while the page is hidden or shows the list of pools. */
  setShown(ids: readonly Id[]): void {
    if (ids.length === 0) return;
    const before = this.#shown;
    this.#shown = ids;
    for (const id of before.filter((it) => !ids.includes(it))) this.markUsed(id);
    for (const id of ids) this.#reconsider(id);
  }

  isShown(id: Id): boolean {
    return this.#shown.includes(id);
  }

  markUsed(id: Id): void {
    const cancel = this.#inUseTimers.get(id);
    cancel?.();
    const end = () => {
      this.#inUseTimers.delete(id);
      this.#reconsider(id);
    };
    this.#inUseTimers.set(id, this.#scope.after(IN_USE_MS, end));
    if (cancel === undefined) this.#reconsider(id);
  }

  onPoolChanged(id: Id): void {
    this.#changed.add(id);
    this.#check.request();
  }

  /** A device that has gone offline is asked again when it returns, because it may then have what this device lacks. */
  onPathsChanged(id: Id): void {
    const asked = this.#triedPeers.get(id);
    for (const device of asked ?? [])
      if (!this.#engine.mesh.isReachable(id, device)) asked?.delete(device);
  }

  /** Forgets which peers were tried, because any of them may have got new data while this device was offline. */
  onOnline(): void {
    this.#triedPeers.clear();
    this.#met.clear();
  }

  onAsleep({ id, peers }: PoolInstance): void {
    this.#met.set(id, peers.met);
  }

  onOpened({ id, peers }: PoolInstance): void {
    peers.met = this.#met.get(id) ?? peers.met;
  }

  /** Returns whether the person is using the pool, or some work is running in the pool. */
  isInUse(openPool: PoolInstance): boolean {
    if (openPool.isOwn || this.isShown(openPool.id) || this.#inUseTimers.has(openPool.id))
      return true;
    return openPool.isBusy || this.#needsOf(openPool).isDownloading;
  }

  isLacking(openPool: PoolInstance): boolean {
    return isLacking(openPool) || isFollowUpDue(this.#engine, openPool);
  }

  need(id: Id, device: Id): Need | undefined {
    const summary = this.#engine.pools.get(id)?.summary;
    const openPool = this.#engine.openPools.get(id);
    if (openPool !== undefined && this.isInUse(openPool)) return 'inUse';
    // An always-on device connects to every device that it has not yet synced with since it came online. Members rely
    // on it to have their records, and would not notice if a restore from a backup had lost some.
    if (this.#engine.platform.deviceKind === 'anchor' && !openPool?.peers.met.has(device))
      return 'due';
    const lacks = openPool ? this.#needsOf(openPool).isLacking : summary?.isLacking;
    if (lacks && !this.#triedPeers.get(id)?.has(device)) return 'due';
    const isInStep = openPool ? hasAllRecords(openPool, device) : summary?.inStep.includes(device);
    return isInStep ? undefined : 'due';
  }

  /** Returns whether a connection is kept although nothing needs it. */
  keepsIdle(id: Id, device: Id): boolean {
    const { platform, session, openPools, mesh } = this.#engine;
    const openPool = openPools.get(id);
    // While no node is reachable, existing connections stay open, because reconnecting needs a node for signaling.
    if (!session.online && mesh.connectedDevices(id).includes(device)) return true;
    if (openPool === undefined || platform.poolsSleep) return false;
    if (!AGENT_KINDS.includes(platform.deviceKind)) return platform.deviceKind === 'browser';
    // An agent keeps idle connections only to other agents. An open connection to a browser would stop that browser
    // from putting the pool to sleep.
    return AGENT_KINDS.includes(openPool.device(device)?.kind) && !openPool.authors.chatPeople;
  }

  #needsOf(openPool: PoolInstance) {
    const facts = this.#cachedNeeds.get(openPool) ?? {
      isLacking: this.isLacking(openPool),
      isDownloading: isDownloading(openPool),
    };
    this.#cachedNeeds.set(openPool, facts);
    return facts;
  }

  #reconsider(id: Id): void {
    const { openPools, mesh } = this.#engine;
    const openPool = openPools.get(id);
    if (openPool === undefined) return;
    const before = this.#cachedNeeds.get(openPool);
    // During a download, no peer is recorded as already tried, so that this device reconnects if a source drops out.
    const wasLacking = before?.isLacking && !before.isDownloading;
    this.#cachedNeeds.delete(openPool);
    const asked = [...(this.#triedPeers.get(id) ?? []), ...mesh.connectedDevices(id)];
    if (wasLacking) this.#triedPeers.set(id, new Set(asked));
    else if (wasLacking === false && !openPool.history.isReading) this.#triedPeers.delete(id);
    mesh.reconsider(id);
  }
}
