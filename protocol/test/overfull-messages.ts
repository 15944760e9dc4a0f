// Runs in a thread with little memory. Gives the schema of each route and frame overfull messages, at each of its
// places.

import { parentPort } from 'node:worker_threads';
import { ANYTHING, NOTHING, type Outline } from '../src/encoding/outline.ts';
import {
  type Bytes,
  bodySchemas,
  channelFrameSchema,
  clientFrameSchema,
  concatBytes,
  decodeKnownFields,
  encodeCbor,
  peerSignalSchema,
  type Schema,
  secondBodySchemas,
  serverFrameSchema,
} from '../src/index.ts';
import { frameSchema as board } from '../src/live/board-frames.ts';
import { frameSchema as broadcast } from '../src/live/broadcast-frames.ts';
import { frameSchema as call } from '../src/live/call-frames.ts';
import { changesSchema } from '../src/live/folder-changes.ts';
import { frameSchema as folder } from '../src/live/folder-frames.ts';
import { MAILBOX_REQUESTS } from '../src/mailbox/index.ts';
import {
  forwardRequestSchema,
  notifyAnswerSchema,
  notifyRequestSchema,
} from '../src/push/index.ts';

const SCHEMAS: readonly Schema<unknown>[] = [
  ...[
    clientFrameSchema,
    serverFrameSchema,
    notifyRequestSchema,
    forwardRequestSchema,
    notifyAnswerSchema,
  ],
  ...Object.values(MAILBOX_REQUESTS).flatMap(({ request, answer }) => [request, answer]),
  ...[channelFrameSchema, peerSignalSchema, board, broadcast, call, folder, changesSchema],
  ...Object.values(bodySchemas),
  ...Object.values(secondBodySchemas),
];
/** As many empty byte strings take about 50 MB once they are built. */
const ITEMS = 250_000;

function arrayOf(length: number, item: Bytes): Bytes {
  const head = Buffer.from(encodeCbor(length));
  head[0] = (head[0] ?? 0) | 0x80;
  return concatBytes(head, Buffer.alloc(length * item.length, item));
}

const EMPTY = encodeCbor(new Uint8Array(0));
const LONG = arrayOf(ITEMS, EMPTY);
/** A map with as many fields, whose names are four letters in rising order. */
const WIDE = Buffer.alloc(5 + 6 * ITEMS);
WIDE.writeUInt32BE(ITEMS, WIDE.writeUInt8(0xba));
// In CBOR, "d" begins a text of four bytes, and "@" is an empty byte string.
for (let at = 0; at < ITEMS; at++)
  WIDE.write(`d${at.toString(36).padStart(4, '0')}@`, 5 + 6 * at, 'latin1');

function* overfull(outline: Outline): Generator<Bytes> {
  if (outline === ANYTHING) throw new Error('a part of a shape has no outline');
  yield LONG;
  const { item = NOTHING, lengthMax = 0, fields = [] } = outline;
  for (const [name, field] of fields)
    for (const inner of overfull(field))
      yield concatBytes(Uint8Array.of(0xa1), encodeCbor(name), inner);
  if (item === NOTHING) return;
  for (const inner of overfull(item)) yield arrayOf(1, inner);
  // The array itself has an allowed length.
  const length = Math.min(lengthMax, ITEMS);
  if (length > 100) yield arrayOf(length, arrayOf(Math.ceil(ITEMS / length), EMPTY));
}

const codes = SCHEMAS.flatMap((schema) => {
  const codeOf = (bytes: Bytes) => {
    const read = decodeKnownFields(bytes, schema, bytes.length);
    return read.ok ? 'accepted' : read.code;
  };
  return [codeOf(WIDE), ...overfull(schema.outline ?? ANYTHING).map(codeOf)];
});
parentPort?.postMessage(codes);
