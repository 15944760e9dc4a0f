// A socket that has a path in a data directory, and that only the user of that directory can use. On Linux and macOS it is a Unix
// socket. Node has none on Windows, so there the path is that of a file which leads to a named pipe.

import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import { createConnection, createServer, type Socket } from 'node:net';
import { admit, connectToPipe, newPipe, publishPipe } from './named-pipe.ts';
import { PLATFORM } from './platform.ts';

const USES_PIPES = PLATFORM === 'win32';
/** Some systems allow 104 bytes for the path of a socket, including the null byte at its end. */
const PATH_BYTES_MAX = 103;
/** Any user can connect to a pipe. Beyond this number, the connection that has proved nothing for the longest time is closed. */
const UNPROVED_MAX = 128;

export interface LocalServer {
  /** Also closes all connections, and removes the file. */
  close(): Promise<void>;
  /** The server no longer keeps the process running. */
  unref(): void;
}

export function isTooLongForSocket(path: string): boolean {
  return !USES_PIPES && Buffer.byteLength(path) > PATH_BYTES_MAX;
}

/** Rejects if there is a file at the path. A connection that fails is destroyed. */
export async function listenLocally(
  path: string,
  accept: (socket: Socket) => void,
): Promise<LocalServer> {
  const pipe = USES_PIPES ? newPipe() : undefined;
  const [open, unproved] = [new Set<Socket>(), new Set<Socket>()];
  const server = createServer((socket) => {
    open.add(socket);
    socket.on('error', () => socket.destroy()).on('close', () => open.delete(socket));
    if (pipe === undefined) return accept(socket);
    unproved.add(socket);
    for (const oldest of [...unproved].slice(0, -UNPROVED_MAX)) oldest.destroy();
    void admit(socket, pipe).then((isOwner) => {
      unproved.delete(socket);
      if (isOwner && !socket.destroyed) accept(socket);
      else socket.destroy();
    });
  });
  const close = () =>
    new Promise<void>((resolve) => {
      for (const socket of open) socket.destroy();
      server.close(() => resolve());
    });
  await once(server.listen(pipe?.address ?? path), 'listening');
  // A connection that cannot be accepted, as without free descriptors, fails at its other end. The server goes on.
  server.on('error', () => {});
  try {
    await (pipe === undefined ? chmod(path, 0o600) : publishPipe(path, pipe));
  } catch (error) {
    await close();
    throw error;
  }
  return {
    unref: () => void server.unref(),
    close() {
      if (pipe !== undefined && server.listening) removeQuietly(path);
      return close();
    },
  };
}

/** Rejects with the system's error: ENOENT or ECONNREFUSED if no server is there. The caller must listen for later errors. */
export async function connectLocally(path: string): Promise<Socket> {
  if (USES_PIPES) return connectToPipe(path);
  const socket = createConnection(path);
  await once(socket, 'connect');
  return socket;
}

function removeQuietly(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // The file stays, as after a crash. It leads nowhere, and the next server replaces it.
  }
}
