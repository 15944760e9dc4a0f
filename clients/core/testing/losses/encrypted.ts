// Records all that devices encrypt, and works out what a thief could open of it. That is more than the servers' disks ever hold.

import { type Bytes, toHex, utf8 } from '@rockpool/protocol';
import { taggedMac } from '@rockpool/protocol/mailbox';
import type { KeyPair, Platform } from '../../src/base/ports.ts';
import { wrapOpener } from '../../src/identity/person/opener.ts';
import type { TestDevice, TestWorld } from '../test-client.ts';

/** What a thief has taken. */
export interface Loot {
  /** Bytes in which keys may lie, such as the rows of a store. */
  readonly bytes?: readonly Bytes[];
  /** The points whose private keys they can use. */
  readonly points?: readonly Bytes[];
  readonly passkeySecrets?: readonly Bytes[];
}

const latin = (bytes: Bytes) => Buffer.from(bytes).toString('latin1');

export class Encrypted {
  readonly #world: TestWorld;
  readonly #pairs: KeyPair[] = [];
  readonly #byPoint: { point: string; plain: Bytes }[] = [];
  /** By AES key. */
  readonly #byKey = new Map<string, string[]>();
  readonly #points = new Map<TestDevice, Bytes[]>();

  constructor(world: TestWorld) {
    this.#world = world;
  }

  watch(place: TestDevice): TestDevice {
    const [platformOf, points] = [place.platform.bind(place), [] as Bytes[]];
    this.#points.set(place, points);
    place.platform = (...args) => {
      const { crypto, keys, ...rest } = platformOf(...args);
      const create = async (name: string) => {
        const made = await keys.create(name);
        points.push(made.ecdh);
        return made;
      };
      return { ...rest, crypto: this.#watched(crypto), keys: { ...keys, create } };
    };
    return place;
  }

  #watched(crypto: Platform['crypto']): Platform['crypto'] {
    return {
      ...crypto,
      encrypt: (point, plain, info) => {
        this.#byPoint.push({ point: toHex(point), plain });
        return crypto.encrypt(point, plain, info);
      },
      createInviteKey: async () => {
        const pair = await crypto.createInviteKey();
        this.#pairs.push(pair);
        return pair;
      },
      withSubtle: (run) =>
        crypto.withSubtle?.((subtle) => run(this.#watchedAes(subtle as Subtle))) ??
        Promise.reject(new Error('no AES')),
    };
  }

  #watchedAes(subtle: Subtle): object {
    const watched: Subtle = {
      importKey: async (format, raw, ...rest) =>
        Object.assign(await subtle.importKey(format, raw, ...rest), {
          text: format === 'raw' ? latin(raw) : '',
        }),
      encrypt: (how, key, plain) => {
        const all = this.#byKey.get(key.text) ?? [];
        this.#byKey.set(key.text, all);
        all.push(latin(plain));
        return subtle.encrypt(how, key, plain);
      },
    };
    return new Proxy(subtle, {
      get: (target, name: keyof Subtle) => watched[name] ?? target[name].bind(target),
    });
  }

  lootOf(...places: readonly TestDevice[]): Loot {
    return {
      bytes: places.flatMap(({ store }) => [...store.rows.values()]),
      points: places.flatMap((place) => this.#points.get(place) ?? []),
    };
  }

  /** All that opens with the loot, or with what that opens, as one text. */
  openedWith({ bytes = [], points = [], passkeySecrets = [] }: Loot): string {
    const { mailbox } = this.#world.cluster;
    const puts = [...mailbox.requests, ...mailbox.backup.requests].filter(
      ({ name }) => name === 'put',
    );
    const disks = puts.map(({ body }) => latin(body)).join();
    // The name of a stream follows its CBOR key and length, and begins with the id of its key.
    const ids = new Set([...disks.matchAll(/dnameX.(.{16})/gs)].map(([, id = '']) => id));
    const isWrapped = (pair: KeyPair) =>
      passkeySecrets.some((secret) =>
        disks.includes(latin(wrapOpener(pair, { credential: secret, secret }).wrapped)),
      );
    const usable = new Set(
      [...points, ...this.#pairs.filter(isWrapped).map(({ pub }) => pub)].map(toHex),
    );
    const [taken, derived, tried] = [bytes.map(latin).join(), new Set<string>(), new Set<string>()];
    for (let opened = ''; ; ) {
      const known = taken + opened;
      const pairs = this.#pairs.filter(({ priv }) => known.includes(latin(priv)));
      for (const { pub } of pairs) usable.add(toHex(pub));
      const plains = this.#byPoint
        .filter(({ point }) => usable.has(point))
        .map(({ plain }) => plain);
      for (const secret of [...plains, ...pairs.map(({ priv }) => priv)]) {
        if (secret.length !== 32 || tried.has(latin(secret))) continue;
        tried.add(latin(secret));
        for (const id of ids)
          derived.add(
            latin(taggedMac('mailbox', secret, Buffer.from(id, 'latin1'), utf8('item\0'))),
          );
      }
      const items = [...this.#byKey].filter(([key]) => derived.has(key) || known.includes(key));
      const more = [...plains.map(latin), ...items.flatMap(([, all]) => all)].join();
      if (more.length === opened.length) return opened;
      opened = more;
    }
  }
}

interface Subtle {
  importKey(format: string, raw: Bytes, ...rest: unknown[]): Promise<{ text: string }>;
  encrypt(how: object, key: { text: string }, plain: Bytes): Promise<ArrayBuffer>;
}
