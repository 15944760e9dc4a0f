// Implements the engine's HTTP requests with `fetch`.

import type { HttpPort, HttpRequest } from '@rockpool/client-core';

/**
 * `renewConnections` alternates between two connections, and is often called twice for one dead connection. Calls
 * within this time after a switch are ignored, because they would switch back to the dead one.
 */
const RENEWAL_PAUSE_MS = 20_000;

/**
 * Toggled to get off a dead HTTP/2 connection, which a page cannot close and Chromium needs 20 seconds or more to drop.
 * Requests with and without credentials never share a connection (https://fetch.spec.whatwg.org/#connections), and
 * either kind works, because Rockpool uses no cookies.
 */
let omitsCredentials = false;
let renewedMs = -Infinity;

/** Sends requests to the page's own origin. */
export const browserHttp: HttpPort = {
  send(request) {
    const ending = new AbortController();
    const cancel = () => ending.abort();
    const timer = setTimeout(cancel, request.timeoutMs);
    const answer = exchange(request, ending.signal)
      // A failed request is normal while the device is offline, and the engine retries.
      .catch(() => undefined)
      .finally(() => clearTimeout(timer));
    return { answer, cancel };
  },
  renewConnections() {
    if (performance.now() < renewedMs + RENEWAL_PAUSE_MS) return;
    renewedMs = performance.now();
    omitsCredentials = !omitsCredentials;
  },
};

async function ask(path: string, init: RequestInit): Promise<Response> {
  if (!omitsCredentials) return fetch(path, init);
  // An operator's proxy may demand a cookie or a certificate, so a request that fails without credentials is repeated with them.
  const bare = await fetch(path, { ...init, credentials: 'omit' }).catch(() => undefined);
  if (bare && ![400, 401, 403].includes(bare.status)) return bare;
  const answer = await fetch(path, init);
  omitsCredentials = false;
  return answer;
}

async function exchange(request: HttpRequest, signal: AbortSignal) {
  const { path, body, authorization } = request;
  const answer = await ask(path, {
    ...(body && { method: 'POST', body: body as Uint8Array<ArrayBuffer> }),
    headers: {
      ...(body && { 'content-type': 'application/cbor' }),
      ...(authorization !== undefined && { authorization }),
    },
    cache: 'no-store',
    redirect: 'error',
    signal,
  });
  const reader = answer.body?.getReader();
  const chunks: Uint8Array[] = [];
  let length = 0;
  for (let next = await reader?.read(); next?.value; next = await reader?.read()) {
    length += next.value.length;
    if (length > request.answerBytesMax) return void (await reader?.cancel());
    chunks.push(next.value);
  }
  const whole = new Uint8Array(length);
  let offset = 0;
  for (const chunk of chunks) {
    whole.set(chunk, offset);
    offset += chunk.length;
  }
  return { status: answer.status, body: whole };
}
