// `rockpool upgrade`: after an update of all nodes, when the cluster begins to use what only the new version knows.

import { command, UsageError } from '@rockpool/cli';
import type { ClusterStatus } from '@rockpool/cluster';
import { askPeers, askStatus, askUpgradeChange, ControlError } from '../control/control-client.ts';
import { byName, levelText, peerLevelText } from './level-text.ts';
import { startedNodeDirectory } from './wait-for-start.ts';

const CHANGES = { finish: 'finish-upgrade', hold: 'hold-upgrade' } as const;

export const upgradeCommand = command({
  name: 'upgrade',
  summary: 'shows which nodes are updated, and finishes or holds the upgrade of the cluster',
  forms: ['[finish|hold] [--json] [--data]'],
  about: [
    'The cluster uses what is new in a version 7 days after its last node was updated. Until then, nodes can go back to',
    'the version before.',
  ].join('\n'),
  terms: {
    finish: 'uses it now; refused while a node is older or away',
    hold: 'waits until you run finish on the same node',
  },
  options: {
    data: { value: 'DIR', help: 'the data directory of a running node (else ROCKPOOL_DATA)' },
    json: { help: 'prints one JSON object' },
  },
  async run(context) {
    const { terminal, options: values, positionals } = context;
    const [word, ...more] = positionals;
    if (more.length > 0 || (word !== undefined && !isChange(word))) {
      throw new UsageError('rockpool upgrade takes finish, hold, or neither');
    }
    const data = await startedNodeDirectory(
      context,
      values.data,
      word === 'finish' ? 'ready' : 'answering',
    );
    try {
      if (word === 'hold') {
        const { level } = (await askStatus(data)).cluster;
        if (level !== undefined && level.cluster >= level.newest) {
          terminal.error(
            `Nothing is left to hold: the cluster already has level ${level.cluster}.`,
          );
          return 1;
        }
      }
      if (word !== undefined) await askUpgradeChange(data, CHANGES[word]);
      const peers = await askPeers(data);
      const { cluster, version } = await askStatus(data);
      const versions = new Map(peers.map(({ name, figures }) => [name, figures?.version]));
      versions.set(cluster.self.name, version);
      terminal.out(
        values.json === true
          ? JSON.stringify(upgradeOf(cluster, versions))
          : textOf(cluster, versions),
      );
      return 0;
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});

function isChange(word: string): word is keyof typeof CHANGES {
  return Object.hasOwn(CHANGES, word);
}

/** By name. A node that is away or older tells none. */
type Versions = ReadonlyMap<string, string | undefined>;

function upgradeOf({ level, self, peers }: ClusterStatus, versions: Versions) {
  const others = peers.map(({ node: { name }, connected, level, holdsLevel }) => {
    return { name, connected, level, holdsLevel, version: versions.get(name) };
  });
  return { level, version: versions.get(self.name), peers: others };
}

function textOf(cluster: ClusterStatus, versions: Versions): string {
  const { level, self, peers } = cluster;
  const newest = level?.newest ?? 1;
  const versionOf = (name: string) => (versions.get(name) ? `version ${versions.get(name)}, ` : '');
  return [
    levelText(cluster),
    `this node (${self.name})  ${versionOf(self.name)}level ${newest}${level?.isHeld === true ? ", holds the cluster's level" : ''}`,
    ...peers.toSorted(byName).map((peer) => {
      const away = peer.connected ? '' : 'away, ';
      return `node ${peer.node.name}  ${away}${versionOf(peer.node.name)}${peerLevelText(peer, newest)}`;
    }),
  ].join('\n');
}
