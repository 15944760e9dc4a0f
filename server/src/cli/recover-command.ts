// `rockpool recover`: creates a new cluster from one node when a majority of the disks is lost for good.

import { resolve } from 'node:path';
import { command, type Terminal, UsageError } from '@rockpool/cli';
import {
  groupsNewerIn,
  inspectNode,
  NodeError,
  type NodeFigures,
  recoverCluster,
  requireClusterVersion,
} from '@rockpool/cluster';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { askOperator } from '../ask-operator.ts';
import { graceOpening } from '../backup/grace-opening.ts';
import { operatorMessage } from '../operator-errors.ts';
import { groupsOf } from '../phrases.ts';
import { dataDirectory } from './data-directory.ts';
import { GRACE_OPTION, graceMessage, readGrace } from './grace-period.ts';

const CONFIRMATION = 'what is missing is lost';

export const recoverCommand = command({
  name: 'recover',
  summary: 'makes a cluster of one node from the data that is left when most disks are lost',
  forms: ['--inspect DIR [DIR…]', '[--data] [--yes] [--grace] [DIR…]'],
  terms: {
    'DIR…':
      'data directories of the other nodes that are left: the recovery is refused if one of them has newer data',
  },
  options: {
    inspect: { help: 'only compares the data of stopped nodes, and says which has the most' },
    data: {
      value: 'DIR',
      help: 'the data directory of the stopped node to recover (else ROCKPOOL_DATA)',
    },
    yes: { help: 'skips the question' },
    grace: GRACE_OPTION,
  },
  notes:
    'Use this command only if a majority of the nodes is lost for good. Never start another node of the old cluster again.',
  async run({ env, terminal, options: values, positionals }) {
    const graceMs = readGrace(values.grace);
    const skipsQuestion = values.yes === true;
    const named = positionals.map((name) => resolve(name));
    try {
      if (values.inspect === true) {
        if (named.length === 0)
          throw new UsageError('--inspect needs the data directories of stopped nodes');
        terminal.out(comparison(await inspectAll(named)));
        return 0;
      }
      const data = dataDirectory(env, values.data);
      return await recover([data, ...named], { skipsQuestion, graceMs }, terminal);
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});

async function recover(
  dataDirs: readonly string[],
  { skipsQuestion, graceMs }: { readonly skipsQuestion: boolean; readonly graceMs: number },
  terminal: Terminal,
): Promise<number> {
  const [chosen, ...others] = await inspectAll(dataDirs);
  if (chosen === undefined) throw new UsageError('name the data directory');
  for (const other of others) {
    const newer = groupsNewerIn(other, chosen);
    if (newer.length > 0) {
      throw new NodeError('RECOVER_OTHER_NEWER', `${other.dataDir}: ${groupsOf(newer)}.`);
    }
  }
  terminal.error(lossWarning(chosen));
  const consent = { yes: skipsQuestion, words: CONFIRMATION };
  if (!(await askOperator(terminal, 'Recover the cluster from this node?', consent))) {
    const words = 'Nothing was changed, because you did not confirm. --yes skips the question.';
    terminal.error(operatorMessage('CLI_RECOVER_UNCONFIRMED', words));
    return 1;
  }
  const { clusterId } = await recoverCluster(chosen.dataDir, graceOpening(graceMs).opening);
  terminal.out(`Node ${chosen.name} is the only node of the new cluster ${clusterId}.`);
  terminal.error(
    [
      'Start this node. Then add new nodes with empty directories: they join by the secret of the cluster, or with a token (rockpool token).',
      'Never start one of the former nodes again: the new cluster refuses them.',
      ...(graceMs > 0 ? [graceMessage(graceMs)] : []),
    ].join('\n'),
  );
  return 0;
}

/** Throws a NodeError if the data directories belong to different clusters. */
async function inspectAll(dataDirs: readonly string[]): Promise<readonly NodeFigures[]> {
  const all: NodeFigures[] = [];
  for (const dataDir of dataDirs) {
    const figures = await inspectNode(dataDir);
    requireClusterVersion(figures.level, CLUSTER_VERSION);
    if (figures.clusterId !== (all[0] ?? figures).clusterId) {
      throw new NodeError(
        'RECOVER_OTHER_CLUSTER',
        `${dataDir} belongs to cluster ${figures.clusterId}.`,
      );
    }
    all.push(figures);
  }
  return all;
}

function lossWarning(figures: NodeFigures): string {
  return [
    table(figures),
    '',
    'Everything that the other nodes acknowledged and this node never received is LOST: accounts, pools, invites and',
    'changes of members may be missing. Devices keep their messages and files. Mail and the backups of pools',
    'are as complete as the copy on this machine, so keep the disks of the others if you can.',
    'The cluster gets a new id. It refuses its former nodes for good; new ones can join.',
  ].join('\n');
}

function table({ name, dataDir, clusterId, groups }: NodeFigures): string {
  const rows = groups.map(({ group, term, lastTerm, lastIndex, commitIndex, votes }) => {
    const unknown = lastIndex - commitIndex;
    const rest = unknown > 0 ? `, the last ${unknown} perhaps not committed` : '';
    const last = `last entry ${lastIndex} of term ${lastTerm}${rest}`;
    return `  ${groupsOf([group])}: term ${term}, ${last}${votes ? '' : ', NOT A VOTER'}`;
  });
  return [`Node ${name} of cluster ${clusterId}, in ${dataDir}:`, ...rows].join('\n');
}

function comparison(all: readonly NodeFigures[]): string {
  const most = all.filter((one) => all.every((other) => groupsNewerIn(other, one).length === 0));
  const [best] = most;
  const advice =
    best === undefined
      ? all.map((one) => {
          const behind = all.flatMap((other) => groupsNewerIn(other, one));
          return `${one.dataDir} lacks entries of ${groupsOf([...new Set(behind)])}.`;
        })
      : [`${best.dataDir} has all entries of the others: recover that one.`];
  if (best === undefined)
    advice.push(
      'No node has all entries of the others: whichever you recover, some entries are lost.',
    );
  const tables = all.map(table);
  return [...tables, ...(all.length > 1 ? ['', ...advice] : [])].join('\n');
}
