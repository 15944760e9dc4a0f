// Runs a cluster as `npm start` does: the launcher as a child process, three nodes, and the reverse proxy on a free
// port, with its own data directory. Tests read what it prints.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeTcpPort } from '@rockpool/server';
import { ClusterMailbox } from '../mailbox/cluster-mailbox.ts';
import { OutputLog } from './output-log.ts';
import type { Servers } from './servers.ts';

const ROCKPOOL = [
  process.execPath,
  join(import.meta.dirname, '..', '..', '..', 'bin', 'rockpool.cjs'),
];
// The first start builds the web client too.
const READY_TIMEOUT_MS = 120_000;
/** Pasted lines install the dependencies first. */
const PASTED_TIMEOUT_MS = 600_000;
const RESTART_TIMEOUT_MS = 30_000;
const STOP_TIMEOUT_MS = 20_000;

const READY = /Rockpool is ready at (http:\/\/localhost:\d+)/;
const FIRST_ADMIN = /(http:\/\/localhost:\d+\/\S*#\S+)/;
const PHONE = /A phone on the same network opens (\S+)\n/;
const NODE_LINE = /\bnode\s+(\d+)\b.*?\bpid\s+(\d+)/gi;

export interface ClusterOptions {
  readonly nodes?: 1 | 3;
  /** Default: a temporary directory, which discard() deletes. */
  readonly dataDirectory?: string;
  readonly port?: number;
  readonly readyTimeoutMs?: number;
  /** The command line of `rockpool`; default: that of this clone. */
  readonly rockpool?: readonly string[];
  /** A loopback address that stands for the machine's address on the local network. */
  readonly phoneAddress?: string;
  /** Default: as `rockpool up` decides, so a new cluster has one. Without it, all that arrives has come directly. */
  readonly mailbox?: boolean;
  /** Further variables for the launcher. */
  readonly env?: Readonly<Record<string, string>>;
}

export class RunningCluster implements Servers {
  /** None, because it uses plain HTTP on loopback. */
  readonly trustedKeys = [];
  readonly origin: string;
  readonly dataDirectory: string;
  readonly mailbox: ClusterMailbox;
  readonly #ownsDirectory: boolean;
  readonly #nodes: number;
  readonly #command: readonly string[];
  #running: Launch;
  /** Output before the last startAgain(). */
  #printedBefore = '';

  private constructor(
    running: Launch,
    directory: { path: string; own: boolean },
    nodes: number,
    command: readonly string[],
  ) {
    this.#command = command;
    this.#running = running;
    this.#nodes = nodes;
    this.origin = running.origin;
    this.dataDirectory = directory.path;
    this.mailbox = new ClusterMailbox(directory.path, () => this.#log);
    this.#ownsDirectory = directory.own;
  }

  /** Starts the launcher and waits for its ready line. */
  static async start(options: ClusterOptions = {}): Promise<RunningCluster> {
    const own = options.dataDirectory === undefined;
    const path = options.dataDirectory ?? (await mkdtemp(join(tmpdir(), 'rockpool-e2e-')));
    const nodes = options.nodes ?? 3;
    try {
      const port = options.port ?? (await freeTcpPort());
      const command = [...(options.rockpool ?? ROCKPOOL), 'up', '--nodes', String(nodes)];
      if (options.phoneAddress) command.push('--phone-address', options.phoneAddress);
      const env = { ...options.env };
      if (options.mailbox !== undefined) env['ROCKPOOL_MAILBOX'] = options.mailbox ? 'yes' : 'no';
      const variables = Object.entries(env).map((pair) => pair.join('='));
      command.unshift('env', ...variables);
      const running = await launch(command, port, path, options.readyTimeoutMs);
      return new RunningCluster(running, { path, own }, nodes, command);
    } catch (error) {
      if (own) await rm(path, { recursive: true, force: true }).catch(() => {});
      throw error;
    }
  }

  /** Pastes lines that start the launcher with three nodes into a shell, which is given as its command line. */
  static async paste(
    shell: readonly string[],
    lines: string,
    dataDirectory: string,
  ): Promise<RunningCluster> {
    const command = [...shell, lines];
    const running = await launchCommand(command, PASTED_TIMEOUT_MS, true);
    return new RunningCluster(running, { path: dataDirectory, own: false }, 3, command);
  }

  /** Starts again after stop(), with the same data and address. */
  async startAgain(): Promise<void> {
    this.#printedBefore = this.output;
    const port = Number(new URL(this.origin).port);
    this.#running = await launch(this.#command, port, this.dataDirectory);
  }

  get #log(): OutputLog {
    return this.#running.log;
  }

  /** The output of the launcher and its nodes. */
  get output(): string {
    return this.#printedBefore + this.#log.text;
  }

  async lastWords(): Promise<string> {
    return this.#log.tail();
  }

  /** The link that creates the first account. It is printed if there is no data. */
  async firstAdminLink(): Promise<string> {
    const [, link = ''] = await this.#log.waitFor(
      (text) => FIRST_ADMIN.exec(text),
      READY_TIMEOUT_MS,
    );
    return link;
  }

  /** The address that the launcher prints for phones. */
  async phoneOrigin(): Promise<string> {
    const [, origin = ''] = await this.#log.waitFor((text) => PHONE.exec(text), READY_TIMEOUT_MS);
    return origin;
  }

  /** The current process id of each node, by its number. */
  async nodePids(): Promise<ReadonlyMap<number, number>> {
    return this.#log.waitFor((text) => {
      const pids = new Map<number, number>();
      for (const [, node, pid] of text.matchAll(NODE_LINE)) pids.set(Number(node), Number(pid));
      return pids.size === this.#nodes ? pids : null;
    }, READY_TIMEOUT_MS);
  }

  /** Sends SIGKILL to a node. */
  async killNode(node: number): Promise<void> {
    const pid = (await this.nodePids()).get(node);
    if (pid === undefined) throw new Error(`there is no node ${node}`);
    process.kill(pid, 'SIGKILL');
  }

  /** Kills a node each time the launcher starts it, until the returned function is called. */
  async keepDown(node: number): Promise<() => void> {
    let killed: number | undefined;
    return this.#log.watch(() => {
      const pid = this.#lastPid(node);
      if (pid === undefined || pid === killed) return;
      killed = pid;
      process.kill(pid, 'SIGKILL');
    });
  }

  /** Waits until the launcher has restarted a killed node. */
  async nodeRestarted(node: number, formerPid: number): Promise<void> {
    await this.#log.waitFor(() => {
      const last = this.#lastPid(node);
      return last === formerPid ? null : last;
    }, RESTART_TIMEOUT_MS);
  }

  #lastPid(node: number): number | undefined {
    const lines = [...this.#log.text.matchAll(NODE_LINE)];
    const pid = lines.findLast(([, number]) => Number(number) === node)?.[2];
    return pid === undefined ? undefined : Number(pid);
  }

  /** Stops all processes as Ctrl-C does. Keeps the data. */
  async stop(): Promise<void> {
    await stopLauncher(this.#running);
  }

  /** Stops all processes. Deletes the data directory if it is a temporary one. */
  async discard(): Promise<void> {
    await this.stop();
    if (this.#ownsDirectory) await rm(this.dataDirectory, { recursive: true, force: true });
  }
}

interface Launch {
  readonly launcher: ChildProcess;
  readonly log: OutputLog;
  readonly origin: string;
  readonly signal: (name: NodeJS.Signals) => void;
}

function launch(
  command: readonly string[],
  port: number,
  dataDirectory: string,
  readyTimeoutMs = READY_TIMEOUT_MS,
): Promise<Launch> {
  const place = ['--port', String(port), '--data', dataDirectory];
  return launchCommand([...command, ...place], readyTimeoutMs, false);
}

/** A shell passes no signal on, so its whole process group gets them, as in a terminal. */
async function launchCommand(
  [program = '', ...args]: readonly string[],
  readyTimeoutMs: number,
  isShell: boolean,
): Promise<Launch> {
  const launcher = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'], detached: isShell });
  const log = new OutputLog(launcher);
  const signal = (name: NodeJS.Signals): void =>
    void (isShell ? process.kill(-launcher.pid!, name) : launcher.kill(name));
  const orphan = (): void => signal('SIGTERM');
  process.once('exit', orphan);
  launcher.once('exit', () => process.off('exit', orphan));
  try {
    const [, origin = ''] = await log.waitFor((text) => READY.exec(text), readyTimeoutMs);
    return { launcher, log, origin, signal };
  } catch (error) {
    // The nodes write to the data directory until the launcher has ended.
    await stopLauncher({ launcher, log, signal }).catch(() => {});
    throw error;
  }
}

async function stopLauncher({ launcher, log, signal }: Omit<Launch, 'origin'>): Promise<void> {
  if (launcher.exitCode !== null || launcher.signalCode !== null) return;
  const exited = once(launcher, 'close', { signal: AbortSignal.timeout(STOP_TIMEOUT_MS) });
  signal('SIGINT');
  try {
    await exited;
  } catch {
    signal('SIGKILL');
    throw new Error(`the cluster did not stop within ${STOP_TIMEOUT_MS} ms\n${log.tail()}`);
  }
}
