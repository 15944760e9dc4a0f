// Three machines behind one reverse proxy. Each has a node and a mailbox, and runs a version of its own.
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { runCommand } from '@rockpool/desktop/testing';
import { freeTcpPort, freeTcpPorts, openReverseProxy } from '@rockpool/server';
import type { Servers } from '../servers/servers.ts';
import type { Program } from './program.ts';

export const NODES = ['1', '2', '3'] as const;
export type NodeName = (typeof NODES)[number];

const SKIP_TIME = import.meta.resolve('./skip-time-main.ts');
const READY_TIMEOUT_MS = 120_000;
const READY_POLL_MS = 50;
const OUTPUT_CHARACTERS_MAX = 2_000;

type NodeProgram = Pick<Program, 'rockpool' | 'webDirectory'>;

/** Also the name of its data directory. */
type ProcessName = `${'node' | 'mailbox'}-${NodeName}`;

interface RunningProcess {
  readonly program: NodeProgram;
  readonly child: ChildProcess;
  readonly closed: Promise<unknown>;
}

type Ports = Readonly<Record<ProcessName, { readonly http: number; readonly peer: number }>>;

export class MixedCluster implements Servers {
  /** None, because it uses plain HTTP on loopback. */
  readonly trustedKeys = [];
  readonly directory: string;
  readonly #ports: Ports;
  #proxy: Awaited<ReturnType<typeof openReverseProxy>> | undefined;
  /** The mailboxes that answer. The reverse proxy sends devices to the first one. */
  readonly #readyMailboxes = new Set<ProcessName>();
  readonly #running = new Map<ProcessName, RunningProcess>();
  readonly #output = new Map<ProcessName, string>();

  private constructor(directory: string, ports: Ports) {
    this.directory = directory;
    this.#ports = ports;
  }

  /** The mailbox of machine 1 is the active one. */
  static async start(
    program: NodeProgram,
    { hasMailbox = true, port }: { hasMailbox?: boolean; port?: number } = {},
  ): Promise<MixedCluster> {
    const names = NODES.flatMap((name) => [`node-${name}`, `mailbox-${name}`]);
    const free = await freeTcpPorts(2 * names.length);
    const ports = names.map((name, at) => [name, { http: free[2 * at], peer: free[2 * at + 1] }]);
    const directory = await mkdtemp(join(tmpdir(), 'versions-'));
    const cluster = new MixedCluster(directory, Object.fromEntries(ports));
    try {
      await cluster.#openProxy(port ?? (await freeTcpPort()), hasMailbox);
      await writeFile(cluster.#secretFile, randomBytes(32).toString('hex'));
      const nodes = NODES.map((it) => `${it}=${cluster.#peerAddressOf(`node-${it}`)}`).join(',');
      const { rockpool } = program;
      const made = await runCommand(['init', '--data', directory, '--nodes', nodes], { rockpool });
      if (made.code !== 0) throw new Error(made.errors);
      await Promise.all(NODES.map((name) => cluster.run(name, program)));
      if (!hasMailbox) return cluster;
      await cluster.runMailbox('1', program);
      await Promise.all(NODES.slice(1).map((name) => cluster.runMailbox(name, program)));
      return cluster;
    } catch (error) {
      await cluster.discard();
      throw error;
    }
  }

  get origin(): string {
    return this.#proxy?.origin ?? '';
  }

  /** Stops the node if it runs, starts this version of it on the same data, and waits until it is ready. */
  async run(name: NodeName, program: NodeProgram): Promise<void> {
    await this.#ready(`node-${name}`, await this.#startNode(name, program));
  }

  /** Starts a node that is expected to stop by itself. Resolves to its exit code and its last output. */
  async runToEnd(name: NodeName, program: NodeProgram) {
    const { child, closed } = await this.#startNode(name, program);
    await closed;
    return { code: child.exitCode, output: this.#output.get(`node-${name}`) ?? '' };
  }

  /** As `run`. Its copy of the backups of pools is in `backupsOf(name)`. */
  async runMailbox(name: NodeName, program: NodeProgram): Promise<void> {
    const mailbox = `mailbox-${name}` as const;
    const words = [
      ...['mailbox', `--data=${this.dataOf(mailbox)}`, `--port=${this.#ports[mailbox].http}`],
      `--nodes=http://127.0.0.1:${this.#ports[`node-${name}`].http}`,
      `--peer-address=${this.#peerAddressOf(mailbox)}`,
      `--cluster-secret-file=${this.#secretFile}`,
    ];
    const env = { ROCKPOOL_BACKUP_DIR: this.backupsOf(name) };
    await mkdir(this.backupsOf(name), { recursive: true });
    await this.#ready(mailbox, await this.#restart(mailbox, program, words, env));
    this.#readyMailboxes.add(mailbox);
  }

  /** Ends the mailbox and the node of a machine. */
  async stop(name: NodeName, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await this.#stop(`mailbox-${name}`, signal);
    await this.#stop(`node-${name}`, signal);
  }

  /** Sets the monotonic clocks of all running nodes ahead. */
  skipTenMinutes(): void {
    for (const name of NODES) this.#running.get(`node-${name}`)?.child.kill('SIGUSR2');
  }

  dataOf(name: ProcessName): string {
    return join(this.directory, name);
  }

  backupsOf(name: NodeName): string {
    return join(this.directory, `backups-${name}`);
  }

  /** Runs an operator's command of the version that the node has. */
  command(name: NodeName, ...args: readonly string[]): ReturnType<typeof runCommand> {
    const rockpool = this.#running.get(`node-${name}`)?.program.rockpool ?? [];
    return runCommand([...args, '--data', this.dataOf(`node-${name}`)], { rockpool });
  }

  async firstAdminLink(): Promise<string> {
    const { out, errors } = await this.command('1', 'invite', '--first-admin', '--print');
    if (!out.startsWith(this.origin)) throw new Error(errors);
    return out.trim();
  }

  async lastWords(): Promise<string> {
    return [...this.#output].map(([name, output]) => `${name}: ${output}`).join('\n');
  }

  async discard(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((name) => this.#stop(name)));
    await this.#proxy?.close();
    await rm(this.directory, { recursive: true, force: true });
  }

  async #openProxy(port: number, hasMailbox: boolean): Promise<void> {
    const mailboxPort = () => {
      const [mailbox = 'mailbox-1'] = this.#readyMailboxes;
      return hasMailbox ? this.#ports[mailbox].http : undefined;
    };
    this.#proxy = await openReverseProxy({
      port,
      upstreams: NODES.map((name) => ({ name, port: this.#ports[`node-${name}`].http })),
      // The reverse proxy reads this for each request.
      get mailboxPort() {
        return mailboxPort();
      },
    });
  }

  #startNode(name: NodeName, program: NodeProgram): Promise<RunningProcess> {
    const node = `node-${name}` as const;
    return this.#restart(node, program, ['node'], {
      NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --import=${SKIP_TIME}`,
      ROCKPOOL_PUBLIC_ORIGIN: this.origin,
      ROCKPOOL_DATA: this.dataOf(node),
      ROCKPOOL_HTTP_PORT: String(this.#ports[node].http),
      ROCKPOOL_PEER_ADDRESS: '127.0.0.1',
      ROCKPOOL_PEER_PORT: String(this.#ports[node].peer),
      ROCKPOOL_STUN_PORT: '0',
      ROCKPOOL_METRICS_PORT: '0',
      ROCKPOOL_WEB_DIR: program.webDirectory,
      ROCKPOOL_CLUSTER_SECRET_FILE: this.#secretFile,
    });
  }

  async #restart(name: ProcessName, program: NodeProgram, words: readonly string[], env: object) {
    await this.#stop(name);
    const [command = '', ...args] = program.rockpool;
    const child = spawn(command, [...args, ...words], {
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const running = { program, child, closed: once(child, 'close') };
    this.#running.set(name, running);
    const orphan = (): void => void child.kill('SIGKILL');
    process.once('exit', orphan);
    void running.closed.then(() => process.off('exit', orphan));
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        const output = (this.#output.get(name) ?? '') + chunk.toString();
        this.#output.set(name, output.slice(-OUTPUT_CHARACTERS_MAX));
      });
    }
    return running;
  }

  async #stop(name: ProcessName, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const running = this.#running.get(name);
    this.#running.delete(name);
    this.#readyMailboxes.delete(name);
    running?.child.kill(signal);
    await running?.closed;
  }

  async #ready(name: ProcessName, { child }: RunningProcess): Promise<void> {
    const deadlineMs = performance.now() + READY_TIMEOUT_MS;
    const isReady = () =>
      fetch(`http://127.0.0.1:${this.#ports[name].http}/readyz`).then(
        ({ ok }) => ok,
        () => false,
      );
    while (!(await isReady())) {
      if (child.exitCode !== null || performance.now() > deadlineMs)
        throw new Error(`${name} is not ready: ${this.#output.get(name)}`);
      await setTimeout(READY_POLL_MS);
    }
  }

  #peerAddressOf(name: ProcessName): string {
    return `127.0.0.1:${this.#ports[name].peer}`;
  }

  get #secretFile(): string {
    return join(this.directory, 'secret');
  }
}
