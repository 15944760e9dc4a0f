/*
 * Measures the memory of an authenticated socket and the CPU time of a relayed signal of 1 KB, for `rockpool node` with
 * its default settings, for minimal relays with `ws` and fastify, and for the PeerJS server. Each runs in its own process
 * on loopback, is restarted for each round, and gets the same load.
 */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freeTcpPort } from '@rockpool/server';
import type { Bench, Contestant, Sample } from '../harness/bench.ts';
import { Child } from '../harness/child.ts';
import { GC_ENVIRONMENT } from '../harness/settled-memory.ts';
import type { LoadOptions, LoadReport, ServerKind } from './load-options.ts';
import { DEFAULT_GROUPS, DEVICES_PER_POOL, type Groups } from './load-shape.ts';
import { LOOPBACK } from './loopback.ts';
import { type PreparedNode, prepareNode } from './prepared-node.ts';
import { ThreeNodes } from './three-nodes.ts';
import { waitForHttp } from './wait-for-http.ts';

const LOAD = join(import.meta.dirname, 'load-main.ts');
/** The time for opening sockets, measuring memory and the warm-up, on a busy machine. */
const LOAD_GRACE_MS = 180_000;
const MICROSECONDS = 1_000_000;

let directory: string | undefined;

export const signalBench: Bench = {
  name: 'signal',
  summary: 'memory per idle socket and CPU per relayed signal, compared to ws, fastify and PeerJS',
  async missingRequirement() {
    return process.platform === 'linux' ? undefined : 'memory and CPU time are read from /proc';
  },
  async contestants() {
    directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
    const node = await prepareNode(directory, DEFAULT_GROUPS.many);
    const three = await crossNode(directory, DEFAULT_GROUPS);
    return [ours(node, DEFAULT_GROUPS), three, ...(await peers(DEFAULT_GROUPS))];
  },
  async cleanUp() {
    if (directory !== undefined) await rm(directory, { recursive: true, force: true });
  },
  ratios: [
    { key: 'kibPerSocketFastify', figure: 'kibPerSocket', peer: 'fastify' },
    { key: 'kibPerSocketWs', figure: 'kibPerSocket', peer: 'ws' },
    { key: 'kibPerSocketPeerjs', figure: 'kibPerSocket', peer: 'peerjs' },
    { key: 'cpuPerSignal', figure: 'cpuPerSignal', peer: 'fastify' },
    { key: 'cpuPerSignalCrossNode', figure: 'cpuPerSignal', of: 'crossNode', peer: 'fastify' },
    { key: 'cpuPerSignalWs', figure: 'cpuPerSignal', peer: 'ws' },
    { key: 'cpuPerSignalPeerjs', figure: 'cpuPerSignal', peer: 'peerjs' },
  ],
};

/** The contestant that runs this node. */
export function ours(node: PreparedNode, groups: Groups): Contestant {
  return {
    key: 'ours',
    description: 'rockpool node, a cluster of one, production settings, log to a pipe',
    measure: async (seconds) => {
      const port = await freeTcpPort();
      const load = { kind: 'rockpool', ports: [port], groups, seconds } as const;
      return measureServer(await node.start(port), { ...load, membersPath: node.membersPath });
    },
  };
}

async function crossNode(directory: string, groups: Groups): Promise<Contestant> {
  const nodes = await ThreeNodes.start(directory);
  const membersPath = join(directory, 'members-of-three.json');
  await nodes.enrol(membersPath, groups.many).finally(() => nodes.stop());
  return {
    key: 'crossNode',
    description: 'the sum of three such nodes; sender and receiver are never at the same one',
    measure: async (seconds) => {
      await nodes.startStopped();
      const { ports } = nodes;
      return measureServer(nodes, { kind: 'rockpool', ports, groups, seconds, membersPath });
    },
  };
}

/** The other contestants. */
export async function peers(groups: Groups): Promise<readonly Contestant[]> {
  const [ws, fastify, websocket, peerjs] = await Promise.all(
    ['ws', 'fastify', '@fastify/websocket', 'peer'].map(versionOf),
  );
  const relay = 'a minimal JSON relay with tokens';
  const peer = (key: string, description: string, kind: ServerKind, main: string): Contestant => ({
    key,
    description,
    measure: async (seconds) => {
      const port = await freeTcpPort();
      const args = [join(import.meta.dirname, main), `${port}`];
      const server = await Child.start({
        command: process.execPath,
        args,
        environment: GC_ENVIRONMENT,
      });
      await waitForHttp(server, `http://${LOOPBACK}:${port}/`);
      return measureServer(server, { kind, ports: [port], groups, seconds, membersPath: '' });
    },
  });
  return [
    peer('ws', `ws ${ws}, ${relay}`, 'relay', 'ws-relay-main.ts'),
    peer(
      'fastify',
      `fastify ${fastify} with @fastify/websocket ${websocket}, ${relay}`,
      'relay',
      'fastify-relay-main.ts',
    ),
    peer('peerjs', `peer ${peerjs}, PeerJS' server, default options`, 'peerjs', 'peerjs-main.ts'),
  ];
}

/** Measures a running server and then stops it, also after an error. */
async function measureServer(
  server: Child | ThreeNodes,
  order: Omit<LoadOptions, 'pids'>,
): Promise<Sample> {
  try {
    const pids = server instanceof Child ? [server.pid] : server.pids;
    const argument = JSON.stringify({ ...order, pids } satisfies LoadOptions);
    const load = await Child.start({ command: process.execPath, args: [LOAD, argument] });
    const printed = await load.finished(order.seconds * 1000 + LOAD_GRACE_MS);
    return sampleOf(JSON.parse(printed), order.groups);
  } finally {
    await server.stop();
  }
}

/** Throws if a signal was lost or changed. */
export function sampleOf(report: LoadReport, groups: Groups): Sample {
  const { kibFew, kibMany, delivered, wrong, lost, cpuSeconds, elapsedSeconds } = report;
  if (delivered === 0 || wrong > 0 || lost > 0) {
    throw new Error(`some signals were lost or changed: ${JSON.stringify(report)}`);
  }
  return {
    kibPerSocket: (kibMany - kibFew) / ((groups.many - groups.few) * DEVICES_PER_POOL),
    cpuPerSignal: (cpuSeconds * MICROSECONDS) / delivered,
    signalsPerSecond: delivered / elapsedSeconds,
  };
}

/** Reads the package.json from the package's folder, because some packages do not export it. */
async function versionOf(name: string): Promise<string> {
  let folder = dirname(fileURLToPath(import.meta.resolve(name)));
  while (!folder.endsWith(name)) folder = dirname(folder);
  const { version }: { version: string } = JSON.parse(
    await readFile(join(folder, 'package.json'), 'utf8'),
  );
  return version;
}
