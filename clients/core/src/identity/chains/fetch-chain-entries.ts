// Fetches chain entries from the nodes, either page by page for one chain or in bulk for many chains.

import type { Head, Ref, Refusal, ServerFrame, StoredChainEntry } from '@rockpool/protocol';
import { equalRefs, refuse, toHex } from '@rockpool/protocol';
import { CHAINS_PER_REQUEST_MAX } from '@rockpool/protocol/limits';
import type { ChainName } from '../../base/store/row-keys.ts';
import type { Ask } from '../../net/session/node-request.ts';
import { CHAIN_PAGES_MAX, CHAINS_AT_ONCE } from '../limits.ts';

export type Fetched =
  | {
      readonly ok: true;
      readonly value: readonly StoredChainEntry[];
      /** The head of the servers' chain. It is set only if that chain ends before the first requested seq. */
      readonly head?: Head;
      readonly isDeleted: boolean;
    }
  | Refusal
  | 'offline';

/** Fetches the entries of a chain from seq `from` on, page by page. `firstPage` is a page that has already been received. */
export async function fetchChainEntries(
  ask: Ask,
  chain: ChainName,
  ref: Ref,
  from: number,
  firstPage?: ServerFrame,
): Promise<Fetched> {
  const chainEntries: StoredChainEntry[] = [];
  const start = firstPage?.type === 'chain' ? firstPage.from : from;
  let page = firstPage;
  for (let pages = 0; pages < CHAIN_PAGES_MAX; pages++) {
    if (page === undefined) {
      const answer = await ask({
        type: 'fetch',
        chain,
        ref,
        from: start + chainEntries.length,
        fresh: 0,
      });
      if (answer === 'offline' || !answer.ok) return answer;
      page = answer.value;
    }
    if (page.type !== 'chain' || page.chain !== chain || !equalRefs(page.ref, ref)) {
      return refuse('PROTOCOL_MALFORMED', 'the response does not contain the requested chain');
    }
    chainEntries.push(...page.links);
    if (page.more === 0 || page.links.length === 0) {
      const { head, deleted } = page;
      return { ok: true, value: chainEntries, ...(head && { head }), isDeleted: deleted === 1 };
    }
    page = undefined;
  }
  return refuse('CHAIN_QUOTA', 'the chain has too many pages');
}

/**
 * Maps a chain's id (hex) to the first page of its new entries, which is empty if the chain is unchanged. A chain that
 * is missing from the map must be fetched separately.
 */
export type FirstPages = Map<string, Extract<ServerFrame, { type: 'chain' }>>;

/** [CMD-10] Requests the entries that follow the known heads of many chains. */
export async function fetchFirstPages(
  ask: Ask,
  wanted: readonly (readonly [ChainName, Ref, readonly Head[]])[],
): Promise<FirstPages | Refusal | 'offline'> {
  const pages: FirstPages = new Map();
  for (let done = 0; done < wanted.length; ) {
    const chains = wanted.slice(done, done + CHAINS_PER_REQUEST_MAX);
    const answer = await ask({ type: 'chains', chains });
    if (answer === 'offline' || !answer.ok) return answer;
    if (answer.value.type !== 'chains' || answer.value.count === 0)
      return refuse('PROTOCOL_MALFORMED', 'the response does not contain the requested chains');
    const differing = new Map(answer.value.differing.map(([at, ...page]) => [at, page]));
    for (const [at, [chain, ref, [head]]] of chains.slice(0, answer.value.count).entries()) {
      const [chainEntries, more] = differing.get(at) ?? [[], 0];
      const page = {
        type: 'chain',
        re: 0,
        chain,
        ref,
        from: head?.[0] ?? 0,
        links: chainEntries,
        more,
      } as const;
      const deleted = answer.value.deleted?.includes(at) && ({ deleted: 1 } as const);
      if (chainEntries.length > 0 || !differing.has(at))
        pages.set(toHex(ref[1]), { ...page, ...deleted });
      done += 1;
    }
  }
  return pages;
}

/** Reads several chains at once, but stays below a node's limit on pending requests (GW-4). */
export async function readChainsConcurrently(
  refs: Iterable<Ref>,
  read: (ref: Ref) => unknown,
): Promise<void> {
  const remaining = [...refs].values();
  const work = async () => {
    for (const ref of remaining) await read(ref);
  };
  await Promise.all(Array.from({ length: CHAINS_AT_ONCE }, work));
}
