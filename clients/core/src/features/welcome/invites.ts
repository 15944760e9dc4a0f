// [WEL-3] to [WEL-6] What the chains and rules say about the welcome of an invite.

import {
  type Bytes,
  equalBytes,
  findMember,
  peekPoolStatement,
  peekUserStatement,
  toHex,
} from '@rockpool/protocol';
import { deviceEndings } from '../../identity/chains/ended-devices.ts';
import type { Parts } from '../../mailbox/mail/parts.ts';
import type { Room } from '../../pool/room.ts';
import { INVITE_LIFE_MS } from '../../pool/rules/hiding-invite.ts';
import { USED_UP_WAIT_MS, WELCOMES_MAX } from './limits.ts';

export interface Invite {
  readonly seq: number;
  readonly hash: Bytes;
  readonly key: Bytes;
  /** As its author has signed it. */
  readonly time: number;
  readonly expiry: number;
}

const statesOf = ({ host, ref }: Room) => host.chains.pool(ref)?.states ?? [];

export function inviteAt({ host, ref }: Room, seq: number): Invite | undefined {
  const link = host.chains.pool(ref)?.links[seq];
  const peeked = link && peekPoolStatement(link.envelope);
  if (!peeked?.ok) return undefined;
  const { statement, hash } = peeked.value;
  return statement.kind === 'pool.invite' ? { ...statement, hash } : undefined;
}

function inviteWithId(room: Room, id: string): Invite | undefined {
  const seq = statesOf(room).findLastIndex(({ head }) => toHex(head) === id);
  return inviteAt(room, seq);
}

export function inviteWithKey(room: Room, key: Bytes): Invite | undefined {
  const entry = room.members.state.invites.find((it) => equalBytes(it.key, key));
  return entry && inviteWithId(room, toHex(entry.hash));
}

/** The invites to whose welcomes records may be added now, the newest first. */
export function invitesToFill(parts: Parts): readonly Invite[] {
  const { room } = parts;
  if (!parts.switch.isOn || room.authors.chatPeople !== undefined) return [];
  return room.members
    .openInvites(room.host.session.nowMs())
    .slice(-WELCOMES_MAX)
    .flatMap(({ id }) => inviteWithId(room, id) ?? [])
    .filter((invite) => !hasAnybodyEndedSince(room, invite))
    .reverse();
}

function hasAnybodyEndedSince(room: Room, invite: Invite): boolean {
  const { members, host } = room;
  const then = statesOf(room)[invite.seq];
  if (then === undefined || then.former?.length !== members.state.former?.length) return true;
  return members.state.members.some(({ user }) => {
    const chain = host.chains.user(user);
    const seq = chain === undefined ? -1 : deviceEndings(chain).newestSeq;
    const link = chain?.links[seq];
    if (link === undefined || seq <= (findMember(then, user)?.userHead[0] ?? -1)) return false;
    const peeked = peekUserStatement(link.envelope);
    const statement = peeked.ok ? peeked.value.statement : undefined;
    const signedMs = statement?.kind === 'user.change' ? statement.time : Infinity;
    return link.time >= then.timeMs || signedMs >= invite.time;
  });
}

export function givesHistory({ rules, keeping }: Room, { time, expiry }: Invite): boolean {
  // A device from which messages are hidden may not have the setting yet.
  const isHidden = rules.current.history !== 'all' || keeping.isWithholding;
  return !isHidden && expiry - time !== INVITE_LIFE_MS.sinceJoining;
}

/** Whether nobody will read the welcome any more. */
export function isOver({ room, box }: Parts, { hash, seq, expiry }: Invite): boolean {
  const { invites, members } = room.members.state;
  const entry = invites.find((it) => equalBytes(it.hash, hash));
  const nowMs = room.host.session.nowMs();
  if (entry === undefined || expiry <= nowMs) return true;
  if (entry.usesLeft > 0) return false;
  const withStatus = new Set(box.ofKind('status').map(({ account }) => toHex(account)));
  return members.every(
    ({ user, joinedSeq }) =>
      joinedSeq < seq ||
      withStatus.has(toHex(user[1])) ||
      nowMs > (statesOf(room)[joinedSeq]?.timeMs ?? 0) + USED_UP_WAIT_MS,
  );
}
