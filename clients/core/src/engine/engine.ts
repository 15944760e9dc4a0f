// Creates, starts and stops the components of the engine, and passes events between them and to the features: frames
// from nodes go to the chains and the mesh, and every change goes to the view.

import { type Ref, toHex } from '@rockpool/protocol';
import { type Log, logOf, RecentFailures } from '../base/log.ts';
import type { Capabilities, Platform } from '../base/ports.ts';
import { ClosableScope } from '../base/scope.ts';
import type { ChainName } from '../base/store/row-keys.ts';
import { RowWriter } from '../base/store/row-writer.ts';
import { type Text, worded } from '../base/text/wording.ts';
import type { Swarm } from '../blocks/files/swarm.ts';
import type { Account } from '../identity/account.ts';
import { Chains } from '../identity/chains/chains.ts';
import { CurrentArrival } from '../identity/current-arrival.ts';
import { Pairing } from '../identity/pairing/pairing.ts';
import { isNewerStore } from '../identity/store-version.ts';
import { loadUsableAccount } from '../identity/stored-account.ts';
import { Credibility } from '../net/mesh/credibility.ts';
import type { Mesh } from '../net/mesh/mesh.ts';
import { PathChoice } from '../net/paths/path-choice.ts';
import { RelayQuota } from '../net/paths/relay-quota.ts';
import { Session } from '../net/session/session.ts';
import { onPoolChainChanged, onUserChainChanged } from '../pool/follow-chains.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import { SentMessages } from '../pool/sent-messages.ts';
import type { KnownPool } from '../pool/sleep/sleeping-pool.ts';
import type { ClientView, Notice, Stage } from '../view/client.ts';
import type { Id } from '../view/entries.ts';
import { Auth } from './auth.ts';
import { BufferedFrames } from './buffered-frames.ts';
import { CatchUp } from './catch-up.ts';
import { ChainFollower } from './chain-follower.ts';
import { clientView, INITIAL_VIEW } from './client-view.ts';
import type { ActionCall, PoolSleep } from './context.ts';
import { createMesh } from './create-mesh.ts';
import { DeviceExpiry, type DeviceExpiryDeps } from './device-expiry.ts';
import { reasonOf, STORE_NEWER, withLog } from './failures.ts';
import type { AsyncActionResult, Feature } from './feature.ts';
import { FeatureLoader } from './feature-loader.ts';
import { ENTRIES_SHOWN, ENTRIES_UNSHOWN } from './limits.ts';
import { NoticeList } from './notice-list.ts';
import { OwnNames } from './own-names.ts';
import { Publisher } from './publisher.ts';
import { Retries } from './retries.ts';
import { routeServerFrame } from './route-server-frame.ts';
import type { SignedIn, SignedInDeps } from './signed-in.ts';
import { WatchList } from './watch-list.ts';
import { watchNetwork, watchVisibility } from './watch-platform.ts';

/**
 * The code that needs an account is preloaded after this delay; a person spends longer than that on the first page.
 * There is no delay if the page was opened by a link such as an invite, which needs that code immediately.
 */
const ACCOUNT_PRELOAD_DELAY_MS = 1_000;
/**
 * All other code is preloaded after this delay. Loading it on demand could fail, because by then the servers may be
 * down, or may serve only the files of a newer release.
 */
const FEATURE_PRELOAD_DELAY_MS = 10_000;

const WITHOUT_POOLS: PoolSleep = {
  wake: async () => undefined,
  use: async () => undefined,
  whileOpen: async (_, work) => work(),
  keepOpen() {},
  outdate() {},
  deferUnopened() {},
};

export class Engine implements DeviceExpiryDeps, SignedInDeps {
  readonly platform: Platform;
  readonly entriesShown: number;
  readonly entriesUnshown: number;
  readonly writer: RowWriter;
  readonly sent: SentMessages;
  readonly session: Session;
  readonly chains: Chains;
  readonly mesh: Mesh;
  readonly paths: PathChoice;
  readonly relayQuota: RelayQuota;
  readonly credibility: Credibility;
  readonly openPools = new Map<string, PoolInstance>();
  readonly pools = new Map<string, KnownPool>();
  readonly failures: RecentFailures;
  readonly pairing: Pairing;
  readonly arrival: CurrentArrival;
  readonly #watchList: WatchList;
  readonly #follower: ChainFollower;
  readonly #notices: NoticeList;
  readonly #publisher: Publisher;
  readonly #log: Log;
  /** This scope closes first when the engine stops. Components that stop later use the platform's own clock. */
  readonly #scope: ClosableScope;
  readonly #frames = new BufferedFrames(
    (frame) =>
      this.#scope.isClosed ||
      routeServerFrame(this, frame, (changed) =>
        this.#background(this.#follower.onChanged(changed)),
      ),
  );
  readonly names: OwnNames = new OwnNames(this);
  readonly auth: Auth;
  readonly #catchUp: CatchUp;
  features: FeatureLoader = new FeatureLoader([], this);
  #stage: Stage = 'starting';
  #capabilities: Capabilities = INITIAL_VIEW.capabilities;

  constructor(given: Platform, entriesShown = ENTRIES_SHOWN, entriesUnshown = ENTRIES_UNSHOWN) {
    this.entriesUnshown = given.poolsSleep ? Math.min(entriesShown, entriesUnshown) : entriesShown;
    this.entriesShown = entriesShown;
    this.failures = new RecentFailures(() => given.clock.nowMs(), given.log);
    // Nothing is logged once the engine has stopped, because work that was under way fails then.
    const platform = withLog(given, (entry) => this.#scope.isClosed || this.failures.write(entry));
    this.#log = logOf(platform, 'engine');
    this.platform = platform;
    const scope = new ClosableScope(platform);
    this.#scope = scope;
    const background = (work: Promise<unknown>) => this.#background(work);
    const retries = new Retries({
      ...scope.platform,
      isOnline: () => this.session.online,
      background,
    });
    const shared = { engine: this, scope, retries, background };
    this.auth = new Auth({ ...shared, setStage: (stage) => this.#setStage(stage) });
    const expiry = new DeviceExpiry(this, scope);
    this.writer = new RowWriter(platform.store);
    this.sent = new SentMessages(platform.store);
    this.arrival = new CurrentArrival(platform, () => this.changed());
    this.#notices = new NoticeList(platform.clock, () => this.changed());
    this.#publisher = new Publisher(scope, (before) =>
      clientView(before, {
        engine: this,
        plugins: [...this.features.plugins()],
        signInWarning: expiry.warning,
        stage: this.auth.isSigningIn && this.#stage === 'signedIn' ? 'signedOut' : this.#stage,
        capabilities: this.#capabilities,
        arrival: this.arrival.secret,
        pairing: this.pairing.view,
        signInEndedMs: this.auth.signInEndedMs,
        notices: this.#notices.notices,
      }),
    );
    this.pairing = new Pairing({ clock: platform.clock, changed: () => this.changed() });
    this.session = this.#createSession();
    this.chains = new Chains({
      crypto: platform.crypto,
      store: platform.store,
      writer: this.writer,
      ask: (request) => this.session.request(request),
      self: () => this.auth.account?.user,
      onChanged: (name, ref) => this.#onChainChanged(name, ref),
    });
    this.#follower = new ChainFollower(this, retries);
    this.#watchList = new WatchList({
      clock: platform.clock,
      session: this.session,
      retries,
      pools: () =>
        [...this.pools.values()].map(({ ref }) => ref).filter((ref) => this.connectedPool(ref)),
      background,
    });
    const [frames, watchList, follower] = [this.#frames, this.#watchList, this.#follower];
    this.#catchUp = new CatchUp({ ...shared, frames, watchList, follower, expiry });
    this.paths = new PathChoice({
      ...platform,
      scope,
      writer: this.writer,
      nowMs: () => this.session.nowMs(),
      ask: (frame) => this.session.request(frame),
      stunUrls: () => this.session.hello?.stun ?? [],
      onCredentialsRenewed: () => this.mesh.renewRelays(),
      onPathsChanged: () => this.mesh.reconnectAll(),
    });
    this.relayQuota = new RelayQuota(scope.platform, this.writer, () => this.mesh.onQuotaChanged());
    this.credibility = new Credibility(scope.platform, this.writer);
    this.mesh = createMesh(this, this.#follower, background);
  }

  #createSession(): Session {
    return new Session(this.platform, {
      device: () => this.auth.sessionDevice(),
      onOnline: () => this.#catchUp.start(),
      onNodeStopped: () => this.#onNodeStopped(),
      onDeviceUnknown: (ask) => this.#follower.restoreUnknownDevice(ask),
      whyUnknown: (ask) => this.#follower.lost.whyUnknown(ask),
      // Frames that arrive during startup are dropped, because the catch-up after startup fetches the current state.
      onPush: (frame) => this.isStarting || this.#frames.add(frame),
      onServerTime: () => this.isStarting || this.#onServerTime(),
      onChange: () => this.#pathsChanged(),
      notify: (tone, text) => this.notify(tone, text),
    });
  }

  get signedIn(): SignedIn | undefined {
    return this.auth.signedIn;
  }

  get replacing(): Promise<unknown> {
    return this.auth.replacing;
  }

  get isStarting(): boolean {
    return this.#stage === 'starting' || this.#stage === 'blocked';
  }

  get hasCaughtUp(): boolean {
    return this.#catchUp.isDone && this.session.online;
  }

  get sleep(): PoolSleep {
    return this.signedIn?.sleep ?? WITHOUT_POOLS;
  }

  wake(pool: Id): Promise<unknown> {
    return this.sleep.wake(pool);
  }

  get swarm(): Swarm {
    if (this.auth.swarm === undefined) throw new Error('a device without an account has no files');
    return this.auth.swarm;
  }

  async followUpRemovals(): Promise<void> {
    // The follow-up withdraws invites that a removed person or device may know. All chains are read first, because
    // nodes report new invites only in the pools in which this device is online.
    await this.#follower.readAll();
    await this.sleep.whileOpen(this.pools.keys(), () => this.signedIn?.followUp.run());
  }

  followUpRemovalsSoon(): void {
    this.signedIn?.followUp.runSoon();
  }

  onDeleted(): void {
    for (const plugin of this.features.plugins()) plugin.onDeleted?.();
  }

  async redirect(call: ActionCall): AsyncActionResult<ActionCall> {
    for (const plugin of this.features.plugins()) {
      const redirected = plugin.redirect?.(call);
      if (redirected !== undefined) return redirected;
    }
    return { ok: true, value: call };
  }

  filesInUse(): readonly Id[] {
    return [...this.features.plugins()].flatMap((plugin) => plugin.filesInUse?.() ?? []);
  }

  async introduce(openPool: PoolInstance): Promise<void> {
    for (const plugin of this.features.plugins()) await plugin.introduce?.(openPool);
  }

  refreshPool(ref: Ref): void {
    this.#background(this.#follower.refreshPool(ref));
  }

  readLapsedMembers(openPool: PoolInstance): void {
    this.#background(this.#follower.readLapsedMembers(openPool));
  }

  onPoolsChanged(): void {
    this.#watchList.sendSoon();
  }

  setActivePool(poolId?: Id, alsoShown: readonly Id[] = [], scrolled: readonly Id[] = []): void {
    this.signedIn?.setScreen(poolId === undefined ? alsoShown : [poolId, ...alsoShown], scrolled);
  }

  connectedPool(ref: Ref): KnownPool | undefined {
    const pool = this.pools.get(toHex(ref[1]));
    return pool && this.signedIn?.connected.has(pool) ? pool : undefined;
  }

  /** Never rejects. The view says if the engine cannot run. */
  async start(features: readonly Feature[]): Promise<void> {
    this.features = new FeatureLoader(features, this);
    try {
      await this.#start();
    } catch (cause) {
      this.#log.error('The engine could not start.', cause);
      this.#block(reasonOf(cause));
    }
  }

  #block(why: typeof STORE_NEWER): void {
    this.session.stop();
    const blockedBy = worded(why);
    this.#capabilities = { ...this.#capabilities, usable: false, blockedBy };
    this.#setStage('blocked');
  }

  async #start(): Promise<void> {
    this.#capabilities = await this.platform.passkeys.capabilities();
    if (!this.#capabilities.usable) return this.#setStage('blocked');
    if (await isNewerStore(this.platform.store)) return this.#block(STORE_NEWER);
    const account = await loadUsableAccount(this.platform);
    await Promise.all(
      [this.names, this.paths, this.relayQuota, this.credibility, this.chains].map((it) =>
        it.load(),
      ),
    );
    if (account) await this.auth.restore(account);
    if (this.#scope.isClosed) return;
    const started = Promise.withResolvers<void>();
    this.session.start(started.promise);
    if (this.auth.account !== undefined) {
      await this.auth.signIn(this.auth.account, this.platform.firstScreen?.poolId);
      for (const ref of this.chains.poolRefs()) await this.signedIn?.openStored(ref);
    }
    if (this.#scope.isClosed) return;
    this.#setStage(this.auth.account === undefined ? 'signedOut' : 'signedIn');
    started.resolve();
    if (this.session.hello !== undefined) this.#onServerTime();
    this.signedIn?.sleep.onStarted();
    const loadAfter = (delayMs: number, load: () => Promise<unknown>) =>
      this.#scope.after(delayMs, () => this.#log.spawn(load(), 'Code was not preloaded.'));
    this.#scope.own(
      watchNetwork(this, () => this.#catchUp.seesPeers),
      watchVisibility(this, this.#publisher),
    );
    loadAfter(this.platform.arrivalFragment ? 0 : ACCOUNT_PRELOAD_DELAY_MS, () =>
      this.auth.prepareSignIn(),
    );
    loadAfter(FEATURE_PRELOAD_DELAY_MS, () => this.features.loadCode('onUse'));
    for (const plugin of this.features.plugins()) plugin.onStarted?.();
  }

  isMemberOf(pool: Ref): boolean {
    return this.pools.get(toHex(pool[1]))?.isMember === true;
  }

  async stop(): Promise<void> {
    void this.#scope.close();
    void this.pairing.cancel();
    this.session.stop();
    this.mesh.stop();
    this.relayQuota.stop();
    this.credibility.stop();
    await this.auth.stop().finally(() => this.writer.close());
  }

  view(): ClientView {
    return this.#publisher.view;
  }

  subscribe(listener: () => void): () => void {
    return this.#publisher.subscribe(listener);
  }

  account(): Account | undefined {
    return this.auth.account;
  }

  sign(message: Uint8Array): Promise<Uint8Array> {
    if (this.auth.account === undefined)
      throw new Error('cannot sign, because this device has no account');
    return this.platform.keys.sign(this.auth.account.keys, message);
  }

  replaceDevice(account: Account): Promise<void> {
    return this.auth.replaceDevice(account);
  }

  endSignIn(account: Account): void {
    this.auth.endSignIn(account);
  }

  async openPool(ref: Ref): Promise<PoolInstance> {
    if (this.signedIn === undefined) throw new Error('cannot open a pool without an account');
    const openPool = await this.signedIn.open(ref);
    openPool.activate();
    this.#watchList.sendSoon();
    await this.names.share(openPool);
    return openPool;
  }

  refreshChains(pool: Ref, user?: Ref): Promise<void> {
    return this.#follower.refreshThrottled(pool, user);
  }

  changed(poolId?: Id): void {
    if (poolId !== undefined) this.signedIn?.connected.onPoolChanged(poolId);
    this.#publisher.publishSoon();
  }

  /** Publishes the view at once, so that the caller of an action finds its effect there. */
  publishNow(): void {
    for (const openPool of this.openPools.values()) openPool.pathsChanged();
    this.#publisher.publishNow();
  }

  notify(tone: Notice['tone'], text: Text): void {
    this.#notices.add(tone, text);
  }

  #onNodeStopped(): void {
    this.platform.http?.renewConnections?.();
    // Mailbox requests that went to the stopped node's machine may never be answered.
    this.signedIn?.mailbox.stop();
  }

  #onServerTime(): void {
    for (const openPool of this.openPools.values()) this.#background(openPool.onServerTime());
  }

  #onChainChanged(name: ChainName, ref: Ref): void {
    if (name === 'user')
      for (const openPool of this.openPools.values()) onUserChainChanged(openPool, ref);
    else {
      const wasMember = this.isMemberOf(ref);
      const openPool = this.openPools.get(toHex(ref[1]));
      if (openPool !== undefined) onPoolChainChanged(openPool);
      if (!wasMember && this.isMemberOf(ref)) this.#watchList.sendSoon();
    }
    this.signedIn?.onChainChanged(name, ref);
    this.changed();
  }

  #setStage(stage: Stage): void {
    this.#stage = stage;
    this.changed();
  }

  #pathsChanged(): void {
    // If the nodes have revoked this device, it closes its peer connections itself, because peers may not know yet.
    if (this.session.view().isDeviceUnknown === true) this.mesh.restart();
    for (const openPool of this.openPools.values()) openPool.pathsChanged();
    this.changed();
  }

  fail(failure: string, cause: unknown): void {
    this.#log.error(failure, cause);
    this.notify('bad', reasonOf(cause).reason);
  }

  /** Runs work that nobody awaits. */
  #background(work: Promise<unknown>): void {
    work.catch((cause: unknown) => this.fail('Work in the background has failed.', cause));
  }
}
