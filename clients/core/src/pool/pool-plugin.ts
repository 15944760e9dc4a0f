// Defines what a feature adds to one open pool. The pool calls its plugins in the order of features.ts. Events, to
// which a feature only listens, are in pool-events.ts.

import type { Bytes } from '@rockpool/protocol';
import type { Peer, PeerHandlers } from '../net/mesh/peer.ts';
import type { RecordReader } from '../records/readers.ts';
import type { Id } from '../view/entries.ts';
import type { MemberView, PoolView } from '../view/pool.ts';
import type { PrivateMessages } from './entries/private-messages.ts';
import type { Aggregator } from './relations/aggregate-entry.ts';
import type { PluginSummary } from './sleep/summary.ts';

export interface PoolPlugin extends Receiver, ViewSource, PendingWork, ErasureHooks {
  /** Called when the pool closes. The timers and queues of the pool's `scope` end by themselves. */
  stop?(): void;
}

/** The part of a plugin that receives the pool's records and the frames of connected devices. */
interface Receiver {
  /** These readers get each record after it has been applied to the pool's settings, and before it becomes an entry. */
  readonly readers?: readonly RecordReader[];
  readonly aggregator?: Aggregator;
  /** At most one feature may provide private messages. */
  readonly privateMessages?: PrivateMessages;
  /** Called when a device has connected. The returned handlers get the device's events before the pool does. */
  onPeer?(peer: Peer): PluginPeerHandlers | undefined;
}

export interface PluginPeerHandlers extends Partial<Omit<PeerHandlers, 'onBulk'>> {
  /** Returns true if the frame was for this plugin. The frame's bytes are valid only during the call. */
  onBulk?(frame: Bytes): boolean;
}

/** Adds to what the clients show of the pool. */
interface ViewSource {
  /** Returns additional fields of the pool's view. Each field must keep its identity while it does not change. */
  view?(pool: PoolView): Partial<PoolView>;
  /** Returns additional fields of the view of a member (hex id). The method is called again after `memberChanged`. */
  memberView?(user: string): Partial<MemberView>;
  /** Returns what the feature needs to keep while the pool sleeps. */
  summary?(pool: PoolView): PluginSummary;
}

/** Reports a plugin's unfinished work, which decides when the pool may sleep and when the client may quit. */
interface PendingWork {
  /** Returns true if the pool must stay open and connected. */
  isBusy?(): boolean;
  /** Returns true if the pool must stay open. Work that finishes within a second or two of an event need not be reported. */
  hasWork?(): boolean;
  /** Returns true if the plugin lacks data that any other device may have. This device then connects to each once. */
  isLacking?(): boolean;
  /**
   * Returns true if something that the user has sent in this pool has not been uploaded to a server yet, or undefined
   * if the plugin cannot tell yet.
   */
  hasUnsent?(): boolean | undefined;
}

/** Decides what is erased after the user has left the pool. */
interface ErasureHooks {
  /** Returns true if nothing of the pool may be erased yet. */
  outlastsLeaving?(): boolean;
  /** Returns the whispers that must be kept, because another pool still shows them. */
  whispersInUse?(): readonly Id[];
  /** Removes the pool's data that the feature keeps elsewhere. May be called more than once before the pool is erased. */
  onLeft?(): Promise<unknown>;
}
