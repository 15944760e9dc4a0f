// [STBY-5] A standby's copy of the backups. It removes an object only if its erasure is on record. What the active mailbox merely
// lacks is given to it: it may have lost its disk, or have taken over with an unfinished copy.

import { crc32 } from 'node:zlib';
import { decodeCbor } from '@rockpool/protocol';
import type { Journal } from '../backup/journal.ts';
import { OBJECT_BYTES_MAX, parseName, ROOT } from '../backup/names.ts';
import { deletedShape } from '../backup/pool-backup.ts';
import type { StoreOptions } from '../store.ts';
import type { Clock } from './clock.ts';
import type { Link } from './link.ts';
import type { Replica } from './replica.ts';

const TIMEOUT_MS = 120_000;
const FETCHED_AT_ONCE = 8;
const SET_ASIDE = 'set-aside/';

interface Parts {
  readonly link: Link;
  readonly replica: Replica;
  readonly objects: Journal;
  readonly clock: Clock;
  readonly log: StoreOptions['log'];
  isOutdated(): boolean;
  isFull(): void;
}

export class BackupCopy {
  readonly #parts: Parts;
  /** The pools whose objects this standby has changed at the active mailbox, which must then read their index anew. */
  readonly #given = new Set<string>();
  #isFull = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** `listed`: the pools of the active mailbox. `progress` is awaited after each step, with the objects that it has settled. */
  async compare(
    listed: Uint8Array,
    progress: (count: number) => Promise<void>,
    isErasedHere = (_name: string) => false,
  ): Promise<void> {
    const { objects, link } = this.#parts;
    this.#isFull = false;
    const pools = new Set([...jsonOf<string[]>(listed), ...(await objects.folders(ROOT))]);
    for (const pool of pools.values().filter((it) => /^[\da-f]{64}$/.test(it))) {
      const theirs = new Set(jsonOf<string[]>(await this.#ask(`pools/${pool}`)));
      const ours = new Set(await Array.fromAsync(objects.list(`${ROOT}${pool}/`)));
      const { erased = [], missing = [] } = Object.groupBy(theirs.difference(ours), (name) =>
        isErasedHere(name) ? 'erased' : 'missing',
      );
      if (erased.length > 0) this.#given.add(pool);
      for (const name of erased) await link.ask(`erased/${name}`, TIMEOUT_MS, Uint8Array.of(0));
      await this.#settle(pool, [...ours.difference(theirs)]);
      await progress(theirs.size - missing.length);
      for (let at = 0; at < missing.length && !this.#isFull; at += FETCHED_AT_ONCE) {
        const names = missing.slice(at, at + FETCHED_AT_ONCE);
        await this.store(await Promise.all(names.map((name) => this.#fetch(name))));
        await progress(names.length);
      }
    }
  }

  /** Follows the journal of a mailbox of 0.4.0, until that has restarted or moved on too far. */
  async followReleased(copied: () => void): Promise<void> {
    type Answer = Awaited<ReturnType<Journal['since']>>;
    let answer = jsonOf<Answer>(await this.#ask('changes/0'));
    await this.compare((await this.#ask('pools')) ?? Buffer.of(), async () => {});
    do {
      copied();
      answer = jsonOf<Answer>(await this.#ask(`changes/${answer.next}`));
      for (const name of new Set(answer.names)) {
        const object = await this.#fetch(name);
        if (object.data) await this.store([object]);
        else if (parseName(name)) await this.#parts.objects.remove(name);
      }
    } while (answer.names !== undefined);
  }

  /** Stores those that have data. */
  async store(all: readonly { name: string; data?: Uint8Array | undefined }[]): Promise<void> {
    const writes = all.map(async ({ name, data }) => {
      if (data === undefined || !isSound(name, data)) return;
      if (await this.#parts.objects.putCopy(name, data)) return;
      this.#isFull = true;
      this.#parts.isFull();
    });
    await Promise.allSettled(writes);
    await Promise.all(writes);
  }

  /** Deals with what only this standby has. */
  async #settle(pool: string, surplus: readonly string[]): Promise<void> {
    const { replica, objects, clock, log, isOutdated } = this.#parts;
    const names: string[] = [];
    for (const name of surplus.filter(parseName))
      if (await replica.isErased(name, clock.dateMs())) await objects.remove(name);
      else names.push(name);
    if (names.length > 0 && isOutdated()) {
      log.warn({ objects: names.length, folder: SET_ASIDE }, 'old objects are set aside');
      for (const name of names) {
        const data = await objects.get(name);
        if (data) await objects.put(SET_ASIDE + name, data);
        await objects.remove(name);
      }
    } else if (names.length > 0 || this.#given.has(pool)) await this.#give(pool, names);
  }

  /** Deletions go first, so that the items which they name are never listed. */
  async #give(pool: string, names: readonly string[]): Promise<void> {
    const { link, replica, objects } = this.#parts;
    this.#given.add(pool);
    const orders = new Set(names.map((name) => parseName(name)?.facts?.order));
    const isDeletion = (name: string) => parseName(name)?.note === 'deleted';
    for (const name of [...names.filter(isDeletion), ...names.filter((it) => !isDeletion(it))]) {
      const data = await objects.get(name);
      if (data === undefined || !isSound(name, data)) continue;
      // 0.4.0 keeps no record of erasures. If it has all the items but not their deletion, an owner may have undone that.
      const isInDoubt = isDeletion(name) && replica.position.term === 0;
      const deleted = isInDoubt ? decodeCbor(data, deletedShape, OBJECT_BYTES_MAX) : undefined;
      if (deleted?.ok && !deleted.value.some((order) => orders.has(order)))
        await objects.remove(name);
      else await link.ask(`objects/${name}`, TIMEOUT_MS, data);
    }
    await link.ask(`pools/${pool}`, TIMEOUT_MS, Uint8Array.of(0));
    this.#given.delete(pool);
  }

  async #fetch(name: string) {
    return { name, data: parseName(name) && (await this.#ask(`objects/${name}`)) };
  }

  #ask(path: string): Promise<Uint8Array | undefined> {
    return this.#parts.link.ask(path, TIMEOUT_MS);
  }
}

function jsonOf<T>(bytes: Uint8Array | undefined): T {
  return JSON.parse(new TextDecoder().decode(bytes));
}

function isSound(name: string, data: Uint8Array): boolean {
  const object = parseName(name);
  return object !== undefined && (object.facts?.crc ?? crc32(data)) === crc32(data);
}
