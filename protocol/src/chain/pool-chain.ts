// Validates the entries of a pool's chain, which define the pool's members. Each entry cites the head of its author's
// user chain, and the caller provides the author's state at exactly that head.

import { type Bytes, equalBytes, toHex } from '../encoding/bytes.ts';
import { signInput } from '../encoding/hash.ts';
import { accept, type Refusal, type Result, refuse } from '../encoding/result.ts';
import type { Head, Ref } from '../encoding/schema.ts';
import {
  INVITE_LIFE_DEFAULT_MS,
  INVITE_LIFE_MAX_MS,
  PERSONAL_INVITE_LIFE_MAX_MS,
  POOL_INVITES_OPEN_MAX,
  POOL_MEMBERS_MAX,
} from '../limits.ts';
import { type OpenPoolEnvelope, peekPoolStatement } from './envelope.ts';
import { isP256Point } from './p256-point.ts';
import {
  changeRole,
  endMember,
  findFormerMember,
  findMember,
  withdrawInvite,
} from './pool-members.ts';
import {
  checkExpiry,
  equalHeads,
  equalRefs,
  firstPosition,
  hasSigners,
  nextPosition,
  type Position,
  requireSigningDevice,
} from './position.ts';
import {
  type InviteEntry,
  type MemberEntry,
  POOL_INVITES_MAX,
  type PoolState,
  type UserState,
} from './state-rows.ts';
import type { PoolGenesis, PoolInvite, PoolJoin, PoolStatement } from './statements.ts';
import type { SignatureCheck, ValidatedChainEntry } from './validated-chain-entry.ts';

export type ValidatedPoolChainEntry = ValidatedChainEntry<PoolState, PoolStatement>;

/**
 * Decides whether this envelope may be the next entry of the pool's chain, or the first entry if `state` is undefined.
 * `author` is the author's state at exactly the head that the statement cites. Never throws.
 */
export function validatePoolChainEntry(
  state: PoolState | undefined,
  envelopeBytes: Bytes,
  logTimeMs: number,
  author: UserState,
): Result<ValidatedPoolChainEntry> {
  const opened = peekPoolStatement(envelopeBytes);
  if (!opened.ok) return opened;
  const { statement, envelope, hash } = opened.value;
  if (envelope.own !== undefined)
    return refuse('CHAIN_MALFORMED', 'a pool link cannot add a device');
  const authorRefusal = checkAuthor(opened.value, author);
  if (authorRefusal !== undefined) return authorRefusal;
  if (statement.kind === 'pool.genesis') {
    return state === undefined
      ? validateGenesis(opened.value, author, logTimeMs)
      : refuse('CHAIN_CONFLICT', 'the chain has a genesis already');
  }
  if (state === undefined) return refuse('CHAIN_UNKNOWN', 'no such pool');
  const chainEntry = { ref: statement.pool, seq: statement.seq, prev: statement.prev };
  const position = nextPosition(state, opened.value, chainEntry, logTimeMs);
  if (!position.ok) return position;
  const withAuthor = updateAuthorHead(state, opened.value, position.value);
  if (!withAuthor.ok) return withAuthor;
  const next = applyStatement(withAuthor.value, opened.value, statement, author);
  if (!next.ok) return next;
  const inviteKey = statement.kind === 'pool.join' ? next.value.inviteKey : undefined;
  const checks = requiredSignatures(opened.value, author, position.value.timeMs, inviteKey);
  if (!checks.ok) return checks;
  return accept({
    state: next.value.state,
    statement,
    seq: statement.seq,
    hash,
    checks: checks.value,
    clusterVersion: clusterVersionOf(statement, position.value.timeMs),
  });
}

/** Applies the statement to `state`, in which the caller has already updated the position and the author's head. */
function applyStatement(
  state: PoolState,
  opened: OpenPoolEnvelope,
  statement: Exclude<PoolStatement, PoolGenesis>,
  author: UserState,
): Result<Change> {
  switch (statement.kind) {
    case 'pool.invite':
      return addInvite(state, opened, statement);
    case 'pool.join':
      return addMember(state, statement);
    case 'pool.end':
      return withoutKey(endMember(state, statement, author));
    case 'pool.role':
      return withoutKey(changeRole(state, statement));
    case 'pool.withdraw':
      return withoutKey(withdrawInvite(state, statement));
  }
}

function withoutKey(changed: Result<PoolState>): Result<Change> {
  return changed.ok ? accept({ state: changed.value }) : changed;
}

function clusterVersionOf(statement: PoolStatement, nowMs: number): number {
  if (statement.kind === 'pool.invite') {
    const isLong = statement.expiry > nowMs + INVITE_LIFE_DEFAULT_MS;
    if (isLong || statement.hides || statement.for) return 4;
  }
  if (statement.kind === 'pool.end' && statement.v === 2) return 4;
  const isFirstKind = statement.kind === 'pool.genesis' || statement.kind === 'pool.join';
  return isFirstKind || (statement.kind === 'pool.invite' && statement.uses === 1) ? 1 : 2;
}

interface Change {
  readonly state: PoolState;
  /** The public key of the invite, which must sign in addition to the device. */
  readonly inviteKey?: Bytes;
}

function validateGenesis(
  opened: OpenPoolEnvelope,
  author: UserState,
  logTimeMs: number,
): Result<ValidatedPoolChainEntry> {
  const checks = requiredSignatures(opened, author, logTimeMs, undefined);
  if (!checks.ok) return checks;
  const { statement, hash, pool } = opened;
  const owner = newMember(author, 'owner', 0);
  const state = { ...firstPosition(pool, opened, logTimeMs), members: [owner], invites: [] };
  return accept({ state, statement, seq: 0, hash, checks: checks.value, clusterVersion: 1 });
}

function checkAuthor(opened: OpenPoolEnvelope, author: UserState): Refusal | undefined {
  if (!equalRefs(opened.author.user, author.ref)) {
    return refuse('CHAIN_AUTHORITY', 'the statement names another author');
  }
  return equalHeads(opened.author.head, headOf(author))
    ? undefined
    : refuse('CHAIN_STALE', 'the given state of the author does not belong to the cited head');
}

/**
 * Returns the state at the new position, without expired invites and with the author's newest head. A member must not
 * cite an older head than before, because a device that was revoked since that head could then sign again.
 */
function updateAuthorHead(
  state: PoolState,
  opened: OpenPoolEnvelope,
  position: Position,
): Result<PoolState> {
  const { user, head } = opened.author;
  const member = findMember(state, user);
  const before = member ?? findFormerMember(state, user);
  if (before !== undefined && head[0] < before.userHead[0]) {
    return refuse('CHAIN_STALE', "cites an older head of the author's chain than an earlier link");
  }
  if (
    before !== undefined &&
    head[0] === before.userHead[0] &&
    !equalHeads(head, before.userHead)
  ) {
    return refuse('CHAIN_FORK', "two links of the author's chain have the same seq");
  }
  const members = state.members.map((entry) =>
    entry === member ? { ...entry, userHead: head } : entry,
  );
  const invites = state.invites.filter((invite) => invite.expiry > position.timeMs);
  return accept({ ...state, ...position, members, invites });
}

function addInvite(
  state: PoolState,
  opened: OpenPoolEnvelope,
  statement: PoolInvite,
): Result<Change> {
  const inviter = findMember(state, statement.author.user);
  if (inviter?.role !== 'owner') return refuse('CHAIN_AUTHORITY', 'only owners may invite');
  if (statement.approval !== 0) return refuse('CHAIN_MALFORMED', 'approval is not supported yet');
  const { key, role, uses, expiry, for: named } = statement;
  if (uses === 0 || (uses > 1 && role === 'owner')) {
    return refuse('CHAIN_MALFORMED', 'an invite admits one owner, or up to 100 members');
  }
  if (named && (named.length !== uses || new Set(named.map(toHex)).size !== uses)) {
    return refuse('CHAIN_MALFORMED', 'an invite names another user for each use, or nobody');
  }
  if (!isP256Point(key)) return refuse('CHAIN_MALFORMED', 'the invite key is not a P-256 point');
  const lifeMaxMs = named ? PERSONAL_INVITE_LIFE_MAX_MS : INVITE_LIFE_MAX_MS;
  const expiryRefusal = checkExpiry('invite', expiry, state.timeMs, lifeMaxMs);
  if (expiryRefusal !== undefined) return expiryRefusal;
  if (state.invites.some((invite) => equalBytes(invite.key, key))) {
    return refuse('CHAIN_USED', 'another invite has the same key');
  }
  const open = state.invites.filter((invite) => invite.usesLeft > 0);
  if (open.length >= POOL_INVITES_OPEN_MAX || state.invites.length >= POOL_INVITES_MAX)
    return refuse('CHAIN_QUOTA', 'too many open invites');
  const invite = { hash: opened.hash, key, role, usesLeft: uses, expiry };
  const invites: InviteEntry[] = [...state.invites, named ? { ...invite, for: named } : invite];
  // The number of people named in invites is limited so that the pool's state fits into its database row.
  if (invites.reduce((sum, it) => sum + (it.for?.length ?? 0), 0) > POOL_INVITES_MAX)
    return refuse('CHAIN_QUOTA', 'the open invites name too many people');
  return accept({ state: { ...state, invites } });
}

function addMember(state: PoolState, statement: PoolJoin): Result<Change> {
  if (findMember(state, statement.author.user) !== undefined) {
    return refuse('CHAIN_USED', 'the user is a member already');
  }
  const found = findUsableInvite(state, statement.invite, statement.author.user, state.timeMs);
  if (!found.ok) return found;
  if (state.members.length >= POOL_MEMBERS_MAX) return refuse('CHAIN_QUOTA', 'the pool is full');
  const invite = found.value;
  const { user, head } = statement.author;
  const invites = state.invites.map((entry) =>
    entry === invite ? afterUse(entry, user, state.timeMs) : entry,
  );
  const member = { user, role: invite.role, joinedSeq: statement.seq, userHead: head };
  const next = { ...state, members: [...state.members, member], invites };
  return accept({ state: next, inviteKey: invite.key });
}

/**
 * A used-up invite is kept for a while, because its key still decrypts the pool's welcome. Its expiry is shortened so
 * that it does not occupy space in the state for a year.
 */
function afterUse(invite: InviteEntry, [, userId]: Ref, nowMs: number): InviteEntry {
  const usesLeft = invite.usesLeft - 1;
  const endMs = usesLeft > 0 ? Infinity : nowMs + INVITE_LIFE_DEFAULT_MS;
  return {
    ...invite,
    usesLeft,
    expiry: Math.min(invite.expiry, endMs),
    ...(invite.for && { for: invite.for.filter((id) => !equalBytes(id, userId)) }),
  };
}

/**
 * Requires the invite key's signature if an invite is used, followed by the signature of the author's device, which
 * must have full capability.
 */
function requiredSignatures(
  opened: OpenPoolEnvelope,
  author: UserState,
  nowMs: number,
  inviteKey: Bytes | undefined,
): Result<readonly SignatureCheck[]> {
  const { sigs, link: chainEntry } = opened.envelope;
  const fits = inviteKey ? hasSigners(sigs, 'invite', 'device') : hasSigners(sigs, 'device');
  if (!fits)
    return refuse('CHAIN_AUTHORITY', 'the link does not have exactly the required signatures');
  const device = requireSigningDevice(author, opened.author.device, nowMs);
  if (!device.ok) return device;
  const message = signInput('stmt', chainEntry);
  const checks: SignatureCheck[] = [];
  for (const signature of sigs) {
    if (signature.by === 'invite' && inviteKey !== undefined) {
      checks.push({ kind: 'p256', point: inviteKey, message, signature: signature.sig });
    } else if (signature.by === 'device') {
      if (!equalBytes(signature.device, opened.author.device)) {
        return refuse(
          'CHAIN_AUTHORITY',
          'signed by a device that is not the one named in the author field',
        );
      }
      const point = device.value.keys.sign;
      checks.push({ kind: 'p256', point, message, signature: signature.sig });
    }
  }
  return accept(checks);
}

/** Returns the invite with this chain entry hash or public key, if the user can still use it at `nowMs`. */
export function findUsableInvite(
  state: PoolState,
  hashOrKey: Bytes,
  [, userId]: Ref,
  nowMs: number,
): Result<InviteEntry> {
  const invite = state.invites.find(
    ({ hash, key }) => equalBytes(hash, hashOrKey) || equalBytes(key, hashOrKey),
  );
  if (invite === undefined || invite.expiry <= nowMs) {
    return refuse('CHAIN_EXPIRED', 'there is no such invite, or it has expired');
  }
  if (invite.usesLeft === 0) return refuse('CHAIN_USED', 'the invite has been used');
  if (invite.for?.some((id) => equalBytes(id, userId)) === false) {
    return refuse('CHAIN_AUTHORITY', 'the invite is for somebody else');
  }
  return accept(invite);
}

function newMember(author: UserState, role: MemberEntry['role'], joinedSeq: number): MemberEntry {
  return { user: author.ref, role, joinedSeq, userHead: headOf(author) };
}

function headOf(state: { readonly seq: number; readonly head: Bytes }): Head {
  return [state.seq, state.head];
}
