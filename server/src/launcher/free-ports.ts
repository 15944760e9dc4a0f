// Finds free ports on the loopback interface that stay free until the caller listens on them. The kernel may hand out a
// port from its ephemeral range at any moment (Linux: 32,768 to 60,999; elsewhere from 49,152, RFC 6335 section 6), so
// this file picks ports below that range. Each process starts its search at a different port. The search begins above
// 10,080, which browsers and fetch refuse ("bad port" in the Fetch Standard).

import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

export const LOOPBACK = '127.0.0.1';
const PORT_FIRST = 10_081;
const PORTS = 22_687;
/** Processes with consecutive ids often run at the same time, so they start their searches this many ports apart. */
const PORTS_PER_PROCESS = 64;
const TRIES_MAX = 1_000;

let searchCount = 0;

/** Rejects if TRIES_MAX ports in a row are taken. */
export function freeTcpPort(): Promise<number> {
  return firstFree((port) => isTcpPortFree(port, LOOPBACK));
}

export async function freeTcpPorts(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  while (ports.length < count) ports.push(await freeTcpPort());
  return ports;
}

/** Rejects if TRIES_MAX ports in a row are taken. */
export function freeUdpPort(): Promise<number> {
  return firstFree(isUdpPortFree);
}

export function isTcpPortFree(port: number, host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host, exclusive: true }, () => server.close(() => resolve(true)));
  });
}

export function isUdpPortFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4');
    socket.once('error', () => {
      socket.close();
      resolve(false);
    });
    socket.bind({ port, address: LOOPBACK, exclusive: true }, () => {
      socket.close(() => resolve(true));
    });
  });
}

/**
 * Reserves a port against other processes, because a caller may need seconds until it listens, and the searches of two
 * processes can overlap. On Linux the process binds an abstract socket name (unix(7)) for the port until it exits.
 * Resolves to false if another process has bound that name.
 */
function reserve(port: number): Promise<boolean> {
  if (process.platform !== 'linux') return Promise.resolve(true);
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).unref();
    server.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code !== 'EADDRINUSE'));
    server.listen(`\0rockpool-port-${port}`, () => resolve(true));
  });
}

async function firstFree(isFree: (port: number) => Promise<boolean>): Promise<number> {
  for (let tries = 0; tries < TRIES_MAX; tries += 1) {
    const port = PORT_FIRST + ((process.pid * PORTS_PER_PROCESS + searchCount++) % PORTS);
    if ((await isFree(port)) && (await reserve(port))) return port;
  }
  throw new Error(`no free port found: ${TRIES_MAX} ports in a row are taken`);
}
