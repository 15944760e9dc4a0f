// The interface between the application and the cluster. Everything that crosses it is bytes and plain data,
// and only a few values are needed synchronously, so that a node can run in a thread of its own (thread/), or
// be replaced by another consensus store. Nothing in this package knows what Rockpool stores.

import type { SyncFigures } from '@rockpool/storage';
import type { RoleChangeReason } from './core/types.ts';
import type { PeerRefusal } from './format/peer-payload.ts';
import type { Place } from './format/place.ts';

export type Bytes = Uint8Array;

/** A value from a node in this thread, or a promise from a node in another thread: always await it. */
export type Awaitable<T> = T | Promise<T>;

/** The number of a user's or pool's slot, 0 to 65,535; META addresses the meta group's application rows. */
export type Slot = number;
export const META: Slot = -1;
export const SLOTS = 65_536;

/** One row of the state machine. Keys are relative to the slot; a null value deletes. */
export interface Row {
  readonly key: Bytes;
  readonly value: Bytes | null;
}

/** The inputs of apply besides the rows. All of them come from the log: same log, same state. */
export interface ApplyContext {
  readonly group: number;
  readonly slot: Slot;
  readonly index: number;
  readonly term: number;
  /** Set by the leader in milliseconds since 1970; never lower than that of an earlier entry of the group. */
  readonly entryTimeMs: number;
  readonly ruleVersion: number;
}

export interface Applied {
  readonly writes: readonly Row[];
  readonly reply: Bytes;
  /** Passed to the listeners of every node after the writes are durable there. */
  readonly events: readonly Bytes[];
}

/**
 * The application's state machine. Deterministic: no clock, no randomness, no IO. Both functions accept any
 * bytes and never throw on them: for a command that cannot be decoded, the read set is empty and the reply is
 * a coded refusal.
 */
export interface StateMachine {
  /**
   * Keys of rows that belong to the group and not to one of its slots, whichever slot a command names.
   * Optional.
   */
  readonly groupKeys?: readonly Bytes[];
  /** Prefixes of further such keys. */
  readonly groupPrefixes?: readonly Bytes[];
  /**
   * Key prefixes of rows that are few and that scanGroup often looks for: the node keeps their keys in
   * memory. A scan for another prefix visits every slot in use.
   */
  readonly indexedPrefixes?: readonly Bytes[];
  /** The keys (in the command's own slot) that apply may read. */
  readSet(slot: Slot, command: Bytes): readonly Bytes[];
  apply(rows: (key: Bytes) => Bytes | undefined, command: Bytes, context: ApplyContext): Applied;
}

export interface ScanOptions {
  /** Keys that start with this prefix, in ascending order. */
  readonly prefix: Bytes;
  /** Only keys after this one (exclusive). */
  readonly after?: Bytes;
  /** At most this many rows; the caller pages with `after`. */
  readonly limit: number;
}

export interface GroupScanOptions {
  /** Rows of every slot whose own key starts with this prefix, by slot and then by key. */
  readonly prefix: Bytes;
  /** Only rows after this one (exclusive). */
  readonly after?: { readonly slot: Slot; readonly key: Bytes };
  /** At most this many rows; the caller pages with `after`. */
  readonly limit: number;
}

export interface SlotRow {
  readonly slot: Slot;
  readonly key: Bytes;
  readonly value: Bytes;
}

export interface NodeInfo {
  /** 16 bytes as lower-case hex. */
  readonly id: string;
  /** Short name that people and URLs use: "1", "2", "3". */
  readonly name: string;
  /** host:port of the peer listener. */
  readonly peerAddress: string;
  /** SHA-256 of the node's certificate (DER), lower-case hex. */
  readonly fingerprint: string;
}

export type { Place };

/** The entry of a node in the list of nodes. */
export interface NewNode extends NodeInfo {
  /** 16 bytes as lower-case hex: identifies the node's store. An empty store gets a new one. */
  readonly incarnation: string;
}

export interface SlotAssignment {
  readonly first: number;
  /** Inclusive. */
  readonly last: number;
  readonly group: number;
}

export interface SlotTable {
  readonly epoch: number;
  readonly shardGroups: number;
  readonly assignments: readonly SlotAssignment[];
}

/** The data that a new node needs to join. An existing member provides it. */
export interface ClusterView {
  readonly clusterId: string;
  readonly realm: string;
  readonly nodes: readonly NewNode[];
  readonly slotTable: SlotTable;
}

export interface JoinInvite {
  /** A secret: show it to the operator, and do not store it. */
  readonly token: string;
  /** The address at which the new machine will contact this node. */
  readonly address: string;
  readonly expiresAtMs: number;
}

export interface DepartureOptions {
  readonly timeoutMs?: number;
  /**
   * 'agreed': resolves once the removal is committed; the groups then remove the node by themselves. 'gone',
   * the default: resolves once that is complete.
   */
  readonly until?: 'agreed' | 'gone';
}

/**
 * Manages the list of nodes. Every call works on any node and can be repeated after a failure; it succeeds if
 * the change was already made. Rejects with NodeError (refused, nothing changed) or ClusterError.
 */
export interface ClusterMembers {
  view(): Awaitable<ClusterView>;
  /**
   * A token with which one new machine can join through this node within an hour. It is invalid after a
   * restart of this process.
   */
  invite(options?: { address?: string }): Awaitable<JoinInvite>;
  /** Gives this node a new key; the old one is then refused. Rejects with a NodeError KEY_…. */
  renewKey(): Promise<void>;
  /** Adds a node to the list: all nodes then connect to it, and every group adds it as a member by itself. */
  add(node: NewNode): Promise<void>;
  /** Resolves when no group has the node as a member any more. Its id and key are never accepted again. */
  remove(nodeId: string, options?: DepartureOptions): Promise<void>;
  /** Adds one node and removes another: the new node replaces the former one once it has the same data. */
  replace(former: string, node: NewNode, options?: DepartureOptions): Promise<void>;
}

/** Why this node cannot exchange frames with a peer. */
export type PeerError =
  | 'noAddress'
  | 'unknownName'
  | 'unreachable'
  | 'nobodyListens'
  | 'silent'
  /** The peer, or a device on the way to it, closes new connections. */
  | 'cut'
  | 'otherKey'
  /** This node reaches the peer, but the peer does not connect to this node. */
  | 'oneWay'
  /** The peer refused this node's frames with this code. */
  | PeerRefusal;

export interface PeerState {
  readonly node: NodeInfo & Place;
  readonly connected: boolean;
  /** Why the peer is not connected; missing until a connection was tried. */
  readonly trouble?: PeerError;
  /** The peer lost data that it had acknowledged; its messages are ignored. */
  readonly isBehind: boolean;
  /** The newest cluster version that the peer knows; missing until it was connected. */
  readonly level?: number;
  /** The peer's last known incarnation (hex) and boot number. */
  readonly incarnation?: string;
  readonly bootNumber?: number;
}

/** A follower's state, known only to the leader of the group. */
export interface FollowerState {
  readonly node: string;
  /** The follower's log is known to match the leader's up to this index. */
  readonly matchIndex: number;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  /** The follower has answered within the last two election timeouts. */
  readonly isLive: boolean;
}

/** The latest events of a group, for the status command. */
export interface GroupHistory {
  /** The newest leader that this node knows of, possibly itself. */
  readonly election?: {
    readonly atMs: number;
    readonly term: number;
    readonly leader: string;
    /** Why the election was started; known only on the node that started it. */
    readonly reason?: RoleChangeReason;
  };
  /** When and why this node last stopped leading. */
  readonly stoodDown?: { readonly atMs: number; readonly reason: RoleChangeReason };
  readonly compactedAtMs?: number;
  /** When all rows of the group were last sent to a node or received from one. */
  readonly snapshotAtMs?: number;
}

export interface GroupStatus extends GroupHistory {
  readonly group: number;
  readonly role: 'follower' | 'preCandidate' | 'candidate' | 'leader';
  readonly term: number;
  /** Node id of the leader, if one is known. */
  readonly leader?: string;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** The group is idle: it sends no heartbeats and is not ticked until there is an input. */
  readonly isResting: boolean;
  /** Node ids in the newest configuration of this node's log. */
  readonly members: {
    readonly voters: readonly string[];
    /** The previous voters, during a change of voters. */
    readonly outgoing: readonly string[];
    readonly learners: readonly string[];
  };
  /** The first entry that the log still has; earlier ones were compacted. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** Empty except on the leader. */
  readonly followers: readonly FollowerState[];
}

export interface ClusterVersionStatus {
  readonly cluster: number;
  /** The newest cluster version that this node knows. */
  readonly newest: number;
  /** Always false: nothing holds a cluster version back. */
  readonly isHeld: boolean;
  /** When the cluster version rises to the newest one, at the latest; missing while something prevents it. */
  readonly risesAtMs?: number;
}

export interface ClusterStatus {
  readonly clusterId: string;
  readonly realm: string;
  readonly self: NodeInfo & Place;
  /** host:port that the peer listener is bound to. */
  readonly listenAddress: string;
  readonly level: ClusterVersionStatus;
  readonly incarnation: string;
  readonly bootNumber: number;
  /** The longest delay of the event loop within the last 10 to 20 s. */
  readonly loopLagMs: number;
  /** The clock differs from those of the other nodes by seconds, so this node does not lead. */
  readonly isClockOff: boolean;
  /** How far the clock is ahead while `isClockOff` is set (negative: behind); otherwise 0. */
  readonly clockAheadMs?: number;
  /** How long the disk takes to confirm a write. */
  readonly syncs: SyncFigures;
  readonly groups: readonly GroupStatus[];
  /** Names of the nodes whose disk is nearly full. */
  readonly full: readonly string[];
  /** False: changes are refused for lack of space. */
  readonly majorityHasRoom?: boolean;
  readonly peers: readonly PeerState[];
  /** Number of refusals by the peer port since the start, by code. */
  readonly refusals: Readonly<Record<string, number>>;
}

export interface ClusterEvent {
  readonly group: number;
  readonly slot: Slot;
  readonly index: number;
  readonly event: Bytes;
}

/** Values that stay the same while a node runs. */
export interface NodeIdentity {
  readonly clusterId: string;
  readonly realm: string;
  readonly nodeId: string;
  readonly name: string;
  readonly incarnation: string;
  readonly bootNumber: number;
}

/** Messages between the applications of two nodes. Unreliable: lost if the peer is not connected. */
export interface NodeMessages {
  /** The other nodes of the cluster, as far as this node knows them. */
  peers(): readonly PeerState[];
  /** False when the peer is not connected or its queue is full (the message is dropped). */
  send(nodeId: string, message: Bytes): boolean;
  onMessage(listener: (nodeId: string, message: Bytes) => void): void;
  onPeerChange(listener: (peer: PeerState) => void): void;
  /** Called when nodes were added or removed, or changed their address or place. */
  onMembersChange(listener: () => void): void;
}

/**
 * Failures of a submit or a barrier. CLUSTER_TIMEOUT of a submit means that the outcome is unknown: the
 * command may still be committed. After any other code the command changed nothing and will not.
 */
export type ClusterErrorCode =
  | 'CLUSTER_NO_LEADER'
  | 'CLUSTER_BUSY'
  | 'CLUSTER_TIMEOUT'
  | 'CLUSTER_SESSION_UNKNOWN'
  | 'CLUSTER_WRONG_SHARD'
  | 'CLUSTER_TOO_LARGE'
  | 'CLUSTER_READ_ONLY'
  | 'CLUSTER_STOPPED';

export class ClusterError extends Error {
  readonly code: ClusterErrorCode;
  constructor(code: ClusterErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'ClusterError';
    this.code = code;
  }
}

export interface Submitted {
  readonly reply: Bytes;
  readonly index: number;
  readonly entryTimeMs: number;
}

/** The cluster, as seen from one node. */
export interface Cluster {
  readonly identity: NodeIdentity;
  /**
   * Commits a command in the slot's group. Works on any node: the command is forwarded to the leader, again
   * if a leader may have lost it, and takes effect once. Resolves once this node has applied the entry, so
   * that its own reads see it. Rejects with ClusterError.
   */
  submit(slot: Slot, command: Bytes, options?: { timeoutMs?: number }): Promise<Submitted>;
  /** After it resolves, local reads of the slot see everything committed before the call. */
  barrier(slot: Slot, options?: { timeoutMs?: number }): Promise<void>;
  /**
   * Reads this node's applied state; needs no quorum. Everything visible is committed by a majority, but its
   * rows may not be on this node's disk yet: after a crash a node may show an older state until ready().
   * Rejects with StoreDamagedError if the checksum is wrong.
   */
  get(slot: Slot, key: Bytes): Promise<Bytes | undefined>;
  /** Reads a row that belongs to the group itself (see groupKeys). */
  getOfGroup(group: number, key: Bytes): Promise<Bytes | undefined>;
  scan(slot: Slot, options: ScanOptions): Promise<readonly Row[]>;
  scanGroup(group: number, options: GroupScanOptions): Promise<readonly SlotRow[]>;
  readonly groups: readonly number[];
  groupOf(slot: Slot): number;
  isLeader(group: number): boolean;
  onEvent(listener: (event: ClusterEvent) => void): void;
  /**
   * The rows of the group changed without individual events, because this node was so far behind that it
   * received a snapshot. Recompute everything that was derived from these rows.
   */
  onReplaced(listener: (group: number) => void): void;
  onLeadership(listener: (group: number, leader: boolean) => void): void;
  /**
   * All nodes of the cluster know everything up to this cluster version, and none that does not can join it any more.
   * It is the rule version of the commands that this node submits.
   */
  readonly clusterVersion: number;
  /** Called when the cluster version rises. */
  onClusterVersion(listener: (clusterVersion: number) => void): void;
  /**
   * Raises the cluster version to the newest that this node knows, once `risesAtMs` has come. Rejects with
   * LEVEL_NOT_SHARED, which names the nodes that do not allow it, or with ClusterError.
   */
  raiseClusterVersion(): Promise<void>;
  readonly nodes: NodeMessages;
  readonly members: ClusterMembers;
  /**
   * A consistent backup of all rows of all groups. The generator must be read to its end, or closed by
   * return(). Rejects with ClusterError if a group has no leader, or if there are constant writes.
   * `metaRow` differs in the backup, and so in a cluster that is restored from it.
   */
  backup(metaRow?: BackupRow): Promise<AsyncGenerator<Bytes>>;
  status(): Awaitable<ClusterStatus>;
  /**
   * True while every group has a leader and has caught up here: it has applied what is committed, or was behind for
   * seconds only since it had.
   */
  ready(): Awaitable<boolean>;
  stop(): Promise<void>;
}

/** A row of META as a backup has it, whatever is stored. With null, the backup has no such row. */
export type BackupRow = readonly [key: Bytes, value: Bytes | null];
