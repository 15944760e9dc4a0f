// [APP-32] Tells the page on which a member approves an app whether the app's origin is allowed. This is no secret:
// anybody can learn the same by opening an app's WebSocket.

import { APP_ORIGIN_PATH } from '@rockpool/protocol/app';
import type { FastifyInstance } from 'fastify';
import { allowsApp } from '../app-origins.ts';

export function addAppOriginRoute(app: FastifyInstance, origins: () => readonly string[]): void {
  app.get<{ Querystring: { origin?: unknown } }>(APP_ORIGIN_PATH, async ({ query }, reply) => {
    const isAllowed = typeof query.origin === 'string' && allowsApp(origins(), query.origin);
    return reply.header('cache-control', 'no-store').send({ isAllowed });
  });
}
