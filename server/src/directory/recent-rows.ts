// Caches large decoded rows. The same state is needed for each new chain entry, each connecting device and each page,
// and comparing a row's bytes takes a tenth of the time of decoding them.

import { equalBytes } from '@rockpool/protocol';
import type { Bytes } from './ports.ts';
import type { RowCodec } from './row-codec.ts';

/** Smaller rows are not cached, because decoding them is as fast as finding them in the cache. */
const ROW_BYTES_MIN = 16_384;
/** Limits the total encoded size of the cached rows. Their decoded values take several times as much memory. */
const BYTES_MAX = 4_194_304;

/** Adds the cache to a codec. Callers must not modify decoded values or encoded bytes. */
export function withRecentRows<T>(codec: RowCodec<T>): RowCodec<T> {
  const recent: { readonly row: Bytes; readonly value: T }[] = [];
  let bytes = 0;
  const keep = (row: Bytes, value: T): void => {
    recent.push({ row, value });
    bytes += row.length;
    while (bytes > BYTES_MAX) bytes -= recent.shift()?.row.length ?? bytes;
  };
  return {
    encode(value) {
      const row = codec.encode(value);
      if (row.length >= ROW_BYTES_MIN) keep(row, value);
      return row;
    },
    decode(row) {
      if (row.length < ROW_BYTES_MIN) return codec.decode(row);
      const known = recent.findLast((entry) => equalBytes(entry.row, row));
      if (known !== undefined) return known.value;
      const value = codec.decode(row);
      // The row is copied, because it may be a view of a larger buffer, which would otherwise stay in memory.
      keep(new Uint8Array(row), value);
      return value;
    },
  };
}
