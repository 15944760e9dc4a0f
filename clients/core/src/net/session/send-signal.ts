// Sends a WebRTC signal to another device through a node.

import type { Ref } from '@rockpool/protocol';
import type { NodeRequest } from './node-request.ts';
import type { Session } from './session.ts';

const TRIES_MAX = 3;

/**
 * Resolves at once, because nodes do not confirm signals. A signal is sent again only if a rate limit refused it; other
 * lost signals are replaced by the next connection attempt.
 */
export async function sendSignal(
  session: Session,
  pool: Ref,
  to: Uint8Array,
  body: Uint8Array,
): Promise<void> {
  void sendWithRetries(session, { type: 'signal', pool, to, body });
}

async function sendWithRetries(session: Session, signal: NodeRequest): Promise<void> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const refused = await session.sendOnce(signal);
    if (refused === 'offline' || refused?.code !== 'LIMIT_RATE') return;
    await session.backOff(tries + 1);
  }
}
