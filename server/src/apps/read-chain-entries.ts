// [APP-9] Reads the chain entries that an app lacks to verify its pool and its peers. The node chooses the chains, so
// an app cannot ask for any other chain.

import {
  equalRefs,
  findMember,
  peekPoolStatement,
  type Ref,
  type StoredChainEntry,
  toHex,
} from '@rockpool/protocol';
import { type AppQuery, type AppUpdate, UPDATE_BYTES } from '@rockpool/protocol/app';
import type { DirectoryView } from '../commands/directory-view.ts';

/** `peers` are the users whose passes the app has to verify. */
export async function readChainEntries(
  view: DirectoryView,
  ref: Ref,
  query: AppQuery,
  peers: readonly Ref[],
): Promise<Pick<AppUpdate, 'pool' | 'users' | 'more'>> {
  const page = await view.page('pool', ref, query.pool);
  const state = await view.pool(ref);
  const held = new Map(query.users.map(([id, count]) => [toHex(id), count]));
  const done = new Set<string>();
  const pool: StoredChainEntry[] = [];
  const users: [Ref, number, StoredChainEntry[]][] = [];
  let bytes = 0;

  /** Adds the user's missing chain entries to the answer. Returns false if the answer is full. */
  const addUser = async (user: Ref): Promise<boolean> => {
    const key = toHex(user[1]);
    if (done.has(key) || state === undefined) return true;
    done.add(key);
    // A former member's chain is needed only up to the head that the pool's chain cites.
    const former = state.former?.findLast((it) => equalRefs(it.user, user));
    const last = findMember(state, user) ? Number.POSITIVE_INFINITY : (former?.userHead[0] ?? -1);
    const from = held.get(key) ?? 0;
    const chainEntries: StoredChainEntry[] = [];
    let more = from <= last;
    while (more && bytes < UPDATE_BYTES) {
      const seq = from + chainEntries.length;
      const next = await view.page('user', user, seq);
      const taken = next?.links.slice(0, last + 1 - seq) ?? [];
      for (const chainEntry of taken) bytes += chainEntry.envelope.length;
      chainEntries.push(...taken);
      more = next?.more === true && from + chainEntries.length <= last;
    }
    if (chainEntries.length > 0) users.push([user, from, chainEntries]);
    return !more;
  };

  for (const chainEntry of page?.links ?? []) {
    const opened = peekPoolStatement(chainEntry.envelope);
    if (!opened.ok) throw new Error(`a stored link cannot be read: ${opened.detail}`);
    if (!(await addUser(opened.value.author.user))) return { pool, users, more: 1 };
    pool.push(chainEntry);
  }
  if (page?.more) return { pool, users, more: 1 };
  for (const user of peers) if (!(await addUser(user))) return { pool, users, more: 1 };
  return { pool, users, more: 0 };
}
