// Defines the events of an open pool. Listeners run synchronously, in the order of the list of features, and live as
// long as the pool is open.

import type { EventEmitter } from 'eventemitter3';
import type { RecordsResult } from '../records/logs/pool-log-deps.ts';
import type { Id } from '../view/entries.ts';
import type { PoolView } from '../view/pool.ts';
import type { Message } from './relations/aggregate-entry.ts';
import type { Lengths } from './unread/read-markers.ts';

export type PoolEvents = Pick<EventEmitter<Lifecycle & Updates & UserActions>, 'on' | 'emit'>;

interface Lifecycle {
  /** The newest entries are loaded. */
  opened(): void;
  /** The pool is open for real use, not just to be read as for a search. Requests to servers should wait for this. */
  active(): void;
  /** The page is hidden and may be stopped within a second, so work that waits for a timer must begin at once. */
  hidden(): void;
}

interface Updates {
  /** The chain of the pool or of a member has grown. */
  membersChanged(): void;
  /** The values that the user's devices share about this pool have changed. */
  valuesChanged(): void;
  /** Another device has announced that it is away, or is back. */
  awayChanged(): void;
  /** The pool's mail has been fetched. `mayHaveLost` is true if the server may have lost some mail earlier. */
  caughtUp(mayHaveLost: boolean): void;
  /** Records from a device (hex id) were refused. */
  refused(device: string, result: RecordsResult): void;
  /** This view of the pool goes to the engine's subscribers. */
  published(view: PoolView): void;
}

/** These events report what the user does on this device. */
interface UserActions {
  /** The user has changed a draft. */
  typing(): void;
  /** A message is being written. Anything that a listener writes to the store is saved no later than the message. */
  sending(written: Promise<unknown>): void;
  /** A message has been written. With `isUnpushed`, nobody is to get a push about it. */
  sent(entryId: Id, isUnpushed: boolean): void;
  /** An edit or a deletion of this message is being written. */
  revising(entry: Message, written: Promise<unknown>): void;
  /** These entries are on the screen, or the user wants all entries to count as read. */
  shown(entryIds: readonly Id[] | 'all'): void;
  /** The user has read these logs up to these lengths. */
  read(lengths: Lengths): void;
  /**
   * The user has made a member an owner. The action waits for the work that is passed to `waitUntil`, which must not
   * take long or reject.
   */
  madeOwner(userId: Id, waitUntil: (work: Promise<unknown>) => void): void;
}
