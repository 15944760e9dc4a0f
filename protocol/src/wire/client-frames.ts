// Defines the frames that a client sends to a node over its WebSocket, each a deterministic CBOR map. `re` is the
// number of a request; the node's answer (ok, chain or error) has the same number. Before `auth` a client may send only
// frames that need no signed-in device, such as enrol, register, prove and ping.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor } from '../encoding/cbor.ts';
import type { Result } from '../encoding/result.ts';
import {
  array,
  bytes,
  bytesUpTo,
  headSchema,
  map,
  oneOf,
  type Ref,
  refSchema,
  type SchemaType,
  text,
  tuple,
  uint,
  union,
} from '../encoding/schema.ts';
import {
  ANONYMOUS_SESSION_BODY_BYTES_MAX,
  CHAINS_PER_REQUEST_MAX,
  CREDENTIAL_ID_BYTES_MAX,
  ENVELOPE_BYTES_MAX,
  FRAME_BYTES_MAX,
  HAND_OVER_CODE_DIGITS,
  MAILBOX_TICKETS_MAX,
  OFFER_ENTRIES_MAX,
  OFFER_EVIDENCE_ENTRIES_MAX,
  PAIRING_BODY_BYTES_MAX,
  PAIRING_CODE_CHARS,
  SIGNAL_BODY_BYTES_MAX,
  WATCHED_POOLS_MAX,
} from '../limits.ts';
import { adminRequestSchema, relayFaultSchema } from './admin-frames.ts';
import { storedChainEntrySchema } from './server-frames.ts';

/**
 * Invites to always-on devices are signalled under this reserved pool reference. No chain has this hash, so nobody can
 * watch the pool.
 */
export const ANCHOR_POOL: Ref = [0, new Uint8Array(32)];
const ANCHOR_INVITE_BYTES_MAX = 1024;

const re = uint(2 ** 32 - 1);
const envelope = bytesUpTo(ENVELOPE_BYTES_MAX);
const anonymousSessionBody = bytesUpTo(ANONYMOUS_SESSION_BODY_BYTES_MAX, 1);
const chainName = oneOf('user', 'pool');

export const clientFrameSchema = union('type', {
  /** Authenticates the device with a signature over socketProofBytes. */
  auth: map({
    type: oneOf('auth'),
    re,
    user: refSchema,
    device: bytes(32),
    expiry: uint(),
    sig: bytes(64),
  }),
  /**
   * Signs in on another device with a passkey assertion over an enrolment certificate. The answer is the chain of the
   * user whose handle the passkey returned.
   */
  enrol: map({
    type: oneOf('enrol'),
    re,
    certificate: bytesUpTo(1024),
    credential: bytesUpTo(CREDENTIAL_ID_BYTES_MAX, 1),
    authData: bytesUpTo(2048),
    clientData: bytesUpTo(4096),
    sig: bytesUpTo(1024),
    handle: bytes(32),
  }),
  /**
   * Creates an account from its genesis, the passkey's registration, and a token or an invite's signature that admits
   * the account.
   */
  register: map(
    {
      type: oneOf('register'),
      re,
      genesis: envelope,
      attestation: bytesUpTo(16 * 1024),
      clientData: bytesUpTo(4096),
    },
    {
      /** The first administrator's one-time token, from the link that the operator was shown. */
      token: bytes(32),
      /** An invite admits the account with its signature (tag `admit`) over the realm and the userHandle. */
      admission: map({ pool: refSchema, key: bytes(65), sig: bytes(64) }),
    },
  ),
  /** Proves possession of an invite key with a signature over inviteProofBytes. The answer is the pool's chain. */
  prove: map({
    type: oneOf('prove'),
    re,
    pool: refSchema,
    key: bytes(65),
    expiry: uint(),
    sig: bytes(64),
  }),
  /** Proves possession of a paper key with a signature over paperProofBytes. The answer is the chain of the key's account. */
  recover: map({ type: oneOf('recover'), re, key: bytes(65), expiry: uint(), sig: bytes(64) }),
  /**
   * Appends an entry to a user's or pool's chain. The node attaches the entries of the author's chain that are needed
   * to verify the new entry.
   */
  statement: map({
    type: oneOf('statement'),
    re,
    chain: chainName,
    ref: refSchema,
    envelope,
  }),
  /**
   * Returns chain entries that a restored cluster has lost. The entries follow the entry `parent`, or begin with the
   * genesis if `parent` is absent. `evidence` has entries of the authors' own chains, which may be lost too. `pool` is
   * the pool whose join admits a lost account.
   */
  offer: map(
    {
      type: oneOf('offer'),
      re,
      chain: chainName,
      ref: refSchema,
      links: array(storedChainEntrySchema, OFFER_ENTRIES_MAX, 1),
      evidence: array(storedChainEntrySchema, OFFER_EVIDENCE_ENTRIES_MAX),
    },
    { parent: bytes(32), pool: refSchema },
  ),
  /** Asks for the entries of a chain, beginning with seq `from`. `fresh` = 1 asks for a linearizable read. */
  fetch: map({
    type: oneOf('fetch'),
    re,
    chain: chainName,
    ref: refSchema,
    from: uint(),
    fresh: oneOf(0, 1),
  }),
  /**
   * Asks in which of these chains the client differs from the node. Each item has the client's head, or no head if the
   * client lacks the chain.
   */
  chains: map({
    type: oneOf('chains'),
    re,
    chains: array(tuple(chainName, refSchema, array(headSchema, 1)), CHAINS_PER_REQUEST_MAX, 1),
  }),
  /** Asks for the pools that the socket's user is in. */
  pools: map({ type: oneOf('pools'), re }),
  /** Asks for the TURN servers and their credentials. Only authenticated devices may send this frame. */
  relays: map({ type: oneOf('relays'), re }),
  /** Asks for mailbox tickets for these pools. Only full devices may send this frame. */
  tickets: map({ type: oneOf('tickets'), re, pools: array(refSchema, MAILBOX_TICKETS_MAX, 1) }),
  /** Asks for a single ticket with which the device waits for changes in the mailbox namespaces of all these pools. */
  listTicket: map({ type: oneOf('listTicket'), re, pools: array(refSchema, WATCHED_POOLS_MAX, 1) }),
  /** Subscribes to presence and chain changes of these pools. Replaces the previous list. */
  watch: map({
    type: oneOf('watch'),
    re,
    pools: array(refSchema, WATCHED_POOLS_MAX),
  }),
  /** Sends a message to another device in a pool that both devices are in. The body is encrypted for that device. */
  signal: map({
    type: oneOf('signal'),
    re,
    pool: refSchema,
    to: bytes(32),
    body: bytesUpTo(SIGNAL_BODY_BYTES_MAX, 1),
  }),
  /** Begins pairing: a new device without an account asks for a code, which the person types on one of their devices. */
  rendezvous: map({ type: oneOf('rendezvous'), re }),
  /** Connects an existing device of the person to the new device that has this code. */
  meet: map({ type: oneOf('meet'), re, code: text(PAIRING_CODE_CHARS) }),
  /** A member asks for a code with which a page nearby can connect to this socket. The answer is `rendezvous`. */
  handOver: map({ type: oneOf('handOver'), re }),
  /** Connects this socket, which needs no account, to the socket that has this hand-over code. */
  takeOver: map({ type: oneOf('takeOver'), re, code: text(HAND_OVER_CODE_DIGITS) }),
  /** Sends a message to the other device of this socket's pairing. */
  pass: map({ type: oneOf('pass'), re, body: bytesUpTo(PAIRING_BODY_BYTES_MAX, 1) }),
  /** Ends this socket's pairing, or stops waiting for the other device. */
  part: map({ type: oneOf('part'), re }),
  /** Only full devices of administrators may send this frame. */
  admin: map({ type: oneOf('admin'), re, request: adminRequestSchema }),
  /** An administrator's always-on device offers to join anybody's pool, for as long as this socket is open. */
  anchorOffer: map({ type: oneOf('anchorOffer'), re }),
  /** Asks for an always-on device that has offered to join anybody's pool. */
  anchor: map({ type: oneOf('anchor'), re }),
  /** Sends an encrypted invite to an always-on device, which receives it as a `signal` in ANCHOR_POOL. */
  anchorInvite: map({
    type: oneOf('anchorInvite'),
    re,
    to: bytes(32),
    body: bytesUpTo(ANCHOR_INVITE_BYTES_MAX, 1),
  }),
  /** Sends a signal from the visitor of a file link. The user's devices receive it as a `signal` in ANONYMOUS_SESSION_POOL. */
  visit: map({ type: oneOf('visit'), re, user: refSchema, body: anonymousSessionBody }),
  /** Sends a signal to the visitor with the address `to`, who receives it as a `signal` in ANONYMOUS_SESSION_POOL. */
  visitAnswer: map({ type: oneOf('visitAnswer'), re, to: bytes(32), body: anonymousSessionBody }),
  /** Reports that this device has failed to connect to another device that was awake. */
  unconnected: map({ type: oneOf('unconnected'), re, relay: relayFaultSchema }),
  /**
   * Ends an app pass that this device has signed. `pass` is the id of the pass, and `expiry` its expiry time. The
   * answer is `ok`.
   */
  endAppPass: map({ type: oneOf('endAppPass'), re, pass: bytes(32), expiry: uint() }),
  ping: map({ type: oneOf('ping'), re }),
});
export type ClientFrame = SchemaType<typeof clientFrameSchema>;
export type ClientFrameType = ClientFrame['type'];

export function decodeClientFrame(frame: Bytes): Result<ClientFrame> {
  return decodeCbor(frame, clientFrameSchema, FRAME_BYTES_MAX);
}

/** Limits the length of the origin in a signed proof. */
export const ORIGIN_BYTES_MAX = 255;

/** A device signs these fields (tag `ws`) to authenticate one socket. */
export const socketProofSchema = map({
  realm: bytes(32),
  node: bytes(16),
  origin: text(ORIGIN_BYTES_MAX),
  nonce: bytes(32),
  device: bytes(32),
  expiry: uint(),
});
export type SocketProof = SchemaType<typeof socketProofSchema>;

/** An invite key signs these fields (tag `ws`) to fetch the pool's chain. */
export const inviteProofSchema = map({
  realm: bytes(32),
  node: bytes(16),
  origin: text(ORIGIN_BYTES_MAX),
  nonce: bytes(32),
  invite: bytes(65),
  expiry: uint(),
});
export type InviteProof = SchemaType<typeof inviteProofSchema>;

/** A paper key signs these fields (tag `ws`) to fetch the chain of its account. */
export const paperProofSchema = map({
  realm: bytes(32),
  node: bytes(16),
  origin: text(ORIGIN_BYTES_MAX),
  nonce: bytes(32),
  paper: bytes(65),
  expiry: uint(),
});
export type PaperProof = SchemaType<typeof paperProofSchema>;
