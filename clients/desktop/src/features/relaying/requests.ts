// Defines the request of `rockpool relaying`.

import type { ClientView, Relaying } from '@rockpool/client-core';
import { findMemberDevice } from '@rockpool/client-core/for-commands';
import { map, uint } from '@rockpool/protocol/schema';
import type { MemberDevice } from '../../agent/pool-events.ts';
import { allPools } from '../../agent/pool-facts.ts';
import { request, requestTable, unwrap } from '../../agent/request.ts';

export interface RelayingSummary {
  readonly bytesPerDay: number;
  /** Counts the bytes relayed since midnight UTC. */
  readonly usedBytes: number;
  readonly resetMs: number;
  readonly pause?: 'off' | 'usedUp' | 'metered' | 'battery';
  readonly pairs: readonly {
    readonly pool: { readonly id: string; readonly name: string };
    readonly devices: readonly MemberDevice[];
  }[];
}

export const RELAYING = requestTable({
  /** Returns the state of relaying. If `bytesPerDay` is given, the quota is set first. */
  relaying: request(
    map({}, { bytesPerDay: uint() }),
    async ({ bytesPerDay }, { rockpool, view }) => {
      if (bytesPerDay !== undefined) unwrap(await rockpool.setRelayQuota(bytesPerDay));
      return relayingSummary(unwrap(await rockpool.relaying()), allPools(view));
    },
  ),
});

function relayingSummary(
  { pairs, ...counts }: Relaying,
  pools: ClientView['pools'],
): RelayingSummary {
  return {
    ...counts,
    pairs: pairs.flatMap(({ poolId, deviceIds }) => {
      const pool = pools.find(({ id }) => id === poolId);
      if (pool === undefined) return [];
      const devices = deviceIds.flatMap((id) => findMemberDevice(pool.members, id) ?? []);
      return { pool: { id: pool.id, name: pool.name }, devices };
    }),
  };
}
