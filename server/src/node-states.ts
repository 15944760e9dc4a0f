// Lists the nodes of the cluster and whether they are up, in the form that clients receive.

import type { Cluster, NodeInfo } from '@rockpool/cluster';
import { fromHex, type NodeState } from '@rockpool/protocol';

type ClusterNodes = Pick<Cluster, 'identity' | 'nodes'>;

/** Clients refuse a frame that lists more nodes, though a cluster may have more. */
export const FRAME_NODES_MAX = 32;

/**
 * Returns the nodes sorted by name, with node 10 after node 9. If not all nodes fit into a frame, those that are up are
 * preferred.
 */
export function nodeStates({ identity, nodes }: ClusterNodes): readonly NodeState[] {
  const self = { id: identity.nodeId, name: identity.name };
  return [{ node: self, connected: true }, ...nodes.peers()]
    .sort((a, b) => Number(b.connected) - Number(a.connected))
    .slice(0, FRAME_NODES_MAX)
    .map(({ node, connected }): NodeState => {
      return { id: bytesOf(node.id), name: node.name, up: connected ? 1 : 0 };
    })
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

/** Returns the other nodes that are currently connected. */
export function connectedPeers({ nodes }: Pick<Cluster, 'nodes'>): readonly NodeInfo[] {
  return nodes.peers().flatMap(({ node, connected }) => (connected ? [node] : []));
}

/** Decodes an id that the cluster gives in hex. */
export function bytesOf(hex: string): Uint8Array {
  const bytes = fromHex(hex);
  if (bytes === undefined) throw new Error('an id of the cluster is not hex');
  return bytes;
}
