// Answers who wrote a record, and what the pool's chain says about the author at that point.

import { findMember, type PoolState, type Ref, toHex } from '@rockpool/protocol';
import { countBefore } from '../../base/sorted-index.ts';
import type { Chains } from '../../identity/chains/chains.ts';
import type { UserChain } from '../../identity/chains/stored-chain.ts';
import {
  deviceOf,
  type Position,
  positionOf,
  type StoredRecord,
} from '../../records/logs/device-log.ts';
import { joinsWithoutHistory } from '../rules/hiding-invite.ts';
import { chatIn, type OpenedChat } from './chat-chain.ts';
import type { Members } from './members.ts';

/** Identifies an entry of the pool's chain by its seq and time. */
interface ChainPosition {
  readonly seq: number;
  readonly timeMs: number;
}

export interface Absence {
  /** The chain entry with which the person left, or undefined for the period before their first join. */
  readonly left: ChainPosition | undefined;
  readonly joined: ChainPosition;
}

export class RecordAuthors {
  readonly #chains: Pick<Chains, 'pool' | 'user'>;
  readonly #pool: Ref;
  readonly #members: Members;
  /**
   * These two maps cache `wasInvitedWithoutHistory` and `hasMemberWithoutHistory`. The key is the chain's state object,
   * not its seq, because a forked chain has different states at the same seq.
   */
  readonly #hidingJoins = new WeakMap<object, boolean>();
  readonly #hidingStates = new WeakMap<object, boolean>();
  /** Caches a person's absences, keyed by the chain's state after their last join. */
  readonly #absences = new WeakMap<object, readonly Absence[]>();
  #lastChat: { readonly state: object; readonly chat: ReturnType<typeof chatIn> } | undefined;
  #partner: string | undefined;
  /** [REC-15] Returns true if the record lies beyond the point at which its log was ended, and has no ruling yet. */
  readonly isUnconfirmed: (position: Position) => boolean;

  constructor(
    chains: Pick<Chains, 'pool' | 'user'>,
    pool: Ref,
    members: Members,
    isUnconfirmed: (position: Position) => boolean,
  ) {
    this.isUnconfirmed = isUnconfirmed;
    this.#chains = chains;
    this.#pool = pool;
    this.#members = members;
  }

  /** Returns the member or former member (hex id) who owns the device (hex id). */
  readonly userOf = (device: string): string | undefined => {
    const user = this.#members.device(device)?.user;
    return user && toHex(user[1]);
  };

  readonly authorOf = ({ logKey }: StoredRecord): string | undefined =>
    this.userOf(deviceOf(logKey));

  /** Returns true if the record was written by an owner and is not unconfirmed. */
  readonly isByOwner = (record: StoredRecord): boolean =>
    this.citesOwnership(record) && !this.isUnconfirmed(positionOf(record));

  /**
   * Returns true if the record's author was an owner at the chain entry that the record cites. This is exact only for
   * second logs: a first log cites the newest join, and so misses later changes of roles.
   */
  citesOwnership({ logKey, header }: Pick<StoredRecord, 'logKey' | 'header'>): boolean {
    const user = this.#members.device(deviceOf(logKey))?.user;
    const state = this.#states[header.poolSeq];
    return user !== undefined && state !== undefined && findMember(state, user)?.role === 'owner';
  }

  /** Returns the chain of a member (hex id). */
  chainOf(user: string): UserChain | undefined {
    const member = this.#members.all().get(user);
    return member && this.#chains.user(member.entry.user);
  }

  /** Returns the id (hex) of any one device of a member (hex id). */
  deviceOf(user: string): string | undefined {
    return this.#members.all().get(user)?.devices.keys().next().value;
  }

  /** Returns true if a device (hex id) may have newer keys. */
  isReplaced(device: string): boolean {
    const former = this.#members.formerOf(device);
    // If a device renews its keys from A to B, and is then restored from a backup that still has A, it renews A again,
    // to C. B is then out of date too, although the chain has no renewal of B.
    const hasTwin = former !== undefined && this.#members.isRenewedTwice(former);
    return this.#members.renewedAs(device) !== undefined || hasTwin;
  }

  isMember(user: string): boolean {
    return this.#members.all().has(user);
  }

  /** Returns true if a user (hex id) is currently an owner, or was an owner at this time. */
  isOrWasOwner(user: string, timeMs: number): boolean {
    if (this.#members.all().get(user)?.entry.role === 'owner') return true;
    const states = this.#states;
    const { members = [] } = states[countBefore(states, (it) => it.timeMs <= timeMs) - 1] ?? {};
    return members.some((member) => member.role === 'owner' && toHex(member.user[1]) === user);
  }

  /** Returns true if this state is on the chain's current branch, and no later chain entry has changed the owners. */
  hasSameOwnersSince(state: PoolState): boolean {
    const ownersIn = ({ members }: PoolState) =>
      members.flatMap(({ role, user }) => (role === 'owner' ? toHex(user[1]) : [])).join();
    const [owners, since] = [ownersIn(state), this.#states.slice(state.seq)];
    return since[0] === state && since.every((it) => ownersIn(it) === owners);
  }

  /** Returns the seq and time of the chain entry with which a member (hex id) last joined. */
  joiningOf(user: string): { readonly seq: number; readonly timeMs: number } | undefined {
    const seq = this.#members.all().get(user)?.entry.joinedSeq;
    return seq === undefined ? undefined : { seq, timeMs: this.#states[seq]?.timeMs ?? 0 };
  }

  get owners(): number {
    return this.#members.state.members.filter(({ role }) => role === 'owner').length;
  }

  /** Returns the periods in which the user of a device (hex id) was not a member, oldest first. Each period ends with a join. */
  absencesOf(device: string): readonly Absence[] {
    const { user, joinedSeq: first } = this.#members.device(device) ?? {};
    if (user === undefined || first === undefined) return [];
    const last = this.#members.all().get(toHex(user[1]))?.entry.joinedSeq ?? first;
    const state = this.#states[last];
    if (state === undefined) return [];
    const absences = this.#absences.get(state) ?? absencesIn(this.#states, user, first, last);
    this.#absences.set(state, absences);
    return absences;
  }

  /** Returns true if the invite of the join with this seq says that the pool hides its history. */
  wasInvitedWithoutHistory(seq: number): boolean {
    const [chain, state] = [this.#chains.pool(this.#pool), this.#states[seq]];
    if (chain === undefined || state === undefined) return false;
    const hides = this.#hidingJoins.get(state) ?? joinsWithoutHistory(chain, seq);
    this.#hidingJoins.set(state, hides);
    return hides;
  }

  /**
   * Returns true if a current member has joined with an invite that hides the history. The setting behind that invite
   * may not have reached this device yet.
   */
  get hasMemberWithoutHistory(): boolean {
    const { state } = this.#members;
    const hides =
      this.#hidingStates.get(state) ??
      state.members.some(({ joinedSeq }) => this.wasInvitedWithoutHistory(joinedSeq));
    this.#hidingStates.set(state, hides);
    return hides;
  }

  /** [CHAT-1] If the pool is a private chat, returns all users (hex ids) who have ever been in it. */
  get chatPeople(): readonly string[] | undefined {
    return this.openedChat ? undefined : this.#chat?.people;
  }

  /** [CHAT-7] Sets the user (hex id) for whom this device's user has created the chat. */
  setChatPartner(user: string | undefined): void {
    this.#partner = user;
    this.#lastChat = undefined;
  }

  get openedChat(): OpenedChat | undefined {
    return this.#chat?.opened;
  }

  get #chat() {
    const { state, isOwn } = this.#members;
    if (this.#lastChat?.state !== state) {
      const chainEntries = isOwn ? undefined : this.#chains.pool(this.#pool)?.entries;
      this.#lastChat = { state, chat: chainEntries && chatIn(chainEntries, this.#partner) };
    }
    return this.#lastChat.chat;
  }

  get #states() {
    return this.#chains.pool(this.#pool)?.states ?? [];
  }
}

function absencesIn(states: readonly PoolState[], user: Ref, first: number, last: number) {
  const absences: Absence[] = [];
  let left: ChainPosition | undefined;
  for (const state of states.slice(first, last + 1)) {
    const now = { seq: state.seq, timeMs: state.timeMs };
    const member = findMember(state, user);
    if (member === undefined) left ??= now;
    else if (member.joinedSeq === state.seq) {
      absences.push({ left, joined: now });
      left = undefined;
    }
  }
  return absences;
}
