// Three or five nodes behind one front door, each run by a version of its own.
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { runCommand } from '@rockpool/desktop/testing';
import { freeTcpPort, freeTcpPorts, openFrontDoor } from '@rockpool/server';
import type { Servers } from '../servers/servers.ts';
import type { Program } from './program.ts';

export const NODES = ['1', '2', '3'] as const;
export const FIVE_NODES = [...NODES, '4', '5'] as const;
export type NodeName = (typeof FIVE_NODES)[number];

const READY_TIMEOUT_MS = 120_000;
const READY_POLL_MS = 50;
const OUTPUT_CHARACTERS_MAX = 2_000;

type NodeProgram = Pick<Program, 'rockpool' | 'webDirectory'>;

type ProcessName = NodeName | 'mailbox';

interface RunningNode {
  readonly program: NodeProgram;
  readonly child: ChildProcess;
  readonly closed: Promise<unknown>;
}

interface Ports {
  readonly http: number;
  readonly peer: number;
}

export class MixedCluster implements Servers {
  /** None, because it uses plain HTTP on loopback. */
  readonly trustedKeys = [];
  readonly directory: string;
  readonly #ports: ReadonlyMap<NodeName, Ports>;
  readonly #door: Awaited<ReturnType<typeof openFrontDoor>>;
  readonly #mailboxPort: number | undefined;
  readonly #running = new Map<ProcessName, RunningNode>();
  readonly #output = new Map<ProcessName, string>();

  private constructor(
    directory: string,
    ports: ReadonlyMap<NodeName, Ports>,
    door: Awaited<ReturnType<typeof openFrontDoor>>,
    mailboxPort: number | undefined,
  ) {
    this.#mailboxPort = mailboxPort;
    this.directory = directory;
    this.#ports = ports;
    this.#door = door;
  }

  static async start(
    program: NodeProgram,
    names: readonly NodeName[] = NODES,
    { hasMailbox = true } = {},
  ): Promise<MixedCluster> {
    const directory = await mkdtemp(join(tmpdir(), 'versions-'));
    const ports = new Map<NodeName, Ports>();
    for (const name of names) {
      const [http = 0, peer = 0] = await freeTcpPorts(2);
      ports.set(name, { http, peer });
    }
    const upstreams = [...ports].map(([name, { http }]) => ({ name, port: http }));
    const mailboxPort = hasMailbox ? await freeTcpPort() : undefined;
    const door = await openFrontDoor({ port: await freeTcpPort(), upstreams, mailboxPort });
    const cluster = new MixedCluster(directory, ports, door, mailboxPort);
    try {
      const nodes = NODES.map((name) => `${name}=${cluster.#peerAddressOf(name)}`).join(',');
      const { rockpool } = program;
      const made = await runCommand(['init', '--data', directory, '--nodes', nodes], { rockpool });
      if (made.code !== 0) throw new Error(made.errors);
      await Promise.all(NODES.map((name) => cluster.run(name, program)));
      for (const name of names.slice(NODES.length)) await cluster.#join(name, program);
      if (hasMailbox) await cluster.runMailbox(program);
      return cluster;
    } catch (error) {
      await cluster.discard();
      throw error;
    }
  }

  get names(): readonly NodeName[] {
    return [...this.#ports.keys()];
  }

  get origin(): string {
    return this.#door.origin;
  }

  /** Stops the node if it runs, starts this version of it on the same data, and waits until it is ready. */
  run(name: NodeName, program: NodeProgram, more = {}): Promise<void> {
    return this.#restart(name, program, ['node'], { ...this.#settings(name, program), ...more });
  }

  runMailbox(program: NodeProgram): Promise<void> {
    const nodes = [...this.#ports.values()].map(({ http }) => `http://127.0.0.1:${http}`);
    const place = [`--data=${join(this.directory, 'mailbox')}`, `--port=${this.#mailboxPort}`];
    return this.#restart('mailbox', program, ['mailbox', `--nodes=${nodes.join()}`, ...place], {});
  }

  async #restart(name: ProcessName, program: NodeProgram, words: readonly string[], env: object) {
    await this.#stop(name);
    const [command = '', ...args] = program.rockpool;
    const child = spawn(command, [...args, ...words], {
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const closed = once(child, 'close');
    this.#running.set(name, { program, child, closed });
    const orphan = (): void => void child.kill('SIGKILL');
    process.once('exit', orphan);
    void closed.then(() => process.off('exit', orphan));
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        const output = (this.#output.get(name) ?? '') + chunk.toString();
        this.#output.set(name, output.slice(-OUTPUT_CHARACTERS_MAX));
      });
    }
    await this.#ready(name, child);
  }

  /** Makes a secret, and returns the settings by which empty nodes join with it. Released nodes refuse them. */
  async formingSettings(): Promise<Readonly<Record<string, string>>> {
    const file = join(this.directory, 'secret');
    await writeFile(file, randomBytes(32).toString('hex'));
    const nodes = [...this.#ports.values()].map(({ peer }) => `127.0.0.1:${peer}`);
    return { ROCKPOOL_CLUSTER_SECRET_FILE: file, ROCKPOOL_CLUSTER_NODES: nodes.join() };
  }

  kill(name: NodeName): Promise<void> {
    return this.#stop(name, 'SIGKILL');
  }

  async loseData(name: NodeName): Promise<void> {
    await this.#stop(name);
    await rm(this.#dataOf(name), { recursive: true });
  }

  /** Runs an operator's command of the version that the node has. */
  command(name: NodeName, ...args: readonly string[]): ReturnType<typeof runCommand> {
    const rockpool = this.#running.get(name)?.program.rockpool ?? [];
    return runCommand([...args, '--data', this.#dataOf(name)], { rockpool });
  }

  async firstAdminLink(): Promise<string> {
    const { out, errors } = await this.command('1', 'invite', '--first-admin', '--print');
    if (!out.startsWith(this.origin)) throw new Error(errors);
    return out.trim();
  }

  async lastWords(): Promise<string> {
    return [...this.#output].map(([name, output]) => `node ${name}: ${output}`).join('\n');
  }

  async discard(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((name) => this.#stop(name)));
    await this.#door.close();
    await rm(this.directory, { recursive: true, force: true });
  }

  async #join(name: NodeName, program: NodeProgram): Promise<void> {
    const { out: token } = await this.command('1', 'token', '--print');
    const args = [
      '--name',
      name,
      '--data',
      this.#dataOf(name),
      '--peer-address',
      this.#peerAddressOf(name),
    ];
    const joined = await runCommand(['join', token.trim(), ...args], {
      rockpool: program.rockpool,
    });
    if (joined.code !== 0) throw new Error(joined.errors);
    await this.run(name, program);
  }

  #peerAddressOf(name: NodeName): string {
    return `127.0.0.1:${this.#ports.get(name)?.peer}`;
  }

  async #stop(name: ProcessName, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const node = this.#running.get(name);
    this.#running.delete(name);
    node?.child.kill(signal);
    await node?.closed;
  }

  async #ready(name: ProcessName, child: ChildProcess): Promise<void> {
    const deadlineMs = performance.now() + READY_TIMEOUT_MS;
    for (;;) {
      const port = name === 'mailbox' ? this.#mailboxPort : this.#ports.get(name)?.http;
      const url = `http://127.0.0.1:${port}/readyz`;
      if (
        await fetch(url).then(
          ({ ok }) => ok,
          () => false,
        )
      )
        return;
      if (child.exitCode !== null || performance.now() > deadlineMs) {
        throw new Error(`node ${name} is not ready: ${this.#output.get(name)}`);
      }
      await setTimeout(READY_POLL_MS);
    }
  }

  #dataOf(name: NodeName): string {
    return join(this.directory, `node-${name}`);
  }

  #settings(name: NodeName, program: NodeProgram): Readonly<Record<string, string>> {
    const { http, peer } = this.#ports.get(name) ?? { http: 0, peer: 0 };
    return {
      ROCKPOOL_PUBLIC_ORIGIN: this.origin,
      ROCKPOOL_DATA: this.#dataOf(name),
      ROCKPOOL_HTTP_PORT: String(http),
      ROCKPOOL_PEER_ADDRESS: '127.0.0.1',
      ROCKPOOL_PEER_PORT: String(peer),
      ROCKPOOL_STUN_PORT: '0',
      ROCKPOOL_METRICS_PORT: '0',
      ROCKPOOL_WEB_DIR: program.webDirectory,
    };
  }
}
