// Handles an `offer` frame, in which a client returns chain entries that the cluster has lost, when no grace period is
// open to collect them. This happens if the data directories were rolled back to a copy. Anybody can sign an entry and
// call it lost, so the node appends only revocations that could also be submitted normally. The operator decides about
// all other entries.

import { refuseForeignOrigin } from '@rockpool/auth';
import {
  accept,
  type Bytes,
  equalBytes,
  type OpenPoolEnvelope,
  type OpenUserEnvelope,
  peekPoolStatement,
  peekUserStatement,
  type Result,
  refuse,
  revokedBy,
  type SignatureCheck,
  type StoredChainEntry,
} from '@rockpool/protocol';
import type { GraceRow } from '../directory/grace.ts';
import type { ChainName } from '../directory/queries.ts';
import { validatePoolBranch, validateUserBranch } from '../directory/validate-branch.ts';
import type { LostChainEntry } from '../health/lost-changes.ts';
import { appendChainEntry } from './append-chain-entry.ts';
import { withCluster } from './cluster-refusal.ts';
import type { CommandContext } from './command-context.ts';
import { checkFounder, type OfferFrame } from './offer-chain-entries.ts';
import { authorsOfOffer } from './offer-evidence.ts';

interface Offered {
  readonly link: StoredChainEntry;
  readonly opened: OpenUserEnvelope | OpenPoolEnvelope;
}

const NOTHING_NEW = refuse('CHAIN_LATE', 'lost links are no longer collected');
/** Valid and invalid chain entries get this same refusal, so that the answer tells a stranger nothing about the chain. */
const ENTRIES_UNKNOWN = refuse('CHAIN_UNKNOWN', 'the cluster lacks these links');

/**
 * [GW-28] Succeeds only if the frame has entries that the cluster lacked, and all of those were appended. `report`
 * tells the operator about each valid lost entry.
 */
export function lateOffer(
  context: CommandContext,
  frame: OfferFrame,
  report: (chainEntry: LostChainEntry) => void,
): Promise<Result<unknown>> {
  return withCluster(async () => {
    const foreign = refuseForeignOrigin(context.party, [...frame.links, ...frame.evidence]);
    if (foreign !== undefined) return foreign;
    const offered: Offered[] = [];
    for (const chainEntry of frame.links) {
      const opened = open(frame.chain, chainEntry);
      if (!opened.ok) return opened;
      offered.push({ link: chainEntry, opened: opened.value });
    }
    if ((await skipKnownEntries(context, frame, offered)).length === 0) return NOTHING_NEW;
    // This node may only be lagging behind, so it checks again after a barrier.
    await context.cluster.barrier(frame.ref[0]);
    if ((await context.view.branches(frame.ref)) !== undefined)
      return refuse('CHAIN_GRACE', 'a branch of the chain has not been chosen yet');
    const lost = await skipKnownEntries(context, frame, offered);
    for (const [at, first] of lost.entries()) {
      if (!(await isGenuine(context, frame, first))) return ENTRIES_UNKNOWN;
      const isAppended = await appendIfRevoking(context, frame, first);
      const needsRestore = !isAppended && !(await canBeCollected(context, frame, lost.slice(at)));
      report({ sinceMs: Math.min(first.link.time, context.nowMs()), needsRestore });
      if (!isAppended) return ENTRIES_UNKNOWN;
    }
    return lost.length === 0 ? NOTHING_NEW : accept(undefined);
  });
}

function open(chain: ChainName, { envelope }: StoredChainEntry): Result<Offered['opened']> {
  return chain === 'user' ? peekUserStatement(envelope) : peekPoolStatement(envelope);
}

async function hashAt(
  { view }: CommandContext,
  { chain, ref }: OfferFrame,
  seq: number,
): Promise<Bytes | undefined> {
  const chainEntry = await view.chainEntry(chain, ref, seq);
  const opened = chainEntry && open(chain, chainEntry);
  return opened?.ok ? opened.value.hash : undefined;
}

/** Skips the leading entries that the cluster knows: those in the chain, or in a history that it has rejected. */
async function skipKnownEntries(
  context: CommandContext,
  frame: OfferFrame,
  offered: readonly Offered[],
): Promise<readonly Offered[]> {
  for (const [at, { opened }] of offered.entries()) {
    const here = await hashAt(context, frame, opened.seq);
    if (here !== undefined && equalBytes(here, opened.hash)) continue;
    if (!(await context.view.isOverruled(frame.ref, opened.hash))) return offered.slice(at);
  }
  return [];
}

/** Returns true if the client's entry follows an entry of the chain, and was valid at the time the client claims. */
async function isGenuine(
  context: CommandContext,
  frame: OfferFrame,
  first: Offered,
): Promise<boolean> {
  const checked = await validate(context, frame, [first], 0);
  return checked.ok && context.verify(checked.value.checks);
}

/**
 * Returns true if the operator could recover these entries by opening a grace period now. That period would validate
 * them at the current time, so entries that were valid only earlier need a restore instead.
 */
async function canBeCollected(
  context: CommandContext,
  frame: OfferFrame,
  lost: readonly Offered[],
): Promise<boolean> {
  const [first] = lost;
  if (first === undefined) return true;
  const rival = await hashAt(context, frame, first.opened.seq);
  // Another device may have brought back the same revocation in the meantime.
  if (rival !== undefined) return equalBytes(rival, first.opened.hash);
  return (await validate(context, frame, lost, context.nowMs())).ok;
}

/**
 * Validates lost chain entries by the rules of a grace period; times before `lostFrom` count as `lostFrom`. If the
 * chain has grown past the entries' parent, its newest state approximates the parent's state. The exact state would
 * need a replay of the chain, which a stranger must not be able to trigger.
 */
async function validate(
  context: CommandContext,
  frame: OfferFrame,
  lost: readonly Offered[],
  lostFrom: number,
): Promise<Result<{ readonly checks: readonly SignatureCheck[] }>> {
  const { view, cluster, nowMs } = context;
  const { chain, ref } = frame;
  const chainEntries = lost.map(({ link: chainEntry }) => chainEntry);
  const seq = (lost[0]?.opened.seq ?? 0) - 1;
  const head = seq < 0 ? undefined : await hashAt(context, frame, seq);
  const grace: GraceRow = { id: new Uint8Array(0), lengthMs: 0, lostFrom };
  const rules = { clusterVersion: cluster.clusterVersion, grace, nowMs: nowMs() };
  if (chain === 'user') {
    const state = await view.user(ref);
    // The genesis of an unknown account proves nothing, since anybody can create a genesis.
    if (state === undefined || head === undefined) return ENTRIES_UNKNOWN;
    return validateUserBranch({ ...state, seq, head, timeMs: 0 }, chainEntries, rules);
  }
  const state = await view.pool(ref);
  const base = state && head && { state: { ...state, seq, head, timeMs: 0 }, authors: [] };
  if (base === undefined && (seq >= 0 || !(await checkFounder(context, ref, chainEntries)).ok))
    return ENTRIES_UNKNOWN;
  const authors = await authorsOfOffer(context, grace, { ...frame, links: chainEntries }, base);
  return authors.ok ? validatePoolBranch(base, chainEntries, authors.value, rules) : authors;
}

async function appendIfRevoking(
  context: CommandContext,
  { chain, ref }: OfferFrame,
  { link: { envelope }, opened }: Offered,
): Promise<boolean> {
  if (revokedBy(opened.statement).length === 0) return false;
  const { view, cluster } = context;
  const by = 'author' in opened ? opened.author.user : ref;
  await cluster.barrier(by[0]);
  // The author's device must still be active. The signer is not authenticated on this socket, and a revoked device
  // could sign a valid pool entry by citing its account's chain from before the revocation.
  if ('author' in opened && !(await view.deviceActive(by, opened.author.device))) return false;
  if (await view.isSuspended(by)) return false;
  const appended = await appendChainEntry(context, by, {
    type: 'statement',
    re: 0,
    chain,
    ref,
    envelope,
  });
  if (chain === 'pool') view.poolChanged(ref);
  return appended.ok;
}
