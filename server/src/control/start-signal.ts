// Tells a starting node from a stopped one: a node listens on a socket of its data directory until it is ready for the first time.
// Unlike a file, a socket says nothing once its process has died.

import { rm } from 'node:fs/promises';
import { createConnection, createServer } from 'node:net';
import { join } from 'node:path';
import { CONTROL_SOCKET } from './control-messages.ts';

const START_SOCKET = 'start.sock';

/** Resolves to the function that ends the signal. If the directory cannot be used, the node's start says why. */
export async function signalStart(dataDir: string): Promise<() => void> {
  const path = join(dataDir, START_SOCKET);
  const server = createServer((socket) => socket.destroy()).unref();
  if (!(await isStarting(dataDir))) await rm(path, { force: true }).catch(() => {});
  await new Promise<void>((resolve) => server.on('error', () => resolve()).listen(path, resolve));
  return () => void server.close();
}

export function isStarting(dataDir: string): Promise<boolean> {
  return mayListen(join(dataDir, START_SOCKET));
}

/** Also true of a node that hangs, or that this user may not ask. */
export function takesCommands(dataDir: string): Promise<boolean> {
  return mayListen(join(dataDir, CONTROL_SOCKET));
}

/** False only if the system says that no node is there. */
export async function mayBeRunning(dataDir: string): Promise<boolean> {
  return (await isStarting(dataDir)) || takesCommands(dataDir);
}

function mayListen(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => {
      resolve(!['ENOENT', 'ENOTDIR', 'EINVAL', 'ECONNREFUSED'].includes(code));
    });
  });
}
