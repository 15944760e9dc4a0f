// Lets upgrade requests wait before Fastify sees them. Hundreds arrive in one turn when a crowd returns, and routing and checking a
// request takes several times as long as reading it.

import { Server } from 'node:http';
import { PacedQueue } from '../limits/paced-queue.ts';

/** Returns a server that never listens, and only emits the upgrades of the real one, a few in each turn of the event loop. */
export function pacedUpgrades(server: Server, queue = new PacedQueue()): Server {
  const paced = new Server();
  server.on('upgrade', (request, socket, head) => {
    // Node has removed its own listener, and an error without one would end the process.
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
