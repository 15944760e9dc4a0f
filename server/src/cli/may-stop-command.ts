// `rockpool may-stop`: tells a script such as deploy/apply whether the cluster keeps its majority without a node.

import { setTimeout as pause } from 'node:timers/promises';
import { command } from '@rockpool/cli';
import type { ClusterStatus } from '@rockpool/cluster';
import { askStatus, ControlError } from '../control/control-client.ts';
import { mayBeRunning } from '../control/start-signal.ts';
import { operatorMessage } from '../operator-errors.ts';
import { joinWithAnd } from '../phrases.ts';
import { dataDirectory } from './data-directory.ts';

/** Enough for a node that has just restarted to connect again. */
const WAIT_SECONDS = 15;

export const mayStopCommand = command({
  name: 'may-stop',
  summary: 'fails if a node is needed for the majority because others are away',
  forms: ['[--wait] [--data]'],
  options: {
    wait: { help: `gives the others ${WAIT_SECONDS} s to come back` },
    data: { value: 'DIR', help: 'the data directory of the node (else ROCKPOOL_DATA)' },
  },
  async run({ env, terminal, options }) {
    const data = dataDirectory(env, options.data);
    let problem = await problemAt(data);
    for (let left = options.wait ? WAIT_SECONDS : 0; problem && left > 0; left -= 1) {
      await pause(1_000);
      problem = await problemAt(data);
    }
    if (problem === undefined) return 0;
    terminal.error(problem);
    return 1;
  },
});

async function problemAt(dataDir: string): Promise<string | undefined> {
  try {
    return majorityProblem((await askStatus(dataDir)).cluster);
  } catch (error) {
    if (!(error instanceof ControlError)) throw error;
    // A stopped node is part of no majority.
    if (!(await mayBeRunning(dataDir))) return undefined;
    const words = `The node in ${dataDir} runs but does not answer, so the majority may need it. Try again, or ask another node with rockpool status.`;
    return operatorMessage('CLI_CANNOT_TELL', words);
  }
}

/** With all voters there, no later time is better, even if there are fewer than three. Nor is one if the majority is lost already. */
function majorityProblem({ self, peers, groups }: ClusterStatus): string | undefined {
  const away = peers.filter((peer) => !peer.connected || peer.isBehind).map(({ node }) => node);
  const needed = groups
    .flatMap(({ members }) => [members.voters, members.outgoing])
    .filter((voters) => voters.includes(self.id))
    .flatMap((voters) => {
      const missing = away.filter(({ id }) => voters.includes(id));
      const majority = Math.floor(voters.length / 2) + 1;
      return voters.length - missing.length === majority ? missing : [];
    });
  if (needed.length === 0) return undefined;
  const names = [...new Set(needed.map(({ name }) => `node ${name}`))];
  const words = `Without node ${self.name} the cluster would refuse changes, because it also lacks ${joinWithAnd(names)}. First start what is away, or remove it for good: rockpool remove NODE.`;
  return operatorMessage('CLI_MAJORITY_NEEDED', words);
}
