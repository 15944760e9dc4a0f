// Implements `rockpool notify`, which signs and forwards pushes for the nodes of any cluster, and stores nothing but
// its key.

import type { Bytes } from '@rockpool/protocol';
import { forwardRequestSchema, NOTIFY_PATH } from '@rockpool/protocol/push';
import type { FastifyInstance } from 'fastify';
import { type AppSettings, createApp, type LogSink } from '../http/create-app.ts';
import { sendError } from '../http/error-answer.ts';
import { addressKey, RateLimits } from '../limits/rate-limits.ts';
import { acceptOnlyCbor, readBody, sendCbor, WITH_BODY } from './cbor-routes.ts';
import { Forwarder, type PushOutcome } from './forwarder.ts';
import { deriveKeyPair } from './seals.ts';
import { ownSigner } from './signers.ts';

const STATUS: Readonly<Record<PushOutcome, number>> = {
  sent: 201,
  unlisted: 403,
  gone: 410,
  limited: 429,
  failed: 502,
};

export interface NotifyServiceOptions extends Omit<AppSettings, 'origins' | 'phoneOrigin'> {
  readonly secret: Bytes;
  readonly contact: string;
  readonly services: readonly string[];
}

export function createNotifyService(
  options: NotifyServiceOptions,
  logSink?: LogSink,
): FastifyInstance {
  const app = createApp({ ...options, origins: [], phoneOrigin: undefined }, logSink);
  const limits = new RateLimits();
  const signer = ownSigner(deriveKeyPair(options.secret, 'vapid'), options.contact);
  const forwarder = new Forwarder({ services: options.services, limits, log: app.log });
  acceptOnlyCbor(app);
  app.addHook('onRequest', async (request, reply) => {
    const waitMs = await limits.consume('notifyAddresses', addressKey(request.ip));
    if (waitMs !== undefined) await sendError(reply, 'LIMIT_RATE');
  });
  app.get('/livez', async () => ({ status: 'alive' }));
  app.get(NOTIFY_PATH, async (_request, reply) => sendCbor(reply, { vapid: await signer.key() }));
  app.post(NOTIFY_PATH, WITH_BODY, async (request, reply) => {
    const read = readBody(request, forwardRequestSchema);
    if (!read.ok) return sendError(reply, read.code);
    // Only one attempt is made, because the calling node's request would time out during retries. That node retries.
    const { outcome, retryAfterMs } = await forwarder.attempt(signer, read.value);
    if (retryAfterMs !== undefined) reply.header('retry-after', Math.ceil(retryAfterMs / 1000));
    return sendCbor(reply.code(STATUS[outcome]), { outcome });
  });
  return app;
}
