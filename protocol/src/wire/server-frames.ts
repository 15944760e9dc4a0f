// Frames that a node sends to a client over its WebSocket. An answer has the `re` of its request; frames
// without `re` are sent without a request.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor } from '../encoding/cbor.ts';
import { readFrame } from '../encoding/read-frame.ts';
import type { Result } from '../encoding/result.ts';
import {
  array,
  bytes,
  bytesUpTo,
  headSchema,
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
  CHAIN_PAGE_ENTRIES_MAX,
  CHAINS_PER_REQUEST_MAX,
  ENVELOPE_BYTES_MAX,
  FRAME_BYTES_MAX,
  MAILBOX_TICKET_BYTES_MAX,
  MAILBOX_TICKETS_MAX,
  ONLINE_DEVICES_PER_FRAME_MAX,
  PAIRING_BODY_BYTES_MAX,
  PAIRING_CODE_CHARS,
  SIGNAL_BODY_BYTES_MAX,
  USER_POOLS_MAX,
  WATCHED_POOLS_MAX,
} from '../limits.ts';
import { accountPageSchema, operatorFields, overviewSchema } from './admin-frames.ts';

const re = uint(2 ** 32 - 1);
const chainName = oneOf('user', 'pool');

/** A link as it is stored and sent: the envelope's bytes and the time of its log entry. */
export const storedChainEntrySchema = map({
  envelope: bytesUpTo(ENVELOPE_BYTES_MAX),
  time: uint(),
});
export type StoredChainEntry = SchemaType<typeof storedChainEntrySchema>;

/** [user, device] of a device that is online in a pool. */
const onlineEntry = tuple(refSchema, bytes(32));

export const nodeStateSchema = map({
  id: bytes(16),
  name: text(16),
  up: oneOf(0, 1),
});
export type NodeState = SchemaType<typeof nodeStateSchema>;

export const serverFrameSchema = union('type', {
  /** First frame on every socket. Every release reads `version`, so it and the other required fields must stay. Each socket has its own nonce. */
  hello: map(
    {
      type: oneOf('hello'),
      version: uint(),
      realm: bytes(32),
      cluster: bytes(16),
      node: bytes(16),
      name: text(16),
      nonce: bytes(32),
      time: uint(),
      nodes: array(nodeStateSchema, 32),
      /** STUN addresses of the cluster, as `stun:host:port`. */
      stun: array(text(300), 16),
      /** Relying party id of this installation's passkeys. */
      rpId: text(255),
      /** 1 until the first administrator has registered. */
      unclaimed: oneOf(0, 1),
    },
    {
      /** The cluster was restored from an older state. Until this time it accepts lost links from clients. */
      grace: uint(),
      /** Who may create an account, if not everybody with an invite: 'admin' or 'everybody'. */
      register: text(16),
      /** The cluster's public origin, if the socket came from a former one. */
      moved: text(300),
      /** The origin for phones on the local network, if the cluster has one. */
      phone: text(300),
      /** How to reach whoever runs the servers. */
      contact: operatorFields.contact,
      /** The origin that has a privacy notice at /privacy.html. */
      noticeAt: text(300),
      /** Pages do not offer an account with only a paper key. */
      noPaperOffer: oneOf(1),
    },
  ),
  /** Success. For a statement: the chain's new head and the time of the log entry. For `auth`: whether the device may send `admin`. */
  ok: map({ type: oneOf('ok'), re }, { head: headSchema, time: uint(), admin: oneOf(1) }),
  error: map(
    { type: oneOf('error'), re, code: text(64) },
    { detail: text(200), retryAfterMs: uint() },
  ),
  /** A page of a chain. `more` = 1: more links follow, which the client fetches from the next seq on. */
  chain: map(
    {
      type: oneOf('chain'),
      re,
      chain: chainName,
      ref: refSchema,
      from: uint(),
      links: array(storedChainEntrySchema, CHAIN_PAGE_ENTRIES_MAX),
      more: oneOf(0, 1),
    },
    {
      /** This node's head of the chain. Sent only if `from` is beyond it. */
      head: headSchema,
      /** The chain is that of a deleted account. */
      deleted: oneOf(1),
    },
  ),
  /**
   * Answers for the first `count` chains of the request. Each that differs has its place, and the `links` and `more` of a page
   * from the client's head on. Without links, only `fetch` tells more.
   */
  chains: map(
    {
      type: oneOf('chains'),
      re,
      count: uint(CHAINS_PER_REQUEST_MAX),
      differing: array(
        tuple(uint(), array(storedChainEntrySchema, CHAIN_PAGE_ENTRIES_MAX), oneOf(0, 1)),
        CHAINS_PER_REQUEST_MAX,
      ),
    },
    /** The places of deleted accounts. */
    { deleted: array(uint(), CHAINS_PER_REQUEST_MAX) },
  ),
  pools: map({
    type: oneOf('pools'),
    re,
    pools: array(refSchema, USER_POOLS_MAX),
  }),
  /** The TURN servers; `urls` is empty if there is no relay. The credentials expire at `expiry` (node's clock). */
  relays: map(
    {
      type: oneOf('relays'),
      re,
      urls: array(text(300), 16),
      username: text(120),
      credential: text(200),
    },
    { expiry: uint() },
  ),
  /** A ticket for each pool of the request, in its order. It has no bytes for a pool of which the user is no member. */
  tickets: map({
    type: oneOf('tickets'),
    re,
    tickets: array(bytesUpTo(MAILBOX_TICKET_BYTES_MAX), MAILBOX_TICKETS_MAX),
  }),
  /** The ticket leaves out the pools at the places `without`, of which the user is no member. */
  listTicket: map({
    type: oneOf('listTicket'),
    re,
    ticket: bytesUpTo(MAILBOX_TICKET_BYTES_MAX),
    without: array(uint(), WATCHED_POOLS_MAX),
  }),
  /** A page of all devices that are online in a pool. Sent after watch. `more` = 1: another page follows. */
  online: map(
    {
      type: oneOf('online'),
      pool: refSchema,
      devices: array(onlineEntry, ONLINE_DEVICES_PER_FRAME_MAX),
      more: oneOf(0, 1),
    },
    /** Further pools in which exactly these devices are online. */
    { also: array(refSchema, WATCHED_POOLS_MAX) },
  ),
  /** Devices that came online in a pool or went offline since the last frame. */
  onlineChanged: map({
    type: oneOf('onlineChanged'),
    pool: refSchema,
    up: array(onlineEntry, ONLINE_DEVICES_PER_FRAME_MAX),
    down: array(bytes(32), ONLINE_DEVICES_PER_FRAME_MAX),
  }),
  /** A link was added to a watched pool, or to a chain of one of its members. */
  changed: map(
    {
      type: oneOf('changed'),
      chain: chainName,
      ref: refSchema,
      head: headSchema,
    },
    /** The link, and the chain of the user if the link made that user a member. */
    {
      link: storedChainEntrySchema,
      evidence: array(storedChainEntrySchema, CHAIN_PAGE_ENTRIES_MAX),
    },
  ),
  /** The account of a member of a watched pool was deleted. */
  deleted: map({ type: oneOf('deleted'), user: refSchema }),
  signal: map({
    type: oneOf('signal'),
    pool: refSchema,
    user: refSchema,
    from: bytes(32),
    body: bytesUpTo(SIGNAL_BODY_BYTES_MAX, 1),
  }),
  /** The pairing code for a device without an account, and when it expires (node's clock). */
  rendezvous: map({
    type: oneOf('rendezvous'),
    re,
    code: text(PAIRING_CODE_CHARS),
    expiry: uint(),
  }),
  /** Pairing, to the existing device: the new device's IP address. `nearby` = 1 if both devices have the same address. */
  meeting: map({ type: oneOf('meeting'), re, address: text(64), nearby: oneOf(0, 1) }),
  /** Pairing, to the new device: an existing device has connected to it. */
  met: map({ type: oneOf('met') }),
  /** Pairing: a message from the other device. */
  passed: map({ type: oneOf('passed'), body: bytesUpTo(PAIRING_BODY_BYTES_MAX, 1) }),
  /** The pairing has ended: the other device left, or the time is over. */
  parted: map({ type: oneOf('parted') }),
  /** To every device of a user: this device of theirs is being paired with a new device. */
  meets: map({ type: oneOf('meets'), device: bytes(32) }),
  /** Which nodes are up. Sent after every change. */
  nodes: map({ type: oneOf('nodes'), nodes: array(nodeStateSchema, 32) }),
  /** This node is shutting down. `to` has the names of other nodes to connect to. */
  drain: map({ type: oneOf('drain'), to: array(text(16), 32) }),
  /** Answers to `admin`. */
  overview: map({ type: oneOf('overview'), re, overview: overviewSchema }),
  accounts: map({ type: oneOf('accounts'), re, page: accountPageSchema }),
  accountInvite: map({ type: oneOf('accountInvite'), re, link: text(512), expiry: uint() }),
  /** An always-on device that joins anybody's pool, with its ECDH point. Without `offer` there is none. */
  anchor: map(
    { type: oneOf('anchor'), re },
    { offer: map({ user: refSchema, device: bytes(32), ecdh: bytes(65) }) },
  ),
  pong: map({ type: oneOf('pong'), re }),
});
export type ServerFrame = SchemaType<typeof serverFrameSchema>;
export type ServerFrameType = ServerFrame['type'];
export type ServerHello = Extract<ServerFrame, { type: 'hello' }>;

export function decodeServerFrame(frame: Bytes): Result<ServerFrame> {
  return decodeCbor(frame, serverFrameSchema, FRAME_BYTES_MAX * 2);
}

/** Like decodeServerFrame, for a frame that may come from a newer version. */
export function readServerFrame(frame: Bytes): Result<ServerFrame> {
  return readFrame(frame, serverFrameSchema, FRAME_BYTES_MAX * 2);
}
