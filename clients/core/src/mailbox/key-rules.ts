// [BOX-6] to [BOX-9] What the chains and rules say about a key: whether it may seal, and who may get it. An instance is a snapshot,
// which is replaced when a chain or a rule changes.

import { type Bytes, encodeCbor, equalBytes, POOL_MEMBERS_MAX, toHex } from '@rockpool/protocol';
import { deviceRevocations, outlastsRevocations } from '../identity/chains/ended-devices.ts';
import type { Member, PoolDevice } from '../pool/members/members.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import type { Written } from '../pool/rules/rules.ts';
import { type KeyStatement, SHORT_ID_BYTES } from './forms.ts';

/** The `before` of a key that all present members may get. */
export const FOR_ALL = Number.POSITIVE_INFINITY;

/** [PER-8] This ending marks a key for people, which the keys that releases up to 0.3.0 stored lack. No member has its id. */
const FOR_PEOPLE = [new Uint8Array(32), 0, new Uint8Array(SHORT_ID_BYTES)] as const;

/** [PER-8] Whether the key may be granted to a person's key. */
export function isForPeople({ endings: [first] }: KeyStatement): boolean {
  return first !== undefined && equalBytes(first[0], FOR_PEOPLE[0]);
}

/** [CHAT-10] The partner of a chat, while mail waits for their join. */
export function invitedTo({ members, rules, deps }: OpenPool): Member | undefined {
  const { invitee } = members;
  const isInvited = invitee && members.openInvites(deps.session.nowMs()).length > 0;
  return isInvited && rules.current.history === 'all' ? invitee : undefined;
}

export class KeyRules {
  readonly revocations: KeyStatement['endings'];
  /** A removal may have happened that the chains here do not show, so no key can cover it. */
  readonly mayMissRemoval: boolean;
  readonly #openPool: OpenPool;
  readonly #encodedRevocations: Bytes;
  /** The late members (hex), with the seq and time of their last join. */
  readonly #late = new Map<string, { readonly seq: number; readonly ms: number }>();
  readonly #excluding = new WeakMap<KeyStatement, boolean>();

  constructor(openPool: OpenPool) {
    const { members, rules, authors, deps } = openPool;
    const all = [...members.all()];
    this.#openPool = openPool;
    // An invitee keeps the keys that they were granted, so their endings count also while no invite is open.
    const holders = [...members.all().values(), ...(members.invitee ? [members.invitee] : [])];
    this.revocations = [
      FOR_PEOPLE,
      ...holders.flatMap((member) => this.#revocationOf(member)),
    ].slice(-POOL_MEMBERS_MAX);
    this.#encodedRevocations = encodeCbor(this.revocations);
    const isSuspended = ([id, { revocation }]: [string, PoolDevice]) =>
      !revocation && members.isRemoved(id);
    this.mayMissRemoval =
      members.doubtsInvitee ||
      (authors.chatPeople?.length === 1 && members.invitee === undefined) ||
      members.isNewer ||
      deps.chains.isNewer('pool', openPool.ref) ||
      all.some(([, { devices }]) => [...devices].some(isSuspended));
    const opened = authors.openedChat;
    for (const [user, { entry }] of all) {
      const seq = entry.joinedSeq;
      // The invite counts too, because the setting that hides the history may not be here yet.
      const wasTold = authors.wasInvitedWithoutHistory(seq) && !rules.wasOpenedSince(seq);
      const isLate = wasTold || rules.hidesHistoryFrom(seq) === true;
      if (isLate) this.#late.set(user, { seq, ms: this.#states[seq]?.timeMs ?? 0 });
      else if (opened && !opened.people.includes(user))
        this.#late.set(user, { seq: opened.seq, ms: opened.timeMs });
    }
  }

  get #states() {
    return this.#openPool.deps.chains.pool(this.#openPool.ref)?.states ?? [];
  }

  #revocationOf({ entry: { user } }: Member): KeyStatement['endings'] {
    const chain = this.#openPool.deps.chains.user(user);
    const seq = chain === undefined ? -1 : deviceRevocations(chain).newestSeq;
    const hash = chain?.states[seq]?.head;
    return hash === undefined ? [] : [[user[1], seq, hash.slice(0, SHORT_ID_BYTES)]];
  }

  get hasLateMembers(): boolean {
    return this.#late.size > 0;
  }

  /** When the last late member joined; 0 if there is none. */
  get lastLateJoinMs(): number {
    return Math.max(0, ...[...this.#late.values()].map(({ ms }) => ms));
  }

  /** The highest `before` of a key that may seal what was written then. */
  beforeFor(written: Written): number {
    const { authors, keeping } = this.#openPool;
    if (authors.openedChat && keeping.isPrivate(written)) return authors.openedChat.seq;
    const { poolSeq, ms } = written;
    const later = [...this.#late.values()].filter((join) => poolSeq < join.seq && ms < join.ms);
    return Math.min(FOR_ALL, ...later.map(({ seq }) => seq));
  }

  /** Whether a member (hex) may get keys with this `before`. */
  admits(user: string, before: number): boolean {
    return (this.#late.get(user)?.seq ?? -1) < before;
  }

  /** Whether the key reaches exactly the members that a key with this `before` would reach. */
  hasSameAudience(key: KeyStatement, before: number): boolean {
    return [...this.#late.values()].every(({ seq }) => seq < key.before === seq < before);
  }

  /** [BOX-7] Whether the key is safe from all who have ended, as far as this device knows. */
  excludesAllEnded(key: KeyStatement): boolean {
    const excludesAllEnded = this.#excluding.get(key) ?? this.#excludesAllEnded(key);
    this.#excluding.set(key, excludesAllEnded);
    return excludesAllEnded;
  }

  #excludesAllEnded(key: KeyStatement): boolean {
    const { members } = this.#openPool;
    const maker = members.device(toHex(key.device));
    const endedThen = this.#states[key.head[0]]?.former?.length ?? 0;
    return (
      maker !== undefined &&
      maker.revocation === undefined &&
      outlastsRevocations(this.#openPool.deps.chains.user(maker.user), maker.entry.expiry) &&
      members.has(maker.user) &&
      // Its maker has the key, whatever `before` says.
      this.admits(toHex(maker.user[1]), key.before) &&
      this.hasHead(key) &&
      endedThen === (members.state.former?.length ?? 0) &&
      equalBytes(encodeCbor(key.endings), this.#encodedRevocations)
    );
  }

  hasHead({ head: [seq, hash] }: KeyStatement): boolean {
    const state = this.#states[seq];
    return state !== undefined && equalBytes(state.head, hash);
  }

  /** The members for whom the key names an ending that their chain here does not have. */
  unknownRevocations(key: KeyStatement): readonly Member[] {
    const { members, deps } = this.#openPool;
    return key.endings.flatMap(([user, seq, hash]) => {
      const isInvitee = members.invitee && equalBytes(members.invitee.entry.user[1], user);
      const member = isInvitee ? members.invitee : members.all().get(toHex(user));
      const head = member && deps.chains.user(member.entry.user)?.states[seq]?.head;
      const isKnown = head !== undefined && equalBytes(head.subarray(0, SHORT_ID_BYTES), hash);
      return member === undefined || isKnown ? [] : [member];
    });
  }

  /** [BOX-8] The people who may get the key. A device that is behind must not give it to one that its maker has left out. */
  peopleOf(key: KeyStatement): readonly Member[] {
    if (!this.hasHead(key)) return [];
    const unknown = new Set(this.unknownRevocations(key));
    const invited = invitedTo(this.#openPool);
    return [
      ...this.#openPool.members.all(),
      ...(invited ? [[toHex(invited.entry.user[1]), invited] as const] : []),
    ]
      .filter(([user, member]) => !unknown.has(member) && this.admits(user, key.before))
      .map(([, member]) => member);
  }

  /** The devices of those people that may get it. */
  recipientsOf(key: KeyStatement): readonly PoolDevice[] {
    const { members, deps } = this.#openPool;
    return this.peopleOf(key).flatMap((member) => {
      const awaited =
        member === members.invitee
          ? members.inviteeDevices(deps.session.nowMs())
          : members.awaitedDevices(member, deps.session.nowMs());
      return [...member.devices]
        .filter(
          ([id, { entry }]) =>
            entry.capability === 'full' && (this.#openPool.device(id) || awaited.includes(id)),
        )
        .map(([, device]) => device);
    });
  }
}
