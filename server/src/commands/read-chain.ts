// Reads a page of a chain for a client that may see it. A user's chain is visible to the user's devices and to members
// of a shared pool; users who once shared a pool see the chain's earlier part. A pool's chain is visible to its
// members, to former members up to the end of their membership, and to clients that proved an invite. Other clients get
// the same answer as for an unknown id.

import {
  accept,
  type ClientFrame,
  equalRefs,
  findFormerMember,
  findMember,
  type Ref,
  type Result,
  refuse,
  toHex,
} from '@rockpool/protocol';
import type { ChainPage } from '../directory/queries.ts';
import { withCluster } from './cluster-refusal.ts';
import type { CommandContext } from './command-context.ts';

export type FetchFrame = Extract<ClientFrame, { type: 'fetch' }>;

/** The identity and rights that the client has proved on its socket. */
export interface ReadRights {
  /** The user of the client's device, or the user whose passkey the client presented. */
  readonly user: Ref | undefined;
  /** The pools for which the client has proved that it has an invite. */
  readonly proved: readonly Ref[];
  /** The pools that the client watches or has just joined. These pools may be missing from the user's list for a moment. */
  readonly pools: readonly Ref[];
}

export function readChain(
  context: CommandContext,
  reader: ReadRights,
  { chain, ref, from, fresh }: Omit<FetchFrame, 'type' | 're'>,
): Promise<Result<ChainPage>> {
  return withCluster(async () => {
    if (fresh === 1) await context.cluster.barrier(ref[0]);
    const sight = await (chain === 'user'
      ? visibleRangeOfUser(context, reader, ref)
      : lastVisiblePoolSeq(context, reader, ref).then((seq) => ({ ...NOTHING_VISIBLE, seq })));
    const page = sight.seq < 0 ? undefined : await context.view.page(chain, ref, from);
    if (page === undefined) {
      return refuse('CHAIN_UNKNOWN', 'the chain is unknown or not visible to this user');
    }
    if (sight.seq === ALL) {
      const isDeleted = chain === 'user' && (await context.view.isDeleted(ref));
      return accept(isDeleted ? { ...page, deleted: 1 } : page);
    }
    // A request beyond the chain's end returns only the chain's head, which devices need to return entries that a
    // restore has lost. In that case the head's entry is the one whose visibility is checked.
    const [seq = from] = page.head ?? [];
    const { links: chainEntries } =
      (page.head && (await context.view.page(chain, ref, seq))) ?? page;
    const hidden = chainEntries.findIndex(
      ({ time }, at) => seq + at > sight.seq && time > sight.timeMs,
    );
    return accept(hidden === -1 ? page : { links: page.links.slice(0, hidden), more: false });
  });
}

/** The client may see a chain entry if its seq is at most `seq`, or its log time is at most `timeMs`. */
interface VisibleRange {
  readonly seq: number;
  readonly timeMs: number;
}

const ALL = Number.POSITIVE_INFINITY;
const NOTHING = -1;
const NOTHING_VISIBLE: VisibleRange = { seq: NOTHING, timeMs: NOTHING };
/**
 * The tolerance for comparing log times of a user's chain and a pool's chain. The chains are in different shards, whose
 * times come from the clocks of different leaders.
 */
const SHARD_CLOCK_SKEW_MS = 3_600_000;

/**
 * Returns the seq of the last chain entry that the client may see. Former members see the pool's chain up to the entry
 * that ended their membership.
 */
async function lastVisiblePoolSeq(
  context: CommandContext,
  reader: ReadRights,
  pool: Ref,
): Promise<number> {
  if (reader.proved.some((proved) => equalRefs(proved, pool))) return ALL;
  if (reader.user === undefined) return NOTHING;
  const members = await context.view.poolMembers(pool);
  if (members?.has(toHex(reader.user[1])) === true) return ALL;
  const state = await context.view.pool(pool);
  return (state && findFormerMember(state, reader.user)?.endedSeq) ?? NOTHING;
}

async function visibleRangeOfUser(
  context: CommandContext,
  reader: ReadRights,
  user: Ref,
): Promise<VisibleRange> {
  const whole = { seq: ALL, timeMs: ALL };
  if (reader.user === undefined) return NOTHING_VISIBLE;
  if (equalRefs(reader.user, user)) return whole;
  const own = toHex(reader.user[1]);
  const other = toHex(user[1]);
  const areBothIn = async (pools: readonly Ref[]) => {
    for (const pool of pools) {
      const members = await context.view.poolMembers(pool);
      if (members?.has(own) === true && members.has(other)) return true;
    }
    return false;
  };
  // The pools already known for this socket are checked first, to avoid a scan of the store. A connecting client reads
  // the chain of every member, so the scans would add up.
  if (await areBothIn(reader.pools)) return whole;
  const listed = await context.view.poolsOf(reader.user);
  if (await areBothIn(listed)) return whole;
  const pools = [...reader.pools, ...listed, ...(await context.view.formerPoolsOf(reader.user))];
  let { seq, timeMs } = NOTHING_VISIBLE;
  for (const pool of new Map(pools.map((ref) => [toHex(ref[1]), ref])).values()) {
    const past = await visibleRangeFromFormerPool(context, pool, reader.user, user);
    [seq, timeMs] = [Math.max(seq, past.seq), Math.max(timeMs, past.timeMs)];
  }
  return { seq, timeMs };
}

/**
 * [DIR-28] Returns how much of the chain of `other` the reader may see, given a pool that at least one of them has
 * left: the chain as it was at the earlier departure. That suffices to verify what `other` wrote in the pool. This also
 * applies if `other` left before the reader joined, but not if `other` joined after the reader left.
 */
async function visibleRangeFromFormerPool(
  { view }: CommandContext,
  ref: Ref,
  reader: Ref,
  other: Ref,
): Promise<VisibleRange> {
  const pool = await view.pool(ref);
  if (pool?.former === undefined) return NOTHING_VISIBLE;
  const last = findMember(pool, reader)
    ? ALL
    : (findFormerMember(pool, reader)?.endedSeq ?? NOTHING);
  const met = [...pool.former, ...pool.members.map((it) => ({ ...it, endedSeq: ALL }))].findLast(
    ({ user, joinedSeq }) => equalRefs(user, other) && joinedSeq < last,
  );
  if (met === undefined) return NOTHING_VISIBLE;
  const endedSeq = Math.min(last, met.endedSeq);
  if (endedSeq === ALL) return { seq: ALL, timeMs: ALL };
  const [end] = (await view.page('pool', ref, endedSeq))?.links ?? [];
  // `userHead` is the newest entry of the other user's chain that the pool cites. It is not used if the reader left
  // first, because it may date from after the reader left.
  const seq = met.endedSeq <= last ? met.userHead[0] : 0;
  return { seq, timeMs: (end?.time ?? 0) + SHARD_CLOCK_SKEW_MS };
}
