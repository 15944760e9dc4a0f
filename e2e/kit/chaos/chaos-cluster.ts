// Three or five node processes. One directory contains their data, logs and client sockets.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { initCluster } from '@rockpool/cluster';
import { initFive, KvNodeClient, type KvNodeState } from '@rockpool/cluster/testing';
import type { Route, TestNetwork } from './test-network.ts';

const NODE_MAIN = join(import.meta.dirname, 'chaos-node-main.ts');
const PEER_PORT = 7400;
const READY_TRIES_MAX = 800;
const READY_TRY_MS = 150;

export class ChaosCluster {
  readonly directory: string;
  readonly nodes: readonly number[];
  readonly #network: TestNetwork;
  readonly #running = new Map<number, ChildProcess>();
  readonly #killed = new WeakSet<ChildProcess>();
  /** Describes each node that ended unexpectedly. */
  readonly unexpectedExits: string[] = [];

  private constructor(directory: string, network: TestNetwork, size: number) {
    this.nodes = Array.from({ length: size }, (_, at) => at);
    this.directory = directory;
    this.#network = network;
  }

  static async make(directory: string, network: TestNetwork, size: 3 | 5): Promise<ChaosCluster> {
    const cluster = new ChaosCluster(directory, network, size);
    try {
      await (size === 5 ? initFive : initCluster)({
        dataDirs: cluster.nodes.map((node) => cluster.#path(node, 'data')),
        nodes: cluster.nodes.map((node) => ({
          name: `${node + 1}`,
          peerAddress: cluster.#peer(node),
        })),
      });
      for (const node of cluster.nodes) await cluster.start(node);
      await cluster.waitUntilReady();
      return cluster;
    } catch (error) {
      await cluster.end();
      throw error;
    }
  }

  socketOf(node: number): string {
    return join(this.directory, `${node + 1}.sock`);
  }

  async start(node: number): Promise<void> {
    await mkdir(this.#path(node), { recursive: true });
    await rm(this.socketOf(node), { force: true });
    const log = await open(this.#path(node, 'log'), 'a');
    const line = [...this.#network.enter(node), process.execPath, NODE_MAIN, this.socketOf(node)];
    const [command = process.execPath, ...args] = line;
    const child = spawn(command, args, {
      env: {
        ...process.env,
        ROCKPOOL_PUBLIC_ORIGIN: 'http://localhost:8080',
        ROCKPOOL_DATA: this.#path(node, 'data'),
        ROCKPOOL_PEER_ADDRESS: this.#network.addressOf(node),
        ROCKPOOL_PEER_PORT: `${PEER_PORT}`,
      },
      stdio: ['pipe', log.fd, log.fd],
    });
    this.#running.set(node, child);
    child.once('exit', (code, signal) => {
      if (this.#killed.has(child)) return;
      this.unexpectedExits.push(`node ${node + 1} ended unexpectedly (${signal ?? code})`);
    });
    await once(child, 'spawn');
    await log.close();
  }

  /** Sends SIGKILL. */
  async kill(node: number): Promise<void> {
    const child = this.#running.get(node);
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    this.#killed.add(child);
    const ended = once(child, 'exit');
    child.kill('SIGKILL');
    await ended;
  }

  /** Pauses or continues a node. */
  signal(node: number, signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#running.get(node)?.kill(signal);
  }

  blockOnly(routes: readonly Route[]): Promise<void> {
    return this.#network.blockOnly(routes);
  }

  /** Rejects if the node does not answer. */
  async stateOf(node: number): Promise<KvNodeState> {
    const client = await KvNodeClient.open(this.socketOf(node), 0);
    try {
      return await client.state();
    } finally {
      client.close();
    }
  }

  /** Resolves when every node votes and has all entries, and every group has a leader. */
  async waitUntilReady(): Promise<void> {
    let last: unknown = 'not every node is ready';
    for (let tries = 0; tries < READY_TRIES_MAX; tries += 1) {
      if (this.unexpectedExits.length > 0) throw new Error(this.unexpectedExits.join('; '));
      try {
        const states = await Promise.all(this.nodes.map((node) => this.stateOf(node)));
        if (states.every(({ ready, voters }) => ready && voters === this.nodes.length)) return;
      } catch (error) {
        last = error;
      }
      await sleep(READY_TRY_MS);
    }
    throw new Error(`the nodes do not become ready: ${last}`);
  }

  async end(): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.kill(node)));
    await this.#network.remove();
  }

  #peer(node: number): string {
    return `${this.#network.addressOf(node)}:${PEER_PORT}`;
  }

  #path(node: number, ...below: readonly string[]): string {
    return join(this.directory, `node-${node + 1}`, ...below);
  }
}
