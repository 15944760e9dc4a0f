// Defines the messages between two nodes about their clients: presence, signals for a device that is connected to the
// other node, and pairing of two devices at different nodes. Messages are deterministic CBOR with a version and a size
// limit.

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
import { choiceSchema, heartbeatSchema, inSyncMailboxesSchema } from './mailbox-heartbeat.ts';

export const NODE_MESSAGE_BYTES_MAX = 64 * 1024;
/** A presence entry takes about 130 bytes of a message. */
export const PRESENCE_ENTRIES_PER_MESSAGE_MAX = 400;
/** A full presence list (`reset`) may take this many messages, enough if every socket of a node watches 64 pools. */
export const RESET_PARTS_MAX = 2048;

/** This is the latest time that a Date can represent. */
const DATE_MAX_MS = 8.64e15;

/** A node remembers failed connections for at most this many accounts. */
export const UNCONNECTED_MAX = 200;

const v = oneOf(1);
/** Identifies the sender's data directory (incarnation) and its current run (boot). */
const source = { incarnation: bytes(16), boot: uint() };
/**
 * The entry [pool, user, device, since] says that a device has been online in a pool, at the sending node, since the
 * given time in ms.
 */
const onlineEntry = tuple(refSchema, refSchema, bytes(32), uint());
/** A change has the fields of an online entry, followed by 1 if the device came online or 0 if it went offline. */
const changeEntry = tuple(refSchema, refSchema, bytes(32), uint(), oneOf(0, 1));

const nodeMessageSchema = union('type', {
  /** Lists all devices that are online at the sender after delta `seq`, and replaces what the receiver knew. */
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
  /** Keeps the sender's presence list from expiring. `seq` is its newest delta, so that a lost delta is noticed. */
  lease: map({ v, type: oneOf('lease'), ...source, seq: uint() }),
  /** Asks the receiver for its full presence list, as a `reset` message. */
  ask: map({ v, type: oneOf('ask') }),
  /** Carries a signal for a device that is connected to the receiver. The devices encrypt the body. */
  signal: map({
    v,
    type: oneOf('signal'),
    pool: refSchema,
    user: refSchema,
    from: bytes(32),
    to: bytes(32),
    body: bytesUpTo(SIGNAL_BODY_BYTES_MAX, 1),
  }),
  /** Asks whether a new device is waiting at the receiver under this code. The answer is `met` for yes, or `part` for no. */
  meet: map({ v, type: oneOf('meet'), id: bytes(16), code: text(PAIRING_CODE_CHARS) }),
  /** The devices are paired; `address` is that of the new device. */
  met: map({ v, type: oneOf('met'), id: bytes(16), address: text(64) }),
  /** Carries a message from one paired device to the other. */
  pass: map({
    v,
    type: oneOf('pass'),
    id: bytes(16),
    body: bytesUpTo(PAIRING_BODY_BYTES_MAX, 1),
  }),
  /** The sender's device has left the pairing. */
  part: map({ v, type: oneOf('part'), id: bytes(16) }),
  /** Lists all peers of an app's room that are connected to the sender. */
  room: map({
    v,
    type: oneOf('room'),
    room: bytes(32),
    cards: array(peerCardSchema, KNOWN_PEERS_MAX),
  }),
  /** Asks the receiver to send a `room` message for each of its rooms. */
  askRooms: map({ v, type: oneOf('askRooms') }),
  roomSignal: map({
    v,
    type: oneOf('roomSignal'),
    room: bytes(32),
    from: bytes(32),
    to: bytes(32),
    body: bytesUpTo(SIGNAL_BODY_BYTES_MAX, 1),
  }),
  /**
   * Asks for the receiver's status, for the administrators' page. If `level` (the cluster version) is missing, a node
   * of 0.5.0 leaves `unconnected` and `alerts` out of its `report`.
   */
  askReport: map({ v, type: oneOf('askReport'), id: bytes(16) }, { level: uint() }),
  /**
   * `away` counts the peers that the sender cannot reach. `committed` and `applied` are sums of the indexes of all Raft
   * groups.
   */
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
      /**
       * Only a node with an alert webhook sends this. `open` has the problems that were unresolved after the newest
       * alert, and `failures` counts the node's consecutive failed deliveries.
       */
      alerts: map({ sentMs: uint(), open: findingsSchema, failures: uint() }),
    },
  ),
  /** A client has shown the sender an entry of this chain that the cluster lacks. */
  lost: map({
    v,
    type: oneOf('lost'),
    chain: bytes(32),
    since: uint(DATE_MAX_MS),
    restore: oneOf(0, 1),
  }),
  /** The operator has dismissed the warning about the lost chains that were reported so far. */
  lostDismissed: map({ v, type: oneOf('lostDismissed') }),
  /**
   * Carries a heartbeat that the sender received from a mailbox, and the sender's view of which mailbox is active
   * (`choice`). A message with neither announces that the sender understands the fields `copy` and `holders`.
   */
  mailbox: map(
    { v, type: oneOf('mailbox') },
    { beat: heartbeatSchema, choice: choiceSchema, holders: inSyncMailboxesSchema },
  ),
});
export type NodeMessage = SchemaType<typeof nodeMessageSchema>;
/** A node sends these updates about the devices that are connected to it. */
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
