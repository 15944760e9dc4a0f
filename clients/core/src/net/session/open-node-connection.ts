// Opens an additional connection, for requests that need a socket of their own.

import type { Platform } from '../../base/ports.ts';
import { NodeConnection } from './node-connection.ts';

/** Resolves after the node's hello, or with undefined if none came. The caller closes the connection. */
export function openNodeConnection({
  sockets,
  clock,
}: Pick<Platform, 'clock' | 'sockets'>): Promise<NodeConnection | undefined> {
  return new Promise((resolve) => {
    const connection: NodeConnection = new NodeConnection(sockets, clock, '/ws', {
      onHello: () => resolve(connection),
      onPush: () => {},
      onEnd: () => resolve(undefined),
    });
  });
}
