// [CMD-10] Tells a client which of many chains differ from the client's copies, and sends the first page of each
// differing chain.

import {
  accept,
  type ClientFrame,
  equalBytes,
  FRAME_BYTES_MAX,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type Result,
  type ServerFrame,
  toHex,
} from '@rockpool/protocol';
import type { ChainPage } from '../directory/queries.ts';
import { withCluster } from './cluster-refusal.ts';
import type { CommandContext } from './command-context.ts';
import { type ReadRights, readChain } from './read-chain.ts';

type RequestedChain = Extract<ClientFrame, { type: 'chains' }>['chains'][number];
type Compared = Omit<Extract<ServerFrame, { type: 'chains' }>, 're'>;

/** Chains are read in groups of this size, so that other clients' requests can run between the groups. */
const READS_AT_ONCE = 16;
/** Limits the chain entries in one answer, leaving space in the frame for the indexes that identify the chains. */
const CHAIN_ENTRIES_BYTES_MAX = 1.75 * FRAME_BYTES_MAX;
const BYTES_AROUND_ENVELOPE = 32;
const NO_PAGE: ChainPage = { links: [], more: false };

export function compareChains(
  context: CommandContext,
  reader: ReadRights & { readonly user: Ref },
  chains: readonly RequestedChain[],
): Promise<Result<Compared>> {
  return withCluster<Compared>(async () => {
    const sharesPool = await createSharesPoolCheck(context, reader.user, reader.pools);
    const read = async ([chain, ref, [head]]: RequestedChain): Promise<ChainPage | undefined> => {
      const from = head?.[0] ?? 0;
      // Only the chains of users who share a pool with the reader are answered here. Finding out how much of any other
      // user's chain is visible means reading all the reader's pools, so the client must fetch each such chain
      // separately.
      if (chain === 'user') {
        if (!sharesPool(ref)) return undefined;
        const { view } = context;
        const [page, isDeleted] = await Promise.all([
          view.page(chain, ref, from),
          view.isDeleted(ref),
        ]);
        return page && isDeleted ? { ...page, deleted: 1 } : page;
      }
      const page = await readChain(context, reader, { chain, ref, from, fresh: 0 });
      return page.ok ? page.value : undefined;
    };
    const differing: Compared['differing'][number][] = [];
    const deleted: number[] = [];
    let [count, bytes] = [0, 0];
    const answer = () =>
      accept<Compared>({
        type: 'chains',
        count,
        differing,
        ...(deleted.length > 0 && { deleted }),
      });
    while (count < chains.length) {
      const group = chains.slice(count, count + READS_AT_ONCE);
      const pages = await Promise.all(group.map(read));
      for (const [at, asked] of group.entries()) {
        const page = pages[at] ?? NO_PAGE;
        if (!endsAtHead(page, asked)) {
          for (const { envelope } of page.links) bytes += envelope.length + BYTES_AROUND_ENVELOPE;
          if (bytes > CHAIN_ENTRIES_BYTES_MAX) return answer();
          differing.push([count, page.links, page.more ? 1 : 0]);
        }
        if (page.deleted) deleted.push(count);
        count += 1;
      }
    }
    return answer();
  });
}

async function createSharesPoolCheck({ view }: CommandContext, user: Ref, known: readonly Ref[]) {
  const own = toHex(user[1]);
  const pools = [...known, ...(await view.poolsOf(user))];
  const all = new Set(await Promise.all(pools.map((pool) => view.poolMembers(pool))));
  const joined = [...all].filter((members) => members?.has(own));
  return (other: Ref) => {
    const id = toHex(other[1]);
    return id === own || joined.some((members) => members?.has(id));
  };
}

function endsAtHead(
  { links: [chainEntry, next], more }: ChainPage,
  [chain, , [head]]: RequestedChain,
): boolean {
  if (head === undefined || chainEntry === undefined || next !== undefined || more) return false;
  const peeked = (chain === 'user' ? peekUserStatement : peekPoolStatement)(chainEntry.envelope);
  return peeked.ok && equalBytes(peeked.value.hash, head[1]);
}
