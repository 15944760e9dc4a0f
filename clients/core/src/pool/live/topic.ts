// What happens live in a pool is divided into topics, such as broadcasts. Ids of devices are hex.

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

/** What the pool gives to everything that is live. */
export interface LiveDeps {
  readonly scope: Pick<Scope, 'after' | 'isClosed'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly crypto: Pick<CryptoPort, 'verifyP256'>;
  readonly pool: Bytes;
  readonly self: string;
  sign(message: Bytes): Promise<Bytes>;
  /** The time as far as the servers have corrected it. */
  serverMs(): number;
  /** An unexpired device of a member. */
  device(id: string): MeshDevice | undefined;
  /** Whether the servers report the device, or this one or a neighbour is connected with it. */
  isReachable(device: string): boolean;
  isOwner(device: string): boolean;
  /** Whether the pool's rules let the device's person write. */
  mayWrite(device: string): boolean;
  /** Why the rules do not let this person write, if they do not. */
  whyUnwritable(): 'POOL_SILENCED' | 'POOL_OWNERS_WRITE';
  /** Whether this person has blocked the device's person. */
  isBlocked(device: string): boolean;
  readonly relayQuota: { readonly mayRelay: boolean; add(bytes: number): void };
  /** The result of a topic's `wanted` has changed. */
  onWantedChanged(): void;
  /** The pool's view has changed. */
  changed(): void;
}

export interface AnnounceOptions {
  /**
   * Set for an announcement that stays the same for days. That is repeated rarely, and so may count for minutes after
   * its device has gone.
   */
  readonly isLasting?: boolean;
}

export interface TopicDeps extends LiveDeps {
  /** The connections, by device. */
  readonly peers: ReadonlyMap<string, LivePeer>;
  /** Sends a frame of this topic, in CBOR. False if the connection is closed. */
  send(peer: LivePeer, frame: object): boolean;
  /** Tells the whole pool, again and again, until the next call. Without `body`, it withdraws the announcement. */
  announce(body?: Bytes, options?: AnnounceOptions): void;
  /** What the other devices announce now. */
  announced(): ReadonlyMap<string, Bytes>;
}

export interface Topic {
  onFrame(peer: LivePeer, body: Bytes): void;
  /** A device's announcement has begun, changed or ended. */
  onAnnounced(device: string): void;
  onPeer?(peer: LivePeer): void;
  /** A new connection to the same device may follow at once. */
  onPeerClosed?(peer: LivePeer): void;
  /** Members, roles, rules or blocked people have changed. */
  onMembersChanged?(): void;
  /** The devices to be connected with, although they may be no neighbours. */
  wanted(): readonly string[];
  /** The pool is closed, or this person is no member any more. Ends everything that runs. */
  stop(): void;
}
