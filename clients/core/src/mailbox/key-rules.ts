// [BOX-6] to [BOX-9] Decides whether a mailbox key may be used to encrypt, and who may get it. A "late" member is one
// from whom earlier messages are hidden. A key's `before` is a seq of the pool's chain: late members get the key only
// if they joined before it. An instance is a snapshot, and is replaced when a chain or a setting changes.

import {
  type Bytes,
  encodeCbor,
  equalBytes,
  POOL_MEMBERS_MAX,
  type Ref,
  toHex,
} from '@rockpool/protocol';
import { deviceRevocations, outlastsRevocations } from '../identity/chains/ended-devices.ts';
import type { Member, PoolDevice } from '../pool/members/members.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import type { Written } from '../pool/rules/rules.ts';
import { type KeyStatement, SHORT_ID_BYTES } from './forms.ts';

/** A key with this `before` value may be given to all current members. */
export const FOR_ALL = Number.POSITIVE_INFINITY;

/**
 * [PER-8] A dummy first entry in a key's list of revocations, with an id that no member has. It marks a key that may be
 * wrapped for person keys as well as for devices. Keys from releases up to 0.3.0 lack it.
 */
const PERSON_KEY_MARKER = [new Uint8Array(32), 0, new Uint8Array(SHORT_ID_BYTES)] as const;

/** [PER-8] Returns whether the key may be wrapped for a person key. */
export function isForPeople({ endings: [first] }: KeyStatement): boolean {
  return first !== undefined && equalBytes(first[0], PERSON_KEY_MARKER[0]);
}

/** [CHAT-10] Returns the person who is invited to a private chat, if messages should be uploaded before they join. */
export function invitedTo({ members, rules, deps }: OpenPool): Member | undefined {
  const { invitee } = members;
  const isInvited = invitee && members.openInvites(deps.session.nowMs()).length > 0;
  return isInvited && rules.current.history === 'all' ? invitee : undefined;
}

export class KeyRules {
  readonly revocations: KeyStatement['endings'];
  /**
   * This is true if a member or device may have been removed without this device's chains showing it. No key is then
   * safe to encrypt with.
   */
  readonly mayMissRemoval: boolean;
  readonly #openPool: OpenPool;
  readonly #encodedRevocations: Bytes;
  /** Maps each late member (hex), from whom earlier messages are hidden, to the seq and time of the member's last join. */
  readonly #lateJoins = new Map<string, { readonly seq: number; readonly ms: number }>();
  readonly #excludesAllEndedCache = new WeakMap<KeyStatement, boolean>();

  constructor(openPool: OpenPool) {
    const { members, rules, authors, deps } = openPool;
    const all = [...members.all()];
    this.#openPool = openPool;
    // The person invited to a private chat may already have keys. Revocations of their devices therefore count like a
    // member's, even after the invite has ended.
    const holders = [...members.all().values(), ...(members.invitee ? [members.invitee] : [])];
    this.revocations = [
      PERSON_KEY_MARKER,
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
      // The invite is checked too, because the setting that hides the history may not have arrived yet.
      const wasTold = authors.wasInvitedWithoutHistory(seq) && !rules.wasOpenedSince(seq);
      const isLate = wasTold || rules.hidesHistoryFrom(seq) === true;
      if (isLate) this.#lateJoins.set(user, { seq, ms: this.#states[seq]?.timeMs ?? 0 });
      else if (opened && !opened.people.includes(user))
        this.#lateJoins.set(user, { seq: opened.seq, ms: opened.timeMs });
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
    return this.#lateJoins.size > 0;
  }

  /** Returns the time at which the last late member joined, or 0 if there is no late member. */
  get lastLateJoinMs(): number {
    return Math.max(0, ...[...this.#lateJoins.values()].map(({ ms }) => ms));
  }

  /** Returns the `before` for a record's key, chosen so that no member from whom the record is hidden gets that key. */
  beforeFor(written: Written): number {
    const { authors, keeping } = this.#openPool;
    if (authors.openedChat && keeping.isPrivate(written)) return authors.openedChat.seq;
    const { poolSeq, ms } = written;
    const later = [...this.#lateJoins.values()].filter(
      (join) => poolSeq < join.seq && ms < join.ms,
    );
    return Math.min(FOR_ALL, ...later.map(({ seq }) => seq));
  }

  /** Returns whether a member (hex) may get keys with the given `before`. */
  admits(user: string, before: number): boolean {
    return (this.#lateJoins.get(user)?.seq ?? -1) < before;
  }

  /** Returns whether the members who may get `key` are exactly those who may get a key with the given `before`. */
  hasSameAudience(key: KeyStatement, before: number): boolean {
    return [...this.#lateJoins.values()].every(({ seq }) => seq < key.before === seq < before);
  }

  /** [BOX-7] Returns whether no revoked device or former member has the key, as far as this device knows. */
  excludesAllEnded(key: KeyStatement): boolean {
    const excludesAllEnded = this.#excludesAllEndedCache.get(key) ?? this.#excludesAllEnded(key);
    this.#excludesAllEndedCache.set(key, excludesAllEnded);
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
      // The key's creator must be admitted too, because the creator has the key whatever `before` says.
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

  /** Returns the chains that must be read to learn all revocations that the key names. */
  unknownChains(key: KeyStatement): readonly Ref[] {
    return this.unknownRevocations(key).map(({ entry }) => entry.user);
  }

  /** Returns the members for whom the key names a revocation that this device's copy of their chain does not have. */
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

  /**
   * [BOX-8] Returns the people who may get the key. A person is left out if the key's creator knew of a revocation in
   * their chain that this device has not seen, because this device might then wrap the key for the revoked device.
   */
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

  /** Returns the devices that may get the key, among the devices of the people from `peopleOf`. */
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
