// Starts an agent in the background, unless one runs.

import { spawn } from 'node:child_process';
import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { COMMAND_PATH, type CommandContext } from '@rockpool/cli';
import { AGENT_ERRORS, AgentError, type AgentErrorCode } from '../agent-errors.ts';
import { AgentConnection } from '../control/control-client.ts';
import { failureOf } from '../failure.ts';
import { savedServer } from '../settings.ts';

/** Has the errors of the last agent that was started here. Its other output has messages, and is not kept. */
const LOG = 'agent.log';
const STARTS_MAX = 10;
const POLL_MS = 50;
/** The keyring may ask the person to unlock it. */
const POLLS_MAX = 2_400;

type Context = Pick<CommandContext, 'env' | 'terminal'>;

/** Resolves to true if it has started one. */
export async function ensureAgent(directory: string, context: Context, signal: AbortSignal) {
  if (await isRunning(directory)) return false;
  const { isLinked } = await import('../agent/is-linked.ts');
  if ((await savedServer(directory)) === undefined || !(await isLinked(directory))) {
    throw new AgentError('WINDOW_NO_ACCOUNT');
  }
  let failure = await start(directory, context.env, signal);
  // Another agent has the directory, and is about to listen or to end.
  for (let tries = 1; failure === 'AGENT_RUNNING' && tries < STARTS_MAX; tries++) {
    if (await isRunning(directory)) return false;
    failure = await start(directory, context.env, signal);
  }
  if (failure === 'AGENT_PASSPHRASE_NEEDED') {
    const passphrase = await context.terminal.askSecret?.('Passphrase of this device: ');
    if (passphrase !== undefined) failure = await start(directory, context.env, signal, passphrase);
  }
  if (failure !== undefined) throw new AgentError(failure);
  return true;
}

async function start(
  directory: string,
  env: Context['env'],
  signal: AbortSignal,
  passphrase?: string,
): Promise<AgentErrorCode | undefined> {
  const logPath = join(directory, LOG);
  const log = await open(logPath, 'w', 0o600);
  // The directory says which server it is. Neither arguments nor variables are private enough for a passphrase.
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
    if (await isRunning(directory)) return whyUnusable(directory, () => agent.kill());
    if (agent.exitCode !== null || agent.signalCode !== null) {
      return lastCode(await readFile(logPath, 'utf8'));
    }
    await setTimeout(POLL_MS);
  }
  agent.kill();
  return 'WINDOW_NO_AGENT';
}

/** An agent whose sign-in has ended would wait to be linked, with a code that nobody sees. */
async function whyUnusable(directory: string, stop: () => void) {
  const agent = await AgentConnection.open(directory);
  try {
    await agent.request({ op: 'account' });
    return undefined;
  } catch (error) {
    stop();
    const isSignedOut = failureOf(error)?.code === 'AGENT_NOT_LINKED';
    return isSignedOut ? 'WINDOW_SIGNED_OUT' : 'WINDOW_NO_AGENT';
  } finally {
    agent.close();
  }
}

function lastCode(log: string): AgentErrorCode {
  const [, code = ''] = /\(([A-Z_]+)\)\s*$/.exec(log) ?? [];
  return Object.hasOwn(AGENT_ERRORS, code) ? (code as AgentErrorCode) : 'WINDOW_NO_AGENT';
}

export async function isRunning(directory: string): Promise<boolean> {
  const agent = await AgentConnection.open(directory).catch(() => undefined);
  agent?.close();
  return agent !== undefined;
}
