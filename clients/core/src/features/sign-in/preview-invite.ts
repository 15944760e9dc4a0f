// Checks an invite before joining, when the members' chains cannot be read yet. The chain entries must be contiguous
// from the genesis that the invite names, and the invite must still be valid. Signatures are verified after joining,
// before the pool is used.

import {
  type Bytes,
  equalBytes,
  equalRefs,
  type Head,
  type InviteLink,
  peekPoolStatement,
  type Ref,
  type Result,
  refuse,
  type StoredChainEntry,
} from '@rockpool/protocol';

export interface InvitePreview {
  readonly head: Head;
  /** The hash of the chain entry that created the invite. */
  readonly invite: Bytes;
  readonly isMember: boolean;
}

export function previewInvite(
  chainEntries: readonly StoredChainEntry[],
  { pool, pub }: InviteLink,
  self: Ref | undefined,
  nowMs: number,
): Result<InvitePreview> {
  let head: Head | undefined;
  let invite: { readonly hash: Bytes; readonly expiry: number; usesLeft: number } | undefined;
  let isMember = false;
  for (const { envelope } of chainEntries) {
    const opened = peekPoolStatement(envelope);
    if (!opened.ok) return opened;
    const { statement, seq, hash, author } = opened.value;
    const follows =
      statement.kind === 'pool.genesis'
        ? head === undefined
        : head !== undefined && seq === head[0] + 1 && equalBytes(statement.prev, head[1]);
    if (!follows || !equalRefs(opened.value.pool, pool)) {
      return refuse('CHAIN_FOREIGN', 'the chain does not match the invite');
    }
    head = [seq, hash];
    const mine = self !== undefined && equalRefs(author.user, self);
    if (statement.kind === 'pool.genesis' || statement.kind === 'pool.join') isMember ||= mine;
    if (statement.kind === 'pool.invite' && equalBytes(statement.key, pub)) {
      invite = { hash, expiry: statement.expiry, usesLeft: statement.uses };
    }
    if (statement.kind === 'pool.join' && invite && equalBytes(statement.invite, invite.hash)) {
      invite.usesLeft--;
    }
    if (statement.kind === 'pool.withdraw' && invite && equalBytes(statement.invite, invite.hash)) {
      invite = undefined;
    }
    const isEnd = statement.kind === 'pool.end' && statement.device === undefined;
    if (isEnd && self !== undefined && equalRefs(statement.user, self)) isMember = false;
  }
  if (head === undefined) return refuse('CHAIN_UNKNOWN', 'the chain has no links');
  if (isMember) return { ok: true, value: { head, invite: head[1], isMember } };
  if (invite === undefined) return refuse('CHAIN_EXPIRED', 'the invite is not in the chain');
  if (invite.usesLeft <= 0) return refuse('CHAIN_USED', 'the invite has been used');
  if (invite.expiry <= nowMs) return refuse('CHAIN_EXPIRED', 'the invite has expired');
  return { ok: true, value: { head, invite: invite.hash, isMember } };
}
