// Starts the cluster of a node from its configuration, with any state machine.

import { type Cluster, startClusterThread, type ThreadOptions } from '@rockpool/cluster';
import type { Config } from './config.ts';

export type OpenClusterOptions = Omit<
  ThreadOptions,
  'dataDir' | 'disk' | 'listenAddress' | 'peerAddresses'
>;

/** Runs the cluster in a thread of its own. Rejects with NodeError. */
export function openCluster(config: Config, options: OpenClusterOptions): Promise<Cluster> {
  const { address, port, announced } = config.peer;
  const secret = config.forming.secret;
  return startClusterThread({
    ...options,
    dataDir: config.dataDir,
    disk: config.disk,
    listenAddress: address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`,
    ...(announced !== '' && { peerAddress: announced }),
    peerAddresses: config.peers,
    namedNodes: config.forming.nodes,
    place: config.place ?? {},
    ...(secret !== undefined && { secret }),
  });
}
