// Keeps all chains that this device uses. Chains are fetched, verified entry by entry, stored, and never shortened.
// Only one call at a time refreshes a chain. Proof of a conflicting history is kept.

import { KeyedQueues } from '@rockpool/async/serial-queue';
import {
  type Bytes,
  encodeCbor,
  equalBytes,
  equalRefs,
  type Head,
  type PoolState,
  peekPoolStatement,
  type Ref,
  type Refusal,
  type Result,
  refuse,
  type ServerFrame,
  type SignatureCheck,
  type StoredChainEntry,
  toHex,
  type UserState,
  validatePoolChainEntry,
  validateUserChainEntry,
} from '@rockpool/protocol';
import type { CryptoPort, StorePort } from '../../base/ports.ts';
import { type ChainName, rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import type { Ask } from '../../net/session/node-request.ts';
import {
  type Fetched,
  type FirstPages,
  fetchChainEntries,
  fetchFirstPages,
  readChainsConcurrently,
} from './fetch-chain-entries.ts';
import { ownPoolChain } from './own-pool-chain.ts';
import {
  type AuthorAt,
  type Extension,
  extendPool,
  extendUser,
  headOf,
  newestState,
  type PoolChain,
  type UserChain,
} from './stored-chain.ts';
import { StoredChains } from './stored-chains.ts';

export interface ChainsDeps {
  readonly crypto: CryptoPort;
  readonly store: StorePort;
  readonly writer: RowWriter;
  readonly ask: Ask;
  /** Returns the user to whom this device belongs. */
  self(): Ref | undefined;
  /** This is called when a chain has grown or forked, or its account was deleted. */
  onChanged(name: ChainName, ref: Ref): void;
}

export type Refreshed = 'ok' | 'behind' | 'offline' | Refusal;

export class Chains {
  readonly #deps: ChainsDeps;
  readonly #users = new StoredChains<UserState>(
    (state, { envelope, time }) => validateUserChainEntry(state, envelope, time),
    (id) => this.#needingUpdate.add(`user/${id}`),
  );
  readonly #pools = new StoredChains<PoolState>(
    (state, { envelope, time }) => {
      const peeked = peekPoolStatement(envelope);
      if (!peeked.ok) return peeked;
      const author = this.#stateAt(peeked.value.author.user, peeked.value.author.head);
      if (author === undefined)
        return refuse('CHAIN_STALE', "the author's chain is not stored here");
      return validatePoolChainEntry(state, envelope, time, author);
    },
    (id) => this.#needingUpdate.add(`pool/${id}`),
  );
  readonly #forked = new Set<string>();
  /** The set has the ids (hex) of users whose accounts are deleted. */
  readonly #deleted = new Set<string>();
  /**
   * Keeps the servers' head of each chain for which the servers have fewer entries than this device. The value is
   * 'unknown' if the servers do not send the chain.
   */
  readonly #serverHeads = new Map<string, Head | 'unknown'>();
  /** The set has the chains with an entry that this version does not understand. */
  readonly #needingUpdate = new Set<string>();
  readonly #queues = new KeyedQueues();

  constructor(deps: ChainsDeps) {
    this.#deps = deps;
  }

  user(ref: Ref): UserChain | undefined {
    return this.#users.get(ref);
  }

  pool(ref: Ref): PoolChain | undefined {
    const own = this.#isOwn(ref) ? this.user(ref) : undefined;
    return own === undefined ? this.#pools.get(ref) : ownPoolChain(own);
  }

  #isOwn(ref: Ref): boolean {
    const self = this.#deps.self();
    return self !== undefined && equalRefs(self, ref);
  }

  /**
   * Returns the pools whose chains are stored here, except the person's own pool. The chains are not validated yet, so
   * `pool(ref)` may return undefined for a damaged one.
   */
  poolRefs(): readonly Ref[] {
    return this.#pools.refs();
  }

  /** Returns the head of the servers' chain, if the servers lack entries that are stored here. */
  serverHead(name: ChainName, ref: Ref): Head | 'unknown' | undefined {
    return this.#serverHeads.get(`${name}/${toHex(ref[1])}`);
  }

  /** Returns the chains for which the servers have shown fewer or different entries than are stored here. */
  differingChains(): readonly { readonly name: ChainName; readonly ref: Ref }[] {
    const of = (name: ChainName, refs: readonly Ref[]) =>
      refs
        .filter((ref) => this.serverHead(name, ref) !== undefined || this.isForked(name, ref))
        .map((ref) => ({ name, ref }));
    return [...of('pool', this.#pools.refs()), ...of('user', this.#users.refs())];
  }

  /** Returns whether the chain continues with an entry that this version does not understand. */
  isNewer(name: ChainName, ref: Ref): boolean {
    // The call decodes the stored chain, which is the only way to find an unknown entry in it.
    this[name](ref);
    return this.#needingUpdate.has(`${name}/${toHex(ref[1])}`);
  }

  isForked(name: ChainName, ref: Ref): boolean {
    return this.#forked.has(`${name}/${toHex(ref[1])}`);
  }

  /**
   * [CLI-53] Returns whether a node has reported that the account is deleted. The report is unsigned, so it never
   * affects whether a chain is valid.
   */
  isDeleted(user: Ref): boolean {
    return this.#deleted.has(toHex(user[1]));
  }

  /** The flag can also be cleared, because restoring the servers may bring an account back. */
  setDeleted(user: Ref, isDeleted: boolean): void {
    if (isDeleted === this.isDeleted(user) || !this.user(user) || this.#isOwn(user)) return;
    const id = toHex(user[1]);
    this.#deleted[isDeleted ? 'add' : 'delete'](id);
    // If this write fails, a node reports the state again.
    const row = isDeleted ? encodeCbor({ v: 1 }) : undefined;
    this.#deps.writer.putUnawaited(rowKeys.deletedUsers + id, row);
    this.#deps.onChanged('user', user);
  }

  async load(): Promise<void> {
    const { store } = this.#deps;
    const [users, pools, forks, deleted] = await Promise.all([
      store.list(rowKeys.chains('user')),
      store.list(rowKeys.chains('pool')),
      store.list(rowKeys.forks),
      store.list(rowKeys.deletedUsers),
    ]);
    this.#users.load(users);
    this.#pools.load(pools);
    for (const [key] of forks) this.#forked.add(key.slice(rowKeys.forks.length));
    for (const [key] of deleted) this.#deleted.add(key.slice(rowKeys.deletedUsers.length));
  }

  /**
   * Fetches the first page of new entries for many chains in one request. Pass the returned pages to `refreshUser` and
   * `refreshPool`.
   */
  firstPages(
    users: readonly Ref[],
    pools: readonly Ref[] = [],
  ): Promise<FirstPages | Refusal | 'offline'> {
    const of = (name: ChainName, refs: readonly Ref[]) =>
      refs.map((ref) => [name, ref, this[name](ref)?.states.slice(-1).map(headOf) ?? []] as const);
    return fetchFirstPages(this.#deps.ask, [...of('pool', pools), ...of('user', users)]);
  }

  /**
   * Prefetches, in bulk, the user chains of the authors of the given pool chain entries. Failures are ignored, because
   * a missing chain is requested again when its entry is verified.
   */
  async readAuthors(chainEntries: readonly StoredChainEntry[]): Promise<void> {
    const lacking = new Map<string, Ref>();
    for (const { envelope } of chainEntries) {
      const peeked = peekPoolStatement(envelope);
      if (!peeked.ok) continue;
      const { user, head } = peeked.value.author;
      if (this.#stateAt(user, head) === undefined) lacking.set(toHex(user[1]), user);
    }
    const pages = lacking.size > 1 && (await this.firstPages([...lacking.values()]));
    if (!(pages instanceof Map) || pages.size === 0) return;
    let hasFailed = false;
    await readChainsConcurrently(lacking.values(), async (user) => {
      if (hasFailed) return;
      const refreshed = await this.refreshUser(user, undefined, pages.get(toHex(user[1])));
      hasFailed ||= refreshed !== 'ok';
    });
  }

  /** Fetches the new entries of a user's chain. `first` is a page that has already been received. */
  refreshUser(ref: Ref, ask = this.#deps.ask, first?: ServerFrame): Promise<Refreshed> {
    return this.#queues.run(`user/${toHex(ref[1])}`, async () => {
      const stored = this.user(ref);
      const chain: UserChain = stored ?? { ref, entries: [], states: [] };
      const fetched = await fetchChainEntries(ask, 'user', ref, refetchSeq(stored), first);
      this.#updateServerHead('user', ref, stored, fetched);
      if (fetched === 'offline' || !fetched.ok) return fetched;
      const before = chain.entries.length;
      const extension = await extendUser(chain, fetched.value, this.verify);
      this.#users.keep(chain);
      const refreshed = await this.#persist('user', chain, before, extension);
      // Only the servers know of deletions. Another source, such as an archive, must not clear the flag.
      if (ask === this.#deps.ask) this.setDeleted(ref, fetched.isDeleted);
      return refreshed;
    });
  }

  /** Fetches the new entries of a pool's chain, and the authors' chains up to the entries that the pool's chain cites. */
  refreshPool(ref: Ref, ask = this.#deps.ask, first?: ServerFrame): Promise<Refreshed> {
    if (this.#isOwn(ref)) return this.refreshUser(ref, ask);
    return this.#queues.run(`pool/${toHex(ref[1])}`, async () => {
      const stored = this.pool(ref);
      const chain: PoolChain = stored ?? { ref, entries: [], states: [] };
      const fetched = await fetchChainEntries(ask, 'pool', ref, refetchSeq(stored), first);
      this.#updateServerHead('pool', ref, stored, fetched);
      if (fetched === 'offline' || !fetched.ok) return fetched;
      // Only the servers answer bulk requests. Another source, such as an archive, answers only `fetch`.
      if (ask === this.#deps.ask) await this.readAuthors(fetched.value);
      const authorAt: AuthorAt = async (user, head) => {
        if (this.#stateAt(user, head) === undefined) await this.refreshUser(user, ask);
        return this.#stateAt(user, head);
      };
      const before = chain.entries.length;
      const extension = await extendPool(chain, fetched.value, this.verify, authorAt);
      this.#pools.keep(chain);
      return this.#persist('pool', chain, before, extension);
    });
  }

  /**
   * Verifies and adds a chain entry that a node pushed. If a new member wrote the entry, `evidence` is that member's
   * user chain. Returns false if the chain must be fetched, because it is not stored here or lacks earlier entries.
   */
  async addPushedChainEntry(
    name: ChainName,
    ref: Ref,
    chainEntry: StoredChainEntry,
    evidence: readonly StoredChainEntry[] = [],
  ): Promise<boolean> {
    const page = (
      chain: ChainName,
      of: Ref,
      chainEntries: readonly StoredChainEntry[],
    ): ServerFrame => {
      return { type: 'chain', re: 0, chain, ref: of, from: 0, links: chainEntries, more: 0 };
    };
    const { ask } = this.#deps;
    if (name === 'user') {
      if (this.user(ref) === undefined) return false;
      return (await this.refreshUser(ref, ask, page(name, ref, [chainEntry]))) === 'ok';
    }
    const opened = peekPoolStatement(chainEntry.envelope);
    if (!opened.ok || this.pool(ref) === undefined) return false;
    const { user } = opened.value.author;
    if (evidence.length > 0 && this.user(user) === undefined) {
      await this.refreshUser(user, ask, page('user', user, evidence));
    }
    return (await this.refreshPool(ref, ask, page(name, ref, [chainEntry]))) === 'ok';
  }

  /** Adds a chain entry that this device created and a node accepted, without fetching it. */
  async addAcceptedChainEntry(
    name: ChainName,
    ref: Ref,
    chainEntry: StoredChainEntry,
  ): Promise<void> {
    await this.#queues.run(`${name}/${toHex(ref[1])}`, async () => {
      const own = { ref, entries: [], states: [] };
      const skipVerification = async () => true;
      if (name === 'user') {
        const chain: UserChain = this.user(ref) ?? own;
        const before = chain.entries.length;
        const extension = await extendUser(chain, [chainEntry], skipVerification);
        this.#users.keep(chain);
        await this.#persist(name, chain, before, extension);
      } else {
        const chain: PoolChain = this.pool(ref) ?? own;
        const authorAt: AuthorAt = async (user, head) => this.#stateAt(user, head);
        const before = chain.entries.length;
        const extension = await extendPool(chain, [chainEntry], skipVerification, authorAt);
        this.#pools.keep(chain);
        await this.#persist(name, chain, before, extension);
      }
    });
  }

  /**
   * Says how a peer's head relates to this device's copy of the pool's chain. 'other' means a different hash at a known
   * seq. That proves no fork, because anybody can invent a hash; only a signed entry does.
   */
  comparePeerHead(ref: Ref, head: Head): 'same' | 'older' | 'newer' | 'other' {
    const chain = this.pool(ref);
    const state = chain?.states[head[0]];
    if (chain === undefined || state === undefined) return 'newer';
    if (!equalBytes(state.head, head[1])) return 'other';
    return head[0] === newestState(chain).seq ? 'same' : 'older';
  }

  readonly verify = async (checks: readonly SignatureCheck[]): Promise<boolean> => {
    const { crypto } = this.#deps;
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

  /** Stores the verified chain entries, even if a later entry of the same page was invalid. */
  async #persist(
    name: ChainName,
    chain: UserChain | PoolChain,
    before: number,
    extension: Result<Extension>,
  ): Promise<Refreshed> {
    const writes = chain.entries.slice(before).map((chainEntry, i) => {
      const row = encodeCbor({ ref: chain.ref, ...chainEntry });
      return this.#deps.writer.put(rowKeys.chainEntry(name, chain.ref[1], before + i), row);
    });
    await Promise.all(writes);
    const id = `${name}/${toHex(chain.ref[1])}`;
    const isNewer = isOfNewerVersion(extension);
    const wasNewer = isNewer ? this.#needingUpdate.has(id) : this.#needingUpdate.delete(id);
    if (isNewer) this.#needingUpdate.add(id);
    if (writes.length > 0 || isNewer !== wasNewer) this.#deps.onChanged(name, chain.ref);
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
    // If this write fails, the fork is found again when a node or a peer sends it.
    this.#deps.writer.putUnawaited(rowKeys.fork(name, ref[1]), evidence);
    this.#deps.onChanged(name, ref);
  }

  #updateServerHead(name: ChainName, ref: Ref, stored: unknown, fetched: Fetched): void {
    const id = `${name}/${toHex(ref[1])}`;
    if (fetched === 'offline') return;
    const isUnknown = !fetched.ok && fetched.code === 'CHAIN_UNKNOWN' && stored !== undefined;
    const serverHead = fetched.ok ? fetched.head : isUnknown ? 'unknown' : undefined;
    if (serverHead === undefined) this.#serverHeads.delete(id);
    else this.#serverHeads.set(id, serverHead);
  }
}

function isOfNewerVersion(extension: Result<Extension>): boolean {
  return !extension.ok && extension.code === 'CHAIN_UNKNOWN_KIND';
}

/** The newest stored chain entry is fetched again, to detect a conflicting history. */
function refetchSeq(chain: UserChain | PoolChain | undefined): number {
  return chain === undefined ? 0 : chain.states.length - 1;
}
