import type { SocketPort } from '@rockpool/client-core';

const REQUEST_TIMEOUT_MS = 5_000;

/** WebSockets to the page's own origin, where the reverse proxy forwards them to the nodes. */
export const browserSockets: SocketPort = {
  origin: location.origin,
  request: (path, body) =>
    fetch(path, {
      ...(body && {
        method: 'POST',
        headers: { 'content-type': 'application/cbor' },
        body: body as Uint8Array<ArrayBuffer>,
      }),
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    })
      .then(async (answer) => (answer.ok ? new Uint8Array(await answer.arrayBuffer()) : undefined))
      // No answer is usual while the device is offline, and the engine asks again.
      .catch(() => undefined),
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
