// Runs real nodes in this process, with temporary directories, TLS and free loopback ports.

import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Environment } from '@rockpool/cli';
import { initCluster } from '@rockpool/cluster';
import { CLUSTER_VERSION, fromBase64url } from '@rockpool/protocol';
import { until } from '@rockpool/system/testing';
import { askFirstAdminInvite } from '../../src/control/control-client.ts';
import { type Config, type RunningNode, readConfig, startNode } from '../../src/index.ts';
import type { LocalNode } from '../../src/launcher/launcher-file.ts';
import { choosePorts, STUN_PORT_SHARED } from '../../src/launcher/local-ports.ts';
import type { Allowances } from '../../src/limits/rate-limits.ts';
import { TestClient } from './test-client.ts';

export const ORIGIN = 'http://localhost:8080';

export class TestCluster {
  readonly dir: string;
  readonly nodes: readonly LocalNode[];
  readonly running = new Map<string, RunningNode>();
  /** Log lines of all nodes. */
  readonly logged: string[] = [];

  /** False lets the cluster version of nodes that start from now on rise by itself. */
  keepsClusterVersion = true;
  /** The rate limits of nodes that start from now on. */
  allowances: Partial<Allowances> = {};

  readonly #settings: Environment;

  private constructor(dir: string, nodes: readonly LocalNode[], settings: Environment) {
    this.dir = dir;
    this.nodes = nodes;
    this.#settings = settings;
  }

  /** `settings`: additional settings for all nodes. `level`: that of the new cluster. */
  static async start(
    count: 1 | 3,
    settings: Environment = {},
    clusterVersion = CLUSTER_VERSION,
  ): Promise<TestCluster> {
    const dir = await mkdtemp(join(tmpdir(), 'rockpool-server-'));
    const cluster = new TestCluster(dir, await choosePorts(count, []), settings);
    await writeWebClient(join(dir, 'web'));
    await initCluster({
      dataDirs: cluster.nodes.map(({ name }) => cluster.dataDir(name)),
      nodes: cluster.nodes.map(({ name, peerPort }) => {
        return { name, peerAddress: `127.0.0.1:${peerPort}` };
      }),
      level: clusterVersion,
    });
    await Promise.all(cluster.nodes.map(({ name }) => cluster.startNode(name)));
    await cluster.ready();
    return cluster;
  }

  dataDir(name: string): string {
    return join(this.dir, `node-${name}`);
  }

  /** `more`: settings of this node alone. */
  async startNode(name: string, more: Environment = {}): Promise<void> {
    const logSink = (line: string) => void this.logged.push(line);
    const options = {
      config: this.config(name, more),
      logSink,
      keepsClusterVersion: this.keepsClusterVersion,
    };
    this.running.set(name, await startNode({ ...options, allowances: this.allowances }));
  }

  async stopNode(name: string): Promise<void> {
    const node = this.running.get(name);
    this.running.delete(name);
    await node?.stop();
  }

  /** Resolves when all running nodes are ready. */
  async ready(): Promise<void> {
    await until('the nodes are ready', async () => {
      const states = await Promise.all([...this.running.values()].map((node) => node.status()));
      return states.every(({ ready }) => ready);
    });
  }

  client(name: string, origin = ORIGIN, query = ''): Promise<TestClient> {
    return TestClient.open(this.port(name), origin, query);
  }

  port(name: string): number {
    return this.running.get(name)!.httpPort;
  }

  async firstAdminToken(name: string): Promise<Uint8Array> {
    const { link } = await askFirstAdminInvite(this.dataDir(name));
    return fromBase64url(link.split('#admin=')[1]!)!;
  }

  async discard(): Promise<void> {
    await Promise.all([...this.running.keys()].map((name) => this.stopNode(name)));
    await rm(this.dir, { recursive: true, force: true });
  }

  config(name: string, more: Environment = {}): Config {
    const node = this.nodes.find((each) => each.name === name)!;
    const read = readConfig(
      {
        ROCKPOOL_PUBLIC_ORIGIN: ORIGIN,
        ROCKPOOL_DATA: this.dataDir(name),
        ROCKPOOL_DISK_BALLAST: '0',
        ROCKPOOL_HTTP_PORT: '0',
        ROCKPOOL_PEER_ADDRESS: '127.0.0.1',
        ROCKPOOL_PEER_PORT: String(node.peerPort),
        ROCKPOOL_STUN_ADDRESS: '127.0.0.1',
        ROCKPOOL_STUN_PORT: String(node.stunPort),
        ...(STUN_PORT_SHARED ? { ROCKPOOL_STUN_SHARE_PORT: 'yes' } : {}),
        ROCKPOOL_METRICS_PORT: String(node.metricsPort),
        ROCKPOOL_WEB_DIR: join(this.dir, 'web'),
        ...this.#settings,
        ...more,
      },
      {},
    );
    if (!read.ok) throw new Error(read.problems.join('; '));
    return read.config;
  }
}

async function writeWebClient(dir: string): Promise<void> {
  await mkdir(join(dir, 'assets'), { recursive: true });
  await writeFile(join(dir, 'index.html'), '<!doctype html>\n');
  await writeFile(join(dir, 'assets', 'app-1234.js'), '1\n');
}
