// [APP-32] Tells the approval page whether an origin is allowed. The route reveals nothing new, because an app's socket
// tells anybody the same.

import { APP_ORIGIN_PATH } from '@rockpool/protocol/app';
import type { FastifyInstance } from 'fastify';
import { allowsApp } from '../app-origins.ts';

export function addAppOriginRoute(app: FastifyInstance, origins: () => readonly string[]): void {
  app.get<{ Querystring: { origin?: unknown } }>(APP_ORIGIN_PATH, async ({ query }, reply) => {
    const isAllowed = typeof query.origin === 'string' && allowsApp(origins(), query.origin);
    return reply.header('cache-control', 'no-store').send({ isAllowed });
  });
}
