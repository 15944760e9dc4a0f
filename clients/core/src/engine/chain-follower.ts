// Keeps the chains of this device's account and pools up to date. All chains are read after each authentication, and a
// single chain when a node reports that it has grown. A read that is refused for a temporary reason is retried later.

import {
  equalRefs,
  findMember,
  type Ref,
  type Refusal,
  type ServerFrame,
  toHex,
} from '@rockpool/protocol';
import { logOf } from '../base/log.ts';
import { type FirstPages, readChainsConcurrently } from '../identity/chains/fetch-chain-entries.ts';
import { restoreChains } from '../identity/chains/restore-chains.ts';
import { newestState } from '../identity/chains/stored-chain.ts';
import { isTransient } from '../net/session/next-try.ts';
import type { Ask } from '../net/session/node-request.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import { addedDeviceNotices } from './device-notices.ts';
import { MEMBERS_READ_MAX, POOLS_OPENING_MAX } from './limits.ts';
import { LostChainEntries } from './lost-chain-entries.ts';
import type { AttemptResult, Retries } from './retries.ts';
import type { SignedIn, SignedInDeps } from './signed-in.ts';
import { say } from './texts.ts';

type Changed = Extract<ServerFrame, { type: 'changed' }>;

const REFRESH_PAUSE_MS = 2_000;
const MEMBERS_PAUSE_MS = 60_000;
/** Stored chains are decoded at their first use, so the loop yields after this many pools to let the page render. */
const POOLS_PER_TURN = 20;
/** The last refresh is remembered for at most this many chains. */
const REFRESHES_REMEMBERED_MAX = 1_000;

export class ChainFollower {
  readonly lost: LostChainEntries;
  readonly #engine: SignedInDeps;
  readonly #retries: Retries;
  /**
   * The index in the account's chain from which the person must still be notified of added devices. Earlier entries
   * have been announced, or existed before the engine started.
   */
  #chainEntriesAnnounced: number | undefined;
  /** The first page of each member's chain, which `readAll` fetches ahead for `readMembersOfSmallPools`. */
  #memberPages: FirstPages = new Map();
  /** Maps a user id in hex to the time when the user's chain was last read because a device seemed to have expired. */
  readonly #lapsedReadMs = new Map<string, number>();
  readonly #reading = new Set<Promise<void>>();
  /** Maps a pool or user id in hex to the last refresh of its chain. */
  readonly #refreshes = new Map<
    string,
    { readonly atMs: number; readonly done: Promise<unknown> }
  >();

  constructor(engine: SignedInDeps, retries: Retries) {
    this.#engine = engine;
    this.#retries = retries;
    this.lost = new LostChainEntries(engine, retries);
  }

  /**
   * Reads all chains after a socket was authenticated, because changes may have been missed while offline. `watching`
   * resolves once the socket has subscribed to changes. The chains are read only then, so no change falls in between.
   */
  async readAll(watching?: Promise<void>): Promise<AttemptResult> {
    const { session, chains, platform } = this.#engine;
    this.#memberPages = new Map();
    const [answer, members] = await Promise.all([
      session.request({ type: 'pools' }),
      this.#membersOfSmallPools(),
      watching,
    ]);
    if (answer === 'offline' || !answer.ok) return answer;
    const me = this.#engine.account()?.user;
    if (answer.value.type !== 'pools' || me === undefined) return undefined;
    const listed = new Set(answer.value.pools.map(([, id]) => toHex(id)));
    const others = chains.poolRefs().filter(([, id]) => !listed.has(toHex(id)));
    const pages = await chains.firstPages([me, ...members], [...answer.value.pools, ...others]);
    if (!(pages instanceof Map)) return pages;
    this.#memberPages = pages;
    await this.#readOwnChain(pages);
    const { pools } = answer.value;
    const isMany = pools.filter((ref) => !this.#isKnown(ref)).length > POOLS_OPENING_MAX;
    const queue = isMany && platform.poolsSleep ? this.#engine.signedIn : undefined;
    // Verifying many chains takes seconds on a phone, so a new device shows the person's saved list of pools first.
    const ordered = queue ? await queue.inListOrder(pools) : pools;
    await chains.readAuthors(
      [...pages.values()].flatMap((it) => (it.chain === 'pool' ? it.links : [])),
    );
    const read = (ref: Ref) => session.online && this.#readPool(ref, pages, queue);
    await readChainsConcurrently([...ordered, ...others.filter((ref) => this.#isKnown(ref))], read);
    if (!session.online) return 'offline';
    // [CLI-32] After a new sign-in, the store may have pools that the person has left, and that are neither listed nor
    // open. Reading them opens them, so that they get erased.
    const remaining = others.filter((ref) => !this.#isKnown(ref));
    logOf(platform, 'engine').spawn(
      readChainsConcurrently(remaining, read),
      'A pool that was left is erased later.',
    );
    if (session.hello?.grace !== undefined)
      await this.#retries.run('restore', () => this.#restoreAll());
    await this.lost.check();
    return undefined;
  }

  /** Uploads all chain entries to servers that were restored from a backup and so have forgotten this device. */
  async restoreUnknownDevice(ask: Ask): Promise<void> {
    const { chains, platform } = this.#engine;
    const account = this.#engine.account();
    if (account === undefined) return;
    const { clock } = platform;
    await restoreChains({ chains, ask, clock, isUnknownDevice: true }, account.user);
  }

  async #restoreAll(): Promise<AttemptResult> {
    const { chains, platform, session } = this.#engine;
    let refused: AttemptResult;
    const ask: Ask = async (request) => {
      const answer = await session.request(request);
      if (answer !== 'offline' && !answer.ok && isTransient(answer.code)) refused = answer;
      return answer;
    };
    for (const ref of chains.poolRefs()) {
      const chain = chains.pool(ref);
      for (const { user } of chain === undefined ? [] : newestState(chain).members) {
        await chains.refreshUser(user, ask);
      }
    }
    await restoreChains({ chains, ask, clock: platform.clock }, this.#engine.account()?.user);
    return refused;
  }

  /** Reads the new chain entries of an open pool. */
  refreshPool(ref: Ref): Promise<void> {
    return this.#retries.run(`pool/${toHex(ref[1])}`, () => this.#engine.chains.refreshPool(ref));
  }

  #refreshUser(ref: Ref, pages?: FirstPages): Promise<void> {
    return this.#retries.run(`user/${toHex(ref[1])}`, () =>
      this.#engine.chains.refreshUser(ref, undefined, takePage(pages, ref)),
    );
  }

  async #refreshUsers(users: readonly Ref[], known: FirstPages = new Map()): Promise<void> {
    const { chains, session } = this.#engine;
    const asked = await chains.firstPages(users.filter(([, id]) => !known.has(toHex(id))));
    // If the combined request is refused, each chain is fetched separately, with retries.
    const pages = new Map([...known, ...(asked instanceof Map ? asked : [])]);
    await readChainsConcurrently(users, (user) => session.online && this.#refreshUser(user, pages));
  }

  /**
   * Refreshes a pool's chain, and then the chain of `user`, whose device is unknown. Without `user`, the chains of all
   * members are refreshed.
   */
  async refreshThrottled(pool: Ref, user?: Ref): Promise<void> {
    const id = toHex(pool[1]);
    await this.#throttled(id, () => this.refreshPool(pool));
    if (user !== undefined) await this.#throttled(toHex(user[1]), () => this.#refreshUser(user));
    else await this.#throttled(`members/${id}`, () => this.#readMembers(pool), MEMBERS_PAUSE_MS);
  }

  /**
   * Reads the members' chains, because they may have added or removed devices while this device was offline. Large
   * pools are skipped, because they have hundreds of chains. There, this device hears of changes from its peers, or
   * reads a member's chain when it needs that member's devices.
   */
  async readMembersOfSmallPools(): Promise<void> {
    const known = this.#memberPages;
    this.#memberPages = new Map();
    if (this.#engine.session.online)
      await this.#refreshUsers(await this.#membersOfSmallPools(), known);
    for (const openPool of this.#engine.openPools.values()) await this.readLapsedMembers(openPool);
    await this.lost.check();
  }

  /**
   * [CLI-50] In a large pool, reads the chains of members who have a device that seems to have expired. The device may
   * have extended its sign-in, which only the member's own chain would show.
   */
  async readLapsedMembers({ members }: PoolInstance): Promise<void> {
    const { session } = this.#engine;
    if (members.all().size <= MEMBERS_READ_MAX || !session.online) return;
    const lapsed = [...members.all().values()]
      .filter(({ entry, devices }) => {
        const readMs = this.#lapsedReadMs.get(toHex(entry.user[1])) ?? 0;
        return [...devices].some(
          ([
            id,
            {
              entry: { expiry, capability },
              revocation,
            },
          ]) =>
            expiry > readMs &&
            expiry <= session.nowMs() &&
            capability === 'full' &&
            !revocation &&
            !members.renewedAs(id),
        );
      })
      .map(({ entry }) => entry.user);
    if (lapsed.length > 0) await this.#refreshUsers(lapsed);
    if (this.#lapsedReadMs.size >= REFRESHES_REMEMBERED_MAX) this.#lapsedReadMs.clear();
    if (session.online)
      for (const [, id] of lapsed) this.#lapsedReadMs.set(toHex(id), session.nowMs());
  }

  async #membersOfSmallPools(): Promise<readonly Ref[]> {
    const { chains, platform } = this.#engine;
    const me = this.#engine.account()?.user;
    if (me === undefined) return [];
    const users = new Map<string, Ref>();
    for (const [at, ref] of chains.poolRefs().entries()) {
      // A hidden page does not yield, because its timers are throttled and it renders nothing.
      if ((at + 1) % POOLS_PER_TURN === 0 && platform.visibility?.isHidden() === false)
        await new Promise<void>((resolve) => platform.clock.after(0, resolve));
      const state = chains.pool(ref)?.states.at(-1);
      if (!state || state.members.length > MEMBERS_READ_MAX || !findMember(state, me)) continue;
      for (const { user } of state.members) users.set(toHex(user[1]), user);
    }
    users.delete(toHex(me[1]));
    return [...users.values()];
  }

  /**
   * Reads the chains of all members, because nodes do not report changes made while this device was offline. Former
   * members are included, because they may have added devices before they left.
   */
  async #readMembers(pool: Ref): Promise<void> {
    const { chains } = this.#engine;
    const chain = chains.pool(pool);
    if (chain === undefined) return;
    const { members, former = [] } = newestState(chain);
    // The members who left last come first, because they are the likeliest to have records that are still on their way.
    await this.#refreshUsers([...members, ...former.toReversed()].map(({ user }) => user));
  }

  #throttled(
    id: string,
    refresh: () => Promise<unknown>,
    pauseMs = REFRESH_PAUSE_MS,
  ): Promise<unknown> {
    const now = this.#engine.platform.clock.nowMs();
    const before = this.#refreshes.get(id);
    if (before !== undefined && now - before.atMs < pauseMs) return before.done;
    const done = refresh();
    if (this.#refreshes.size >= REFRESHES_REMEMBERED_MAX) this.#refreshes.clear();
    this.#refreshes.set(id, { atMs: now, done });
    return done;
  }

  /** Resolves when all chains that nodes have reported so far are read. */
  async pendingReads(): Promise<void> {
    await Promise.allSettled(this.#reading);
  }

  /** Handles a node's report that a chain has grown. The report may include the new chain entry. */
  onChanged(changed: Changed): Promise<void> {
    const reading = this.#readChanged(changed).finally(() => this.#reading.delete(reading));
    this.#reading.add(reading);
    return reading.then(() => this.lost.onChanged(changed.ref));
  }

  async #readChanged({ chain, ref, link: chainEntry, evidence }: Changed): Promise<void> {
    const me = this.#engine.account()?.user;
    const isMine = me !== undefined && equalRefs(ref, me);
    const { chains } = this.#engine;
    const isFollowed = chain === 'pool' ? this.#isKnown(ref) : !isMine;
    if (chainEntry !== undefined && isFollowed) {
      if (await chains.addPushedChainEntry(chain, ref, chainEntry, evidence)) return;
    }
    if (chain === 'pool') await this.#readPool(ref);
    else if (isMine) await this.#readOwnChain();
    else await this.#refreshUser(ref);
  }

  #readOwnChain(pages?: FirstPages): Promise<void> {
    return this.#retries.run('account', () => this.#readOwnChainOnce(pages));
  }

  /** Reads the account's chain, and announces devices that the person's other devices have added. */
  async #readOwnChainOnce(pages?: FirstPages): Promise<AttemptResult> {
    const { chains } = this.#engine;
    const account = this.#engine.account();
    if (account === undefined) return undefined;
    this.#chainEntriesAnnounced ??= chains.user(account.user)?.entries.length;
    const refreshed = await chains.refreshUser(
      account.user,
      undefined,
      takePage(pages, account.user),
    );
    const chain = chains.user(account.user);
    if (chain === undefined) return refreshed;
    // The notices start after the last announced entry, not at the chain's length before this refresh, because other
    // code may have added entries in between.
    const from = this.#chainEntriesAnnounced ?? chain.entries.length;
    this.#chainEntriesAnnounced = chain.entries.length;
    for (const update of addedDeviceNotices(chain, from, account.device))
      this.#engine.notify('info', update);
    return refreshed;
  }

  #readPool(ref: Ref, pages?: FirstPages, queue?: SignedIn): Promise<void> {
    return this.#retries.run(`open/${toHex(ref[1])}`, () => this.#readPoolOnce(ref, pages, queue));
  }

  #isKnown(pool: Ref): boolean {
    return this.#engine.pools.has(toHex(pool[1]));
  }

  async #readPoolOnce(ref: Ref, pages?: FirstPages, queue?: SignedIn): Promise<AttemptResult> {
    const { chains } = this.#engine;
    const refreshed = await chains.refreshPool(ref, undefined, takePage(pages, ref));
    const isNew = chains.pool(ref) !== undefined && !this.#isKnown(ref);
    if (isNew && !queue?.enqueueOpen(ref)) await this.#engine.openPool(ref);
    if (typeof refreshed !== 'string') this.#notifyRefusal(refreshed);
    return refreshed;
  }

  #notifyRefusal(refusal: Refusal): void {
    if (refusal.code === 'CHAIN_FORK' || refusal.code === 'CHAIN_SIGNATURE') {
      this.#engine.notify('bad', say('invalidHistory'));
    }
  }
}

/** A prefetched page is used for one attempt only. The next attempt asks the node. */
function takePage(pages: FirstPages | undefined, [, id]: Ref): ServerFrame | undefined {
  const page = pages?.get(toHex(id));
  pages?.delete(toHex(id));
  return page;
}
