// What the front door does to a visitor's request before it goes on over a connection that other visitors use too.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { Http2ServerRequest } from 'node:http2';
import { addressKey } from '../limits/rate-limits.ts';

/** Each takes one of about 28,000 local ports. A device keeps one open while it waits for mail. */
const REQUESTS_MAX = { all: 12_000, ofAddress: 1_000 };
/** A body that stays silent this long after its server has hung up is taken for the cause. */
const STALLED_MS = 1000;

/** Makes sure that HTTP/1.1 can tell where its body ends. */
export function frameBody(request: IncomingMessage | Http2ServerRequest): void {
  const { headers } = request;
  // Trailers are not passed on, and Node throws if they are announced for a body without chunks.
  delete headers['trailer'];
  const hasBody = request instanceof Http2ServerRequest && !request.stream.endAfterHeaders;
  if (hasBody && headers['content-length'] === undefined) headers['transfer-encoding'] = 'chunked';
}

export type BodyFault = 'tooLarge' | 'stalled';

/**
 * A server hangs up on a body that is too large or has stalled, and its refusal is then often lost. After a failure, the
 * returned function discards the rest of the body, and tells whether the body was at fault.
 */
export function measureBody(
  request: IncomingMessage,
  bytesMax: number,
): () => Promise<BodyFault | undefined> {
  const { 'content-length': length = 0, 'transfer-encoding': chunked } = request.headers;
  const { promise, resolve } = Promise.withResolvers<BodyFault | undefined>();
  if (chunked !== undefined) {
    let bytes = 0;
    // Without the pause, the listener would take the first chunks before the proxy reads.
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

  /** Counts a request until its response has closed. False if there are too many. A proxy's address is left out. */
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
