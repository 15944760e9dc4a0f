// What a feature adds to one open pool. The pool tells its parts of events at once, in the order of the list of features.

import type { Bytes } from '@rockpool/protocol';
import type { Peer, PeerHandlers } from '../net/mesh/peer.ts';
import type { RecordsResult } from '../records/logs/pool-log-deps.ts';
import type { RecordReader } from '../records/readers.ts';
import type { Id } from '../view/entries.ts';
import type { MemberView, PoolView } from '../view/pool.ts';
import type { PrivateMessages } from './entries/pool-entries.ts';
import type { Aggregator, Message } from './relations/aggregate-entry.ts';
import type { PluginSummary } from './sleep/summary.ts';
import type { Lengths } from './unread/read-markers.ts';

export interface PoolPlugin {
  /** They get each record after the rules, and before it becomes an entry. */
  readonly readers?: readonly RecordReader[];
  readonly aggregator?: Aggregator;
  /** At most one feature has these. */
  readonly privateMessages?: PrivateMessages;
  /** Further fields of the pool's view. Each must keep its identity while it does not change. */
  view?(pool: PoolView): Partial<PoolView>;
  /** Further fields of a member's (hex) view. It is asked for again after `Room.memberChanged`. */
  memberView?(user: string): Partial<MemberView>;
  /** Whether the room must stay open and connected. */
  isBusy?(): boolean;
  /** Whether the room must stay open. Work that is done within a second or two of an event need not be named. */
  hasWork?(): boolean;
  /** Whether this part waits for something that any other device may have, so that each should be met once. */
  isLacking?(): boolean;
  /** What the feature needs while the pool sleeps. */
  summary?(pool: PoolView): PluginSummary;
  /** A device has connected. The handlers get its events before the pool does. */
  onPeer?(peer: Peer): PluginPeerHandlers | undefined;
  /** The pool's mail has been fetched. `mayHaveLost`: the server may have lost some before. */
  onCaughtUp?(mayHaveLost?: boolean): void;
  /** Whether a server has yet to take something that the person has sent here. Undefined if this part cannot tell yet. */
  hasUnsent?(): boolean | undefined;
  /** The page is hidden, and may be stopped within a second. Work that waits for a timer must begin now. */
  onHidden?(): void;
  /** Another device has said that it is away, or is back. */
  onAwayChanged?(): void;
  /** The person has left the pool, which is about to be erased. Removes what the feature keeps of it elsewhere. May be repeated. */
  onLeft?(): Promise<unknown>;
  /** Whether nothing of the pool may be erased for now. */
  outlastsLeaving?(): boolean;
  /** The whispers that must outlast leaving for now, because another pool shows them. */
  whispersInUse?(): readonly Id[];
  /** This device has just made the pool for some people of another one, whose settings it may take over. */
  onMadeFrom?(other: PoolView): Promise<unknown>;
  /** This device has just made a member an owner. The action waits for it, so it must not take long or reject. */
  onMadeOwner?(userId: Id): Promise<unknown>;
  /** The newest entries are loaded. */
  onOpened?(): void;
  /** Follows `onOpened`, but only once the room is not passive. Requests to servers should wait for it. */
  onActive?(): void;
  /** The chain of the pool or of a member has grown. */
  onMembersChanged?(): void;
  /** Values that the person's devices share about this pool have changed. */
  onValuesChanged?(): void;
  /** The person has changed a text that they have not sent yet. */
  onTyping?(): void;
  /** The person is writing a message on this device. A row that is put now is stored no later than its record. */
  onSending?(written: Promise<unknown>): void;
  /** The person has written this message on this device. */
  onSent?(entryId: Id, isUnpushed?: boolean): void;
  /** The person is editing or deleting this message on this device. */
  onRevising?(entry: Message, written: Promise<unknown>): void;
  /** The person has these entries of the pool's view on the screen, or wants all to count as read. */
  onShown?(entryIds: readonly Id[] | 'all'): void;
  /** The person has read these logs up to these lengths on this device. */
  onRead?(lengths: Lengths): void;
  /** Records of a device (hex) were refused. */
  onRefused?(device: string, result: RecordsResult): void;
  /** Listeners get this view. */
  onPublished?(view: PoolView): void;
  /** The room closes. The timers and queues of `room.scope` end by themselves. */
  stop?(): void;
}

export interface PluginPeerHandlers extends Partial<Omit<PeerHandlers, 'onBulk'>> {
  /** True if the frame was for this part. The frame's bytes are valid only during the call. */
  onBulk?(frame: Bytes): boolean;
}
