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

/** Describes a TURN server with all its URLs. */
export interface TurnServer {
  readonly urls: readonly string[];
  readonly username: string;
  readonly credential: string;
}

/** Lists the STUN and TURN servers that a connection may use. */
export interface IcePaths {
  readonly stun: readonly string[];
  readonly turn: TurnServer | undefined;
  /** If true, only relay candidates are used, so that the other device does not learn this device's address. */
  readonly relayOnly: boolean;
}

/** Describes whether this device can run Rockpool and use passkeys. This is checked before the person is prompted. */
export interface Capabilities {
  /** Says whether Rockpool can run on this device. If not, `blockedBy` has the reason. */
  readonly usable: boolean;
  readonly blockedBy?: { readonly reason: string; readonly remedy: string } & Worded<
    'reason' | 'remedy'
  >;
  /** These three flags say where the passkey may be: on this device, on a phone, or on a security key. */
  readonly thisDevice: boolean;
  readonly phone: boolean;
  readonly securityKey: boolean;
}

export interface Clock {
  nowMs(): number;
  /** Calls `run` once after `delayMs`. The returned function cancels the timer. */
  after(delayMs: number, run: () => void): () => void;
}

export interface Random {
  bytes(length: number): Bytes;
}

/** Represents a WebSocket to one node, which carries only binary frames. */
export interface Socket {
  send(frame: Bytes): void;
  /** Counts the bytes that were accepted but are not yet on the wire. */
  readonly bufferedBytes: number;
  close(code?: number): void;
}

export interface SocketEvents {
  onOpen(): void;
  onFrame(frame: Bytes): void;
  onClose(code: number): void;
}

export interface SocketPort {
  /**
   * `path` is relative to the public origin and includes the query: `/ws` reaches any ready node, and `/n/2/ws` reaches
   * node 2.
   */
  open(path: string, events: SocketEvents): Socket;
  /**
   * Sends a GET to a path below the public origin, or a POST if there is a CBOR body. Resolves within seconds, with the
   * body of a successful answer or else with undefined. A platform without this method sends no pushes.
   */
  request?(path: string, body?: Bytes): Promise<Bytes | undefined>;
  /** The page's origin, which is part of what the device signs to authenticate a socket. */
  readonly origin: string;
}

export interface HttpRequest {
  /** The path is relative to the public origin. */
  readonly path: string;
  /** A request with a body, which is CBOR, is a POST. Any other request is a GET. */
  readonly body?: Bytes;
  readonly authorization?: string;
  readonly timeoutMs: number;
  readonly answerBytesMax: number;
}

export interface HttpExchange {
  /**
   * Resolves with undefined if no complete answer came in time, the answer was too long, or the request was cancelled.
   * Never rejects.
   */
  readonly answer: Promise<{ readonly status: number; readonly body: Bytes } | undefined>;
  cancel(): void;
}

/**
 * Sends HTTP requests to the servers' public origin. Unlike `SocketPort.request`, it reports the status code. Redirects
 * are not followed.
 */
export interface HttpPort {
  send(request: HttpRequest): HttpExchange;
  /** Makes later requests avoid the connections that are open already, which may lead to a machine that has died. */
  renewConnections?(): void;
}

export interface ChannelEvents {
  onOpen(): void;
  /** The handler owns the frame, and may free it. */
  onMessage(frame: Bytes): void;
  onClose(): void;
  /** Is called when the number of buffered bytes has fallen to the low threshold. */
  onDrained(): void;
}

export interface Channel {
  readonly label: string;
  readonly bufferedBytes: number;
  /** Returns false and drops the frame if the channel is not open. The caller may reuse the buffer after the call. */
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

/** Wraps one RTCPeerConnection, reduced to what perfect negotiation needs. */
export interface PeerConnection {
  /** Calls setLocalDescription() without arguments, and resolves with the description's type and exact SDP. */
  setLocalDescription(): Promise<{
    readonly type: 'offer' | 'answer';
    readonly sdp: string;
  }>;
  /** An offer first rolls back an unanswered local offer (JSEP, RFC 9429 section 4.1.10.2). */
  setRemoteDescription(type: 'offer' | 'answer', sdp: string): Promise<void>;
  /** Rejects if the candidate is invalid or comes before a remote description. Neither case affects the connection. */
  addCandidate(candidate: string, mid: string): Promise<void>;
  readonly signalingState: 'stable' | 'have-local-offer' | 'have-remote-offer' | 'closed';
  /**
   * If `sent` is 'once', the channel is unordered and does not retransmit. If it is 'agreed', the channel is
   * pre-negotiated: both sides create it, which saves a round trip.
   */
  createChannel(label: string, events: ChannelEvents, sent?: 'once' | 'agreed'): Channel;
  /** Sets the servers for the next ICE restart. Returns false if the platform cannot change them on an open connection. */
  takePaths(paths: IcePaths): boolean;
  /** Restarts ICE. If the platform cannot, it closes the connection and reports that through `onState`. */
  restartIce(): void;
  /**
   * Returns the SHA-256 of the certificate that the DTLS peer uses. Returns 'unavailable' only where the platform has
   * no API for the certificate; an empty result from a platform with that API counts as a mismatch.
   */
  remoteFingerprint(): Bytes | 'unavailable';
  /** Resolves with the statistics of the selected candidate pair. */
  stats(): Promise<PathMeasurement>;
  /** Returns the other side's IP address in the selected candidate pair. Only a platform with a TlsPort needs this method. */
  remoteAddress?(): string | undefined;
  close(): void;
}

export interface TlsSocketEvents {
  /** `chunk` is valid only during the call. */
  onData(chunk: Bytes): void;
  /** Is called when the number of buffered bytes has fallen to the low threshold. */
  onDrained(): void;
  onClose(): void;
}

/** Represents a TLS 1.3 connection whose handshake is complete. */
export interface TlsSocket {
  /** The exporter value has 32 bytes, for the label `EXPORTER-rockpool-direct` (RFC 8446, section 7.5). */
  readonly exporter: Bytes;
  readonly bufferedBytes: number;
  /** `listen` must be called as soon as the socket is received. */
  listen(events: TlsSocketEvents): void;
  /** `data` may have at most 64 KiB. The caller may reuse the buffer after the call. */
  write(data: Bytes): void;
  close(): void;
}

/**
 * Connects native programs by TLS 1.3 with a pre-shared key. Closing the listener or cancelling the dial does not close
 * a socket that was already passed to `onSocket`.
 */
export interface TlsPort {
  /** Accepts clients that have the key, at any address of this device. Resolves with undefined if no port can be opened. */
  listen(
    key: Bytes,
    onSocket: (socket: TlsSocket) => void,
  ): Promise<{ readonly port: number; close(): void } | undefined>;
  /** Calls `onSocket` if the connection succeeds. The returned function abandons the attempt. */
  dial(
    target: { readonly address: string; readonly port: number; readonly key: Bytes },
    onSocket: (socket: TlsSocket) => void,
  ): () => void;
}

export interface PeerConnectionPort {
  /** Is called with the STUN URLs before `create`. A platform that can use only a few servers tests which respond. */
  prepare?(stun: readonly string[]): Promise<void>;
  create(paths: IcePaths, events: PeerConnectionEvents): PeerConnection;
  /** Returns whether this platform can use the TURN server with the given URL. */
  canRelay(url: string): boolean;
  /** Tests the relay by sending data through it to this device, for some seconds at most. Never rejects. */
  tryRelay?(turn: TurnServer): Promise<RelayMeasurement>;
}

/** Reports on the network to which this device is connected. */
export interface NetworkPort {
  /** Calls `changed` when the device may be on another network. The returned function unsubscribes. */
  watch(changed: () => void): () => void;
  /** Returns whether data currently costs money. The method is omitted where the platform cannot tell. */
  isMetered?(): boolean;
  /**
   * Returns whether the device runs on a battery with at most a fifth of its charge remaining. The method is omitted
   * where the platform cannot tell.
   */
  isBatteryLow?(): boolean;
  /** Queries these STUN servers for at most a few seconds. Never rejects. */
  measure(stunUrls: readonly string[]): Promise<NetworkMeasurement>;
}

/** Reports whether the page is on the screen. */
interface VisibilityPort {
  isHidden(): boolean;
  /** The returned function unsubscribes. */
  watch(changed: () => void): () => void;
}

/** Limits how fast, and when, the content of files may be transferred. */
export interface TransferLimitPort {
  readonly isPaused: boolean;
  /**
   * If the limit allows transferring `bytes` immediately, charges them to the limit and returns true. Otherwise returns
   * false, and `watch` signals when to try again.
   */
  consume(direction: 'up' | 'down', bytes: number): boolean;
  /** Charges `bytes` to the limit. If the transfer has to wait, returns a promise that resolves when it may start. */
  acquire(direction: 'up' | 'down', bytes: number): Promise<void> | undefined;
  /** Calls `onReady` when a delayed transfer may continue. The returned function unsubscribes. */
  watch(onReady: () => void): () => void;
}

/** Provides a durable key-value store. Keys are ASCII and sort bytewise. */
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
  /** Resolves with the rows whose key starts with `prefix`, in ascending order. */
  list(prefix: string): Promise<readonly (readonly [key: string, value: Bytes])[]>;
  /**
   * Treats keys as paths, and resolves with the last row of each directory below `prefix`, in ascending order. All keys
   * below `prefix` must have the same depth. A platform that would have to scan all rows omits this method, and the
   * engine then reads the whole history at startup.
   */
  lastOfEach?(prefix: string): Promise<readonly (readonly [key: string, value: Bytes])[]>;
}

/** Provides random-access storage for file content. Names have 1 to 64 hex digits. The content survives a closed tab. */
export interface BlobPort {
  /** The caller may reuse `data` once the promise resolves. */
  write(name: string, offset: number, data: Bytes): Promise<void>;
  /** The caller owns the result, and may free it. */
  read(name: string, offset: number, length: number): Promise<Bytes>;
  /** Resolves once everything written so far survives a power failure. */
  flush(name: string): Promise<void>;
  /** Resolves with the free bytes for this app, or with undefined if the platform does not report them. */
  freeBytes(): Promise<number | undefined>;
  /** Resolves with the blob's size in bytes, or with undefined if there is no such blob. */
  size(name: string): Promise<number | undefined>;
  remove(name: string): Promise<void>;
  /**
   * Resolves with the names of all blobs. The engine uses the names at startup to delete content that an interrupted
   * import left behind.
   */
  names?(): Promise<readonly string[]>;
  /**
   * Makes one of the person's files the content of a new blob, without copying the file. `original` comes from a
   * FileSource. Resolves with false if the file must be copied. Nothing writes to such a blob, and `remove` leaves the
   * original alone. While the original is moved, changed or deleted, `size` is undefined and reads are empty, but
   * `names` still lists the blob.
   */
  link?(name: string, original: unknown): Promise<boolean>;
}

/** Manages this device's two key pairs. Private keys never leave the platform's key store unencrypted. */
export interface DeviceKeyPort {
  /** Creates and stores new keys under this name. Resolves with the public points (65 bytes each). */
  create(name: string): Promise<{ readonly sign: Bytes; readonly ecdh: Bytes }>;
  load(name: string): Promise<{ readonly sign: Bytes; readonly ecdh: Bytes } | undefined>;
  remove(name: string): Promise<void>;
  /** Resolves with whether somebody may have a copy of the named keys, in which case the device must get new keys. */
  isExposed?(name: string): Promise<boolean>;
  /** Resolves with an ES256 signature of 64 bytes, r||s. */
  sign(name: string, message: Bytes): Promise<Bytes>;
  /** Decrypts an HPKE message (DHKEM(P-256, HKDF-SHA256), AES-256-GCM) that was encrypted to the ECDH key. */
  open(name: string, encrypted: Bytes, info: Bytes): Promise<Bytes | undefined>;
}

/** `priv` is a P-256 private key of 32 bytes, and `pub` is its public point. */
export interface KeyPair {
  readonly priv: Bytes;
  readonly pub: Bytes;
}

/** Provides the platform's stateless cryptography (WebCrypto). */
export interface CryptoPort {
  sha256(data: Bytes): Promise<Bytes>;
  /** Returns the Merkle leaf hash of a block. Only platforms that can hash synchronously and without a copy have this method. */
  leafHash?(block: Bytes): Bytes;
  verifyP256(point: Bytes, message: Bytes, signature: Bytes): Promise<boolean>;
  /** `key` is a COSE_Key with an allowed algorithm, and `signature` is in the form that WebAuthn returns. */
  verifyCose(key: Bytes, message: Bytes, signature: Bytes): Promise<boolean>;
  encrypt(ecdhPoint: Bytes, plain: Bytes, info: Bytes): Promise<Bytes>;
  /**
   * Resolves with undefined unless the message was encrypted to this key pair with this `info`. A platform without this
   * method cannot restore from a backup.
   */
  open?(pair: KeyPair, encrypted: Bytes, info: Bytes): Promise<Bytes | undefined>;
  /** Creates a key pair whose private key can be exported, as an invite link needs. */
  createInviteKey(): Promise<{ readonly priv: Bytes; readonly pub: Bytes }>;
  signWithInviteKey(priv: Bytes, pub: Bytes, message: Bytes): Promise<Bytes>;
  /** Calls `run` with SubtleCrypto, for code that is loaded on demand. A platform without it cannot send Web Push. */
  withSubtle?<T>(run: (subtle: object) => Promise<T>): Promise<T>;
}

export interface PasskeyRegistration {
  readonly credential: Bytes;
  readonly coseKey: Bytes;
  readonly attestation: Bytes;
  readonly clientData: Bytes;
  /** The output of WebAuthn's `prf` extension, if the passkey returns one during registration. */
  readonly secret?: Bytes;
}

export interface PasskeyAssertion {
  readonly credential: Bytes;
  readonly authData: Bytes;
  readonly clientData: Bytes;
  readonly sig: Bytes;
  /** The user handle comes from the authenticator, never from a server. It may be empty if `allow` has named the passkey. */
  readonly userHandle: Bytes;
  /** The output of WebAuthn's `prf` extension, if the passkey returns one. It must never leave this device. */
  readonly secret?: Bytes;
}

/**
 * `exists` means that the authenticator has one of the excluded passkeys. `otherHost` means that this page may not use
 * the relying party's passkeys.
 */
export type PasskeyFailure = 'cancelled' | 'unavailable' | 'exists' | 'otherHost';

/** Runs WebAuthn ceremonies. The engine builds the challenge, and the port builds all other options. */
export interface PasskeyPort {
  capabilities(): Promise<Capabilities>;
  register(options: {
    readonly rpId: string;
    readonly challenge: Bytes;
    readonly userHandle: Bytes;
    readonly userName: string;
    /** Lists the passkeys that the account has already. An authenticator that has one of them creates no new passkey. */
    readonly exclude?: readonly Bytes[];
    /** This value is the input for WebAuthn's `prf` extension. */
    readonly prf?: Bytes;
  }): Promise<PasskeyRegistration | PasskeyFailure>;
  authenticate(options: {
    readonly rpId: string;
    readonly challenge: Bytes;
    /** Lists the passkeys that may sign. Without the list, the person chooses among all passkeys for this site. */
    readonly allow?: readonly Bytes[];
    readonly prf?: Bytes;
  }): Promise<PasskeyAssertion | PasskeyFailure>;
}

export interface Platform {
  readonly clock: Clock;
  readonly random: Random;
  readonly sockets: SocketPort;
  /** A platform without `http` uses no mailbox. */
  readonly http?: HttpPort;
  readonly peers: PeerConnectionPort;
  /** Browsers cannot make direct TLS connections, and omit this port. */
  readonly direct?: TlsPort;
  readonly network: NetworkPort;
  /** This port exists only where the system stops a hidden page without notice, as phones and tablets do. */
  readonly visibility?: VisibilityPort;
  /** Browsers have no transfer limits, and omit this port. */
  readonly transferLimits?: TransferLimitPort;
  readonly store: StorePort;
  readonly blobs: BlobPort;
  readonly keys: DeviceKeyPort;
  readonly crypto: CryptoPort;
  readonly passkeys: PasskeyPort;
  /** Without a log port, the engine only keeps its last failures for `recentFailures`. */
  readonly log?: LogPort;
  readonly deviceKind: 'browser' | 'desktop' | 'phone' | 'anchor';
  /** If set, the engine downloads no file automatically, because outside code decides which files fit on the disk. */
  readonly fetchesOnRequest?: true;
  /**
   * If set, the engine loads all file messages and the rows of all stored files at startup. An always-on device needs
   * them all to choose which files fit within its disk limit.
   */
  readonly readsAllFiles?: true;
  /**
   * If set, the engine runs only to upload unsent data to the servers. The person would not see what it receives, so it
   * does not appear online in any pool, confirm deliveries, download files, or extend the sign-in.
   */
  readonly onlySends?: true;
  /**
   * If set, idle pools are closed, and their views have `isAsleep`. Releases up to 0.4.0 do not update the stored
   * summaries of these pools. So if such a release has used the store in between, the platform must delete the rows
   * with the prefix `SUMMARY_ROWS` before it starts the engine.
   */
  readonly poolsSleep?: true;
  /**
   * [CHAT-9] If set, this device does not automatically accept invites to private chats and pools, but shows them as
   * requests. The first messages of such a chat arrive as whispers.
   */
  readonly joinsOnRequest?: true;
  /** The device has this name, such as `Firefox on Windows`, until a person names it. */
  readonly deviceName?: string;
  /** This is the URL fragment with which the page was opened, without `#`. The string is empty if there was no fragment. */
  readonly arrivalFragment: string;
  /** Removes the fragment from the address bar, because the fragment contains a secret. */
  clearArrival(): void;
}
