// What nodes do with the signals between visitors and devices. A visitor's address is the nonce of its socket.

import { type ClientFrame, equalBytes, equalRefs } from '@rockpool/protocol';
import { ANONYMOUS_SESSION_POOL } from '@rockpool/protocol/file-link';
import type { ClusterSocket } from './fake-cluster.ts';

export function passAnonymousSession(
  sockets: Iterable<ClusterSocket>,
  sender: ClusterSocket,
  frame: Extract<ClientFrame, { type: 'visit' | 'visitAnswer' }>,
): { readonly type: 'ok' } {
  const isReceiver = ({ user, nonce }: ClusterSocket) =>
    frame.type === 'visit' ? user && equalRefs(user, frame.user) : equalBytes(nonce, frame.to);
  const signal = {
    pool: ANONYMOUS_SESSION_POOL,
    user: ANONYMOUS_SESSION_POOL,
    from: sender.nonce,
    body: frame.body,
  };
  for (const socket of sockets) if (isReceiver(socket)) socket.push({ type: 'signal', ...signal });
  return { type: 'ok' };
}
