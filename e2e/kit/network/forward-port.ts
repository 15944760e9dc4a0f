import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Server, type Socket } from 'node:net';
import { join } from 'node:path';

const PROXY = join(import.meta.dirname, 'namespace-proxy-main.ts');

/** Makes a port on this machine's loopback address reachable under the same address in a network namespace. */
export async function forwardPort(
  [command = '', ...args]: readonly string[],
  port: number,
  carry = (inside: Socket) => pipeTo(inside, port),
) {
  const proxy = spawn(command, [...args, process.execPath, PROXY, `${port}`], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  const [, server] = (await once(proxy, 'message')) as [string, Server];
  return server.on('connection', carry);
}

function pipeTo(inside: Socket, port: number): void {
  const outside = connect(port, 'localhost');
  inside.on('error', () => outside.destroy());
  outside.on('error', () => inside.destroy());
  inside.pipe(outside).pipe(inside);
}
