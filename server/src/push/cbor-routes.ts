// Reads and sends the CBOR bodies of /notify. Accepting only CBOR prevents cross-site requests, because a page of
// another origin cannot send that content type without a CORS preflight.

import { decodeCbor, encodeCbor, type Result, type Schema } from '@rockpool/protocol';
import { NOTIFY_REQUEST_BYTES_MAX } from '@rockpool/protocol/push';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { CBOR_TYPE } from './signers.ts';

export const WITH_BODY = { bodyLimit: NOTIFY_REQUEST_BYTES_MAX };

export function acceptOnlyCbor(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser(CBOR_TYPE, { parseAs: 'buffer' }, (_request, body, done) =>
    done(null, body),
  );
}

export function readBody<T>({ body }: FastifyRequest, schema: Schema<T>): Result<T> {
  const bytes = new Uint8Array(body instanceof Buffer ? body : []);
  return decodeCbor(bytes, schema, NOTIFY_REQUEST_BYTES_MAX);
}

export async function sendCbor(reply: FastifyReply, value: object): Promise<void> {
  const body = Buffer.from(encodeCbor({ v: 1, ...value }));
  await reply.type(CBOR_TYPE).header('cache-control', 'no-store').send(body);
}
