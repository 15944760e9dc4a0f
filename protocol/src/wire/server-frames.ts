// Defines the frames that a node sends to a client over its WebSocket. An answer has the `re` of its request; frames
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

/** A chain entry is stored and sent as its envelope's bytes and the time of its Raft entry. */
export const storedChainEntrySchema = map({
  envelope: bytesUpTo(ENVELOPE_BYTES_MAX),
  time: uint(),
});
export type StoredChainEntry = SchemaType<typeof storedChainEntrySchema>;

/** A device that is online in a pool is listed as [user, device]. */
const onlineEntry = tuple(refSchema, bytes(32));

export const nodeStateSchema = map({
  id: bytes(16),
  name: text(16),
  up: oneOf(0, 1),
});
export type NodeState = SchemaType<typeof nodeStateSchema>;

export const serverFrameSchema = union('type', {
  /**
   * `hello` is the first frame on every socket. Every release reads `version`, so `version` and the other required
   * fields must stay. Each socket has its own nonce.
   */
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
      /** The cluster's STUN addresses, as `stun:host:port`. */
      stun: array(text(300), 16),
      /** The relying party id of this installation's passkeys. */
      rpId: text(255),
      /** The value is 1 until the first administrator has registered. */
      unclaimed: oneOf(0, 1),
    },
    {
      /**
       * `grace` is present if the cluster was restored from an older state. Until this time the cluster accepts lost
       * chain entries from clients.
       */
      grace: uint(),
      /** Says who may create an account: 'admin' or 'everybody'. Without the field, everybody with an invite may. */
      register: text(16),
      /** The cluster's public origin, sent if the socket came from a former origin. */
      moved: text(300),
      /** The origin for phones on the local network, if the cluster has one. */
      phone: text(300),
      /** Tells users how to reach the operator of the servers. */
      contact: operatorFields.contact,
      /** The origin that has a privacy notice at /privacy.html. */
      noticeAt: text(300),
      /** Tells pages not to offer creating an account that has only a paper key. */
      noPaperOffer: oneOf(1),
    },
  ),
  /**
   * Reports success. The answer to `statement` has the chain's new head and the time of the Raft entry. The answer to
   * `auth` has `admin` if the device may send `admin` frames.
   */
  ok: map({ type: oneOf('ok'), re }, { head: headSchema, time: uint(), admin: oneOf(1) }),
  error: map(
    { type: oneOf('error'), re, code: text(64) },
    { detail: text(200), retryAfterMs: uint() },
  ),
  /** Carries one page of a chain. With `more` = 1, more entries follow, which the client fetches from the next seq on. */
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
      /** The node sends its own head of the chain only if `from` is beyond that head. */
      head: headSchema,
      /** The chain belongs to a deleted account. */
      deleted: oneOf(1),
    },
  ),
  /**
   * Answers for the first `count` chains of the request. Each item of `differing` is [index in the request, chain
   * entries after the client's head, more]. If an item has no entries, the client must send `fetch` to learn how the
   * chain differs.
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
    /** The indexes in the request of the accounts that were deleted. */
    { deleted: array(uint(), CHAINS_PER_REQUEST_MAX) },
  ),
  pools: map({
    type: oneOf('pools'),
    re,
    pools: array(refSchema, USER_POOLS_MAX),
  }),
  /** Lists the TURN servers; `urls` is empty if there is no relay. The credentials expire at `expiry`, by the node's clock. */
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
  /**
   * Carries one ticket for each pool of the request, in the same order. The ticket is empty for a pool of which the
   * user is not a member.
   */
  tickets: map({
    type: oneOf('tickets'),
    re,
    tickets: array(bytesUpTo(MAILBOX_TICKET_BYTES_MAX), MAILBOX_TICKETS_MAX),
  }),
  /** `without` has the indexes of the requested pools that the ticket omits because the user is not a member. */
  listTicket: map({
    type: oneOf('listTicket'),
    re,
    ticket: bytesUpTo(MAILBOX_TICKET_BYTES_MAX),
    without: array(uint(), WATCHED_POOLS_MAX),
  }),
  /**
   * Carries one page of the devices that are online in a pool, and is sent after `watch`. With `more` = 1, another page
   * follows.
   */
  online: map(
    {
      type: oneOf('online'),
      pool: refSchema,
      devices: array(onlineEntry, ONLINE_DEVICES_PER_FRAME_MAX),
      more: oneOf(0, 1),
    },
    /** `also` lists further pools in which exactly the same devices are online. */
    { also: array(refSchema, WATCHED_POOLS_MAX) },
  ),
  /** Lists the devices that came online or went offline in a pool since the last frame. */
  onlineChanged: map({
    type: oneOf('onlineChanged'),
    pool: refSchema,
    up: array(onlineEntry, ONLINE_DEVICES_PER_FRAME_MAX),
    down: array(bytes(32), ONLINE_DEVICES_PER_FRAME_MAX),
  }),
  /** An entry was added to the chain of a watched pool, or to the chain of one of its members. */
  changed: map(
    {
      type: oneOf('changed'),
      chain: chainName,
      ref: refSchema,
      head: headSchema,
    },
    /** `link` is the new chain entry. If that entry made a user a member, `evidence` is that user's chain. */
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
  /** Gives a device without an account its pairing code, and the code's expiry by the node's clock. */
  rendezvous: map({
    type: oneOf('rendezvous'),
    re,
    code: text(PAIRING_CODE_CHARS),
    expiry: uint(),
  }),
  /** Tells the existing device of a pairing the new device's IP address. `nearby` is 1 if both devices have the same address. */
  meeting: map({ type: oneOf('meeting'), re, address: text(64), nearby: oneOf(0, 1) }),
  /** Tells the new device of a pairing that an existing device has connected to it. */
  met: map({ type: oneOf('met') }),
  /** Carries a message from the other device of a pairing. */
  passed: map({ type: oneOf('passed'), body: bytesUpTo(PAIRING_BODY_BYTES_MAX, 1) }),
  /** The pairing has ended, because the other device left or the time ran out. */
  parted: map({ type: oneOf('parted') }),
  /** Tells every device of a user that the user's device `device` is being paired with a new device. */
  meets: map({ type: oneOf('meets'), device: bytes(32) }),
  /** Says which nodes are up. The frame is sent after every change. */
  nodes: map({ type: oneOf('nodes'), nodes: array(nodeStateSchema, 32) }),
  /** This node is shutting down. `to` has the names of other nodes to connect to. */
  drain: map({ type: oneOf('drain'), to: array(text(16), 32) }),
  /** `overview`, `accounts` and `accountInvite` answer `admin` requests. */
  overview: map({ type: oneOf('overview'), re, overview: overviewSchema }),
  accounts: map({ type: oneOf('accounts'), re, page: accountPageSchema }),
  accountInvite: map({ type: oneOf('accountInvite'), re, link: text(512), expiry: uint() }),
  /** Names an always-on device that joins anybody's pool, with its ECDH point. Without `offer`, there is no such device. */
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

/** Works like decodeServerFrame, but tolerates a frame from a newer version. */
export function readServerFrame(frame: Bytes): Result<ServerFrame> {
  return readFrame(frame, serverFrameSchema, FRAME_BYTES_MAX * 2);
}
