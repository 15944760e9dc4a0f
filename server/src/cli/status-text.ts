// Builds the output of `rockpool status`. Groups in the same state share a line, so that the status of a healthy node
// fits on one screen.

import type { ClusterStatus, GroupStatus, PeerState, Place } from '@rockpool/cluster';
import { contentsText } from '../backup/backup-contents.ts';
import type { BackupState } from '../backup/daily-backups.ts';
import type { NodeStatus } from '../control/control-messages.ts';
import { nextSteps } from '../findings/next-step.ts';
import { clockFindings } from '../findings/node-findings.ts';
import { copyFindings, healthFindings, serviceFindings } from '../findings/service-findings.ts';
import type { StunStatus } from '../observability/stun-status.ts';
import { durationOf, groupsOf } from '../phrases.ts';
import { byName, clusterVersionText, peerClusterVersionText } from './cluster-version-text.ts';
import { graceLines, lostLine } from './grace-period.ts';
import { toleranceLines } from './tolerance-text.ts';
import { whyNoLeader } from './why-no-leader.ts';

export type ProbedStun = StunStatus & { readonly answering: boolean };

export interface StatusView {
  readonly status: NodeStatus;
  readonly stun: ProbedStun | undefined;
  readonly nowMs: number;
  /** If true, each Raft group gets its own paragraph. */
  readonly everyGroup: boolean;
}

/** A follower that lacks at most this many Raft entries counts as up to date, because those entries are still in flight. */
const ENTRIES_IN_FLIGHT = 64;

const MOVED_HINT =
  'if these addresses have changed, set ROCKPOOL_PEERS=NAME=HOST:PORT,... and ROCKPOOL_PEER_ANNOUNCE on each node';

/** These texts explain why this node called the election that it won. */
const ELECTION_REASONS: Readonly<Record<string, string>> = {
  electionTimeout: 'no heartbeat from a leader',
  leadershipTransferred: 'the previous leader transferred its role',
};

/**
 * These texts explain why a peer is away. A reason that is not listed here is the error code with which the peer
 * refused this node.
 */
const PEER_ERRORS: Readonly<Record<string, string>> = {
  noAddress: 'its address is not known',
  unknownName: 'its host name is not found',
  unreachable: 'there is no route to it',
  nobodyListens: 'nothing listens on its port',
  silent: 'it does not answer',
  cut: 'its connections are closed at once; it may be starting, or have no data (see its log)',
  otherKey: 'another node answers at its address (PEER_UNKNOWN_KEY)',
  oneWay: 'this node reaches it, but it does not reach this node',
};

const STEP_DOWN_REASONS: Readonly<Record<string, string>> = {
  quorumLost: 'too few nodes answered',
  diskStalled: 'its disk was too slow',
  higherTerm: 'another node called an election',
  leadershipTransferred: 'it transferred its role',
  removed: 'it was removed from the group',
};

export function statusText(view: StatusView): string {
  const { status, stun, everyGroup, nowMs } = view;
  const { ready, pid, version, sockets, cluster, grace, backup } = status;
  const { self, clusterId, bootNumber, loopLagMs, groups, isClockOff, full, peers } = cluster;
  const lines = [
    `node ${self.name}  ${ready ? 'ready' : 'not ready'}  pid ${pid}${version === undefined ? '' : `  version ${version}`}`,
    `cluster ${clusterId}  boot ${bootNumber}${placeText(self)}`,
    clusterVersionText(cluster),
    `sockets ${sockets.device} authenticated, ${sockets.anonymous} anonymous`,
    stunLine(stun, status.stunUrls),
    diskLine(cluster),
    `event loop delayed by at most ${Math.round(loopLagMs)} ms`,
    idleLine(groups),
    ...toleranceLines(cluster),
  ];
  if (backup !== undefined) lines.push(...backupLines(backup, nowMs));
  lines.push(...serviceFindings(status).map(({ words }) => words));
  if (grace !== undefined) lines.push(...graceLines(grace, nowMs));
  if (status.lost !== undefined) lines.push(lostLine(status.lost));
  if (isClockOff) lines.push('clock of this node differs from the others by seconds: check NTP');
  lines.push(
    ...full.map((name) => {
      const effect = cluster.majorityHasRoom ? 'go on' : 'are refused (CLUSTER_READ_ONLY)';
      return `node ${name} is nearly out of disk space: changes ${effect}`;
    }),
    ...peers.toSorted(byName).map((peer) => {
      const { name, peerAddress } = peer.node;
      return `peer ${name}  ${peerAddress}${placeText(peer.node)}  ${peerText(peer, cluster.level.newest)}`;
    }),
  );
  if (peers.length > 0 && peers.every(({ connected }) => !connected)) lines.push(MOVED_HINT);
  const refused = Object.entries(cluster.refusals).map(([code, count]) => `${code} ${count}`);
  if (refused.length > 0)
    lines.push(`connections refused at the peer port: ${refused.sort().join(', ')}`);
  const render = (of: readonly GroupStatus[]) => groupLines(of, cluster, nowMs, everyGroup);
  lines.push(
    ...(everyGroup ? groups.map((group) => [group]) : groupsByState(cluster)).flatMap(render),
  );
  lines.push(...leaderlessLines(cluster), nextStepLine(status));
  return lines.join('\n');
}

function placeText({ machine, zone }: Place): string {
  return `${machine === undefined ? '' : `  machine ${machine}`}${zone === undefined ? '' : `  zone ${zone}`}`;
}

function nextStepLine(status: NodeStatus): string {
  const steps = nextSteps(status);
  // Without a quorum, this node cannot know whether other machines have copies of the mailbox's data.
  const hasQuorum = status.cluster.groups.some(({ leader }) => leader !== undefined);
  const failingServices = (status.services ?? []).filter(({ trouble: error }) => error);
  const step =
    [
      // A failing service comes first: a full disk is often why the mailbox's data has only one copy, so its remedy is
      // the more useful one.
      ...(hasQuorum ? failingServices.flatMap(healthFindings) : []),
      ...(hasQuorum ? copyFindings(status.services ?? []) : []),
      ...steps,
      ...serviceFindings(status),
      ...clockFindings(status),
    ].find(({ tone }) => tone === 'bad') ?? steps[0];
  return step === undefined
    ? 'Next: no node or machine is missing. rockpool doctor checks the rest.'
    : `Next: ${step.words}. ${step.remedy}`;
}

function backupLines(state: BackupState, nowMs: number) {
  const { directory, newestMs, failure, accounts, pools = 0, behindSinceMs } = state;
  const newest = newestMs === undefined ? 'none yet' : `${durationOf(nowMs - newestMs)} ago`;
  const changes = behindSinceMs === undefined ? 'and every change' : 'but not the latest changes';
  return [
    `newest backup ${newest}, in ${directory}`,
    ...(accounts === undefined
      ? []
      : [`it holds ${contentsText({ accounts, pools })}, ${changes}`]),
    ...(failure === undefined ? [] : [`the daily backup fails: ${failure}`]),
  ];
}

function idleLine(groups: readonly GroupStatus[]): string {
  const idle = groups.filter(({ isResting }) => isResting);
  return `${idle.length} of ${groups.length} groups idle`;
}

/** Returns one list of Raft groups for each state, ordered by each list's first group. */
function groupsByState(cluster: ClusterStatus): readonly (readonly GroupStatus[])[] {
  const byWords = new Map<string, GroupStatus[]>();
  for (const group of cluster.groups) {
    const key = stateOf(group, cluster);
    byWords.set(key, [...(byWords.get(key) ?? []), group]);
  }
  return [...byWords.values()];
}

/** Returns the key by which Raft groups are merged into one paragraph. It omits their terms and applied indexes. */
function stateOf(group: GroupStatus, cluster: ClusterStatus): string {
  const followers = group.followers.map((follower) => followerText(follower, group, cluster));
  return [roleText(group, cluster), membersOf(group, cluster), ...followers].join('|');
}

function groupLines(
  groups: readonly GroupStatus[],
  cluster: ClusterStatus,
  nowMs: number,
  everyGroup: boolean,
): readonly string[] {
  const [first] = groups;
  if (first === undefined) return [];
  const name = groupsOf(groups.map(({ group }) => group));
  const terms = rangeText(groups.map(({ term }) => term));
  const lines = [
    `${name}  ${roleText(first, cluster)}, term ${terms}, ${membersOf(first, cluster)}`,
    `    ${appliedText(groups)}`,
  ];
  const followers = first.followers.map((follower) => {
    const words = followerText(follower, first, cluster);
    // The match index is shown only with --groups, because otherwise this line stands for several Raft groups, whose
    // indexes differ.
    return everyGroup ? `${words} (confirmed up to index ${follower.matchIndex})` : words;
  });
  if (followers.length > 0) lines.push(`    ${followers.join('; ')}`);
  const past = historyText(groups, cluster, nowMs);
  if (past !== '') lines.push(`    ${past}`);
  return lines;
}

function roleText({ role, leader }: GroupStatus, cluster: ClusterStatus): string {
  if (role === 'leader') return 'led by this node';
  return leader === undefined ? 'no leader' : `led by node ${nodeName(leader, cluster)}`;
}

function membersOf({ members }: GroupStatus, cluster: ClusterStatus): string {
  const names = (ids: readonly string[]) =>
    ids
      .map((id) => nodeName(id, cluster))
      .toSorted()
      .join(' ');
  if (members.voters.length === 0) return 'members not known yet';
  const parts = [`voters ${names(members.voters)}`];
  if (members.outgoing.length > 0) parts.push(`previous voters ${names(members.outgoing)}`);
  if (members.learners.length > 0) parts.push(`learners ${names(members.learners)}`);
  return parts.join(', ');
}

function appliedText(groups: readonly GroupStatus[]): string {
  const behind = groups.filter(({ appliedIndex, commitIndex }) => appliedIndex < commitIndex);
  const upTo = rangeText(groups.map(({ appliedIndex }) => appliedIndex));
  const entries = rangeText(groups.map(({ firstIndex, lastIndex }) => lastIndex - firstIndex + 1));
  const applied =
    behind.length === 0
      ? `applied all entries up to ${upTo}`
      : `applied ${upTo} of ${rangeText(groups.map(({ commitIndex }) => commitIndex))}`;
  return `${applied}; entries in the log: ${entries}`;
}

function followerText(
  { node, matchIndex, state, isLive }: GroupStatus['followers'][number],
  { lastIndex }: GroupStatus,
  cluster: ClusterStatus,
): string {
  const name = `node ${nodeName(node, cluster)}`;
  if (!isLive) return `${name} does not answer`;
  if (state === 'snapshot') return `${name} is receiving a snapshot`;
  const lacks = lastIndex - matchIndex;
  return lacks <= ENTRIES_IN_FLIGHT
    ? `${name} is up to date`
    : `${name} is ${lacks} entries behind, at index ${matchIndex}`;
}

function historyText(
  groups: readonly GroupStatus[],
  cluster: ClusterStatus,
  nowMs: number,
): string {
  const parts: string[] = [];
  const elected = newest(groups, ({ election }) => election);
  if (elected !== undefined) {
    const { leader, reason = '', atMs } = elected;
    const why = ELECTION_REASONS[reason];
    const because = why === undefined ? '' : ` (${why})`;
    parts.push(
      `node ${nodeName(leader, cluster)} was elected ${durationOf(nowMs - atMs)} ago${because}`,
    );
  }
  const down = newest(groups, ({ stoodDown }) => stoodDown);
  if (down !== undefined) {
    const why = STEP_DOWN_REASONS[down.reason] ?? down.reason;
    parts.push(`this node stopped leading ${durationOf(nowMs - down.atMs)} ago (${why})`);
  }
  const cut = newest(groups, ({ compactedAtMs: atMs }) => at(atMs));
  if (cut !== undefined) parts.push(`log compacted ${durationOf(nowMs - cut.atMs)} ago`);
  const sent = newest(groups, ({ snapshotAtMs: atMs }) => at(atMs));
  if (sent !== undefined)
    parts.push(`snapshot sent or received ${durationOf(nowMs - sent.atMs)} ago`);
  return parts.join('; ');
}

function at(atMs: number | undefined): { readonly atMs: number } | undefined {
  return atMs === undefined ? undefined : { atMs };
}

function newest<T extends { readonly atMs: number }>(
  groups: readonly GroupStatus[],
  of: (group: GroupStatus) => T | undefined,
): T | undefined {
  const found = groups.flatMap((group) => of(group) ?? []);
  return found.toSorted((a, b) => b.atMs - a.atMs)[0];
}

/** Returns one sentence for all groups that lack a leader for the same reason. */
function leaderlessLines(cluster: ClusterStatus): readonly string[] {
  const byReason = new Map<string, number[]>();
  for (const group of cluster.groups) {
    if (group.leader !== undefined) continue;
    const reason = whyNoLeader(group, cluster);
    byReason.set(reason, [...(byReason.get(reason) ?? []), group.group]);
  }
  return [...byReason].map(([reason, groups]) => {
    const isAll = groups.length === cluster.groups.length;
    return `No leader for ${isAll ? 'any group' : groupsOf(groups)}: ${reason}.`;
  });
}

function diskLine({ syncs: { batches, p99Ms, maxMs, waitingMs } }: ClusterStatus): string {
  const waiting = waitingMs < 1_000 ? '' : `; one has been waiting for ${durationOf(waitingMs)}`;
  const [most, slowest] = [p99Ms.toFixed(1), maxMs.toFixed(1)];
  return `disk writes ${batches}, 99 % within ${most} ms, slowest ${slowest} ms${waiting}`;
}

/** `newest` is the newest cluster version that the queried node knows. */
function peerText(peer: PeerState, newest: number): string {
  const { connected, isBehind, trouble: error } = peer;
  if (isBehind) return 'has no vote: its disk lost confirmed data (PEER_INCARNATION)';
  if (connected) {
    return `connected, ${peerClusterVersionText(peer, newest)}`;
  }
  return error === undefined
    ? 'away'
    : `away: ${PEER_ERRORS[error] ?? `it refuses this node (${error})`}`;
}

function stunLine(stun: ProbedStun | undefined, urls: readonly string[] = []): string {
  if (stun === undefined) {
    return urls.length === 0 ? 'stun off' : `stun outside this node, at ${urls.join(', ')}`;
  }
  const { answering, port, sinceMs, answers, refused } = stun;
  const since = new Date(sinceMs).toISOString();
  const state = answering ? 'answering' : 'NOT answering';
  return `stun ${state}  port ${port}  since ${since}  answers ${answers}  refused ${refused}`;
}

function nodeName(id: string, { self, peers }: ClusterStatus): string {
  return [self, ...peers.map(({ node }) => node)].find((node) => node.id === id)?.name ?? id;
}

function rangeText(figures: readonly number[]): string {
  const [least, most] = [Math.min(...figures), Math.max(...figures)];
  return least === most ? `${least}` : `${least}-${most}`;
}
