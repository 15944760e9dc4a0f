// Defines the interfaces of topics. A topic is a real-time feature of a pool, such as broadcasts, whose frames and
// announcements are not stored. Device ids are in hex.

import type { Bytes } from '@rockpool/protocol';
import type { Log } from '../../base/log.ts';
import type { Clock, CryptoPort, Random } from '../../base/ports.ts';
import type { Scope } from '../../base/scope.ts';
import type { MeshDevice } from '../../net/mesh/mesh-deps.ts';
import type { Peer } from '../../net/mesh/peer.ts';

export type LivePeer = Pick<
  Peer,
  'device' | 'send' | 'controlBufferedBytes' | 'roundTripMs' | 'relayed' | 'through' | 'score'
>;

/** What live features need from the pool. */
export interface LiveDeps {
  readonly scope: Pick<Scope, 'after' | 'isClosed'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly crypto: Pick<CryptoPort, 'verifyP256'>;
  readonly pool: Bytes;
  readonly self: string;
  sign(message: Bytes): Promise<Bytes>;
  /** Returns the current time, corrected by the servers' clock as far as that is known. */
  serverMs(): number;
  /** Returns the member's device with this id, if the device has not expired. */
  device(id: string): MeshDevice | undefined;
  /** Returns true if the servers report the device as online, or if this device or a neighbour is connected to it. */
  isReachable(device: string): boolean;
  isOwner(device: string): boolean;
  /** Returns true if the pool's settings let the device's user post. */
  mayWrite(device: string): boolean;
  /** Returns the error code to use if the pool's settings do not let this user post. */
  whyUnwritable(): 'POOL_SILENCED' | 'POOL_OWNERS_WRITE';
  /** Returns true if this user has blocked the device's user. */
  isBlocked(device: string): boolean;
  readonly relayQuota: { readonly mayRelay: boolean; add(bytes: number): void };
  /** Must be called when the result of a topic's `wanted` has changed. */
  onWantedChanged(): void;
  /** Must be called when the pool's view has changed. */
  changed(): void;
}

export interface AnnounceOptions {
  /**
   * Set this option for an announcement that stays the same for days. Such an announcement is repeated rarely, so it
   * may stay valid for minutes after its device has gone.
   */
  readonly isLasting?: boolean;
}

export interface TopicDeps extends LiveDeps {
  /** The open connections, by device id. */
  readonly peers: ReadonlyMap<string, LivePeer>;
  /** Sends a frame of this topic, encoded as CBOR. Returns false if the connection is closed. */
  send(peer: LivePeer, frame: object): boolean;
  /**
   * Announces `body` to the whole pool, and repeats the announcement until the next call. A call without `body`
   * withdraws the announcement.
   */
  announce(body?: Bytes, options?: AnnounceOptions): void;
  /** Returns the other devices' current announcements, by device id. */
  announced(): ReadonlyMap<string, Bytes>;
}

export interface Topic {
  onFrame(peer: LivePeer, body: Bytes): void;
  /** Called when a device's announcement has begun, changed or ended. */
  onAnnounced(device: string): void;
  onPeer?(peer: LivePeer): void;
  /** Called when a connection has closed. A new connection to the same device may follow at once. */
  onPeerClosed?(peer: LivePeer): void;
  /** Called when members, roles, rules or blocked people have changed. */
  onMembersChanged?(): void;
  /** Returns the devices to which the topic needs a connection, even if they are not neighbours. */
  wanted(): readonly string[];
  /** Ends everything that the topic runs, because the pool is closed or this user is no longer a member. */
  stop(): void;
}
