// Distinguishes a starting node from a stopped node: a node listens on a socket in its data directory until it is ready
// for the first time. Unlike a file, a socket stops answering once its process has died.

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connectLocally, listenLocally } from '@rockpool/system/local-socket';
import { CONTROL_SOCKET } from './control-messages.ts';

const START_SOCKET = 'start.sock';
const ANSWER_MS_MAX = 5_000;

/**
 * Resolves to a function that closes the socket. The node sends the text of `waitsFor` to whoever connects. Errors are
 * ignored, because the node's start reports why a directory cannot be used.
 */
export async function signalStart(dataDir: string, waitsFor = () => ''): Promise<() => void> {
  const path = join(dataDir, START_SOCKET);
  if (!(await isStarting(dataDir))) await rm(path, { force: true }).catch(() => {});
  const server = await listenLocally(path, (socket) => {
    socket.on('error', () => socket.destroy());
    socket.end(waitsFor(), () => socket.destroy());
  }).catch(() => undefined);
  server?.unref();
  return () => void server?.close();
}

/** Returns the text in which a node without data says what it is waiting for, or an empty string if there is no such node. */
export async function askWhatNodeAwaits(dataDir: string): Promise<string> {
  const socket = await connectLocally(join(dataDir, START_SOCKET)).catch(() => undefined);
  socket?.setTimeout(ANSWER_MS_MAX, () => socket.destroy());
  return socket === undefined ? '' : text(socket).catch(() => '');
}

export function isStarting(dataDir: string): Promise<boolean> {
  return mayBeListening(join(dataDir, START_SOCKET));
}

/** Also returns true for a node that hangs, or whose socket this user may not open. */
export function takesCommands(dataDir: string): Promise<boolean> {
  return mayBeListening(join(dataDir, CONTROL_SOCKET));
}

/** Returns false only if the operating system says that no node is listening. */
export async function mayBeRunning(dataDir: string): Promise<boolean> {
  return (await isStarting(dataDir)) || takesCommands(dataDir);
}

async function mayBeListening(path: string): Promise<boolean> {
  try {
    (await connectLocally(path)).destroy();
    return true;
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    return !['ENOENT', 'ENOTDIR', 'EINVAL', 'ECONNREFUSED'].includes(code);
  }
}
