// Handles the `offer` frame, in which a client returns chain entries that the cluster lost in a restore or recovery.
// They are stored beside the chain as a candidate history (a branch). The entries are signed, so any client may submit
// them. They are validated here as in the state machine, so that invalid or known entries stay out of the Raft log.

import { refuseForeignOrigin } from '@rockpool/auth';
import {
  accept,
  type Bytes,
  type ClientFrame,
  equalBytes,
  equalRefs,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type Refusal,
  type Result,
  refuse,
  type StoredChainEntry,
  toHex,
  type UserState,
} from '@rockpool/protocol';
import type { PoolBranchState } from '../directory/branch-rows.ts';
import { isCollected } from '../directory/collected.ts';
import { type GraceRow, isCollecting } from '../directory/grace.ts';
import { validatePoolBranch, validateUserBranch } from '../directory/validate-branch.ts';
import { checkMembership, readAccount } from './check-membership.ts';
import { withCluster } from './cluster-refusal.ts';
import { type CommandContext, submitCommand } from './command-context.ts';
import { authorsOfOffer } from './offer-evidence.ts';
import { sendPieces } from './send-evidence.ts';

export type OfferFrame = Extract<ClientFrame, { type: 'offer' }>;
type OfferResult = Promise<Result<unknown>>;

export function offerChainEntries(context: CommandContext, frame: OfferFrame): OfferResult {
  return withCluster(async () => {
    const foreign = refuseForeignOrigin(context.party, [...frame.links, ...frame.evidence]);
    if (foreign !== undefined) return foreign;
    const grace = await context.view.grace(frame.ref);
    if (!isCollecting(grace, context.nowMs()))
      return refuse('CHAIN_LATE', 'lost links are no longer collected');
    const first = await offer(context, grace, frame);
    if (first.ok) return first;
    // This node may only be lagging behind, so it tries again after a barrier.
    await context.cluster.barrier(frame.ref[0]);
    return offer(context, grace, frame);
  });
}

function offer(context: CommandContext, grace: GraceRow, frame: OfferFrame): OfferResult {
  return frame.chain === 'user'
    ? offerUser(context, grace, frame)
    : offerPool(context, grace, frame);
}

async function offerUser(context: CommandContext, grace: GraceRow, frame: OfferFrame): OfferResult {
  const { ref, links: chainEntries, parent, pool } = frame;
  const { view, verify } = context;
  const current = await view.user(ref);
  if (parent === undefined) {
    if (current !== undefined) return refuse('CHAIN_CONFLICT', 'the chain already exists');
    if (pool === undefined || !(await hasJoined(context, ref, pool))) {
      return refuse('AUTH_ADMISSION', 'no pool vouches for this account');
    }
  }
  const base = parent && (await userBase(context, current, ref, parent));
  if (parent !== undefined && base === undefined) return refuseUnusableParent(context, frame);
  const checked = validateUserBranch(base, chainEntries, branchContext(context, grace));
  if (!checked.ok) return checked;
  if (await isKnown(context, ref, checked.value.entries)) return accept(undefined);
  if (!verify(checked.value.checks)) return invalidSignature();
  const more = {
    ...(parent === undefined ? {} : { parent }),
    ...(pool === undefined ? {} : { pool }),
  };
  return submitCommand(context, ref[0], {
    kind: 'collectUserLinks',
    ref,
    links: chainEntries,
    ...more,
  });
}

async function userBase(
  { view }: CommandContext,
  current: UserState | undefined,
  ref: Ref,
  parent: Bytes,
): Promise<UserState | undefined> {
  const isCurrent = current !== undefined && equalBytes(current.head, parent);
  return isCurrent ? current : view.userBranch(ref, parent);
}

/**
 * Returns true if the user has joined the pool, in its chain or in lost entries that clients have returned. An account
 * that was lost entirely is recreated only if it has joined a pool.
 */
async function hasJoined({ view }: CommandContext, user: Ref, pool: Ref): Promise<boolean> {
  const members = await view.poolMembers(pool);
  if (members?.has(toHex(user[1])) === true) return true;
  const branches = await view.branches(pool);
  return branches?.links.some(({ joined }) => joined && equalBytes(joined, user[1])) === true;
}

async function offerPool(context: CommandContext, grace: GraceRow, frame: OfferFrame): OfferResult {
  const { ref, links: chainEntries, parent } = frame;
  const { view, verify } = context;
  const base = await poolBase(context, ref, parent);
  if (parent === undefined ? base !== undefined : base === undefined) {
    return refuseUnusableParent(context, frame);
  }
  const founder =
    parent === undefined ? await checkFounder(context, ref, chainEntries) : accept({});
  if (!founder.ok) return founder;
  const authors = await authorsOfOffer(context, grace, frame, base);
  if (!authors.ok) return authors;
  const checked = validatePoolBranch(
    base,
    chainEntries,
    authors.value,
    branchContext(context, grace),
  );
  if (!checked.ok) return checked;
  if (await isKnown(context, ref, checked.value.entries)) return accept(undefined);
  if (!verify(checked.value.checks)) return invalidSignature();
  const { evidence, ahead } = authors.value;
  const sent = ahead && (await sendPieces(context, { ref, envelope: ahead.envelope }, ahead.range));
  if (sent?.ok === false) return sent;
  const command = { kind: 'collectPoolLinks', ref, links: chainEntries, evidence } as const;
  const more = parent === undefined ? {} : { parent };
  const taken = await submitCommand(context, ref[0], { ...command, ...more });
  view.poolChanged(ref);
  return taken;
}

/**
 * A lost pool is accepted only if its founder may create a pool at present. Otherwise anybody could make up an account
 * and a pool that it has joined, and one invite would yield many permanent accounts.
 */
export async function checkFounder(
  { view }: CommandContext,
  ref: Ref,
  [first]: readonly StoredChainEntry[],
): Promise<Result<unknown>> {
  const opened = peekPoolStatement(first?.envelope ?? new Uint8Array(0));
  if (!opened.ok) return opened;
  const { pool, author } = opened.value;
  if (!equalRefs(pool, ref))
    return refuse('CHAIN_MALFORMED', 'the link belongs to another chain or slot');
  return checkMembership(view, await readAccount(view, author.user), 'pool.genesis');
}

async function poolBase(
  { view }: CommandContext,
  ref: Ref,
  parent: Bytes | undefined,
): Promise<PoolBranchState | undefined> {
  const state = await view.pool(ref);
  const isCurrent = parent === undefined || (state !== undefined && equalBytes(state.head, parent));
  if (isCurrent) return state && { state, authors: [] };
  return view.poolBranch(ref, parent);
}

async function isKnown(
  { view }: CommandContext,
  ref: Ref,
  entries: Parameters<typeof isCollected>[1],
): Promise<boolean> {
  const branches = await view.branches(ref);
  return branches !== undefined && isCollected(branches, entries);
}

function branchContext({ cluster, nowMs }: CommandContext, grace: GraceRow) {
  return { clusterVersion: cluster.clusterVersion, grace, nowMs: nowMs() };
}

/**
 * Returns the refusal for entries whose parent is neither the chain's head nor an entry that a client has returned.
 * CHAIN_STALE tells the client that the cluster has newer entries, which it should fetch.
 */
async function refuseUnusableParent(
  { view }: CommandContext,
  { chain, ref, links: [first], parent }: OfferFrame,
): Promise<Refusal> {
  const opened = chain === 'user' ? openedUser(first) : openedPool(first);
  const before = parent === undefined || opened === undefined ? undefined : opened.seq - 1;
  const page = before === undefined ? undefined : await view.page(chain, ref, before);
  const [chainEntry] = page?.links ?? [];
  const here = chain === 'user' ? openedUser(chainEntry) : openedPool(chainEntry);
  return here !== undefined && parent !== undefined && equalBytes(here.hash, parent)
    ? refuse('CHAIN_STALE', 'the cluster has newer links of this chain')
    : refuse('CHAIN_CONFLICT', 'the previous link is unknown');
}

function openedUser(chainEntry: StoredChainEntry | undefined) {
  const opened = chainEntry && peekUserStatement(chainEntry.envelope);
  return opened?.ok ? opened.value : undefined;
}

function openedPool(chainEntry: StoredChainEntry | undefined) {
  const opened = chainEntry && peekPoolStatement(chainEntry.envelope);
  return opened?.ok ? opened.value : undefined;
}

function invalidSignature() {
  return refuse('CHAIN_SIGNATURE', 'a signature is invalid');
}
