// [BOX-7] [BOX-8] Refreshes chains before a key is created or wrapped, because a chain may have a revocation that this
// device does not know yet.

import { equalBytes, findFormerMember, type Ref, toHex } from '@rockpool/protocol';
import type { Chains } from '../identity/chains/chains.ts';
import { isTransient } from '../net/session/next-try.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import { CHAIN_FRESH_MS, CHAINS_AT_ONCE_MAX } from './limits.ts';
import { NotNow } from './task.ts';

export type PoolForChains = Pick<OpenPool, 'id' | 'members'> & {
  readonly deps: Pick<OpenPool['deps'], 'platform' | 'session' | 'chains'>;
};

export class FreshChains {
  readonly #openPool: PoolForChains;
  /** Maps a user id or pool id (hex) to the time at which its chain was last refreshed. */
  readonly #chainReadMs = new Map<string, number>();

  constructor(openPool: PoolForChains) {
    this.#openPool = openPool;
  }

  /** Refreshes the chains of the given members, former members or pool, except chains that were refreshed a moment ago. */
  async read(refs: readonly Ref[]): Promise<void> {
    const { deps, id: poolId, members } = this.#openPool;
    const nowMs = deps.platform.clock.nowMs();
    const due = [...new Map(refs.map((ref) => [toHex(ref[1]), ref]))].filter(([id, ref]) => {
      const isFresh = nowMs < (this.#chainReadMs.get(id) ?? -Infinity) + CHAIN_FRESH_MS;
      const wasMember = members.has(ref) || findFormerMember(members.state, ref) !== undefined;
      const isInvitee = members.invitee && equalBytes(members.invitee.entry.user[1], ref[1]);
      return !isFresh && (id === poolId || wasMember || isInvitee);
    });
    const read = async ([id, ref]: readonly [string, Ref]) => {
      const result = await (id === poolId
        ? deps.chains.refreshPool(ref)
        : readUser(deps.chains, ref));
      // A permanent refusal, such as for a closed account, must not keep everybody else from using the mailbox.
      if (result === 'offline' || (typeof result === 'object' && isTransient(result.code)))
        throw new NotNow('later');
      this.#chainReadMs.set(id, deps.platform.clock.nowMs());
    };
    for (let at = 0; at < due.length; at += CHAINS_AT_ONCE_MAX) {
      await Promise.all(due.slice(at, at + CHAINS_AT_ONCE_MAX).map(read));
    }
  }
}

const refreshesInFlight = new WeakMap<Chains, Map<string, ReturnType<Chains['refreshUser']>>>();

/** Concurrent callers share one refresh. Otherwise each of the user's pools would queue one of its own. */
function readUser(chains: Chains, user: Ref) {
  const [all, id] = [refreshesInFlight.get(chains) ?? new Map(), toHex(user[1])];
  const read: ReturnType<Chains['refreshUser']> =
    all.get(id) ?? chains.refreshUser(user).finally(() => all.delete(id));
  refreshesInFlight.set(chains, all.set(id, read));
  return read;
}
