import type { Bytes } from '@rockpool/protocol';

/** Undefined if the body is longer. The rest is then not read. */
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

/** The limit of requests to a route without one of its own. The front door must know each other limit: see bodyBytesMaxOf. */
export const USUAL_BODY_BYTES_MAX = 1024;
