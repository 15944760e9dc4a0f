// [WEL-3] to [WEL-6] What the chains and rules say about the welcome of an invite.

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
  /** As its author has signed it. */
  readonly time: number;
  /** When its welcome ends. */
  readonly expiry: number;
  readonly hides: boolean;
  /** The name of a log in its welcome. */
  tagOf(logKey: string): Bytes;
}

/** By their links. Each message makes a pass over all welcomes, which would otherwise cost an HMAC for each log and invite. */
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
  // An invite that nobody uses must not cost a further upload of every message for a year.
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

/** The invites to whose welcomes records may be added now. Adding people one by one must not displace a link that is posted. */
export function invitesToFill(components: Components): readonly Invite[] {
  const { openPool } = components;
  return invitesWithWelcome(components)
    .toSorted((a, b) => Number(a.usesLeft > 1) - Number(b.usesLeft > 1))
    .slice(-WELCOMES_MAX)
    .flatMap(({ id }) => inviteWithId(openPool, id) ?? [])
    .filter(
      (it) => it.expiry > openPool.deps.session.nowMs() && !hasAnybodyEndedSince(openPool, it),
    )
    .reverse();
}

/** [WEL-5] The open invites for several people whose welcomes have stopped. */
export function staleInviteIds(components: Components): readonly Id[] {
  const { openPool } = components;
  return invitesWithWelcome(components).flatMap(({ id, usesLeft }) => {
    const invite = usesLeft > 1 ? inviteWithId(openPool, id) : undefined;
    return invite && hasAnybodyEndedSince(openPool, invite) ? id : [];
  });
}

function endedSince({ members }: OpenPool, invite: Invite) {
  return members.state.former?.filter(({ endedSeq }) => endedSeq > invite.seq) ?? [];
}

/** The people whose membership has ended since the invite. */
export function leaversSince(openPool: OpenPool, invite: Invite): readonly Ref[] {
  return endedSince(openPool, invite).map(({ user }) => user);
}

/** Whoever has left by themselves could join again with the link, so its welcome tells them nothing that is kept from them. */
function wasAnybodyRemovedSince(openPool: OpenPool, invite: Invite): boolean {
  const { chains } = openPool.deps;
  const chain = chains.pool(openPool.ref);
  return endedSince(openPool, invite).some(({ user, endedSeq }) => {
    const end = chain && membershipChange(chain, endedSeq);
    const mayHideRevocation = chains.isForked('user', user) || chains.isNewer('user', user);
    return end === undefined || mayHideRevocation || !equalBytes(end.author, end.user);
  });
}

function hasAnybodyEndedSince(openPool: OpenPool, invite: Invite): boolean {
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
  // A device from which messages are hidden may not have the setting yet.
  const isHidden = rules.current.history !== 'all' || keeping.isWithholding;
  return !isHidden && !hides;
}

/** Whether nobody will read the welcome any more. */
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
