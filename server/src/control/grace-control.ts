// Handles the operator's requests about the grace period, in which devices return lost chain entries: to begin it, to
// end it early, and to list and resolve conflicting histories (branches) that the nodes cannot choose between.

import { randomBytes } from 'node:crypto';
import { type Cluster, ClusterError } from '@rockpool/cluster';
import { accountId, type Bytes, fromHex, GRACE_MAX_MS, toHex } from '@rockpool/protocol';
import { slotsOfGroups } from '../background/background-cluster.ts';
import { encodeSettleChain } from '../background/create-grace-keeper.ts';
import type { BranchesRow } from '../directory/branch-rows.ts';
import { encodeCommand } from '../directory/commands.ts';
import { isCollecting } from '../directory/grace.ts';
import {
  type CollectedChain,
  collectedChains,
  graceOf,
  overruledChainEntries,
} from '../directory/grace-queries.ts';
import { decodeReply } from '../directory/replies.ts';
import type {
  BranchesAnswer,
  ControlAnswer,
  ControlRequest,
  GraceEndAnswer,
  UndecidedChain,
} from './control-messages.ts';

type GraceRequest = Extract<
  ControlRequest,
  { op: 'begin-grace' | 'end-grace' | 'branches' | 'take-branch' }
>;

/** One answer lists at most this many chains, and this many branches for each chain. */
const CHAINS_LISTED_MAX = 32;
const BRANCHES_LISTED_MAX = 8;

export async function handleGraceRequest(
  cluster: Cluster,
  request: GraceRequest,
): Promise<ControlAnswer> {
  try {
    switch (request.op) {
      case 'begin-grace':
        return await beginGrace(cluster, Number(request.lengthMs));
      case 'end-grace':
        return await endGrace(cluster);
      case 'branches':
        return { ok: true, value: await branchesAnswer(cluster) };
      case 'take-branch':
        return await chooseBranch(cluster, request.tip);
    }
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    return { ok: false, code: error.code, detail: error.message };
  }
}

/** Shards that are already in a grace period are skipped, so that a command that failed half way can be repeated. */
async function beginGrace(cluster: Cluster, lengthMs: number): Promise<ControlAnswer> {
  if (!Number.isInteger(lengthMs) || lengthMs <= 0 || lengthMs > GRACE_MAX_MS) {
    return { ok: false, code: 'PROTOCOL_MALFORMED', detail: 'no grace period has this length' };
  }
  const grace = new Uint8Array(randomBytes(16));
  for (const [group, slot] of slotsOfGroups(cluster)) {
    await cluster.barrier(slot);
    if (isCollecting(await graceOf(cluster, group), Date.now())) continue;
    const refused = await submit(
      cluster,
      slot,
      encodeCommand({ kind: 'openGrace', grace, lengthMs }),
    );
    if (refused !== undefined) return refused;
  }
  return { ok: true, value: {} };
}

async function endGrace(cluster: Cluster): Promise<ControlAnswer> {
  let ended = false;
  for (const [group, slot] of slotsOfGroups(cluster)) {
    await cluster.barrier(slot);
    const grace = await graceOf(cluster, group);
    if (!isCollecting(grace, Date.now())) continue;
    ended = true;
    const refused = await submit(
      cluster,
      slot,
      encodeCommand({ kind: 'endGrace', grace: grace.id }),
    );
    if (refused !== undefined) return refused;
  }
  return { ok: true, value: { ended } satisfies GraceEndAnswer };
}

async function branchesAnswer(cluster: Cluster): Promise<BranchesAnswer> {
  const chains = await undecidedChains(cluster);
  let [chainEntries, overruled] = [0, 0];
  for (const group of cluster.groups) {
    const found = await overruledChainEntries(cluster, group);
    chainEntries += found.links;
    overruled += found.chains;
  }
  return {
    undecided: chains.slice(0, CHAINS_LISTED_MAX).map(describeChain),
    more: Math.max(0, chains.length - CHAINS_LISTED_MAX),
    overruled: { links: chainEntries, chains: overruled },
  };
}

async function undecidedChains(cluster: Cluster): Promise<readonly CollectedChain[]> {
  const found: CollectedChain[] = [];
  for (const group of cluster.groups) {
    for await (const chain of collectedChains(cluster, group)) {
      if (chain.branches.open !== undefined) found.push(chain);
    }
  }
  return found;
}

function describeChain({ ref, branches }: CollectedChain): UndecidedChain {
  const tips = branches.open ?? [];
  return {
    chain: branches.chain,
    id: toHex(ref[1]),
    ...(branches.chain === 'user' ? { account: accountId(ref) } : {}),
    branches: tips.slice(0, BRANCHES_LISTED_MAX).map((tip) => describeBranch(tip, branches)),
  };
}

function describeBranch(
  tip: Bytes,
  { links: chainEntries }: BranchesRow,
): UndecidedChain['branches'][number] {
  const byHash = new Map(chainEntries.map((entry) => [toHex(entry.hash), entry]));
  const newest = byHash.get(toHex(tip));
  let count = 0;
  for (let at = newest; at !== undefined; at = byHash.get(toHex(at.prev))) count += 1;
  const [signer] = newest?.signers ?? [];
  return {
    tip: toHex(tip),
    links: count,
    newestMs: newest?.time ?? 0,
    signer: signer === undefined ? '' : toHex(signer),
  };
}

/** `prefix` is the start of the hash of the branch's newest entry, and must be long enough to be unique. */
async function chooseBranch(cluster: Cluster, prefix: string): Promise<ControlAnswer> {
  const found = (await undecidedChains(cluster)).flatMap((chain) => {
    const tips = (chain.branches.open ?? []).map(toHex).filter((tip) => tip.startsWith(prefix));
    return tips.map((tip) => ({ chain, tip }));
  });
  const [one, ...more] = found;
  const tip = one && fromHex(one.tip);
  if (one === undefined || tip === undefined || more.length > 0 || prefix === '') {
    const detail = `${found.length} histories, not one, have a hash that starts with "${prefix.slice(0, 64)}"; rockpool branches lists them`;
    return { ok: false, code: 'CHAIN_UNKNOWN', detail };
  }
  const refused = await submit(cluster, one.chain.ref[0], encodeSettleChain(one.chain, tip));
  return refused ?? { ok: true, value: {} };
}

/** Returns undefined if the command succeeded. */
async function submit(
  cluster: Cluster,
  slot: number,
  command: Bytes,
): Promise<ControlAnswer | undefined> {
  const decoded = decodeReply((await cluster.submit(slot, command)).reply);
  if (!decoded.ok) return { ok: false, code: decoded.code, detail: decoded.detail };
  if (decoded.value.ok) return undefined;
  return { ok: false, code: decoded.value.code, detail: decoded.value.detail };
}
