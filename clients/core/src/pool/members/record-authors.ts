// Who wrote a record, and what the pool's chain says about them at that point.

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

/** A link of the pool's chain. */
interface Moment {
  readonly seq: number;
  readonly timeMs: number;
}

export interface Absence {
  /** Undefined before a person's first join. */
  readonly left: Moment | undefined;
  readonly joined: Moment;
}

export class RecordAuthors {
  readonly #chains: Pick<Chains, 'pool' | 'user'>;
  readonly #pool: Ref;
  readonly #members: Members;
  /** The key is the chain's state after a join, because another branch of the chain would not share that object. */
  readonly #hidingJoins = new WeakMap<object, boolean>();
  readonly #hidingStates = new WeakMap<object, boolean>();
  /** By the state after a person's last join. */
  readonly #absences = new WeakMap<object, readonly Absence[]>();
  #lastChat: { readonly state: object; readonly chat: ReturnType<typeof chatIn> } | undefined;
  #partner: string | undefined;
  /** [REC-15] */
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

  /** The member or former member (hex) who owns the device (hex). */
  readonly userOf = (device: string): string | undefined => {
    const user = this.#members.device(device)?.user;
    return user && toHex(user[1]);
  };

  readonly authorOf = ({ logKey }: StoredRecord): string | undefined =>
    this.userOf(deviceOf(logKey));

  /** Whether the record has an owner's rights. */
  readonly isByOwner = (record: StoredRecord): boolean =>
    this.citesOwnership(record) && !this.isUnconfirmed(positionOf(record));

  /** Whether its author was an owner at the link that it cites. Only records of second logs cite the newest link. */
  citesOwnership({ logKey, header }: Pick<StoredRecord, 'logKey' | 'header'>): boolean {
    const user = this.#members.device(deviceOf(logKey))?.user;
    const state = this.#states[header.poolSeq];
    return user !== undefined && state !== undefined && findMember(state, user)?.role === 'owner';
  }

  /** The chain of a member (hex). */
  chainOf(user: string): UserChain | undefined {
    const member = this.#members.all().get(user);
    return member && this.#chains.user(member.entry.user);
  }

  /** Any device (hex) of a member (hex). */
  deviceOf(user: string): string | undefined {
    return this.#members.all().get(user)?.devices.keys().next().value;
  }

  /** Whether a device (hex) may have newer keys. */
  isReplaced(device: string): boolean {
    const former = this.#members.formerOf(device);
    // A restored backup renews the former keys again, and so replaces the first renewal too.
    const hasTwin = former !== undefined && this.#members.isRenewedTwice(former);
    return this.#members.renewedAs(device) !== undefined || hasTwin;
  }

  isMember(user: string): boolean {
    return this.#members.all().has(user);
  }

  /** Whether a user (hex) is an owner now, or was one at this time. */
  isOrWasOwner(user: string, timeMs: number): boolean {
    if (this.#members.all().get(user)?.entry.role === 'owner') return true;
    const states = this.#states;
    const { members = [] } = states[countBefore(states, (it) => it.timeMs <= timeMs) - 1] ?? {};
    return members.some((member) => member.role === 'owner' && toHex(member.user[1]) === user);
  }

  /** Whether the chain continues this state, and no later link has changed who the owners are. */
  hasSameOwnersSince(state: PoolState): boolean {
    const ownersIn = ({ members }: PoolState) =>
      members.flatMap(({ role, user }) => (role === 'owner' ? toHex(user[1]) : [])).join();
    const [owners, since] = [ownersIn(state), this.#states.slice(state.seq)];
    return since[0] === state && since.every((it) => ownersIn(it) === owners);
  }

  /** The link by which a member (hex) last joined. */
  joiningOf(user: string): { readonly seq: number; readonly timeMs: number } | undefined {
    const seq = this.#members.all().get(user)?.entry.joinedSeq;
    return seq === undefined ? undefined : { seq, timeMs: this.#states[seq]?.timeMs ?? 0 };
  }

  get owners(): number {
    return this.#members.state.members.filter(({ role }) => role === 'owner').length;
  }

  /** The periods in which the owner of a device (hex) was not a member, each ending with a join. The oldest comes first. */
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

  /** Whether the invite of the join with this seq says that the pool hides its history. */
  wasInvitedWithoutHistory(seq: number): boolean {
    const [chain, state] = [this.#chains.pool(this.#pool), this.#states[seq]];
    if (chain === undefined || state === undefined) return false;
    const hides = this.#hidingJoins.get(state) ?? joinsWithoutHistory(chain, seq);
    this.#hidingJoins.set(state, hides);
    return hides;
  }

  /** Whether a present member has joined with such an invite. The setting behind it may not be here yet. */
  get hasMemberWithoutHistory(): boolean {
    const { state } = this.#members;
    const hides =
      this.#hidingStates.get(state) ??
      state.members.some(({ joinedSeq }) => this.wasInvitedWithoutHistory(joinedSeq));
    this.#hidingStates.set(state, hides);
    return hides;
  }

  /** [CHAT-1] All who have ever been in the pool (hex), if it is a private chat. */
  get chatPeople(): readonly string[] | undefined {
    return this.openedChat ? undefined : this.#chat?.people;
  }

  /** [CHAT-7] The user (hex) for whom this person has made the chat. */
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
  let left: Moment | undefined;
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
