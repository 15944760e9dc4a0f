// Writes a long history directly as rows of the store, because sending 100,000 messages would take minutes.

import {
  type AnyHeader,
  type Bytes,
  decodeCbor,
  decodeRecord,
  encodeCbor,
  encodeRecordHeader,
  joinRecord,
  recordContent,
  recordHash,
  recordSignInput,
  SALT_BYTES,
  wireRecordSchema,
} from '@rockpool/protocol';

const ROW_BYTES_MAX = 64 * 1024;
const SEQ_DIGITS = 10;

export type Sign = (device: Bytes, message: Bytes) => Bytes;

export function recordIn(row: Bytes) {
  const wire = decodeCbor(row, wireRecordSchema, ROW_BYTES_MAX);
  const signed = wire.ok ? decodeRecord(wire.value.record) : wire;
  if (!signed.ok) throw new Error('the given row does not contain a record');
  return signed.value;
}

/** Without `sign`, the signature is empty, which works because a device does not verify stored records again. */
export function writtenRecord(place: Omit<AnyHeader, 'content'>, fields: object, sign?: Sign) {
  const [salt, body] = [new Uint8Array(SALT_BYTES), encodeCbor({ v: 1, ...fields })];
  const header = { ...place, content: recordContent(salt, body) } as AnyHeader;
  const headerBytes = encodeRecordHeader(header);
  const signature = sign?.(header.device, recordSignInput(headerBytes)) ?? new Uint8Array(64);
  const wire = { record: joinRecord(headerBytes, signature), salt, body };
  return { id: recordHash(headerBytes), header, wire };
}

/**
 * Adds this many messages after the newest record of a log, one per millisecond, because records must not lie
 * far in the future. `messageAt` counts from 1.
 */
export function writtenHistory(
  [key, row]: readonly [string, Bytes],
  messages: number,
  messageAt = (at: number): readonly [kind: string, fields: object] => [
    'text',
    { text: `Message ${at} of a long history` },
  ],
): readonly (readonly [string, Bytes])[] {
  const { header, headerBytes } = recordIn(row);
  let previous = recordHash(headerBytes);
  const rows: [string, Bytes][] = [];
  for (let at = 1; at <= messages; at++) {
    const [kind, fields] = messageAt(at);
    const seq = header.seq + at;
    const { id, wire } = writtenRecord(
      { ...header, seq, previous, ms: header.ms + at, kind },
      fields,
    );
    previous = id;
    rows.push([
      key.slice(0, -SEQ_DIGITS) + String(seq).padStart(SEQ_DIGITS, '0'),
      encodeCbor(wire),
    ]);
  }
  return rows;
}
