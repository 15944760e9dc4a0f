// Appends an entry to a user's or a pool's chain. This node validates the entry first, so that invalid entries do not
// reach the Raft log; the state machine validates it again. A pool's entry is submitted with evidence: the entries of
// the author's user chain that the pool's shard does not have yet.

import { refuseForeignOrigin } from '@rockpool/auth';
import {
  accept,
  type Bytes,
  type ClientFrame,
  equalBytes,
  equalRefs,
  isDeviceActive,
  type OpenPoolEnvelope,
  type OpenUserEnvelope,
  type PoolState,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type Refusal,
  type Result,
  refuse,
  revokesAccess,
  type UserState,
  validatePoolChainEntry,
  validateUserChainEntry,
} from '@rockpool/protocol';
import { type GraceRow, isCollecting } from '../directory/grace.ts';
import { mayAppend } from '../directory/within-cluster-version.ts';
import { checkMembership, readAccount } from './check-membership.ts';
import { withCluster } from './cluster-refusal.ts';
import { type Appended, type CommandContext, submitCommand } from './command-context.ts';
import { offerChainEntries } from './offer-chain-entries.ts';
import { readPiece, sendPieces } from './send-evidence.ts';

const STALE_AUTHOR_HEAD = refuse(
  'CHAIN_STALE',
  "the link does not cite the newest head of its author's chain",
);

export type StatementFrame = Extract<ClientFrame, { type: 'statement' }>;

/** `by` is the user on whose behalf the socket acts. */
export function appendChainEntry(
  context: CommandContext,
  by: Ref,
  frame: StatementFrame,
): Promise<Result<Appended>> {
  return withCluster(() =>
    frame.chain === 'user'
      ? appendUserChainEntry(context, by, frame)
      : appendPoolChainEntry(context, by, frame),
  );
}

async function appendUserChainEntry(
  context: CommandContext,
  by: Ref,
  { ref, envelope }: StatementFrame,
): Promise<Result<Appended>> {
  const opened = peekUserStatement(envelope);
  if (!opened.ok) return opened;
  if (opened.value.statement.kind === 'user.genesis') {
    return refuse('CHAIN_AUTHORITY', 'an account is created by registration, not by a link');
  }
  if (!equalRefs(opened.value.user, ref) || !equalRefs(by, ref)) {
    return refuse('CHAIN_AUTHORITY', 'the link belongs to another user');
  }
  const foreign = refuseForeignOrigin(context.party, [{ envelope }]);
  if (foreign !== undefined) return foreign;
  // Reads that start together reach the cluster's thread in one message.
  const read = () => Promise.all([context.view.grace(ref), context.view.user(ref)]);
  let [grace, state] = await read();
  if (refusalForUserChainEntry(context, state, envelope) !== undefined) {
    await context.cluster.barrier(ref[0]); // this node may only be lagging behind
    [grace, state] = await read();
    const wrong = refusalForUserChainEntry(context, state, envelope);
    if (wrong !== undefined && !isAppended(state, opened.value.hash)) return wrong;
  }
  if (isCollecting(grace, context.nowMs()) && revokesAccess(opened.value.statement)) {
    return collectChainEntry(context, opened.value, { chain: 'user', ref, envelope });
  }
  const early = refusalInGrace(grace, state, opened.value.hash, context.nowMs());
  if (early !== undefined) return early;
  const tooMany = await refusalOverDeviceLimit(context, state, opened.value);
  if (tooMany !== undefined) return tooMany;
  return submitCommand(context, ref[0], { kind: 'appendUserLink', ref, envelope });
}

/**
 * Enforces the operator's limit on devices. Temporary devices are always allowed, so that somebody who has lost all
 * devices can sign in and remove the lost devices.
 */
async function refusalOverDeviceLimit(
  { view, nowMs }: CommandContext,
  state: UserState | undefined,
  { statement, seq }: OpenUserEnvelope,
): Promise<Refusal | undefined> {
  const isNew = state !== undefined && seq > state.seq;
  if (!isNew || statement.kind !== 'device.add' || statement.capability !== 'full')
    return undefined;
  const lasting = state.devices.filter(
    (device) => device.capability === 'full' && isDeviceActive(device, nowMs()),
  );
  const { devices } = await view.accountSettings();
  return lasting.length < devices ? undefined : refuse('CHAIN_QUOTA', 'too many devices');
}

/**
 * During the grace period after a restore, chains accept no new entries, and only collect lost ones. Revoking a stolen
 * device cannot wait, so a revocation is submitted as if it were a lost entry. It cuts off the revoked signer at once,
 * and later wins over any competing history in which that signer has signed.
 */
async function collectChainEntry(
  context: CommandContext,
  { statement, seq, hash }: OpenUserEnvelope | OpenPoolEnvelope,
  { envelope, ...place }: Pick<StatementFrame, 'chain' | 'ref' | 'envelope'>,
): Promise<Result<Appended>> {
  const time = context.nowMs();
  const parent = 'prev' in statement ? { parent: statement.prev } : {};
  const chainEntries = [{ envelope, time }];
  const frame = {
    type: 'offer',
    re: 0,
    ...place,
    links: chainEntries,
    evidence: [],
    ...parent,
  } as const;
  const collected = await offerChainEntries(context, frame);
  return collected.ok ? accept({ head: [seq, hash], time }) : collected;
}

function refusalForUserChainEntry(
  context: CommandContext,
  state: UserState | undefined,
  envelope: Bytes,
): Refusal | undefined {
  const validated = validateUserChainEntry(state, envelope, context.nowMs());
  const checked = mayAppend(validated, context.cluster.clusterVersion);
  if (!checked.ok) return checked;
  return context.verify(checked.value.checks)
    ? undefined
    : refuse('CHAIN_SIGNATURE', 'a signature is invalid');
}

/**
 * Returns true if the entry is already the chain's head. The client is then repeating a command whose answer was lost,
 * and the state machine answers that the command is done.
 */
function isAppended(state: UserState | undefined, hash: Bytes): boolean {
  return state !== undefined && equalBytes(state.head, hash);
}

/**
 * While a restored cluster collects lost entries (the grace period), refuses new entries for existing chains. The state
 * machine would refuse them too, but this keeps them out of the Raft log. A repeat of the chain's head is allowed.
 */
function refusalInGrace(
  grace: GraceRow | undefined,
  state: { readonly head: Bytes } | undefined,
  hash: Bytes,
  nowMs: number,
): Refusal | undefined {
  return !isCollecting(grace, nowMs) || state === undefined || equalBytes(state.head, hash)
    ? undefined
    : refuse('CHAIN_GRACE', 'changes are refused while lost links are collected');
}

async function appendPoolChainEntry(
  context: CommandContext,
  by: Ref,
  { ref, envelope }: StatementFrame,
): Promise<Result<Appended>> {
  const opened = peekPoolStatement(envelope);
  if (!opened.ok) return opened;
  const { pool, author } = opened.value;
  if (!equalRefs(pool, ref)) return refuse('CHAIN_MALFORMED', 'the link belongs to another pool');
  if (!equalRefs(author.user, by)) return refuse('CHAIN_AUTHORITY', 'another user wrote the link');
  if (
    revokesAccess(opened.value.statement) &&
    isCollecting(await context.view.grace(pool), context.nowMs())
  ) {
    return collectChainEntry(context, opened.value, { chain: 'pool', ref, envelope });
  }
  const first = await proposePoolChainEntry(context, opened.value, envelope);
  if (first.ok) return first;
  // This node may lag behind in the author's or the pool's chain, so it tries again after a barrier.
  await Promise.all([context.cluster.barrier(by[0]), context.cluster.barrier(pool[0])]);
  return proposePoolChainEntry(context, opened.value, envelope);
}

async function proposePoolChainEntry(
  context: CommandContext,
  { pool, author, statement, hash }: OpenPoolEnvelope,
  envelope: Bytes,
): Promise<Result<Appended>> {
  const { view, nowMs } = context;
  // Reads that start together reach the cluster's thread in one message.
  const [grace, state, known, account] = await Promise.all([
    view.grace(pool),
    view.pool(pool),
    view.memberEvidence(pool, author.user),
    readAccount(view, author.user),
  ]);
  const early = refusalInGrace(grace, state, hash, nowMs());
  if (early !== undefined) return early;
  const refusal = refusalForPoolChainEntry(context, state, account.state, author, envelope);
  // In two cases the entry is submitted anyway, and the state machine decides. CHAIN_CONFLICT may be a retry of an
  // entry that is already appended. An entry that cites an older head of its author's chain can be checked only there.
  const isLeftToApply = refusal === STALE_AUTHOR_HEAD || refusal?.code === 'CHAIN_CONFLICT';
  if (refusal !== undefined && !isLeftToApply) return refusal;
  const range = { user: author.user, from: (known?.seq ?? -1) + 1, last: author.head[0] };
  const piece = await readPiece(context, range);
  if (!piece.ok) return piece;
  const fits = range.from + piece.value.length > range.last;
  if (!fits && refusal !== undefined) return refusal;
  const { kind } = statement;
  const membership =
    kind === 'pool.genesis' || kind === 'pool.join'
      ? await checkMembership(view, account, kind)
      : accept({});
  if (!membership.ok) return membership;
  const sent = fits ? undefined : await sendPieces(context, { ref: pool, envelope }, range);
  if (sent?.ok === false) return sent;
  const chainEntries = { envelope, evidence: fits ? piece.value : [] };
  return submitCommand(
    context,
    pool[0],
    kind === 'pool.genesis'
      ? { kind: 'putPoolGenesis', ...chainEntries }
      : { kind: 'appendPoolLink', ref: pool, ...chainEntries, ...membership.value },
  );
}

/** Validates the entry against the head of the author's chain that this node has. */
function refusalForPoolChainEntry(
  context: CommandContext,
  state: PoolState | undefined,
  user: UserState | undefined,
  author: OpenPoolEnvelope['author'],
  envelope: Bytes,
): Refusal | undefined {
  if (user === undefined || !equalBytes(user.head, author.head[1])) return STALE_AUTHOR_HEAD;
  const validated = validatePoolChainEntry(state, envelope, context.nowMs(), user);
  const checked = mayAppend(validated, context.cluster.clusterVersion);
  if (!checked.ok) return checked;
  return context.verify(checked.value.checks)
    ? undefined
    : refuse('CHAIN_SIGNATURE', 'a signature is invalid');
}
