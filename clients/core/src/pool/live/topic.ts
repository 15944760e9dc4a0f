// What happens live in a pool is divided into topics, such as broadcasts. Ids of devices are hex.

import type { Bytes } from '@rockpool/protocol';
import type { Clock, CryptoPort, Platform, Random } from '../../base/ports.ts';
import type { MeshDevice } from '../../net/mesh/mesh-host.ts';
import type { FileConnection, Peer } from '../../net/mesh/peer.ts';

export type LivePeer = Pick<
  Peer,
  'device' | 'send' | 'controlBufferedBytes' | 'roundTripMs' | 'relayed' | 'through' | 'score'
>;

/** What the pool gives to everything that is live. */
export interface LiveHost {
  readonly clock: Clock;
  readonly random: Random;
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
  /** Whether this person has blocked the device's person. */
  isBlocked(device: string): boolean;
  readonly relayQuota: { readonly mayRelay: boolean; add(bytes: number): void };
  /** The result of a topic's `wanted` has changed. */
  onWantedChanged(): void;
  /** The pool's view has changed. */
  changed(): void;
}

/** A topic of the program itself, whose code is not in the engine. It may also use the connections for files. */
export interface ProgramTopic extends Topic {
  /** False if the frame is not of this topic. It is valid only during the call. */
  onBulk(peer: LivePeer, frame: Bytes): boolean;
  /** A connection for files has opened, or takes more. */
  onBulkReady(peer: LivePeer): void;
  /** What was on its way on an extra connection is lost. */
  onExtraClosed(peer: LivePeer): void;
}

export interface ProgramTopicHost extends TopicHost {
  /** The connections for files to a device of `peers`. */
  files(peer: LivePeer): FileConnection & Pick<Peer, 'extra'>;
  /** Whether the servers report the device. */
  isOnline(id: string): boolean;
  /** A device of a member or former member, expired or not. */
  knownDevice(id: string): MeshDevice | undefined;
  describe(id: string): DeviceDescription;
  /** Whether a server has confirmed this device's clock. */
  isClockRight(): boolean;
}

export interface DeviceDescription {
  /** The device's newest id. It gets another one with each renewal of its keys. */
  readonly id: string;
  readonly name: string | undefined;
  readonly person: string;
  /** It was shut out, or its person is no member. A device whose keys have only expired is not removed. */
  readonly isRemoved: boolean;
}

export interface PlatformWithTopics extends Platform {
  /** By name. Each is made once for each pool that opens, and may use its host only after that call. */
  readonly topics?: Readonly<Record<string, (host: ProgramTopicHost) => ProgramTopic>>;
}

export interface AnnounceOptions {
  /** For what stays the same for days. It is repeated rarely, and so may count for minutes after its device has gone. */
  readonly isLasting?: boolean;
}

export interface TopicHost extends LiveHost {
  /** The connections of level 2, by device. */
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
