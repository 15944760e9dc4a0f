// Runs an agent in its own process, and controls it through its JSON lines, as a program would.

import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import type { Readable, Writable } from 'node:stream';
import { type CommandResult, ROCKPOOL, type RunOptions, runCommand } from './run-command.ts';

const EVENT_MAX_MS = 45_000;

type Event = Readonly<Record<string, unknown>> & { readonly event: string };

export class AgentProcess {
  readonly data: string;
  readonly env: Readonly<Record<string, string>>;
  readonly #enter: readonly string[];
  readonly #rockpool: readonly string[];
  readonly #events: Event[] = [];
  /** Called after each new event. */
  readonly #listeners = new Set<() => void>();
  #child: ChildProcessByStdio<Writable, Readable, Readable> | undefined;
  errors = '';

  private constructor(
    data: string,
    env: Readonly<Record<string, string>>,
    enter: readonly string[],
    rockpool: readonly string[],
  ) {
    this.#rockpool = rockpool;
    this.data = data;
    this.#enter = enter;
    this.env = env;
  }

  /** An agent with this data directory, and its passphrase in a file beside it. It is not started yet. See RunOptions for the others. */
  static async on(
    dir: string,
    enter: readonly string[] = [],
    rockpool: readonly string[] = ROCKPOOL,
  ): Promise<AgentProcess> {
    const passphrase = `${dir}.passphrase`;
    await writeFile(passphrase, 'a passphrase for tests\n');
    const env = {
      ROCKPOOL_AGENT_DATA: dir,
      ROCKPOOL_PASSPHRASE_FILE: passphrase,
      // Keeps the tests from writing to the keyring of the person who runs them.
      DBUS_SESSION_BUS_ADDRESS: 'unix:path=/nonexistent',
      // Nor do icons and notifications appear on their desktop.
      ROCKPOOL_AGENT_TRAY: 'off',
    };
    return new AgentProcess(dir, env, enter, rockpool);
  }

  start(...args: readonly string[]): void {
    const line = [...this.#enter, ...this.#rockpool, 'agent', '--json', ...args];
    const [program = process.execPath, ...rest] = line;
    const child = spawn(program, rest, {
      env: { ...process.env, ...this.env },
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    this.#child = child;
    let incompleteLine = '';
    child.stdout.on('data', (chunk) => {
      const lines = (incompleteLine + chunk).split('\n');
      incompleteLine = lines.pop() ?? '';
      this.#events.push(...lines.map((line) => JSON.parse(line)));
      for (const listener of [...this.#listeners]) listener();
    });
    child.stderr.on('data', (chunk) => {
      this.errors += chunk;
    });
  }

  get pid(): number {
    const pid = this.#child?.pid;
    if (pid === undefined) throw new Error('the agent is not started');
    return pid;
  }

  answer(value: object): void {
    this.#child?.stdin.write(`${JSON.stringify(value)}\n`);
  }

  /** Waits for the next event with this name that matches, and removes it. Other events stay for later calls. */
  event(name: string, matches: (event: Event) => boolean = () => true): Promise<Event> {
    return new Promise((resolve, reject) => {
      const findEvent = () => {
        const at = this.#events.findIndex((event) => event.event === name && matches(event));
        if (at < 0) return;
        clearTimeout(timer);
        this.#listeners.delete(findEvent);
        resolve(this.#events.splice(at, 1)[0] as Event);
      };
      const timer = setTimeout(() => {
        const seen = this.#events.map(({ event }) => event).join(', ');
        reject(new Error(`no event "${name}"; other events: ${seen}; ${this.errors}`));
      }, EVENT_MAX_MS);
      this.#listeners.add(findEvent);
      findEvent();
    });
  }

  run(args: readonly string[], options: RunOptions = {}): Promise<CommandResult> {
    const env = { ...this.env, ...options.env };
    return runCommand(args, { enter: this.#enter, rockpool: this.#rockpool, ...options, env });
  }

  /** Waits until the agent has ended by itself. The code is null after a signal. */
  async exitCode(): Promise<number | null> {
    const child = this.#child;
    if (child?.exitCode === null && child.signalCode === null) await once(child, 'exit');
    return child?.exitCode ?? null;
  }

  /** Resolves to the exit code, and removes all events. */
  async end(...signals: readonly ('SIGTERM' | 'SIGHUP' | 'SIGKILL')[]): Promise<number | null> {
    const child = this.#child;
    this.#child = undefined;
    if (child === undefined) return null;
    const gone = new Promise<number | null>((resolve) => {
      if (child.exitCode !== null || child.signalCode !== null) resolve(child.exitCode);
      child.once('close', (code) => resolve(code));
    });
    for (const signal of signals) child.kill(signal);
    const code = await gone;
    this.#events.length = 0;
    return code;
  }
}
