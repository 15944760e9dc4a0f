// [FILE-26] Reads the settled offers whose files a status wants. A status names them only by their tags.

import { toHex } from '@rockpool/protocol';
import type { Room } from '../../pool/room.ts';
import type { Position } from '../../records/logs/device-log.ts';
import { entryId } from '../../records/logs/entry-id.ts';
import type { Offers } from '../offers.ts';
import { tagOf } from '../statuses.ts';

export class WantedOffers {
  readonly #room: Room;
  readonly #offers: Offers;
  /** By tag (hex). Whispers are never settled, so no tag needs a key. */
  #settled: ReadonlyMap<string, Position> | undefined;

  constructor(room: Room, offers: Offers) {
    this.#room = room;
    this.#offers = offers;
  }

  /** Resolves with whether it has read any. */
  async read(tags: readonly string[]): Promise<boolean> {
    const room = this.#room;
    await room.allEntries();
    if (!room.history.hasUnreadFiles || tags.length === 0) return false;
    const known = new Set(this.#offers.all().map(({ tagHex }) => tagHex));
    const unknown = new Set(tags.filter((tag) => !known.has(tag)));
    if (unknown.size === 0) return false;
    const { reader } = room.logs;
    this.#settled ??= new Map(
      (await reader.positionsOf('settled')).map((it) => [toHex(tagOf(entryId(...it))), it]),
    );
    const positions = [...unknown].map((tag) => this.#settled?.get(tag)).filter((it) => !!it);
    await reader.showAt(positions);
    await room.deps.swarm.offersProcessed();
    return positions.length > 0;
  }
}
