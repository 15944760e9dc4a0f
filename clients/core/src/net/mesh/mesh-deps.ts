// What the mesh needs: the devices of members, this device, and functions of the engine.

import type { Bytes, Head, Ref, RelayFault } from '@rockpool/protocol';
import type { IcePaths, Platform } from '../../base/ports.ts';
import type { Credibility } from './credibility.ts';
import type { Peer, PeerHandlers } from './peer.ts';

/** A device of a member, from verified chains. */
export interface MeshDevice {
  readonly user: Ref;
  readonly device: Bytes;
  readonly sign: Bytes;
  readonly ecdh: Bytes;
  readonly kind: Platform['deviceKind'];
}

export interface MeshSelf {
  readonly device: Bytes;
  sign(message: Bytes): Promise<Bytes>;
  open(encrypted: Bytes, info: Bytes): Promise<Bytes | undefined>;
}

/** Why a connection is needed. `inUse`: the pool is in use. `due`: one of the two devices may have something for the other. */
export type Need = 'inUse' | 'due';

export interface MeshDeps {
  readonly platform: Platform;
  self(): MeshSelf | undefined;
  /** Looks up a verified, unexpired device of a member by its id in hex. None in a pool that this device has left. */
  device(pool: Ref, device: string): MeshDevice | undefined;
  /**
   * Devices (hex) to connect to although they are not neighbours: only they have a whispered file, or a live feature needs them.
   */
  awaitedDevices(pool: Ref): readonly string[];
  /** [MESH-10] Why this device needs a connection with a neighbour (hex), if it does. */
  need(pool: Ref, device: string): Need | undefined;
  /** Whether it wants one without a need, as far as there is room. */
  keepsIdle(pool: Ref, device: string): boolean;
  /** A sleeping pool has no connections. */
  isAsleep(pool: Ref): boolean;
  /** Has a sleeping pool opened soon. Its connections are then updated. */
  wakeSoon(pool: Ref): void;
  /** Runs the work while the pool is open. */
  whileOpen(pool: Ref, work: () => Promise<void>): Promise<void>;
  /** The roots of files that the person has asked for in a pool, and that no connected device sends. */
  stalledFiles(pool: Ref): readonly Bytes[];
  /** Whether this device has the whole file and serves it to all devices of the pool. */
  servesFile(pool: Ref, root: Bytes): boolean;
  /** Resolves when all chain links that nodes have sent so far are read. */
  pendingChainReads(): Promise<void>;
  /** Reads the chains again because an unknown device appeared. */
  refreshChains(pool: Ref, user: Ref): Promise<void>;
  /** The newest link of the pool's chain that this device has verified. */
  poolHead(pool: Ref): Head;
  /** The servers that connections may use; undefined while no connection is allowed. */
  paths(): IcePaths | undefined;
  /** A relay is required and the servers have none. */
  readonly lacksRelay: boolean;
  readonly credibility?: Credibility;
  readonly relayQuota: {
    readonly mayRelay: boolean;
    /** This device has passed on these bytes for others. */
    add(bytes: number): void;
  };
  isServerOnline(): boolean;
  /** Resolves when a node has accepted the signal or refused it. */
  sendSignal(pool: Ref, to: Bytes, body: Bytes): Promise<void>;
  /** A device that is awake cannot be reached in any way. */
  onUnconnected?(relay: RelayFault): void;
  onPeer(peer: Peer, head: Head): PeerHandlers;
  /** Devices (hex) came online, went offline or have another path. */
  onChanged(pool: Ref, devices: Iterable<string>): void;
}
