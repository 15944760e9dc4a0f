// Writes a long history directly as rows of the store, because sending 100,000 messages would take minutes.
// The signatures are empty, which works because a device does not verify stored records again.
import {
  type Bytes,
  decodeCbor,
  decodeRecord,
  encodeCbor,
  encodeRecordHeader,
  joinRecord,
  recordContent,
  recordHash,
  SALT_BYTES,
  wireRecordSchema,
} from '@rockpool/protocol';

const ROW_BYTES_MAX = 64 * 1024;
export const EMPTY_SIGNATURE = new Uint8Array(64);
const SEQ_DIGITS = 10;

export function recordIn(row: Bytes) {
  const wire = decodeCbor(row, wireRecordSchema, ROW_BYTES_MAX);
  const signed = wire.ok ? decodeRecord(wire.value.record) : wire;
  if (!signed.ok) throw new Error('the given row does not contain a record');
  return signed.value;
}

/**
 * Adds this many messages after the newest record of a log, one per millisecond, because records must not lie
 * far in the future.
 */
export function writtenHistory(
  [key, row]: readonly [string, Bytes],
  messages: number,
): readonly (readonly [string, Bytes])[] {
  let { header, headerBytes } = recordIn(row);
  const salt = new Uint8Array(SALT_BYTES);
  const rows: [string, Bytes][] = [];
  for (let at = 1; at <= messages; at++) {
    const seq = header.seq + 1;
    const body = encodeCbor({ v: 1, text: `Message ${at} of a long history` });
    const content = recordContent(salt, body);
    const previous = recordHash(headerBytes);
    header = { ...header, seq, previous, ms: header.ms + 1, kind: 'text', content };
    headerBytes = encodeRecordHeader(header);
    const record = joinRecord(headerBytes, EMPTY_SIGNATURE);
    const name = key.slice(0, -SEQ_DIGITS) + String(seq).padStart(SEQ_DIGITS, '0');
    rows.push([name, encodeCbor({ record, salt, body })]);
  }
  return rows;
}
