// Serves the health checks. Liveness does not depend on a quorum, but readiness does: a reverse proxy should prefer
// nodes that can serve everything.

import type { FastifyInstance } from 'fastify';

export interface HealthOptions {
  ready(): Promise<boolean>;
  draining(): boolean;
}

export async function healthRoutes(app: FastifyInstance, options: HealthOptions): Promise<void> {
  const { ready, draining } = options;
  app.get('/livez', async (_request, reply) => {
    await reply.header('cache-control', 'no-store').send({ status: 'alive' });
  });
  app.get('/readyz', async (_request, reply) => {
    const status = draining() ? 'draining' : (await ready()) ? 'ready' : 'waiting';
    reply.header('cache-control', 'no-store').code(status === 'ready' ? 200 : 503);
    await reply.send({ status });
  });
}
