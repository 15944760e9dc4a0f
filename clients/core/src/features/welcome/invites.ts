// [WEL-3] to [WEL-6] Decides for each invite whether its welcome gets new records, whether it includes messages, and
// when it ends. The inputs are the chains and the pool's history setting.

import {
  type Bytes,
  equalBytes,
  findMember,
  INVITE_LIFE_MAX_MS,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  toHex,
} from '@rockpool/protocol';
import { deviceRevocations } from '../../identity/chains/ended-devices.ts';
import type { Components } from '../../mailbox/mail/components.ts';
import { tagOf } from '../../mailbox/statuses.ts';
import { membershipChange } from '../../pool/members/membership-change.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { hidesHistory } from '../../pool/rules/hiding-invite.ts';
import type { Id } from '../../view/entries.ts';
import { USED_UP_WAIT_MS, WELCOMES_MAX } from './limits.ts';

export interface Invite {
  readonly seq: number;
  readonly hash: Bytes;
  readonly key: Bytes;
  /** The creation time, as stated and signed by the invite's author. */
  readonly time: number;
  /** The invite's welcome ends at this time. */
  readonly expiry: number;
  readonly hides: boolean;
  /** Returns the tag (an HMAC of the log's key) that identifies a log in the stream names of this invite's welcome. */
  tagOf(logKey: string): Bytes;
}

/**
 * Caches invites by their chain entry. Each new message causes a pass over all welcomes, which would otherwise cost an
 * HMAC for each log and invite.
 */
const readInvites = new WeakMap<object, Invite>();

const statesOf = ({ deps, ref }: OpenPool) => deps.chains.pool(ref)?.states ?? [];

export function inviteAt({ deps, ref }: OpenPool, seq: number): Invite | undefined {
  const link = deps.chains.pool(ref)?.entries[seq];
  if (link === undefined) return undefined;
  if (readInvites.has(link)) return readInvites.get(link);
  const peeked = peekPoolStatement(link.envelope);
  if (!peeked.ok) return undefined;
  const { statement, hash } = peeked.value;
  if (statement.kind !== 'pool.invite') return undefined;
  // The expiry is capped, so that an unused invite does not cost an extra upload of every message for a year.
  const expiry = Math.min(statement.expiry, statement.time + INVITE_LIFE_MAX_MS);
  const invite = { ...statement, hash, expiry, hides: hidesHistory(statement), tagOf: tags(hash) };
  readInvites.set(link, invite);
  return invite;
}

function tags(secret: Bytes): Invite['tagOf'] {
  const byLog = new Map<string, Bytes>();
  return (logKey) => {
    const tag = byLog.get(logKey) ?? tagOf(logKey, secret);
    byLog.set(logKey, tag);
    return tag;
  };
}

function inviteWithId(openPool: OpenPool, id: string): Invite | undefined {
  const seq = statesOf(openPool).findLastIndex(({ head }) => toHex(head) === id);
  return inviteAt(openPool, seq);
}

export function inviteWithKey(openPool: OpenPool, key: Bytes): Invite | undefined {
  const entry = openPool.members.state.invites.find((it) => equalBytes(it.key, key));
  return entry && inviteWithId(openPool, toHex(entry.hash));
}

function invitesWithWelcome(components: Components) {
  const { openPool } = components;
  if (!components.switch.isOn || openPool.authors.chatPeople !== undefined) return [];
  return openPool.members.openInvites(openPool.deps.session.nowMs());
}

/**
 * Returns up to WELCOMES_MAX invites whose welcomes may get new records. Multi-person invites have priority, so that a
 * link posted to a group keeps its welcome when many single-use invites follow.
 */
export function invitesToFill(components: Components): readonly Invite[] {
  const { openPool } = components;
  return invitesWithWelcome(components)
    .toSorted((a, b) => Number(a.usesLeft > 1) - Number(b.usesLeft > 1))
    .slice(-WELCOMES_MAX)
    .flatMap(({ id }) => inviteWithId(openPool, id) ?? [])
    .filter((it) => it.expiry > openPool.deps.session.nowMs() && !hasRevocationSince(openPool, it))
    .reverse();
}

/** [WEL-5] Returns the open multi-person invites whose welcomes are no longer updated. */
export function staleInviteIds(components: Components): readonly Id[] {
  const { openPool } = components;
  return invitesWithWelcome(components).flatMap(({ id, usesLeft }) => {
    const invite = usesLeft > 1 ? inviteWithId(openPool, id) : undefined;
    return invite && hasRevocationSince(openPool, invite) ? id : [];
  });
}

function endedSince({ members }: OpenPool, invite: Invite) {
  return members.state.former?.filter(({ endedSeq }) => endedSeq > invite.seq) ?? [];
}

/** Returns the people whose membership has ended since the invite was created. */
export function leaversSince(openPool: OpenPool, invite: Invite): readonly Ref[] {
  return endedSince(openPool, invite).map(({ user }) => user);
}

/**
 * People who left voluntarily do not count as removed. They could rejoin with the invite link anyway, so its welcome
 * may keep getting new messages.
 */
function wasAnybodyRemovedSince(openPool: OpenPool, invite: Invite): boolean {
  const { chains } = openPool.deps;
  const chain = chains.pool(openPool.ref);
  return endedSince(openPool, invite).some(({ user, endedSeq }) => {
    const end = chain && membershipChange(chain, endedSeq);
    const mayHideRevocation = chains.isForked('user', user) || chains.isNewer('user', user);
    return end === undefined || mayHideRevocation || !equalBytes(end.author, end.user);
  });
}

function hasRevocationSince(openPool: OpenPool, invite: Invite): boolean {
  const { members, deps } = openPool;
  const then = statesOf(openPool)[invite.seq];
  if (then === undefined || wasAnybodyRemovedSince(openPool, invite)) return true;
  const people = [
    ...members.state.members.map(({ user }) => user),
    ...leaversSince(openPool, invite),
  ];
  return people.some((user) => {
    const chain = deps.chains.user(user);
    const seq = chain === undefined ? -1 : deviceRevocations(chain).newestSeq;
    const link = chain?.entries[seq];
    if (link === undefined || seq <= (findMember(then, user)?.userHead[0] ?? -1)) return false;
    const peeked = peekUserStatement(link.envelope);
    const statement = peeked.ok ? peeked.value.statement : undefined;
    const signedMs = statement?.kind === 'user.change' ? statement.time : Infinity;
    return link.time >= then.timeMs || signedMs >= invite.time;
  });
}

export function givesHistory({ rules, keeping }: OpenPool, { hides }: Invite): boolean {
  // `isWithholding` is checked too, because a device from which messages are hidden may not have the history setting
  // yet.
  const isHidden = rules.current.history !== 'all' || keeping.isWithholding;
  return !isHidden && !hides;
}

/** Returns true once nobody will read the invite's welcome any more. */
export function isOver(
  { openPool, namespace }: Components,
  { hash, seq, expiry }: Invite,
): boolean {
  const { invites, members } = openPool.members.state;
  const entry = invites.find((it) => equalBytes(it.hash, hash));
  const nowMs = openPool.deps.session.nowMs();
  if (entry === undefined || expiry <= nowMs) return true;
  if (entry.usesLeft > 0) return false;
  const withStatus = new Set(namespace.ofKind('status').map(({ account }) => toHex(account)));
  return members.every(
    ({ user, joinedSeq }) =>
      joinedSeq < seq ||
      withStatus.has(toHex(user[1])) ||
      nowMs > (statesOf(openPool)[joinedSeq]?.timeMs ?? 0) + USED_UP_WAIT_MS,
  );
}
