// A device of the month, which has a name and may be on or off. Steps use only the engine's public actions and its view.

import { ENTRIES_SHOWN } from '../../src/engine/limits.ts';
import type { Platform, Rockpool } from '../../src/index.ts';
import type { FakeAuthenticator } from '../fake-passkeys.ts';
import type { Dice } from '../mesh/dice.ts';
import { openAllPools } from '../open-all-pools.ts';
import { type StoredKeys, seededKeyPort } from '../seeded-crypto.ts';
import { type TestClient, TestDevice, type TestWorld } from '../test-client.ts';

export type Disk = Pick<Device, 'store' | 'blobs' | 'points' | 'idsOnDisk'>;

export class Device extends TestDevice {
  readonly name: string;
  /** All ids that it has had. */
  readonly ids = new Set<string>();
  /** The ids whose keys its disk has had. A backup lacks the later ones. */
  idsOnDisk = new Set<string>();
  /** Its keys, by name. */
  points: StoredKeys = new Map();
  override dice: Dice;
  backup: Disk | undefined;
  /** Like a clock that is ahead, this state lasts until the device stops. */
  isCutOff = false;
  /** The model judges whole histories, also of pools that were never on the screen. */
  override entriesUnshown = ENTRIES_SHOWN;
  #client: TestClient | undefined;

  constructor(
    world: TestWorld,
    authenticator: FakeAuthenticator,
    name: string,
    kind: Platform['deviceKind'],
  ) {
    super(world, authenticator);
    this.name = name;
    this.kind = kind;
    this.poolsSleep = kind === 'browser' || kind === 'phone';
    this.dice = world.diceFor(name);
  }

  get isOn(): boolean {
    return this.#client !== undefined;
  }

  get client(): TestClient {
    if (this.#client === undefined) throw new Error(`${this.name} is off`);
    return this.#client;
  }

  get rockpool(): Rockpool {
    return this.client.rockpool;
  }

  /** Resolves once it shows all that it has stored. */
  async start(fragment = ''): Promise<void> {
    const tab = {};
    if (this.isCutOff) this.world.cluster.keepOut(tab);
    const keys = seededKeyPort(this.dice, this.points);
    this.#client = this.open(fragment, () => ({ keys }), tab);
    await this.client.until(`${this.name} has read its store`, () => {
      const { stage, pools, ownPool } = this.client.view;
      return stage !== 'starting' && [...pools, ownPool].every((it) => it?.isReading !== true);
    });
    await this.world.time.settled(this.publish());
  }

  /** Publishes the whole view, also of the pools that sleep. */
  async publish(): Promise<void> {
    const { client } = this;
    await client.rockpool.fileLinks();
    if (client.view.pools.some((it) => it.isAsleep)) await openAllPools(client.engine);
  }

  async stop(how?: 'powerFailure'): Promise<void> {
    const { client } = this;
    this.#client = undefined;
    await (how === 'powerFailure' ? client.losePower() : client.stop());
    this.clockAheadMs = 0;
    this.isCutOff = false;
  }

  /** Its connections to other devices stay. */
  loseServer(): void {
    this.isCutOff = true;
    this.world.cluster.keepOut(this.client.tab);
  }

  regainServer(): void {
    this.isCutOff = false;
    this.world.cluster.letThrough(this.client.tab);
  }
}

export async function copyOf({ store, blobs, points, idsOnDisk }: Disk): Promise<Disk> {
  return {
    store: store.copy(),
    points: new Map(points),
    idsOnDisk: new Set(idsOnDisk),
    blobs: await blobs.copy(),
  };
}
