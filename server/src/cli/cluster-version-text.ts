// Builds the texts about cluster versions that `rockpool status` and `rockpool upgrade` print
// (docs/operating/upgrade.md).

import type { ClusterStatus, PeerState } from '@rockpool/cluster';
import { joinWithAnd } from '../phrases.ts';

/** Describes a peer's cluster version as this node knows it, such as "level 2" or "older version". */
export function peerClusterVersionText(
  { level: clusterVersion }: PeerState,
  newest: number,
): string {
  if (clusterVersion === undefined) return 'level not known yet';
  return clusterVersion < newest ? 'older version' : `level ${clusterVersion}`;
}

/** Describes the cluster version, and what the operator can do to raise it. */
export function clusterVersionText({ level: clusterVersion, peers }: ClusterStatus): string {
  const { cluster, newest, risesAtMs } = clusterVersion;
  const named = (is: (peer: PeerState) => boolean) => nodesOf(peers.filter(is));
  const newer = named((peer) => (peer.level ?? 0) > newest);
  if (newer !== undefined)
    return `level ${cluster}: ${newer} runs a newer version; update this one`;
  if (cluster === newest) return `level ${cluster}`;
  const isOlder = ({ level: clusterVersion }: PeerState) =>
    clusterVersion !== undefined && clusterVersion < newest;
  const older = named(isOlder);
  const away = named((peer) => !isOlder(peer) && (!peer.connected || peer.level === undefined));
  const steps = [
    ...(older === undefined ? [] : [`update ${older}`]),
    ...(away === undefined ? [] : [`start ${away}`]),
  ];
  const rises = `level ${cluster}, rises to ${newest}`;
  if (risesAtMs === undefined) return `${rises} only after you ${joinWithAnd(steps)}`;
  if (steps.length === 0) return `${rises} in a moment`;
  return `${rises} by ${new Date(risesAtMs).toISOString()}, or once you ${joinWithAnd(steps)}`;
}

type Named = Pick<PeerState, 'node'>;

/** Sorts node 10 after node 9. */
export function byName(a: Named, b: Named): number {
  return a.node.name.localeCompare(b.node.name, 'en', { numeric: true });
}

function nodesOf(peers: readonly Named[]): string | undefined {
  const names = peers.toSorted(byName).map(({ node }) => node.name);
  if (names.length === 0) return undefined;
  return `${names.length === 1 ? 'node' : 'nodes'} ${joinWithAnd(names)}`;
}
