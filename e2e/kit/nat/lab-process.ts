// Runs a program of this repository in a network namespace of the lab. The program exits when its standard input closes, so
// it does not outlive this process.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import type { NetworkNamespaces } from '../network/network-namespaces.ts';

const READY_TIMEOUT_MS = 90_000;

export interface LabProgram {
  readonly namespace: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly logPath: string;
}

export class LabProcess {
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess) {
    this.#child = child;
  }

  static async start(spaces: NetworkNamespaces, program: LabProgram): Promise<LabProcess> {
    const [command = '', ...args] = [
      ...spaces.enter(program.namespace),
      process.execPath,
      ...program.args,
    ];
    const child = spawn(command, args, { env: { ...process.env, ...program.env } });
    const log = createWriteStream(program.logPath, { flags: 'a' });
    child.stdout.pipe(log);
    child.stderr.pipe(log, { end: false });
    await once(child, 'spawn');
    return new LabProcess(child);
  }

  /** Waits for the line `ready`. */
  async ready(what: string): Promise<void> {
    const child = this.#child;
    const said = once(child.stdout ?? child, 'data', {
      signal: AbortSignal.timeout(READY_TIMEOUT_MS),
    });
    let errors = '';
    child.stderr?.on('data', (text) => {
      errors += text;
    });
    const ended = once(child, 'close').then(() =>
      Promise.reject(new Error(`${what} ended: ${errors}`)),
    );
    ended.catch(() => {});
    await Promise.race([said, ended]);
  }

  /** Sends a signal, and resolves when the program prints a response. */
  async signal(signal: NodeJS.Signals): Promise<void> {
    const said = once(this.#child.stdout ?? this.#child, 'data');
    this.#child.kill(signal);
    await said;
  }

  async end(): Promise<void> {
    const { exitCode, signalCode } = this.#child;
    if (exitCode !== null || signalCode !== null) return;
    const gone = once(this.#child, 'exit');
    this.#child.kill('SIGKILL');
    await gone;
  }
}
