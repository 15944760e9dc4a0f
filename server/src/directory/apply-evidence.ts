// [DIR-34] A pool command carries entries of its author's account chain (the evidence), so that the pool's shard can
// verify the author. If they do not fit, they come first in `addEvidence` commands, which this module applies.
// Normally each command advances the pool's copy of the author's state. While lost entries are collected after a
// restore, the result goes into a separate row: a newer author state from one candidate history must not make a
// competing history stale.

import {
  accept,
  equalBytes,
  equalRefs,
  findMember,
  type OpenPoolEnvelope,
  type PoolState,
  peekPoolStatement,
  type Result,
  refuse,
  type SignatureCheck,
  signInput,
  type UserState,
} from '@rockpool/protocol';
import { refuseClusterVersion } from './apply-account.ts';
import { branchEvidenceRow, type PoolBranchState, poolBranchRow } from './branch-rows.ts';
import { closingKeys, refusalIfClosed } from './closed-chain.ts';
import type { CommandOf } from './commands.ts';
import { advanceTowards } from './evidence.ts';
import { graceIn, isCollecting } from './grace.ts';
import { branchEvidenceKey, branchStateKey, memberEvidenceKey, poolStateKey } from './keys.ts';
import { done, type Handler, type Rows, refused, refusedAs } from './outcome.ts';
import { poolStateRow, userStateRow } from './rows.ts';

export const EVIDENCE_PIECES_CLUSTER_VERSION = 4;

export const addEvidence: Handler<CommandOf<'addEvidence'>> = {
  slotOf: ({ ref }) => accept(ref[0]),
  reads({ ref: [, id], envelope }) {
    const opened = peekPoolStatement(envelope);
    if (!opened.ok) return [];
    const { statement, author } = opened.value;
    return [
      poolStateKey(id),
      memberEvidenceKey(id, author.user[1]),
      branchEvidenceKey(id, author.user[1]),
      ...closingKeys(id),
      ...('prev' in statement ? [branchStateKey(id, statement.prev)] : []),
    ];
  },
  apply(rows, { ref, envelope, evidence }, { ruleVersion, entryTimeMs, verify }) {
    if (ruleVersion < EVIDENCE_PIECES_CLUSTER_VERSION) return refuseClusterVersion(ruleVersion);
    const opened = peekPoolStatement(envelope);
    if (!opened.ok) return refused(opened);
    const { pool, author: cited, hash } = opened.value;
    if (!equalRefs(pool, ref))
      return refusedAs('CHAIN_MALFORMED', 'the link belongs to another chain or slot');
    const [id, user] = [ref[1], cited.user[1]];
    const row = rows(poolStateKey(id));
    const current = row && poolStateRow.decode(row);
    const isInGracePeriod = current !== undefined && isCollecting(graceIn(rows), entryTimeMs);
    const closed =
      current && !isInGracePeriod ? refusalIfClosed(rows, current, entryTimeMs) : undefined;
    if (closed !== undefined) return closed;
    const base = baseOf(rows, opened.value, current);
    if (!base.ok) return refused(base);
    const admitted = checkWriter(opened.value, base.value?.state);
    if (!admitted.ok) return refused(admitted);
    const keptRow = rows(memberEvidenceKey(id, user));
    const kept =
      (isInGracePeriod ? authorFromAddedEvidence(rows, opened.value) : undefined) ??
      base.value?.authors.find((known) => equalRefs(known.ref, cited.user)) ??
      (keptRow && userStateRow.decode(keptRow));
    const advanced = advanceTowards(kept, cited, evidence, ruleVersion);
    if (!advanced.ok) return refused(advanced);
    const { author, checks } = advanced.value;
    if (!verify([...admitted.value, ...checks]))
      return refusedAs('CHAIN_SIGNATURE', 'a signature is invalid');
    const write = isInGracePeriod
      ? {
          key: branchEvidenceKey(id, user),
          value: branchEvidenceRow.encode({ link: hash, author }),
        }
      : { key: memberEvidenceKey(id, user), value: userStateRow.encode(author) };
    return { ...done(), writes: [write] };
  },
};

/** Returns the author's state that `addEvidence` commands have built for this lost pool entry, if there were any. */
export function authorFromAddedEvidence(
  rows: Rows,
  { pool, author, hash }: OpenPoolEnvelope,
): UserState | undefined {
  const row = rows(branchEvidenceKey(pool[1], author.user[1]));
  const pieces = row && branchEvidenceRow.decode(row);
  return pieces && equalBytes(pieces.link, hash) ? pieces.author : undefined;
}

/** Returns the state that the chain entry continues, or undefined for a genesis. */
function baseOf(
  rows: Rows,
  { pool, statement }: OpenPoolEnvelope,
  current: PoolState | undefined,
): Result<PoolBranchState | undefined> {
  if (statement.kind === 'pool.genesis') {
    return current === undefined
      ? accept(undefined)
      : refuse('CHAIN_CONFLICT', 'the chain has a genesis already');
  }
  if (current === undefined) return refuse('CHAIN_UNKNOWN', 'no such pool');
  if (equalBytes(current.head, statement.prev)) return accept({ state: current, authors: [] });
  const row = rows(branchStateKey(pool[1], statement.prev));
  return row === undefined
    ? refuse('CHAIN_CONFLICT', `does not continue link ${current.seq}`)
    : accept(poolBranchRow.decode(row));
}

/**
 * Makes the checks that need no state of the author: the author must be founding the pool, be a member, or have an open
 * invite.
 */
function checkWriter(
  { statement, envelope, author }: OpenPoolEnvelope,
  state: PoolState | undefined,
): Result<readonly SignatureCheck[]> {
  if (state === undefined || findMember(state, author.user) !== undefined) return accept([]);
  const named = statement.kind === 'pool.join' ? statement.invite : undefined;
  const invite =
    named && state.invites.find((it) => equalBytes(it.hash, named) || equalBytes(it.key, named));
  const [signature] = envelope.sigs;
  if (invite === undefined || invite.usesLeft === 0 || signature?.by !== 'invite')
    return refuse('CHAIN_AUTHORITY', 'the author is no member, and has no open invite');
  const message = signInput('stmt', envelope.link);
  return accept([{ kind: 'p256', point: invite.key, message, signature: signature.sig }]);
}
