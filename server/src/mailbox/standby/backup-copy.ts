// [STBY-5] Maintains a standby's copy of the pool backups. The standby deletes an object only if a tombstone records
// its erasure. Any other object that the active mailbox lacks is uploaded to that mailbox, which may have lost its disk
// or have taken over with an incomplete copy.

import { decodeCbor } from '@rockpool/protocol';
import type { Journal } from '../backup/journal.ts';
import { OBJECT_BYTES_MAX, parseName, ROOT } from '../backup/names.ts';
import { deletedSchema, isIntact } from '../backup/notes.ts';
import type { StoreOptions } from '../store.ts';
import type { Clock } from './clock.ts';
import type { Replica } from './replica.ts';
import { NoSpace, NotUnderstood, type Transport } from './transport.ts';

const TIMEOUT_MS = 120_000;
const FETCHED_AT_ONCE = 8;
const SET_ASIDE = 'set-aside/';

interface Deps {
  readonly transport: Transport;
  readonly replica: Replica;
  readonly objects: Journal;
  readonly clock: Clock;
  readonly log: StoreOptions['log'];
  isOutdated(): boolean;
  isFull(): void;
}

export class BackupCopy {
  /** Is true if this standby still had objects that the active mailbox lacks when the last comparison ended. */
  hasSurplus: boolean | undefined;
  readonly #deps: Deps;
  /** The active mailbox must still reload the indexes of these pools, because this standby has sent it changes. */
  readonly #poolsToReload = new Set<string>();
  #isFull = false;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /**
   * `listed` is the active mailbox's list of pools. `progress` is awaited after each step, with the number of objects
   * that the step has dealt with.
   */
  async compare(listed: Uint8Array, progress: (count: number) => Promise<void>): Promise<void> {
    const { objects } = this.#deps;
    this.#isFull = false;
    let hasSurplus = false;
    const pools = new Set([...jsonOf<string[]>(listed), ...(await objects.folders(ROOT))]);
    for (const pool of pools.values().filter((it) => /^[\da-f]{64}$/.test(it))) {
      const theirs = new Set(jsonOf<string[]>(await this.#ask(`pools/${pool}`)));
      const ours = new Set(await Array.fromAsync(objects.list(`${ROOT}${pool}/`)));
      const { erased, others: missing } = await this.#splitOffErased(theirs.difference(ours));
      const surplus = await this.#splitOffErased(ours.difference(theirs));
      for (const name of surplus.erased.filter(isFile)) await objects.remove(name);
      if (!(await this.#sendToActive(pool, await this.#setAsideIfOutdated(surplus.others), erased)))
        hasSurplus = true;
      await progress(theirs.size - missing.length);
      for (let at = 0; at < missing.length && !this.#isFull; at += FETCHED_AT_ONCE) {
        const names = missing.slice(at, at + FETCHED_AT_ONCE);
        await this.store(await Promise.all(names.map((name) => this.#fetch(name))));
        await progress(names.length);
      }
      // Erased objects other than files are removed only after the fetch, because it may bring their replacements.
      if (!this.#isFull) for (const name of surplus.erased) await objects.remove(name);
    }
    this.hasSurplus = hasSurplus;
  }

  /** Stores the objects that come with data, and ignores the others. */
  async store(all: readonly { name: string; data?: Uint8Array | undefined }[]): Promise<void> {
    const writes = all.map(async ({ name, data }) => {
      if (data === undefined || !parseName(name)) return;
      // A damaged object is only marked as lost: a mailbox of version 0.5.0 sends such objects and keeps listing them.
      if (!isIntact(name, data)) return this.#deps.objects.trackLoss(name);
      if (await this.#deps.objects.putCopy(name, data)) return;
      this.#isFull = true;
      this.#deps.isFull();
    });
    await Promise.allSettled(writes);
    await Promise.all(writes);
  }

  async #splitOffErased(names: Iterable<string>) {
    const { replica, clock } = this.#deps;
    const [erased, others]: [string[], string[]] = [[], []];
    for (const name of names)
      if (parseName(name))
        ((await replica.isErased(name, clock.dateMs())) ? erased : others).push(name);
    return { erased, others };
  }

  /**
   * Resolves with the objects to upload, given those that only this standby has. A standby that was offline for longer
   * than tombstones last moves them to SET_ASIDE instead, because they may have been erased on purpose.
   */
  async #setAsideIfOutdated(others: readonly string[]): Promise<readonly string[]> {
    const { objects, log, isOutdated } = this.#deps;
    if (others.length === 0 || !isOutdated()) return others;
    log.warn({ objects: others.length, folder: SET_ASIDE }, 'old objects are set aside');
    for (const name of others) await objects.move(name, SET_ASIDE + name);
    return [];
  }

  /**
   * Uploads the objects in `names` to the active mailbox, and then makes it delete those in `erased`, which the uploads
   * may replace. Resolves with whether the active mailbox accepted everything.
   */
  async #sendToActive(
    pool: string,
    names: readonly string[],
    erased: readonly string[],
  ): Promise<boolean> {
    const { transport, log } = this.#deps;
    if (names.length + erased.length === 0 && !this.#poolsToReload.has(pool)) return true;
    this.#poolsToReload.add(pool);
    let isTaken = false;
    try {
      isTaken = await this.#upload(names);
      for (const name of erased)
        await transport.ask(`erased/${name}`, TIMEOUT_MS, Uint8Array.of(0));
    } catch (error) {
      // Replication goes on, because mail may still fit on the active mailbox and must still be copied.
      if (!(error instanceof NoSpace)) throw error;
      log.warn({}, 'the active mailbox has no room for objects that only this one has');
      [isTaken, this.hasSurplus] = [false, true];
    }
    await transport.ask(`pools/${pool}`, TIMEOUT_MS, Uint8Array.of(0));
    this.#poolsToReload.delete(pool);
    return isTaken;
  }

  /**
   * The objects that record deletions are uploaded first, so that the active mailbox never lists the deleted items.
   * Resolves with false if some objects were not accepted.
   */
  async #upload(names: readonly string[]): Promise<boolean> {
    let isTaken = true;
    // A mailbox of version 0.5.0 refuses `state` and `deleted` objects that have a checksum. The standby keeps them
    // until that mailbox is upgraded.
    const keep = (error: unknown) => {
      if (!(error instanceof NotUnderstood)) throw error;
      isTaken = false;
    };
    const { transport, replica, objects } = this.#deps;
    const orders = new Set(names.map((name) => parseName(name)?.facts?.order));
    const isDeletion = (name: string) => parseName(name)?.note === 'deleted';
    for (const name of [...names.filter(isDeletion), ...names.filter((it) => !isDeletion(it))]) {
      const data = await objects.get(name);
      if (data === undefined) continue;
      // A copy from version 0.4.0 (term 0) has no tombstones. If the active mailbox has all the deleted items but not
      // the object that records their deletion, an owner may have undone the deletion, so that object is discarded.
      const isInDoubt = isDeletion(name) && replica.position.term === 0;
      const deleted = isInDoubt ? decodeCbor(data, deletedSchema, OBJECT_BYTES_MAX) : undefined;
      if (deleted?.ok && !deleted.value.some((order) => orders.has(order)))
        await objects.remove(name);
      else await transport.ask(`objects/${name}`, TIMEOUT_MS, data).catch(keep);
    }
    return isTaken;
  }

  async #fetch(name: string) {
    return { name, data: parseName(name) && (await this.#ask(`objects/${name}`)) };
  }

  #ask(path: string): Promise<Uint8Array | undefined> {
    return this.#deps.transport.ask(path, TIMEOUT_MS);
  }
}

export function isFile(name: string): boolean {
  return parseName(name)?.stream?.kind === 'file';
}

function jsonOf<T>(bytes: Uint8Array | undefined): T {
  return JSON.parse(new TextDecoder().decode(bytes));
}
