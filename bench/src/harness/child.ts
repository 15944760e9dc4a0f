// A process that a bench starts and stops. It is killed when the bench exits. If it fails, the error contains the end of
// its output.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Answer } from './serve-calls.ts';

const OUTPUT_CHARACTERS_MAX = 100_000;
const TAIL_CHARACTERS = 2_000;
const STOP_TIMEOUT_MS = 5_000;

export interface ChildOptions {
  readonly command: string;
  readonly args: readonly string[];
  /** Arguments before the command, such as those that run it in a network namespace. They must keep its process id. */
  readonly enter?: readonly string[];
  readonly directory?: string;
  /** Added to the environment of the bench. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Whether the program handles calls with `serveCalls`. */
  readonly servesCalls?: boolean;
}

export class Child {
  readonly pid: number;
  readonly #process: ChildProcess;
  readonly #ended: Promise<number | null>;
  readonly #killAtExit: () => void;
  readonly #pendingCalls = new Map<number, (answer: Omit<Answer, 'id'>) => void>();
  #output = '';
  #calls = 0;

  private constructor(process_: ChildProcess, pid: number) {
    this.pid = pid;
    this.#process = process_;
    const keepOutput = (chunk: Buffer): void => {
      this.#output = (this.#output + chunk.toString('utf8')).slice(-OUTPUT_CHARACTERS_MAX);
    };
    process_.stdout?.on('data', keepOutput);
    process_.stderr?.on('data', keepOutput);
    this.#ended = once(process_, 'close').then(() => process_.exitCode);
    process_.on('message', (answer: Answer) => this.#pendingCalls.get(answer.id)?.(answer));
    void this.#ended.then((code) => {
      for (const settle of this.#pendingCalls.values()) {
        settle({ error: `process ended with ${code}` });
      }
    });
    this.#killAtExit = () => void process_.kill('SIGKILL');
    process.once('exit', this.#killAtExit);
  }

  /** Rejects if the program cannot be started. */
  static async start({ command, args, ...options }: ChildOptions): Promise<Child> {
    const [program = command, ...rest] = [...(options.enter ?? []), command, ...args];
    const started = spawn(program, rest, {
      cwd: options.directory,
      env: { ...process.env, ...options.environment },
      stdio: ['ignore', 'pipe', 'pipe', ...(options.servesCalls ? ['ipc' as const] : [])],
    });
    await once(started, 'spawn');
    if (started.pid === undefined) throw new Error(`${command} has no process id`);
    return new Child(started, started.pid);
  }

  get running(): boolean {
    return this.#process.exitCode === null && this.#process.signalCode === null;
  }

  /** The end of the program's output. */
  get lastOutput(): string {
    return this.#output.slice(-TAIL_CHARACTERS);
  }

  /** Calls a method of the program. Rejects if the method fails or the program ends. */
  async call(method: string, argument = ''): Promise<string> {
    const id = this.#calls++;
    const answered = new Promise<Omit<Answer, 'id'>>((resolve) => {
      this.#pendingCalls.set(id, resolve);
    });
    if (this.running) this.#process.send({ id, method, argument });
    else this.#pendingCalls.get(id)?.({ error: 'the process has ended' });
    const { result, error } = await answered;
    this.#pendingCalls.delete(id);
    if (result === undefined) throw new Error(`${method}: ${error}\n${this.lastOutput}`);
    return result;
  }

  /** Waits until the program ends, and resolves to its output. Rejects if it fails or takes too long. */
  async finished(timeoutMs: number): Promise<string> {
    const timer = setTimeout(() => this.#process.kill('SIGKILL'), timeoutMs);
    const code = await this.#ended;
    clearTimeout(timer);
    process.off('exit', this.#killAtExit);
    if (code !== 0) throw new Error(`process ended with ${code}\n${this.lastOutput}`);
    return this.#output;
  }

  /** Sends the signal, and SIGKILL if the program does not end in time. */
  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    if (this.running) this.#process.kill(signal);
    const timer = setTimeout(() => this.#process.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await this.#ended;
    clearTimeout(timer);
    process.off('exit', this.#killAtExit);
  }
}
