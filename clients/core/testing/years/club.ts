// People who take every default, and stay in one pool for years. Each has a phone and a computer, and few are ever online together.

import type { Id } from '../../src/index.ts';
import { DAY_MS } from '../apart.ts';
import { FakeAuthenticator } from '../fake-passkeys.ts';
import { fileOf, type Steps, type TestClient, TestWorld } from '../test-client.ts';
import { randomBytes } from '../test-seed.ts';
import { MeteredDevice, noCost } from './metered-device.ts';

export interface Person {
  readonly name: string;
  readonly authenticator: FakeAuthenticator;
  phone: MeteredDevice;
  readonly computer: MeteredDevice;
  userId: Id;
}

/** Mail is kept for 30 days, so each visit still finds what was sent since the last one. */
const ROUND_MS = 28 * DAY_MS;
export const ROUNDS_PER_YEAR = 13;
const STAY_MS = 5_000;
/** Small, because each simulated device keeps all photos in memory. */
const PHOTO_BYTES = 2_000;
const PEOPLE_PER_PHOTO = 4;
/** Of the members, in each year. As many join as go. */
const SHARES = { leave: 0.05, removed: 0.05, newPhone: 0.25 };
export const FIRST_TEXT = 'Welcome to the club';
export const FIRST_PHOTO = 'first-day.jpg';

export class Club {
  readonly world = new TestWorld();
  /** The first one is the owner. */
  readonly people: Person[] = [];
  readonly firstPhoto = new Uint8Array(randomBytes(PHOTO_BYTES));
  poolId: Id = '';
  #joined = 0;
  #rounds = 0;
  #replaced = 0;

  static async found(size: number): Promise<Club> {
    const club = new Club();
    Object.assign(club.world.cluster.mailbox, { state: 'up', roundTripMs: 100 });
    await club.#join(club.world.adminFragment, async (client) => {
      const { rockpool } = client;
      club.poolId = (await client.succeeds(rockpool.createPool('Club'))).poolId;
      await client.succeeds(rockpool.setBackup(club.poolId, true));
      await client.sendText(FIRST_TEXT);
      await club.#sendPhoto(client, FIRST_PHOTO, club.firstPhoto);
    });
    await club.#invite(size - 1);
    return club;
  }

  get owner(): Person {
    return this.person(0);
  }

  person(at: number): Person {
    const person = this.people.at(at);
    if (person === undefined) throw new Error(`the club has no person ${at}`);
    return person;
  }

  newDevice({ authenticator }: Pick<Person, 'authenticator'>, kind: 'phone' | 'browser' = 'phone') {
    return Object.assign(new MeteredDevice(this.world, authenticator), { kind });
  }

  /** Opens the app, signs in if it asks, shows the pool, does the steps, and closes it a moment later. */
  async visit<T = undefined>(
    device: MeteredDevice,
    steps?: Steps<T>,
    arrival?: { readonly fragment: string; readonly name: string },
  ): Promise<T> {
    const { time, cluster } = this.world;
    device.cost = noCost();
    const stay = async (client: TestClient) => {
      await client.until('it has started', () => client.view.stage !== 'starting');
      if (arrival) await client.succeeds(client.rockpool.createAccount(arrival.name, true));
      else await client.signInIfAsked();
      if (this.poolId !== '') client.rockpool.setActivePool(this.poolId);
      await time.pass(STAY_MS);
      const result = await steps?.(client);
      if (steps) await time.pass(STAY_MS);
      return result as T;
    };
    return await device.whileOpen(stay, arrival?.fragment).finally(() => {
      for (const { requests } of [cluster.mailbox, cluster.mailbox.backup]) requests.length = 0;
    });
  }

  /** Four weeks, in which each person writes on their phone and reads on their computer. Two people meet online. */
  async spendRound(): Promise<void> {
    const { time } = this.world;
    const round = this.#rounds++;
    const endMs = time.nowMs() + ROUND_MS;
    for (const [at, { name, phone, computer }] of this.people.entries()) {
      await this.visit(phone, async (client) => {
        await client.sendText(`${name} in round ${round}`);
        if ((at + round) % PEOPLE_PER_PHOTO === 0)
          await this.#sendPhoto(client, `${name}-${round}.jpg`, randomBytes(PHOTO_BYTES));
      });
      await this.visit(computer);
    }
    const [one, other] = [round, round + 1].map((at) => this.person(at % this.people.length));
    if (one && other) await this.visit(one.phone, () => this.visit(other.phone));
    await this.#changePeople();
    await time.pass(endMs - time.nowMs());
  }

  /** Spreads the changes of a year over its rounds. */
  async #changePeople(): Promise<void> {
    const dueBy = (share: number, rounds: number) =>
      Math.floor((Math.ceil(share * this.people.length) * rounds) / ROUNDS_PER_YEAR);
    const [leaving = 0, removed = 0, newPhones = 0] = Object.values(SHARES).map(
      (share) => dueBy(share, this.#rounds) - dueBy(share, this.#rounds - 1),
    );
    for (let count = 0; count < newPhones; count++)
      await this.#replacePhone(this.person(this.#replaced++ % this.people.length));
    for (const [at, { phone, userId }] of this.people.splice(1, leaving + removed).entries())
      await this.visit(at < leaving ? phone : this.owner.phone, (client) =>
        client.succeeds(client.rockpool.endMembership(this.poolId, userId)),
      );
    if (leaving + removed > 0) await this.#invite(leaving + removed);
  }

  async #replacePhone(person: Person): Promise<void> {
    const old = await this.visit(person.phone, ({ view }) => view.me?.deviceId ?? '');
    person.phone = this.newDevice(person);
    await this.visit(person.phone, (client) => client.succeeds(client.rockpool.shutOutDevice(old)));
  }

  async #invite(count: number): Promise<void> {
    const fragment = await this.visit(this.owner.phone, (it) =>
      it.inviteFragment(this.poolId, count),
    );
    for (let at = 0; at < count; at++) await this.#join(fragment);
  }

  async #join(fragment: string, steps?: (client: TestClient) => Promise<void>): Promise<void> {
    const it = { name: `p${this.#joined++}`, authenticator: new FakeAuthenticator() };
    const [phone, computer] = [this.newDevice(it), this.newDevice(it, 'browser')];
    const arrive = async (client: TestClient) => {
      await steps?.(client);
      return client.view.me?.userId ?? '';
    };
    const userId = await this.visit(phone, arrive, { fragment, name: it.name });
    await this.visit(computer);
    this.people.push({ ...it, phone, computer, userId });
  }

  #sendPhoto(client: TestClient, name: string, content: Uint8Array): Promise<unknown> {
    const file = fileOf(name, content, 'image/jpeg');
    return client.succeeds(client.rockpool.offerFile(this.poolId, file));
  }
}
