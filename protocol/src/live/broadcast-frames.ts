// Defines the announcement of a broadcast, and the frames with which its devices form a tree and forward packets.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeKnownFields } from '../encoding/cbor.ts';
import { signInput } from '../encoding/hash.ts';
import { readFrame } from '../encoding/read-frame.ts';
import type { Result } from '../encoding/result.ts';
import {
  array,
  bytes,
  bytesUpTo,
  map,
  oneOf,
  type SchemaType,
  text,
  tuple,
  uint,
  union,
} from '../encoding/schema.ts';
import {
  ANNOUNCEMENT_BYTES_MAX,
  BROADCAST_COPIES_MAX,
  BROADCAST_PACKET_BYTES_MAX,
  BROADCAST_PLACES_MAX,
  BROADCAST_TITLE_BYTES_MAX,
  LIVE_FRAME_BYTES_MAX,
} from '../limits.ts';

export const PIECES_PER_PACKET_MAX = 64;
/** `first` and `last` mark the pieces that begin and end a chunk of encoded media. */
export const CHUNK_FLAGS = { video: 1, key: 2, first: 4, last: 8 } as const;
export const BROADCAST_DEPTH_MAX = 32;
export const LISTENERS_MAX = 100_000;

const id = bytes(16);
const sig = bytes(64);
const slots = uint(BROADCAST_COPIES_MAX);
const depth = uint(BROADCAST_DEPTH_MAX);
const codec = text(64, 'required');
/** This field is the `description` of a WebCodecs decoder configuration. */
const description = { description: bytesUpTo(1024) };

/** A place is [device, rank] and names a device that can serve another listener. A lower rank is better. */
const placeSchema = tuple(bytes(32), uint(2 * BROADCAST_DEPTH_MAX));
export type Place = SchemaType<typeof placeSchema>;
const places = array(placeSchema, BROADCAST_PLACES_MAX);

const broadcastSchema = map(
  {
    id,
    title: text(BROADCAST_TITLE_BYTES_MAX),
    relays: oneOf('members', 'owners', 'nobody'),
    recorded: oneOf(0, 1),
    /** In a closed broadcast, each listener needs a ticket from the source. */
    closed: oneOf(0, 1),
    listeners: uint(LISTENERS_MAX),
    places,
  },
  {
    audio: map({ codec, sampleRate: uint(192_000), channels: uint(8) }, description),
    video: map({ codec, width: uint(4096), height: uint(4096) }, description),
    /** A film is not interactive, so listeners may buffer longer before they play it. */
    film: uint(1),
  },
);
export type AnnouncedBroadcast = SchemaType<typeof broadcastSchema>;

/** A piece is [flags, timestamp in microseconds, data]. */
const pieceSchema = tuple(uint(255), uint(), bytesUpTo(BROADCAST_PACKET_BYTES_MAX));
export type Piece = SchemaType<typeof pieceSchema>;

const packetSchema = map(
  {
    seq: uint(),
    /** The time is by the clock of the broadcast's source. */
    time: uint(),
    pieces: array(pieceSchema, PIECES_PER_PACKET_MAX),
  },
  /** Audio and video packets are numbered separately. A packet has exactly one of these two numbers. */
  { sound: uint(), picture: uint() },
);
export type Packet = SchemaType<typeof packetSchema>;

export const frameSchema = union('type', {
  /**
   * Asks whether the receiver could be the sender's parent in the tree. `slots` is the number of children that the
   * sender can serve.
   */
  seek: map({ type: oneOf('seek'), id, slots }),
  /** Answers `seek`. `seq` and `time` are those of the sender's newest packet, and `loss` is in percent. */
  offer: map({
    type: oneOf('offer'),
    id,
    place: oneOf('free', 'instead', 'none'),
    depth,
    slots,
    seq: uint(),
    time: uint(),
    loss: uint(100),
  }),
  /**
   * Asks for the audio packets after the seq `after`, and the video packets after the number `picture`. A new listener
   * sends 0 for both.
   */
  join: map({ type: oneOf('join'), id, slots, after: uint(), picture: uint() }, { ticket: sig }),
  /**
   * A parent or a child ends their relation. `instead` names the device that has taken the child's place, which the
   * child can ask to be its parent.
   */
  leave: map({ type: oneOf('leave'), id }, { instead: bytes(32) }),
  /** `body` is a Packet. `depth`, `delay` (ms) and `loss` (percent) describe the path from the source to the sender. */
  packet: map(
    {
      type: oneOf('packet'),
      id,
      body: bytesUpTo(LIVE_FRAME_BYTES_MAX),
      sig,
      depth,
      delay: uint(),
    },
    { loss: uint(100) },
  ),
  /** A child confirms this packet, and thereby all packets that its parent sent earlier. */
  got: map({ type: oneOf('got'), id, seq: uint() }),
  /** A child reports its newest packet, and figures about itself and the devices below it in the tree. */
  ack: map(
    { type: oneOf('ack'), id, seq: uint(), slots, listeners: uint(LISTENERS_MAX), places },
    {
      withGaps: uint(LISTENERS_MAX),
      withFewerPictures: uint(LISTENERS_MAX),
      weak: uint(1),
    },
  ),
  askTicket: map({ type: oneOf('askTicket'), id }),
  /** The source refuses a ticket by omitting `sig`. */
  ticket: map({ type: oneOf('ticket'), id }, { sig }),
});
export type BroadcastFrame = SchemaType<typeof frameSchema>;

export function readBroadcast(body: Bytes): Result<AnnouncedBroadcast> {
  return decodeKnownFields(body, broadcastSchema, ANNOUNCEMENT_BYTES_MAX);
}

export function readBroadcastFrame(body: Bytes): Result<BroadcastFrame> {
  return readFrame(body, frameSchema, LIVE_FRAME_BYTES_MAX);
}

export function readPacket(body: Bytes): Result<Packet> {
  return decodeKnownFields(body, packetSchema, LIVE_FRAME_BYTES_MAX);
}

export function packetSignInput(pool: Bytes, broadcast: Bytes, body: Bytes): Bytes {
  return signInput('packet', pool, broadcast, body);
}

export function ticketSignInput(pool: Bytes, broadcast: Bytes, device: Bytes): Bytes {
  return signInput('ticket', pool, broadcast, device);
}
