// Runs before the node of an all-in-one machine starts: checks or creates its cluster's data, and finds this machine's
// own entry in ROCKPOOL_CLUSTER_NODES.

import { mkdirSync } from 'node:fs';
import { initCluster, isInitialised, parseAddress } from '@rockpool/cluster';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { passkeysProblem } from '../../before-start.ts';
import type { Config } from '../../config.ts';
import { formerClusterSign } from '../../former-cluster.ts';
import { askReverseProxy, placesOf } from '../../health/ask-reverse-proxy.ts';
import { networkView } from '../../health/network-view.ts';
import { addressesByDns } from '../../neighbours/other-machines.ts';
import { SINGLE_NODE } from '../../node-directory.ts';
import { OperatorFailure, operatorMessage } from '../../operator-errors.ts';
import { localAddresses } from '../../turn/relay-address.ts';
import { readLauncherFile } from '../launcher-file.ts';
import type { MachineSettings } from './machine-settings.ts';

/**
 * Creates a cluster on a standalone machine, unless there are signs of a lost cluster. With ROCKPOOL_CLUSTER_NODES set,
 * no cluster is created: the empty node joins the other machines, or waits for `rockpool form`. Resolves to an error
 * message if the machine must not start.
 */
export async function prepareData(
  { dataDir, nodeEnv }: MachineSettings,
  config: Config,
): Promise<string | undefined> {
  if ((readLauncherFile(dataDir)?.nodes.length ?? 1) > 1) {
    const words = `${dataDir} holds three nodes. Restore their backup into an empty directory.`;
    return operatorMessage('LAUNCHER_NODE_COUNT', words);
  }
  const { directory } = config.backup;
  // The backup folder is created only inside the data directory, because a missing folder elsewhere may be a disk that
  // is not mounted.
  if (directory?.startsWith(`${dataDir}/`)) mkdirSync(directory, { recursive: true, mode: 0o700 });
  if (await isInitialised(config.dataDir)) return passkeysProblem(nodeEnv, [config.dataDir]);
  if (config.forming.nodes.length > 0) return undefined;
  const sign = await formerClusterSign(nodeEnv, config.dataDir, undefined);
  if (sign !== undefined)
    return operatorMessage('CLI_INIT_NOT_NEW', `${sign}\nSee deploy/README.md, "Backup and loss".`);
  const { hostname } = new URL(config.publicOrigin);
  const places = placesOf(config.publicOrigin, await networkView(nodeEnv).addressesOf(hostname));
  const answers = await Promise.all(places.map((place) => askReverseProxy(place)));
  if (answers.some((answer) => answer?.clusterId !== undefined)) {
    const words = `A cluster answers at ${hostname}, so no second one was created. To join it, see docs/operating/machines.md.`;
    return operatorMessage('CLI_INIT_NOT_FIRST', words);
  }
  await initCluster({ dataDirs: [config.dataDir], nodes: [SINGLE_NODE], level: CLUSTER_VERSION });
  return undefined;
}

/**
 * Resolves to the HOST:PORT at which the other machines reach this machine's node, or to an empty string for a single
 * machine. Rejects with an OperatorFailure.
 */
export async function ownPeerAddress(
  { forming: { nodes }, peer }: Pick<Config, 'forming' | 'peer'>,
  local = localAddresses(),
): Promise<string> {
  if (nodes.length === 0) return '';
  if (peer.announced !== '') return peer.announced;
  for (const node of nodes) {
    // A failed lookup is ignored, because the DNS name of a lost machine may be gone.
    const addresses = await addressesByDns(parseAddress(node)?.host ?? '').catch(() => []);
    if (addresses.some((address) => local.includes(address))) return node;
  }
  throw new OperatorFailure(
    'LAUNCHER_NOT_LISTED',
    `This machine has none of the addresses in ROCKPOOL_CLUSTER_NODES. Add it there. If its address is translated, name its entry as ROCKPOOL_PEER_ANNOUNCE, such as ${nodes[0]}.`,
  );
}
