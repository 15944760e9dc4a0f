// Describes the HTTP routes as OpenAPI. There are few routes, because clients use the WebSocket for everything else
// (docs/internals/protocol.md).

import type { FastifyInstance } from 'fastify';

const statusAnswer = (description: string) => ({
  description,
  content: {
    'application/json': {
      schema: {
        type: 'object',
        required: ['status'],
        properties: { status: { enum: ['alive', 'ready', 'waiting', 'draining'] } },
      },
    },
  },
});

const errorAnswer = (description: string) => ({
  description,
  content: { 'application/json': { schema: { $ref: '#/components/schemas/Error' } } },
});

const cbor = (description: string) => ({ description, content: { 'application/cbor': {} } });

const OPENAPI = {
  openapi: '3.1.0',
  info: {
    title: 'Rockpool node',
    version: '1',
    description:
      'Static files, health, Web Push, and the upgrade to the WebSocket that carries the rest.',
    license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
  },
  paths: {
    '/livez': {
      get: {
        summary: 'Is the process alive?',
        responses: { 200: statusAnswer('the process is alive') },
      },
    },
    '/readyz': {
      get: {
        summary: 'Can this node handle all requests?',
        responses: {
          200: statusAnswer('the node is ready'),
          503: statusAnswer('the node is not ready'),
        },
      },
    },
    '/.well-known/webauthn': {
      get: {
        summary: 'Which origins may use the passkeys of this host name?',
        responses: { 200: { description: '`{"origins": […]}`, as in WebAuthn section 5.11' } },
      },
    },
    '/privacy.html': {
      get: {
        summary: "The operator's privacy notice and contact",
        responses: { 200: { description: 'a page' }, 404: { description: 'no notice is set' } },
      },
    },
    '/installers': {
      get: {
        summary: 'The newest installer of the desktop app for each system',
        responses: {
          200: cbor(
            '`{installers: [{system, version, size?}]}`; `system` is windows, linux or macos',
          ),
          429: errorAnswer('LIMIT_RATE'),
        },
      },
    },
    '/installers/{name}': {
      get: {
        summary: 'An installer, by the name that it has in a release',
        parameters: [{ name: 'name', in: 'path', required: true, schema: { type: 'string' } }],
        responses: {
          200: { description: 'the file' },
          206: { description: 'the requested range of it' },
          302: { description: 'it is at the address of ROCKPOOL_INSTALLERS' },
          404: { description: 'there is no such installer' },
          429: errorAnswer('LIMIT_RATE'),
        },
      },
    },
    '/ws': {
      get: {
        summary:
          'WebSocket, also at /n/NAME/ws, with binary frames of deterministic CBOR; the node first sends a hello frame',
        parameters: [
          { name: 'Origin', in: 'header', required: true, schema: { type: 'string' } },
          { name: 'version', in: 'query', schema: { type: 'integer', minimum: 1 } },
        ],
        responses: {
          101: { description: 'switching to WebSocket' },
          403: errorAnswer('AUTH_ORIGIN: opened by a page of another origin'),
          429: errorAnswer('LIMIT_RATE or LIMIT_SOCKETS'),
          503: errorAnswer('CLUSTER_DRAINING'),
        },
      },
    },
    '/notify': {
      get: {
        summary:
          'The keys with which a browser subscribes to Web Push (docs/internals/protocol/push.md)',
        responses: {
          200: cbor('`{v, vapid, seal, holder}`; without keys if this cluster sends no pushes'),
          429: errorAnswer('LIMIT_RATE'),
          503: errorAnswer('CLUSTER_UNAVAILABLE: this node does not have the keys yet'),
        },
      },
      post: {
        summary:
          "Signs encrypted messages for a pool's devices, and forwards them to push services; also at /n/NAME/notify",
        requestBody: cbor(
          '`{v, pool, user, device, time, pushes, cancels?, sig}`, signed by the device',
        ),
        responses: {
          200: cbor('`{v, gone}`: the places of pushes whose address will never work again'),
          400: errorAnswer('PROTOCOL_MALFORMED'),
          401: errorAnswer('AUTH_PROOF'),
          403: errorAnswer('SIGNAL_NOT_MEMBER or AUTH_SUSPENDED'),
          413: errorAnswer('PROTOCOL_TOO_LARGE'),
          429: errorAnswer('LIMIT_RATE'),
          503: errorAnswer('CLUSTER_UNAVAILABLE'),
        },
      },
    },
    '/mailbox-key': {
      get: {
        summary:
          'The public key of the tickets for the mailbox (docs/internals/protocol/mailbox.md)',
        responses: {
          200: cbor('`{v, key}`'),
          503: errorAnswer('CLUSTER_UNAVAILABLE: this node does not have the key yet'),
        },
      },
    },
    '/mailbox-ended': {
      post: {
        summary:
          'Tells a mailbox which pools and accounts have ended (docs/internals/protocol/backup.md)',
        requestBody: cbor('`{v, ids}`'),
        responses: {
          200: cbor('`{v, ids}`: those that have ended'),
          400: errorAnswer('PROTOCOL_MALFORMED'),
          403: { description: "the bearer token is not that of the cluster's secret" },
          413: errorAnswer('PROTOCOL_TOO_LARGE'),
        },
      },
    },
    '/mailbox-heartbeat': {
      post: {
        summary: 'Tells a mailbox which one is active (docs/internals/protocol/standby.md)',
        requestBody: cbor('`{id, address, state, copiedMs, choice?, copy?}`'),
        responses: {
          200: cbor('`{v, others, choice?}`'),
          403: { description: "the bearer token is not that of the cluster's secret" },
          503: { description: 'this node is not ready' },
        },
      },
    },
    '/mailbox': {
      get: {
        summary: 'Reaches a node only if the cluster has no mailbox',
        responses: { 204: { description: 'there is no mailbox' } },
      },
    },
    '/api/openapi.json': {
      get: {
        summary: 'This OpenAPI description',
        responses: { 200: { description: 'OpenAPI 3.1' } },
      },
    },
  },
  components: {
    schemas: {
      Error: {
        type: 'object',
        required: ['code', 'message', 'remedy'],
        properties: {
          code: { type: 'string' },
          message: { type: 'string' },
          remedy: { type: 'string' },
        },
      },
    },
  },
} as const;

export async function openapiRoute(app: FastifyInstance): Promise<void> {
  app.get('/api/openapi.json', async (_request, reply) => {
    await reply.send(OPENAPI);
  });
}
