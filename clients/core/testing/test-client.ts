// The simulated world of the engine's tests and simulations: fake servers and networks in virtual time, devices, and
// the clients that run the real engine on them.
//
// - A TestWorld is the fake cluster with its mailbox and backup, the networks and the time.
// - A TestDevice has a store, files, keys and an authenticator, which outlast the engines that it starts.
// - A TestClient is one running engine.

import { webcrypto } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { toBase64url } from '@rockpool/protocol';
import { Engine } from '../src/engine/engine.ts';
import { FEATURES } from '../src/features.ts';
import {
  type ActionResult,
  type ClientView,
  createDeviceKeys,
  createWebCrypto,
  type FileEntry,
  type FileSource,
  type Platform,
  type PoolView,
  type Rockpool,
} from '../src/index.ts';
import type { PoolInstance } from '../src/pool/pool-instance.ts';
import { rockpoolOf } from '../src/rockpool.ts';
import { hasDefaults } from './defaults.ts';
import { FAKE_ORIGIN, FakeCluster } from './fake-cluster.ts';
import { type FakeCrypto, fakeCrypto } from './fake-crypto.ts';
import { FakeDirectNetwork } from './fake-direct.ts';
import { FakeNetwork } from './fake-network.ts';
import { FakeAuthenticator } from './fake-passkeys.ts';
import { FakePeerNetwork } from './fake-peers.ts';
import { fakeSockets } from './fake-sockets.ts';
import { loadFolders } from './load-folders.ts';
import { MemoryBlobs, MemoryKeys, MemoryStore } from './memory-store.ts';
import { Dice } from './mesh/dice.ts';
import { wrapPort } from './ports.ts';
import { seededCryptoPort, seededDeviceKeys, seededFakeCrypto } from './seeded-crypto.ts';
import { hasCheapCryptography, isSeeded, newDice } from './test-seed.ts';
import { VirtualTime } from './virtual-time.ts';

// Otherwise the first test of a process would see another order of events than the later ones.
if (isSeeded()) {
  await loadFolders('engine', 'features', 'net');
  for (const feature of FEATURES) if ('load' in feature) await feature.load();
}

export class TestWorld {
  readonly hasCheapCryptography = hasCheapCryptography();
  readonly hasDefaults = hasDefaults();
  readonly time = new VirtualTime();
  readonly cluster: FakeCluster;
  readonly peers: FakePeerNetwork;
  readonly direct = new FakeDirectNetwork(this.time);
  readonly #seed: number | undefined;

  /** With a seed of its own, the world depends neither on TEST_SEED nor on the tests that ran before. */
  constructor(seed?: number) {
    this.#seed = seed;
    this.cluster = new FakeCluster(this.time, 3, this.cryptoFor('cluster'));
    this.peers = new FakePeerNetwork(this.time, this.cryptoFor('peers'));
    if (this.hasDefaults) this.cluster.mailbox.state = 'up';
  }

  /** Each name has dice of its own, so that leaving out a step changes as little else as possible. */
  diceFor(name: string): Dice {
    return this.#seed === undefined ? newDice() : new Dice(crc32(`${this.#seed} ${name}`));
  }

  cryptoFor(name: string): FakeCrypto {
    return this.#seed === undefined ? fakeCrypto() : seededFakeCrypto(this.diceFor(name));
  }

  get adminFragment(): string {
    return `admin=${toBase64url(this.cluster.adminToken)}`;
  }

  device(authenticator = new FakeAuthenticator()): TestDevice {
    return new TestDevice(this, authenticator);
  }

  /** Waits for an action and returns its value. Throws the code if it failed. */
  async succeeds<T>(action: Promise<ActionResult<T>>): Promise<T> {
    return resultOf(await this.time.settled(action));
  }
}

export function resultOf<T>(result: ActionResult<T>): T {
  if (!result.ok) throw new Error(result.error.code);
  return result.value;
}

export const fragmentOf = (link: string) => link.slice(link.indexOf('#') + 1);

export type Steps<T> = (client: TestClient) => T | Promise<T>;

/** A browser profile. Its store, blobs and keys survive closed tabs. */
export class TestDevice {
  readonly world: TestWorld;
  readonly authenticator: FakeAuthenticator;
  store = new MemoryStore();
  blobs = new MemoryBlobs();
  keys = new MemoryKeys();
  readonly network = new FakeNetwork();
  kind: Platform['deviceKind'] = 'browser';
  /** Whether it can open direct connections, as an agent can. */
  hasDirectPort = false;
  /** What the device is called until a person names it. */
  deviceName: string | undefined;
  /** How far this device's clock is ahead. */
  clockAheadMs = 0;
  /** Lets a short history be longer than the view. */
  entriesShown: number | undefined;
  /** The length of the view of a pool that is not on the screen. */
  entriesUnshown: number | undefined;
  /** As in a browser. */
  poolsSleep = false;
  firstScreen: Platform['firstScreen'];
  /** With dice, the device draws all its randomness and keys from them. */
  dice: Dice | undefined;

  constructor(world: TestWorld, authenticator: FakeAuthenticator) {
    this.world = world;
    this.authenticator = authenticator;
  }

  /** A backup of this device, with its keys and without its files. */
  copy(): TestDevice {
    const copy = new TestDevice(this.world, this.authenticator);
    return Object.assign(copy, {
      kind: this.kind,
      store: this.store.copy(),
      keys: this.keys.copy(),
    });
  }

  platform(fragment = '', owner: object = {}): Platform {
    const { time, cluster, peers } = this.world;
    const subtle = webcrypto.subtle as unknown as Parameters<typeof createWebCrypto>[0];
    const dice = this.dice ?? (this.world.hasCheapCryptography ? newDice() : undefined);
    return {
      clock: {
        nowMs: () => time.nowMs() + this.clockAheadMs,
        after: (delayMs, run) => time.after(delayMs, run),
      },
      random: this.dice ?? { bytes: cluster.crypto.bytes },
      sockets: fakeSockets(cluster, owner),
      http: cluster.mailbox.port(() => !cluster.isKeptOut(owner)),
      peers: peers.port(owner),
      ...(this.hasDirectPort ? { direct: this.world.direct.port(owner) } : {}),
      network: this.network,
      store: this.#tracked(this.store),
      blobs: this.#tracked(this.blobs),
      keys: this.#tracked(
        dice ? seededDeviceKeys(dice, this.keys) : createDeviceKeys(subtle, this.keys),
      ),
      crypto: this.#tracked(dice ? seededCryptoPort(dice) : createWebCrypto(subtle)),
      passkeys: this.authenticator.port(FAKE_ORIGIN),
      deviceKind: this.kind,
      ...(this.poolsSleep && { poolsSleep: true }),
      ...(this.firstScreen && { firstScreen: this.firstScreen }),
      ...(this.deviceName === undefined ? {} : { deviceName: this.deviceName }),
      arrivalFragment: fragment,
      clearArrival: () => {},
    };
  }

  /** Makes virtual time wait for the port's calls. With dice, no call leaves the thread, so none needs that. */
  #tracked<Port extends object>(port: Port): Port {
    if (this.dice) return port;
    return wrapPort(port, (call) => {
      const result = call();
      return result instanceof Promise ? this.world.time.track(result) : result;
    });
  }

  /** Starts an engine. `replace` returns the ports that it gets in place of the usual ones. */
  open(fragment = '', replace?: (usual: Platform) => Partial<Platform>, tab = {}): TestClient {
    const usual = this.platform(fragment, tab);
    const platform = { ...usual, ...replace?.(usual) };
    const engine = new Engine(platform, this.entriesShown, this.entriesUnshown);
    return new TestClient(this.world, rockpoolOf(engine), tab, engine);
  }

  /** Runs an engine for as long as the steps take. */
  async whileOpen<T>(steps: Steps<T>, fragment = ''): Promise<T> {
    const client = this.open(fragment);
    try {
      return await steps(client);
    } finally {
      await client.stop();
    }
  }
}

export class TestClient {
  readonly world: TestWorld;
  readonly rockpool: Rockpool;
  /** Stands for this client in the fake networks. */
  readonly tab: object;
  readonly #engine: Engine | undefined;

  constructor(world: TestWorld, rockpool: Rockpool, tab: object, engine?: Engine) {
    this.tab = tab;
    this.#engine = engine;
    this.world = world;
    this.rockpool = rockpool;
  }

  get view(): ClientView {
    return this.rockpool.view();
  }

  get pool(): PoolView {
    const [pool] = this.view.pools;
    if (pool === undefined) throw new Error('this client has no pool yet');
    return pool;
  }

  get ownPool(): PoolView {
    const { ownPool } = this.view;
    if (ownPool === undefined) throw new Error('this client has no pool of its own');
    return ownPool;
  }

  /** For what has no action yet. */
  get engine(): Engine {
    if (this.#engine === undefined) throw new Error('this client was opened without its engine');
    return this.#engine;
  }

  get openPool(): PoolInstance {
    const openPool = [...this.engine.openPools.values()].find(({ isOwn }) => !isOwn);
    if (openPool === undefined) throw new Error('this client has no pool yet');
    return openPool;
  }

  get texts(): readonly string[] {
    return (this.view.pools[0]?.entries ?? []).flatMap((entry) =>
      entry.kind === 'text' ? [entry.text] : [],
    );
  }

  get files(): readonly FileEntry[] {
    return this.view.pools[0]?.files ?? [];
  }

  /** Number of other devices with an open connection. */
  get connectedDevices(): number {
    const members = this.view.pools[0]?.members ?? [];
    return members
      .flatMap((member) => member.devices)
      .filter(({ isThis, path }) => !isThis && (path === 'direct' || path === 'relayed')).length;
  }

  until(description: string, condition: () => boolean, limitMs?: number): Promise<void> {
    return this.world.time.until(description, condition, limitMs);
  }

  succeeds<T>(action: Promise<ActionResult<T>>): Promise<T> {
    return this.world.succeeds(action);
  }

  /** Waits for an action that must fail, and returns its code. */
  async failureOf(action: Promise<ActionResult<unknown>>): Promise<string> {
    const result = await this.world.time.settled(action);
    return result.ok ? 'succeeded' : result.error.code;
  }

  /** With the defaults, it can be restored, like one that the web client makes. */
  async createAccount(): Promise<void> {
    await this.succeeds(this.rockpool.createAccount(undefined, this.world.hasDefaults));
  }

  /** Signs in with the passkey, or with this paper key, if the device asks for that. Resolves with whether it has asked. */
  async signInIfAsked(paperKey?: string): Promise<boolean> {
    if (this.view.stage !== 'signedOut') return false;
    const { rockpool } = this;
    await this.succeeds(paperKey ? rockpool.recoverAccount(paperKey, false) : rockpool.signIn());
    return true;
  }

  /** With the defaults, its mailbox and its backup are on, as the web client makes it. */
  async createPool(name: string) {
    const created = await this.succeeds(this.rockpool.createPool(name));
    if (this.world.hasDefaults) await this.succeeds(this.rockpool.setBackup(created.poolId, true));
    return created;
  }

  /** Sends a text to the only pool. */
  sendText(text: string): Promise<unknown> {
    return this.succeeds(this.rockpool.sendText(this.pool.id, text));
  }

  async inviteFragment(poolId = this.pool.id, uses?: number): Promise<string> {
    return fragmentOf((await this.succeeds(this.rockpool.invite(poolId, uses))).link);
  }

  /** Breaks the path to the node without notifying this side. */
  breakNodePath(): void {
    this.world.cluster.losePower(this.tab);
  }

  /** Simulates a power failure: nobody is notified. */
  losePower(): Promise<void> {
    this.world.peers.losePower(this.tab);
    this.world.cluster.losePower(this.tab);
    return this.stop();
  }

  stop(): Promise<void> {
    return this.world.time.settled(this.rockpool.stop());
  }
}

export function fileOf(name: string, content: Uint8Array, mediaType = 'text/plain'): FileSource {
  return {
    name,
    size: content.length,
    mediaType,
    read: async (offset, length) => content.slice(offset, offset + length),
  };
}

/** Two people with one device each, connected in one pool. */
export async function twoInAPool(world = new TestWorld()) {
  const placeA = world.device();
  const placeB = world.device();
  const a = placeA.open(world.adminFragment);
  await a.createAccount();
  await a.createPool('Harbour');
  const b = placeB.open(await a.inviteFragment());
  await b.createAccount();
  await world.time.until(
    'both are connected',
    () => a.connectedDevices === 1 && b.connectedDevices === 1,
  );
  return { world, placeA, placeB, a, b };
}
