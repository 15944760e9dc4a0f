// Limits the size of HTTP bodies.

import type { Bytes } from '@rockpool/protocol';

/** Resolves to undefined if the body is longer than `bytesMax`, without reading the rest. */
export async function readShortBody(
  answer: Response,
  bytesMax: number,
): Promise<Bytes | undefined> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of answer.body ?? []) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > bytesMax) return undefined;
  }
  return new Uint8Array(Buffer.concat(chunks));
}

/**
 * The default limit for request bodies. A route with a different limit must also be listed in the reverse proxy's
 * `bodyBytesMaxOf`.
 */
export const USUAL_BODY_BYTES_MAX = 1024;
