// The socket of an app, and the signals between its peers. It shares no frame with the socket of a device, so a pass can ask for
// nothing else.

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
/** Apps bundle the module and keep it for years, so this is apart from WIRE_VERSION. */
export const APP_WIRE_VERSION = 1;
/** Nodes admit peers independently, so a room may briefly have more than ROOM_PEERS_MAX. */
export const KNOWN_PEERS_MAX = 4 * ROOM_PEERS_MAX;
/** The users' chains that one request names. A node sends the others from their start. */
export const STORED_CHAINS_MAX = 512;
/** A node adds no further links to an answer of this size. */
export const UPDATE_BYTES = 256 * 1024;
export const APP_FRAME_BYTES_MAX = 4 * UPDATE_BYTES;

/** [APP-7] `ecdh` is made for one call of `join`. The pass's key signs it for one room. */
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
  /** How many links the app has of the pool's chain, and of the chains of users. */
  pool: uint(),
  users: array(tuple(id, uint()), STORED_CHAINS_MAX),
  /** The passes of its peers. */
  passes: array(appPassSchema, KNOWN_PEERS_MAX),
};

export const appFrameSchema = union('type', {
  /** `sig` covers appSocketSignInput. The answer is `peers`, and then `update`. */
  enter: map({ type: oneOf('enter'), room: id, card: peerCardSchema, sig: bytes(64), ...query }),
  /** The answer is `update`. An app waits for it before it asks again. */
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
    /** The links that follow those of the query. Each user's have the seq of the first one. */
    pool: links,
    users: array(tuple(refSchema, uint(), links), CHAIN_ENTRIES_MAX),
    more: oneOf(0, 1),
    /** The ids of those passes of the query that have ended. */
    ended: array(id, KNOWN_PEERS_MAX),
    stun: urls,
    turn: map({ urls, username: text(120), credential: text(200) }),
  }),
  /** Who has entered or left the room since this socket's last such frame. */
  peers: map({
    type: oneOf('peers'),
    up: array(peerCardSchema, KNOWN_PEERS_MAX),
    down: array(id, KNOWN_PEERS_MAX),
  }),
  /** A chain has changed, or a pass may have ended. The app sends `sync`. */
  changed: map({ type: oneOf('changed') }),
  signal: map({ type: oneOf('signal'), from: id, body }),
  pong: map({ type: oneOf('pong') }),
});
export type AppNodeFrame = SchemaType<typeof appNodeFrameSchema>;
export type AppUpdate = Extract<AppNodeFrame, { type: 'update' }>;

/** `seq` grows with each signal of a peer. `connection` is the number that the offering peer gave to the attempt. */
const place = { seq: uint(), connection: uint() };

export const roomSignalSchema = union('type', {
  description: map(
    {
      type: oneOf('description'),
      ...place,
      role: oneOf('offer', 'answer'),
      /** One with several streams is far larger than one for a data channel. */
      sdp: bytesUpTo(64 * SDP_BYTES_MAX, 1),
      member: memberNameSchema,
      /** Whether the sender can take streams. */
      media: oneOf(0, 1),
    },
    { offer: bytes(32) },
  ),
  /** Asks for a new offer: the sender has no connection, and may have missed signals. */
  restart: map({ type: oneOf('restart'), seq: uint() }),
  candidate: map({ type: oneOf('candidate'), ...place, candidate: text(1024), mid: text(64) }),
});
export type RoomSignal = SchemaType<typeof roomSignalSchema>;
