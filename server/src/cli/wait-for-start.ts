// Lets a command wait for a node that is starting, so that a script can run the command right after starting the node.

import { setTimeout as pause } from 'node:timers/promises';
import type { CommandContext } from '@rockpool/cli';
import { isInitialised } from '@rockpool/cluster';
import { isStarting, takesCommands } from '../control/start-signal.ts';
import { nodeDirectories, runningNodeDirectory } from './data-directory.ts';

const START_MAX_MS = 300_000;
/** How long to wait for a node that appears stopped. A starting node appears stopped until its code has loaded. */
const LOADING_MAX_MS = 15_000;
const POLL_MS = 250;
const PROGRESS_EVERY_MS = 15_000;

/** The state of the node that a command waits for. `answering` is enough if the command works without a majority. */
type RequiredNodeState = 'ready' | 'answering';

/**
 * Works like runningNodeDirectory, but first waits for a starting node. If the wait times out, a directory is returned
 * anyway, and the command's request then reports what is wrong.
 */
export async function startedNodeDirectory(
  { env, terminal, stopped }: Pick<CommandContext, 'env' | 'terminal' | 'stopped'>,
  option: string | undefined,
  need: RequiredNodeState,
  about: readonly string[] = [],
): Promise<string> {
  const directories = nodeDirectories(env, option);
  const beganMs = performance.now();
  let progressAtMs = 0;
  for (;;) {
    const phases = await Promise.all(directories.map((each) => phaseOf(each, need)));
    if (phases.includes('started') || phases.every((phase) => phase === 'no node')) break;
    const waitedMs = performance.now() - beganMs;
    if (waitedMs > (phases.includes('starting') ? START_MAX_MS : LOADING_MAX_MS)) break;
    if (await Promise.race([stopped.then(() => true), pause(POLL_MS, false)])) break;
    if (waitedMs < progressAtMs) continue;
    terminal.error(
      progressAtMs === 0
        ? 'Waiting for the node to start …'
        : 'The node is still starting. Its log and rockpool status say what it waits for.',
    );
    progressAtMs = waitedMs + PROGRESS_EVERY_MS;
  }
  return runningNodeDirectory(env, option, about);
}

async function phaseOf(dataDir: string, need: RequiredNodeState) {
  if (!(await isInitialised(dataDir))) return (await isStarting(dataDir)) ? 'starting' : 'no node';
  const answers = await takesCommands(dataDir);
  if (answers && need === 'answering') return 'started';
  if (await isStarting(dataDir)) return 'starting';
  return answers ? 'started' : 'stopped';
}
