// Opens WebSockets to the cluster's public origin. Nodes check the Origin header, which browsers add themselves but
// this file has to set.

import type { LookupFunction } from 'node:net';
import type { SocketPort } from '@rockpool/client-core';
import { FRAME_BYTES_MAX } from '@rockpool/protocol';
import { WebSocket } from 'ws';
import { nodeHttp, plainBytes } from './http.ts';

const REQUEST_LIMITS = { timeoutMs: 5_000, answerBytesMax: 4096 };
const HANDSHAKE_TIMEOUT_MS = 20_000;
/** This limit covers the largest frame that a node sends. */
const PAYLOAD_BYTES_MAX = 2 * FRAME_BYTES_MAX;

/** Returns a port for sockets to `origin`, such as `https://rockpool.example`. `lookup` replaces the DNS lookup. */
export function nodeSockets(origin: string, lookup?: LookupFunction): SocketPort {
  const { origin: own, protocol } = new URL(origin);
  if (protocol !== 'http:' && protocol !== 'https:')
    throw new TypeError(`not a web origin: ${origin}`);
  const http = nodeHttp(own);
  return {
    origin: own,
    async request(path, body) {
      const answer = await http.send({ path, ...(body && { body }), ...REQUEST_LIMITS }).answer;
      return answer && answer.status < 300 ? answer.body : undefined;
    },
    open(path, events) {
      const socket = new WebSocket(own.replace(/^http/, 'ws') + path, {
        origin: own,
        ...(lookup && { lookup }),
        perMessageDeflate: false,
        maxPayload: PAYLOAD_BYTES_MAX,
        handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
      });
      socket.on('open', () => events.onOpen());
      socket.on('message', (data, isBinary) => {
        if (isBinary && data instanceof Buffer) events.onFrame(plainBytes(data));
      });
      // Errors need no handling, because a 'close' event follows every error.
      socket.on('error', () => {});
      socket.on('close', (code) => events.onClose(code));
      return {
        send(frame) {
          if (socket.readyState === WebSocket.OPEN) socket.send(frame);
        },
        get bufferedBytes() {
          return socket.bufferedAmount;
        },
        close: (code) => socket.close(code),
      };
    },
  };
}
