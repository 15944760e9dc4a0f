// What the mesh needs: the devices of members, this device, and functions of the engine.

import type { Bytes, Head, Ref, RelayFault } from '@rockpool/protocol';
import type { IcePaths, Platform } from '../../base/ports.ts';
import type { Credibility } from './credibility.ts';
import type { Peer, PeerHandlers } from './peer.ts';

/** Describes a member's device, as the verified chains list it. */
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

/** Why a connection is needed: the pool is in use (`inUse`), or either device may have data for the other (`due`). */
export type Need = 'inUse' | 'due';

export interface MeshDeps {
  readonly platform: Platform;
  self(): MeshSelf | undefined;
  /**
   * Looks up a verified, unexpired device of a member by its id in hex. Returns undefined for a pool that this device
   * has left.
   */
  device(pool: Ref, device: string): MeshDevice | undefined;
  /**
   * Returns the devices (hex ids) to connect to in addition to the mesh's usual neighbours, for example because only
   * they have a whispered file, or because a real-time feature needs them.
   */
  awaitedDevices(pool: Ref): readonly string[];
  /** [MESH-10] Returns why this device needs a connection to the neighbour (hex id), or undefined if it needs no connection. */
  need(pool: Ref, device: string): Need | undefined;
  /** Returns true to stay connected to the neighbour, within the connection limit, even if `need` gives no reason. */
  keepsIdle(pool: Ref, device: string): boolean;
  /** A sleeping pool has no connections. */
  isAsleep(pool: Ref): boolean;
  /** Schedules a sleeping pool to be opened soon. The pool's connections are then updated. */
  wakeSoon(pool: Ref): void;
  /** Runs the work while the pool is open. */
  whileOpen(pool: Ref, work: () => Promise<void>): Promise<void>;
  /** Returns the root hashes of files that the user has requested in the pool and that no connected device is sending. */
  stalledFiles(pool: Ref): readonly Bytes[];
  /** Returns true if this device has the whole file and serves it to all devices of the pool. */
  servesFile(pool: Ref, root: Bytes): boolean;
  /** Resolves when all chain entries that nodes have sent so far have been read. */
  pendingChainReads(): Promise<void>;
  /** Reads the chains again because an unknown device appeared. */
  refreshChains(pool: Ref, user: Ref): Promise<void>;
  /** Returns the newest entry of the pool's chain that this device has verified. */
  poolHead(pool: Ref): Head;
  /** Returns the ICE servers that connections may use, or undefined while no connection is allowed. */
  paths(): IcePaths | undefined;
  /** True if this device requires a TURN relay and the servers offer no relay. */
  readonly lacksRelay: boolean;
  readonly credibility?: Credibility;
  readonly relayQuota: {
    readonly mayRelay: boolean;
    /** Counts bytes that this device has relayed for other devices. */
    add(bytes: number): void;
  };
  isServerOnline(): boolean;
  /** Resolves when a node has accepted the signal or refused it. */
  sendSignal(pool: Ref, to: Bytes, body: Bytes): Promise<void>;
  /** Called when a device answers this device's signals, but no network path to it works. */
  onUnconnected?(relay: RelayFault): void;
  onPeer(peer: Peer, head: Head): PeerHandlers;
  /** Called when the devices (hex ids) have come online, gone offline or changed their path. */
  onChanged(pool: Ref, devices: Iterable<string>): void;
}
