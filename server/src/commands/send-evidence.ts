// Reads an author's links for a pool's shard, and sends them ahead in pieces if they do not fit into the command of the pool's link.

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

/** The links of a user's chain with these seqs, both included. */
export interface ChainEntryRange {
  readonly user: Ref;
  readonly from: number;
  readonly last: number;
}

/** As many of the first links as one command may carry. */
export function firstPiece(chainEntries: readonly StoredChainEntry[]): readonly StoredChainEntry[] {
  let bytes = 0;
  return chainEntries.slice(0, EVIDENCE_ENTRIES_MAX).filter(({ envelope }) => {
    bytes += envelope.length;
    return bytes <= EVIDENCE_BYTES_MAX;
  });
}

/** The first piece of the range. One page of the chain holds more than a piece. */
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

/** [CMD-4] The caller must have validated the pool's link, since pieces write rows before that link is judged. */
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
