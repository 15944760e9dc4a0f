// Explains in one sentence why a group has no leader, as far as this node can know.

import type { ClusterStatus, GroupStatus } from '@rockpool/cluster';
import { joinWithAnd, secondsOf } from '../phrases.ts';

/** A disk write that has been pending this long is given as the reason for the missing leader. */
const HUNG_DISK_MS = 1_000;
/** A node whose event loop is delayed this long misses elections. */
const LATE_LOOP_MS = 1_000;

type KnownState = Pick<ClusterStatus, 'self' | 'peers' | 'loopLagMs' | 'syncs'>;
type LeaderlessGroup = Pick<GroupStatus, 'role' | 'term' | 'members' | 'stoodDown'>;

/** Returns the text after the colon in "No leader for shard 3: …". */
export function whyNoLeader(
  { role, term, members, stoodDown }: LeaderlessGroup,
  node: KnownState,
): string {
  const { self, peers, syncs, loopLagMs } = node;
  const short = tooFewVoters(members, node);
  if (short !== undefined) return short;
  const votes = members.voters.includes(self.id) || members.outgoing.includes(self.id);
  if (!votes && !peers.some(({ connected }) => connected)) {
    return 'this node is not a voter and cannot reach the other nodes';
  }
  if (!votes) return 'this node is not a voter and does not know yet which node was elected';
  if (syncs.waitingMs >= HUNG_DISK_MS) {
    return `the disk of this node has not confirmed a write for ${secondsOf(syncs.waitingMs)}`;
  }
  if (loopLagMs >= LATE_LOOP_MS) {
    return `this machine is too slow or too busy: the node was blocked for ${secondsOf(loopLagMs)}`;
  }
  if (stoodDown?.reason === 'diskStalled' && role === 'follower') {
    return 'the disk of this node was too slow for a leader; another node is being elected';
  }
  const isAlone = members.voters.length === 1 && members.outgoing.length === 0;
  if (isAlone) return 'this node is the only voter and is about to elect itself';
  if (role === 'follower') return 'the other nodes can be reached, and an election starts soon';
  return `an election is in progress: this node asks for votes in term ${term}`;
}

function tooFewVoters(
  { voters, outgoing }: GroupStatus['members'],
  node: KnownState,
): string | undefined {
  const lacking = [voters, outgoing].find(
    (set) => set.length > 0 && missing(set, node).length > 0 && !hasMajority(set, node),
  );
  if (lacking === undefined) return undefined;
  const needed = `${majorityOf(lacking)} of ${lacking.length} are needed`;
  const joint =
    outgoing.length === 0
      ? ''
      : '; while the voters are being changed, the previous and the new ones each need a majority';
  return `${describeMissing(missing(lacking, node), node)}, and ${needed}${joint}`;
}

function majorityOf(set: readonly string[]): number {
  return Math.floor(set.length / 2) + 1;
}

function hasMajority(set: readonly string[], node: KnownState): boolean {
  return set.length - missing(set, node).length >= majorityOf(set);
}

function missing(set: readonly string[], { self, peers }: KnownState): readonly string[] {
  const there = new Set([self.id]);
  for (const peer of peers) if (peer.connected && !peer.isBehind) there.add(peer.node.id);
  return set.filter((id) => !there.has(id));
}

/** Returns a text such as "nodes 2 and 3 cannot be reached" or "node 2 lost confirmed data". */
function describeMissing(ids: readonly string[], { peers }: KnownState): string {
  const behind = new Set(peers.filter(({ isBehind }) => isBehind).map(({ node }) => node.id));
  const nodeName = (id: string) => peers.find(({ node }) => node.id === id)?.node.name ?? id;
  const away = ids.filter((id) => !behind.has(id)).map(nodeName);
  const lost = ids.filter((id) => behind.has(id)).map(nodeName);
  const parts: string[] = [];
  if (away.length > 0) parts.push(`${listNodes(away)} cannot be reached`);
  if (lost.length > 0) parts.push(`${listNodes(lost)} lost confirmed data`);
  return parts.join(', ');
}

function listNodes(names: readonly string[]): string {
  return `${names.length === 1 ? 'node' : 'nodes'} ${joinWithAnd(names)}`;
}
