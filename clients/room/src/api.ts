// The public types of `rockpool/room`. This file imports nothing, so that the package needs no other declarations.

/// <reference lib="dom" />

export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [key: string]: Json };

export interface JoinOptions {
  /** Peers meet if their pool, origin and room are the same. The default is the room with the empty name. */
  readonly room?: string;
  /** The line that `rockpool pools app-pass` prints. In Node, the default is the variable ROCKPOOL_APP_PASS. */
  readonly pass?: string;
  /** With `false`, a page without a valid pass gets APP_PASS_INVALID instead of being sent to the approval. */
  readonly redirect?: boolean;
  /** With `'relay'`, peers connect only through the relay, and do not learn this peer's address. */
  readonly iceTransportPolicy?: 'all' | 'relay';
}

export interface Member {
  /** Differs for each call of `join`, and so for each tab and after a reload. */
  readonly id: string;
  /** The member's id, which is the same on all their devices. */
  readonly user: string;
  /** The member's name when they approved the app. Members choose their names, so two may have the same. */
  readonly name: string;
  readonly isOwner: boolean;
}

export interface Peer extends Member {
  /** Undefined in Node. */
  readonly connection: RTCPeerConnection | undefined;
}

export interface SendOptions {
  /** Peers or their ids. The default is everybody in `peers`. */
  readonly to?: Peer | string | readonly (Peer | string)[];
}

export interface RoomError extends Error {
  /** See docs/reference/errors.md. */
  readonly code: string;
}

export interface RoomEvents {
  /** A peer is connected. A new listener is also called for those that are connected already. */
  join: (peer: Peer) => void;
  /** The peer has left, or its connection is lost. If it comes back, `join` follows with the same id. */
  leave: (peer: Peer) => void;
  /** Bytes arrive as a Uint8Array. */
  message: (data: Json | Uint8Array, peer: Peer) => void;
  /** A new listener is also called for the streams that have arrived already. */
  stream: (stream: MediaStream, peer: Peer) => void;
  /** The room has ended for good. `error` is undefined after `leave()`. */
  closed: (error: RoomError | undefined) => void;
}

export interface Room {
  readonly self: Member;
  /** The pool's id. */
  readonly pool: string;
  /** The other peers that are connected now. */
  readonly peers: readonly Peer[];
  /** The servers' STUN and TURN servers, with current credentials. */
  readonly iceServers: readonly RTCIceServer[];
  /**
   * Sends JSON or bytes, up to 16 MiB. Resolves when the connections have taken the message, so awaiting it gives
   * backpressure. Between a peer's `join` and `leave`, messages arrive complete and in order. If a peer that `to` names
   * leaves before, it rejects with APP_PEER_LEFT.
   */
  send(data: unknown, options?: SendOptions): Promise<void>;
  /** Returns a function that removes the listener. */
  on<Name extends keyof RoomEvents>(name: Name, listener: RoomEvents[Name]): () => void;
  /** Sends the stream to all peers, also to later ones. Only in browsers. */
  addStream(stream: MediaStream): void;
  removeStream(stream: MediaStream): void;
  leave(): void;
}

/**
 * Enters a room. A page without a valid pass goes to `server` for approval and is then loaded again, so that
 * call never returns. A program needs no `server`, because its pass names it. Rejects with a RoomError.
 */
export interface Join {
  (server: string, options?: JoinOptions): Promise<Room>;
  (options?: JoinOptions): Promise<Room>;
}

export declare const join: Join;
