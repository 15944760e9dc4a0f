// The announcement of a broadcast, and the frames with which its devices form a tree and pass packets on.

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
/** `first` and `last` say which pieces begin and end a chunk. */
export const CHUNK_FLAGS = { video: 1, key: 2, first: 4, last: 8 } as const;
export const BROADCAST_DEPTH_MAX = 32;
export const LISTENERS_MAX = 100_000;

const id = bytes(16);
const sig = bytes(64);
const slots = uint(BROADCAST_COPIES_MAX);
const depth = uint(BROADCAST_DEPTH_MAX);
const codec = text(64, 'required');
/** What WebCodecs calls the description of a decoder's configuration. */
const description = { description: bytesUpTo(1024) };

/** [device, rank]: a device that takes another listener. The lower the rank, the better. */
const placeSchema = tuple(bytes(32), uint(2 * BROADCAST_DEPTH_MAX));
export type Place = SchemaType<typeof placeSchema>;
const places = array(placeSchema, BROADCAST_PLACES_MAX);

const broadcastSchema = map(
  {
    id,
    title: text(BROADCAST_TITLE_BYTES_MAX),
    relays: oneOf('members', 'owners', 'nobody'),
    recorded: oneOf(0, 1),
    /** Listeners need a ticket. */
    closed: oneOf(0, 1),
    listeners: uint(LISTENERS_MAX),
    places,
  },
  {
    audio: map({ codec, sampleRate: uint(192_000), channels: uint(8) }, description),
    video: map({ codec, width: uint(4096), height: uint(4096) }, description),
    /** Nobody answers a film, so listeners may wait longer before they play it. */
    film: uint(1),
  },
);
export type AnnouncedBroadcast = SchemaType<typeof broadcastSchema>;

/** [flags, timestamp in microseconds, data] */
const pieceSchema = tuple(uint(255), uint(), bytesUpTo(BROADCAST_PACKET_BYTES_MAX));
export type Piece = SchemaType<typeof pieceSchema>;

const packetSchema = map(
  {
    seq: uint(),
    /** By the source's clock. */
    time: uint(),
    pieces: array(pieceSchema, PIECES_PER_PACKET_MAX),
  },
  /** The packet's number in its lane. It has one of the two. */
  { sound: uint(), picture: uint() },
);
export type Packet = SchemaType<typeof packetSchema>;

export const frameSchema = union('type', {
  /** Asks whether the other side could be this side's parent. `slots`: how many children this side can serve. */
  seek: map({ type: oneOf('seek'), id, slots }),
  /** The answer to `seek`. `seq` and `time` are those of this side's newest packet, and `loss` is in percent. */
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
  /** Asks for the sound after the seq `after`, and the pictures after the number `picture`. Both are 0 at first. */
  join: map({ type: oneOf('join'), id, slots, after: uint(), picture: uint() }, { ticket: sig }),
  /** From a parent or a child. `instead` has taken the child's place, and can be its parent. */
  leave: map({ type: oneOf('leave'), id }, { instead: bytes(32) }),
  /** `body` is a Packet. `depth`, `delay` (ms) and `loss` (percent) describe the way from the source to the sender. */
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
  /** The child has this packet, and so all that its parent has sent before it. */
  got: map({ type: oneOf('got'), id, seq: uint() }),
  /** The child's newest packet, and what it knows of itself and the devices below it. */
  ack: map(
    { type: oneOf('ack'), id, seq: uint(), slots, listeners: uint(LISTENERS_MAX), places },
    {
      withGaps: uint(LISTENERS_MAX),
      withFewerPictures: uint(LISTENERS_MAX),
      weak: uint(1),
    },
  ),
  askTicket: map({ type: oneOf('askTicket'), id }),
  /** A refusal has no signature. */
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
