// Runs a command that uses the running agent: connects to it, handles --timeout and interruption, and returns the exit
// code.

import { type CommandContext, readSeconds } from '@rockpool/cli';
import { AGENT } from '../agent/agent-requests.ts';
import { noPool } from '../agent/choose.ts';
import { AgentConnection } from '../agent/control-client.ts';
import type { PoolSummary, Recipient } from '../agent/pool-facts.ts';
import { AgentError } from '../platform/agent-errors.ts';
import { type Failure, failureOf } from '../platform/failure.ts';
import { jsonLine, plainLine } from '../platform/plain-text.ts';
import { accountDirectory, savedServer } from '../platform/settings.ts';

export const EXIT = { done: 0, failed: 1, noAgent: 3, timeOver: 4, interrupted: 130 } as const;
const NO_AGENT = ['AGENT_NOT_RUNNING', 'AGENT_NOT_LINKED', 'AGENT_STOPPED'];

/** Every command that uses the agent has these options. */
export const AGENT_OPTIONS = {
  timeout: { value: 'SECONDS', help: 'give up after this time (exit code 4)' },
  json: { help: 'print one JSON object per line' },
  server: { value: 'URL', help: 'your account on this server, if this machine has several' },
  data: { value: 'DIR', help: 'the data directory of the agent (default: ROCKPOOL_AGENT_DATA)' },
} as const;

export const EXIT_CODES =
  'Exit codes: 0 done, 1 failed, 2 used wrongly, 3 no agent running or not linked, 4 time over,\n130 interrupted.';

export interface AgentOptions {
  readonly server?: string | undefined;
  readonly data?: string | undefined;
  readonly json?: boolean | undefined;
  readonly timeout?: string | undefined;
}

export interface AgentTask {
  readonly agent: AgentConnection;
  /** The URL at which people open this account's server. */
  readonly server: string | undefined;
  /** This signal aborts when --timeout expires or the person interrupts the command. */
  readonly signal: AbortSignal;
  /** Closes the current connection to the agent and opens a new one. */
  reconnect(): Promise<AgentConnection>;
}

/** Resolves to the exit code. `unfinished` returns the message to print if the command is interrupted. */
export function withAgent(
  context: CommandContext,
  options: AgentOptions,
  run: (task: AgentTask) => Promise<void>,
  unfinished?: () => string,
): Promise<number> {
  const connectAndRun = async (signal: AbortSignal) => {
    const directory = await accountDirectory(options, context.env);
    let agent = await AgentConnection.open(directory);
    const reconnect = async () => {
      agent.close();
      signal.throwIfAborted();
      agent = await AgentConnection.open(directory);
      if (signal.aborted) agent.close();
      return agent;
    };
    try {
      signal.addEventListener('abort', () => agent.close());
      if (signal.aborted) agent.close();
      await run({ agent, server: await savedServer(directory), signal, reconnect });
    } finally {
      agent.close();
    }
  };
  return withExitCode(context, options, connectAndRun, unfinished);
}

/** Handles --timeout, interruption and the exit code as `withAgent` does, but does not connect to an agent. */
export async function withExitCode(
  { terminal, stopped }: CommandContext,
  options: AgentOptions,
  run: (signal: AbortSignal) => Promise<void>,
  unfinished: () => string = () => '',
): Promise<number> {
  const seconds = options.timeout === undefined ? undefined : readSeconds(options.timeout);
  const controller = new AbortController();
  let abortReason: 'interrupted' | 'timeOver' | undefined;
  const abort = (reason: 'interrupted' | 'timeOver') => {
    abortReason ??= reason;
    controller.abort(new AgentError('TIME_OVER'));
  };
  void stopped.then(() => abort('interrupted'));
  const timer = seconds && setTimeout(() => abort('timeOver'), seconds * 1000);
  try {
    await run(controller.signal);
    return EXIT.done;
  } catch (error) {
    if (abortReason === 'interrupted') {
      const message = unfinished();
      if (message !== '') terminal.error(plainLine(message));
      return EXIT.interrupted;
    }
    const timeOver = abortReason === 'timeOver';
    const failure = failureOf(timeOver ? new AgentError('TIME_OVER', unfinished()) : error);
    if (failure === undefined) throw error;
    const remedy = withServerOption(failure.remedy, options);
    showFailure(terminal, { ...failure, remedy }, options.json === true);
    if (timeOver) return EXIT.timeOver;
    return NO_AGENT.includes(failure.code) ? EXIT.noAgent : EXIT.failed;
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Adds the person's --server option to each `rockpool agent` command in a remedy. Without the option, that command
 * would start the agent of another account.
 */
function withServerOption(remedy: string, { server }: AgentOptions): string {
  if (server === undefined) return remedy;
  return remedy.replaceAll('`rockpool agent', () => `\`rockpool agent --server ${server}`);
}

export function showFailure(
  terminal: CommandContext['terminal'],
  { code, message, remedy }: Failure,
  json: boolean,
): void {
  terminal.error(plainLine(`${message} ${remedy} (${code})`));
  if (json) terminal.out(jsonLine({ event: 'failed', code, message, remedy }));
}

export const TO_OPTION = {
  value: 'POOL',
  help: 'the name of a pool, or the beginning of its name or id (see rockpool pools); me for all your devices; if no pool matches, the name or kind of one of them, such as phone',
} as const;

/** Finds the pool or own device that `choice` names. Throws POOL_UNKNOWN, POOL_AMBIGUOUS or CHOICE_AMBIGUOUS. */
export async function recipientOf(agent: AgentConnection, choice: string): Promise<Recipient> {
  return await agent.request(AGENT.pool, { choice });
}

/** Returns the pool that an option such as --from names, or an empty object if the option was not given. */
export async function sourceOf(
  agent: AgentConnection,
  choice: string | undefined,
): Promise<{ readonly pool?: string }> {
  if (choice === undefined) return {};
  const { id, device } = await recipientOf(agent, choice);
  if (device === undefined) return { pool: id };
  throw noPool(choice);
}

/** Finds a pool that is shared with other people. Throws POOL_UNKNOWN if `choice` names "My devices". */
export async function poolOf(agent: AgentConnection, choice: string): Promise<PoolSummary> {
  const pool = await recipientOf(agent, choice);
  if (pool.isOwn) throw new AgentError('POOL_UNKNOWN', `"${choice}" means your own devices.`);
  return pool;
}
