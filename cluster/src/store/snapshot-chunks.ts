// The bytes of a snapshot, in the form in which they are sent to a follower and stored in a backup.

import type { KeyValue } from '@rockpool/storage';
import { CHUNK_BYTES_MAX, encodeSlotsHead, encodeSnapshotRow } from '../format/snapshot-payload.ts';

/** Splits the snapshot into chunks of equal size, at most CHUNK_BYTES_MAX; the last one may be shorter. */
export async function* chunksOf(
  slots: Uint8Array,
  rows: { pages(): AsyncIterable<readonly KeyValue[]> },
  chunkBytes = CHUNK_BYTES_MAX,
): AsyncGenerator<{ readonly bytes: Uint8Array; readonly isLast: boolean }> {
  let parts = [encodeSlotsHead(slots)];
  let length = parts[0]?.length ?? 0;
  for await (const page of rows.pages()) {
    for (const [key, payload] of page) {
      const row = encodeSnapshotRow(key, payload);
      parts.push(row);
      length += row.length;
    }
    if (length <= chunkBytes) continue;
    let whole: Uint8Array = Buffer.concat(parts, length);
    // Keep the remainder: it may be the last chunk, which is known only when there are no more rows.
    for (; whole.length > chunkBytes; whole = whole.subarray(chunkBytes)) {
      yield { bytes: whole.subarray(0, chunkBytes), isLast: false };
    }
    parts = [whole];
    length = whole.length;
  }
  yield { bytes: Buffer.concat(parts, length), isLast: true };
}
