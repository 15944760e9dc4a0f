// Frames on the control channel of a peer connection, which is ordered and reliable. Each frame is a deterministic
// CBOR map of at most 64 KiB. File blocks are sent on bulk channels, in the binary frames of block-frame.ts.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { signInput } from '../encoding/hash.ts';
import { readFrame } from '../encoding/read-frame.ts';
import type { Result } from '../encoding/result.ts';
import {
  array,
  bytes,
  bytesUpTo,
  headSchema,
  map,
  oneOf,
  type SchemaType,
  text,
  tuple,
  uint,
  union,
} from '../encoding/schema.ts';
import { PROOF_HASHES_MAX } from '../files/merkle.ts';
import {
  ANNOUNCEMENT_BYTES_MAX,
  ANNOUNCEMENT_LIFE_MAX_MS,
  BLOCK_BYTES,
  CHANNEL_FRAME_BYTES_MAX,
  DELIVERY_LOGS_PER_FRAME_MAX,
  DELIVERY_RECIPIENTS_MAX,
  ENVELOPE_BYTES_MAX,
  FILE_BYTES_MAX,
  LEAVES_PER_FRAME_MAX,
  LINKS_MAX,
  LIVE_FRAME_BYTES_MAX,
  LOCATE_RELAYS_MAX,
  LOCATED_FILES_MAX,
  RECORD_BODY_BYTES_MAX,
  RECORD_HEADER_BYTES_MAX,
  RECORDS_PER_FRAME_MAX,
  RULING_LOGS_MAX,
  SHARED_KEY_BYTES_MAX,
  SHARED_SECTION_NAME_BYTES_MAX,
  SHARED_SECTION_VALUES_MAX,
  SHARED_SECTIONS_MAX,
  SHARED_VALUE_BYTES_MAX,
  SIGNAL_BODY_BYTES_MAX,
  SIGNAL_HOPS_MAX,
  VECTOR_ENTRIES_MAX,
} from '../limits.ts';
import { SALT_BYTES } from '../records/record.ts';

const root = bytes(32);
const device = bytes(32);
const circuit = bytes(16);
const topic = text(16);
const flag = oneOf(0, 1);
const blockIndex = uint(FILE_BYTES_MAX / BLOCK_BYTES);
/** The leaf hashes of consecutive blocks, concatenated. */
const leaves = bytesUpTo(LEAVES_PER_FRAME_MAX * 32);

/** [device, incarnation, next seq]: the first record of one device's log that this side is missing. */
export const vectorEntrySchema = tuple(bytes(32), bytes(16), uint());
export type VectorEntry = SchemaType<typeof vectorEntrySchema>;

export const wireRecordSchema = map(
  { record: bytesUpTo(RECORD_HEADER_BYTES_MAX + 64) },
  { salt: bytes(SALT_BYTES), body: bytesUpTo(RECORD_BODY_BYTES_MAX) },
);
export type WireRecord = SchemaType<typeof wireRecordSchema>;

/** [device, incarnation, [recipient, length]]: how much of a log each recipient has. */
export const deliveredLogSchema = tuple(
  bytes(32),
  bytes(16),
  array(tuple(uint(), uint()), DELIVERY_RECIPIENTS_MAX),
);
export type DeliveredLog = SchemaType<typeof deliveredLogSchema>;

const section = text(SHARED_SECTION_NAME_BYTES_MAX);
/** [key, version, value] */
export const sharedValueSchema = tuple(
  text(SHARED_KEY_BYTES_MAX),
  uint(),
  bytesUpTo(SHARED_VALUE_BYTES_MAX),
);
export type SharedValue = SchemaType<typeof sharedValueSchema>;

export const channelFrameSchema = union('type', {
  /** First frame of each side. Proves which device owns the connection, and names the pool chain's head that it knows. */
  hello: map({
    type: oneOf('hello'),
    version: uint(),
    device: bytes(32),
    /** Signature over bindingSignInput. */
    sig: bytes(64),
    poolHead: headSchema,
  }),
  /** The next record that this side needs of each device's log. Sent after hello and again on request. */
  vector: map({
    type: oneOf('vector'),
    entries: array(vectorEntrySchema, VECTOR_ENTRIES_MAX),
  }),
  /** Records, those of one log in order. */
  records: map({
    type: oneOf('records'),
    records: array(wireRecordSchema, RECORDS_PER_FRAME_MAX, 1),
  }),
  /** Asks for the records of these logs that this side lacks, as far as they were not sent to it yet. */
  want: map({
    type: oneOf('want'),
    logs: array(tuple(bytes(32), bytes(16)), VECTOR_ENTRIES_MAX, 1),
  }),
  /** Asks for records whose bodies this side lacks. The answer is a `records` frame (CLI-21). */
  bodies: map({ type: oneOf('bodies'), ids: array(bytes(32), RECORDS_PER_FRAME_MAX, 1) }),
  /** Asks for one page of a log: its newest records, or those before a seq. */
  page: map({ type: oneOf('page'), device: bytes(32), incarnation: bytes(16) }, { before: uint() }),
  /** The answer to `page`: consecutive records, which need not continue what the other side has. */
  early: map({
    type: oneOf('early'),
    records: array(wireRecordSchema, RECORDS_PER_FRAME_MAX, 1),
  }),
  /** Records that this side holds beyond a gap, and the other's vector lacks. */
  loose: map({
    type: oneOf('loose'),
    records: array(wireRecordSchema, RECORDS_PER_FRAME_MAX, 1),
  }),
  /** For each log in which this side awaits bodies, the seq of the first such record. Replaces the frame before. */
  awaited: map({ type: oneOf('awaited'), logs: array(vectorEntrySchema, VECTOR_ENTRIES_MAX) }),
  /** What this side knows of who has these logs. */
  delivered: map({
    type: oneOf('delivered'),
    logs: array(deliveredLogSchema, DELIVERY_LOGS_PER_FRAME_MAX, 1),
  }),
  /** A link that ends a membership or a device, for a side that may have no node to read it from. */
  removal: map({ type: oneOf('removal'), envelope: bytesUpTo(ENVELOPE_BYTES_MAX, 1) }),
  /** How much this side holds of logs that a removal has ended earlier. The other side may rule on them. */
  unconfirmed: map({
    type: oneOf('unconfirmed'),
    logs: array(vectorEntrySchema, RULING_LOGS_MAX, 1),
  }),
  /** Asks for the records of such a log from this seq on. */
  askUnconfirmed: map({ type: oneOf('askUnconfirmed'), log: vectorEntrySchema }),
  /** The answer to `askUnconfirmed`: one page, or none. */
  unconfirmedRecords: map({
    type: oneOf('unconfirmedRecords'),
    records: array(wireRecordSchema, RECORDS_PER_FRAME_MAX),
  }),
  /** Unconfirmed settings that hide or keep more. */
  unconfirmedRules: map({
    type: oneOf('unconfirmedRules'),
    records: array(wireRecordSchema, RECORDS_PER_FRAME_MAX, 1),
  }),
  /** In a user's own pool: a hash of each section of the shared values that this side has. */
  digests: map({
    type: oneOf('digests'),
    sections: array(tuple(section, bytes(16)), SHARED_SECTIONS_MAX),
  }),
  /** In a user's own pool: shared values that the other side may lack. */
  values: map({
    type: oneOf('values'),
    section,
    values: array(sharedValueSchema, SHARED_SECTION_VALUES_MAX, 1),
  }),
  /** In a user's own pool: the answer to `digests` is complete. */
  valuesSent: map({ type: oneOf('valuesSent') }),
  /** The blocks of a file that this side has: their number, and one page of the bitfield. */
  have: map(
    { type: oneOf('have'), root, blocks: uint(), from: blockIndex, bits: bytesUpTo(32 * 1024) },
    /** 1 if this side serves the file here only because of a whisper, 0 if it serves the whole pool. */
    { whispered: oneOf(0, 1) },
  ),
  /** Asks which blocks of these files the other side has. */
  seek: map(
    { type: oneOf('seek'), roots: array(root, 256, 1) },
    /** The other side also answers for the files that it lacks. */
    { all: oneOf(1) },
  ),
  /** Asks for one block. The other side sends it on a bulk channel with this transfer number. */
  request: map(
    { type: oneOf('request'), transfer: uint(2 ** 32 - 1), root, block: blockIndex },
    /** The other side may name another block instead. */
    { any: oneOf(1) },
  ),
  /** The Merkle proof of a block that follows on a bulk channel. Without `hashes`, the block will not be sent. */
  proof: map(
    { type: oneOf('proof'), transfer: uint(2 ** 32 - 1) },
    { hashes: array(bytes(32), PROOF_HASHES_MAX), instead: blockIndex },
  ),
  cancel: map({ type: oneOf('cancel'), transfer: uint(2 ** 32 - 1) }),
  /** This side has too little free space to download the file. */
  noRoom: map({ type: oneOf('noRoom'), root }),
  /** Asks for the leaves of a file from block `from` on, a multiple of LEAVES_PER_FRAME_MAX. */
  askLeaves: map({ type: oneOf('askLeaves'), transfer: uint(2 ** 32 - 1), root, from: blockIndex }),
  /** The answer to `askLeaves`, with the proof of the first leaf. A refusal has no leaves. */
  leaves: map({
    type: oneOf('leaves'),
    transfer: uint(2 ** 32 - 1),
    leaves,
    hashes: array(bytes(32), PROOF_HASHES_MAX),
  }),
  /** This side is hashing a file, and serves its first `blocks` to requests that name `id` as the root. */
  draft: map(
    { type: oneOf('draft'), id: root, blocks: blockIndex },
    /** A stream has no size. The leaves are those of the blocks that are new since the last `draft`. */
    { size: uint(FILE_BYTES_MAX), leaves },
  ),
  /** The draft is served no more. With `file`, the offer of that file follows. */
  draftEnd: map(
    { type: oneOf('draftEnd'), id: root },
    { file: map({ root, size: uint(FILE_BYTES_MAX) }) },
  ),
  /** Signals for extra connections, see extra-frames.ts. */
  extra: map({ type: oneOf('extra'), signals: array(bytesUpTo(SIGNAL_BODY_BYTES_MAX), 32, 1) }),
  /**
   * The neighbours with which this side is connected directly, whether it relays for others now, and whether it
   * has chosen the other side as a neighbour.
   */
  links: map({
    type: oneOf('links'),
    devices: array(device, LINKS_MAX),
    relays: flag,
    wants: flag,
  }),
  /** A sealed signal on its way from the first device of `passed` to the last one of `ahead`. */
  signal: map({
    type: oneOf('signal'),
    passed: array(device, SIGNAL_HOPS_MAX, 1),
    ahead: array(device, SIGNAL_HOPS_MAX, 1),
    body: bytesUpTo(SIGNAL_BODY_BYTES_MAX, 1),
  }),
  /** Asks those who have one of these files to connect to `from`, which the `relays` reach. It crosses `hops` connections. */
  locate: map({
    type: oneOf('locate'),
    id: bytes(16),
    from: device,
    roots: array(root, LOCATED_FILES_MAX, 1),
    relays: array(device, LOCATE_RELAYS_MAX),
    hops: uint(SIGNAL_HOPS_MAX),
  }),
  /** Opens a circuit, see circuit.ts. The relay `via` passes it on unchanged. */
  circuitOffer: map({
    type: oneOf('circuitOffer'),
    circuit,
    from: device,
    to: device,
    via: device,
    key: bytes(65),
    time: uint(),
    poolHead: headSchema,
    sig: bytes(64),
  }),
  circuitAnswer: map({
    type: oneOf('circuitAnswer'),
    circuit,
    key: bytes(65),
    poolHead: headSchema,
    sig: bytes(64),
  }),
  /** A piece of the circuit's control lane. */
  circuitData: map({
    type: oneOf('circuitData'),
    circuit,
    piece: bytesUpTo(CHANNEL_FRAME_BYTES_MAX, 1),
  }),
  /** The relay has passed on this many bytes of a lane, and accepts as many more. */
  circuitCredit: map({
    type: oneOf('circuitCredit'),
    circuit,
    lane: oneOf('control', 'bulk'),
    bytes: uint(),
  }),
  circuitEnd: map({ type: oneOf('circuitEnd'), circuit }),
  /** What `from` does now, for the whole pool; see live/announcement.ts. An empty body withdraws it. */
  announcement: map({
    type: oneOf('announcement'),
    from: device,
    topic,
    time: uint(),
    life: uint(ANNOUNCEMENT_LIFE_MAX_MS),
    body: bytesUpTo(ANNOUNCEMENT_BYTES_MAX),
    sig: bytes(64),
  }),
  /** A frame of a call, a broadcast or a whiteboard, which the files in live/ read. */
  live: map({ type: oneOf('live'), topic, body: bytesUpTo(LIVE_FRAME_BYTES_MAX) }),
  /** Inside a circuit, with the number of `bulk` frames that this side has sent so far. */
  ping: map({ type: oneOf('ping'), time: uint() }, { bulk: uint() }),
  pong: map({ type: oneOf('pong'), time: uint() }),
});
export type ChannelFrame = SchemaType<typeof channelFrameSchema>;

export function decodeChannelFrame(frame: Bytes): Result<ChannelFrame> {
  return decodeCbor(frame, channelFrameSchema, CHANNEL_FRAME_BYTES_MAX);
}

/** Like decodeChannelFrame, for a frame that may come from a newer version. */
export function readChannelFrame(frame: Bytes): Result<ChannelFrame> {
  return readFrame(frame, channelFrameSchema, CHANNEL_FRAME_BYTES_MAX);
}

/**
 * What each side signs once the channel is open: it binds the connection to both devices and both session
 * descriptions.
 */
export interface Binding {
  readonly pool: Bytes;
  readonly from: Bytes;
  readonly to: Bytes;
  readonly connection: Bytes;
  /** SHA-256 of the SDP bytes of offer and answer. */
  readonly offer: Bytes;
  readonly answer: Bytes;
  readonly poolHead: readonly [number, Bytes];
}

export function bindingSignInput(binding: Binding): Bytes {
  return signInput('head', encodeCbor(binding));
}
