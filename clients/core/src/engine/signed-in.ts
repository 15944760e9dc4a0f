// Keeps the state that a device has while it is signed in: the pools, and the values that the person's devices share.

import type { Ref } from '@rockpool/protocol';
import { findFormerMember, findMember, toHex } from '@rockpool/protocol';
import { logOf } from '../base/log.ts';
import { ClosableScope } from '../base/scope.ts';
import { type ChainName, rowKeys } from '../base/store/row-keys.ts';
import { Swarm } from '../blocks/files/swarm.ts';
import type { Account } from '../identity/account.ts';
import { newestState } from '../identity/chains/stored-chain.ts';
import { PersonKeys } from '../identity/person/person-keys.ts';
import { SharedValues } from '../identity/values/shared-values.ts';
import { SleepingNamespaces } from '../mailbox/mail/sleeping-namespaces.ts';
import { addNamespaces } from '../mailbox/pool-namespaces.ts';
import { MailboxService } from '../mailbox/service.ts';
import { readMembers } from '../pool/follow-chains.ts';
import { PoolInstance } from '../pool/pool-instance.ts';
import { ORDER_SECTION, orderKey } from '../pool/pool-values.ts';
import { Suspensions } from '../pool/removal/suspensions.ts';
import { type KnownPool, SleepingPool } from '../pool/sleep/sleeping-pool.ts';
import type { Summary } from '../pool/sleep/summary.ts';
import type { Id } from '../view/entries.ts';
import { ConnectedPools } from './connected-pools.ts';
import type { EngineContext, SignIn } from './context.ts';
import { finishErasing } from './erase-rows.ts';
import type { FeatureLoader } from './feature-loader.ts';
import { RemovalFollowUp } from './follow-up.ts';
import { LeftPools } from './left-pools.ts';
import { Sleep } from './sleep.ts';

export interface SignedInDeps extends EngineContext {
  readonly openPools: Map<string, PoolInstance>;
  readonly pools: Map<string, KnownPool>;
  readonly features: FeatureLoader;
  readonly signedIn: SignedIn | undefined;
  /** Reads the new entries of a pool's chain. */
  refreshPool(ref: Ref): void;
  readLapsedMembers(openPool: PoolInstance): void;
  /** Called when the set of pools in which this device is online has changed. */
  onPoolsChanged(): void;
  publishNow(): void;
}

/** Creates the swarm separately from `SignedIn`, because the swarm outlives a sign-in. */
export function createSwarm(engine: SignedInDeps): Swarm {
  const { platform, writer, openPools, features } = engine;
  return new Swarm({
    platform,
    writer,
    isOwnPool: (pool) => {
      const account = engine.account();
      return account !== undefined && pool === toHex(account.user[1]);
    },
    onChanged: (id) => {
      for (const openPool of openPools.values()) openPool.files.changed(id);
      for (const plugin of features.plugins()) plugin.onFileChanged?.(id);
      for (const it of engine.signedIn?.mailbox.scheduler.scheduled ?? []) it.onFileChanged?.(id);
    },
    onDownloaded: (id) => {
      for (const plugin of features.plugins()) plugin.onDownloaded?.(id);
    },
    onSent: (id, pool) => {
      for (const plugin of features.plugins()) plugin.onUploaded?.(id, pool);
    },
    onWithdrawn: () => engine.onDeleted(),
  });
}

export class SignedIn implements SignIn {
  readonly account: Account;
  readonly values: SharedValues;
  readonly personKeys = new PersonKeys(() => {
    for (const openPool of this.#engine.openPools.values()) readMembers(openPool);
    this.#outdatePoolsOf(this.account.user);
  });
  readonly scope: ClosableScope;
  readonly mailbox: MailboxService;
  readonly sleepingNamespaces: SleepingNamespaces;
  readonly connected: ConnectedPools;
  readonly sleep: Sleep;
  readonly followUp: RemovalFollowUp;
  readonly #engine: SignedInDeps;
  readonly #suspensions: Suspensions;
  readonly #left: LeftPools;
  readonly #opening = new Map<string, Promise<PoolInstance>>();
  readonly #closing = new Map<string, Promise<unknown>>();
  #screen = { shown: [] as readonly Id[], scrolled: [] as readonly Id[] };

  constructor(engine: SignedInDeps, account: Account) {
    const { platform, writer, session, openPools } = engine;
    this.#engine = engine;
    this.account = account;
    this.scope = new ClosableScope(platform);
    this.mailbox = new MailboxService(engine, this.scope);
    this.sleepingNamespaces = new SleepingNamespaces(this.mailbox);
    this.values = new SharedValues({
      store: platform.store,
      writer,
      user: account.user,
      nowMs: () => session.nowMs(),
      onChanged: (section, keys, from) => this.#onValuesChanged(section, keys, from),
    });
    this.followUp = new RemovalFollowUp(engine, this.scope);
    this.#left = new LeftPools(engine, this.scope, (ref, whileClosed) =>
      this.#reopen(ref, whileClosed),
    );
    this.#suspensions = new Suspensions(engine, () => {
      for (const openPool of openPools.values()) readMembers(openPool);
      for (const { user } of this.#suspensions.all()) this.#outdatePoolsOf(user);
    });
    this.connected = new ConnectedPools(engine, this.scope);
    this.sleep = new Sleep({
      ...{ engine, scope: this.scope, connected: this.connected },
      open: (ref) => this.open(ref),
      putToSleep: (ref, summary) => this.#putToSleep(ref, summary),
    });
    this.mailbox.scheduler.isFilling = () => this.sleep.isFilling;
  }

  async load(): Promise<void> {
    await Promise.all([this.values.load(), this.#suspensions.load(), this.#engine.swarm.load()]);
    await this.#engine.features.signIn(this);
    await this.sleep.load();
  }

  setScreen(shown: readonly Id[], scrolled: readonly Id[]): void {
    this.#screen = { shown, scrolled };
    for (const openPool of this.#engine.openPools.values()) this.#showOnScreen(openPool);
    this.connected.setShown(shown);
    this.mailbox.scheduler.shown = shown;
    for (const id of shown) this.sleep.onShown(id);
  }

  #showOnScreen(openPool: PoolInstance): void {
    const isShown = this.#screen.shown.includes(openPool.id);
    if (isShown) openPool.entries.window.onShown();
    openPool.unread.setOnScreen(isShown && !this.#screen.scrolled.includes(openPool.id));
    if (isShown && openPool.isOwn) openPool.unread.markLogs(openPool.logs.ownKeys);
  }

  async #putToSleep(ref: Ref, summary: Summary): Promise<void> {
    const engine = this.#engine;
    const { chains, mesh, session, openPools } = engine;
    const deps = {
      ...{ chains, mesh, session, shared: this.values, suspensions: this.#suspensions },
      self: engine.account() ?? this.account,
      changed: () => engine.changed(),
    };
    const pool = new SleepingPool(deps, ref, summary);
    const openPool = openPools.get(pool.id);
    if (openPool !== undefined) this.connected.onAsleep(openPool);
    const closed = openPool?.close();
    openPools.delete(pool.id);
    engine.pools.set(pool.id, pool);
    for (const plugin of engine.features.plugins()) plugin.onAsleep?.(pool);
    this.sleepingNamespaces.add(pool);
    engine.changed();
    if (closed === undefined) return;
    this.#closing.set(pool.id, closed);
    await closed.finally(() => this.#closing.delete(pool.id));
  }

  /** Opens a pool whose chain is stored on this device, unless the pool is already open. */
  open(ref: Ref): Promise<PoolInstance> {
    const id = toHex(ref[1]);
    const stored = this.#engine.openPools.get(id);
    if (stored !== undefined) return Promise.resolve(stored);
    const prepare = () => this.#closing.get(id) ?? finishErasing(this.#engine, ref);
    return this.#opening.get(id) ?? this.#openAfter(ref, prepare());
  }

  /** Opens the pool that the page is about to show, if it is stored. */
  async openFirst(id: Id | undefined): Promise<void> {
    const { chains, pools } = this.#engine;
    const ref = chains.poolRefs().find((it) => toHex(it[1]) === id);
    if (id === undefined || ref === undefined) return;
    await (pools.has(id) ? this.open(ref) : this.openStored(ref));
    this.#engine.openPools.get(id)?.activate();
  }

  /**
   * Opens a stored pool unless the pool is asleep. Does not wait for a pool that an earlier run began to erase, because
   * erasing may take minutes.
   */
  async openStored(ref: Ref): Promise<void> {
    const { platform, pools, chains } = this.#engine;
    if (pools.has(toHex(ref[1])) || chains.pool(ref) === undefined) return;
    if ((await platform.store.get(rowKeys.erasing(ref[1]))) === undefined) await this.open(ref);
    else logOf(platform, 'engine').spawn(this.open(ref), 'A pool that was left is erased later.');
  }

  /** Queues a pool that is new on this device to be opened later. Returns false if the caller must open the pool at once. */
  enqueueOpen(ref: Ref): boolean {
    const { chains, pools } = this.#engine;
    const [id, chain] = [toHex(ref[1]), chains.pool(ref)];
    const { user, device } = this.#engine.account() ?? this.account;
    const member = chain && findMember(newestState(chain), user);
    if (!member || this.scope.isClosed || pools.has(id) || this.#opening.has(id)) return false;
    this.sleep.addUnopened(ref, device, member.role);
    this.#engine.onPoolsChanged();
    return true;
  }

  /** Waits until the person's saved list of pools is fetched and shown, and then sorts `refs` in that list's order. */
  async inListOrder(refs: readonly Ref[]): Promise<readonly Ref[]> {
    await this.personKeys.listFetched;
    this.#engine.publishNow();
    const msOf = ([, id]: Ref) => this.values.version(ORDER_SECTION, orderKey(toHex(id)));
    return refs.toSorted((a, b) => msOf(b) - msOf(a));
  }

  #openAfter(ref: Ref, work: Promise<unknown>): Promise<PoolInstance> {
    const id = toHex(ref[1]);
    const opening = work.then(() => this.#loadPool(ref)).finally(() => this.#opening.delete(id));
    this.#opening.set(id, opening);
    return opening;
  }

  async #reopen(ref: Ref, whileClosed: () => Promise<void>): Promise<void> {
    const engine = this.#engine;
    const id = toHex(ref[1]);
    const closed = Promise.resolve(engine.openPools.get(id)?.close());
    engine.openPools.delete(id);
    engine.pools.delete(id);
    const erased = closed.then(whileClosed).then(() => finishErasing(engine, ref));
    // The person may have joined again meanwhile.
    if ((await this.#openAfter(ref, erased)).isMember) engine.onPoolsChanged();
  }

  /** Closes and opens all pools again, after this device has got new keys. */
  async reopenAll(): Promise<void> {
    for (const openPool of [...this.#engine.openPools.values()]) {
      await openPool.close();
      await this.#loadPool(openPool.ref);
    }
  }

  async #loadPool(ref: Ref): Promise<PoolInstance> {
    const engine = this.#engine;
    const account = engine.account();
    if (account === undefined || this.scope.isClosed) throw new Error('this device is signed out');
    const openPool = new PoolInstance(engine, ref, account, this, this.#suspensions);
    addNamespaces(openPool, this, engine.pools.get(openPool.id)?.summary?.memos);
    engine.features.addPluginsTo(openPool);
    await openPool.load().catch(async (cause: unknown) => {
      // Only the scope is closed, because closing the pool itself would save state that the pool has not loaded.
      await openPool.scope.close();
      throw cause;
    });
    if (engine.pools.get(openPool.id)?.summary) await openPool.entries.window.filled;
    if (this.scope.isClosed) {
      await openPool.close();
      throw new Error('this device was signed out while the pool opened');
    }
    // The last run may have stopped before the features had cleaned up after a deleted message, so they are told again.
    void openPool.allEntries().then(() => engine.onDeleted());
    this.followUp.runSoon();
    const slept = engine.pools.get(openPool.id)?.summary;
    engine.openPools.set(openPool.id, openPool);
    engine.pools.set(openPool.id, openPool);
    if (!openPool.isMember) this.#left.check.request();
    this.sleep.onOpened(openPool, slept);
    this.connected.onOpened(openPool);
    if (slept === undefined || slept.dueMs <= engine.session.nowMs()) openPool.activate();
    openPool.keeping.resume();
    openPool.valuesChanged();
    readMembers(openPool);
    engine.readLapsedMembers(openPool);
    this.#showOnScreen(openPool);
    if (slept !== undefined) this.#onWoken(openPool, slept);
    return openPool;
  }

  #onWoken(openPool: PoolInstance, slept: Summary): void {
    const engine = this.#engine;
    if (openPool.isMember !== slept.isMember) engine.onPoolsChanged();
    if (openPool.isPassive || !engine.session.online) return;
    // These two steps run for all open pools whenever the engine connects to a node, so a sleeping pool missed them.
    const work = openPool.onServerTime().then(() => engine.names.shareDeviceIn(openPool));
    logOf(engine.platform, 'engine').spawn(work, 'A pool that woke was not brought up to date.');
  }

  #outdatePoolsOf(user: Ref): void {
    const { pools, chains, platform } = this.#engine;
    for (const { id, ref } of platform.poolsSleep ? pools.values() : []) {
      const chain = chains.pool(ref);
      const state = chain && newestState(chain);
      if (state && (findMember(state, user) ?? findFormerMember(state, user)))
        this.sleep.outdate(id);
    }
  }

  /** Called when the chain of a pool or user has grown. */
  onChainChanged(name: ChainName, ref: Ref): void {
    if (name === 'user') this.#outdatePoolsOf(ref);
    else this.sleep.outdate(toHex(ref[1]));
    this.#suspensions.onChainChanged();
    this.#left.check.request();
    this.followUp.runSoon();
  }

  #onValuesChanged(section: string, keys: readonly string[], from: string | undefined): void {
    const engine = this.#engine;
    for (const plugin of engine.features.plugins()) plugin.onValuesChanged?.(section, keys, from);
    for (const pool of engine.pools.values()) {
      if (!pool.values.isAmong(section, keys)) continue;
      // The 'pool' section has a fallback name for the pool, so a change wakes the pool only if its name is unknown.
      if (section !== 'pool' || pool.name === undefined) this.sleep.outdate(pool.id);
      engine.openPools.get(pool.id)?.valuesChanged();
      if (section === 'keep' && engine.platform.deviceKind === 'anchor') this.#onKeptChanged(pool);
    }
    engine.changed();
  }

  #onKeptChanged(pool: KnownPool): void {
    // The chain must be read again, because nodes report new chain entries only to devices that are online in the pool.
    if (this.connected.has(pool)) this.#engine.refreshPool(pool.ref);
    else this.#engine.mesh.leave(pool.ref);
    this.#engine.onPoolsChanged();
  }

  /** Resolves once no pool uses the store any more. */
  close(): Promise<unknown> {
    const stopped = this.scope.close();
    const closing = this.sleep.closeAll();
    // Failures to open or close a pool are ignored here, because the callers that asked for the pool receive them.
    return Promise.all([
      stopped,
      closing,
      Promise.allSettled([...this.#opening.values(), ...this.#closing.values()]),
    ]);
  }
}
