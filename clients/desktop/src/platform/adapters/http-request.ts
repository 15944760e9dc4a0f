// A request to the cluster's public origin, beside the WebSocket.

const TIMEOUT_MS = 5_000;
const ANSWER_BYTES_MAX = 4096;

/** As SocketPort.request. */
export async function httpRequest(url: string, body?: Uint8Array): Promise<Uint8Array | undefined> {
  const headers = { 'content-type': 'application/cbor' };
  try {
    const answer = await fetch(url, {
      ...(body && { method: 'POST', headers, body: new Uint8Array(body) }),
      redirect: 'error',
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    let bytes = Buffer.alloc(0);
    for await (const chunk of answer.body ?? []) {
      bytes = Buffer.concat([bytes, chunk]);
      if (bytes.length > ANSWER_BYTES_MAX) return undefined;
    }
    return answer.ok ? new Uint8Array(bytes) : undefined;
  } catch {
    return undefined;
  }
}
