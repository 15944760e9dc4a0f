// Creates the parts of the engine and passes events between them: server frames to chains and mesh, peer
// frames to their pool, and every change to the view.

import { type Ref, type ServerFrame, toHex } from '@rockpool/protocol';
import { CLIENT_ERRORS } from '../base/errors.ts';
import type { Platform } from '../base/ports.ts';
import { RowWriter } from '../base/store/row-writer.ts';
import { isNewerStore } from '../base/store/store-version.ts';
import type { Swarm } from '../blocks/files/swarm.ts';
import type { OwnDevices } from '../features/own-devices/own-devices.ts';
import { type Account, saveAccount } from '../identity/account.ts';
import { Chains } from '../identity/chains/chains.ts';
import { CurrentArrival } from '../identity/current-arrival.ts';
import { Pairing } from '../identity/pairing/pairing.ts';
import { hasExpired, loadUsableAccount } from '../identity/stored-account.ts';
import { ENTRIES_SHOWN } from '../limits.ts';
import type { Mesh } from '../net/mesh/mesh.ts';
import { PathChoice } from '../net/paths/path-choice.ts';
import { RelayQuota } from '../net/paths/relay-quota.ts';
import { Session } from '../net/session/session.ts';
import type { PoolRoom } from '../pool/pool-room.ts';
import type { Capabilities, ClientView, Notice, Stage } from '../view/client.ts';
import { catchUp } from './catch-up.ts';
import { ChainFollower } from './chain-follower.ts';
import { clientView, INITIAL_VIEW } from './client-view.ts';
import { createMesh } from './create-mesh.ts';
import { DeviceExpiry, type DeviceExpiryHost } from './device-expiry.ts';
import { handlePush } from './handle-push.ts';
import { NoticeList } from './notice-list.ts';
import { OpenRooms } from './open-rooms.ts';
import { OwnNames } from './own-names.ts';
import { poolChanged } from './pool-changed.ts';
import { Publisher } from './publisher.ts';
import { Retries } from './retries.ts';
import { WatchList } from './watch-list.ts';

const STORE_BLOCKED = {
  reason: 'This device could not read or write its storage.',
  remedy: 'Free some space, allow storage for this page, and reload it.',
};
const STORE_NEWER = {
  reason: 'A newer version of Rockpool has stored the data on this device. Nothing is lost.',
  remedy: CLIENT_ERRORS.UPDATE_NEEDED.remedy,
};

export class Engine implements DeviceExpiryHost {
  readonly platform: Platform;
  readonly entriesShown: number;
  readonly writer: RowWriter;
  readonly session: Session;
  readonly chains: Chains;
  readonly mesh: Mesh;
  readonly paths: PathChoice;
  readonly relayQuota: RelayQuota;
  readonly #open = new OpenRooms(this, {
    refreshPool: (ref) => this.#background(this.#follower.refreshPool(ref)),
    onPoolsChanged: () => this.#watchList.sendSoon(),
  });
  readonly rooms: ReadonlyMap<string, PoolRoom> = this.#open.byId;
  readonly pairing: Pairing;
  readonly arrival: CurrentArrival;
  readonly #retries: Retries;
  readonly #watchList: WatchList;
  readonly #follower: ChainFollower;
  readonly #notices: NoticeList;
  readonly #publisher: Publisher;
  readonly expiry = new DeviceExpiry(this);
  readonly names = new OwnNames(this);
  replacing: Promise<unknown> = Promise.resolve();
  /** For a part that only some platforms start. */
  listener: { onOnline(): void; onPush(frame: ServerFrame): void } | undefined;
  #account: Account | undefined;
  #signInEndedMs: number | undefined;
  #stage: Stage = 'starting';
  #capabilities: Capabilities = INITIAL_VIEW.capabilities;
  #isSigningIn = false;
  #stopped = false;
  /** Resolves when the newest socket has sent its watch list. */
  #watching = Promise.resolve();
  #unwatchNetwork: () => void = () => {};

  constructor(platform: Platform, entriesShown = ENTRIES_SHOWN) {
    this.entriesShown = entriesShown;
    this.platform = platform;
    this.writer = new RowWriter(platform.store);
    this.arrival = new CurrentArrival(platform, () => this.changed());
    this.#notices = new NoticeList(platform.clock, () => this.changed());
    this.#publisher = new Publisher(platform.clock, (before) =>
      clientView(before, {
        core: this,
        own: this.own,
        stage: this.#isSigningIn && this.#stage === 'signedIn' ? 'signedOut' : this.#stage,
        capabilities: this.#capabilities,
        arrival: this.arrival.secret,
        linking: this.pairing.view,
        signInEndedMs: this.#signInEndedMs,
        notices: this.#notices.notices,
      }),
    );
    this.pairing = new Pairing({ clock: platform.clock, changed: () => this.changed() });
    this.session = new Session(platform, {
      device: () => this.#sessionDevice(),
      onOnline: () => this.#onOnline(),
      onDeviceUnknown: (ask) => this.#follower.restoreUnknownDevice(ask),
      onPush: (frame) => {
        this.listener?.onPush(frame);
        handlePush(this, frame, (changed) => this.#background(this.#follower.onChanged(changed)));
      },
      onServerTime: () => {
        for (const room of this.rooms.values()) this.#background(room.onServerTime());
      },
      onChange: () => this.#pathsChanged(),
      notify: (tone, text) => this.notify(tone, text),
    });
    this.chains = new Chains({
      crypto: platform.crypto,
      store: platform.store,
      writer: this.writer,
      ask: (request) => this.session.request(request),
      self: () => this.#account?.user,
      onChanged: (name, ref) => {
        if (name === 'pool') poolChanged(this, ref, () => this.#watchList.sendSoon());
        else for (const room of this.rooms.values()) room.userChanged(ref);
        this.own?.onChainChanged();
        this.changed();
      },
    });
    this.#retries = new Retries({
      ...platform,
      isOnline: () => this.session.online,
      background: (work) => this.#background(work),
    });
    this.#follower = new ChainFollower(this, this.#retries);
    this.#watchList = new WatchList({
      clock: platform.clock,
      session: this.session,
      retries: this.#retries,
      pools: () =>
        [...this.rooms.values()].map(({ ref }) => ref).filter((ref) => this.connectedRoom(ref)),
      background: (work) => this.#background(work),
    });
    this.paths = new PathChoice({
      ...platform,
      writer: this.writer,
      nowMs: () => this.session.nowMs(),
      ask: (frame) => this.session.request(frame),
      stunUrls: () => this.session.hello?.stun ?? [],
      onCredentialsRenewed: () => this.mesh.renewRelays(),
      onPathsChanged: () => this.mesh.reconnectAll(),
    });
    this.relayQuota = new RelayQuota(platform, this.writer, () => this.mesh.onQuotaChanged());
    this.mesh = createMesh(this, this.#follower, (work) => this.#background(work));
  }

  get own(): OwnDevices | undefined {
    return this.#open.own;
  }

  get isStarting(): boolean {
    return this.#stage === 'starting' || this.#stage === 'blocked';
  }

  get swarm(): Swarm {
    if (this.#open.swarm === undefined) throw new Error('a device without an account has no files');
    return this.#open.swarm;
  }

  onOffered(room: PoolRoom, entryId: string): void {
    this.own?.files.onOffered(room, entryId);
    this.own?.onSent(room, entryId);
  }

  async followUpRemovals(): Promise<void> {
    // Nodes report new invites only in the pools in which this device is online.
    await this.#follower.readAll();
    await this.own?.followUp.run();
  }

  followUpRemovalsSoon(): void {
    this.own?.followUp.runSoon();
  }

  forgetDeletedSoon(): void {
    this.own?.files.forgetDeletedSoon();
  }

  /** Undefined unless the person is a member, and this device is online in the pool. */
  connectedRoom(pool: Ref): PoolRoom | undefined {
    const room = this.rooms.get(toHex(pool[1]));
    return room && this.own?.pools.has(room) ? room : undefined;
  }

  async start(): Promise<void> {
    try {
      await this.#start();
    } catch {
      this.#block(STORE_BLOCKED);
    }
  }

  #block(blockedBy: typeof STORE_BLOCKED): void {
    this.#capabilities = { ...this.#capabilities, usable: false, blockedBy };
    this.#setStage('blocked');
  }

  async #start(): Promise<void> {
    this.#capabilities = await this.platform.passkeys.capabilities();
    if (!this.#capabilities.usable) return this.#setStage('blocked');
    if (await isNewerStore(this.platform.store)) return this.#block(STORE_NEWER);
    const account = await loadUsableAccount(this.platform);
    await this.names.load();
    await Promise.all([this.paths.load(), this.relayQuota.load()]);
    await this.chains.load();
    if (account !== undefined && !(await hasExpired(this.platform, account))) {
      this.#account = account;
      await this.#open.openOwn(account);
      for (const ref of this.chains.poolRefs()) await this.#open.open(ref);
    } else if (account !== undefined) this.#showSignInEnded(account);
    if (this.#stopped) return;
    this.#setStage(this.#account === undefined ? 'signedOut' : 'signedIn');
    this.session.start();
    this.#unwatchNetwork = this.platform.network.watch(() => {
      this.relayQuota.check();
      // [HUB-6] A node refuses the signals of a new socket until that watches the pool.
      const ready = this.session.networkChanged().then(() => this.#watching);
      void ready.then(() => this.mesh.networkChanged());
    });
  }

  isMemberOf(pool: Ref): boolean {
    return this.rooms.get(toHex(pool[1]))?.isMember === true;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#unwatchNetwork();
    this.expiry.stop();
    this.#retries.cancelAll();
    void this.pairing.cancel();
    this.#publisher.stop();
    this.paths.stop();
    this.session.stop();
    this.mesh.stop();
    this.relayQuota.stop();
    await this.#open.swarm?.stop();
    await this.#open.close();
    await this.writer.close();
  }

  view(): ClientView {
    return this.#publisher.view;
  }

  subscribe(listener: () => void): () => void {
    return this.#publisher.subscribe(listener);
  }

  account(): Account | undefined {
    return this.#account;
  }

  sign(message: Uint8Array): Promise<Uint8Array> {
    if (this.#account === undefined)
      throw new Error('cannot sign, because this device has no account');
    return this.platform.keys.sign(this.#account.keys, message);
  }

  async adoptAccount(account: Account): Promise<void> {
    await saveAccount(this.writer, account);
    this.#account = account;
    await this.names.load();
    const room = await this.#open.openOwn(account);
    if (room !== undefined) {
      this.own?.firstSync.begin();
      await this.names.share(room);
    }
    await this.session.authenticate();
    this.#setStage('signedIn');
  }

  replaceDevice(account: Account): Promise<void> {
    const replaced = this.#reopenAs(account);
    this.replacing = replaced.catch(() => {});
    return replaced;
  }

  /** The connections and pools of the former keys are replaced by new ones. */
  async #reopenAs(account: Account): Promise<void> {
    await saveAccount(this.writer, account);
    // The old keys sign the ends of their logs. Without them, the logs just stay open.
    for (const room of this.rooms.values())
      await room.closeLogs().catch(() => this.notify('bad', STORE_BLOCKED.reason));
    this.#account = account;
    this.mesh.restart();
    await this.#open.reopenAll();
    // Only now: a connection that was made earlier belongs to a pool that is closed.
    this.mesh.restart();
    this.session.reconnect();
  }

  #showSignInEnded({ expiry }: Account): void {
    this.#signInEndedMs = expiry;
    this.notify('info', 'The sign-in of this device has expired. Sign in again to go on.');
  }

  endSignIn(account: Account): void {
    this.#showSignInEnded(account);
    this.#account = undefined;
    this.#retries.cancelAll();
    this.mesh.restart();
    this.session.reconnect();
    this.#background(this.#open.close());
    this.#open.forget();
    this.#setStage('signedOut');
  }

  isKnownDevice(account: Account): Promise<boolean> {
    return this.session.authenticateAs(this.#deviceOf(account));
  }

  openPool(ref: Ref): Promise<PoolRoom> {
    return this.#open.open(ref).then(async (room) => {
      this.#watchList.sendSoon();
      await this.names.share(room);
      return room;
    });
  }

  refreshChains(pool: Ref, user?: Ref): Promise<void> {
    return this.#follower.refreshThrottled(pool, user);
  }

  changed(): void {
    this.#publisher.publishSoon();
  }

  /** Publishes the view at once, so that the caller of an action finds its effect there. */
  publishNow(): void {
    for (const room of this.rooms.values()) room.pathsChanged();
    this.#publisher.publishNow();
  }

  notify(tone: Notice['tone'], text: string): void {
    this.#notices.add(tone, text);
  }

  /**
   * Hides the account until `run` is done. A person with an invite gets an account first and joins the pool
   * second; the view shows both together.
   */
  async whileSigningIn<T>(run: () => Promise<T>): Promise<T> {
    this.#isSigningIn = true;
    try {
      return await run();
    } finally {
      this.#isSigningIn = false;
      this.changed();
    }
  }

  #onOnline(): void {
    this.mesh.dropUnfinishedLists();
    this.own?.onOnline();
    this.listener?.onOnline();
    // Some peers are reachable only through a relay, so ask for relays before looking for peers.
    this.#watching = this.paths.refresh().then(() => this.#watchList.sendAndWait());
    this.#background(catchUp(this, this.#follower, this.#retries));
  }

  #setStage(stage: Stage): void {
    this.#stage = stage;
    this.changed();
  }

  #pathsChanged(): void {
    // Released devices stay connected to one that was shut out, so it closes the connections itself.
    if (this.session.view().isDeviceUnknown === true) this.mesh.restart();
    for (const room of this.rooms.values()) room.pathsChanged();
    this.changed();
  }

  #sessionDevice() {
    return this.#account && this.#deviceOf(this.#account);
  }

  #deviceOf({ realm, user, device, keys }: Account) {
    const sign = (message: Uint8Array) => this.platform.keys.sign(keys, message);
    return { realm, user, device, sign };
  }

  /** Runs work that nobody awaits. It can only fail if the store does. */
  #background(work: Promise<unknown>): void {
    work.catch(() => this.notify('bad', STORE_BLOCKED.reason));
  }
}
