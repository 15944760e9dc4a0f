// `rockpool init`: creates a cluster. If the cluster exists it changes nothing, so that a service can run it before every start.

import { command, type Environment, UsageError } from '@rockpool/cli';
import { type InitNode, initCluster, isInitialised, NodeError } from '@rockpool/cluster';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { passkeysProblem, secondClusterProblem } from '../before-start.ts';
import { loadConfig } from '../config.ts';
import { formerClusterSign } from '../former-cluster.ts';
import { emptyNodesJoin } from '../forming-settings.ts';
import { nodeDirectory, SINGLE_NODE } from '../node-directory.ts';
import { operatorMessage } from '../operator-errors.ts';
import { COMPOSE_LOSS_PAGE, joinWithAnd } from '../phrases.ts';
import { dataDirectory } from './data-directory.ts';
import { writeRelay } from './write-relay.ts';

export const initCommand = command({
  name: 'init',
  summary: 'makes a new cluster of one or three nodes in empty data directories',
  forms: ['[--data] [--nodes] [--if-first] [--new]'],
  options: {
    data: { value: 'DIR', help: 'directory for the data (else ROCKPOOL_DATA)' },
    nodes: {
      value: 'LIST',
      help: 'where the nodes reach each other, as NAME=HOST:PORT,NAME=HOST:PORT,NAME=HOST:PORT; their directories are DIR/node-NAME. Without this option, one node in DIR itself.',
    },
    'if-first': { help: 'makes no cluster if ROCKPOOL_HOST leads to one, or to several machines' },
    new: { help: 'makes one even if ROCKPOOL_BACKUP_DIR has backups, or DIR has other nodes' },
  },
  notes:
    'With ROCKPOOL_RELAY=yes this command also writes the configuration of the relay into ROCKPOOL_RELAY_DIR.',
  async run({ env, terminal, options }) {
    const data = dataDirectory(env, options.data);
    const nodes = options.nodes === undefined ? [SINGLE_NODE] : readNodes(options.nodes);
    const single = options.nodes === undefined;
    const dataDirs = nodes.map(({ name }) => (single ? data : nodeDirectory(data, name)));
    const made = await Promise.all(dataDirs.map((dir) => isInitialised(dir)));
    const present = dataDirs.filter((_, index) => made[index]);
    const empty = dataDirs.filter((_, index) => !made[index]);
    const problem =
      present.length > 0
        ? await passkeysProblem(env, present)
        : await newClusterProblem(env, data, options);
    if (problem) {
      terminal.error(problem);
      return 1;
    }
    if (!writeRelay(env, terminal)) return 2;
    if (present.length > 0 && empty.length > 0 && emptyNodesJoin(env)) {
      terminal.out(
        `There is no node in ${joinWithAnd(empty)}. New ones join the cluster when they start.`,
      );
      // If most directories are empty, their data may be lost. This is only a warning, because a single node that is
      // being expanded to a cluster looks the same.
      if (empty.length > present.length)
        terminal.out(`If they have lost their data, they cannot join: see ${COMPOSE_LOSS_PAGE}.`);
      return 0;
    }
    // The command succeeds if most nodes exist. A failure would keep the service from starting any node, although two
    // of three nodes are a working cluster.
    if (present.length > empty.length) {
      if (empty.length > 0) terminal.error(partialClusterMessage(empty));
      terminal.out(`The cluster in ${data} exists already; nothing to do.`);
      return 0;
    }
    if (present.length > 0) {
      const words = partialClusterMessage(empty);
      terminal.error(operatorMessage('CLI_INIT_PARTIAL', words));
      return 1;
    }
    try {
      const { clusterId } = await initCluster({ dataDirs, nodes, level: CLUSTER_VERSION });
      terminal.out(`Made cluster ${clusterId} of ${countOf(nodes)} in ${data}.`);
      return 0;
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});

async function newClusterProblem(
  env: Environment,
  data: string,
  options: {
    readonly nodes?: string | undefined;
    readonly new?: boolean | undefined;
    readonly 'if-first'?: boolean | undefined;
  },
): Promise<string | undefined> {
  // A running cluster is checked for first. Otherwise `formerClusterSign` might advise a restore, which would create a
  // second cluster next to the running one.
  const second = options['if-first'] && (await secondClusterProblem(publicOriginOf(env)));
  if (second) return second;
  const sign = options.new ? undefined : await formerClusterSign(env, data, options.nodes);
  if (sign === undefined) return undefined;
  const words = [
    sign,
    'To start anew, without any account:',
    `  rockpool init --new --data ${data}${options.nodes === undefined ? '' : ` --nodes ${options.nodes}`}`,
    'With containers, write "docker compose run --rm init" instead of "rockpool".',
  ];
  return operatorMessage('CLI_INIT_NOT_NEW', words.join('\n'));
}

function publicOriginOf(env: Environment): string {
  const loaded = loadConfig(env);
  if (!loaded.ok) throw new UsageError(loaded.problems.join('\n'));
  return loaded.config.publicOrigin;
}

/** The operator may have lost a disk, so the message must not advise deleting the remaining nodes and starting over. */
function partialClusterMessage(empty: readonly string[]): string {
  return [
    `There is no node in ${joinWithAnd(empty)}, but there is one in the other directories. Nothing was created.`,
    'Keep those: they may hold the only copy of the data. Replace a lost node with a new one: rockpool token, join, replace.',
    'With containers, follow "Backup and loss" in docs/operating/other-ways.md.',
    'If most nodes are lost, see docs/operating/backup.md. A machine that joined with a token needs further-machine.yml in COMPOSE_FILE.',
  ].join(' ');
}

/** Returns a text such as "one node" or "3 nodes". */
export function countOf(nodes: readonly InitNode[]): string {
  return nodes.length === 1 ? 'one node' : `${nodes.length} nodes`;
}

export function readNodes(list: string): readonly InitNode[] {
  const nodes = list.split(',').map((item): InitNode => {
    const parts = /^([A-Za-z0-9][A-Za-z0-9-]{0,15})=(.+:\d{1,5})$/.exec(item.trim());
    if (parts?.[1] === undefined || parts[2] === undefined) {
      throw new UsageError(`"${item}" is not NAME=HOST:PORT`);
    }
    return { name: parts[1], peerAddress: parts[2] };
  });
  if (nodes.length !== 1 && nodes.length !== 3) {
    throw new UsageError('a new cluster has one node or three');
  }
  if (new Set(nodes.map(({ name }) => name)).size < nodes.length) {
    throw new UsageError('two nodes have the same name');
  }
  return nodes;
}
