// All chains that this device uses: fetched, verified link by link, stored, and never shortened. Each chain
// is refreshed by one call at a time. Proof of a conflicting history is kept.

import {
  type Bytes,
  bytesUpTo,
  decodeCbor,
  ENVELOPE_BYTES_MAX,
  encodeCbor,
  equalBytes,
  equalRefs,
  type Head,
  map,
  peekPoolStatement,
  type Ref,
  type Refusal,
  type Result,
  refShape,
  refuse,
  type ServerFrame,
  type SignatureCheck,
  type StoredLink,
  toHex,
  type UserState,
  uint,
} from '@rockpool/protocol';
import type { CryptoPort, StorePort } from '../../base/ports.ts';
import { type ChainName, rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import type { Ask } from '../../net/session/node-request.ts';
import { type Fetched, fetchLinks } from './fetch-links.ts';
import {
  type AuthorAt,
  type Extension,
  extendPool,
  extendUser,
  newestState,
  type PoolChain,
  type UserChain,
} from './held-chain.ts';
import { ownPoolChain } from './own-pool-chain.ts';

export interface ChainsHost {
  readonly crypto: CryptoPort;
  readonly store: StorePort;
  readonly writer: RowWriter;
  readonly ask: Ask;
  /** The user whose device this is. */
  self(): Ref | undefined;
  /** A chain grew or forked. */
  onChanged(name: ChainName, ref: Ref): void;
}

export type Refreshed = 'ok' | 'behind' | 'offline' | Refusal;

const ROW_BYTES_MAX = 16 * 1024;

export class Chains {
  readonly #host: ChainsHost;
  readonly #users = new Map<string, UserChain>();
  readonly #pools = new Map<string, PoolChain>();
  readonly #forked = new Set<string>();
  /**
   * The servers' head of chains for which they have fewer links than this device; 'unknown' if they do not
   * send the chain.
   */
  readonly #serverHeads = new Map<string, Head | 'unknown'>();
  /** Chains with a link that this version does not know. */
  readonly #newer = new Set<string>();
  readonly #running = new Map<string, Promise<unknown>>();

  constructor(host: ChainsHost) {
    this.#host = host;
  }

  user(ref: Ref): UserChain | undefined {
    return this.#users.get(toHex(ref[1]));
  }

  pool(ref: Ref): PoolChain | undefined {
    const own = this.#isOwn(ref) ? this.user(ref) : undefined;
    return own === undefined ? this.#pools.get(toHex(ref[1])) : ownPoolChain(own);
  }

  #isOwn(ref: Ref): boolean {
    const self = this.#host.self();
    return self !== undefined && equalRefs(self, ref);
  }

  /** The pools whose chains are held here, without the person's own. */
  poolRefs(): readonly Ref[] {
    return [...this.#pools.values()].map((chain) => chain.ref);
  }

  /** The head of the servers' chain, if they lack links that are stored here. */
  serverHead(name: ChainName, ref: Ref): Head | 'unknown' | undefined {
    return this.#serverHeads.get(`${name}/${toHex(ref[1])}`);
  }

  /** The chains of which the servers have shown fewer links than are stored here, or other ones. */
  differingChains(): readonly { readonly name: ChainName; readonly ref: Ref }[] {
    const of = (name: ChainName, chains: Iterable<{ readonly ref: Ref }>) =>
      [...chains]
        .filter(({ ref }) => this.serverHead(name, ref) !== undefined || this.isForked(name, ref))
        .map(({ ref }) => ({ name, ref }));
    return [...of('pool', this.#pools.values()), ...of('user', this.#users.values())];
  }

  /** Whether the chain goes on with a link that this version does not know. */
  isNewer(name: ChainName, ref: Ref): boolean {
    return this.#newer.has(`${name}/${toHex(ref[1])}`);
  }

  isForked(name: ChainName, ref: Ref): boolean {
    return this.#forked.has(`${name}/${toHex(ref[1])}`);
  }

  /**
   * Loads the stored chains. Links are validated again, but not their signatures, which were verified before
   * storing.
   */
  async load(): Promise<void> {
    const skipVerification = async () => true;
    // After a rollback, the store itself may have links of a newer version.
    const noteNewer = (name: ChainName, { ref }: { ref: Ref }, extension: Result<Extension>) => {
      if (isOfNewerVersion(extension)) this.#newer.add(`${name}/${toHex(ref[1])}`);
    };
    for (const [key, row] of await this.#host.store.list(rowKeys.chains('user'))) {
      const held = this.#chainOfRow(this.#users, key, row);
      if (held)
        noteNewer('user', held.chain, await extendUser(held.chain, [held.link], skipVerification));
    }
    for (const [key, row] of await this.#host.store.list(rowKeys.chains('pool'))) {
      const held = this.#chainOfRow(this.#pools, key, row);
      const authorAt: AuthorAt = async (user, head) => this.#stateAt(user, head);
      if (held === undefined) continue;
      const extension = await extendPool(held.chain, [held.link], skipVerification, authorAt);
      noteNewer('pool', held.chain, extension);
    }
    for (const chains of [this.#users, this.#pools]) {
      for (const [id, chain] of chains) if (chain.states.length === 0) chains.delete(id);
    }
    for (const [key] of await this.#host.store.list(rowKeys.forks)) {
      this.#forked.add(key.slice(rowKeys.forks.length));
    }
  }

  #chainOfRow<C extends UserChain | PoolChain>(chains: Map<string, C>, key: string, row: Bytes) {
    const [, , id = ''] = key.split('/');
    const decoded = decodeCbor(row, chainRowShape, ROW_BYTES_MAX);
    if (!decoded.ok) return undefined;
    const { ref, ...link } = decoded.value;
    let chain = chains.get(id);
    if (chain === undefined) {
      chain = { ref, links: [], states: [] } as unknown as C;
      chains.set(id, chain);
    }
    return { chain, link };
  }

  /** Fetches the new links of a user's chain. `first` is a page that was received already. */
  refreshUser(ref: Ref, ask = this.#host.ask, first?: ServerFrame): Promise<Refreshed> {
    return this.#runInOrder(`user/${toHex(ref[1])}`, async () => {
      const held = this.user(ref);
      const chain: UserChain = held ?? { ref, links: [], states: [] };
      const fetched = await fetchLinks(ask, 'user', ref, refetchSeq(held), first);
      this.#updateServerHead('user', ref, held, fetched);
      if (fetched === 'offline' || !fetched.ok) return fetched;
      const before = chain.links.length;
      const extension = await extendUser(chain, fetched.value, this.verify);
      if (chain.states.length > 0) this.#users.set(toHex(ref[1]), chain);
      return this.#persist('user', chain, before, extension);
    });
  }

  /** Fetches the new links of a pool's chain, and of its authors' chains as far as it refers to them. */
  refreshPool(ref: Ref, ask = this.#host.ask, first?: ServerFrame): Promise<Refreshed> {
    if (this.#isOwn(ref)) return this.refreshUser(ref, ask);
    return this.#runInOrder(`pool/${toHex(ref[1])}`, async () => {
      const held = this.pool(ref);
      const chain: PoolChain = held ?? { ref, links: [], states: [] };
      const fetched = await fetchLinks(ask, 'pool', ref, first ? 0 : refetchSeq(held), first);
      this.#updateServerHead('pool', ref, held, fetched);
      if (fetched === 'offline' || !fetched.ok) return fetched;
      const authorAt: AuthorAt = async (user, head) => {
        if (this.#stateAt(user, head) === undefined) await this.refreshUser(user, ask);
        return this.#stateAt(user, head);
      };
      const before = chain.links.length;
      const extension = await extendPool(chain, fetched.value, this.verify, authorAt);
      if (chain.states.length > 0) this.#pools.set(toHex(ref[1]), chain);
      return this.#persist('pool', chain, before, extension);
    });
  }

  /**
   * Adds a link that a node pushed, with the chain of a new member as evidence. Both are verified like
   * fetched links. False if the chain must be fetched, because it is not stored here or lacks earlier links.
   */
  async addPushedLink(
    name: ChainName,
    ref: Ref,
    link: StoredLink,
    evidence: readonly StoredLink[] = [],
  ): Promise<boolean> {
    const page = (chain: ChainName, of: Ref, links: readonly StoredLink[]): ServerFrame => {
      return { type: 'chain', re: 0, chain, ref: of, from: 0, links, more: 0 };
    };
    const { ask } = this.#host;
    if (name === 'user') {
      if (this.user(ref) === undefined) return false;
      return (await this.refreshUser(ref, ask, page(name, ref, [link]))) === 'ok';
    }
    const opened = peekPoolStatement(link.envelope);
    if (!opened.ok || this.pool(ref) === undefined) return false;
    const { user } = opened.value.author;
    if (evidence.length > 0 && this.user(user) === undefined) {
      await this.refreshUser(user, ask, page('user', user, evidence));
    }
    return (await this.refreshPool(ref, ask, page(name, ref, [link]))) === 'ok';
  }

  /** Adds a link that this device created and a node accepted, without fetching it. */
  async addAcceptedLink(name: ChainName, ref: Ref, link: StoredLink): Promise<void> {
    await this.#runInOrder(`${name}/${toHex(ref[1])}`, async () => {
      const own = { ref, links: [], states: [] };
      const skipVerification = async () => true;
      if (name === 'user') {
        const chain: UserChain = this.user(ref) ?? own;
        const before = chain.links.length;
        const extension = await extendUser(chain, [link], skipVerification);
        if (chain.states.length > 0) this.#users.set(toHex(ref[1]), chain);
        await this.#persist(name, chain, before, extension);
      } else {
        const chain: PoolChain = this.pool(ref) ?? own;
        const authorAt: AuthorAt = async (user, head) => this.#stateAt(user, head);
        const before = chain.links.length;
        const extension = await extendPool(chain, [link], skipVerification, authorAt);
        if (chain.states.length > 0) this.#pools.set(toHex(ref[1]), chain);
        await this.#persist(name, chain, before, extension);
      }
    });
  }

  /**
   * Compares the pool's head with that of a peer. A different hash for a stored link is only a claim: anybody
   * can invent a hash, and only a signed link proves a second history.
   */
  comparePeerHead(ref: Ref, head: Head): 'same' | 'older' | 'newer' | 'other' {
    const chain = this.pool(ref);
    const state = chain?.states[head[0]];
    if (chain === undefined || state === undefined) return 'newer';
    if (!equalBytes(state.head, head[1])) return 'other';
    return head[0] === newestState(chain).seq ? 'same' : 'older';
  }

  readonly verify = async (checks: readonly SignatureCheck[]): Promise<boolean> => {
    const { crypto } = this.#host;
    const verdicts = await Promise.all(
      checks.map((check) =>
        check.kind === 'p256'
          ? crypto.verifyP256(check.point, check.message, check.signature)
          : crypto.verifyCose(check.key, check.message, check.signature),
      ),
    );
    return verdicts.every((verdict) => verdict);
  };

  #stateAt(user: Ref, head: Head): UserState | undefined {
    const chain = this.user(user);
    const state = chain?.states[head[0]];
    const isMatch = chain && state && equalRefs(chain.ref, user) && equalBytes(state.head, head[1]);
    return isMatch ? state : undefined;
  }

  /** Stores the verified links, even if a later link of the same page was invalid. */
  async #persist(
    name: ChainName,
    chain: UserChain | PoolChain,
    before: number,
    extension: Result<Extension>,
  ): Promise<Refreshed> {
    const writes = chain.links.slice(before).map((link, i) => {
      const row = encodeCbor({ ref: chain.ref, ...link });
      return this.#host.writer.put(rowKeys.link(name, chain.ref[1], before + i), row);
    });
    await Promise.all(writes);
    const id = `${name}/${toHex(chain.ref[1])}`;
    const isNewer = isOfNewerVersion(extension);
    const wasNewer = isNewer ? this.#newer.has(id) : this.#newer.delete(id);
    if (isNewer) this.#newer.add(id);
    if (writes.length > 0 || isNewer !== wasNewer) this.#host.onChanged(name, chain.ref);
    if (!extension.ok) return extension;
    if (extension.value !== 'fits') {
      this.#markFork(name, chain.ref, extension.value.fork.envelope);
      return refuse('CHAIN_FORK', 'the chain has two conflicting histories');
    }
    return chain.states.length === 0 ? 'behind' : 'ok';
  }

  #markFork(name: ChainName, ref: Ref, shown: Bytes): void {
    const id = `${name}/${toHex(ref[1])}`;
    if (this.#forked.has(id)) return;
    this.#forked.add(id);
    const evidence = encodeCbor({ v: 1, shown });
    // If this fails, the fork is found again when a node or peer sends it.
    this.#host.writer.putUnawaited(rowKeys.fork(name, ref[1]), evidence);
    this.#host.onChanged(name, ref);
  }

  #updateServerHead(name: ChainName, ref: Ref, held: unknown, fetched: Fetched): void {
    const id = `${name}/${toHex(ref[1])}`;
    if (fetched === 'offline') return;
    const isUnknown = !fetched.ok && fetched.code === 'CHAIN_UNKNOWN' && held !== undefined;
    const serverHead = fetched.ok ? fetched.head : isUnknown ? 'unknown' : undefined;
    if (serverHead === undefined) this.#serverHeads.delete(id);
    else this.#serverHeads.set(id, serverHead);
  }

  #runInOrder<T>(id: string, run: () => Promise<T>): Promise<T> {
    const before = this.#running.get(id) ?? Promise.resolve();
    const mine = before.then(run, run);
    this.#running.set(id, mine);
    const forget = () => {
      if (this.#running.get(id) === mine) this.#running.delete(id);
    };
    void mine.then(forget, forget);
    return mine;
  }
}

const chainRowShape = map({ ref: refShape, envelope: bytesUpTo(ENVELOPE_BYTES_MAX), time: uint() });

function isOfNewerVersion(extension: Result<Extension>): boolean {
  return !extension.ok && extension.code === 'CHAIN_UNKNOWN_KIND';
}

/** The newest stored link is fetched again, to detect a conflicting history. */
function refetchSeq(chain: UserChain | PoolChain | undefined): number {
  return chain === undefined ? 0 : chain.states.length - 1;
}
