// A pool's shard cannot read account chains, so a pool command carries the entries of its author's account chain as
// evidence. This module reads those entries. If they do not fit into the command, they are submitted before it, in
// pieces of one command each.

import {
  accept,
  type Bytes,
  EVIDENCE_BYTES_MAX,
  type Ref,
  type Result,
  refuse,
  type StoredChainEntry,
} from '@rockpool/protocol';
import { EVIDENCE_PIECES_CLUSTER_VERSION } from '../directory/apply-evidence.ts';
import { EVIDENCE_ENTRIES_MAX } from '../directory/commands.ts';
import { type CommandContext, submitCommand } from './command-context.ts';

/** A range of entries in a user's chain. The seqs `from` and `last` are both included. */
export interface ChainEntryRange {
  readonly user: Ref;
  readonly from: number;
  readonly last: number;
}

/** Returns as many of the first chain entries as one command may carry. */
export function firstPiece(chainEntries: readonly StoredChainEntry[]): readonly StoredChainEntry[] {
  let bytes = 0;
  return chainEntries.slice(0, EVIDENCE_ENTRIES_MAX).filter(({ envelope }) => {
    bytes += envelope.length;
    return bytes <= EVIDENCE_BYTES_MAX;
  });
}

/** Reads as many entries from the range's start as fit into one command. One page of the chain always has enough. */
export async function readPiece(
  { view }: CommandContext,
  { user, from, last }: ChainEntryRange,
): Promise<Result<readonly StoredChainEntry[]>> {
  if (from > last) return accept([]);
  const page = await view.page('user', user, from);
  if (page === undefined) return refuse('CHAIN_UNKNOWN', 'no such user');
  return page.links.length === 0
    ? refuse('CHAIN_STALE', 'the link cites a head that this node does not know')
    : accept(firstPiece(page.links.slice(0, last + 1 - from)));
}

/**
 * [CMD-4] Submits the range as a series of `addEvidence` commands. The caller must have validated the pool's chain
 * entry, because these commands write rows before the state machine validates that entry.
 */
export async function sendPieces(
  context: CommandContext,
  chainEntry: { readonly ref: Ref; readonly envelope: Bytes },
  range: ChainEntryRange,
): Promise<Result<unknown>> {
  const { clusterVersion } = context.cluster;
  if (clusterVersion < EVIDENCE_PIECES_CLUSTER_VERSION)
    return refuse('CHAIN_LEVEL', `the cluster has level ${clusterVersion}`);
  for (let { from } = range; from <= range.last; ) {
    const piece = await readPiece(context, { ...range, from });
    if (!piece.ok) return piece;
    const command = { kind: 'addEvidence', ...chainEntry, evidence: piece.value } as const;
    const added = await submitCommand(context, chainEntry.ref[0], command);
    if (!added.ok) return added;
    from += piece.value.length;
  }
  return accept(undefined);
}
