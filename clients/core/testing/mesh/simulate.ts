// One run of the simulation: devices meet, faults come and go while members write, the last faults stay for a while,
// everything heals, and the pool comes to rest. The seed decides all of it.
//
// It runs the real mesh, logs, synchronization and exchange of blocks of one pool in virtual time. The network has five
// kinds of NAT, pairs without a path, slow connections and disks, and loss. Devices stop, lose power and change
// networks, paths break, the servers stop, and the network splits. In half of the pools, up to one member in eight lies
// or drops what it should pass on.
//
// Honest devices that can reach each other (reach.ts) must connect, and get the same records and the files that they
// want (properties.ts). That must hold at the start, while the last faults stay, and after everything has healed.
// Connections and duplicates are bounded, and no honest device gets a strike.
//
// Chains, views, TURN, real cryptography and several pools on one device are not simulated. 500 seeds take about eight
// minutes of one core.

import { BLOCK_BYTES } from '@rockpool/protocol';
import { Dice } from './dice.ts';
import { Faults } from './faults.ts';
import { poolSizeOf, populate } from './population.ts';
import {
  assertHolds,
  missingFile,
  missingRecord,
  needlessConnection,
  neighboursMax,
  tooManyConnections,
  tooManyNeighbours,
  unjustStrike,
  wrongFile,
  wrongRecord,
} from './properties.ts';
import { reachableGroups, unreached } from './reach.ts';
import { loadLazyCode, World } from './world.ts';

/** How long the pool may take to reach everybody and to deliver everything. */
const SETTLING_MAX_MS = 10 * 60_000;
const CHECK_EVERY_MS = 2_000;
/** Until every program has read its store. */
const STARTING_MS = 10_000;
const REST_MS = 60_000;
/** Bounds for a pool at rest: copies of a record for each device, and attempts to connect for each neighbour and minute. */
const COPIES_MAX = 1.5;
const ATTEMPTS_MAX = 8;
/** For the whole run: how often a device gets each block. The last blocks are asked from several sources. */
const BLOCK_COPIES_MAX = 4;

export interface RunOptions {
  readonly seed: number;
  /** Instead of the number that the seed decides. */
  readonly devices?: number | undefined;
  readonly trace?: ((line: string) => void) | undefined;
}

/** Rejects with a Violation. The same options give the same result. */
export async function simulateMesh(options: RunOptions) {
  await loadLazyCode();
  return new Run(options).play();
}

class Run {
  readonly #dice: Dice;
  readonly #world: World;
  readonly #faults: Faults;
  readonly #trace: RunOptions['trace'];
  #slowestMs = 0;

  constructor({ seed, devices, trace }: RunOptions) {
    const dice = new Dice(Math.imul(seed, 0x9e3779b1));
    const size = poolSizeOf(seed, dice);
    this.#dice = dice;
    this.#world = new World(dice);
    this.#faults = new Faults(
      this.#world,
      dice.split(),
      populate(this.#world, devices ?? size, dice),
    );
    this.#trace = trace;
  }

  async play() {
    const world = this.#world;
    const devices = [...world.devices.values()];
    this.#note(`devices: ${devices.join(', ')}`);
    for (const device of devices) if (this.#dice.chance(0.85)) world.start(device);
    await this.#settle('at the start');
    await this.#causeFaults();
    this.#note(this.#faults.finish());
    this.#write();
    await this.#settle('while the last faults stay');
    this.#faults.heal();
    for (const device of devices) if (this.#dice.chance(0.8)) world.start(device);
    this.#write();
    await this.#settle('after healing');
    await this.#rest();
    assertHolds('records', wrongRecord(world));
    assertHolds('downloads', await wrongFile(world));
    this.#checkDuplicates();
    const { clock, network, counts } = world;
    return {
      devices: devices.length,
      seconds: Math.round(clock.elapsedMs / 1000),
      slowestSettlingMs: this.#slowestMs,
      attempts: network.connectionsCreated,
      ...counts,
    };
  }

  #note(line: string): void {
    this.#trace?.(`${(this.#world.clock.elapsedMs / 1000).toFixed(1).padStart(7)} s  ${line}`);
  }

  #author() {
    const authors = this.#world.honest().filter(({ isLoaded }) => isLoaded);
    // What a device without any connection writes mostly tests nothing.
    const connected = authors.filter(({ peers }) => peers.size > 0);
    const among = connected.length > 0 && this.#dice.chance(0.9) ? connected : authors;
    return among.length > 0 ? this.#dice.pick(among) : undefined;
  }

  #write(count = 1): void {
    const author = this.#author();
    for (let at = 0; author && at < count; at++) this.#world.write(author);
  }

  /** Files have few blocks, because every device keeps its copy in memory. */
  #offer(): void {
    const [world, dice, author] = [this.#world, this.#dice, this.#author()];
    const devices = [...world.devices.values()];
    const blocks = devices.length > 40 ? 0.1 : dice.pick([1, 2, devices.length > 8 ? 2 : 9]);
    const size = Math.ceil(blocks * BLOCK_BYTES) - dice.between(0, 20_000);
    const wantedBy = dice.chance(0.3)
      ? new Set([dice.pick(devices), dice.pick(devices)])
      : undefined;
    this.#note(
      `${author?.owner} offers ${size} bytes to ${wantedBy ? [...wantedBy].join(', ') : 'all'}`,
    );
    if (author) void world.offer(author, size, wantedBy);
  }

  async #causeFaults(): Promise<void> {
    const dice = this.#dice;
    const isSmall = this.#world.devices.size <= 16;
    const steps = dice.between(4, 12);
    const offerAt = dice.between(0, steps - 1);
    for (let step = 0; step < steps; step++) {
      if (step === offerAt) this.#offer();
      if (dice.chance(0.4)) this.#write(isSmall && dice.chance(0.05) ? 70 : 1);
      await this.#pass(dice.between(0, 500));
      this.#note(this.#faults.cause());
      await this.#pass(dice.between(0, dice.pick([500, 4_000, 15_000])));
    }
  }

  async #pass(ms: number): Promise<void> {
    await this.#world.clock.pass(ms);
    assertHolds('connections', tooManyConnections(this.#world));
    assertHolds('scores', unjustStrike(this.#world));
  }

  /** Waits until everybody who can be reached now is reached, and has all that the others have. */
  async #settle(when: string): Promise<void> {
    const world = this.#world;
    this.#note(`settling ${when}`);
    await this.#pass(STARTING_MS);
    const groups = reachableGroups(world);
    const checks = [
      ['reach', unreached],
      ['records', missingRecord],
      ['downloads', missingFile],
    ] as const;
    for (let waitedMs = STARTING_MS; ; waitedMs += CHECK_EVERY_MS) {
      const [open] = checks.flatMap(([property, check]) =>
        groups.flatMap((group) => {
          const problem = check(world, group);
          return problem === undefined ? [] : [{ property, problem }];
        }),
      );
      this.#slowestMs = Math.max(this.#slowestMs, waitedMs);
      if (open === undefined) return;
      if (this.#trace && waitedMs % 60_000 === 0)
        this.#note(`${open.problem}\n${world.describe()}`);
      if (waitedMs >= SETTLING_MAX_MS) assertHolds(open.property, `${when}, ${open.problem}`);
      await this.#pass(CHECK_EVERY_MS);
    }
  }

  /** Without faults, few connections are open or tried, and a record comes about once. */
  async #rest(): Promise<void> {
    const world = this.#world;
    const { counts, network, devices } = world;
    const attemptsBefore = network.connectionsCreated;
    await this.#pass(REST_MS);
    const minutes = REST_MS / 60_000;
    const attempts = (network.connectionsCreated - attemptsBefore) / minutes / devices.size;
    if (attempts > ATTEMPTS_MAX * neighboursMax(devices.size)) {
      assertHolds(
        'connections',
        `at rest, a device makes ${attempts.toFixed(0)} attempts a minute`,
      );
    }
    for (let waitedMs = 0; needlessConnection(world); waitedMs += CHECK_EVERY_MS) {
      if (waitedMs >= SETTLING_MAX_MS) assertHolds('connections', needlessConnection(world));
      await this.#pass(CHECK_EVERY_MS);
    }
    assertHolds('connections', tooManyNeighbours(world));
    const before = { ...counts };
    this.#write();
    this.#write();
    await this.#settle('at rest');
    const [copies, deliveries] = [
      counts.copies - before.copies,
      counts.deliveries - before.deliveries,
    ];
    // A connection that opens meanwhile brings further copies, which matters among few.
    if (copies > COPIES_MAX * deliveries + 4) {
      assertHolds('duplicates', `at rest, ${deliveries} deliveries took ${copies} copies`);
    }
  }

  /** A device that comes back gets what it has missed from each of its neighbours. */
  #checkDuplicates(): void {
    const { counts, devices, files } = this.#world;
    if (counts.copies > neighboursMax(devices.size) * counts.deliveries + devices.size ** 2) {
      assertHolds('duplicates', `${counts.deliveries} deliveries took ${counts.copies} copies`);
    }
    const needed = files.reduce(
      (sum, { content, wantedBy }) => sum + content.length * (wantedBy ?? devices).size,
      0,
    );
    if (counts.blockBytes > BLOCK_COPIES_MAX * needed) {
      assertHolds('duplicates', `${needed} bytes of files took ${counts.blockBytes}`);
    }
  }
}
