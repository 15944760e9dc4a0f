// Creates the Fastify app of a node, with security headers, errors with codes, and logs without secrets.

import { Writable } from 'node:stream';
import { securityHeaders } from '@rockpool/cli';
import type { FastifyInstance, FastifyRequest, FastifyServerOptions } from 'fastify';
import Fastify, { LogController } from 'fastify';
import { type Config, pageOrigins } from '../config.ts';
import { pinoFormat } from '../observability/log-format.ts';
import { sendError } from './error-answer.ts';
import { USUAL_BODY_BYTES_MAX } from './short-body.ts';

const REQUEST_TIMEOUT_MS = 10_000;

export type LogSink = (line: string) => void;

export type AppSettings = Pick<
  Config,
  'logLevel' | 'logFormat' | 'trustedProxies' | 'origins' | 'phoneOrigin'
>;

export function createApp(
  config: AppSettings,
  logSink?: LogSink,
  more: Pick<FastifyServerOptions, 'requestTimeout' | 'connectionTimeout'> = {},
): FastifyInstance {
  const app = Fastify({
    logger: {
      level: config.logLevel,
      ...pinoFormat(config.logFormat),
      serializers: { req: loggedRequest },
      stream: logSink === undefined ? process.stdout : sinkStream(logSink),
    },
    logController: new LogController({ disableRequestLogging: true }),
    trustProxy: [...config.trustedProxies],
    bodyLimit: USUAL_BODY_BYTES_MAX,
    requestTimeout: REQUEST_TIMEOUT_MS,
    // The timeout is disabled, because by default Fastify aborts the start if a plugin or hook takes 10 s, which
    // happens on a busy disk.
    pluginTimeout: 0,
    forceCloseConnections: true,
    ...more,
  });
  const headers = securityHeaders(...pageOrigins(config));
  app.addHook('onRequest', async (_request, reply) => {
    reply.headers(headers);
  });
  app.setErrorHandler(async (error: Error & { statusCode?: number }, request, reply) => {
    if (error.statusCode !== undefined && error.statusCode < 500) {
      await sendError(
        reply,
        error.statusCode === 413 ? 'PROTOCOL_TOO_LARGE' : 'PROTOCOL_MALFORMED',
      );
      return;
    }
    request.log.error({ err: error }, 'an HTTP request failed');
    await sendError(reply, 'INTERNAL');
  });
  return app;
}

/** The log contains neither headers nor the query of a URL, because they may contain secrets. */
function loggedRequest(request: FastifyRequest): { [key: string]: unknown } {
  return { method: request.method, path: request.url.split('?', 1)[0] };
}

function sinkStream(sink: LogSink): Writable {
  return new Writable({
    write(chunk, _encoding, done) {
      sink(String(chunk));
      done();
    },
  });
}
