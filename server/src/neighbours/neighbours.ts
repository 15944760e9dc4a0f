// Forwards clients to another machine while no node on this machine is ready. The reverse proxy tries this service
// last. The service also lets any machine answer an ACME challenge that another machine has started, because the
// certificate authority may contact any address of the host name.

import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { createProxyServer, proxyUpgrade } from 'httpxy';
import {
  CHALLENGE,
  CLIENT_ADDRESS_HEADER,
  FORWARDED_CHALLENGE_HEADER,
  type MachinesOptions,
  OtherMachines,
  type RemoteNode,
} from './other-machines.ts';
import { setBodyFramingHeaders } from './proxied-requests.ts';

const UPGRADE_TIMEOUT_MS = 5_000;
/**
 * These headers tell the reverse proxy that no machine has a ready node, so that the proxy uses any running node of its
 * own machine.
 */
const NO_READY_NODE_HEADERS = { 'rockpool-neighbours': 'none', 'content-length': 0 };
const REFUSED_UPGRADE =
  'HTTP/1.1 503 Service Unavailable\r\nrockpool-neighbours: none\r\ncontent-length: 0\r\n\r\n';

export interface Neighbours {
  readonly port: number;
  close(): Promise<void>;
}

export async function openNeighbours(
  options: MachinesOptions & { readonly listenPort: number },
): Promise<Neighbours> {
  const machines = new OtherMachines(options);
  const proxy = createProxyServer();
  const sockets = new Set<Socket>();

  /** If the node that was found earlier has stopped since, the request is retried on another node. */
  const passOn = async (run: (node: RemoteNode) => Promise<void>, isSent: () => boolean) => {
    try {
      await run(await machines.readyNode());
    } catch (error) {
      machines.forget();
      if (isSent()) throw error;
      await run(await machines.readyNode());
    }
  };

  const serve = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { url = '/', headers } = request;
    const isChallenge = CHALLENGE.test(url);
    setBodyFramingHeaders(request);
    setClientAddress(request);
    try {
      if (isChallenge) {
        if (headers[FORWARDED_CHALLENGE_HEADER] !== undefined)
          throw new Error('this machine was asked itself');
        response.end(await machines.answerToChallenge(url, headers.host));
        return;
      }
      const run = ({ origin, prefix, agent }: RemoteNode) => {
        request.url = `${prefix}${url}`;
        return proxy.web(request, response, { target: origin, agent });
      };
      await passOn(run, () => response.headersSent);
    } catch {
      machines.forget();
      if (response.headersSent) response.destroy();
      else response.writeHead(isChallenge ? 404 : 503, NO_READY_NODE_HEADERS).end();
    }
  };

  const upgrade = async (request: IncomingMessage, socket: Socket, head: Buffer): Promise<void> => {
    socket.on('error', () => socket.destroy());
    const { url = '/' } = request;
    setBodyFramingHeaders(request);
    setClientAddress(request);
    try {
      const { origin, prefix, agent } = await machines.readyNode();
      request.url = `${prefix}${url}`;
      const options = { agent, upgradeTimeout: UPGRADE_TIMEOUT_MS };
      const inner = await proxyUpgrade(origin, request, socket, head, options);
      socket.once('close', () => inner.destroy());
    } catch {
      // The node's refusal has been forwarded, or there is no node. The client tries again.
      machines.forget();
      socket.end(REFUSED_UPGRADE);
    }
  };

  const server = createServer((request, response) => void serve(request, response));
  server.on('upgrade', (request, socket: Socket, head) => void upgrade(request, socket, head));
  server.on('connection', (socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(options.listenPort, resolve);
  });
  const address = server.address();
  return {
    port: typeof address === 'object' && address !== null ? address.port : options.listenPort,
    close: () => {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      for (const socket of sockets) socket.destroy();
      return closed;
    },
  };
}

/** Overwrites the address that the client claims with the address that the reverse proxy has seen. */
function setClientAddress({ headers }: IncomingMessage): void {
  headers[CLIENT_ADDRESS_HEADER] = String(headers['x-forwarded-for'] ?? '');
}
