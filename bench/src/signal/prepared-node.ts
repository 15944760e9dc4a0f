// A cluster of one node, created and started with the normal commands and default settings, except for ports and an
// origin that needs no TLS.
import { join } from 'node:path';
import { fromBase64url } from '@rockpool/protocol';
import { freeTcpPort, freeUdpPort } from '@rockpool/server';
import { Child } from '../harness/child.ts';
import { GC_ENVIRONMENT } from '../harness/settled-memory.ts';
import { enrolMembers, type TargetNode } from './enrol-members.ts';
import { POOL_SIZE } from './load-shape.ts';
import { LOOPBACK } from './loopback.ts';
import { writeMembers } from './members.ts';
import { waitForHttp } from './wait-for-http.ts';

const COMMAND = join(import.meta.dirname, '../../../bin/rockpool.cjs');
const RP_ID = 'localhost';
/** The public origin of the cluster, which the load sends in the Origin header. */
const ORIGIN = 'http://localhost:8080';
/** Long enough for a busy machine. */
const COMMAND_TIMEOUT_MS = 60_000;

export interface PreparedNode {
  readonly data: string;
  readonly membersPath: string;
  /** Starts the node with the prepared data on this port. */
  start(port: number): Promise<Child>;
}

/** Creates the cluster in this directory, with this many pools. */
export async function prepareNode(directory: string, pools: number): Promise<PreparedNode> {
  const data = join(directory, 'node');
  const membersPath = join(directory, 'members.json');
  await rockpool('init', '--data', data);
  const start = async (port: number) => {
    const node = await startNode({ data, port, peerPort: await freeTcpPort() });
    await waitUntilReady(node, port);
    return node;
  };
  const port = await freeTcpPort();
  const node = await start(port);
  try {
    await enrolPools({ data, port }, membersPath, pools);
  } finally {
    await node.stop();
  }
  return { data, membersPath, start };
}

/** Creates accounts in this many pools, starting with a new first-admin link. */
export async function enrolPools(
  { data, port }: { readonly data: string; readonly port: number },
  membersPath: string,
  pools: number,
  size = POOL_SIZE,
): Promise<void> {
  const token = await firstAdminToken(data);
  writeMembers(membersPath, ORIGIN, await enrolMembers(nodeAt(port), token, pools, size));
}

export function nodeAt(port: number): TargetNode {
  return { port, origin: ORIGIN, rpId: RP_ID };
}

export async function firstAdminToken(data: string): Promise<Uint8Array> {
  const link = await rockpool('invite', '--first-admin', '--print', '--data', data);
  const token = fromBase64url(/#admin=([\w-]+)/.exec(link)?.[1] ?? '');
  if (token === undefined) throw new Error(`no first-admin link: ${link}`);
  return token;
}

export interface NodeSettings {
  readonly data: string;
  readonly port: number;
  readonly peerPort: number;
  /** Nodes with different hosts count as different machines. */
  readonly peerHost?: string;
  readonly metricsPort?: number;
}

export async function startNode(
  settings: NodeSettings,
  environment: Record<string, string> = {},
): Promise<Child> {
  const { data, port, peerPort, peerHost = LOOPBACK, metricsPort = await freeTcpPort() } = settings;
  return Child.start({
    command: process.execPath,
    args: [COMMAND, 'node'],
    environment: {
      ...GC_ENVIRONMENT,
      ROCKPOOL_PUBLIC_ORIGIN: ORIGIN,
      ROCKPOOL_DATA: data,
      ROCKPOOL_HTTP_ADDRESS: LOOPBACK,
      ROCKPOOL_HTTP_PORT: String(port),
      ROCKPOOL_PEER_ADDRESS: peerHost,
      ROCKPOOL_PEER_PORT: String(peerPort),
      ROCKPOOL_METRICS_PORT: String(metricsPort),
      ROCKPOOL_STUN_ADDRESS: LOOPBACK,
      ROCKPOOL_STUN_PORT: String(await freeUdpPort()),
      ...environment,
    },
  });
}

export function waitUntilReady(node: Child, port: number): Promise<void> {
  return waitForHttp(node, `http://${LOOPBACK}:${port}/readyz`, ({ ok }) => ok);
}

export async function rockpool(...args: string[]): Promise<string> {
  const command = await Child.start({ command: process.execPath, args: [COMMAND, ...args] });
  return command.finished(COMMAND_TIMEOUT_MS);
}
