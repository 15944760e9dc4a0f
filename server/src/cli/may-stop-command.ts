// `rockpool may-stop`: tells a script such as deploy/apply whether a node, or its whole machine or zone, can be stopped
// safely: the cluster must keep its majority, and another machine must have a copy of the mailbox's data.

import { setTimeout as pause } from 'node:timers/promises';
import { command } from '@rockpool/cli';
import type { ClusterStatus, NodeInfo, Place } from '@rockpool/cluster';
import { askStatus, ControlError } from '../control/control-client.ts';
import { mayBeRunning } from '../control/start-signal.ts';
import { allNodes, machineOf, nodesOf } from '../findings/next-step.ts';
import { operatorMessage } from '../operator-errors.ts';
import { joinWithAnd } from '../phrases.ts';
import { dataDirectory } from './data-directory.ts';
import { onlyCopyAt, refusalFor } from './only-copy.ts';
import { progressLine } from './progress-line.ts';

/** This wait is long enough for a node that has just restarted to connect again. */
const WAIT_SECONDS = 15;

export const mayStopCommand = command({
  name: 'may-stop',
  summary:
    'fails if a node is needed for the majority, or its machine has the only copy of the mail',
  forms: ['[--machine] [--zone] [--wait] [--data]'],
  options: {
    machine: { help: 'asks whether all nodes of its machine may stop at once' },
    zone: { help: 'asks the same for its zone' },
    wait: {
      help: `gives the others ${WAIT_SECONDS} s to come back, and waits while mail is copied`,
    },
    data: { value: 'DIR', help: 'the data directory of the node (else ROCKPOOL_DATA)' },
  },
  async run({ env, terminal, stopped, options }) {
    const data = dataDirectory(env, options.data);
    const judge = (cluster: ClusterStatus) =>
      (options.zone ? machineOrZoneProblem(cluster, 'zone') : undefined) ??
      (options.machine ? machineOrZoneProblem(cluster, 'machine') : undefined) ??
      majorityProblem(cluster);
    const isAlone = !options.machine && !options.zone;
    const progress = progressLine(terminal);
    let isStopped = false;
    void stopped.then(() => {
      isStopped = true;
    });
    for (let remaining = options.wait ? WAIT_SECONDS : 0; ; await pause(1_000)) {
      const { problem, copying } = await problemAt(data, judge, isAlone);
      if (problem && !isStopped && options.wait && (copying || remaining-- > 0)) {
        if (copying) progress.say(copying);
        continue;
      }
      progress.clear();
      if (problem === undefined) return 0;
      terminal.error(problem);
      return 1;
    }
  },
});

/** `isAlone` means that no other node is to stop together with this node. */
async function problemAt(
  dataDir: string,
  judge: (cluster: ClusterStatus) => string | undefined,
  isAlone: boolean,
): Promise<{ problem?: string; copying?: string }> {
  try {
    const status = await askStatus(dataDir);
    const [problem, only] = [judge(status.cluster), onlyCopyAt(status, status.cluster.self)];
    if (problem !== undefined) return { problem };
    // Without a standby no second copy of the mail can be made, so waiting would not help and the node may stop.
    if (!only?.hasStandby) return {};
    return { problem: refusalFor(only), ...(only.isCopied && { copying: only.words }) };
  } catch (error) {
    if (!(error instanceof ControlError)) throw error;
    const mayRun = await mayBeRunning(dataDir);
    // A node that is already stopped contributes to no majority, so stopping it is safe.
    if (!mayRun && isAlone) return {};
    const words = mayRun
      ? `The node in ${dataDir} runs but does not answer, so the majority may need it. Try again, or ask another node with rockpool status.`
      : `The node in ${dataDir} does not run, so it cannot speak for the others. Ask one of them.`;
    return { problem: operatorMessage('CLI_CANNOT_TELL', words) };
  }
}

/**
 * Returns a message if stopping this node would lose the majority because other voters are down. Stopping is allowed if
 * all voters are up (even fewer than three) or the majority is already lost, because waiting would not help then.
 */
function majorityProblem({ self, peers, groups }: ClusterStatus): string | undefined {
  const away = unavailablePeers(peers);
  const needed = groups
    .flatMap(({ members }) => [members.voters, members.outgoing])
    .filter((voters) => voters.includes(self.id))
    .flatMap((voters) => {
      const missing = away.filter(({ id }) => voters.includes(id));
      return voters.length - missing.length === majorityOf(voters) ? missing : [];
    });
  if (needed.length === 0) return undefined;
  const names = [...new Set(needed.map(({ name }) => `node ${name}`))];
  const words = `Without node ${self.name} the cluster would refuse changes, because it also lacks ${joinWithAnd(names)}. First start what is away, or remove it for good: rockpool remove NODE.`;
  return operatorMessage('CLI_MAJORITY_NEEDED', words);
}

/**
 * Returns the reason why this node's whole machine or zone must not stop, or undefined if every group would keep its
 * majority.
 */
function machineOrZoneProblem(
  cluster: ClusterStatus,
  scope: 'machine' | 'zone',
): string | undefined {
  const { self, peers, groups } = cluster;
  const placeOf = scope === 'machine' ? machineOf : ({ zone }: Place) => zone;
  const place = placeOf(self);
  // A node without a zone may be in any zone, so it counts as stopping too.
  const stopping = allNodes(cluster).filter((node) => {
    return place === undefined || (placeOf(node) ?? place) === place;
  });
  const away = unavailablePeers(peers).filter((node) => !stopping.includes(node));
  const gone = new Set([...stopping, ...away].map(({ id }) => id));
  const isSafe = groups.every(({ members: { voters, outgoing } }) => {
    const keepsMajority = (ids: readonly string[]) => {
      return ids.filter((id) => !gone.has(id)).length >= majorityOf(ids);
    };
    return keepsMajority(voters) && (outgoing.length === 0 || keepsMajority(outgoing));
  });
  if (isSafe) return undefined;
  const named = (nodes: readonly NodeInfo[]) => nodesOf(nodes.map(({ name }) => name));
  const what = place === undefined ? 'this zone' : `the ${scope} ${place}`;
  const lacks = away.length === 0 ? '' : `, because it also lacks ${named(away)}`;
  const words = `Without ${what} (${named(stopping)}) the cluster would refuse changes${lacks}. It needs running nodes on three ${scope}s (docs/operating/votes.md).`;
  return operatorMessage('CLI_MAJORITY_NEEDED', words);
}

function unavailablePeers(peers: ClusterStatus['peers']): readonly NodeInfo[] {
  return peers.filter((peer) => !peer.connected || peer.isBehind).map(({ node }) => node);
}

function majorityOf(voters: readonly string[]): number {
  return Math.floor(voters.length / 2) + 1;
}
