// Applies `pool.end`, `pool.role` and `pool.withdraw`: checks who may end a membership, change a role or withdraw an
// invite, and computes the pool's next state.

import { equalBytes } from '../encoding/bytes.ts';
import { accept, type Refusal, type Result, refuse } from '../encoding/result.ts';
import type { Ref } from '../encoding/schema.ts';
import { equalRefs, findDevice } from './position.ts';
import type { FormerMember, MemberEntry, PoolState, UserState } from './state-rows.ts';
import type { PoolEnd, PoolRoleChange, PoolWithdraw } from './statements.ts';

export function findMember(state: PoolState, user: Ref): MemberEntry | undefined {
  return state.members.find((member) => equalRefs(member.user, user));
}

/** Returns the user's most recent membership that has ended. */
export function findFormerMember(state: PoolState, user: Ref): FormerMember | undefined {
  return state.former?.findLast((member) => equalRefs(member.user, user));
}

/** Ends a membership. For a former member the state stays the same: the statement only corrects where that member's logs end. */
export function endMember(
  state: PoolState,
  statement: PoolEnd,
  author: UserState,
): Result<PoolState> {
  const ending = findMember(state, statement.author.user);
  if (ending === undefined) return refuse('CHAIN_AUTHORITY', 'the author is no member');
  const isOwn = equalRefs(statement.user, ending.user);
  if (statement.device !== undefined) {
    // The device must already be revoked in its user's chain. Otherwise a thief with one device could end the logs of
    // the same user's other devices.
    const isRevoked = findDevice(author, statement.device)?.ended !== undefined;
    if (!isOwn || !isRevoked) {
      return refuse('CHAIN_AUTHORITY', 'only a device that its own user has shut out can be ended');
    }
    return accept(withoutInvitesOf(state, ending));
  }
  const ended = findMember(state, statement.user);
  if (ended === undefined) {
    if (findFormerMember(state, statement.user) === undefined) {
      return refuse('CHAIN_UNKNOWN', 'no such member');
    }
    return ending.role === 'owner'
      ? accept(state)
      : refuse('CHAIN_AUTHORITY', 'only owners may end the logs of a former member');
  }
  const refusal = isOwn ? undefined : refuseUnlessMayOverrule(ending, ended);
  if (refusal !== undefined) return refusal;
  if (state.members.length > 1 && isLastOwner(state, ended)) {
    return refuse('CHAIN_AUTHORITY', 'the last owner cannot leave while others are members');
  }
  const { user, joinedSeq, userHead } = ended;
  const former = [...(state.former ?? []), { user, joinedSeq, userHead, endedSeq: statement.seq }];
  const members = state.members.filter((member) => member !== ended);
  return accept({ ...withoutInvitesOf(state, ended), members, former });
}

export function changeRole(
  state: PoolState,
  { author, user, role, seq }: PoolRoleChange,
): Result<PoolState> {
  const changing = findMember(state, author.user);
  const changed = findMember(state, user);
  if (changing?.role !== 'owner') return refuse('CHAIN_AUTHORITY', 'only owners may change a role');
  if (changed === undefined) return refuse('CHAIN_UNKNOWN', 'no such member');
  if (changed.role === role) return refuse('CHAIN_USED', 'the member has this role already');
  if (role === 'owner')
    return accept(withMember(state, changed, { ...changed, role, ownerSeq: seq }));
  const refusal = changed === changing ? undefined : refuseUnlessMayOverrule(changing, changed);
  if (refusal !== undefined) return refusal;
  if (isLastOwner(state, changed)) return refuse('CHAIN_AUTHORITY', 'a pool needs an owner');
  const { ownerSeq: _former, ...member } = changed;
  return accept(withMember(withoutInvitesOf(state, changed), changed, { ...member, role }));
}

export function withdrawInvite(
  state: PoolState,
  { author, invite: hash }: PoolWithdraw,
): Result<PoolState> {
  if (findMember(state, author.user)?.role !== 'owner') {
    return refuse('CHAIN_AUTHORITY', 'only owners may withdraw an invite');
  }
  const withdrawn = state.invites.find((invite) => equalBytes(invite.hash, hash));
  if (withdrawn === undefined) {
    return refuse('CHAIN_EXPIRED', 'there is no such invite, or it has expired');
  }
  if (withdrawn.usesLeft === 0) return refuse('CHAIN_USED', 'the invite has been used');
  return accept({ ...state, invites: state.invites.filter((invite) => invite !== withdrawn) });
}

/**
 * Drops all invites if the member is an owner. An owner may have created or seen any invite, and the state does not say
 * which.
 */
function withoutInvitesOf(state: PoolState, member: MemberEntry): PoolState {
  return member.role === 'owner' ? { ...state, invites: [] } : state;
}

/** An owner may remove ordinary members, and may remove or demote anybody who became an owner later. */
export function mayOverrule(author: MemberEntry, other: MemberEntry): boolean {
  return (
    author.role === 'owner' && (other.role === 'member' || ownerSince(author) < ownerSince(other))
  );
}

function refuseUnlessMayOverrule(author: MemberEntry, other: MemberEntry): Refusal | undefined {
  return mayOverrule(author, other)
    ? undefined
    : refuse('CHAIN_AUTHORITY', 'only an owner of longer standing may end or lower this member');
}

function ownerSince({ ownerSeq, joinedSeq }: MemberEntry): number {
  return ownerSeq ?? joinedSeq;
}

function isLastOwner(state: PoolState, member: MemberEntry): boolean {
  return (
    member.role === 'owner' && state.members.every((it) => it === member || it.role !== 'owner')
  );
}

function withMember(state: PoolState, before: MemberEntry, after: MemberEntry): PoolState {
  return { ...state, members: state.members.map((member) => (member === before ? after : member)) };
}
