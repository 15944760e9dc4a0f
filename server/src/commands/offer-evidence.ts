// To verify the lost pool entries that a client returns, the pool's shard needs evidence: entries of the authors'
// account chains. This module gathers first those that the cluster has, with their log times, and then those that only
// the client has.

import {
  type Author,
  accept,
  type Bytes,
  equalRefs,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type Result,
  refuse,
  type StoredChainEntry,
  toHex,
  type UserState,
} from '@rockpool/protocol';
import type { PoolBranchState } from '../directory/branch-rows.ts';
import { type GraceRow, lostChainEntryTime } from '../directory/grace.ts';
import type { AuthorSources } from '../directory/validate-branch.ts';
import type { CommandContext } from './command-context.ts';
import { type ChainEntryRange, firstPiece, readPiece } from './send-evidence.ts';

interface Offer {
  readonly ref: Ref;
  readonly links: readonly StoredChainEntry[];
  readonly evidence: readonly StoredChainEntry[];
}

interface OfferAuthors extends AuthorSources {
  /**
   * This field is set if the evidence for the pool entry `envelope` is too long for one command. The caller must then
   * first submit the entries in `range` of the author's account chain, in separate commands.
   */
  readonly ahead?: { readonly envelope: Bytes; readonly range: ChainEntryRange };
}

const TOO_LONG = refuse('CHAIN_QUOTA', 'the evidence is too long for one offer');

/**
 * If the account entries do not fit into one command, they can be split only when the client has sent a single pool
 * entry. Clients therefore send an entry on its own if its author's chain is long.
 */
export async function authorsOfOffer(
  context: CommandContext,
  grace: GraceRow,
  { ref, links: chainEntries, evidence: brought }: Offer,
  base: PoolBranchState | undefined,
): Promise<Result<OfferAuthors>> {
  const { view, nowMs } = context;
  const states = new Map<string, UserState | undefined>();
  const kept = (user: Bytes) => states.get(toHex(user));
  const evidence: StoredChainEntry[] = [];
  for (const { user, head } of newestCitedHeads(chainEntries)) {
    const [state, account] = await Promise.all([view.memberEvidence(ref, user), view.user(user)]);
    states.set(toHex(user[1]), state);
    const known = base?.authors.find((author) => equalRefs(author.ref, user)) ?? state;
    const range = {
      user,
      from: (known?.seq ?? -1) + 1,
      last: Math.min(head[0], account?.seq ?? -1),
    };
    const held = await readPiece(context, range);
    if (!held.ok) return held;
    const lost = chainEntriesBetween(
      brought,
      user,
      Math.max(range.from, range.last + 1),
      head[0],
    ).map((chainEntry) => ({
      ...chainEntry,
      time: lostChainEntryTime(grace, chainEntry.time, nowMs()),
    }));
    evidence.push(...held.value, ...lost);
    if (range.from + held.value.length > range.last && fitsOneCommand(evidence)) continue;
    const [chainEntry, second] = chainEntries;
    if (
      chainEntry === undefined ||
      second !== undefined ||
      account === undefined ||
      !fitsOneCommand(lost)
    )
      return TOO_LONG;
    const first = await earlierState(context, account, range.last);
    return accept({ kept, first, evidence: lost, ahead: { envelope: chainEntry.envelope, range } });
  }
  return accept({ kept, evidence });
}

const fitsOneCommand = (evidence: readonly StoredChainEntry[]) =>
  firstPiece(evidence).length === evidence.length;

/**
 * Returns each author once, with the head that the author's last entry cites. Unreadable entries are skipped here and
 * refused by validation.
 */
function newestCitedHeads(chainEntries: readonly StoredChainEntry[]): Iterable<Author> {
  const cited = new Map<string, Author>();
  for (const { envelope } of chainEntries) {
    const opened = peekPoolStatement(envelope);
    if (opened.ok) cited.set(toHex(opened.value.author.user[1]), opened.value.author);
  }
  return cited.values();
}

function chainEntriesBetween(
  chainEntries: readonly StoredChainEntry[],
  user: Ref,
  from: number,
  last: number,
) {
  return chainEntries.filter(({ envelope }) => {
    const opened = peekUserStatement(envelope);
    if (!opened.ok || !equalRefs(opened.value.user, user)) return false;
    return opened.value.seq >= from && opened.value.seq <= last;
  });
}

/**
 * Approximates the account's state at this seq, with the head and the devices of that time, to validate a pool's chain
 * entry. Anybody may offer entries, so the node must not replay a long chain here. The state machine replays the chain
 * once the entry has passed this check.
 */
async function earlierState(
  { view }: CommandContext,
  account: UserState,
  seq: number,
): Promise<UserState> {
  const chainEntry = await view.chainEntry('user', account.ref, seq);
  const opened = chainEntry && peekUserStatement(chainEntry.envelope);
  if (!opened?.ok) return account;
  const devices = account.devices
    .filter(({ addedSeq }) => addedSeq <= seq)
    .map(({ ended, ...device }) => (ended && ended.seq <= seq ? { ...device, ended } : device));
  return { ...account, seq, head: opened.value.hash, devices };
}
