// Runs a node without data on the peer port, until it has a cluster.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createSecureContext, createServer, type Server } from 'node:tls';
import type { Address } from '../format/address.ts';
import { toHex } from '../format/bytes.ts';
import { EmptyNode } from '../forming/empty-node.ts';
import { type Answering, FORM_SERVER_NAME, serve } from '../forming/secret-channel.ts';
import { type FormingOptions, formingPorts } from '../forming/survey.ts';
import { Strangers } from '../joining/strangers.ts';
import { NODES_MAX } from '../meta/node-list.ts';
import { NodeError } from '../node-error.ts';
import type { InitNode } from '../options.ts';
import { makeNodeKey } from '../peer/node-key.ts';
import { FORM_PROTOCOL } from '../peer/peer-listener.ts';
import { joinCluster } from './join-cluster.ts';
import { makeDraft, settleDraft } from './node-draft.ts';
import { hasNodeFile, prepareDataDir } from './node-files.ts';

const HANDSHAKE_MS_MAX = 5_000;
const CONNECTIONS_MAX = 256;

export interface AwaitOptions extends FormingOptions {
  readonly dataDir: string;
  readonly listen: Address;
  /** Where the other nodes reach this one. If it is empty, the node looks for itself among `nodes`. */
  readonly address: string;
  /** The newest backup on this machine, or empty. */
  readonly backup: string;
  /** Makes a cluster of this one node in an empty directory. */
  found(directory: string, node: InitNode, order: string): Promise<unknown>;
}

/** Resolves to true when `dataDir` has a node, and to false if `signal` came first. Rejects with NodeError. */
export async function awaitCluster(options: AwaitOptions): Promise<boolean> {
  const { dataDir, secret, size, address, backup } = options;
  await settleDraft(dataDir);
  if (await hasNodeFile(dataDir)) return true;
  // This refuses the rest of a node's data, which may be the only copy.
  await prepareDataDir(dataDir);
  const ports = formingPorts(options);
  const node = new EmptyNode(
    { boot: toHex(randomBytes(16)), size, address, backup },
    {
      ...ports,
      // An operator may mount the missing disk while the node waits.
      pause: async () => (await ports.pause()) && !(await hasNodeFile(dataDir)),
      join: (joining) => makeDraft(dataDir, (draft) => joinCluster({ ...joining, dataDir: draft })),
      found: (own, order) => makeDraft(dataDir, (draft) => options.found(draft, own, order)),
    },
  );
  const answer: Answering['answer'] = async (request) => {
    await prepareDataDir(dataDir);
    return node.answer(request);
  };
  const server = await listen(options, {
    secret,
    strangers: new Strangers(NODES_MAX),
    answer,
  });
  try {
    if (!(await node.run()) && options.signal.aborted) return false;
  } finally {
    await new Promise((closed) => server.close(closed));
  }
  await settleDraft(dataDir);
  return true;
}

async function listen(
  { listen: { host, port }, report }: AwaitOptions,
  answering: Answering,
): Promise<Server> {
  const { key, certificate } = await makeNodeKey('empty');
  const context = createSecureContext({ key, cert: certificate, minVersion: 'TLSv1.3' });
  const server = createServer({
    // Members keep calling this address, and would warn of a certificate that is not in their list.
    SNICallback: (name, use) => use(null, name === FORM_SERVER_NAME ? context : undefined),
    minVersion: 'TLSv1.3',
    handshakeTimeout: HANDSHAKE_MS_MAX,
    ALPNProtocols: [FORM_PROTOCOL],
  });
  server.maxConnections = CONNECTIONS_MAX;
  server.on('tlsClientError', (_error, socket) => socket.destroy());
  server.on('secureConnection', (socket) => void serve(socket, answering));
  // Without a host, Node listens on both families where the system has both.
  server.listen(host === '::' ? { port } : { host, port });
  await once(server, 'listening').catch((cause) => {
    throw new NodeError('PEER_LISTEN_FAILED', `${host}:${port}`, { cause });
  });
  server.on('error', (error) => report(`Its peer port fails: ${error.message}`));
  return server;
}
