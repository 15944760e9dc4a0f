// A month of one person's 2 to 6 devices and a pool, with real engines over fakes. Twice a day some devices are online,
// come and go, write and read; then they stay until they are in step. The seed decides who does what and when. Keys and
// ids are random, so a failure may need several runs of its seed.

import { TURN_MS, TURNS_PER_ROUND } from '../../src/limits.ts';
import type { MemoryStore } from '../memory-store.ts';
import { furtherDevice, reopen, stopAll } from '../own-devices.ts';
import { seeded } from '../seeded.ts';
import { type TestClient, type TestDevice, TestWorld } from '../test-client.ts';
import { Expected } from './expected.ts';

const HOUR_MS = 3_600_000;
const STEPS_PER_MEETING = 8;
/** A phone may have just missed the turn of the pool. */
const IN_STEP_MS = TURN_MS * (TURNS_PER_ROUND + 1);
const KINDS = ['phone', 'phone', 'browser', 'desktop', 'anchor'] as const;

export interface MonthOptions {
  readonly seed: number;
  readonly people: number;
  readonly days: number;
}

/** Throws if a check fails. Returns how often each thing has happened. */
export async function simulateMonth(options: MonthOptions): Promise<Record<string, number>> {
  const month = new Month(options);
  try {
    await month.run();
  } finally {
    await month.stopAll();
  }
  return month.counts;
}

class Month {
  readonly counts: Record<string, number> = {};
  readonly #options: MonthOptions;
  readonly #random: () => number;
  readonly #world = new TestWorld();
  readonly #expected = new Expected();
  readonly #first = this.#world.device();
  readonly #own: TestDevice[] = [this.#first];
  readonly #others: TestDevice[] = [];
  readonly #online = new Map<TestDevice, TestClient>();
  /** Devices of which a copy was ever made. */
  readonly #copied = new Set<TestDevice>();
  readonly #copies = new Map<TestDevice, MemoryStore>();

  constructor(options: MonthOptions) {
    this.#options = options;
    this.#random = seeded(options.seed);
  }

  async run(): Promise<void> {
    const { days } = this.#options;
    const ownCount = 2 + this.#below(5);
    await this.#createPool();
    for (let meeting = 0; meeting < 2 * days; meeting++) {
      const isDue = this.#own.length <= (2 * meeting * ownCount) / (2 * days) + 1;
      if (isDue && this.#own.length < ownCount) await this.#addOwnDevice();
      await this.#meet();
      this.#world.time.jump(12 * HOUR_MS);
      if (this.#random() < 0.15) await this.#writeOffline();
    }
    await this.#meetEverybody();
  }

  async #createPool(): Promise<void> {
    const founder = this.#first.open(this.#world.adminFragment);
    await founder.succeeds(founder.rockpool.createAccount());
    await founder.succeeds(founder.rockpool.createPool('Club'));
    const { link } = await founder.succeeds(
      founder.rockpool.invite(founder.pool.id, this.#options.people - 1),
    );
    await founder.stop();
    while (this.#others.length < this.#options.people - 1) {
      const place = this.#world.device();
      const client = place.open(link.slice(link.indexOf('#') + 1));
      await client.succeeds(client.rockpool.createAccount());
      await client.stop();
      this.#others.push(place);
    }
  }

  async #addOwnDevice(): Promise<void> {
    const { place, client } = await furtherDevice(this.#first, this.#pick(KINDS));
    await client.until('the new device has the pool', () => client.view.pools.length === 1);
    this.#own.push(place);
    this.#online.set(place, client);
    this.#count('newDevices');
  }

  async #meet(): Promise<void> {
    for (const group of [this.#own, this.#own, this.#others, this.#others]) {
      await this.#come(this.#pick(group));
    }
    for (let step = 0; step < STEPS_PER_MEETING; step++) {
      await this.#step();
      await this.#world.time.pass(this.#below(2_000));
    }
    this.#world.cluster.startAll();
    await this.#world.time.pass(IN_STEP_MS);
    const own = [...this.#online].filter(([place]) => this.#own.includes(place));
    this.#expected.checkInStep(
      [...this.#online.values()],
      own.map(([, client]) => client),
    );
    await this.stopAll();
    // Only what another device has can come back.
    if (own.length >= 2 && this.#random() < 0.3) this.#copyOrSetBack(this.#pick(own)[0]);
  }

  async #step(): Promise<void> {
    const dice = this.#random();
    if (this.#online.size < 2 || dice < 0.1) {
      return this.#come(this.#pick(this.#random() < 0.5 ? this.#own : this.#others));
    }
    const [place, client] = this.#pick([...this.#online]);
    const isOwn = this.#own.includes(place);
    if (dice < 0.2) await this.#go(place, client);
    else if (dice < 0.25) this.#world.peers.closeAll();
    else if (dice < 0.3) this.#world.cluster.stop(this.#pick(['1', '2']));
    else if (dice < 0.55 || !isOwn) await this.#say(place, client);
    else if (dice < 0.65) await this.#note(place, client);
    else if (dice < 0.8) await this.#draft(client);
    else this.#read(client);
  }

  async #come(place: TestDevice): Promise<void> {
    if (this.#online.has(place)) return;
    const client = await reopen(place);
    this.#online.set(place, client);
    await client.until('it has read its store', () => client.pool.isReading !== true);
    this.#expected.checkProgress(place, client);
    this.#count('starts');
  }

  async #go(place: TestDevice, client: TestClient): Promise<void> {
    this.#expected.checkProgress(place, client);
    this.#online.delete(place);
    await (this.#random() < 0.5 ? client.losePower() : client.stop());
  }

  async stopAll(): Promise<void> {
    const online = [...this.#online];
    this.#online.clear();
    await stopAll(...online.map(([, client]) => client));
    for (const [place, client] of online) this.#expected.checkProgress(place, client);
  }

  async #say(place: TestDevice, client: TestClient): Promise<void> {
    const text = this.#newText('messages', place);
    await client.sendText(text);
    this.#expected.messages.add(text);
    if (!this.#own.includes(place)) this.#expected.unread.add(text);
  }

  async #note(place: TestDevice, client: TestClient): Promise<void> {
    const text = this.#newText('notes', place);
    await client.succeeds(client.rockpool.sendText(client.ownPool.id, text));
    this.#expected.notes.add(text);
  }

  #newText(kind: string, author: TestDevice): string {
    const text = `${kind} ${this.#count(kind)}`;
    if (this.#copied.has(author)) this.#expected.mayFork(text);
    return text;
  }

  async #draft(client: TestClient): Promise<void> {
    const text = `draft ${this.#count('drafts')}`;
    await client.succeeds(client.rockpool.shareDraft(client.pool.id, text));
    this.#expected.draft = text;
  }

  #read({ rockpool, engine, pool }: TestClient): void {
    rockpool.setActivePool(pool.id);
    rockpool.setActivePool(undefined);
    engine.publishNow();
    for (const entry of rockpool.view().pools[0]?.entries ?? []) {
      if (entry.kind === 'text') this.#expected.unread.delete(entry.text);
    }
    this.#count('readings');
  }

  /** With a clock that is a week off, and right again at the next start. */
  async #writeOffline(): Promise<void> {
    const place = this.#pick(this.#own);
    this.#world.cluster.stopAll();
    place.clockAheadMs = this.#pick([-1, 1]) * 7 * 24 * HOUR_MS;
    const client = await reopen(place);
    await this.#say(place, client);
    await this.#note(place, client);
    await client.stop();
    place.clockAheadMs = 0;
    this.#world.cluster.startAll();
    this.#count('wrongClocks');
  }

  #copyOrSetBack(place: TestDevice): void {
    const copy = this.#copies.get(place);
    if (copy === undefined) {
      this.#copied.add(place);
      this.#copies.set(place, place.store.copy());
      return;
    }
    place.store = copy;
    this.#copies.delete(place);
    this.#expected.forget(place);
    this.#count('oldCopies');
  }

  /** The first device stays online, and all others visit twice: to bring, and to fetch. */
  async #meetEverybody(): Promise<void> {
    for (const isComplete of [false, true]) {
      for (const place of this.#own) await this.#come(place);
      await this.#world.time.pass(IN_STEP_MS);
      for (const place of this.#own.slice(1)) await this.#go(place, this.#clientOf(place));
      for (const place of this.#others) {
        await this.#come(place);
        await this.#world.time.pass(TURN_MS);
        if (isComplete) this.#expected.checkComplete(this.#clientOf(place), false);
        await this.#go(place, this.#clientOf(place));
      }
    }
    for (const place of this.#own) await this.#come(place);
    await this.#world.time.pass(IN_STEP_MS);
    for (const place of this.#own) this.#expected.checkComplete(this.#clientOf(place), true);
  }

  #clientOf(place: TestDevice): TestClient {
    const client = this.#online.get(place);
    if (client === undefined) throw new Error('this device is not online');
    return client;
  }

  #count(name: string): number {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
    return this.counts[name];
  }

  #below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#below(items.length)] as T;
  }
}
