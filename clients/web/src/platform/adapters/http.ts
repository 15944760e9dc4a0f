import type { HttpPort, HttpRequest } from '@rockpool/client-core';

/** Requests to the page's own origin. */
export const browserHttp: HttpPort = {
  send(request) {
    const ending = new AbortController();
    const cancel = () => ending.abort();
    const timer = setTimeout(cancel, request.timeoutMs);
    const answer = exchange(request, ending.signal)
      // No answer is usual while the device is offline, and the engine asks again.
      .catch(() => undefined)
      .finally(() => clearTimeout(timer));
    return { answer, cancel };
  },
};

async function exchange(request: HttpRequest, signal: AbortSignal) {
  const { path, body, authorization } = request;
  const answer = await fetch(path, {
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
