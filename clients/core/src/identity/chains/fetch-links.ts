import type { Head, Ref, Refusal, ServerFrame, StoredLink } from '@rockpool/protocol';
import { equalRefs, refuse } from '@rockpool/protocol';
import type { ChainName } from '../../base/store/row-keys.ts';
import type { Ask } from '../../net/session/node-request.ts';
import { CHAIN_PAGES_MAX } from '../limits.ts';

export type Fetched =
  /** `head`: the head of the servers' chain, if it is before `from`. */
  | { readonly ok: true; readonly value: readonly StoredLink[]; readonly head?: Head }
  | Refusal
  | 'offline';

/** Fetches the links of a chain from seq `from` on, page by page. `firstPage` was received already. */
export async function fetchLinks(
  ask: Ask,
  chain: ChainName,
  ref: Ref,
  from: number,
  firstPage?: ServerFrame,
): Promise<Fetched> {
  const links: StoredLink[] = [];
  let page = firstPage;
  for (let pages = 0; pages < CHAIN_PAGES_MAX; pages++) {
    if (page === undefined) {
      const answer = await ask({ type: 'fetch', chain, ref, from: from + links.length, fresh: 0 });
      if (answer === 'offline' || !answer.ok) return answer;
      page = answer.value;
    }
    if (page.type !== 'chain' || page.chain !== chain || !equalRefs(page.ref, ref)) {
      return refuse('PROTOCOL_MALFORMED', 'the response does not contain the requested chain');
    }
    links.push(...page.links);
    if (page.more === 0 || page.links.length === 0) {
      const { head } = page;
      return { ok: true, value: links, ...(head === undefined ? {} : { head }) };
    }
    page = undefined;
  }
  return refuse('CHAIN_QUOTA', 'the chain has too many pages');
}
