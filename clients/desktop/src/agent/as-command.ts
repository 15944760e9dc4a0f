// Lets the agent run a command's own code on behalf of a window.

import type { OnProgress } from '@rockpool/client-core/window';
import { AgentError } from '../platform/agent-errors.ts';
import { AgentConnection } from './control-client.ts';
import type { RequestContext } from './request.ts';

/** Progress is reported at most this often, because each report makes the page render. */
const PROGRESS_MS = 250;

export interface WindowTask {
  /** This signal aborts when the window has disconnected or has cancelled the work. */
  readonly signal: AbortSignal;
  onProgress(bytes: number, size: number): void;
}

export function windowTask(
  { clock, gone }: Pick<RequestContext, 'clock' | 'gone'>,
  tell: OnProgress,
): WindowTask {
  const cancelled = new AbortController();
  let toldMs = Number.NEGATIVE_INFINITY;
  return {
    signal: AbortSignal.any([gone, cancelled.signal]),
    onProgress(bytes, size) {
      if (clock.nowMs() - toldMs < PROGRESS_MS) return;
      toldMs = clock.nowMs();
      Promise.resolve(tell(bytes, size)).catch(() => cancelled.abort(cancellation()));
    },
  };
}

export const cancellation = () => new AgentError('WINDOW_CANCELLED');

/** `use` gets a connection to this agent's own control socket. */
export async function asCommand<T>(
  context: RequestContext,
  tell: OnProgress,
  use: (task: WindowTask & { readonly agent: AgentConnection }) => Promise<T>,
): Promise<T> {
  const task = windowTask(context, tell);
  const agent = await AgentConnection.open(context.dataDirectory);
  const close = () => agent.close();
  task.signal.addEventListener('abort', close);
  try {
    return await use({ ...task, agent });
  } catch (error) {
    task.signal.throwIfAborted();
    throw error;
  } finally {
    task.signal.removeEventListener('abort', close);
    close();
  }
}
