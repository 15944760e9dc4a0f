// The messages between two nodes about their clients: presence, signals for a device that is connected to the other node, and pairing of
// two devices at different nodes. Deterministic CBOR with a version and a size limit.

import {
  array,
  type Bytes,
  bytes,
  bytesUpTo,
  encodeCbor,
  findingsSchema,
  map,
  nodeFiguresSchema,
  oneOf,
  PAIRING_BODY_BYTES_MAX,
  PAIRING_CODE_CHARS,
  type Result,
  readFrame,
  refSchema,
  relayFaultSchema,
  type SchemaType,
  SIGNAL_BODY_BYTES_MAX,
  text,
  tuple,
  uint,
  union,
} from '@rockpool/protocol';
import { KNOWN_PEERS_MAX, peerCardSchema } from '@rockpool/protocol/app';
import { choiceSchema, heartbeatSchema, holdersSchema } from './mailbox-heartbeat.ts';

export const NODE_MESSAGE_BYTES_MAX = 64 * 1024;
/** Entries in one message: about 130 bytes each. */
export const PRESENCE_ENTRIES_PER_MESSAGE_MAX = 400;
/** Messages that one full state may take: enough if every socket of a node watches 64 pools. */
export const RESET_PARTS_MAX = 2048;

/** The latest time that a Date can hold. */
const DATE_MAX_MS = 8.64e15;

/** Accounts with failed connections that a node remembers. */
export const UNCONNECTED_MAX = 200;

const v = oneOf(1);
/** Identifies the sender's data directory (incarnation) and its current run (boot). */
const source = { incarnation: bytes(16), boot: uint() };
/** [pool, user, device, since]: a device is online in a pool, at the sender, since this time (ms). */
const onlineEntry = tuple(refSchema, refSchema, bytes(32), uint());
/** The same, and 1 if the device came online or 0 if it went offline. */
const changeEntry = tuple(refSchema, refSchema, bytes(32), uint(), oneOf(0, 1));

const nodeMessageSchema = union('type', {
  /** All devices that are online at the sender, after delta `seq`. Replaces what the receiver knew. */
  reset: map({
    v,
    type: oneOf('reset'),
    ...source,
    seq: uint(),
    part: uint(RESET_PARTS_MAX - 1),
    parts: uint(RESET_PARTS_MAX),
    devices: array(onlineEntry, PRESENCE_ENTRIES_PER_MESSAGE_MAX),
  }),
  delta: map({
    v,
    type: oneOf('delta'),
    ...source,
    seq: uint(),
    changes: array(changeEntry, PRESENCE_ENTRIES_PER_MESSAGE_MAX, 1),
  }),
  /** Renews the sender's lease. `seq` is its newest delta, so that the receiver notices a lost one. */
  lease: map({ v, type: oneOf('lease'), ...source, seq: uint() }),
  /** Asks the receiver for a reset. */
  ask: map({ v, type: oneOf('ask') }),
  /** For a device that is connected to the receiver. The body is encrypted by the devices. */
  signal: map({
    v,
    type: oneOf('signal'),
    pool: refSchema,
    user: refSchema,
    from: bytes(32),
    to: bytes(32),
    body: bytesUpTo(SIGNAL_BODY_BYTES_MAX, 1),
  }),
  /** Asks whether a new device waits at the receiver under this code. The answer is `met`, or `part` for no. */
  meet: map({ v, type: oneOf('meet'), id: bytes(16), code: text(PAIRING_CODE_CHARS) }),
  /** The devices are paired; `address` is that of the new device. */
  met: map({ v, type: oneOf('met'), id: bytes(16), address: text(64) }),
  /** A message from one paired device to the other. */
  pass: map({
    v,
    type: oneOf('pass'),
    id: bytes(16),
    body: bytesUpTo(PAIRING_BODY_BYTES_MAX, 1),
  }),
  /** The sender's device has left the pairing. */
  part: map({ v, type: oneOf('part'), id: bytes(16) }),
  /** All peers of an app's room that are connected to the sender. */
  room: map({
    v,
    type: oneOf('room'),
    room: bytes(32),
    cards: array(peerCardSchema, KNOWN_PEERS_MAX),
  }),
  /** Asks for that of each room. */
  askRooms: map({ v, type: oneOf('askRooms') }),
  roomSignal: map({
    v,
    type: oneOf('roomSignal'),
    room: bytes(32),
    from: bytes(32),
    to: bytes(32),
    body: bytesUpTo(SIGNAL_BODY_BYTES_MAX, 1),
  }),
  /** Asks for a report, for the administrators' page. Without `level`, a node of 0.5.0 leaves out `unconnected` and `alerts`. */
  askReport: map({ v, type: oneOf('askReport'), id: bytes(16) }, { level: uint() }),
  /** `away`: peers that the sender does not reach. `committed` and `applied` are sums of the indexes of all groups. */
  report: map(
    {
      v,
      type: oneOf('report'),
      id: bytes(16),
      ready: oneOf(0, 1),
      away: uint(),
      committed: uint(),
      applied: uint(),
      figures: nodeFiguresSchema,
      findings: findingsSchema,
    },
    {
      unconnected: array(tuple(text(16), relayFaultSchema), UNCONNECTED_MAX),
      /** Of a node with a webhook: what was open after the newest alert, and its own failed deliveries in a row. */
      alerts: map({ sentMs: uint(), open: findingsSchema, failures: uint() }),
    },
  ),
  /** A client has shown the sender a link of this chain that the cluster lacks. */
  lost: map({
    v,
    type: oneOf('lost'),
    chain: bytes(32),
    since: uint(DATE_MAX_MS),
    restore: oneOf(0, 1),
  }),
  /** The operator wants to hear no more of the chains that were shown so far. */
  lostDismissed: map({ v, type: oneOf('lostDismissed') }),
  /** A heartbeat that the sender has got from a mailbox, and the newest choice that it knows. With neither: the sender takes `copy` and `holders`. */
  mailbox: map(
    { v, type: oneOf('mailbox') },
    { beat: heartbeatSchema, choice: choiceSchema, holders: holdersSchema },
  ),
});
export type NodeMessage = SchemaType<typeof nodeMessageSchema>;
/** What a node sends about the devices that are connected to it. */
export type PresenceUpdate = Extract<NodeMessage, { type: 'reset' | 'delta' | 'lease' }>;
export type PresenceMessage = PresenceUpdate | Extract<NodeMessage, { type: 'ask' }>;
export type SignalMessage = Extract<NodeMessage, { type: 'signal' }>;
export type PairingMessage = Extract<NodeMessage, { type: 'meet' | 'met' | 'pass' | 'part' }>;
export type RoomMessage = Extract<NodeMessage, { type: 'room' | 'askRooms' | 'roomSignal' }>;
export type ReportMessage = Extract<NodeMessage, { type: 'askReport' | 'report' }>;
export type LostMessage = Extract<NodeMessage, { type: 'lost' | 'lostDismissed' }>;
export type MailboxMessage = Extract<NodeMessage, { type: 'mailbox' }>;
export type OnlineEntry = SchemaType<typeof onlineEntry>;
export type ChangeEntry = SchemaType<typeof changeEntry>;

export function encodeNodeMessage(message: NodeMessage): Bytes {
  return encodeCbor(message);
}

/** Ignores unknown fields, and refuses an unknown type with PROTOCOL_UNKNOWN_FRAME. Never throws. */
export function decodeNodeMessage(message: Bytes): Result<NodeMessage> {
  return readFrame(message, nodeMessageSchema, NODE_MESSAGE_BYTES_MAX);
}
