// Works out what an operator should do next for the cluster as a whole, as one node sees the cluster.

import { type ClusterStatus, type NodeInfo, type Place, parseAddress } from '@rockpool/cluster';
import type { NodeStatus } from '../control/control-messages.ts';
import { COMPOSE_LOSS_PAGE, chainsOf, GONE_BACK_PAGE, joinWithAnd } from '../phrases.ts';

export interface Step {
  /** The tone `fair` means that everything works, but could be safer. */
  readonly tone: 'fair' | 'bad';
  readonly words: string;
  readonly remedy: string;
}

const LOOPBACK = /^(localhost|127\.[\d.]+|::1)$/;
/** Matches the addresses that deploy/docker-compose.yml gives the nodes of one machine. */
const IN_COMPOSE = /^node-\d+\.peers:/;

/** Returns the steps with the most urgent first, and no steps if all is well. */
export function nextSteps(status: NodeStatus): readonly Step[] {
  const { cluster } = status;
  const steps = [
    absentNodesStep(status),
    lostData(cluster),
    fullDisk(cluster),
    lostChanges(status),
    undecided(status),
    upgrade(cluster),
    addNodesStep(cluster),
  ];
  return steps.filter((step) => step !== undefined);
}

export function allNodes({ self, peers }: ClusterStatus): readonly (NodeInfo & Place)[] {
  return [self, ...peers.map(({ node }) => node)];
}

export function machineCount(cluster: ClusterStatus): number {
  return new Set(allNodes(cluster).map(machineOf)).size;
}

export function machineOf({ peerAddress, machine }: NodeInfo & Place): string {
  if (machine !== undefined) return machine;
  const host = parseAddress(peerAddress)?.host ?? peerAddress;
  return LOOPBACK.test(host) || IN_COMPOSE.test(peerAddress) ? 'localhost' : host;
}

/** Returns the documentation page that describes the steps after a loss of data in this kind of deployment. */
function dataLossPageOf(cluster: ClusterStatus, onOneMachine: string): string {
  if (machineCount(cluster) > 1) return 'docs/operating/machines.md, "Lost data"';
  const isInCompose = IN_COMPOSE.test(cluster.self.peerAddress);
  return isInCompose ? COMPOSE_LOSS_PAGE : onOneMachine;
}

function absentNodesStep({ ready, cluster }: NodeStatus): Step | undefined {
  const { peers, groups, self } = cluster;
  const away = peers
    .filter((peer) => !peer.connected && !peer.isBehind)
    .map(({ node }) => node.name);
  if (away.length === 0) {
    const remedy = 'Wait a minute; if that does not help, read its log.';
    return ready ? undefined : { tone: 'bad', words: `node ${self.name} is not ready`, remedy };
  }
  const [is, it] = away.length === 1 ? ['is', 'it'] : ['are', 'them'];
  const words = `${nodesOf(away)} ${is} away`;
  const start = `Start ${it} or repair the network; if data is lost,`;
  return groups.every(({ leader }) => leader !== undefined)
    ? {
        tone: 'bad',
        words,
        remedy: `${start} replace ${it} (${dataLossPageOf(cluster, 'docs/operating/operations.md')}).`,
      }
    : {
        tone: 'bad',
        words: `${words}, and changes are refused`,
        remedy: `${start} see ${dataLossPageOf(cluster, 'docs/operating/backup.md')}.`,
      };
}

function lostData(cluster: ClusterStatus): Step | undefined {
  const name = cluster.peers.find(({ isBehind }) => isBehind)?.node.name;
  if (name === undefined) return undefined;
  return {
    tone: 'bad',
    words: `node ${name} has lost data`,
    remedy: `Replace it (${dataLossPageOf(cluster, 'docs/operating/operations.md')}).`,
  };
}

export function fullDisk({
  full,
  majorityHasRoom: majorityHasSpace,
}: ClusterStatus): Step | undefined {
  if (full.length === 0) return undefined;
  return {
    tone: 'bad',
    words: majorityHasSpace
      ? 'a disk is nearly full, but changes go on because a majority has room'
      : 'changes are refused for lack of disk space',
    remedy: `Free some at ${nodesOf(full)}: rockpool doctor there says how much.`,
  };
}

export function lostChanges({ lost }: NodeStatus): Step | undefined {
  if (lost === undefined) return undefined;
  const time = `${new Date(lost.sinceMs).toISOString().slice(0, 16)}Z`;
  const act = lost.needsRestore
    ? `restore a backup from before ${time} (${GONE_BACK_PAGE})`
    : 'run rockpool grace --begin';
  return {
    tone: 'bad',
    words: 'devices have shown changes that the servers have lost',
    remedy: `If the data of the nodes was put back from a copy, ${act}. If not, run rockpool grace --dismiss.`,
  };
}

export function undecided({ grace }: NodeStatus): Step | undefined {
  if (grace?.endsAtMs !== undefined) {
    const remedy =
      'Wait until devices have brought back what was lost, or run rockpool grace --end.';
    return { tone: 'bad', words: 'changes are refused after a restore or recovery', remedy };
  }
  if (grace === undefined || grace.undecided === 0) return undefined;
  const words = `${chainsOf(grace.undecided)} cannot be changed`;
  return { tone: 'bad', words, remedy: 'Choose a history with rockpool branches.' };
}

function upgrade({ level: clusterVersion }: ClusterStatus): Step | undefined {
  if (clusterVersion.cluster === clusterVersion.newest) return undefined;
  const remedy = 'Update the nodes that rockpool upgrade lists as older or away.';
  return { tone: 'fair', words: 'an upgrade is not finished', remedy };
}

function addNodesStep(cluster: ClusterStatus): Step | undefined {
  const nodes = cluster.peers.length + 1;
  const machines = machineCount(cluster);
  const step = (words: string, add: string): Step => {
    return { tone: 'fair', words, remedy: `Add ${add} (docs/operating/machines.md).` };
  };
  if (nodes === 1) return step('nobody can sign in while the only node is stopped', 'two nodes');
  if (nodes === 2) return step('two nodes are no safer than one', 'a third node');
  // If ROCKPOOL_MACHINE is set, a scheduler such as Kubernetes usually places the nodes. machines.md does not cover
  // that case, so the advice differs.
  const few = (words: string, add: string): Step => {
    if (cluster.self.machine === undefined) return step(words, add);
    return {
      tone: 'fair',
      words,
      remedy: 'Run the nodes on three machines (docs/operating/votes.md).',
    };
  };
  if (machines === 1) return few(`all ${nodes} nodes depend on one machine`, 'two machines');
  if (machines === 2)
    return few('the loss of one of the two machines can stop all changes', 'a third machine');
  return twoZones(cluster);
}

/**
 * Warns if the nodes are in exactly two zones: that looks safe, but losing one zone can cost the majority. A single
 * zone gets no warning, because its risk is obvious.
 */
function twoZones(cluster: ClusterStatus): Step | undefined {
  const zones = new Set(allNodes(cluster).map(({ zone }) => zone));
  if (zones.size !== 2 || zones.has(undefined)) return undefined;
  const words = 'the loss of one of the two zones can stop all changes';
  return { tone: 'fair', words, remedy: 'Run a node in a third zone (docs/operating/votes.md).' };
}

export function nodesOf(names: readonly string[]): string {
  const sorted = names.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return `${names.length === 1 ? 'node' : 'nodes'} ${joinWithAnd(sorted)}`;
}
