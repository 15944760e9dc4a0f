// The recovery window of a fake cluster that was restored from an older state: collects the chain entries that the
// cluster lost, and appends them when the window ends.

import {
  type Bytes,
  type ClientFrame,
  type ErrorCode,
  equalBytes,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type StoredChainEntry,
  toHex,
} from '@rockpool/protocol';

export type OfferFrame = Extract<ClientFrame, { type: 'offer' }>;

interface Chain {
  readonly ref: Ref;
  readonly links: StoredChainEntry[];
  readonly states: { readonly head: Bytes }[];
}

interface Chains {
  readonly user: ReadonlyMap<string, Chain>;
  readonly pool: ReadonlyMap<string, Chain>;
}

export class FakeRecoveryWindow {
  readonly untilMs: number;
  readonly offers: OfferFrame[] = [];
  /** Number of offers that are refused as too frequent. */
  refusals = 0;
  readonly #chains: Chains;
  /** Links by the hash of the previous link, which has one successor. */
  readonly #nextChainEntries = new Map<string, Bytes>();
  readonly #knownHashes = new Set<string>();

  constructor(untilMs: number, chains: Chains) {
    this.untilMs = untilMs;
    this.#chains = chains;
  }

  addOffer(frame: OfferFrame): ErrorCode | undefined {
    if (this.refusals > 0) {
      this.refusals -= 1;
      return 'LIMIT_RATE';
    }
    const { chain: name, ref, parent, links: chainEntries } = frame;
    const chain = this.#chains[name].get(toHex(ref[1]));
    const fits = parent === undefined ? chain === undefined : this.#isNewest(chain, parent);
    if (!fits) {
      const isOlder = chain?.states.some(({ head }) => parent && equalBytes(head, parent)) === true;
      return isOlder ? 'CHAIN_STALE' : 'CHAIN_CONFLICT';
    }
    this.offers.push(frame);
    let before = parent ?? new Uint8Array(0);
    for (const { envelope } of chainEntries) {
      const peeked = name === 'user' ? peekUserStatement(envelope) : peekPoolStatement(envelope);
      if (!peeked.ok) return peeked.code;
      this.#nextChainEntries.set(`${toHex(ref[1])}/${toHex(before)}`, envelope);
      before = peeked.value.hash;
      this.#knownHashes.add(toHex(before));
    }
    return undefined;
  }

  /** The links to append now, in order. */
  *chainEntriesToAppend(name: 'user' | 'pool'): Generator<Bytes> {
    const ids = new Set(
      this.offers.filter(({ chain }) => chain === name).map(({ ref }) => toHex(ref[1])),
    );
    for (const id of ids) {
      for (;;) {
        const head = this.#chains[name].get(id)?.states.at(-1)?.head ?? new Uint8Array(0);
        const next = this.#nextChainEntries.get(`${id}/${toHex(head)}`);
        if (next === undefined) break;
        yield next;
      }
    }
  }

  #isNewest(chain: Chain | undefined, parent: Bytes): boolean {
    const head = chain?.states.at(-1)?.head;
    return (head !== undefined && equalBytes(head, parent)) || this.#knownHashes.has(toHex(parent));
  }
}
