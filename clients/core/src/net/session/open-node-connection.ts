// Opens an additional connection, for requests that need a socket of their own.

import type { ServerFrame } from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { NodeConnection } from './node-connection.ts';

interface Events {
  onPush?(frame: ServerFrame): void;
  /** Called only for the connection that is returned, not for failed attempts. */
  onEnd?(): void;
}

/**
 * Resolves with the connection after the node's hello, or with undefined if no hello came. The caller closes the
 * connection. Nodes are upgraded one by one, so if a node speaks another version, every other running node is tried
 * once.
 */
export async function openNodeConnection(
  { sockets, clock }: Pick<Platform, 'clock' | 'sockets'>,
  events: Events = {},
): Promise<NodeConnection | undefined> {
  const paths = ['/ws'];
  for (const path of paths) {
    let isReturned = false;
    const opened = Promise.withResolvers<void>();
    const connection: NodeConnection = new NodeConnection(sockets, clock, path, {
      onHello: () => opened.resolve(),
      onOtherVersion: (_, hello) => {
        const others = hello?.nodes.filter(({ up, name }) => up && name !== hello.name) ?? [];
        if (path === '/ws') paths.push(...others.map(({ name }) => `/n/${name}/ws`));
      },
      onPush: (frame) => events.onPush?.(frame),
      onEnd: () => {
        opened.resolve();
        if (isReturned) events.onEnd?.();
      },
    });
    await opened.promise;
    isReturned = !connection.ended;
    if (isReturned) return connection;
  }
  return undefined;
}
