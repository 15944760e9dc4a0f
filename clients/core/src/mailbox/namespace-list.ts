// Builds the long-poll (`wait`) requests of a device with many pools, which uses one access ticket for all of them. The
// server remembers the list of pools with their initial cursors. Each request has all differences from that initial
// list, so a lost request does no harm.

import { type Bytes, equalBytes, type Ref, toHex } from '@rockpool/protocol';

/** The map's keys are pool ids in hex. */
type Namespaces = ReadonlyMap<string, { readonly ref: Ref; readonly cursor: Bytes | undefined }>;

export const NO_CURSOR = new Uint8Array(0);

export class NamespaceList {
  readonly ticket: Bytes;
  readonly sinceMs: number;
  /** The set has the pools (hex) for which the ticket was requested. */
  readonly asked: Set<string>;
  /** Lists the pools in which the node has found a membership, in the ticket's order. */
  readonly ids: readonly string[];
  isRemembered = false;
  readonly #initialCursors: readonly (readonly [Bytes, Bytes])[];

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
    this.#initialCursors = wrapped.map(({ ref, cursor = NO_CURSOR }) => [ref[1], cursor]);
  }

  /** Returns the fields of a `wait` request for the given namespaces. */
  request(namespaces: Namespaces) {
    const moved: [number, Bytes][] = [];
    const skipped: number[] = [];
    for (const [at, [pool, first]] of this.#initialCursors.entries()) {
      const namespace = namespaces.get(toHex(pool));
      const cursor = namespace?.cursor ?? NO_CURSOR;
      if (namespace === undefined) skipped.push(at);
      else if (!equalBytes(cursor, first)) moved.push([at, cursor]);
    }
    const list = { moved, skipped, ...(!this.isRemembered && { boxes: this.#initialCursors }) };
    return { boxes: [{ ticket: this.ticket }], list };
  }
}
