// Encodes and decodes `history.rockpool`, which has an exported pool's chains and records with their signatures, so
// that an import can verify them. The file is a sequence of parts, each a four-byte length followed by CBOR. A final
// `end` part shows that the file is complete.

import {
  array,
  type Bytes,
  concatBytes,
  decodeCbor,
  encodeCbor,
  map,
  oneOf,
  RECORDS_PER_FRAME_MAX,
  refSchema,
  type SchemaType,
  storedChainEntrySchema,
  union,
  wireRecordSchema,
} from '@rockpool/protocol';
import type { ArchiveReader } from './api.ts';

/** One part has at most this many chain entries or records. */
export const PART_ITEMS_MAX = RECORDS_PER_FRAME_MAX;
const PART_BYTES_MAX = 4 * 1024 * 1024;
const LENGTH_BYTES = 4;

const partSchema = union('kind', {
  pool: map({ kind: oneOf('pool'), v: oneOf(1), pool: refSchema }),
  links: map({
    kind: oneOf('links'),
    chain: oneOf('user', 'pool'),
    ref: refSchema,
    links: array(storedChainEntrySchema, PART_ITEMS_MAX, 1),
  }),
  records: map({
    kind: oneOf('records'),
    records: array(wireRecordSchema, PART_ITEMS_MAX, 1),
  }),
  end: map({ kind: oneOf('end') }),
});
export type HistoryPart = SchemaType<typeof partSchema>;

export function encodePart(part: HistoryPart): Bytes {
  const body = encodeCbor(part);
  const length = new Uint8Array(LENGTH_BYTES);
  new DataView(length.buffer).setUint32(0, body.length);
  return concatBytes(length, body);
}

/** Resolves to the next part, or to undefined if the file is damaged or ends too early. */
export async function readPart(
  file: ArchiveReader,
): Promise<HistoryPart | { readonly kind: 'newer' } | undefined> {
  const read = (length: number) => file.read(length).catch(() => new Uint8Array(0));
  const head = await read(LENGTH_BYTES);
  if (head.length < LENGTH_BYTES) return undefined;
  const length = new DataView(head.buffer, head.byteOffset).getUint32(0);
  if (length > PART_BYTES_MAX) return undefined;
  const body = await read(length);
  const decoded = body.length < length ? undefined : decodeCbor(body, partSchema, PART_BYTES_MAX);
  return decoded?.ok ? decoded.value : decoded?.isNewer && { kind: 'newer' };
}
