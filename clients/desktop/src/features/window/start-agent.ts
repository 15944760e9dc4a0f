// Starts an agent in the background, unless an agent is already running.

import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { open, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { COMMAND_PATH, type CommandContext } from '@rockpool/cli';
import { AGENT } from '../../agent/agent-requests.ts';
import { AgentConnection } from '../../agent/control-client.ts';
import { AGENT_ERRORS, AgentError, type AgentErrorCode } from '../../platform/agent-errors.ts';
import { failureOf } from '../../platform/failure.ts';
import { savedServer } from '../../platform/settings.ts';

/**
 * This file has the standard error of the last agent that was started here. Standard output is not kept, because it
 * contains messages.
 */
const LOG = 'agent.log';
const STARTS_MAX = 10;
const POLL_MS = 50;
/** The wait for a start is long, because the keyring may ask the person to unlock it. */
const POLLS_MAX = 2_400;
/** The wait for an exit is 20 seconds, because an agent ends itself if stopping takes 15 seconds. */
const END_POLLS_MAX = 400;
const KEYRING_PAUSES_MS = [2_000, 5_000, 10_000, 20_000, 30_000, 60_000, 60_000, 120_000];
/** This file exists while a start at login waits for the keyring. Deleting the file ends that wait. */
const KEYRING_WAIT_FILE = 'awaits-keyring';
const WAIT_POLL_MS = 500;

interface Context extends Pick<CommandContext, 'env'> {
  readonly terminal: Pick<CommandContext['terminal'], 'askSecret'>;
}

/** Resolves to true if an agent was started, and to false if an agent was already running. */
export async function ensureAgent(directory: string, context: Context, signal: AbortSignal) {
  if (await isRunning(directory)) return false;
  const { hasAccount } = await import('../../agent/directory-state.ts');
  if ((await savedServer(directory)) === undefined || !(await hasAccount(directory))) {
    throw new AgentError('WINDOW_NO_ACCOUNT');
  }
  let failure = await start(directory, context.env, signal);
  // AGENT_RUNNING means that another agent has locked the directory, and is about to listen or to end.
  for (let tries = 1; failure === 'AGENT_RUNNING' && tries < STARTS_MAX; tries++) {
    if (await isRunning(directory)) return false;
    failure = await start(directory, context.env, signal);
  }
  if (failure === 'AGENT_PASSPHRASE_NEEDED') {
    const passphrase = await context.terminal.askSecret?.('Passphrase of this device: ');
    if (passphrase !== undefined) failure = await start(directory, context.env, signal, passphrase);
  }
  if (failure !== undefined) throw new AgentError(failure);
  await endWaitAtLogin(directory);
  return true;
}

/** Works like `ensureAgent`, but retries, because at login the agent may start before the keyring does. */
export async function ensureAgentAtLogin(directory: string, context: Context, signal: AbortSignal) {
  const mark = join(directory, KEYRING_WAIT_FILE);
  try {
    for (let tries = 0; ; tries++) {
      try {
        return await ensureAgent(directory, context, signal);
      } catch (error) {
        const pauseMs = KEYRING_PAUSES_MS[tries];
        if (failureOf(error)?.code !== 'AGENT_KEYRING_UNAVAILABLE' || !pauseMs) throw error;
        if (tries === 0) await writeFile(mark, '');
        for (let waitedMs = 0; waitedMs < pauseMs; waitedMs += WAIT_POLL_MS) {
          await setTimeout(WAIT_POLL_MS, null, { signal }).catch(() => Promise.reject(error));
          if (!existsSync(mark)) return false;
        }
      }
    }
  } finally {
    await endWaitAtLogin(directory);
  }
}

/** Ends the wait for the keyring, which could otherwise start the app after the person has quit. */
export function endWaitAtLogin(directory: string): Promise<void> {
  // Errors are ignored, because the file usually does not exist, and the caller reports an unusable directory.
  return rm(join(directory, KEYRING_WAIT_FILE)).catch(() => {});
}

async function start(
  directory: string,
  env: Context['env'],
  signal: AbortSignal,
  passphrase?: string,
): Promise<AgentErrorCode | undefined> {
  const logPath = join(directory, LOG);
  const log = await open(logPath, 'w', 0o600);
  // The passphrase goes through standard input, because neither arguments nor variables are private enough.
  // `ROCKPOOL_SERVER` is cleared, because the data directory determines the server.
  const typed = passphrase !== undefined && { ROCKPOOL_PASSPHRASE_FILE: '-' };
  const agent = spawn(process.execPath, [COMMAND_PATH, 'agent', '--json', '--data', directory], {
    env: { ...env, ROCKPOOL_SERVER: '', ...typed },
    stdio: ['pipe', 'ignore', log.fd],
    detached: true,
    windowsHide: true,
  });
  agent.on('error', () => {}).unref();
  agent.stdin?.on('error', () => {}).end(passphrase);
  await log.close();
  for (let polls = 0; polls < POLLS_MAX && !signal.aborted; polls++) {
    if (await isRunning(directory)) {
      const refusal = await whyUnusable(directory);
      if (refusal === undefined) return undefined;
      // The agent is stopped, because an agent whose sign-in has expired would wait to be linked, with a code that
      // nobody sees.
      if (refusal === 'AGENT_NOT_LINKED') agent.kill();
      // Waits for the agent to end, because the person's next command needs the directory, and the log has the reason
      // only after the agent has ended.
      await endOf(agent, signal);
      if (refusal === 'AGENT_NOT_LINKED') return 'WINDOW_SIGNED_OUT';
      if (!hasEnded(agent)) break;
    }
    if (hasEnded(agent)) return lastCode(await readFile(logPath, 'utf8'));
    await setTimeout(POLL_MS);
  }
  agent.kill();
  return 'WINDOW_NO_AGENT';
}

async function whyUnusable(directory: string): Promise<string | undefined> {
  let agent: AgentConnection | undefined;
  try {
    agent = await AgentConnection.open(directory);
    await agent.request(AGENT.status, {});
    return undefined;
  } catch (error) {
    return failureOf(error)?.code ?? 'AGENT_FAILED';
  } finally {
    agent?.close();
  }
}

function hasEnded({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}

async function endOf(agent: ChildProcess, signal: AbortSignal): Promise<void> {
  for (let polls = 0; polls < END_POLLS_MAX && !hasEnded(agent) && !signal.aborted; polls++) {
    await setTimeout(POLL_MS);
  }
}

function lastCode(log: string): AgentErrorCode {
  const [, code = ''] = /\(([A-Z_]+)\)\s*$/.exec(log) ?? [];
  return Object.hasOwn(AGENT_ERRORS, code) ? (code as AgentErrorCode) : 'WINDOW_NO_AGENT';
}

export async function isRunning(directory: string): Promise<boolean> {
  // A failure to connect means that no agent is running.
  const agent = await AgentConnection.open(directory).catch(() => undefined);
  agent?.close();
  return agent !== undefined;
}
