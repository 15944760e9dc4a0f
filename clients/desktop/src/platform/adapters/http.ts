// Sends HTTP requests to the cluster's public origin, alongside the WebSocket. The requests use node:http, because
// fetch needs more time and memory.

import http, { type AgentOptions, type ClientRequest } from 'node:http';
import https from 'node:https';
import type { HttpExchange, HttpPort, HttpRequest } from '@rockpool/client-core';

/**
 * An idle connection stays open this long, so that the next request needs no handshake. An idle connection does not
 * keep the process alive.
 */
const IDLE_MS = 60_000;

type Answer = Awaited<HttpExchange['answer']>;

/** Returns a port for requests to `origin`, such as `https://rockpool.example`. */
export function nodeHttp(origin: string): HttpPort {
  const { origin: own, protocol } = new URL(origin);
  const transport = protocol === 'https:' ? https : http;
  // The options are copied from Node's global agent, which has any proxy that the person has configured for Node.
  const { options } = transport.globalAgent as { options?: AgentOptions };
  const agent = new transport.Agent({ ...options, keepAlive: true, timeout: IDLE_MS });
  const open = ({ path, body, authorization }: HttpRequest) =>
    transport.request(own + path, {
      agent,
      method: body ? 'POST' : 'GET',
      headers: {
        ...(body && { 'content-type': 'application/cbor', 'content-length': body.length }),
        ...(authorization !== undefined && { authorization }),
      },
    });
  return {
    send: (request) => exchange(request, open),
    renewConnections() {
      for (const socket of Object.values(agent.freeSockets).flat()) socket?.destroy();
    },
  };
}

function exchange(
  request: HttpRequest,
  open: (request: HttpRequest) => ClientRequest,
): HttpExchange {
  const { promise: answer, resolve } = Promise.withResolvers<Answer>();
  let outgoing: ClientRequest;
  let isOver = false;
  const end = (result: Answer) => {
    if (isOver) return;
    isOver = true;
    clearTimeout(timer);
    // A refusal can arrive while the body is still being sent, and such a connection cannot be reused.
    if (result === undefined || !outgoing.writableFinished) outgoing.destroy();
    resolve(result);
  };
  const cancel = () => end(undefined);
  const timer = setTimeout(cancel, request.timeoutMs);
  const attempt = () => {
    let isAnswered = false;
    outgoing = open(request);
    outgoing.on('error', () => {
      // A request on a reused connection is retried, because the server may have just closed that idle connection. The
      // retries end, because each attempt uses up one idle connection, and a failure on a new connection is not
      // retried.
      if (outgoing.reusedSocket && !isAnswered && !isOver) attempt();
      else cancel();
    });
    outgoing.on('response', (incoming) => {
      isAnswered = true;
      const status = incoming.statusCode ?? 0;
      const chunks: Buffer[] = [];
      let length = 0;
      if (status >= 300 && status < 400) cancel();
      incoming.on('error', cancel);
      incoming.on('data', (chunk: Buffer) => {
        length += chunk.length;
        if (length > request.answerBytesMax) cancel();
        else chunks.push(chunk);
      });
      incoming.on('end', () => end({ status, body: plainBytes(Buffer.concat(chunks)) }));
    });
    outgoing.end(request.body);
  };
  attempt();
  return { answer, cancel };
}

/** Returns a plain Uint8Array, because the slice() of a Buffer shares its memory instead of copying. */
export function plainBytes(buffer: Buffer): Uint8Array {
  return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.byteLength);
}
