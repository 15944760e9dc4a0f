// Applies the commands that append to a user's chain, and the command that deletes an account which was created with an
// invite but did not join a pool within an hour.

import {
  accept,
  CLOCK_SKEW_MAX_MS,
  type OpenUserEnvelope,
  peekUserStatement,
  type Ref,
  type Result,
  refuse,
  userHandle,
  type ValidatedUserChainEntry,
  validateUserChainEntry,
} from '@rockpool/protocol';
import { branchesRow } from './branch-rows.ts';
import { headOf, outcomeIfSeqTaken } from './chain-rows.ts';
import { closingKeys, refusalIfClosed } from './closed-chain.ts';
import type { CommandOf } from './commands.ts';
import { encodeEvent } from './events.ts';
import { type GraceRow, graceIn, isCollecting } from './grace.ts';
import {
  accountKey,
  branchChainEntryKey,
  branchesKey,
  branchStateKey,
  GRACE_KEY,
  pairingTriesKey,
  pendingAccountKey,
  userChainEntryKey,
  userHandleKey,
  userStateKey,
} from './keys.ts';
import {
  done,
  type Handler,
  type HandlerContext,
  type Outcome,
  refused,
  refusedAs,
} from './outcome.ts';
import { paperKeyRows } from './paper-key-rows.ts';
import type { Bytes, Row } from './ports.ts';
import { chainEntryRow, handleRow, pendingAccountRow, userStateRow } from './rows.ts';
import { mayAppend } from './within-cluster-version.ts';

/** An account that an invite admitted must join a pool within this time. After that, no pool accepts the account. */
export const PENDING_ACCOUNT_MAX_MS = 3600 * 1000;
/** An account without a pool may be deleted at this age, when its deadline has passed on every leader's clock. */
export const PENDING_ACCOUNT_DROP_MS = PENDING_ACCOUNT_MAX_MS + CLOCK_SKEW_MAX_MS;

export const putUserGenesis: Handler<CommandOf<'putUserGenesis'>> = {
  slotOf: ({ envelope }) => slotFrom(envelope),
  reads({ envelope }) {
    const opened = openGenesis(envelope);
    if (!opened.ok) return [];
    const { id, handle } = opened.value;
    return [userStateKey(id), userChainEntryKey(id, 0), userHandleKey(handle), GRACE_KEY];
  },
  apply(rows, { envelope, admittedBy }, context) {
    const opened = openGenesis(envelope);
    if (!opened.ok) return refused(opened);
    const { id } = opened.value;
    const known = rows(userStateKey(id));
    const before = outcomeIfSeqTaken(
      known && userStateRow.decode(known),
      rows(userChainEntryKey(id, 0)),
      {
        seq: 0,
        hash: id,
      },
    );
    if (before !== undefined) return before;
    // Pools accept no new chain entries during the grace period after a restore, so the new account could not join the
    // pool that invited it.
    if (admittedBy.by === 'pool' && isCollecting(graceIn(rows), context.entryTimeMs)) {
      return refusedAs('CHAIN_GRACE', 'pools accept no new members during the grace period');
    }
    const checked = validateUserChainEntry(undefined, envelope, context.entryTimeMs);
    if (!checked.ok) return refused(checked);
    const { state } = checked.value;
    if (rows(userHandleKey(state.handle)) !== undefined) {
      return refusedAs('CHAIN_USED', 'another account has this handle');
    }
    const writes: Row[] = [{ key: userHandleKey(state.handle), value: handleRow.encode({ id }) }];
    if (admittedBy.by === 'pool') {
      const pending = { since: context.entryTimeMs, pool: admittedBy.pool };
      writes.push({ key: pendingAccountKey(id), value: pendingAccountRow.encode(pending) });
    }
    return appendOutcome(checked.value, envelope, context, writes);
  },
};

export const appendUserChainEntry: Handler<CommandOf<'appendUserLink'>> = {
  slotOf: ({ ref }) => accept(ref[0]),
  reads({ ref, envelope }) {
    const peeked = peekUserStatement(envelope);
    if (!peeked.ok) return [];
    const [, id] = ref;
    const chainEntry = userChainEntryKey(id, peeked.value.seq);
    return [userStateKey(id), chainEntry, pairingTriesKey(id), ...closingKeys(id)];
  },
  apply(rows, { ref, envelope }, context) {
    const peeked = peekUserStatement(envelope);
    if (!peeked.ok) return refused(peeked);
    const row = rows(userStateKey(ref[1]));
    if (row === undefined) return refusedAs('CHAIN_UNKNOWN', 'no such user');
    const state = userStateRow.decode(row);
    const before = outcomeIfSeqTaken(
      state,
      rows(userChainEntryKey(ref[1], peeked.value.seq)),
      peeked.value,
    );
    if (before !== undefined) return before;
    const closed = refusalIfClosed(rows, state, context.entryTimeMs);
    if (closed !== undefined) return closed;
    const validated = validateUserChainEntry(state, envelope, context.entryTimeMs);
    const checked = mayAppend(validated, context.ruleVersion);
    if (!checked.ok) return refused(checked, headOf(state));
    const tries = pairingTriesKey(ref[1]);
    // A successful pairing shows that the earlier tries were not guesses, so their count is reset.
    const isPaired = rows(tries) !== undefined && addedByDevice(peeked.value);
    return appendOutcome(checked.value, envelope, context, [
      ...(isPaired ? [{ key: tries, value: null }] : []),
      ...paperKeyRows(state, checked.value.state),
    ]);
  },
};

/**
 * Deletes an account that has joined no pool in time; create-account-sweep.ts submits the command. The deadline is
 * compared with the time of the Raft entry, so that all replicas agree.
 */
export const dropPending: Handler<CommandOf<'dropPending'>> = {
  slotOf: ({ user }) => accept(user[0]),
  reads: ({ user: [, id] }) => {
    return [userStateKey(id), pendingAccountKey(id), GRACE_KEY, branchesKey(id)];
  },
  apply(rows, { user }, context) {
    const [, id] = user;
    const row = rows(userStateKey(id));
    const pending = rows(pendingAccountKey(id));
    if (row === undefined || pending === undefined) return done();
    const { since } = pendingAccountRow.decode(pending);
    if (context.entryTimeMs < earliestDropMs(since, graceIn(rows))) {
      return refusedAs('CHAIN_CONFLICT', 'the account still has time to join a pool');
    }
    const state = userStateRow.decode(row);
    const keys = [
      userStateKey(id),
      userHandleKey(state.handle),
      pendingAccountKey(id),
      pairingTriesKey(id),
      accountKey(id),
      ...collectedKeys(id, rows(branchesKey(id))),
    ];
    for (let seq = 0; seq <= state.seq; seq++) keys.push(userChainEntryKey(id, seq));
    return {
      reply: { ok: true },
      writes: [...keys.map((key) => ({ key, value: null })), ...paperKeyRows(state, undefined)],
      events: [encodeEvent({ event: 'userDropped', user })],
    };
  },
};

/** Returns the row keys of the entries that clients returned after a restore, which must be deleted with the chain. */
function collectedKeys(id: Bytes, row: Bytes | undefined): readonly Bytes[] {
  if (row === undefined) return [];
  const { links: chainEntries, states } = branchesRow.decode(row);
  return [
    branchesKey(id),
    ...chainEntries.map(({ hash }) => branchChainEntryKey(id, hash)),
    ...states.map(({ hash }) => branchStateKey(id, hash)),
  ];
}

/**
 * Returns the time from which an account that has joined no pool may be deleted. After a restore, the deadline counts
 * from the end of the grace period, because until then a client may return a join that the cluster has lost.
 */
export function earliestDropMs(since: number, grace: GraceRow | undefined): number {
  const until = grace === undefined ? 0 : (grace.until ?? Number.POSITIVE_INFINITY);
  return Math.max(since, until) + PENDING_ACCOUNT_DROP_MS;
}

function addedByDevice({ statement, envelope }: OpenUserEnvelope): boolean {
  return statement.kind === 'device.add' && envelope.sigs.some(({ by }) => by === 'device');
}

function slotFrom(envelope: Bytes): Result<number> {
  const peeked = peekUserStatement(envelope);
  return peeked.ok ? accept(peeked.value.user[0]) : peeked;
}

function openGenesis(envelope: Bytes): Result<{ readonly id: Bytes; readonly handle: Bytes }> {
  const peeked = peekUserStatement(envelope);
  if (!peeked.ok) return peeked;
  const { statement, hash: id } = peeked.value;
  return statement.kind === 'user.genesis'
    ? accept({ id, handle: userHandle(statement.device.sign, statement.salt) })
    : refuse('CHAIN_MALFORMED', 'the link is not a genesis');
}

function appendOutcome(
  checked: ValidatedUserChainEntry,
  envelope: Bytes,
  context: HandlerContext,
  writes: readonly Row[],
): Outcome {
  const { state, seq, checks } = checked;
  if (!context.verify(checks)) return refusedAs('CHAIN_SIGNATURE', 'a signature is invalid');
  const user: Ref = state.ref;
  const time = context.entryTimeMs;
  const head = headOf(state);
  return {
    reply: { ok: true, head, time },
    writes: [
      { key: userStateKey(user[1]), value: userStateRow.encode(state) },
      { key: userChainEntryKey(user[1], seq), value: chainEntryRow.encode({ envelope, time }) },
      ...writes,
    ],
    events: [encodeEvent({ event: 'userChanged', user, head })],
  };
}
