// [FILE-26] Old, finished ("settled") file offers are not loaded when a pool opens. This loads those that another
// device asks for in its mailbox status, which identifies files only by their tags (short hashes).

import { toHex } from '@rockpool/protocol';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { Position } from '../../records/logs/device-log.ts';
import { entryId } from '../../records/logs/entry-id.ts';
import type { Offers } from '../offers.ts';
import { tagOf } from '../statuses.ts';

export class WantedOffers {
  readonly #openPool: OpenPool;
  readonly #offers: Offers;
  /** The settled offers by tag (hex). A whisper's tag would need its key to compute, but whispers are never settled. */
  #settled: ReadonlyMap<string, Position> | undefined;

  constructor(openPool: OpenPool, offers: Offers) {
    this.#openPool = openPool;
    this.#offers = offers;
  }

  /** Resolves with true if any offer was loaded. */
  async read(tags: readonly string[]): Promise<boolean> {
    const openPool = this.#openPool;
    await openPool.allEntries();
    if (!openPool.history.hasUnreadFiles || tags.length === 0) return false;
    const known = new Set(this.#offers.all().map(({ tagHex }) => tagHex));
    const unknown = new Set(tags.filter((tag) => !known.has(tag)));
    if (unknown.size === 0) return false;
    const { reader } = openPool.logs;
    this.#settled ??= new Map(
      (await reader.positionsOf('settled')).map((it) => [toHex(tagOf(entryId(...it))), it]),
    );
    const positions = [...unknown].map((tag) => this.#settled?.get(tag)).filter((it) => !!it);
    await reader.showAt(positions);
    await openPool.deps.swarm.offersProcessed();
    return positions.length > 0;
  }
}
