// A seeded simulation in which four people share a pool with a backup, and no two devices are ever online together.
// Months pass between their texts, whispers, files, notes and drafts. People lose all their devices, passkeys and paper
// keys are replaced, and a member is removed. Two people join with only a paper key. It checks, without exceptions:
// - After all devices of the pool are lost, each empty device shows all names and everything that its person could
//   read.
// - After nobody has come for a year, all are still signed in.
// - A spare passkey, which may lack PRF or have its second prompt cancelled, restores exactly if the old device has
//   said so.
// - Each removal makes a thief, who has what was removed and every ciphertext that any device has made. The thief
//   decrypts no later text, and cannot extend the keys of a lost device after the removal.
//
// The servers are honest and never fail, and all devices run this version.

import assert from 'node:assert/strict';
import { readPaperText, toHex } from '@rockpool/protocol';
import { paperKeyOf } from '../../src/identity/paper-signer.ts';
import { DAY_MS } from '../apart.ts';
import { userOf } from '../conversation.ts';
import { Dice } from '../mesh/dice.ts';
import { textsOf } from '../own-devices.ts';
import { fileOf, type Steps, type TestClient, type TestDevice } from '../test-client.ts';
import { addPaperKey, addSpare, Club, extendAll, replacePasskey } from './club.ts';
import type { Loot } from './encrypted.ts';

interface Person {
  readonly name: string;
  /** The one in use comes last. */
  readonly devices: TestDevice[];
  userId: string;
  paperKey?: string | undefined;
  draft?: string;
  readonly texts: string[];
  readonly notes: string[];
}

const inUse = ({ devices }: Person) => devices.at(-1) as TestDevice;
const hasOnlyPaper = (person: Person) => inUse(person).authenticator.passkeys.length === 0;
/** The paper key, if it must sign because the person has no passkey. */
const signingPaper = (person: Person) => (hasOnlyPaper(person) ? person.paperKey : undefined);

export class Losses {
  /** The steps so far, for the report of a failure. */
  readonly story: string[] = [];
  readonly #club = new Club();
  readonly #dice: Dice;
  readonly #written: string[] = [];
  readonly #files: string[] = [];
  /** `from` is the number of texts that were written before the removal. */
  readonly #thieves: { what: string; loot: Loot; from: number }[] = [];
  #people: Person[] = ['Ada', 'Ben', 'Cam', 'Dan'].map((name) => ({
    name,
    devices: [this.#club.device()],
    userId: '',
    texts: [],
    notes: [],
  }));

  constructor(seed: number) {
    this.#dice = new Dice(seed);
  }

  /** Throws at the first violation. Resolves with the number of thieves who open something from before their removal. */
  async run(steps: number): Promise<number> {
    // Two people can make no passkey at first. With some seeds the owner is one of them.
    for (const person of this.#people.slice(this.#pick([0, 1])).filter((_, at) => at % 2 === 0))
      inUse(person).authenticator.failure = 'unavailable';
    await this.#club.found(Object.fromEntries(this.#people.map((it) => [it.name, inUse(it)])), {
      hasBackup: true,
    });
    for (const person of this.#people) {
      person.userId = await this.#visit(person, userOf);
      person.paperKey = this.#club.firstPapers.get(person.name);
    }
    await this.#upgrade();
    for (let step = 0; step < steps; step++) {
      const person = this.#pick(this.#people);
      const [name, act] = this.#pick(Object.entries(step % 2 === 0 ? this.#writing : this.#losing));
      this.story.push(`${person.name} ${name}`);
      await act(person);
    }
    await this.#restForAYear();
    this.story.push('all devices are lost');
    this.#club.world.time.jump(this.#pick([120, 800]) * DAY_MS);
    for (const person of this.#people) await this.#losing.devices(person);
    return this.#thieves.filter(({ what, loot, from }) => {
      const opened = this.#club.encrypted.openedWith(loot);
      assert.deepEqual(
        this.#written.slice(from).filter((it) => opened.includes(it)),
        [],
        `${what} opens later texts`,
      );
      return this.#written.some((it) => opened.includes(it));
    }).length;
  }

  /** Every account holds a renewal before the servers accept extensions. */
  async #upgrade(): Promise<void> {
    const { cluster, time } = this.#club.world;
    cluster.accountsClusterVersion = 3;
    time.jump(61 * DAY_MS);
    for (const person of this.#people) {
      await this.#visit(person, (it) =>
        it.until('it has new keys', () => it.view.me?.devices[0]?.formerIds?.length === 1),
      );
    }
    cluster.accountsClusterVersion = 4;
  }

  /** Some sign in anew at their first visit, so only the second one makes sure that all have been there on two days. */
  async #restForAYear(): Promise<void> {
    this.story.push('a year of silence');
    const ids = [];
    for (const days of [0, 1, 365]) {
      this.#club.world.time.jump(days * DAY_MS);
      const seen = [];
      for (const person of this.#people) {
        const write = async (client: TestClient) => {
          if (days > 1) await client.sendText(this.#next(...this.#people.map((it) => it.texts)));
          return client.view.me?.deviceId;
        };
        seen.push(await this.#visit(person, write));
      }
      ids.push(seen);
    }
    assert.deepEqual(ids[2], ids[1], 'somebody had to sign in again');
  }

  readonly #writing = {
    text: (person: Person) =>
      this.#visit(person, (client) =>
        client.sendText(this.#next(...this.#people.map((it) => it.texts))),
      ),
    whisper: (person: Person) => {
      const to = this.#pick(this.#people.filter((it) => it !== person));
      const text = this.#next(person.texts, to.texts);
      return this.#visit(person, (it) =>
        it.succeeds(it.rockpool.sendText(it.pool.id, text, { whisperTo: to.userId })),
      );
    },
    file: (person: Person) => {
      const name = this.#next(this.#files);
      return this.#visit(person, (it) =>
        it.succeeds(it.rockpool.offerFile(it.pool.id, fileOf(name, Buffer.from(name)))),
      );
    },
    note: (person: Person) =>
      this.#visit(person, (it) =>
        it.succeeds(it.rockpool.sendText(it.ownPool.id, this.#next(person.notes))),
      ),
    draft: (person: Person) => {
      const draft = this.#next();
      person.draft = draft;
      return this.#visit(person, (it) => it.succeeds(it.rockpool.shareDraft(it.pool.id, draft)));
    },
  };

  readonly #losing = {
    days: async () => this.#club.world.time.jump(this.#pick([3, 40, 120, 365]) * DAY_MS),
    devices: async (person: Person) => {
      const [lost, paper] = [[...person.devices], signingPaper(person)];
      const { authenticator } = inUse(person);
      // The thief makes all keys last as long as they can, also the former ones that the person's list hides.
      const extended = await extendAll(lost);
      if (extended > 0) this.story.push('(the thief extends)');
      person.devices.push(this.#club.device(authenticator));
      const restore = async (client: TestClient) => {
        await this.#checkRestored(person, client);
        const [first, ...others] = (client.view.me?.devices ?? [])
          .concat(client.view.me?.expiredDevices ?? [])
          .filter((it) => !it.isThis)
          .map((it) => it.deviceId);
        const remove = () => client.rockpool.shutOutDevice(first ?? '', undefined, others, paper);
        if (paper === undefined && this.#pick([false, true])) {
          this.story.push('(cancelled removal)');
          authenticator.failure = 'cancelled';
          assert.equal(await client.failureOf(remove()), 'PASSKEY_CANCELLED');
          authenticator.failure = undefined;
        }
        await client.succeeds(remove());
      };
      if (paper !== undefined) this.story.push('(only paper)');
      await this.#club.visit(
        inUse(person),
        restore,
        paper ?? this.#pick([person.paperKey, undefined]),
      );
      this.#club.world.time.jump(60_000);
      assert.equal(await extendAll(lost), 0, 'removed keys are extended');
      this.#addThief(`a device of ${person.name}`, this.#club.encrypted.lootOf(...lost));
    },
    passkey: async (person: Person) => {
      if (hasOnlyPaper(person)) return this.#addFirstPasskey(person);
      const passkeySecrets = await this.#visit(person, (it) =>
        replacePasskey(it, inUse(person).authenticator),
      );
      this.#addThief(`a passkey of ${person.name}`, { passkeySecrets });
    },
    paperKey: async (person: Person) => {
      const old = readPaperText(person.paperKey ?? '');
      person.paperKey = await this.#visit(person, (it) => addPaperKey(it, signingPaper(person)));
      if (!old.ok) return;
      const { point } = paperKeyOf(inUse(person).platform().crypto, old.value);
      this.#addThief(`a paper key of ${person.name}`, { points: [point] });
    },
    spare: (person: Person) => this.#comeBackBySpare(person),
    membership: async (person: Person) => {
      const [owner] = this.#people;
      if (owner === undefined || owner === person || this.#people.length < 4) return;
      await this.#visit(owner, (it) =>
        it.succeeds(it.rockpool.endMembership(it.pool.id, person.userId)),
      );
      this.#people = this.#people.filter((it) => it !== person);
      const { secrets: passkeySecrets } = inUse(person).authenticator;
      this.#addThief(person.name, {
        ...this.#club.encrypted.lootOf(...person.devices),
        passkeySecrets,
      });
    },
  };

  #addFirstPasskey(person: Person): Promise<void> {
    return this.#visit(person, async (client) => {
      const { rockpool } = client;
      this.story.push('(the first)');
      inUse(person).authenticator.failure = undefined;
      const passkey = await client.succeeds(rockpool.createPasskey());
      await client.succeeds(rockpool.addPasskey(passkey, person.paperKey));
    });
  }

  async #checkRestored({ name, texts, notes, draft }: Person, client: TestClient): Promise<void> {
    for (const { id } of client.files)
      await client.succeeds(client.rockpool.fetchFile(client.pool.id, id));
    await client.world.time.pass(3_000);
    const { pool, ownPool, view, files } = client;
    assert.deepEqual(
      {
        name: view.me?.name,
        pool: pool.name,
        members: pool.members.map((it) => it.name).sort(),
        texts: client.texts,
        notes: textsOf(ownPool),
        draft: pool.draft,
        files: files
          .filter(({ transfer }) => transfer.state === 'complete')
          .map((it) => it.name)
          .sort(),
      },
      {
        name,
        pool: 'Harbour',
        members: this.#people.map((it) => it.name),
        texts,
        notes,
        draft,
        files: this.#files.toSorted(),
      },
    );
  }

  /** The old device says whether a new passkey restores, and an empty one shows that this is true. Then that passkey is stolen. */
  async #comeBackBySpare(person: Person): Promise<void> {
    if (hasOnlyPaper(person)) await this.#addFirstPasskey(person);
    const { authenticator } = inUse(person);
    const promptFailure = this.#pick([undefined, 'cancelled', 'noSecret'] as const);
    this.story.push(`(${promptFailure ?? 'no trouble'})`);
    const known = new Set(authenticator.secrets.map(toHex));
    const [spare, isSaidToRestore] = await this.#visit(person, async (client) => {
      const id = await addSpare(client, authenticator, promptFailure);
      await client.world.time.pass(3_000);
      const { state, withoutOpener = [] } = client.view.me?.restore ?? {};
      return [id, state === 'saved' && !withoutOpener.includes(id)] as const;
    });
    assert.equal(isSaidToRestore, promptFailure === undefined);
    if (promptFailure === 'noSecret') authenticator.givesSecrets = 'never';
    person.devices.push(this.#club.device(authenticator));
    await this.#visit(person, async (client) => {
      const { rockpool } = client;
      authenticator.givesSecrets = 'always';
      assert.equal(client.view.me?.restore?.isLocked === true, !isSaidToRestore);
      if (!isSaidToRestore) await client.succeeds(rockpool.setRestorable(true));
      await client.world.time.pass(3_000);
      await this.#checkRestored(person, client);
      await client.succeeds(rockpool.removePasskey(spare));
    });
    authenticator.passkeys.pop();
    const passkeySecrets = authenticator.secrets.filter((it) => !known.has(toHex(it)));
    this.#addThief(`a spare passkey of ${person.name}`, { passkeySecrets });
  }

  #visit<T>(person: Person, steps: Steps<T>): Promise<T> {
    return this.#club.visit(inUse(person), steps, signingPaper(person));
  }

  #addThief(what: string, loot: Loot): void {
    this.#thieves.push({ what, loot, from: this.#written.length });
  }

  /** A new text, which is also added to these lists. */
  #next(...lists: string[][]): string {
    const text = `secret-${this.#written.length}-end`;
    for (const list of [this.#written, ...lists]) list.push(text);
    return text;
  }

  #pick<T>(all: readonly T[]): T {
    return all[this.#dice.between(0, all.length - 1)] as T;
  }
}
