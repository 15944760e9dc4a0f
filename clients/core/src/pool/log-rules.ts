// Derives the rules for a pool's logs from the chains: which chain entry a new record cites, who may write, and where a
// log ends.

import type { Ref } from '@rockpool/protocol';
import { toHex } from '@rockpool/protocol';
import { headOf, type PoolChain } from '../identity/chains/stored-chain.ts';
import type { PoolLogsDeps } from '../records/logs/pool-logs-deps.ts';
import type { Members } from './members/members.ts';
import type { RecordAuthors } from './members/record-authors.ts';
import type { PoolInstanceDeps } from './pool-instance-deps.ts';
import type { ChainEnds } from './removal/chain-ends.ts';
import { mayRule } from './removal/rulers.ts';

export interface PoolWithChains {
  readonly deps: Pick<PoolInstanceDeps, 'chains' | 'session'>;
  readonly ref: Ref;
  readonly userId: string;
  readonly deviceId: string;
  readonly members: Members;
  readonly authors: RecordAuthors;
  readonly chainEnds: ChainEnds;
}

export function logRules(openPool: PoolWithChains) {
  const { ref: pool, members, authors, chainEnds } = openPool;
  const { chains, session } = openPool.deps;
  return {
    citedHead: (which) => {
      const isByJoin = which === 'first' && !members.isOwn;
      return headOf((isByJoin && newestJoin(chains.pool(pool))) || members.state);
    },
    recordContext: () => ({
      pool: pool[1],
      headAt: (seq) => chains.pool(pool)?.states[seq]?.head,
      joinedSeq: (device) => members.device(toHex(device))?.joinedSeq,
      mayGrow: (device, timeMs) => {
        const id = toHex(device);
        return members.mayWrite(id) || (!chainEnds.names(id) && members.wroteInTime(id, timeMs));
      },
    }),
    readChainEnds: () => chainEnds.read(chains.pool(pool)?.entries ?? []),
    chainEndOf: (logKey) => chainEnds.endOf(logKey),
    removalOf: (logKey) => chainEnds.removalOf(logKey),
    mayRule: (ruling, logKey) => mayRule(openPool, ruling, logKey),
    chainLeavesTo: (ruling, logKey) => chainEnds.leavesTo(ruling, logKey),
    formerOf: (device) => members.formerOf(device),
    isRenewedTwice: (device) => members.isRenewedTwice(device),
    isFormerSelf: (device) => {
      const id = members.formerOf(openPool.deviceId);
      return id === toHex(device) && members.activeDevice(id, session.nowMs()) !== undefined;
    },
    signingPoint: (device) => members.device(toHex(device))?.sign,
    userOf: (device) => authors.userOf(toHex(device)),
    isByOwner: authors.isByOwner,
  } satisfies Partial<PoolLogsDeps>;
}

/**
 * [REC-8] Returns the chain's state after the newest join, or after the genesis. Messages cite this entry rather than
 * the newest one, so that a member who cannot reach a server to fetch newer entries can still verify them.
 */
function newestJoin(chain: PoolChain | undefined) {
  return chain?.states.findLast(
    ({ members }, seq, all) => members.length > (all[seq - 1]?.members.length ?? 0),
  );
}
