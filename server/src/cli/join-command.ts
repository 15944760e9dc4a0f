// `rockpool join`: creates the data directory of a new node and adds the node to a running cluster.

import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { command, UsageError } from '@rockpool/cli';
import { admitByToken, isInitialised, joinCluster, NodeError } from '@rockpool/cluster';
import { checkJoin, type JoinCheck, passkeysProblem } from '../before-start.ts';
import { emptyNodesJoin } from '../forming-settings.ts';
import { OperatorFailure, operatorMessage } from '../operator-errors.ts';
import { isInCompose } from '../turn/compose-services.ts';
import { dataDirectory } from './data-directory.ts';
import { writeRelay } from './write-relay.ts';

const NODES_MAX = 64;
/** This file in the data directory stores the digest of the token with which the node joined. */
const TOKEN_FILE = 'joined-by';

export const joinCommand = command({
  name: 'join',
  summary: 'adds this machine to a running cluster, with a token from rockpool token',
  forms: ['TOKEN --peer-address [--name] [--data] [--once]'],
  options: {
    'peer-address': { value: 'HOST:PORT', help: 'where the other nodes reach this one' },
    name: {
      value: 'NAME',
      help: 'a new name for this node: letters, digits, dashes (else the next free number)',
    },
    data: { value: 'DIR', help: 'an empty directory for its data (else ROCKPOOL_DATA)' },
    once: {
      help: 'before each start of a service: writes the files of the relay, and joins if there is no node yet. If there is one, TOKEN must be the one by which it joined, or empty.',
    },
  },
  notes: 'Then start the new node: rockpool node.',
  async run({ env, terminal, options: values, positionals }) {
    const { name, 'peer-address': peerAddress } = values;
    const [token, ...more] = positionals;
    if (token === undefined || more.length > 0)
      throw new UsageError('give one TOKEN, as printed by rockpool token');
    if (peerAddress === undefined) throw new UsageError('--peer-address is missing');
    const dataDir = dataDirectory(env, values.data);
    if (values.once === true) {
      const hasNode = await isInitialised(dataDir);
      const problem =
        hasNode &&
        ((await otherNodeProblem(dataDir, token)) ?? (await passkeysProblem(env, [dataDir])));
      if (problem) {
        terminal.error(problem);
        return 1;
      }
      if (!writeRelay(env, terminal)) return 2;
      if (hasNode) {
        terminal.out(`There is a node in ${dataDir} already; nothing to do.`);
        return 0;
      }
    }
    if (token === '' && emptyNodesJoin(env) && env['CLUSTER_SECRET'] && env['MACHINE_PEERS']) {
      const { problem } = await checkJoin(env);
      if (problem !== undefined) terminal.error(problem);
      else terminal.out('The node joins the cluster when it starts.');
      return problem === undefined ? 0 : 1;
    }
    if (token === '') {
      throw new UsageError(
        'TOKEN is empty. With containers, set MACHINE_PEERS and CLUSTER_SECRET, or MACHINE_TOKEN (docs/operating/other-ways.md)',
      );
    }
    try {
      const names = name === undefined ? candidateNodeNames() : [name];
      const admit = admitByToken(token);
      const check = await checkJoin(values.once === true ? env : {});
      if (check.problem !== undefined) {
        terminal.error(check.problem);
        return 1;
      }
      const node = await joinAs(names, {
        dataDir,
        peerAddress,
        admit: withClusterCheck(admit, check),
      });
      await writeFile(join(dataDir, TOKEN_FILE), digestOf(token), { flush: true });
      terminal.out(
        `Node ${node.name} (${node.id}) has joined the cluster. Its data is in ${dataDir}.`,
      );
      terminal.error(
        isInCompose(env)
          ? 'Start the node: docker compose up --detach'
          : `Start the node: ROCKPOOL_DATA=${dataDir} rockpool node`,
      );
      return 0;
    } catch (error) {
      if (!(error instanceof NodeError || error instanceof OperatorFailure)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});

type Admit = ReturnType<typeof admitByToken>;

/**
 * Checks the cluster's id after admission. A token does not name its cluster, so a wrong token is noticed only after
 * that cluster has admitted the node.
 */
function withClusterCheck(admit: Admit, check: JoinCheck): Admit {
  return async (node) => {
    const view = await admit(node);
    const problem = check.clusterProblem(view.clusterId);
    if (problem === undefined) return view;
    const undo = `No node was made here. In the token's cluster, run: rockpool remove ${node.name}`;
    throw new OperatorFailure('CLI_JOIN_OTHER_CLUSTER', `${problem} ${undo}`);
  };
}

/**
 * Returns an error message if the existing node joined with another token. A token does not name its cluster, so only
 * the same token proves that the node is in the cluster that the operator wants.
 */
async function otherNodeProblem(dataDir: string, token: string): Promise<string | undefined> {
  const used = await readFile(join(dataDir, TOKEN_FILE), 'utf8').catch(() => undefined);
  if (token === '' || used === digestOf(token)) return undefined;
  const words = [
    `The node in ${dataDir} did not join with this token, and may belong to another cluster. Nothing was changed.`,
    'To keep the node, leave the token (MACHINE_TOKEN) empty. To give it up and join anew, see docs/operating/machines.md, "Lost data".',
  ];
  return operatorMessage('CLI_JOIN_OTHER_NODE', words.join(' '));
}

function digestOf(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}

/** The candidate names begin at 2, because the first node of a cluster is called 1. */
function candidateNodeNames(): readonly string[] {
  return Array.from({ length: NODES_MAX - 1 }, (_, index) => String(index + 2));
}

/** Joins with the first of these names that no other node has. */
async function joinAs(
  [name = '', ...others]: readonly string[],
  options: Omit<Parameters<typeof joinCluster>[0], 'name'>,
): ReturnType<typeof joinCluster> {
  try {
    return await joinCluster({ ...options, name });
  } catch (error) {
    const isTaken = error instanceof NodeError && error.code === 'MEMBER_NAME_TAKEN';
    if (!isTaken || others.length === 0) throw error;
    return joinAs(others, options);
  }
}
