// People who lock their phones right after sending. docs/internals/testing.md says what must hold.

import type { Bytes } from '@rockpool/protocol';
import { decodePush } from '@rockpool/protocol/push';
import { type ActionResult, deliveryMark, type PoolView } from '../../src/index.ts';
import { createPoint } from '../mesh/cheap-crypto.ts';
import type { Dice } from '../mesh/dice.ts';
import { seededKeyPort } from '../seeded-crypto.ts';
import { type TestDevice, TestWorld } from '../test-client.ts';
import { Page, type Stop } from './page.ts';

const DAY_MS = 24 * 3_600_000;
/** Salt, sizes and the sender's key come before the plain text of a push, which cheap cryptography leaves readable. */
const PUSH_HEADER_BYTES = 86;
const TAG_BYTES = 16;
/** A node holds a push for ten seconds, and the next one for ten more. */
const PUSHED_MS = 21_000;
/** Long enough to notice a dead connection, make a new one and hand everything over. */
const VISIT_MS = 30_000;
/** More than a message takes. */
const STEPS_MAX = 120;

interface Person {
  readonly name: string;
  readonly device: TestDevice;
  readonly key: Bytes;
  /** The texts that their running page has listed. */
  readonly shown: Set<string>;
  page: Page;
}

export class Season {
  /** How often each thing has happened. */
  readonly counts: Record<string, number> = {};
  readonly #world = new TestWorld();
  readonly #dice: Dice;
  readonly #people: Person[] = [];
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
      await this.#round(this.#dice.pick(this.#people));
    }
  }

  async #found(): Promise<void> {
    let fragment = this.#world.adminFragment;
    for (const name of ['a', 'b', 'c', 'd']) {
      const device = Object.assign(this.#world.device(), { kind: 'phone' as const });
      const [key, page] = [createPoint(this.#dice), new Page(device, fragment)];
      const person = { name, device, key, page, shown: new Set<string>() };
      this.#people.push(person);
      this.#watch(person);
      await this.#succeed(page.rockpool.createAccount());
      const founder = this.#people[0] ?? person;
      const { rockpool } = founder.page;
      if (person === founder) {
        const { poolId } = await this.#succeed(rockpool.createPool('Club'));
        await this.#succeed(rockpool.setMailbox(poolId, true));
      }
      const { link } = await this.#succeed(rockpool.invite(poolOf(founder).id));
      fragment = link.slice(link.indexOf('#') + 1);
      await this.#open(person);
    }
    await this.#world.time.pass(VISIT_MS);
    for (const { page } of this.#people) page.stop('killed');
  }

  #watch({ page, shown }: Person): void {
    page.rockpool.subscribe(() => {
      if (page.state !== 'running') return;
      const { pools } = page.rockpool.view();
      for (const entry of pools[0]?.entries ?? []) if (entry.kind === 'text') shown.add(entry.text);
    });
  }

  /** Does what the web client does at a start. */
  async #open(person: Person): Promise<void> {
    const { time } = this.#world;
    if (person.page.state === 'frozen') person.page.thaw();
    if (person.page.state === 'killed') {
      person.page = new Page(person.device);
      this.#watch(person);
    }
    const { rockpool } = person.page;
    await time.pass(1_000);
    if (rockpool.view().stage === 'signedOut') {
      this.#count('signed in again');
      await this.#succeed(rockpool.signIn());
    }
    await time.until(`${person.name} has the pool`, () => rockpool.view().pools.length > 0);
    const address = { endpoint: `https://push.example/${person.name}`, zone: 'UTC' };
    const keys = { key: person.key, auth: new Uint8Array(16), keepsRecords: true as const };
    await this.#succeed(rockpool.setPushSubscription({ ...address, ...keys }));
  }

  async #round(sender: Person): Promise<void> {
    const [dice, { time, cluster }] = [this.#dice, this.#world];
    const others = this.#people.filter((it) => it !== sender);
    const how = () => dice.pick(['frozen', 'killed'] as const);
    const present = others.filter(() => dice.chance(0.3));
    for (const person of [...present, sender]) await this.#open(person);
    await time.pass(dice.pick([0, 2_000]));
    for (const { page } of present) if (dice.chance(0.6)) page.stop(how());
    const { page } = sender;
    const isOffline = dice.chance(0.15);
    if (isOffline) cluster.keepOut(page);
    const firstPush = cluster.notify.pushes.length;
    const texts = Array.from({ length: dice.between(1, 2) }, () => `m${++this.#messages}`);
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
    await this.#open(sender);
    await time.pass(VISIT_MS);
    const stored = texts.filter((text) => entryOf(poolOf(sender), text));
    const lost = sent.shown.find((text) => !stored.includes(text));
    if (lost) throw new Error(`${sender.name} has shown ${lost} as sent, and lost it`);
    for (const { page } of this.#people) page.stop(how());
    await time.pass(PUSHED_MS);
    check(stored, 'although its sender has come back');
    this.#count('marked', sent.marked.length);
    this.#count('resumed', stored.length - sent.marked.length);
    if (stored[0] !== undefined && dice.chance(0.3)) await this.#delete(sender, stored[0], how());
  }

  async #delete(sender: Person, text: string, how: Stop): Promise<void> {
    const { time } = this.#world;
    await this.#open(sender);
    const [{ page }, pool] = [sender, poolOf(sender)];
    let wasShownAsDeleted = false;
    const unsubscribe = page.rockpool.subscribe(() => {
      wasShownAsDeleted ||= page.state === 'running' && !entryOf(poolOf(sender), text);
    });
    page.stopAfter(this.#dice.between(0, STEPS_MAX), how);
    void page.rockpool.retract(pool.id, entryOf(pool, text)?.id ?? '');
    await time.pass(2_000);
    page.stop(how);
    unsubscribe();
    await this.#open(sender);
    if (wasShownAsDeleted && entryOf(poolOf(sender), text))
      throw new Error(`${sender.name} has shown ${text} as deleted, and shows it again`);
    sender.page.stop(how);
    this.#count('deleted', Number(wasShownAsDeleted));
  }

  /** The page stops at any step of the last text, or at the moment in which it shows that text's mark. */
  async #send({ page }: Person, texts: readonly string[], how: Stop) {
    const [dice, { time }] = [this.#dice, this.#world];
    const sent = { shown: [] as string[], marked: [] as string[] };
    const stopsAtMark = dice.chance(0.5);
    const unsubscribe = page.rockpool.subscribe(() => {
      const [pool] = page.rockpool.view().pools;
      if (pool === undefined || page.state !== 'running') return;
      sent.shown = texts.filter((text) => entryOf(pool, text));
      sent.marked = texts.filter((text) => {
        const entry = entryOf(pool, text);
        return entry && (deliveryMark(entry, pool)?.state ?? 'here') !== 'here';
      });
      if (stopsAtMark && sent.marked.length === texts.length) page.stop(how);
    });
    const poolId = page.rockpool.view().pools[0]?.id ?? '';
    for (const text of texts) {
      if (text === texts.at(-1) && !stopsAtMark) page.stopAfter(dice.between(0, STEPS_MAX), how);
      void page.rockpool.sendText(poolId, text);
      await time.pass(2_000);
    }
    page.stop(how);
    unsubscribe();
    return sent;
  }

  /** A push tells of its text and the earlier ones. One to an expired device has no content. */
  #isPushed({ name }: Person, texts: readonly string[], firstPush: number): boolean {
    return this.#world.cluster.notify.pushes.slice(firstPush).some(({ endpoint, body }) => {
      const padded = body.subarray(PUSH_HEADER_BYTES, -TAG_BYTES);
      const plain = padded.subarray(0, padded.lastIndexOf(2));
      const isEmpty = Buffer.from(plain).toString() === '{}';
      const isAbout = isEmpty || texts.includes(decodePush(plain)?.message.text ?? '');
      return endpoint.endsWith(`/${name}`) && isAbout;
    });
  }

  async #succeed<T>(action: Promise<ActionResult<T>>): Promise<T> {
    const result = await this.#world.time.settled(action);
    if (!result.ok) throw new Error(`an action has failed with ${result.error.code}`);
    return result.value;
  }

  #count(what: string, times = 1): void {
    this.counts[what] = (this.counts[what] ?? 0) + times;
  }
}

function poolOf({ name, page }: Person): PoolView {
  const [pool] = page.rockpool.view().pools;
  if (pool === undefined) throw new Error(`${name} shows no pool`);
  return pool;
}

function entryOf({ entries }: PoolView, text: string) {
  return entries.filter((it) => it.kind === 'text').find((it) => it.text === text);
}
