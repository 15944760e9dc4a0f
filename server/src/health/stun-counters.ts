// Passes the counters of `rockpool stun` to a node, which serves them among its metrics. The counters go through the
// Unix socket HEALTH_STUN_SOCKET, because the STUN server runs on the machine's own network, where a port would be
// public.

import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { createConnection, createServer } from 'node:net';
import { json } from 'node:stream/consumers';
import type { Environment } from '@rockpool/cli';
import type { StunMetrics, StunServer } from '@rockpool/stun';

const ANSWER_TIMEOUT_MS = 2_000;

/** Resolves to a function that closes the socket. The STUN server keeps running even if the socket cannot be opened. */
export async function serveStunCounters(
  env: Environment,
  stun: StunServer,
  log: { warn(fields: object, message: string): void },
): Promise<() => void> {
  const path = env['HEALTH_STUN_SOCKET'];
  if (!path) return () => {};
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy()).end(JSON.stringify(stun.metrics()));
  });
  try {
    await rm(path, { force: true });
    await once(server.listen(path), 'listening');
  } catch (error) {
    log.warn({ reason: String(error) }, 'the counters cannot be offered at HEALTH_STUN_SOCKET');
  }
  return () => void server.close();
}

/** Resolves to undefined if no STUN server answers. ServiceWatch reports that failure. */
export async function askStunCounters(env: Environment = {}): Promise<StunMetrics | undefined> {
  const path = env['HEALTH_STUN_SOCKET'];
  if (!path) return undefined;
  const socket = createConnection({ path, signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS) });
  return (await json(socket).catch(() => undefined)) as StunMetrics | undefined;
}
