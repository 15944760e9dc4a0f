// Defines what a feature adds to one open pool. The pool calls its plugins synchronously on each event, in the order of
// the list of features.

import type { Bytes } from '@rockpool/protocol';
import type { Peer, PeerHandlers } from '../net/mesh/peer.ts';
import type { RecordsResult } from '../records/logs/pool-log-deps.ts';
import type { RecordReader } from '../records/readers.ts';
import type { Id } from '../view/entries.ts';
import type { MemberView, PoolView } from '../view/pool.ts';
import type { PrivateMessages } from './entries/private-messages.ts';
import type { Aggregator, Message } from './relations/aggregate-entry.ts';
import type { PluginSummary } from './sleep/summary.ts';
import type { Lengths } from './unread/read-markers.ts';

export interface PoolPlugin {
  /** These readers get each record after the pool's rules have read it, and before it becomes an entry. */
  readonly readers?: readonly RecordReader[];
  readonly aggregator?: Aggregator;
  /** At most one feature may provide private messages. */
  readonly privateMessages?: PrivateMessages;
  /** Returns additional fields of the pool's view. Each field must keep its identity while it does not change. */
  view?(pool: PoolView): Partial<PoolView>;
  /** Returns additional fields of the view of a member (hex id). The method is called again after `OpenPool.memberChanged`. */
  memberView?(user: string): Partial<MemberView>;
  /** Returns true if the pool must stay open and connected. */
  isBusy?(): boolean;
  /** Returns true if the pool must stay open. Work that finishes within a second or two of an event need not be reported. */
  hasWork?(): boolean;
  /**
   * Returns true if the plugin waits for something that any other device may have, so that this device should connect
   * to each device once.
   */
  isLacking?(): boolean;
  /** Returns what the feature needs to keep while the pool sleeps. */
  summary?(pool: PoolView): PluginSummary;
  /** Called when a device has connected. The returned handlers get the device's events before the pool does. */
  onPeer?(peer: Peer): PluginPeerHandlers | undefined;
  /** Called when the pool's mail has been fetched. `mayHaveLost` is true if the server may have lost some mail earlier. */
  onCaughtUp?(mayHaveLost?: boolean): void;
  /**
   * Returns true if something that the user has sent in this pool has not been uploaded to a server yet, or undefined
   * if the plugin cannot tell yet.
   */
  hasUnsent?(): boolean | undefined;
  /** Called when the page is hidden and may be stopped within a second. Work that waits for a timer must begin at once. */
  onHidden?(): void;
  /** Called when another device has announced that it is away, or is back. */
  onAwayChanged?(): void;
  /**
   * Called, possibly more than once, when the user has left the pool and the pool is about to be erased. The plugin
   * removes the pool's data that its feature keeps elsewhere.
   */
  onLeft?(): Promise<unknown>;
  /** Returns true if nothing of the pool may be erased yet. */
  outlastsLeaving?(): boolean;
  /** Returns the whispers that must be kept after leaving the pool, because another pool still shows them. */
  whispersInUse?(): readonly Id[];
  /** Called when this device has just created the pool for some people of another pool, whose settings the plugin may copy. */
  onMadeFrom?(other: PoolView): Promise<unknown>;
  /**
   * Called when this device has just made a member an owner. The action waits for the returned promise, which must not
   * take long or reject.
   */
  onMadeOwner?(userId: Id): Promise<unknown>;
  /** Called when the newest entries are loaded. */
  onOpened?(): void;
  /** Called after `onOpened`, but only once the pool is not passive. Requests to servers should wait for this call. */
  onActive?(): void;
  /** Called when the chain of the pool or of a member has grown. */
  onMembersChanged?(): void;
  /** Called when the values that the user's devices share about this pool have changed. */
  onValuesChanged?(): void;
  /** Called when the user has changed a draft. */
  onTyping?(): void;
  /**
   * Called while the user's message is being written on this device. A row that is put during the call is stored no
   * later than the message's record.
   */
  onSending?(written: Promise<unknown>): void;
  /** Called when the user has written this message on this device. */
  onSent?(entryId: Id, isUnpushed?: boolean): void;
  /** Called while the user's edit or deletion of this message is being written on this device. */
  onRevising?(entry: Message, written: Promise<unknown>): void;
  /**
   * Called when these entries of the pool's view are on the user's screen, or when the user wants all entries to count
   * as read.
   */
  onShown?(entryIds: readonly Id[] | 'all'): void;
  /** Called when the user has read these logs up to these lengths on this device. */
  onRead?(lengths: Lengths): void;
  /** Called when records from a device (hex id) were refused. */
  onRefused?(device: string, result: RecordsResult): void;
  /** Called with each view that is published to the listeners. */
  onPublished?(view: PoolView): void;
  /** Called when the pool closes. The timers and queues of the pool's `scope` end by themselves. */
  stop?(): void;
}

export interface PluginPeerHandlers extends Partial<Omit<PeerHandlers, 'onBulk'>> {
  /** Returns true if the frame was for this plugin. The frame's bytes are valid only during the call. */
  onBulk?(frame: Bytes): boolean;
}
