// The boxes of a device with many pools, for which it waits with one ticket. The mailbox remembers the list with its first
// cursors. Each request has all that has changed since, so it does not matter which requests have arrived.

import { type Bytes, equalBytes, type Ref, toHex } from '@rockpool/protocol';

/** By pool (hex). */
type Namespaces = ReadonlyMap<string, { readonly ref: Ref; readonly cursor: Bytes | undefined }>;

export const NO_CURSOR = new Uint8Array(0);

export class NamespaceList {
  readonly ticket: Bytes;
  readonly sinceMs: number;
  /** The pools (hex) for which the node was asked. */
  readonly asked: Set<string>;
  /** Those in which it has seen a membership, in the order of the ticket. */
  readonly ids: readonly string[];
  isRemembered = false;
  readonly #first: readonly (readonly [Bytes, Bytes])[];

  constructor(
    namespaces: Namespaces,
    answer: { ticket: Bytes; without: readonly number[] },
    sinceMs: number,
  ) {
    const wrapped = [...namespaces.values()].filter((_, at) => !answer.without.includes(at));
    this.ticket = answer.ticket;
    this.sinceMs = sinceMs;
    this.asked = new Set(namespaces.keys());
    this.ids = wrapped.map(({ ref }) => toHex(ref[1]));
    this.#first = wrapped.map(({ ref, cursor = NO_CURSOR }) => [ref[1], cursor]);
  }

  /** The fields of a `wait` for these boxes. */
  request(namespaces: Namespaces) {
    const moved: [number, Bytes][] = [];
    const skipped: number[] = [];
    for (const [at, [pool, first]] of this.#first.entries()) {
      const namespace = namespaces.get(toHex(pool));
      const cursor = namespace?.cursor ?? NO_CURSOR;
      if (namespace === undefined) skipped.push(at);
      else if (!equalBytes(cursor, first)) moved.push([at, cursor]);
    }
    const list = { moved, skipped, ...(!this.isRemembered && { boxes: this.#first }) };
    return { boxes: [{ ticket: this.ticket }], list };
  }
}
