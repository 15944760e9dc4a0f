// Authenticates this device on a socket. If the servers were restored from an older state and do not know the device,
// the device first sends them the chain entries that they lost.

import {
  type Bytes,
  encodeCbor,
  type Ref,
  type ServerHello,
  SOCKET_PROOF_LIFE_MAX_MS,
  signInput,
} from '@rockpool/protocol';
import { AUTH_TIMEOUT_MS } from '../limits.ts';
import type { NodeConnection, RequestOutcome } from './node-connection.ts';
import type { Ask } from './node-request.ts';
import { isLostByServers } from './refusals.ts';

/** The identity with which sockets are authenticated. */
export interface SessionDevice {
  readonly realm: Bytes;
  readonly user: Ref;
  readonly device: Bytes;
  sign(message: Bytes): Promise<Bytes>;
}

interface AuthenticationOptions {
  readonly origin: string;
  /** Returns the servers' current time. The time in the node's hello is stale if the user took long to sign in. */
  readonly nowMs: () => number;
  /**
   * Sends the servers the chain entries that they lost. The function is undefined if the caller only wants to find out
   * whether the servers know the device.
   */
  readonly restoreChainEntries: ((ask: Ask) => Promise<void>) | undefined;
}

export async function authenticateDevice(
  connection: NodeConnection,
  hello: ServerHello,
  { user, device, sign }: SessionDevice,
  { origin, nowMs, restoreChainEntries }: AuthenticationOptions,
): Promise<RequestOutcome> {
  const { realm, node, nonce } = hello;
  const prove = async () => {
    const expiry = nowMs() + SOCKET_PROOF_LIFE_MAX_MS / 2;
    const proof = { realm, node, origin, nonce, device, expiry };
    const sig = await sign(signInput('ws', encodeCbor(proof)));
    return connection.request({ type: 'auth', user, device, expiry, sig }, AUTH_TIMEOUT_MS);
  };
  const answer = await prove();
  if (restoreChainEntries === undefined || answer === 'closed' || !isLostByServers(answer, hello))
    return answer;
  await restoreChainEntries(askOver(connection));
  return prove();
}

/** Returns a function that sends requests over this socket only. The socket need not be authenticated. */
export function askOver(connection: NodeConnection): Ask {
  return async (asked) => {
    const response = await connection.request(asked);
    return response === 'closed' ? 'offline' : response;
  };
}
