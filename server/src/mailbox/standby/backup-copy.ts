// [STBY-5] A standby's copy of the backups. What the active mailbox merely lacks is given to it, and never deleted here: it may
// have lost its disk, or have taken over with an unfinished copy.

import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { decodeCbor } from '@rockpool/protocol';
import type { FastifyBaseLogger } from 'fastify';
import type { Journal } from '../backup/journal.ts';
import { OBJECT_BYTES_MAX, parseName, ROOT, withoutNames } from '../backup/names.ts';
import { deletedShape } from '../backup/pool-backup.ts';
import type { PeerLink } from './peer-link.ts';

const TIMEOUT_MS = 120_000;
const FULL_PAUSE_MS = 600_000;
const RETRY_AFTER_MS = 2_000;
/** The first attempts after a takeover find the new mailbox still reading its index. */
const FAILURES_TOLERATED = 3;

export class BackupCopy {
  /** Resolves once the link is closed. */
  readonly ended: Promise<void>;
  readonly #link: PeerLink;
  readonly #own: Journal;
  /** The pools whose index at the active mailbox lacks objects that it was given. */
  readonly #given = new Set<string>();
  #isMerged = false;
  /** When an object first found no room here. Erasures must still be followed, since they make room. */
  #fullSinceMs: number | undefined;
  #failures = 0;

  constructor(link: PeerLink, own: Journal, log: FastifyBaseLogger) {
    this.#link = link;
    this.#own = own;
    this.ended = this.#run(log);
  }

  get isWhole(): boolean {
    return this.#isMerged && !this.isFailing;
  }

  get isFailing(): boolean {
    return this.#failures > FAILURES_TOLERATED || this.#fullSinceMs !== undefined;
  }

  async #run(log: FastifyBaseLogger): Promise<void> {
    const signal = this.#link.closed;
    for (let position = 0; !signal.aborted; ) {
      try {
        const { next, names } = await this.#json<Awaited<ReturnType<Journal['since']>>>(
          `changes/${position}`,
        );
        for (const name of new Set(names)) await this.#fetch(name);
        if (
          names === undefined ||
          performance.now() - (this.#fullSinceMs ?? Infinity) > FULL_PAUSE_MS
        ) {
          await this.#merge();
          if (this.#fullSinceMs === undefined) log.info('the backups are copied');
          else log.warn('the disk has no room for a whole copy of the backups');
        }
        [position, this.#failures, this.#isMerged] = [next, 0, true];
      } catch (error) {
        if (this.#failures++ === FAILURES_TOLERATED)
          log.warn({ cause: withoutNames(error) }, 'the backups cannot be copied');
        await Promise.allSettled([sleep(RETRY_AFTER_MS, undefined, { signal })]);
      }
    }
  }

  async #merge(): Promise<void> {
    [this.#isMerged, this.#fullSinceMs] = [false, undefined];
    const pools = [...(await this.#json<string[]>('pools')), ...(await this.#own.folders(ROOT))];
    for (const pool of new Set(pools.filter((it) => /^[\da-f]{64}$/.test(it)))) {
      const theirs = new Set(await this.#json<string[]>(`pools/${pool}`));
      const ours = new Set(await Array.fromAsync(this.#own.list(`${ROOT}${pool}/`)));
      const onlyOurs = [...ours.difference(theirs)];
      if (onlyOurs.length > 0) this.#given.add(pool);
      if (this.#given.has(pool)) await this.#give(pool, onlyOurs);
      for (const name of theirs.difference(ours))
        if (this.#fullSinceMs === undefined) await this.#fetch(name);
    }
  }

  /** Deletions go first, so that the items which they name are never listed. */
  async #give(pool: string, names: readonly string[]): Promise<void> {
    const orders = new Set(names.map((name) => parseName(name)?.facts?.order));
    const isDeletion = (name: string) => parseName(name)?.note === 'deleted';
    for (const name of [...names.filter(isDeletion), ...names.filter((it) => !isDeletion(it))]) {
      const data = parseName(name) && (await this.#own.get(name));
      if (data === undefined || isDamaged(name, data)) continue;
      const deleted = isDeletion(name)
        ? decodeCbor(data, deletedShape, OBJECT_BYTES_MAX)
        : undefined;
      // If the active mailbox has all the items but not their deletion, an owner may have undone it.
      if (deleted?.ok && !deleted.value.some((order) => orders.has(order)))
        await this.#own.remove(name);
      else await this.#link.ask(`objects/${name}`, TIMEOUT_MS, data);
    }
    await this.#link.ask(`pools/${pool}`, TIMEOUT_MS, Uint8Array.of(0));
    this.#given.delete(pool);
  }

  async #fetch(name: string): Promise<void> {
    if (parseName(name) === undefined) return;
    const data = await this.#link.ask(`objects/${name}`, TIMEOUT_MS);
    if (data === undefined) await this.#own.remove(name);
    else if (!isDamaged(name, data) && !(await this.#own.putCopy(name, data)))
      this.#fullSinceMs ??= performance.now();
  }

  async #json<T>(path: string): Promise<T> {
    return JSON.parse(String(await this.#link.ask(path, TIMEOUT_MS)));
  }
}

function isDamaged(name: string, data: Uint8Array): boolean {
  const crc = parseName(name)?.facts?.crc;
  return crc !== undefined && crc !== crc32(data);
}
