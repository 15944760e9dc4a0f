// `rockpool upgrade`: shows which nodes are updated, and finishes the upgrade, after which the cluster uses the
// features of the new version.

import { command, UsageError } from '@rockpool/cli';
import type { ClusterStatus } from '@rockpool/cluster';
import { askFinishUpgrade, askPeers, askStatus, ControlError } from '../control/control-client.ts';
import { byName, clusterVersionText, peerClusterVersionText } from './cluster-version-text.ts';
import { startedNodeDirectory } from './wait-for-start.ts';

export const upgradeCommand = command({
  name: 'upgrade',
  summary: 'shows which nodes are updated, and finishes the upgrade of the cluster',
  forms: ['[finish] [--json] [--data]'],
  about: [
    'The cluster uses what is new in a version as soon as its last node is updated. It does not wait for a minority of',
    'nodes that has been away for ten minutes.',
  ].join('\n'),
  terms: {
    finish:
      'returns once the cluster uses it; refused while a node is older, or away and still waited for',
  },
  options: {
    data: { value: 'DIR', help: 'the data directory of a running node (else ROCKPOOL_DATA)' },
    json: { help: 'prints one JSON object' },
  },
  async run(context) {
    const { terminal, options: values, positionals } = context;
    const [word, ...more] = positionals;
    if (more.length > 0 || (word !== undefined && word !== 'finish')) {
      throw new UsageError('rockpool upgrade takes finish, or nothing');
    }
    const data = await startedNodeDirectory(
      context,
      values.data,
      word === 'finish' ? 'ready' : 'answering',
    );
    try {
      if (word === 'finish') await askFinishUpgrade(data);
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

/** The map's keys are node names. A node that is away or runs an older release reports no version. */
type Versions = ReadonlyMap<string, string | undefined>;

function upgradeOf({ level: clusterVersion, self, peers }: ClusterStatus, versions: Versions) {
  const others = peers.map(({ node: { name }, connected, level: clusterVersion }) => {
    return { name, connected, level: clusterVersion, version: versions.get(name) };
  });
  return { level: clusterVersion, version: versions.get(self.name), peers: others };
}

function textOf(cluster: ClusterStatus, versions: Versions): string {
  const { level: clusterVersion, self, peers } = cluster;
  const newest = clusterVersion.newest;
  const versionOf = (name: string) => (versions.get(name) ? `version ${versions.get(name)}, ` : '');
  return [
    clusterVersionText(cluster),
    `this node (${self.name})  ${versionOf(self.name)}level ${newest}`,
    ...peers.toSorted(byName).map((peer) => {
      const away = peer.connected ? '' : 'away, ';
      return `node ${peer.node.name}  ${away}${versionOf(peer.node.name)}${peerClusterVersionText(peer, newest)}`;
    }),
  ].join('\n');
}
