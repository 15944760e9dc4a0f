// Four people lock their phones right after sending, for about half a year, so sign-ins are extended or expire. A page
// is frozen or killed around any of its calls, or just as it shows a delivery status. Some messages are sent without a
// server, and some just after a recipient has replaced their push subscription. It checks:
// - A message that its sender has seen is there at the next start, and one that they have seen deleted is not.
// - Once its delivery status is not the clock, each member's page lists the message, or a push tells of it.
// - The same holds for any other stored message once its sender has come back, or Background Sync has run.
// - A member whose keys have not expired then gets the text or the whole file, with nobody else online.
//
// All members visit when one replaces their subscription, because a sender who stays away for 30 days after that may
// never learn of it (docs/known-faults.md). The composer and the service worker are not simulated: the journeys
// `sending` and `locked-phones` kill and stop the processes of real browsers.

import { BLOCK_BYTES, type Bytes, DEVICE_EXTENSION_MAX_MS, toHex } from '@rockpool/protocol';
import { decodePush } from '@rockpool/protocol/push';
import { deliveryStatus, type Entry, type PoolView } from '../../src/index.ts';
import { isTextOrFile } from '../../src/pool/relations/aggregate-entry.ts';
import { DAY_MS } from '../apart.ts';
import { createPoint } from '../mesh/cheap-crypto.ts';
import type { Dice } from '../mesh/dice.ts';
import { openAllPools } from '../open-all-pools.ts';
import { seededKeyPort } from '../seeded-crypto.ts';
import { fileOf, type TestDevice, TestWorld } from '../test-client.ts';
import { Page, type Stop } from './page.ts';

/** Salt, sizes and the sender's key come before the plain text of a push, which cheap cryptography leaves readable. */
const PUSH_HEADER_BYTES = 86;
const TAG_BYTES = 16;
/** A message is a text, or a file whose name ends with this. */
const FILE = '.bin';
/** A node holds a push for ten seconds, and the next one for ten more. */
const PUSHED_MS = 21_000;
/** Long enough to notice a dead connection, make a new one and hand everything over. */
const VISIT_MS = 30_000;
/** More than a message takes. */
const STEPS_MAX = 120;
/** People lock their phones this long after sending, at the latest. A hidden page then runs for half of that. */
const LOCKED_MS = 2_000;

interface Person {
  readonly name: string;
  readonly device: TestDevice;
  /** The key of their subscription. */
  key: Bytes;
  /** The messages that their running page has listed. */
  readonly shown: Set<string>;
  page: Page;
  onlineMs?: number;
}

export class Season {
  /** How often each thing has happened. */
  readonly counts: Record<string, number> = {};
  readonly #world = new TestWorld();
  readonly #dice: Dice;
  readonly #people: Person[] = [];
  /** Pushes are sometimes slower than the mailbox, and sometimes faster. */
  readonly #oneWayMs = () => this.#dice.pick([0, 20, 150]);
  #messages = 0;

  constructor(dice: Dice) {
    this.#dice = dice;
    this.#world.cluster.notify.keys = seededKeyPort(dice, new Map());
    this.#world.cluster.mailbox.state = 'up';
  }

  /** Rejects with what has not held. */
  async play(rounds: number): Promise<void> {
    await this.#found();
    for (let round = 0; round < rounds; round++) {
      this.#world.time.jump(this.#dice.pick([0, 0, 0, 1, 1, 3, 10, 45]) * DAY_MS);
      // Only such an absence ends a sign-in that was extended.
      if (round === Math.floor(rounds / 2)) this.#world.time.jump(DEVICE_EXTENSION_MAX_MS);
      await this.#round(this.#dice.pick(this.#people));
    }
  }

  async #found(): Promise<void> {
    let fragment = this.#world.adminFragment;
    for (const name of ['a', 'b', 'c', 'd']) {
      const device = Object.assign(this.#world.device(), {
        kind: 'phone' as const,
        poolsSleep: true,
      });
      const [key, page] = [createPoint(this.#dice), new Page(device, { fragment })];
      const person = { name, device, key, page, shown: new Set<string>() };
      this.#people.push(person);
      this.#watch(person);
      await this.#world.succeeds(page.client.rockpool.createAccount());
      const founder = (this.#people[0] ?? person).page.client;
      if (founder === page.client) {
        const { poolId } = await founder.succeeds(founder.rockpool.createPool('Club'));
        await founder.succeeds(founder.rockpool.setMailbox(poolId, true));
      }
      fragment = await founder.inviteFragment();
      await this.#open(person);
    }
    await this.#world.time.pass(VISIT_MS);
    for (const { page } of this.#people) page.stop('killed');
  }

  #watch({ page, shown }: Person): void {
    page.client.rockpool.subscribe(() => {
      if (page.state !== 'running') return;
      for (const entry of page.client.view.pools[0]?.entries ?? []) shown.add(nameOf(entry));
    });
  }

  /** Does what the web client does at a start. */
  async #open(person: Person, isOffline = false): Promise<void> {
    const { time, cluster } = this.#world;
    if (person.page.state === 'frozen') person.page.thaw();
    if (person.page.state === 'killed') {
      person.page = new Page(person.device, { oneWayMs: this.#oneWayMs });
      this.#watch(person);
    }
    const { client } = person.page;
    // Expired keys need a server, and so do those that a frozen page has not seen expire.
    const isRecent = time.nowMs() - (person.onlineMs ?? 0) < 20 * DAY_MS;
    if (isOffline && isRecent) cluster.keepOut(person.page);
    else person.onlineMs = time.nowMs();
    await time.pass(1_000);
    if (await client.signInIfAsked()) this.#count('signed in again');
    await time.until(`${person.name} has the pool`, () => client.view.pools.length > 0);
    const address = { endpoint: endpointOf(person), zone: 'UTC' };
    const keys = { key: person.key, auth: new Uint8Array(16) };
    await client.succeeds(client.rockpool.setPushSubscription({ ...address, ...keys }));
  }

  async #readPool({ page }: Person): Promise<void> {
    await this.#world.time.settled(openAllPools(page.client.engine));
  }

  async #round(sender: Person): Promise<void> {
    const [dice, { time, cluster }] = [this.#dice, this.#world];
    const others = this.#people.filter((it) => it !== sender);
    const how = () => dice.pick(['frozen', 'killed'] as const);
    if (dice.chance(0.12)) await this.#subscribeAnew(dice.pick(others), sender);
    const present = others.filter(() => dice.chance(0.3));
    for (const person of present) await this.#open(person);
    await this.#open(sender, dice.chance(0.15));
    await time.pass(dice.pick([0, 2_000]));
    for (const { page } of present) if (dice.chance(0.5)) page.setHidden(true);
    await time.pass(100);
    for (const { page } of present) if (dice.chance(0.6)) page.stop(how());
    const { page } = sender;
    if (dice.chance(0.15)) cluster.keepOut(page);
    const firstPush = cluster.notify.pushes.length;
    const texts = Array.from(
      { length: dice.between(1, 2) },
      () => `m${++this.#messages}${dice.chance(0.3) ? FILE : ''}`,
    );
    const sent = await this.#send(sender, texts, how());
    cluster.letThrough(page);
    await time.pass(PUSHED_MS);
    const isTold = (person: Person, text: string) =>
      person.shown.has(text) || this.#isPushed(person, texts.slice(texts.indexOf(text)), firstPush);
    const check = (due: readonly string[], when: string) => {
      for (const text of due) {
        const untold = others.find((person) => !isTold(person, text));
        if (untold) throw new Error(`${untold.name} was not told of ${text}, ${when}`);
      }
    };
    check(sent.marked, 'although its sender saw the mark');
    await this.#resume(sender);
    const stored = texts.filter((text) => entryOf(sender.page.client.pool, text));
    const lost = sent.shown.find((text) => !stored.includes(text));
    if (lost) throw new Error(`${sender.name} has shown ${lost} as sent, and lost it`);
    for (const { page } of this.#people) page.stop(how());
    await time.pass(PUSHED_MS);
    check(stored, 'although its sender has come back');
    if (dice.chance(0.5)) await this.#readAlone(dice.pick(others), stored);
    this.#count('marked', sent.marked.length);
    this.#count('resumed', stored.length - sent.marked.length);
    if (stored[0] !== undefined && dice.chance(0.3)) await this.#delete(sender, stored[0], how());
  }

  /** The browser has replaced its subscription, and the next sender can learn of that only from the mailbox. */
  async #subscribeAnew(person: Person, sender: Person): Promise<void> {
    const { time } = this.#world;
    for (const each of this.#people) await this.#open(each);
    await time.pass(5_000);
    sender.page.stop(this.#dice.pick(['frozen', 'killed']));
    person.key = createPoint(this.#dice);
    await this.#open(person);
    await time.pass(VISIT_MS);
    for (const { page } of this.#people) page.stop('killed');
    this.#count('subscribed anew');
  }

  /** The person comes back, or Background Sync runs an engine until that says that nothing is unsent. */
  async #resume(sender: Person): Promise<void> {
    const { time } = this.#world;
    if (sender.page.state === 'frozen' || this.#dice.chance(0.5)) {
      await this.#open(sender);
      await time.pass(VISIT_MS);
      return this.#readPool(sender);
    }
    const page = new Page(sender.device, { oneWayMs: this.#oneWayMs, onlySends: true });
    sender.page = page;
    await time.until(
      `${sender.name} has sent all`,
      () => page.client.rockpool.hasUnsent() === false,
    );
    await this.#readPool(sender);
    page.stop('killed');
    this.#count('sent in the background');
  }

  /** A person follows their notification while all others are away. Mail does not wait for keys that have expired. */
  async #readAlone(reader: Person, names: readonly string[]): Promise<void> {
    const { time } = this.#world;
    const { devices = [] } = reader.page.client.view.me ?? {};
    if (!devices.some(({ isThis, expiryMs }) => isThis && expiryMs > time.nowMs())) return;
    await this.#open(reader);
    await time.pass(VISIT_MS);
    await this.#readPool(reader);
    for (const name of names) {
      const entry = entryOf(reader.page.client.pool, name);
      if (entry === undefined || (entry.kind === 'file' && entry.transfer.state !== 'complete'))
        throw new Error(`${reader.name} was told of ${name}, and does not get it`);
      this.#count(`read a ${entry.kind}`);
    }
    reader.page.stop('killed');
  }

  async #delete(sender: Person, text: string, how: Stop): Promise<void> {
    const { time } = this.#world;
    await this.#open(sender);
    await this.#readPool(sender);
    const [{ page }, pool] = [sender, sender.page.client.pool];
    let wasShownAsDeleted = false;
    const unsubscribe = page.client.rockpool.subscribe(() => {
      wasShownAsDeleted ||= page.state === 'running' && !entryOf(sender.page.client.pool, text);
    });
    page.stopAfter(this.#dice.between(0, STEPS_MAX), how);
    void page.client.rockpool.retract(pool.id, entryOf(pool, text)?.id ?? '');
    await time.pass(2_000);
    page.stop(how);
    unsubscribe();
    await this.#open(sender);
    await this.#readPool(sender);
    if (wasShownAsDeleted && entryOf(sender.page.client.pool, text))
      throw new Error(`${sender.name} has shown ${text} as deleted, and shows it again`);
    sender.page.stop(how);
    this.#count('deleted', Number(wasShownAsDeleted));
  }

  /** The page stops at any step of the last text, or at the moment in which it shows that text's mark. */
  async #send({ page }: Person, texts: readonly string[], how: Stop) {
    const [dice, { time }] = [this.#dice, this.#world];
    const sent = { shown: [] as string[], marked: [] as string[] };
    const stopsAtMark = dice.chance(0.5);
    const unsubscribe = page.client.rockpool.subscribe(() => {
      const [pool] = page.client.view.pools;
      if (pool === undefined || page.state !== 'running') return;
      sent.shown = texts.filter((text) => entryOf(pool, text));
      sent.marked = texts.filter((text) => {
        const entry = entryOf(pool, text);
        const status = entry && deliveryStatus(entry, pool);
        // Clients show the clock for both.
        return status && status.state !== 'here' && !status.isUnpushed;
      });
      if (stopsAtMark && sent.marked.length === texts.length) page.stop(how);
    });
    const poolId = page.client.view.pools[0]?.id ?? '';
    for (const text of texts) {
      if (text === texts.at(-1) && !stopsAtMark) page.stopAfter(dice.between(0, STEPS_MAX), how);
      if (text.endsWith(FILE)) void page.client.rockpool.offerFile(poolId, fileNamed(text));
      else void page.client.rockpool.sendText(poolId, text);
      await time.pass(text === texts.at(-1) ? dice.pick([0, LOCKED_MS]) : LOCKED_MS);
    }
    page.setHidden(true);
    await time.pass(LOCKED_MS / 2);
    page.stop(how);
    unsubscribe();
    return sent;
  }

  /** A push tells of its text and the earlier ones. One to an expired device has no content. */
  #isPushed(person: Person, texts: readonly string[], firstPush: number): boolean {
    return this.#world.cluster.notify.pushes.slice(firstPush).some(({ endpoint, body }) => {
      const padded = body.subarray(PUSH_HEADER_BYTES, -TAG_BYTES);
      const plain = padded.subarray(0, padded.lastIndexOf(2));
      const isEmpty = Buffer.from(plain).toString() === '{}';
      const isAbout = isEmpty || texts.includes(decodePush(plain)?.message.text ?? '');
      return endpoint === endpointOf(person) && isAbout;
    });
  }

  #count(what: string, times = 1): void {
    this.counts[what] = (this.counts[what] ?? 0) + times;
  }
}

function endpointOf({ name, key }: Person): string {
  return `https://push.example/${name}/${toHex(key)}`;
}

function fileNamed(name: string) {
  return fileOf(name, new Uint8Array(Buffer.alloc(BLOCK_BYTES + 1, name)));
}

function nameOf(entry: Entry): string {
  return entry.kind === 'text' ? entry.text : entry.kind === 'file' ? entry.name : '';
}

function entryOf({ entries }: PoolView, name: string) {
  return entries.filter(isTextOrFile).find((it) => nameOf(it) === name);
}
