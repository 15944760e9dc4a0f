// Defines the frames of an app's socket, and the signals between an app's peers. An app's socket shares no frame with a
// device's socket, so a pass cannot be used for a device's requests.

import type { SignatureCheck } from '../chain/validated-chain-entry.ts';
import { type Bytes, utf8 } from '../encoding/bytes.ts';
import { signInput, taggedHash } from '../encoding/hash.ts';
import {
  array,
  bytes,
  bytesUpTo,
  map,
  oneOf,
  refSchema,
  type SchemaType,
  text,
  tuple,
  uint,
  union,
} from '../encoding/schema.ts';
import {
  CHAIN_ENTRIES_MAX,
  ENVELOPE_BYTES_MAX,
  ROOM_PEERS_MAX,
  SDP_BYTES_MAX,
  SIGNAL_BODY_BYTES_MAX,
} from '../limits.ts';
import { appPassId, appPassSchema, memberNameSchema } from './pass.ts';

export const APP_SOCKET_PATH = '/ws?app=1';
/** This version is separate from WIRE_VERSION, because apps bundle the module and keep it for years. */
export const APP_WIRE_VERSION = 1;
/** Nodes admit peers independently, so a room may briefly have more than ROOM_PEERS_MAX. */
export const KNOWN_PEERS_MAX = 4 * ROOM_PEERS_MAX;
/** The maximum number of user chains that one request lists. A node sends unlisted chains from their first entry. */
export const STORED_CHAINS_MAX = 512;
/** A node adds no more chain entries to an `update` frame that has reached this size. */
export const UPDATE_BYTES = 256 * 1024;
export const APP_FRAME_BYTES_MAX = 4 * UPDATE_BYTES;

/**
 * [APP-7] A peer's card identifies the peer in a room. The `ecdh` key is generated for one call of `join`, and the
 * pass's key signs it for one room.
 */
export const peerCardSchema = map({ pass: appPassSchema, ecdh: bytes(65), sig: bytes(64) });
export type PeerCard = SchemaType<typeof peerCardSchema>;

export function roomHash(pool: Bytes, name: string): Bytes {
  return taggedHash('approom', pool, utf8(name));
}

export function peerIdOf({ pass, ecdh }: Omit<PeerCard, 'sig'>): Bytes {
  return taggedHash('apppeer', appPassId(pass), ecdh);
}

export function cardSignInput(room: Bytes, peer: Bytes): Bytes {
  return signInput('apppeer', room, peer);
}

export function cardCheck(card: PeerCard, room: Bytes): SignatureCheck {
  const message = cardSignInput(room, peerIdOf(card));
  return { kind: 'p256', point: card.pass.key, message, signature: card.sig };
}

export function appSocketSignInput(nonce: Bytes, peer: Bytes): Bytes {
  return signInput('appsocket', nonce, peer);
}

const id = bytes(32);
const body = bytesUpTo(SIGNAL_BODY_BYTES_MAX, 1);
const query = {
  /** `pool` and `users` give the number of entries that the app already has of the pool's chain and of each user's chain. */
  pool: uint(),
  users: array(tuple(id, uint()), STORED_CHAINS_MAX),
  /** The passes of the app's peers. The node answers which of these passes have ended. */
  passes: array(appPassSchema, KNOWN_PEERS_MAX),
};

export const appFrameSchema = union('type', {
  /** `sig` covers appSocketSignInput. The node answers with `peers`, and then `update`. */
  enter: map({ type: oneOf('enter'), room: id, card: peerCardSchema, sig: bytes(64), ...query }),
  /** The node answers with `update`. An app waits for that answer before it sends another `sync`. */
  sync: map({ type: oneOf('sync'), ...query }),
  signal: map({ type: oneOf('signal'), to: id, body }),
  ping: map({ type: oneOf('ping') }),
});
export type AppFrame = SchemaType<typeof appFrameSchema>;
export type AppQuery = Omit<Extract<AppFrame, { type: 'sync' }>, 'type'>;

const links = array(
  map({ envelope: bytesUpTo(ENVELOPE_BYTES_MAX), time: uint() }),
  CHAIN_ENTRIES_MAX + 1,
);
const urls = array(text(300), 16);

export const appNodeFrameSchema = union('type', {
  hello: map({ type: oneOf('hello'), version: uint(), nonce: bytes(32), time: uint() }),
  update: map({
    type: oneOf('update'),
    /**
     * The chain entries that the app lacks according to its query. Each item of `users` is [user, seq of the first
     * entry, entries].
     */
    pool: links,
    users: array(tuple(refSchema, uint(), links), CHAIN_ENTRIES_MAX),
    more: oneOf(0, 1),
    /** The ids of the passes in the app's query that have ended. */
    ended: array(id, KNOWN_PEERS_MAX),
    stun: urls,
    turn: map({ urls, username: text(120), credential: text(200) }),
  }),
  /** Lists the peers that have entered or left the room since the last `peers` frame on this socket. */
  peers: map({
    type: oneOf('peers'),
    up: array(peerCardSchema, KNOWN_PEERS_MAX),
    down: array(id, KNOWN_PEERS_MAX),
  }),
  /** Tells the app that a chain has changed or a pass may have ended. The app then sends `sync`. */
  changed: map({ type: oneOf('changed') }),
  signal: map({ type: oneOf('signal'), from: id, body }),
  pong: map({ type: oneOf('pong') }),
});
export type AppNodeFrame = SchemaType<typeof appNodeFrameSchema>;
export type AppUpdate = Extract<AppNodeFrame, { type: 'update' }>;

/**
 * `seq` grows with each signal that a peer sends. `connection` is the number that the offering peer gave to the
 * connection attempt.
 */
const place = { seq: uint(), connection: uint() };

export const roomSignalSchema = union('type', {
  description: map(
    {
      type: oneOf('description'),
      ...place,
      role: oneOf('offer', 'answer'),
      /** An SDP with several media streams is far larger than an SDP for a data channel alone. */
      sdp: bytesUpTo(64 * SDP_BYTES_MAX, 1),
      member: memberNameSchema,
      /** 1 if the sender can receive media streams. */
      media: oneOf(0, 1),
    },
    { offer: bytes(32) },
  ),
  /** Asks for a new offer: the sender has no connection, and may have missed signals. */
  restart: map({ type: oneOf('restart'), seq: uint() }),
  candidate: map({ type: oneOf('candidate'), ...place, candidate: text(1024), mid: text(64) }),
});
export type RoomSignal = SchemaType<typeof roomSignalSchema>;
