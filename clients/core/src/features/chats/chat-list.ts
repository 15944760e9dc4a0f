// Derives this device's private chats from its pools.

import { toHex } from '@rockpool/protocol';
import type { FeatureContext } from '../../engine/context.ts';
import { chatIn } from '../../pool/members/chat-chain.ts';
import type { ListedPool, OpenPool } from '../../pool/open-pool.ts';
import { isTextOrFile } from '../../pool/relations/aggregate-entry.ts';
import type { Id } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import type { ChatView } from './api.ts';
import { type Thread, threadsIn } from './by-whisper/threads.ts';
import { type ChatMemo, type ChatPool, sleepingChatPool } from './chat-pool.ts';
import { type Invite, inviteIn } from './invites.ts';
import { PoolChats } from './pool-chats.ts';

export interface Chat<Pool = ChatPool> {
  readonly partner: Id;
  readonly state: ChatView['state'];
  /** The main pool is shown in the list of pools, and new messages are written to it. */
  readonly main: Pool;
  /** A chat has several pools if both people started it. These are the others, including any this person has left. */
  readonly others: readonly Pool[];
  readonly threads: readonly Thread[];
  /** Lists the invites from both people, oldest first. */
  readonly invites: readonly Invite[];
  /** Both people are members of this ordinary pool, so invites can be whispered to the partner there. */
  readonly through: Pool | undefined;
}

/** All pools of an `OpenChat` are open rather than asleep. */
export type OpenChat = Chat<PoolChats>;

export class ChatList {
  readonly #engine: Pick<FeatureContext, 'pools' | 'sleep' | 'chains'>;
  readonly #plugins = new WeakMap<ListedPool, ChatPool | undefined>();
  /** For each partner, the map has the pool from which the person last started the chat. */
  readonly chosenIn = new Map<Id, Id>();

  constructor(engine: Pick<FeatureContext, 'pools' | 'sleep' | 'chains'>) {
    this.#engine = engine;
  }

  add(openPool: OpenPool, memo: ChatMemo | undefined): PoolChats {
    const plugin = new PoolChats(openPool, memo);
    this.#plugins.set(openPool, plugin);
    return plugin;
  }

  onAsleep(pool: ListedPool): void {
    this.#plugins.set(pool, sleepingChatPool(pool));
  }

  pool(id: Id): ChatPool | undefined {
    const pool = this.#engine.pools.get(id);
    return pool && this.#plugins.get(pool);
  }

  #all(): readonly ChatPool[] {
    return [...this.#engine.pools.values()].flatMap((pool) => this.#plugins.get(pool) ?? []);
  }

  /** Returns the chat whispers of all pools, by partner. Includes pools that were left, and chats not yet accepted. */
  threads(): readonly Thread[] {
    const all = this.#all();
    const partners = new Set(all.flatMap((it) => (it.openPool.isMember && it.partner) || []));
    return all.flatMap(({ openPool, whispers }) =>
      whispers.length > 0 ? threadsIn(openPool.id, whispers, partners) : [],
    );
  }

  /** Returns the invites from and to this person in all pools, oldest first. */
  invites(): readonly Invite[] {
    return this.#all()
      .flatMap(({ openPool, whispers }) =>
        whispers.flatMap((it) => inviteIn(openPool.id, it) ?? []),
      )
      .sort((a, b) => a.whisper.timeMs - b.whisper.timeMs);
  }

  /** Returns whether the invite is addressed to this person, and they have not been a member of its pool since it was sent. */
  isUnanswered({ whisper, poolId }: Invite): boolean {
    const isMember = this.#engine.pools.get(poolId)?.isMember;
    return !whisper.mine && !isMember && whisper.timeMs > (this.pool(poolId)?.leftMs ?? 0);
  }

  /**
   * Returns true for an empty chat pool that names no partner. Such a useless pool is left over if the page closes
   * between creating the pool and naming the partner.
   */
  isUnfinished({ id, members, entries }: PoolView): boolean {
    const pool = members.length === 1 ? this.pool(id) : undefined;
    if (pool === undefined || pool.partner !== undefined || entries.some(isTextOrFile))
      return false;
    return chatIn(this.#engine.chains.pool(pool.openPool.ref)?.entries ?? [])?.people.length === 1;
  }

  /** Opens the pools that may be a chat with `userId`, because a pool is recognised as a chat only once it has been opened. */
  async openPossibleChats(userId: Id): Promise<void> {
    const { pools, chains, sleep } = this.#engine;
    const possible = [...pools.values()].filter(({ ref, summary }) => {
      const members = (summary?.isUnopened && chains.pool(ref)?.states.at(-1)?.members) || [];
      return members.length === 2 && members.some(({ user }) => toHex(user[1]) === userId);
    });
    await Promise.all(possible.map(({ id }) => sleep.wake(id)));
  }

  /** Returns a pool or chat in which this person can whisper to `userId`, preferring one whose mailbox is on. */
  reaching(userId: Id, among = this.#all()): ChatPool | undefined {
    const pools = among.filter((it) => it.reaches(userId));
    return pools.find(({ openPool }) => openPool.view().mailbox?.isOn) ?? pools[0];
  }

  /** A block applies to all pools, so it is enough to look at any one of them. */
  isBlocked(userId: Id): boolean {
    const [any] = this.#engine.pools.values();
    return any?.values.ignored().get(userId) === 'blocked';
  }

  chats(threads = this.threads(), all = this.invites()): readonly Chat[] {
    const poolsWith = Map.groupBy(this.#all(), (it) => it.partner);
    const threadsWith = Map.groupBy(threads, (it) => it.partner);
    const invitesWith = Map.groupBy(all, (it) => it.kind !== 'pool' && it.other);
    return [...poolsWith].flatMap(([partner, pools]) => {
      const [main, ...others] = partner === undefined ? [] : pools.toSorted(mainPoolFirst);
      if (partner === undefined || !main?.openPool.isMember) return [];
      const own = threadsWith.get(partner) ?? [];
      const used = this.pool(own[0]?.poolId ?? this.chosenIn.get(partner) ?? '');
      const through =
        used?.partner === undefined && used?.reaches(partner)
          ? used
          : this.reaching(partner, poolsWith.get(undefined) ?? []);
      const isOpen = through === undefined ? main.hasPartner : main.isOpen;
      const state = isOpen ? 'open' : through === undefined ? 'ended' : 'starting';
      const invites = invitesWith.get(partner) ?? [];
      return { partner, state, main, others, threads: own, invites, through } satisfies Chat;
    });
  }

  with(partner: Id): Chat | undefined {
    return this.chats().find((it) => it.partner === partner);
  }

  /** Returns the chat to which the pool belongs. The call is cheap for a pool that is no chat. */
  of(poolId: Id): Chat | undefined {
    const partner = this.pool(poolId)?.partner;
    return partner === undefined ? undefined : this.with(partner);
  }

  /** Runs the work while all pools of a chat are open. Resolves to undefined if the chat is gone by then. */
  async whileOpen<T>(partner: Id, work: (chat: OpenChat) => Promise<T>): Promise<T | undefined> {
    const chat = this.with(partner);
    if (chat === undefined) return undefined;
    const ids = poolsOf(chat).map(({ openPool }) => openPool.id);
    // The chat may have gained another pool while its known pools were opening.
    return this.#engine.sleep.whileOpen(ids, () =>
      isOpen(chat) ? work(chat) : this.whileOpen(partner, work),
    );
  }
}

function poolsOf({ main, others, through }: Chat): readonly ChatPool[] {
  return [main, ...others, ...(through ? [through] : [])];
}

function isOpen(chat: Chat): chat is OpenChat {
  return poolsOf(chat).every((it) => it instanceof PoolChats);
}

/**
 * [CHAT-12] Sorts the pools that both people are in first, and then by id, so that both people's devices choose the
 * same main pool.
 */
function mainPoolFirst(a: ChatPool, b: ChatPool): number {
  const rank = (it: ChatPool) => (!it.openPool.isMember ? 2 : it.hasPartner ? 0 : 1);
  return rank(a) - rank(b) || (a.openPool.id < b.openPool.id ? -1 : 1);
}
