// Remembers the ids of recently used connections and circuits, so that a replayed offer starts nothing.

import { type Bytes, toHex } from '@rockpool/protocol';
import { CONNECTIONS_REMEMBERED_MAX } from '../limits.ts';

export class RecentIds {
  readonly #ids = new Set<string>();

  has(id: Bytes): boolean {
    return this.#ids.has(toHex(id));
  }

  add(id: Bytes): void {
    const [oldest = ''] = this.#ids;
    if (this.#ids.size >= CONNECTIONS_REMEMBERED_MAX) this.#ids.delete(oldest);
    this.#ids.add(toHex(id));
  }
}
