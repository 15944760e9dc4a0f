// After a restore, the cluster has a grace period in which clients resend the chain entries that it has lost. Clients
// learn of that period only from `hello`, so connected clients are asked to reconnect when it begins.

import type { Cluster } from '@rockpool/cluster';
import { toHex } from '@rockpool/protocol';
import { slotsOfGroups } from '../background/background-cluster.ts';
import { isCollecting } from '../directory/grace.ts';
import { graceOf } from '../directory/grace-queries.ts';

/** Returns the function to call whenever the grace period of a group has changed. */
export function announceGrace(
  cluster: Cluster,
  nowMs: () => number,
  reconnectClients: () => void,
): () => Promise<void> {
  let announced: string | undefined;
  return async () => {
    const shards = [...slotsOfGroups(cluster).keys()];
    const graces = await Promise.all(shards.map((group) => graceOf(cluster, group)));
    // A client resends its chain entries only once per socket, so all shards must accept them before it reconnects.
    if (!graces.every((grace) => isCollecting(grace, nowMs()))) return;
    const ids = graces.map(({ id }) => toHex(id)).join();
    if (ids !== announced) reconnectClients();
    announced = ids;
  };
}
