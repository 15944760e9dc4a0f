// Runs one node, or the mailbox, as a child process, and restarts it five seconds after it ends.

import { type ChildProcess, spawn } from 'node:child_process';
import { COMMAND_PATH, type Environment } from '@rockpool/cli';
import { askChildToStop } from '@rockpool/system/stopping';
import { BoundedLog } from '../bounded-log.ts';
import { VARIABLE_PREFIX } from '../config-variables.ts';

const INHERITED_SETTINGS = [
  'ROCKPOOL_ALERT_WEBHOOK',
  'ROCKPOOL_BACKUP_DIR',
  'ROCKPOOL_BACKUP_KEY',
  'ROCKPOOL_DISK_BALLAST',
  'ROCKPOOL_DISK_FREE_MIN',
  'ROCKPOOL_INSTALLERS',
  'ROCKPOOL_LOG_FORMAT',
  'ROCKPOOL_LOG_LEVEL',
  'ROCKPOOL_NOTIFY_SERVICE',
  'ROCKPOOL_PAPER_OFFER',
  'ROCKPOOL_PUSH_CONTACT',
  'ROCKPOOL_PUSH_SERVICES',
];
const RESTART_AFTER_MS = 5000;
/** A node that has not stopped within this time is killed, which loses no acknowledged data. */
const STOP_TIMEOUT_MS = 10_000;

/** This much of the last error output is kept, to show why a node ended. */
const LAST_OUTPUT_CHARACTERS_MAX = 300;

export interface NodeProcessOptions {
  readonly name: string;
  /** The arguments for `rockpool`. The default runs a node. */
  readonly args?: readonly string[];
  /** The node's ROCKPOOL_ settings. Of the launcher's own settings, the node inherits only INHERITED_SETTINGS. */
  readonly settings: Environment;
  /** Without a log path, the process writes to the launcher's own output. */
  readonly logPath?: string;
  /** Is called when the process has started or ended. */
  changed(): void;
}

export class NodeProcess {
  readonly name: string;
  readonly #options: NodeProcessOptions;
  readonly #log: BoundedLog | undefined;
  #child: ChildProcess | undefined;
  #restart: NodeJS.Timeout | undefined;
  #stopping = false;
  lastEndReason: string | undefined;

  constructor(options: NodeProcessOptions) {
    this.name = options.name;
    this.#options = options;
    this.#log = options.logPath === undefined ? undefined : new BoundedLog(options.logPath);
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  start(): void {
    const log = this.#log;
    const printed = log === undefined ? 'inherit' : 'pipe';
    const child = spawn(process.execPath, [COMMAND_PATH, ...(this.#options.args ?? ['node'])], {
      env: { ...inheritedEnvironment(), ...this.#options.settings },
      // The IPC channel closes when the launcher ends, which stops the node.
      stdio: ['ignore', printed, printed, 'ipc'],
    });
    this.#child = child;
    if (log) for (const stream of [child.stdout, child.stderr]) stream?.pipe(log, { end: false });
    let output = '';
    child.stderr?.on('data', (chunk: Buffer) => {
      output = (output + chunk.toString()).slice(-LAST_OUTPUT_CHARACTERS_MAX);
    });
    child.once('error', (error) => this.#ended(child, error.message));
    child.once('close', (code, signal) => {
      const lastLine = output.trim().split('\n').at(-1);
      this.#ended(child, signal ?? (lastLine || `exit code ${code}`));
    });
    this.#options.changed();
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    clearTimeout(this.#restart);
    const child = this.#child;
    if (child !== undefined) {
      // The code waits for `close`, because `exit` may have fired already while the pipes are still open.
      const gone = new Promise<void>((resolve) => child.once('close', () => resolve()));
      askChildToStop(child, 'SIGTERM');
      const timer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
      await gone;
      clearTimeout(timer);
    }
    const log = this.#log;
    if (log) await new Promise<void>((resolve) => log.end(() => resolve()));
  }

  #ended(child: ChildProcess, why: string): void {
    if (this.#child !== child) return;
    this.#child = undefined;
    this.lastEndReason = why;
    if (!this.#stopping) {
      this.#restart = setTimeout(() => this.start(), RESTART_AFTER_MS);
    }
    this.#options.changed();
  }
}

function inheritedEnvironment(): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(([name]) => {
    return !name.startsWith(VARIABLE_PREFIX) || INHERITED_SETTINGS.includes(name);
  });
  return Object.fromEntries(inherited);
}
