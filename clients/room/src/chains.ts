// The chains of the pool and its members, as far as this app has verified them itself.

import {
  type Bytes,
  equalBytes,
  equalRefs,
  type PoolState,
  peekPoolStatement,
  replayUser,
  type SignatureCheck,
  toHex,
  type UserState,
  validatePoolChainEntry,
} from '@rockpool/protocol';
import {
  type AppPass,
  type AppQuery,
  type AppUpdate,
  refuseApp,
  STORED_CHAINS_MAX,
  validateAppPass,
} from '@rockpool/protocol/app';
import { verifyAll } from './keys.ts';
import { RoomError } from './room-error.ts';

export interface VerifiedChains {
  readonly pool?: PoolState | undefined;
  /** The hash of each link of the pool. */
  readonly heads: readonly Bytes[];
  /** By user id: the state after each link, because a pool's link cites any of them. The latest to change is last. */
  readonly users: ReadonlyMap<string, readonly UserState[]>;
}

export const NO_CHAINS: VerifiedChains = { heads: [], users: new Map() };

export function storedOf({ heads, users }: VerifiedChains): Omit<AppQuery, 'passes'> {
  const newest = [...users.values()]
    .slice(-STORED_CHAINS_MAX)
    .flatMap((states) => states.slice(-1));
  return { pool: heads.length, users: newest.map(({ ref, seq }) => [ref[1], seq + 1]) };
}

/** Rejects with APP_CHAIN unless each link is valid and continues its chain. */
export async function extendChains(
  before: VerifiedChains,
  own: AppPass,
  update: AppUpdate,
): Promise<VerifiedChains> {
  if (update.pool.length + update.users.length === 0) return before;
  const checks: SignatureCheck[] = [];
  const users = new Map(before.users);
  for (const [ref, from, chainEntries] of update.users) {
    const key = toHex(ref[1]);
    const states = users.get(key) ?? [];
    const replayed = replayUser(
      chainEntries.slice(Math.max(0, states.length - from)),
      states.at(-1),
    );
    if (!replayed.ok) throw new RoomError('APP_CHAIN', replayed.detail);
    if (!equalRefs(replayed.value.state.ref, ref)) throw new RoomError('APP_CHAIN', 'another user');
    checks.push(...replayed.value.checks);
    users.delete(key);
    users.set(key, [...states, ...replayed.value.states]);
  }
  let { pool } = before;
  const heads = [...before.heads];
  for (const { envelope, time } of update.pool) {
    const opened = peekPoolStatement(envelope);
    const cited = opened.ok ? opened.value.author : undefined;
    const author = cited && users.get(toHex(cited.user[1]))?.[cited.head[0]];
    // The node may not have the author's newest link yet.
    if (cited && !author) break;
    const chainEntry = author && validatePoolChainEntry(pool, envelope, time, author);
    if (!chainEntry?.ok) throw new RoomError('APP_CHAIN', chainEntry?.detail);
    pool = chainEntry.value.state;
    if (!equalRefs(pool.ref, own.pool)) throw new RoomError('APP_CHAIN', 'another pool');
    checks.push(...chainEntry.value.checks);
    heads.push(chainEntry.value.hash);
  }
  if (!(await verifyAll(checks))) throw new RoomError('APP_CHAIN', 'a signature is wrong');
  return { pool, heads, users };
}

/** [APP-11] Judges `pass` for a peer whose own pass is `own`. The returned signature is still to be verified. */
export function judge(
  { pool, heads, users }: VerifiedChains,
  own: AppPass,
  pass: AppPass,
  nowMs: number,
): ReturnType<typeof validateAppPass> {
  const user = users.get(toHex(pass.user[1]))?.at(-1);
  const head = heads[pass.head[0]];
  if (pass.origin !== own.origin) return refuseApp('APP_PASS_INVALID', 'it is for another origin');
  if (!pool || !user || !head || !equalBytes(head, pass.head[1]))
    return refuseApp('APP_CHAIN', 'a link that the pass names is missing');
  return validateAppPass(pass, { realm: own.realm, pool, user }, nowMs);
}
