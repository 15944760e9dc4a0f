// What the engine needs from its platform. The browser client and the desktop agent implement these
// interfaces; tests use the fakes in ../testing. No DOM and no Node types appear here.

import type { Bytes } from '@rockpool/protocol';
import type { LogPort } from './log.ts';
import type {
  NetworkMeasurement,
  PathMeasurement,
  RelayMeasurement,
} from './network/measurement.ts';
import type { Worded } from './text/wording.ts';

/** A TURN server with all its URLs. */
export interface TurnServer {
  readonly urls: readonly string[];
  readonly username: string;
  readonly credential: string;
}

/** The STUN and TURN servers that a connection may use. */
export interface IcePaths {
  readonly stun: readonly string[];
  readonly turn: TurnServer | undefined;
  /** Relay candidates only, so that the other device does not learn this device's address. */
  readonly relayOnly: boolean;
}

/** What this device supports, checked before the person is asked for anything. */
export interface Capabilities {
  /** Whether Rockpool runs here. If not, `blockedBy` has the reason. */
  readonly usable: boolean;
  readonly blockedBy?: { readonly reason: string; readonly remedy: string } & Worded<
    'reason' | 'remedy'
  >;
  /** Where the passkey may be: on this device, on a phone, or on a security key. */
  readonly thisDevice: boolean;
  readonly phone: boolean;
  readonly securityKey: boolean;
}

export interface Clock {
  nowMs(): number;
  /** Runs once after `delayMs`; the returned function cancels. */
  after(delayMs: number, run: () => void): () => void;
}

export interface Random {
  bytes(length: number): Bytes;
}

/** A WebSocket to one node. Binary frames only. */
export interface Socket {
  send(frame: Bytes): void;
  /** Bytes accepted but not yet on the wire. */
  readonly bufferedBytes: number;
  close(code?: number): void;
}

export interface SocketEvents {
  onOpen(): void;
  onFrame(frame: Bytes): void;
  onClose(code: number): void;
}

export interface SocketPort {
  /** Path below the public origin, with its query: `/ws` for any ready node, `/n/2/ws` for node 2. */
  open(path: string, events: SocketEvents): Socket;
  /**
   * GET of a path below the public origin, or POST of CBOR. Resolves within seconds: with the body of a successful
   * answer, else with undefined. A platform without it sends no pushes.
   */
  request?(path: string, body?: Bytes): Promise<Bytes | undefined>;
  /** The page's origin, which signatures for the socket include. */
  readonly origin: string;
}

export interface HttpRequest {
  /** Below the public origin. */
  readonly path: string;
  /** With a body, which is CBOR, it is a POST. Otherwise it is a GET. */
  readonly body?: Bytes;
  readonly authorization?: string;
  readonly timeoutMs: number;
  readonly answerBytesMax: number;
}

export interface HttpExchange {
  /** Undefined if no whole answer came in time, it was too long, or the request was cancelled. Never rejects. */
  readonly answer: Promise<{ readonly status: number; readonly body: Bytes } | undefined>;
  cancel(): void;
}

/** Requests to the public origin whose refusals the engine must tell apart. It follows no redirect. */
export interface HttpPort {
  send(request: HttpRequest): HttpExchange;
  /** Later requests avoid the connections that are open now, which may lead to a machine that has died. */
  renewConnections?(): void;
}

export interface ChannelEvents {
  onOpen(): void;
  /** The handler owns the frame, and may free it. */
  onMessage(frame: Bytes): void;
  onClose(): void;
  /** The number of buffered bytes fell to the low threshold. */
  onDrained(): void;
}

export interface Channel {
  readonly label: string;
  readonly bufferedBytes: number;
  /** False when the channel is not open; the frame is dropped. The caller may reuse the buffer after the call. */
  send(frame: Bytes): boolean;
  close(): void;
}

export interface PeerConnectionEvents {
  onNegotiationNeeded(): void;
  onCandidate(candidate: string, mid: string): void;
  /** `listen` must be called before this handler returns, or messages are lost. */
  onChannel(channel: Channel, listen: (events: ChannelEvents) => void): void;
  onState(state: 'new' | 'connecting' | 'connected' | 'disconnected' | 'failed' | 'closed'): void;
}

/** One RTCPeerConnection, reduced to what perfect negotiation needs. */
export interface PeerConnection {
  /** setLocalDescription() without arguments, then its type and exact SDP. */
  setLocalDescription(): Promise<{
    readonly type: 'offer' | 'answer';
    readonly sdp: string;
  }>;
  /** An offer first rolls back an unanswered local offer (JSEP, RFC 9429 section 4.1.10.2). */
  setRemoteDescription(type: 'offer' | 'answer', sdp: string): Promise<void>;
  /** Rejects an invalid candidate, or one before a remote description. Neither affects the connection. */
  addCandidate(candidate: string, mid: string): Promise<void>;
  readonly signalingState: 'stable' | 'have-local-offer' | 'have-remote-offer' | 'closed';
  /** `once` makes an unordered channel without retransmission. `agreed` makes the one that both sides create, which saves a round trip. */
  createChannel(label: string, events: ChannelEvents, sent?: 'once' | 'agreed'): Channel;
  /** Sets the servers for the next ICE restart. False if the platform cannot change them on an open connection. */
  takePaths(paths: IcePaths): boolean;
  /** Restarts ICE. If the platform cannot, it closes the connection and reports that through `onState`. */
  restartIce(): void;
  /**
   * SHA-256 of the certificate that the DTLS peer uses. 'unavailable' only where the platform has no API for
   * it; an empty result from a platform with that API is a mismatch.
   */
  remoteFingerprint(): Bytes | 'unavailable';
  /** Statistics of the selected candidate pair. */
  stats(): Promise<PathMeasurement>;
  /** The other side's IP address in that pair. Only a platform with a TlsPort needs it. */
  remoteAddress?(): string | undefined;
  close(): void;
}

export interface TlsSocketEvents {
  /** `chunk` is valid only during the call. */
  onData(chunk: Bytes): void;
  /** The number of buffered bytes fell to the low threshold. */
  onDrained(): void;
  onClose(): void;
}

/** A TLS 1.3 connection whose handshake is complete. */
export interface TlsSocket {
  /** 32 bytes for the label `EXPORTER-rockpool-direct` (RFC 8446, section 7.5). */
  readonly exporter: Bytes;
  readonly bufferedBytes: number;
  /** Must be called at once. */
  listen(events: TlsSocketEvents): void;
  /** At most 64 KiB. The caller may reuse the buffer after the call. */
  write(data: Bytes): void;
  close(): void;
}

/** TLS 1.3 with a pre-shared key, between programs. Sockets that `onSocket` has received stay open until they are closed. */
export interface TlsPort {
  /** Accepts clients that have the key, at any address of this device. Undefined if no port can be opened. */
  listen(
    key: Bytes,
    onSocket: (socket: TlsSocket) => void,
  ): Promise<{ readonly port: number; close(): void } | undefined>;
  /** Calls `onSocket` if it succeeds. The returned function gives up. */
  dial(
    target: { readonly address: string; readonly port: number; readonly key: Bytes },
    onSocket: (socket: TlsSocket) => void,
  ): () => void;
}

export interface PeerConnectionPort {
  /** Receives the STUN servers in advance. A platform that can use only some of them tests which ones answer. */
  prepare?(stun: readonly string[]): Promise<void>;
  create(paths: IcePaths, events: PeerConnectionEvents): PeerConnection;
  /** Whether this platform can use the TURN server with this URL. */
  canRelay(url: string): boolean;
  /** Tests the relay by sending data through it to this device, for some seconds at most. Never rejects. */
  tryRelay?(turn: TurnServer): Promise<RelayMeasurement>;
}

/** The network that this device is on. */
export interface NetworkPort {
  /** Calls `changed` when the device may be on another network. The returned function unsubscribes. */
  watch(changed: () => void): () => void;
  /** Whether the data costs money now. Omitted where the platform cannot tell. */
  isMetered?(): boolean;
  /** Whether the device runs on a battery with at most a fifth left. Omitted where the platform cannot tell. */
  isBatteryLow?(): boolean;
  /** Queries these STUN servers for at most a few seconds. Never rejects. */
  measure(stunUrls: readonly string[]): Promise<NetworkMeasurement>;
}

/** Whether the page is on the screen. */
interface VisibilityPort {
  isHidden(): boolean;
  /** The returned function unsubscribes. */
  watch(changed: () => void): () => void;
}

/** How fast and when the content of files may move. */
export interface TransferLimitPort {
  readonly isPaused: boolean;
  /** Counts these bytes if they may move now. After false, `watch` tells when to try again. */
  consume(direction: 'up' | 'down', bytes: number): boolean;
  /** Counts these bytes. Unless they may move now, returns a promise that resolves when they may. */
  acquire(direction: 'up' | 'down', bytes: number): Promise<void> | undefined;
  /** Calls `onReady` when something that was held back may move. The returned function unsubscribes. */
  watch(onReady: () => void): () => void;
}

/** A durable key-value store. Keys are ASCII and sort bytewise. */
export interface StorePort {
  get(key: string): Promise<Bytes | undefined>;
  /** A browser cannot read synchronously, and omits the method. Only the shared folders of an agent need it. */
  getSync?(key: string): Bytes | undefined;
  /**
   * Writes one atomic batch; an undefined value deletes the key. Resolves once the batch is durable. `erased` names the keys in
   * the batch whose former values a person has deleted. If it can, the store soon removes those values from its files too.
   */
  write(
    rows: readonly (readonly [key: string, value: Bytes | undefined])[],
    erased?: readonly string[],
  ): Promise<void>;
  /** Rows whose key starts with `prefix`, ascending. */
  list(prefix: string): Promise<readonly (readonly [key: string, value: Bytes])[]>;
  /**
   * Groups the rows below `prefix` by their key up to the last slash, and returns the last row of each group,
   * ascending. All these keys have the same number of slashes. A platform that would have to read all rows
   * for this omits the method; the whole history is then read at startup.
   */
  lastOfEach?(prefix: string): Promise<readonly (readonly [key: string, value: Bytes])[]>;
}

/** Random-access storage for file content. Names have 1 to 64 hex digits. The content survives a closed tab. */
export interface BlobPort {
  /** The caller may reuse `data` once this resolves. */
  write(name: string, offset: number, data: Bytes): Promise<void>;
  /** The caller owns the result, and may free it. */
  read(name: string, offset: number, length: number): Promise<Bytes>;
  /** Resolves once everything written so far survives a power failure. */
  flush(name: string): Promise<void>;
  /** Free bytes for this app; undefined if the platform does not report them. */
  freeBytes(): Promise<number | undefined>;
  /** Bytes used; undefined if there is no such blob. */
  size(name: string): Promise<number | undefined>;
  remove(name: string): Promise<void>;
  /** Names of all blobs. The engine uses them at startup to delete content that an interrupted import left behind. */
  names?(): Promise<readonly string[]>;
  /**
   * Makes a file of the person the content of a new blob, without a copy. `original` comes from a FileSource. False if the file
   * must be copied. Nothing writes to such a blob, and `remove` leaves the original alone. While the original is moved, changed
   * or deleted, `size` is undefined and reads are empty, but `names` still lists the blob.
   */
  link?(name: string, original: unknown): Promise<boolean>;
}

/** This device's two key pairs. Private keys never leave the platform's key store unencrypted. */
export interface DeviceKeyPort {
  /** Creates and stores new keys under this name. Resolves with the public points (65 bytes each). */
  create(name: string): Promise<{ readonly sign: Bytes; readonly ecdh: Bytes }>;
  load(name: string): Promise<{ readonly sign: Bytes; readonly ecdh: Bytes } | undefined>;
  remove(name: string): Promise<void>;
  /** Whether somebody may have a copy of these keys, so that the device has to get new ones. */
  isExposed?(name: string): Promise<boolean>;
  /** ES256 signature, 64 bytes r||s. */
  sign(name: string, message: Bytes): Promise<Bytes>;
  /** Opens an HPKE message (DHKEM(P-256, HKDF-SHA256), AES-256-GCM) sealed to the ECDH key. */
  open(name: string, encrypted: Bytes, info: Bytes): Promise<Bytes | undefined>;
}

/** A P-256 private key of 32 bytes, and its point. */
export interface KeyPair {
  readonly priv: Bytes;
  readonly pub: Bytes;
}

/** Stateless cryptography of the platform (WebCrypto). */
export interface CryptoPort {
  sha256(data: Bytes): Promise<Bytes>;
  /** Returns the Merkle leaf hash of a block. Only for platforms that can hash synchronously and without a copy. */
  leafHash?(block: Bytes): Bytes;
  verifyP256(point: Bytes, message: Bytes, signature: Bytes): Promise<boolean>;
  /** `key` is a COSE_Key with an allowed algorithm, `signature` as WebAuthn returns it. */
  verifyCose(key: Bytes, message: Bytes, signature: Bytes): Promise<boolean>;
  encrypt(ecdhPoint: Bytes, plain: Bytes, info: Bytes): Promise<Bytes>;
  /** Undefined unless it was sealed to this pair with this info. A platform without it restores nothing. */
  open?(pair: KeyPair, encrypted: Bytes, info: Bytes): Promise<Bytes | undefined>;
  /** A fresh pair whose private key can be read, as for an invite link. */
  createInviteKey(): Promise<{ readonly priv: Bytes; readonly pub: Bytes }>;
  signWithInviteKey(priv: Bytes, pub: Bytes, message: Bytes): Promise<Bytes>;
  /** Lends SubtleCrypto to an algorithm that is loaded later. A platform without it sends no pushes. */
  withSubtle?<T>(run: (subtle: object) => Promise<T>): Promise<T>;
}

export interface PasskeyRegistration {
  readonly credential: Bytes;
  readonly coseKey: Bytes;
  readonly attestation: Bytes;
  readonly clientData: Bytes;
  /** The result for `prf`, if the passkey gives one while it is made. */
  readonly secret?: Bytes;
}

export interface PasskeyAssertion {
  readonly credential: Bytes;
  readonly authData: Bytes;
  readonly clientData: Bytes;
  readonly sig: Bytes;
  /** Comes from the authenticator, never from a server. May be empty if `allow` has named the passkey. */
  readonly userHandle: Bytes;
  /** The result for `prf`, if the passkey gives one. It must never leave this device. */
  readonly secret?: Bytes;
}

/** `exists`: the authenticator has one of the passkeys to exclude. `otherHost`: this page may not use those of the relying party. */
export type PasskeyFailure = 'cancelled' | 'unavailable' | 'exists' | 'otherHost';

/** WebAuthn ceremonies. The engine builds the challenge, the port all other options. */
export interface PasskeyPort {
  capabilities(): Promise<Capabilities>;
  register(options: {
    readonly rpId: string;
    readonly challenge: Bytes;
    readonly userHandle: Bytes;
    readonly userName: string;
    /** Passkeys that the account has already. An authenticator that holds one of them makes no other. */
    readonly exclude?: readonly Bytes[];
    /** The input of WebAuthn's extension of this name. */
    readonly prf?: Bytes;
  }): Promise<PasskeyRegistration | PasskeyFailure>;
  authenticate(options: {
    readonly rpId: string;
    readonly challenge: Bytes;
    /** The passkeys that may sign. Without it, the person chooses among all of this site. */
    readonly allow?: readonly Bytes[];
    readonly prf?: Bytes;
  }): Promise<PasskeyAssertion | PasskeyFailure>;
}

export interface Platform {
  readonly clock: Clock;
  readonly random: Random;
  readonly sockets: SocketPort;
  /** A platform without it uses no mailbox. */
  readonly http?: HttpPort;
  readonly peers: PeerConnectionPort;
  /** Browsers have none. */
  readonly direct?: TlsPort;
  readonly network: NetworkPort;
  /** Only where the system stops a hidden page without notice, as phones and tablets do. */
  readonly visibility?: VisibilityPort;
  /** Browsers have none. */
  readonly transferLimits?: TransferLimitPort;
  readonly store: StorePort;
  readonly blobs: BlobPort;
  readonly keys: DeviceKeyPort;
  readonly crypto: CryptoPort;
  readonly passkeys: PasskeyPort;
  /** Without it, the engine only keeps its last failures for `recentFailures`. */
  readonly log?: LogPort;
  readonly deviceKind: 'browser' | 'desktop' | 'phone' | 'anchor';
  /** No file is downloaded without a request, because something else decides which ones fit. */
  readonly fetchesOnRequest?: true;
  /** All offers and stored files are read at the start, because a disk limit ranks them all. */
  readonly readsAllFiles?: true;
  /**
   * The engine runs only to hand over to the servers what is unsent. Nobody would be told of what it receives, so it is online in no
   * pool, confirms nothing, downloads no file, and extends no sign-in.
   */
  readonly onlySends?: true;
  /**
   * Pools that are not in use are closed, and their views have `isAsleep`. If a release up to 0.4.0 has used the store since
   * this one, the platform must first remove the rows that begin with `SUMMARY_ROWS`.
   */
  readonly poolsSleep?: true;
  /** [CHAT-9] New chats and pools stay requests, and the first messages of a chat come as whispers. */
  readonly joinsOnRequest?: true;
  /** What the device is called until a person names it, such as `Firefox on Windows`. */
  readonly deviceName?: string;
  /** The URL fragment with which the page was opened, without `#`; empty if there was none. */
  readonly arrivalFragment: string;
  /** Removes the fragment from the address bar, because it contains a secret. */
  clearArrival(): void;
}
