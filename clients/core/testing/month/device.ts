// One device: its disk, and the engine while it runs. Steps use only the engine's public actions and its view.

import { Engine } from '../../src/engine/engine.ts';
import { ENTRIES_SHOWN } from '../../src/engine/limits.ts';
import type { Platform, Rockpool } from '../../src/index.ts';
import { rockpoolOf } from '../../src/rockpool.ts';
import { FAKE_ORIGIN } from '../fake-cluster.ts';
import { FakeNetwork } from '../fake-network.ts';
import { fakeSockets } from '../fake-sockets.ts';
import { MemoryBlobs, MemoryStore } from '../memory-store.ts';
import type { Dice } from '../mesh/dice.ts';
import { openAllPools } from '../open-all-pools.ts';
import { type StoredKeys, seededCryptoPort, seededKeyPort } from '../seeded-crypto.ts';
import { personOf } from './steps.ts';
import type { World } from './world.ts';

export interface Disk {
  readonly store: MemoryStore;
  readonly blobs: MemoryBlobs;
  readonly keys: StoredKeys;
  /** The ids whose keys it has had. A backup lacks the later ones. */
  readonly ids: Set<string>;
}

export class Device {
  readonly name: string;
  readonly kind: Platform['deviceKind'];
  /** All ids that it has had. */
  readonly ids = new Set<string>();
  disk: Disk = {
    store: new MemoryStore(),
    blobs: new MemoryBlobs(),
    keys: new Map(),
    ids: new Set(),
  };
  backup: Disk | undefined;
  /** These two last until it stops. */
  clockAheadMs = 0;
  isCutOff = false;
  readonly #world: World;
  readonly #dice: Dice;
  #engine: Engine | undefined;
  #rockpool: Rockpool | undefined;
  /** Stands for the running engine in the fake networks. */
  #tab = {};

  constructor(world: World, name: string, kind: Platform['deviceKind']) {
    this.name = name;
    this.kind = kind;
    this.#world = world;
    this.#dice = world.dice(name);
  }

  get isOn(): boolean {
    return this.#rockpool !== undefined;
  }

  get rockpool(): Rockpool {
    if (this.#rockpool === undefined) throw new Error(`${this.name} is off`);
    return this.#rockpool;
  }

  /** Resolves once it shows all that it has stored. */
  async start(fragment = ''): Promise<void> {
    await this.#world.beforeStart();
    this.#tab = {};
    if (this.isCutOff) this.#world.cluster.keepOut(this.#tab);
    // The model judges whole histories, also of pools that were never on the screen.
    this.#engine = new Engine(this.#platform(fragment), ENTRIES_SHOWN, ENTRIES_SHOWN);
    const rockpool = rockpoolOf(this.#engine);
    this.#rockpool = rockpool;
    await this.#world.time.until(`${this.name} has read its store`, () => {
      const { stage, pools, ownPool } = rockpool.view();
      return stage !== 'starting' && [...pools, ownPool].every((it) => it?.isReading !== true);
    });
    await this.#world.time.settled(this.publish());
  }

  /** Publishes the whole view, also of the pools that sleep. */
  async publish(): Promise<void> {
    const { rockpool } = this;
    await rockpool.fileLinks();
    if (this.#engine && rockpool.view().pools.some((it) => it.isAsleep))
      await openAllPools(this.#engine);
  }

  async stop(how: 'orderly' | 'powerFailure' = 'orderly'): Promise<void> {
    const { rockpool } = this;
    const { peers, cluster, time } = this.#world;
    if (how === 'powerFailure') {
      peers.losePower(this.#tab);
      cluster.losePower(this.#tab);
    }
    this.#engine = undefined;
    this.#rockpool = undefined;
    await time.settled(rockpool.stop());
    this.clockAheadMs = 0;
    this.isCutOff = false;
  }

  /** Its connections to other devices stay. */
  loseServer(): void {
    this.isCutOff = true;
    this.#world.cluster.keepOut(this.#tab);
  }

  regainServer(): void {
    this.isCutOff = false;
    this.#world.cluster.letThrough(this.#tab);
  }

  #platform(arrivalFragment: string): Platform {
    const { time, cluster, peers } = this.#world;
    const [dice, tab] = [this.#dice, this.#tab];
    return {
      clock: {
        nowMs: () => time.nowMs() + this.clockAheadMs,
        after: (delayMs, run) => time.after(delayMs, run),
      },
      random: dice,
      sockets: fakeSockets(cluster, this.#tab),
      http: cluster.mailbox.port(() => !cluster.isKeptOut(tab)),
      peers: peers.port(this.#tab),
      network: new FakeNetwork(),
      store: this.disk.store,
      blobs: this.disk.blobs,
      keys: seededKeyPort(dice, this.disk.keys),
      crypto: seededCryptoPort(dice),
      passkeys: this.#world.authenticatorOf(personOf(this.name)).port(FAKE_ORIGIN),
      deviceKind: this.kind,
      ...(['browser', 'phone'].includes(this.kind) && { poolsSleep: true }),
      arrivalFragment,
      clearArrival: () => {},
    };
  }
}

export async function copyOf({ store, blobs, keys, ids }: Disk): Promise<Disk> {
  const copy = {
    store: store.copy(),
    blobs: new MemoryBlobs(),
    keys: new Map(keys),
    ids: new Set(ids),
  };
  for (const name of await blobs.names()) {
    await copy.blobs.write(name, 0, await blobs.read(name, 0, Number.POSITIVE_INFINITY));
  }
  return copy;
}
