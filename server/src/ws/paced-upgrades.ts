// Queues upgrade requests before Fastify sees them. Hundreds arrive in one event-loop turn when many clients reconnect,
// and routing and checking a request takes several times as long as reading it.

import { Server } from 'node:http';
import { PacedQueue } from '../limits/paced-queue.ts';

/** Returns a server that never listens, and only re-emits the upgrades of the real server, a few per event-loop turn. */
export function pacedUpgrades(server: Server, queue = new PacedQueue()): Server {
  const paced = new Server();
  server.on('upgrade', (request, socket, head) => {
    // Node has removed its own error listener from the socket, and an error without a listener would end the process.
    const destroy = () => socket.destroy();
    socket.on('error', destroy);
    void queue.wait().then(() => {
      if (socket.destroyed) return;
      socket.off('error', destroy);
      paced.emit('upgrade', request, socket, head);
    });
  });
  return paced;
}
