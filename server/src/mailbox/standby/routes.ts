// [STBY-3] Lets a standby forward devices' requests to the active mailbox, and lets the active mailbox serve its
// standbys below /peer.

import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { createProxyServer } from 'httpxy';
import { CLIENT_ADDRESS_HEADER } from '../../neighbours/other-machines.ts';
import { acceptOnlyCbor } from '../../push/cbor-routes.ts';
import { OBJECT_BYTES_MAX } from '../backup/names.ts';
import { DISCARDED_BYTES_MAX, Refusal } from '../refusal.ts';
import { refuse } from '../routes.ts';
import { asBuffer } from '../rows.ts';
import { isFromPeer, type PeerTransport } from './peer-transport.ts';
import type { Role } from './role.ts';

/** Only these headers are forwarded. Others, such as Trailer, can make the proxy throw an error that nothing catches. */
const PASSED_HEADERS = ['authorization', 'content-type', 'content-length', 'transfer-encoding'];

/** Returns a hook that forwards a device's request if this mailbox is a standby, and does nothing if it is active. */
export function forwardToActive(
  role: Role<PeerTransport>,
  clientAddressOf: (request: FastifyRequest) => string,
) {
  const proxy = createProxyServer();
  // These headers are hop-by-hop. With the active mailbox's values, a reverse proxy would reuse a connection that is
  // closing.
  proxy.on('proxyRes', ({ headers }, _request, response) => {
    headers.connection = response.shouldKeepAlive ? 'keep-alive' : 'close';
    delete headers['keep-alive'];
  });
  return async (request: FastifyRequest, reply: FastifyReply): Promise<void> => {
    const { raw } = request;
    if (request.routeOptions.url === '/readyz') return;
    const target = await role.awaitTarget();
    if (target === 'here') return;
    if (reply.raw.closed) throw new Refusal('noActive');
    // Two mailboxes that each believe the other to be active must not pass a request back and forth.
    if (isFromPeer(raw)) throw new Refusal('noActive');
    if (Number(raw.headers['content-length']) > DISCARDED_BYTES_MAX) throw new Refusal('tooLarge');
    const needed = Object.entries(raw.headers).filter(([name]) => PASSED_HEADERS.includes(name));
    raw.headers = {
      ...Object.fromEntries(needed),
      [CLIENT_ADDRESS_HEADER]: clientAddressOf(request),
    };
    // The path of the matched route is forwarded instead of the client's URL, so that a client cannot reach /peer
    // through this trusted connection.
    raw.url = request.routeOptions.url;
    reply.hijack();
    await proxy
      .web(raw, reply.raw, { target: target.origin, agent: target.agent })
      .catch(async () => {
        await role.probe();
        const { status, message } = new Refusal('noActive');
        if (reply.raw.headersSent) reply.raw.destroy();
        else reply.raw.writeHead(status, { 'content-type': 'text/plain' }).end(`${message}\n`);
        raw.resume();
      });
  };
}

export async function peerRoutes(
  app: FastifyInstance,
  { role }: { readonly role: Role<PeerTransport> },
): Promise<void> {
  acceptOnlyCbor(app);
  app.setErrorHandler(refuse);
  app.addHook('onRequest', async ({ raw }) => {
    if (!isFromPeer(raw)) throw new Refusal('unknown');
  });
  app.route<{ Params: { '*': string }; Body: Buffer | undefined }>({
    ...{ method: ['GET', 'POST'], url: '/peer/*', bodyLimit: OBJECT_BYTES_MAX },
    async handler({ params: { '*': path }, body }, reply) {
      const { raw } = reply;
      const whenGone = (then: () => void) => raw.once('close', () => raw.writableEnded || then());
      const answer = await role.answerPeer({ path, body, whenGone });
      return reply.code(answer ? 200 : 204).send(answer && asBuffer(answer));
    },
  });
}
