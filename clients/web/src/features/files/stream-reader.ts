// Reads pieces of a requested length from a stream, whatever the length of the stream's chunks.

import type { ArchiveReader } from '@rockpool/client-core';

export function streamReader(stream: ReadableStream<Uint8Array>): ArchiveReader {
  const reader = stream.getReader();
  let rest = new Uint8Array(0);
  return {
    async read(length) {
      const chunks: Uint8Array[] = [];
      let missing = length;
      while (missing > 0) {
        if (rest.length === 0) {
          const { done, value } = await reader.read();
          if (done) break;
          rest = value as Uint8Array<ArrayBuffer>;
        }
        const chunk = rest.subarray(0, missing);
        rest = rest.subarray(chunk.length);
        missing -= chunk.length;
        chunks.push(chunk);
      }
      const piece = new Uint8Array(length - missing);
      let at = 0;
      for (const chunk of chunks) {
        piece.set(chunk, at);
        at += chunk.length;
      }
      return piece;
    },
    // Cancelling a failed stream rejects. The rejection is ignored, because `read` has already reported the failure.
    close: () => reader.cancel().catch(() => {}),
  };
}
