// Asks a process to stop in order. On Windows a signal is no request: it ends the process at once, and no handler runs.

import type { ChildProcess } from 'node:child_process';
import { PLATFORM } from './platform.ts';

const STOP = 'stop';

/** Runs the handlers of SIGTERM in a later turn of the event loop. */
export function askSelfToStop(): void {
  if (PLATFORM === 'win32') setImmediate(() => process.emit('SIGTERM', 'SIGTERM'));
  else process.kill(process.pid, 'SIGTERM');
}

/** The child must have an IPC channel, and use `onParentsStop`. */
export function askChildToStop(child: ChildProcess, signal: 'SIGINT' | 'SIGTERM'): void {
  if (PLATFORM === 'win32') child.send(STOP, (error) => error && child.kill(signal));
  else child.kill(signal);
}

/** Calls `stop` when the parent at the other end of the IPC channel asks for it, or ends. Returns a function that stops listening. */
export function onParentsStop(stop: () => void): () => void {
  const onMessage = (message: unknown) => message === STOP && stop();
  process.once('disconnect', stop).on('message', onMessage);
  return () => void process.off('disconnect', stop).off('message', onMessage);
}
