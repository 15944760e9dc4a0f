// Defines the frames on the control channel of a peer connection, which is ordered and reliable. Each frame is a
// deterministic CBOR map of at most 64 KiB. File blocks are sent on bulk channels, in the binary frames of
// block-frame.ts.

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

/** A vector entry is [device, incarnation, next seq], and names the first record of one device's log that the sender lacks. */
export const vectorEntrySchema = tuple(bytes(32), bytes(16), uint());
export type VectorEntry = SchemaType<typeof vectorEntrySchema>;

export const wireRecordSchema = map(
  { record: bytesUpTo(RECORD_HEADER_BYTES_MAX + 64) },
  { salt: bytes(SALT_BYTES), body: bytesUpTo(RECORD_BODY_BYTES_MAX) },
);
export type WireRecord = SchemaType<typeof wireRecordSchema>;

/** Says how many records of a log each recipient has, as [device, incarnation, list of [recipient, length]]. */
export const deliveredLogSchema = tuple(
  bytes(32),
  bytes(16),
  array(tuple(uint(), uint()), DELIVERY_RECIPIENTS_MAX),
);
export type DeliveredLog = SchemaType<typeof deliveredLogSchema>;

const section = text(SHARED_SECTION_NAME_BYTES_MAX);
/** A shared value is [key, version, value]. */
export const sharedValueSchema = tuple(
  text(SHARED_KEY_BYTES_MAX),
  uint(),
  bytesUpTo(SHARED_VALUE_BYTES_MAX),
);
export type SharedValue = SchemaType<typeof sharedValueSchema>;

export const channelFrameSchema = union('type', {
  /** Each side sends `hello` first, to prove which device it is and to name the newest head of the pool's chain that it knows. */
  hello: map({
    type: oneOf('hello'),
    version: uint(),
    device: bytes(32),
    /** The signature covers bindingSignInput. */
    sig: bytes(64),
    poolHead: headSchema,
  }),
  /**
   * Names the next record that the sender needs from each device's log. The frame is sent after `hello`, and again on
   * request.
   */
  vector: map({
    type: oneOf('vector'),
    entries: array(vectorEntrySchema, VECTOR_ENTRIES_MAX),
  }),
  /** Carries records. Records of the same log are in the order of that log. */
  records: map({
    type: oneOf('records'),
    records: array(wireRecordSchema, RECORDS_PER_FRAME_MAX, 1),
  }),
  /** Asks for those records of the listed logs that the sender lacks and has not been sent yet. */
  want: map({
    type: oneOf('want'),
    logs: array(tuple(bytes(32), bytes(16)), VECTOR_ENTRIES_MAX, 1),
  }),
  /** Asks for records whose bodies the sender lacks. The answer is a `records` frame (CLI-21). */
  bodies: map({ type: oneOf('bodies'), ids: array(bytes(32), RECORDS_PER_FRAME_MAX, 1) }),
  /** Asks for one page of a log: the newest records, or the records before the seq `before`. */
  page: map({ type: oneOf('page'), device: bytes(32), incarnation: bytes(16) }, { before: uint() }),
  /** Answers `page` with consecutive records, which need not continue the part of the log that the receiver has. */
  early: map({
    type: oneOf('early'),
    records: array(wireRecordSchema, RECORDS_PER_FRAME_MAX, 1),
  }),
  /** Carries records that the sender stores beyond a gap in their log, and that the receiver's vector lacks. */
  loose: map({
    type: oneOf('loose'),
    records: array(wireRecordSchema, RECORDS_PER_FRAME_MAX, 1),
  }),
  /**
   * For each log in which the sender still awaits record bodies, gives the seq of the first such record. Each `awaited`
   * frame replaces the previous frame.
   */
  awaited: map({ type: oneOf('awaited'), logs: array(vectorEntrySchema, VECTOR_ENTRIES_MAX) }),
  /** Reports what the sender knows about which recipients have these logs. */
  delivered: map({
    type: oneOf('delivered'),
    logs: array(deliveredLogSchema, DELIVERY_LOGS_PER_FRAME_MAX, 1),
  }),
  /**
   * Carries a chain entry that ends a membership or revokes a device, because the receiver may be unable to read the
   * entry from a node.
   */
  removal: map({ type: oneOf('removal'), envelope: bytesUpTo(ENVELOPE_BYTES_MAX, 1) }),
  /**
   * Reports how many records the sender stores of logs that a removal has ended at an earlier record. The receiver may
   * rule on the unconfirmed records beyond that end.
   */
  unconfirmed: map({
    type: oneOf('unconfirmed'),
    logs: array(vectorEntrySchema, RULING_LOGS_MAX, 1),
  }),
  /** Asks for the unconfirmed records of one log, from the given seq on. */
  askUnconfirmed: map({ type: oneOf('askUnconfirmed'), log: vectorEntrySchema }),
  /** Answers `askUnconfirmed` with one page of records, which may be empty. */
  unconfirmedRecords: map({
    type: oneOf('unconfirmedRecords'),
    records: array(wireRecordSchema, RECORDS_PER_FRAME_MAX),
  }),
  /** Carries unconfirmed pool settings that hide the history or keep messages longer. */
  unconfirmedRules: map({
    type: oneOf('unconfirmedRules'),
    records: array(wireRecordSchema, RECORDS_PER_FRAME_MAX, 1),
  }),
  /** Carries a hash of each section of shared values that the sender has. Only a user's own pool uses this frame. */
  digests: map({
    type: oneOf('digests'),
    sections: array(tuple(section, bytes(16)), SHARED_SECTIONS_MAX),
  }),
  /** Carries shared values that the receiver may lack. Only a user's own pool uses this frame. */
  values: map({
    type: oneOf('values'),
    section,
    values: array(sharedValueSchema, SHARED_SECTION_VALUES_MAX, 1),
  }),
  /** Marks the end of the answer to `digests`. Only a user's own pool uses this frame. */
  valuesSent: map({ type: oneOf('valuesSent') }),
  /** Says which blocks of a file the sender has: their number, and one page of the bitfield. */
  have: map(
    { type: oneOf('have'), root, blocks: uint(), from: blockIndex, bits: bytesUpTo(32 * 1024) },
    /**
     * `whispered` is 1 if the sender serves the file to this peer only because of a whisper, and 0 if it serves the
     * whole pool.
     */
    { whispered: oneOf(0, 1) },
  ),
  /** Asks which blocks of these files the receiver has. */
  seek: map(
    { type: oneOf('seek'), roots: array(root, 256, 1) },
    /** With `all`, the receiver also answers for the files that it lacks. */
    { all: oneOf(1) },
  ),
  /** Asks for one block. The receiver sends the block on a bulk channel with this transfer number. */
  request: map(
    { type: oneOf('request'), transfer: uint(2 ** 32 - 1), root, block: blockIndex },
    /** With `any`, the receiver may choose another block instead. */
    { any: oneOf(1) },
  ),
  /** Carries the Merkle proof of a block that follows on a bulk channel. Without `hashes`, the block will not be sent. */
  proof: map(
    { type: oneOf('proof'), transfer: uint(2 ** 32 - 1) },
    { hashes: array(bytes(32), PROOF_HASHES_MAX), instead: blockIndex },
  ),
  cancel: map({ type: oneOf('cancel'), transfer: uint(2 ** 32 - 1) }),
  /** The sender has too little free space to download the file. */
  noRoom: map({ type: oneOf('noRoom'), root }),
  /** Asks for a file's leaf hashes from block `from` on, which must be a multiple of LEAVES_PER_FRAME_MAX. */
  askLeaves: map({ type: oneOf('askLeaves'), transfer: uint(2 ** 32 - 1), root, from: blockIndex }),
  /** Answers `askLeaves` with the leaf hashes and the proof of the first leaf. A refusal has no leaves. */
  leaves: map({
    type: oneOf('leaves'),
    transfer: uint(2 ** 32 - 1),
    leaves,
    hashes: array(bytes(32), PROOF_HASHES_MAX),
  }),
  /**
   * Offers a prefetch: the sender is still hashing a file, and already serves its first `blocks` blocks to requests
   * that name `id` as the root.
   */
  draft: map(
    { type: oneOf('draft'), id: root, blocks: blockIndex },
    /**
     * `size` is absent if the file is a stream. `leaves` has the hashes of the blocks that are new since the last
     * `draft` frame.
     */
    { size: uint(FILE_BYTES_MAX), leaves },
  ),
  /** Ends the prefetch. If `file` is present, the offer of that file follows. */
  draftEnd: map(
    { type: oneOf('draftEnd'), id: root },
    { file: map({ root, size: uint(FILE_BYTES_MAX) }) },
  ),
  /** Carries signals for extra connections; see extra-frames.ts. */
  extra: map({ type: oneOf('extra'), signals: array(bytesUpTo(SIGNAL_BODY_BYTES_MAX), 32, 1) }),
  /**
   * Lists the devices to which the sender is directly connected. `relays` says whether the sender currently relays for
   * others, and `wants` whether it has chosen the receiver as a neighbour.
   */
  links: map({
    type: oneOf('links'),
    devices: array(device, LINKS_MAX),
    relays: flag,
    wants: flag,
  }),
  /** Forwards an encrypted signal from the first device in `passed` to the last device in `ahead`. */
  signal: map({
    type: oneOf('signal'),
    passed: array(device, SIGNAL_HOPS_MAX, 1),
    ahead: array(device, SIGNAL_HOPS_MAX, 1),
    body: bytesUpTo(SIGNAL_BODY_BYTES_MAX, 1),
  }),
  /**
   * Asks devices that have one of these files to connect to `from`, which can be reached through `relays`. The frame
   * crosses up to `hops` connections.
   */
  locate: map({
    type: oneOf('locate'),
    id: bytes(16),
    from: device,
    roots: array(root, LOCATED_FILES_MAX, 1),
    relays: array(device, LOCATE_RELAYS_MAX),
    hops: uint(SIGNAL_HOPS_MAX),
  }),
  /** Opens a circuit (see circuit.ts). The relaying device `via` forwards the offer unchanged. */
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
  /** Carries one piece of a circuit's control lane. */
  circuitData: map({
    type: oneOf('circuitData'),
    circuit,
    piece: bytesUpTo(CHANNEL_FRAME_BYTES_MAX, 1),
  }),
  /** The relaying device has forwarded this many bytes of a lane, and accepts as many more. */
  circuitCredit: map({
    type: oneOf('circuitCredit'),
    circuit,
    lane: oneOf('control', 'bulk'),
    bytes: uint(),
  }),
  circuitEnd: map({ type: oneOf('circuitEnd'), circuit }),
  /** Tells the whole pool what the device `from` is doing; see live/announcement.ts. An empty body withdraws the announcement. */
  announcement: map({
    type: oneOf('announcement'),
    from: device,
    topic,
    time: uint(),
    life: uint(ANNOUNCEMENT_LIFE_MAX_MS),
    body: bytesUpTo(ANNOUNCEMENT_BYTES_MAX),
    sig: bytes(64),
  }),
  /** Wraps a frame of a call, a broadcast or a whiteboard. The files in live/ decode the body. */
  live: map({ type: oneOf('live'), topic, body: bytesUpTo(LIVE_FRAME_BYTES_MAX) }),
  /** Inside a circuit, `bulk` gives the number of bulk frames that the sender has sent so far. */
  ping: map({ type: oneOf('ping'), time: uint() }, { bulk: uint() }),
  pong: map({ type: oneOf('pong'), time: uint() }),
});
export type ChannelFrame = SchemaType<typeof channelFrameSchema>;

export function decodeChannelFrame(frame: Bytes): Result<ChannelFrame> {
  return decodeCbor(frame, channelFrameSchema, CHANNEL_FRAME_BYTES_MAX);
}

/** Works like decodeChannelFrame, but tolerates a frame from a newer version. */
export function readChannelFrame(frame: Bytes): Result<ChannelFrame> {
  return readFrame(frame, channelFrameSchema, CHANNEL_FRAME_BYTES_MAX);
}

/**
 * Each side signs these fields once the channel is open, which binds the connection to both devices and both session
 * descriptions.
 */
export interface Binding {
  readonly pool: Bytes;
  readonly from: Bytes;
  readonly to: Bytes;
  readonly connection: Bytes;
  /** `offer` and `answer` are SHA-256 hashes of the SDP bytes. */
  readonly offer: Bytes;
  readonly answer: Bytes;
  readonly poolHead: readonly [number, Bytes];
}

export function bindingSignInput(binding: Binding): Bytes {
  return signInput('head', encodeCbor(binding));
}
