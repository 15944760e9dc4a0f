// Applies offers: commands with chain entries that a restored cluster has lost and a client has returned. The entries
// are validated and stored beside the chain as a candidate history (a branch). When the grace period for such offers is
// over, one branch is chosen (apply-settle.ts). Only a genesis is accepted at once, because a chain can have just one.
// An account that was lost completely must join a pool in time, like an account that was created with an invite.

import {
  accept,
  type Bytes,
  equalBytes,
  equalRefs,
  type Head,
  peekPoolStatement,
  peekUserStatement,
  type Result,
  refuse,
  userHandle,
} from '@rockpool/protocol';
import { authorFromAddedEvidence } from './apply-evidence.ts';
import { genesisEvents, restorePoolGenesis, restoreUserGenesis } from './begin-lost-chain.ts';
import {
  type BranchesRow,
  branchesRow,
  type PoolBranchState,
  poolBranchRow,
} from './branch-rows.ts';
import { headOf } from './chain-rows.ts';
import { collect } from './collected.ts';
import type { CommandOf } from './commands.ts';
import { encodeEvent } from './events.ts';
import { type GraceRow, graceIn, isCollecting } from './grace.ts';
import {
  branchEvidenceKey,
  branchesKey,
  branchStateKey,
  GRACE_KEY,
  memberEvidenceKey,
  poolStateKey,
  userHandleKey,
  userStateKey,
} from './keys.ts';
import {
  type Handler,
  type HandlerContext,
  type Outcome,
  type Rows,
  refused,
  refusedAs,
} from './outcome.ts';
import type { Row } from './ports.ts';
import { poolStateRow, userStateRow } from './rows.ts';
import { type ValidatedBranch, validatePoolBranch, validateUserBranch } from './validate-branch.ts';

type UserOffer = CommandOf<'collectUserLinks'>;
type PoolOffer = CommandOf<'collectPoolLinks'>;

/** Returns the row keys that both the user handler and the pool handler read. */
function branchKeys(id: Bytes, parent: Bytes | undefined, tip: Bytes | undefined): Bytes[] {
  const states = [parent, tip].flatMap((hash) =>
    hash === undefined ? [] : [branchStateKey(id, hash)],
  );
  return [GRACE_KEY, branchesKey(id), ...states];
}

export const collectUserChainEntries: Handler<UserOffer> = {
  slotOf: ({ ref }) => accept(ref[0]),
  reads({ ref: [, id], parent, links: chainEntries }) {
    const handle = handleOf(chainEntries[0]?.envelope);
    const tip = peekUserStatement(chainEntries.at(-1)?.envelope ?? NO_BYTES);
    const keys = branchKeys(id, parent, tip.ok ? tip.value.hash : undefined);
    return [...keys, userStateKey(id), ...(handle === undefined ? [] : [userHandleKey(handle)])];
  },
  apply(rows, command, context) {
    const { ref, links: chainEntries, pool } = command;
    const [, id] = ref;
    const row = rows(userStateKey(id));
    const current = row && userStateRow.decode(row);
    const open = requireGracePeriod(rows, id, current, context);
    if (!open.ok) return refused(open);
    const base = baseOf(rows, command, current, userStateRow.decode);
    if (!base.ok) return refused(base, current && headOf(current));
    const branchContext = {
      clusterVersion: context.ruleVersion,
      grace: open.value.grace,
      nowMs: context.entryTimeMs,
    };
    const checked = validateUserBranch(base.value, chainEntries, branchContext);
    if (!checked.ok) return refused(checked, current && headOf(current));
    if (!context.verify(checked.value.checks)) return invalidSignature();
    const { genesis, state } = checked.value;
    const writes: Row[] = [];
    if (genesis !== undefined) {
      const begun = restoreUserGenesis(rows, ref, genesis, {
        pool,
        entryTimeMs: context.entryTimeMs,
      });
      if (!begun.ok) return refused(begun);
      writes.push(...begun.value);
    }
    const kept = rows(branchStateKey(id, state.head));
    const isStateKept = kept !== undefined && userStateRow.decode(kept).timeMs <= state.timeMs;
    const encoded = userStateRow.encode(state);
    return outcomeOf(command, open.value.branches, checked.value, {
      writes,
      isStateKept,
      encoded,
      head: headOf(state),
    });
  },
};

export const collectPoolChainEntries: Handler<PoolOffer> = {
  slotOf: ({ ref }) => accept(ref[0]),
  reads({ ref: [, id], parent, links: chainEntries }) {
    const tip = peekPoolStatement(chainEntries.at(-1)?.envelope ?? NO_BYTES);
    const authors = chainEntries.flatMap(({ envelope }) => {
      const opened = peekPoolStatement(envelope);
      if (!opened.ok) return [];
      const [, user] = opened.value.author.user;
      return [memberEvidenceKey(id, user), branchEvidenceKey(id, user)];
    });
    const keys = branchKeys(id, parent, tip.ok ? tip.value.hash : undefined);
    return [...keys, poolStateKey(id), ...authors];
  },
  apply(rows, command, context) {
    const { ref, links: chainEntries, evidence } = command;
    const [, id] = ref;
    const row = rows(poolStateKey(id));
    const current = row && poolStateRow.decode(row);
    const open = requireGracePeriod(rows, id, current, context);
    if (!open.ok) return refused(open);
    const before = current && { state: current, authors: [], head: current.head };
    const base = baseOf<PoolBranchState>(rows, command, before, poolBranchRow.decode);
    if (!base.ok) return refused(base, current && headOf(current));
    const branchContext = {
      clusterVersion: context.ruleVersion,
      grace: open.value.grace,
      nowMs: context.entryTimeMs,
    };
    const kept = (user: Bytes) => {
      const evidenceRow = rows(memberEvidenceKey(id, user));
      return evidenceRow && userStateRow.decode(evidenceRow);
    };
    const opened = peekPoolStatement(chainEntries[0]?.envelope ?? NO_BYTES);
    const isHere = opened.ok && equalRefs(opened.value.pool, ref);
    const first = isHere ? authorFromAddedEvidence(rows, opened.value) : undefined;
    const checked = validatePoolBranch(
      base.value,
      chainEntries,
      { kept, evidence, first },
      branchContext,
    );
    if (!checked.ok) return refused(checked, current && headOf(current));
    if (!context.verify(checked.value.checks)) return invalidSignature();
    const { genesis, state } = checked.value;
    if (genesis !== undefined && !equalRefs(genesis.state.state.ref, ref)) return otherChain();
    const writes = genesis === undefined ? [] : [...restorePoolGenesis(genesis)];
    if (first !== undefined) writes.push({ key: branchEvidenceKey(id, first.ref[1]), value: null });
    const keptState = rows(branchStateKey(id, state.state.head));
    const isStateKept =
      keptState !== undefined && poolBranchRow.decode(keptState).state.timeMs <= state.state.timeMs;
    const encoded = poolBranchRow.encode(state);
    return outcomeOf(command, open.value.branches, checked.value, {
      writes,
      isStateKept,
      encoded,
      head: headOf(state.state),
    });
  },
};

interface Collection {
  readonly grace: GraceRow;
  readonly branches: BranchesRow | undefined;
}

function requireGracePeriod(
  rows: Rows,
  id: Bytes,
  current: { readonly seq: number; readonly head: Bytes } | undefined,
  { entryTimeMs }: HandlerContext,
): Result<Collection> {
  const grace = graceIn(rows);
  if (!isCollecting(grace, entryTimeMs)) {
    return refuse(
      'CHAIN_LATE',
      current === undefined ? 'no such chain' : 'lost links are no longer collected',
    );
  }
  const row = rows(branchesKey(id));
  return accept({ grace, branches: row && branchesRow.decode(row) });
}

/** Returns the state after the entry `parent`, which is either the chain's head or an entry returned earlier. */
function baseOf<State>(
  rows: Rows,
  { ref: [, id], parent }: UserOffer | PoolOffer,
  current: (State & { readonly head: Bytes }) | undefined,
  decode: (row: Bytes) => State,
): Result<State | undefined> {
  if (parent === undefined) {
    return current === undefined
      ? accept(undefined)
      : refuse('CHAIN_CONFLICT', 'the chain already exists');
  }
  if (current !== undefined && equalBytes(current.head, parent)) return accept(current);
  const row = rows(branchStateKey(id, parent));
  return row === undefined
    ? refuse('CHAIN_CONFLICT', 'the previous link is unknown')
    : accept(decode(row));
}

interface NewBranchState {
  readonly writes: readonly Row[];
  readonly isStateKept: boolean;
  readonly encoded: Bytes;
  readonly head: Head;
}

function outcomeOf<State>(
  { kind, ref: [, id], links: chainEntries, ref }: UserOffer | PoolOffer,
  branches: BranchesRow | undefined,
  { entries, genesis }: ValidatedBranch<State>,
  { writes, isStateKept, encoded: state, head }: NewBranchState,
): Outcome {
  const chain = kind === 'collectUserLinks' ? 'user' : 'pool';
  const events = genesis === undefined ? [] : [...genesisEvents(chain, ref)];
  if (entries.some(({ revokes, joined }) => revokes.length > 0 || joined !== undefined)) {
    events.push(encodeEvent({ event: 'authorityCollected', chain, ref }));
  }
  if (entries.length === 0) return { reply: { ok: true, head }, writes, events };
  const offer = {
    chain,
    id,
    entries,
    links: chainEntries.slice(chainEntries.length - entries.length),
    state,
    isStateKept,
  } as const;
  const collected = collect(branches, offer);
  if (!collected.ok) return refused(collected);
  return { reply: { ok: true, head }, writes: [...writes, ...collected.value], events };
}

function handleOf(envelope: Bytes | undefined): Bytes | undefined {
  const opened = peekUserStatement(envelope ?? NO_BYTES);
  if (!opened.ok || opened.value.statement.kind !== 'user.genesis') return undefined;
  const { device, salt } = opened.value.statement;
  return userHandle(device.sign, salt);
}

function invalidSignature(): Outcome {
  return refusedAs('CHAIN_SIGNATURE', 'a signature is invalid');
}

function otherChain(): Outcome {
  return refusedAs('CHAIN_MALFORMED', 'the link belongs to another chain');
}

const NO_BYTES = new Uint8Array(0);
