// Implements the engine's connections to the nodes with the browser's WebSockets.

import type { SocketPort } from '@rockpool/client-core';
import { browserHttp } from './http.ts';

const REQUEST_LIMITS = { timeoutMs: 5_000, answerBytesMax: 4096 };

/** Opens WebSockets to the page's own origin, where the reverse proxy forwards them to the nodes. */
export const browserSockets: SocketPort = {
  origin: location.origin,
  async request(path, body) {
    const answer = await browserHttp.send({ path, ...(body && { body }), ...REQUEST_LIMITS })
      .answer;
    return answer && answer.status < 300 ? answer.body : undefined;
  },
  open(path, events) {
    const socket = new WebSocket(location.origin.replace(/^http/, 'ws') + path);
    socket.binaryType = 'arraybuffer';
    socket.onopen = () => events.onOpen();
    socket.onmessage = (event) => {
      if (event.data instanceof ArrayBuffer) events.onFrame(new Uint8Array(event.data));
    };
    socket.onclose = (event) => events.onClose(event.code);
    return {
      send(frame) {
        if (socket.readyState === WebSocket.OPEN) socket.send(frame as Uint8Array<ArrayBuffer>);
      },
      get bufferedBytes() {
        return socket.bufferedAmount;
      },
      close: (code) => socket.close(code),
    };
  },
};
