// Creates network namespaces for a test. Their names contain the process id, and neither the machine's own network nor other
// namespaces are changed. If this process ends in any way, a keeper process removes them and the processes in them.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { isOnPath } from '../is-on-path.ts';

const execute = promisify(execFile);
const KEEPER = join(import.meta.dirname, 'namespace-keeper-main.ts');
const KILL_ROUNDS_MAX = 20;
const COMMAND_TIMEOUT_MS = 60_000;

/** A program, and the Debian package that contains it. */
export interface NeededProgram {
  readonly program: string;
  readonly from: string;
}

export class NetworkNamespaces {
  readonly #prefix: string;
  readonly #keeper: ChildProcess;
  readonly #names: string[] = [];

  private constructor(prefix: string, keeper: ChildProcess) {
    this.#prefix = prefix;
    this.#keeper = keeper;
  }

  /** Resolves to one sentence if this machine lacks something that the namespaces need. */
  static async missingRequirement(
    programs: readonly NeededProgram[] = [],
  ): Promise<string | undefined> {
    if (process.platform !== 'linux') return 'it needs network namespaces, which only Linux has';
    if (process.getuid?.() !== 0) return 'it needs root to create network namespaces';
    for (const { program, from } of [{ program: 'ip', from: 'iproute2' }, ...programs]) {
      if (!(await isOnPath(program))) {
        return `there is no ${program} command; the Debian package ${from} brings it`;
      }
    }
    return undefined;
  }

  /** `purpose` is a word without a hyphen. */
  static async open(purpose: string): Promise<NetworkNamespaces> {
    await removeLeftovers(`rockpool-${purpose}-`);
    const prefix = `rockpool-${purpose}-${process.pid}-`;
    const keeper = spawn(process.execPath, [KEEPER, prefix], {
      stdio: ['pipe', 'inherit', 'inherit'],
      // Start a new process group, so that Ctrl-C does not end the keeper.
      detached: true,
    });
    await once(keeper, 'spawn');
    return new NetworkNamespaces(prefix, keeper);
  }

  async add(namespace: string): Promise<void> {
    await execute('ip', ['netns', 'add', this.nameOf(namespace)]);
    this.#names.push(namespace);
    await this.ip(namespace, 'link', 'set', 'lo', 'up');
  }

  nameOf(namespace: string): string {
    return this.#prefix + namespace;
  }

  /** Arguments before a command that run it in the namespace, with the same process id. */
  enter(namespace: string): readonly string[] {
    return ['ip', 'netns', 'exec', this.nameOf(namespace)];
  }

  /** Runs `ip` in the namespace. */
  async ip(namespace: string, ...args: readonly string[]): Promise<string> {
    const { stdout } = await execute('ip', ['-n', this.nameOf(namespace), ...args]);
    return stdout;
  }

  /** Connects two namespaces by a pair of virtual interfaces (veth). */
  async cable(from: string, end: string, to: string, otherEnd: string): Promise<void> {
    const peer = ['peer', 'name', otherEnd, 'netns', this.nameOf(to)];
    await this.ip(from, 'link', 'add', end, 'type', 'veth', ...peer);
  }

  /** Runs a program in the namespace. Resolves to its output. */
  async run(namespace: string, program: readonly string[], input = ''): Promise<string> {
    const [command = '', ...args] = [...this.enter(namespace), ...program];
    const running = execute(command, args, { timeout: COMMAND_TIMEOUT_MS });
    // A program may exit without reading its input. Its exit code shows whether that was a failure.
    running.child.stdin?.on('error', () => {}).end(input);
    return (await running).stdout;
  }

  /** Also ends the processes in the namespaces. */
  async remove(): Promise<void> {
    for (const namespace of this.#names.splice(0)) await removeNamespace(this.nameOf(namespace));
    const { exitCode, signalCode } = this.#keeper;
    if (exitCode !== null || signalCode !== null) return;
    const ended = once(this.#keeper, 'exit');
    this.#keeper.stdin?.end();
    await ended;
  }
}

export async function removeAll(prefix: string): Promise<void> {
  for (const name of await namespaceNames()) {
    if (name.startsWith(prefix)) await removeNamespace(name);
  }
}

async function removeNamespace(name: string): Promise<void> {
  if (!(await namespaceNames()).includes(name)) return;
  for (let round = 0; round < KILL_ROUNDS_MAX; round += 1) {
    const { stdout } = await execute('ip', ['netns', 'pids', name]);
    const pids = stdout.split('\n').filter((line) => line !== '');
    if (pids.length === 0) break;
    for (const pid of pids) kill(Number(pid));
  }
  await execute('ip', ['netns', 'delete', name]);
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The process has already ended.
  }
}

async function namespaceNames(): Promise<readonly string[]> {
  const { stdout } = await execute('ip', ['netns', 'list']);
  return stdout.split('\n').flatMap((line) => line.split(' ')[0] || []);
}

/** Removes namespaces whose keeper was killed too, for example with its container. */
async function removeLeftovers(prefix: string): Promise<void> {
  for (const name of await namespaceNames()) {
    const pid = Number(name.startsWith(prefix) ? name.slice(prefix.length).split('-')[0] : '');
    if (pid > 0 && !isRunning(pid)) await removeNamespace(name);
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
