// The options of the process that embeds the cluster: data directory, state machine, timing and logger.

import type { NodeError } from './node-error.ts';
import type { ClusterView, NewNode, NodeInfo, Place, StateMachine } from './ports.ts';

/** Structured log lines; pino's and fastify's loggers fit. Never carries secrets or commands. */
export interface ClusterLogger {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

export interface ClusterTiming {
  /** Interval of the timer that all groups share. */
  readonly tickMs: number;
  /**
   * A follower campaigns after this many ticks without its leader, plus a random part of up to the same
   * length.
   */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
}

/** Elections after 0.5 to 1 s of silence, heartbeats every 100 ms. */
export const DEFAULT_TIMING: ClusterTiming = { tickMs: 50, electionTicks: 10, heartbeatTicks: 2 };

/** How many applied entries each group's log keeps for lagging nodes. */
export interface LogRetention {
  readonly entries: number;
  readonly bytes: number;
  /** Above this size a lagging node gets a snapshot, even if it is running. */
  readonly bytesMax: number;
}

/** Each group keeps this much of its applied log, because entries cost a slow follower less than a snapshot. */
export const DEFAULT_RETENTION: LogRetention = {
  entries: 10_000,
  bytes: 4_194_304,
  bytesMax: 16_777_216,
};

/** How much free space a node's disk must have. */
export interface DiskLimits {
  /** Below this the cluster refuses the application's commands. It accepts them again at 1.25 times this value. */
  readonly freeBytesMin: number;
  /**
   * Size of a file that only reserves space. It is deleted if a node starts with less free space than
   * freeBytesMin.
   */
  readonly ballastBytes: number;
  readonly everyMs?: number;
  /** Returns the free bytes of a path's file system; replaced in tests. */
  readonly freeBytes?: (path: string) => Promise<number>;
}

export interface StartOptions {
  /** A directory that was prepared by initCluster or joinCluster. */
  readonly dataDir: string;
  readonly stateMachine: StateMachine;
  readonly logger: ClusterLogger;
  readonly timing?: Partial<ClusterTiming>;
  readonly retention?: Partial<LogRetention>;
  /** If omitted, the disk space is not checked. */
  readonly disk?: DiskLimits;
  /** host:port of the peer listener; by default all interfaces, with the port of the peer address. */
  readonly listenAddress?: string;
  /**
   * host:port at which peers reach this node, if it has changed since init; the node announces it to all of
   * them.
   */
  readonly peerAddress?: string;
  /** Where this node runs. Votes and leaders are spread over zones and machines. */
  readonly place?: Place;
  /** host:port of peers by node name, where they differ from the addresses that the peers announce. */
  readonly peerAddresses?: ReadonlyMap<string, string>;
  /** Replaces the options above: the address of a peer, or undefined if it cannot be reached now. */
  readonly addressOf?: (node: NodeInfo) => string | undefined;
  /**
   * The newest rule version that the state machine knows; by default 1. Commands are proposed with the cluster version
   * as rule version, so this is the highest version of a cluster that the node can run in.
   */
  readonly ruleVersion?: number;
  /** How long a node must have been away before the cluster version may rise without it. Default: 10 minutes. */
  readonly clusterVersionAwayMs?: number;
  /** Whoever proves this secret may join, and learn the list of nodes. Without it, only tokens admit nodes. */
  readonly secret?: string;
  /** With a secret: host:port of each node, or one name for all. Peers that have moved are looked for there. */
  readonly namedNodes?: readonly string[];
  /** Called once if the node stops by itself (a failed write, damaged data, a refusal by peers). */
  readonly onFatal?: (error: NodeError) => void;
}

/** A module for the node's thread, and the name under which it exports the state machine. */
export interface MachineModule {
  readonly url: string;
  readonly name: string;
}

/** Options of a node in a thread of its own; they must be copyable. */
export interface ThreadOptions extends Omit<StartOptions, 'stateMachine' | 'addressOf' | 'disk'> {
  readonly stateMachine: MachineModule;
  readonly disk?: Omit<DiskLimits, 'freeBytes'>;
}

export interface InitNode {
  /** Short name that people and URLs use: "1", "2", "3". */
  readonly name: string;
  /** host:port where the other nodes reach this one. */
  readonly peerAddress: string;
}

export interface JoinOptions extends InitNode {
  readonly dataDir: string;
  /** Sends the new node to a member, which adds it to the list, and returns that member's view. */
  readonly admit: (node: NewNode) => Promise<ClusterView>;
}

export interface InitOptions {
  /** One directory for each node, in the order of `nodes`. */
  readonly dataDirs: readonly string[];
  /** One node or three. */
  readonly nodes: readonly InitNode[];
  /** Number of shard groups; cannot be changed later. Default: 16. */
  readonly shardGroups?: number;
  /** The cluster version: the rule version of the cluster's first commands. Default: 1. */
  readonly level?: number;
  /** 32 bytes; random by default. A restore passes the realm of the backup. */
  readonly realm?: Uint8Array;
}

export interface InitResult {
  /** 16 bytes as lower-case hex. */
  readonly clusterId: string;
  /** 32 bytes as lower-case hex. */
  readonly realm: string;
  readonly nodes: readonly NodeInfo[];
}
