// Creates the data directory of a node that joins a running cluster: its key, a store with groups without
// members, and the list of nodes from an existing member. Everything else arrives by replication.

import { randomBytes } from 'node:crypto';
import { EMPTY_CONFIGURATION } from '../core/configuration.ts';
import { toHex } from '../format/bytes.ts';
import { DATA_VERSION } from '../format/identity.ts';
import { validateNode } from '../joining/validate-node.ts';
import { FIRST_CLUSTER_VERSION } from '../meta/meta-records.ts';
import { NodeError } from '../node-error.ts';
import type { JoinOptions } from '../options.ts';
import { certificateFingerprint, makeNodeKey } from '../peer/node-key.ts';
import type { ClusterView, NewNode } from '../ports.ts';
import { LogStore } from '../store/log-store.ts';
import { openNodeStore } from '../store/node-store.ts';
import { prepareDataDir, storeLocation, writeNodeFile, writeNodeKey } from './node-files.ts';
import { storeRows } from './store-rows.ts';

/**
 * `admit` must send the new node to a member, which calls members.add() or members.replace(), and return the
 * result of members.view(). Rejects with NODE_ALREADY_INITIALISED if the directory already holds a node.
 */
export async function joinCluster(options: JoinOptions): Promise<NewNode> {
  const { dataDir, name, peerAddress, admit } = options;
  const mistakes = validateNode({ name, peerAddress });
  if (mistakes.length > 0) throw new NodeError('NODE_OPTIONS_INVALID', `${mistakes.join('; ')}.`);
  await prepareDataDir(dataDir);
  const id = toHex(randomBytes(16));
  const key = await makeNodeKey(id);
  const incarnation = toHex(randomBytes(16));
  const fingerprint = certificateFingerprint(key);
  const node = { id, name, peerAddress, fingerprint, incarnation };
  const view = await admit(node);
  const store = await openNodeStore(storeLocation(dataDir));
  try {
    await LogStore.create(store, identityOf(view, node), rowsOf(view));
  } finally {
    await store.close();
  }
  await writeNodeKey(dataDir, key);
  await writeNodeFile(dataDir, { clusterId: view.clusterId, nodeId: id, name });
  return node;
}

function identityOf({ clusterId, realm }: ClusterView, { id, incarnation }: NewNode) {
  return { dataVersion: DATA_VERSION, clusterId, realm, nodeId: id, incarnation, bootNumber: 0 };
}

function rowsOf({ nodes, slotTable }: ClusterView) {
  // The cluster version arrives with the first snapshot. Until then, every node understands this one.
  return storeRows(nodes, {
    slotTable,
    configuration: EMPTY_CONFIGURATION,
    level: FIRST_CLUSTER_VERSION,
  });
}
