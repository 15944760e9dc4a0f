// Keeps the end dates of invites in the agent's store. No end date is ever deleted, because this device may learn of a
// join at any later time.

import type { StorePort } from '@rockpool/client-core';
import { decodeCbor, encodeCbor, map, oneOf, uint } from '@rockpool/protocol';
import type { AccessEnd } from './access-end.ts';

const PREFIX = 'accessEnd/';
const rowSchema = map({ v: oneOf(1), untilMs: uint() });

export class AccessEnds {
  onChanged: (() => void) | undefined;
  readonly #store: StorePort;
  /** The map's keys are the keys of the rows in the store. */
  readonly #all = new Map<string, AccessEnd>();

  private constructor(store: StorePort) {
    this.#store = store;
  }

  static async load(store: StorePort): Promise<AccessEnds> {
    const ends = new AccessEnds(store);
    for (const [key, bytes] of await store.list(PREFIX)) {
      const [, pool = '', invite = ''] = key.split('/');
      const row = decodeCbor(bytes, rowSchema, bytes.length);
      if (!row.ok) throw new Error(`the row ${key} cannot be read`);
      ends.#all.set(key, { pool, invite, untilMs: row.value.untilMs });
    }
    return ends;
  }

  all(): readonly AccessEnd[] {
    return [...this.#all.values()];
  }

  /** Returns true if `end` has not been replaced since `all` returned it. */
  isCurrent(end: AccessEnd): boolean {
    return this.#all.get(keyOf(end)) === end;
  }

  /** Stores the end date, and resolves once the write is durable. */
  async set(end: AccessEnd): Promise<void> {
    await this.#store.write([[keyOf(end), encodeCbor({ v: 1, untilMs: end.untilMs })]]);
    this.#all.set(keyOf(end), end);
    this.onChanged?.();
  }
}

function keyOf({ pool, invite }: AccessEnd): string {
  return `${PREFIX}${pool}/${invite}`;
}
