// Applies the commands that append to a pool's chain. Each carries the entries of its author's account chain that are
// needed to verify the author (`evidence`). Joins and departures are reported to the users' shards through the outbox.

import {
  accept,
  type Bytes,
  equalRefs,
  findFormerMember,
  type OpenPoolEnvelope,
  type PoolState,
  peekPoolStatement,
  type Ref,
  type Result,
  refuse,
  type StoredChainEntry,
  type UserState,
  type ValidatedPoolChainEntry,
  validatePoolChainEntry,
} from '@rockpool/protocol';
import { headOf, outcomeIfSeqTaken } from './chain-rows.ts';
import { closingKeys, refusalIfClosed } from './closed-chain.ts';
import type { CommandOf } from './commands.ts';
import { encodeEvent } from './events.ts';
import { advanceAuthor } from './evidence.ts';
import { memberEvidenceKey, outboxKey, poolChainEntryKey, poolStateKey } from './keys.ts';
import {
  done,
  type Handler,
  type HandlerContext,
  type Outcome,
  type Rows,
  refused,
  refusedAs,
} from './outcome.ts';
import type { Row } from './ports.ts';
import { chainEntryRow, type OutboxRow, outboxRow, poolStateRow, userStateRow } from './rows.ts';
import { mayAppend } from './within-cluster-version.ts';

export const putPoolGenesis: Handler<CommandOf<'putPoolGenesis'>> = {
  slotOf({ envelope }) {
    const opened = openGenesis(envelope);
    return opened.ok ? accept(opened.value.pool[0]) : opened;
  },
  reads({ envelope }) {
    const opened = openGenesis(envelope);
    return opened.ok ? readsOf(opened.value) : [];
  },
  apply(rows, { envelope, evidence }, context) {
    const opened = openGenesis(envelope);
    return opened.ok
      ? append(rows, opened.value, { envelope, evidence }, context)
      : refused(opened);
  },
};

export const appendPoolChainEntry: Handler<CommandOf<'appendPoolLink'>> = {
  slotOf: ({ ref }) => accept(ref[0]),
  reads({ ref, envelope }) {
    const opened = openNonGenesis(ref, envelope);
    return opened.ok ? readsOf(opened.value) : [];
  },
  apply(rows, { ref, envelope, evidence, joinBy }, context) {
    const opened = openNonGenesis(ref, envelope);
    return opened.ok
      ? append(rows, opened.value, { envelope, evidence, joinBy }, context)
      : refused(opened);
  },
};

export const outboxDone: Handler<CommandOf<'outboxDone'>> = {
  slotOf: () => undefined,
  reads: () => [],
  apply: (_rows, { id }) => ({ ...done(), writes: [{ key: outboxKey(id), value: null }] }),
};

function openGenesis(envelope: Bytes): Result<OpenPoolEnvelope> {
  const peeked = peekPoolStatement(envelope);
  return peeked.ok && peeked.value.statement.kind !== 'pool.genesis'
    ? refuse('CHAIN_MALFORMED', 'the link is not a genesis')
    : peeked;
}

function openNonGenesis(ref: Ref, envelope: Bytes): Result<OpenPoolEnvelope> {
  const peeked = peekPoolStatement(envelope);
  if (!peeked.ok) return peeked;
  if (peeked.value.statement.kind === 'pool.genesis') {
    return refuse('CHAIN_MALFORMED', 'a genesis cannot be appended to a chain');
  }
  return equalRefs(peeked.value.pool, ref)
    ? peeked
    : refuse('CHAIN_MALFORMED', 'the link belongs to another chain or slot');
}

function readsOf({ pool: [, id], seq, author }: OpenPoolEnvelope): readonly Bytes[] {
  const evidence = memberEvidenceKey(id, author.user[1]);
  return [poolStateKey(id), poolChainEntryKey(id, seq), evidence, ...closingKeys(id)];
}

interface NewChainEntry {
  readonly envelope: Bytes;
  readonly evidence: readonly StoredChainEntry[];
  readonly joinBy?: number | undefined;
}

function append(
  rows: Rows,
  opened: OpenPoolEnvelope,
  chainEntry: NewChainEntry,
  context: HandlerContext,
): Outcome {
  const { pool, seq, author: cited, statement } = opened;
  const [, id] = pool;
  const row = rows(poolStateKey(id));
  const state = row && poolStateRow.decode(row);
  if (state === undefined && statement.kind !== 'pool.genesis') {
    return refusedAs('CHAIN_UNKNOWN', 'no such pool');
  }
  const before = outcomeIfSeqTaken(state, rows(poolChainEntryKey(id, seq)), opened);
  if (before !== undefined) return before;
  const closed = state && refusalIfClosed(rows, state, context.entryTimeMs);
  if (closed !== undefined) return closed;
  const head = state && headOf(state);
  if (chainEntry.joinBy !== undefined && context.entryTimeMs >= chainEntry.joinBy) {
    return refusedAs('AUTH_ADMISSION', 'the account did not join its first pool in time', head);
  }
  const keptRow = rows(memberEvidenceKey(id, cited.user[1]));
  const kept = keptRow && userStateRow.decode(keptRow);
  const evidence = advanceAuthor(kept, cited, chainEntry.evidence, context.ruleVersion);
  if (!evidence.ok) return refused(evidence, head);
  const { author, checks } = evidence.value;
  const validated = validatePoolChainEntry(state, chainEntry.envelope, context.entryTimeMs, author);
  const checked = mayAppend(validated, context.ruleVersion);
  if (!checked.ok) return refused(checked, head);
  if (!context.verify([...checks, ...checked.value.checks])) {
    return refusedAs('CHAIN_SIGNATURE', 'a signature is invalid', head);
  }
  const { envelope } = chainEntry;
  return appendOutcome(checked.value, { envelope, time: context.entryTimeMs }, author);
}

function appendOutcome(
  { state, seq, hash }: ValidatedPoolChainEntry,
  { envelope, time }: StoredChainEntry,
  author: UserState,
): Outcome {
  const pool: Ref = state.ref;
  const head = headOf(state);
  const writes: Row[] = [
    { key: poolStateKey(pool[1]), value: poolStateRow.encode(state) },
    { key: poolChainEntryKey(pool[1], seq), value: chainEntryRow.encode({ envelope, time }) },
    { key: memberEvidenceKey(pool[1], author.ref[1]), value: userStateRow.encode(author) },
  ];
  const reply = { ok: true, head, time } as const;
  const change = membershipChange(state, seq);
  if (change === undefined) {
    return { reply, writes, events: [encodeEvent({ event: 'poolChanged', pool, head })] };
  }
  // The chain entry's hash is the id of the outbox message, so one entry never leads to two messages.
  writes.push({ key: outboxKey(hash), value: outboxRow.encode(change) });
  const joined = change.kind === 'memberJoined' ? { joined: change.user } : {};
  const events = [
    encodeEvent({ event: 'poolChanged', pool, head, ...joined }),
    encodeEvent({ event: 'outboxAdded', id: hash }),
  ];
  return { reply, writes, events };
}

/**
 * Returns the message for a user's shard about the chain entry with this seq, or undefined if the entry changed
 * nobody's membership. `state` is the pool's state after that entry or later.
 */
export function membershipChange(state: PoolState, seq: number): OutboxRow | undefined {
  const pool = state.ref;
  const joined = state.members.find(({ joinedSeq }) => joinedSeq === seq);
  if (joined !== undefined) {
    const isFirst = findFormerMember(state, joined.user) === undefined;
    return { kind: 'memberJoined', user: joined.user, pool, ...(isFirst ? {} : { seq }) };
  }
  const left = state.former?.find(({ endedSeq }) => endedSeq === seq);
  return left && { kind: 'memberLeft', user: left.user, pool, seq };
}
