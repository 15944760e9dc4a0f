// The private chats of this device, put together from its open pools.

import type { PoolRoom } from '../../pool/pool-room.ts';
import type { Id } from '../../view/entries.ts';
import type { ChatView } from './api.ts';
import { ChatRoom } from './chat-room.ts';
import type { Thread } from './threads.ts';

export interface Chat {
  readonly partner: Id;
  readonly state: ChatView['state'];
  /** The pool that is listed, and to which messages are written. */
  readonly main: ChatRoom;
  /** Further pools of the same two people, including those that this person has left. */
  readonly others: readonly ChatRoom[];
  readonly threads: readonly Thread[];
  /** The shared pool in which whispers reach the partner. */
  readonly through: ChatRoom | undefined;
}

export class ChatList {
  readonly #rooms: ReadonlyMap<string, PoolRoom>;
  readonly #parts = new WeakMap<PoolRoom, ChatRoom>();
  /** By partner: the pool in which the person has last chosen them. */
  readonly chosenIn = new Map<Id, Id>();

  constructor(rooms: ReadonlyMap<string, PoolRoom>) {
    this.#rooms = rooms;
  }

  add(room: PoolRoom): ChatRoom {
    const part = new ChatRoom(room);
    this.#parts.set(room, part);
    return part;
  }

  #all(): readonly ChatRoom[] {
    return [...this.#rooms.values()].flatMap((room) => this.#parts.get(room) ?? []);
  }

  reaches(shared: PoolRoom, userId: Id): boolean {
    return this.#parts.get(shared)?.reaches(userId) === true;
  }

  /** The threads of all pools, also those for which there is no chat yet. */
  threads(): readonly Thread[] {
    const all = this.#all();
    const partners = new Set(all.flatMap((it) => (it.room.isMember && it.partner) || []));
    return all.flatMap((it) => it.threads(partners));
  }

  isBlocked(userId: Id): boolean {
    return this.#all().some(({ room }) => room.ignored.isBlocked(userId));
  }

  chats(threads = this.threads()): readonly Chat[] {
    const all = this.#all();
    return [...Map.groupBy(all, (it) => it.partner)].flatMap(([partner, pools]) => {
      const [main, ...others] = pools.toSorted(byRank);
      if (partner === undefined || !main?.room.isMember) return [];
      const own = threads.filter((it) => it.partner === partner);
      const usedId = own[0]?.poolId ?? this.chosenIn.get(partner);
      const shared = all.filter((it) => it.reaches(partner));
      const through = shared.find(({ room }) => room.id === usedId) ?? shared[0];
      const isOpen = through === undefined ? main.hasPartner : main.isOpen;
      const state = isOpen ? 'open' : through === undefined ? 'ended' : 'starting';
      return { partner, state, main, others, threads: own, through } satisfies Chat;
    });
  }

  with(partner: Id): Chat | undefined {
    return this.chats().find((it) => it.partner === partner);
  }

  /** The chat to which this pool belongs. It is quick for other pools. */
  of(poolId: Id): Chat | undefined {
    const room = this.#rooms.get(poolId);
    const partner = room && this.#parts.get(room)?.partner;
    return partner === undefined ? undefined : this.with(partner);
  }
}

/** [CHAT-4] Sorts pools that both people are in first, and then by id, so that their devices choose the same one. */
function byRank(a: ChatRoom, b: ChatRoom): number {
  const rank = (it: ChatRoom) => (!it.room.isMember ? 2 : it.hasPartner ? 0 : 1);
  return rank(a) - rank(b) || (a.room.id < b.room.id ? -1 : 1);
}
