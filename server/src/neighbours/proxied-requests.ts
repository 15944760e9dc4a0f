// Prepares and limits clients' requests in the reverse proxy, before they are forwarded over connections that other
// clients share.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { Http2ServerRequest } from 'node:http2';
import { addressKey } from '../limits/rate-limits.ts';

/** Each open request uses one of about 28,000 local ports. A device keeps one request open while it waits for mail. */
const REQUESTS_MAX = { all: 12_000, ofAddress: 1_000 };
/** If the server has hung up and the client sends no more of the body for this long, the upload counts as stalled. */
const STALLED_MS = 1000;

/** Sets the headers so that an HTTP/1.1 server can tell where the request's body ends. */
export function setBodyFramingHeaders(request: IncomingMessage | Http2ServerRequest): void {
  const { headers } = request;
  // Trailers are not passed on, and Node throws if they are announced for a body without chunks.
  delete headers['trailer'];
  const hasBody = request instanceof Http2ServerRequest && !request.stream.endAfterHeaders;
  if (hasBody && headers['content-length'] === undefined) headers['transfer-encoding'] = 'chunked';
}

export type BodyFault = 'tooLarge' | 'stalled';

/**
 * Watches a request's body. The node or mailbox hangs up on a body that is too large or has stalled, and its error
 * response is then often lost. If forwarding fails, call the returned function: it discards the rest of the body, and
 * tells whether the body was the cause.
 */
export function measureBody(
  request: IncomingMessage,
  bytesMax: number,
): () => Promise<BodyFault | undefined> {
  const { 'content-length': length = 0, 'transfer-encoding': chunked } = request.headers;
  const { promise, resolve } = Promise.withResolvers<BodyFault | undefined>();
  if (chunked !== undefined) {
    let bytes = 0;
    // Without the pause, the listener would consume the first chunks before the proxy starts reading.
    request.pause().on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > bytesMax) resolve('tooLarge');
    });
  } else if (Number(length) > bytesMax) resolve('tooLarge');
  else if (Number(length) === 0) resolve(undefined);
  for (const event of ['end', 'close']) request.once(event, () => resolve(undefined));
  return () => {
    const silence = setTimeout(() => resolve('stalled'), STALLED_MS);
    const goesOn = () => (chunked === undefined ? resolve(undefined) : silence.refresh());
    request.unpipe().on('data', goesOn).resume();
    return promise.finally(() => {
      request.off('data', goesOn);
      clearTimeout(silence);
    });
  };
}

export class OpenRequests {
  readonly #max: typeof REQUESTS_MAX;
  readonly #byAddress = new Map<string, number>();
  #all = 0;

  constructor(max = REQUESTS_MAX) {
    this.#max = max;
  }

  /**
   * Counts a request until its response has closed. Returns false if too many requests are open. For a request from a
   * proxy, `address` is undefined and only the total limit applies.
   */
  admit(address: string | undefined, response: Pick<ServerResponse, 'once'>): boolean {
    const key = address === undefined ? '' : addressKey(address);
    const isGreedy = key !== '' && (this.#byAddress.get(key) ?? 0) >= this.#max.ofAddress;
    if (isGreedy || this.#all >= this.#max.all) return false;
    this.#count(key, 1);
    response.once('close', () => this.#count(key, -1));
    return true;
  }

  #count(key: string, change: number): void {
    const count = (this.#byAddress.get(key) ?? 0) + change;
    this.#all += change;
    if (count === 0) this.#byAddress.delete(key);
    else this.#byAddress.set(key, count);
  }
}
