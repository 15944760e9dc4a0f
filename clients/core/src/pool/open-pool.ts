// Defines an open pool as features see it. Every feature gets a `BasePool`, and declares which of the wider interfaces
// below it needs. No feature can open, set up or close the pool, or reach another feature's plugin.

import type { Head, RecordBodies, Ref, SecondBodies, SecondKind } from '@rockpool/protocol';
import type { Scope } from '../base/scope.ts';
import type { Account } from '../identity/account.ts';
import type { PersonKeys } from '../identity/person/person-keys.ts';
import type { MeshDevice } from '../net/mesh/mesh-deps.ts';
import type { StoredRecord } from '../records/logs/device-log.ts';
import type { PoolLogs } from '../records/logs/pool-logs.ts';
import type { RecordBatch } from '../records/logs/record-batch.ts';
import type { NewestRecords, NewestRule } from '../records/readers.ts';
import type { Entry } from '../view/entries.ts';
import type { PoolView } from '../view/pool.ts';
import type { Recipients } from './delivery/recipients.ts';
import type { PoolEntries } from './entries/pool-entries.ts';
import type { PoolFiles } from './entries/pool-files.ts';
import type { PrivateMessages } from './entries/private-messages.ts';
import type { StoredHistory } from './entries/stored-history.ts';
import type { AwayDevices } from './live/away.ts';
import type { Topics } from './live/topics.ts';
import type { IgnoredPeople } from './members/ignored-people.ts';
import type { Members } from './members/members.ts';
import type { People } from './members/people.ts';
import type { Programs } from './members/programs.ts';
import type { RecordAuthors } from './members/record-authors.ts';
import type { PoolEvents } from './pool-events.ts';
import type { PoolInstanceDeps } from './pool-instance-deps.ts';
import type { PoolPeers } from './pool-peers.ts';
import type { PoolValues } from './pool-values.ts';
import type { ChainEnds } from './removal/chain-ends.ts';
import type { Review } from './removal/review.ts';
import type { Keeping } from './rules/keeping.ts';
import type { Rules } from './rules/rules.ts';
import type { SentMessages } from './sent-messages.ts';
import type { KnownPool } from './sleep/sleeping-pool.ts';
import type { UnreadMessages } from './unread/unread-messages.ts';

/** Says which pool this is and who is in it, and connects a feature to the pool's events and view. */
export interface BasePool {
  readonly ref: Ref;
  /** `id`, `userId` and `deviceId` are in hex. */
  readonly id: string;
  readonly userId: string;
  readonly deviceId: string;
  readonly self: Account;
  readonly name: string | undefined;
  /** The newest entry of the pool's chain. */
  readonly head: Head;
  readonly isMember: boolean;
  /** True if this user may act as an owner from this device. */
  readonly isOwner: boolean;
  /** True if this pool is "My devices". */
  readonly isOwn: boolean;
  /** True while sending is blocked, because a chain has forked or has an entry that this version cannot read. */
  readonly isSendingPaused: boolean;
  /** True if a sleeping pool was opened only to be read, as for a search, and nothing has happened in it since. */
  readonly isPassive: boolean;
  /** True while the page is hidden. The browser may then stop it at any moment, so no work should be delayed. */
  readonly isHidden: boolean;
  readonly members: Members;
  readonly people: People;
  readonly authors: RecordAuthors;
  readonly ignored: IgnoredPeople;
  /** The names of the devices, by device id in hex. Each device writes its own name. */
  readonly deviceNames: NewestRecords<string>;
  readonly programs: Programs;
  readonly rules: Rules;
  readonly keeping: Keeping;
  readonly values: PoolValues;
  readonly scope: Scope;
  readonly events: PoolEvents;
  view(): PoolView;
  /** Marks the pool's view as outdated, so that it is built again. */
  changed(): void;
  /** Marks the view of a member (hex id) as outdated. */
  memberChanged(user: string): void;
}

/** Reads the pool's messages and writes records. */
export interface PoolWithMessages extends BasePool {
  readonly entries: PoolEntries;
  readonly files: PoolFiles;
  readonly unread: UnreadMessages;
  readonly sent: SentMessages;
  readonly privateMessages: PrivateMessages | undefined;
  /** True once everything that the view shows has been read from the store. */
  readonly isRead: boolean;
  entry(id: string): Entry | undefined;
  /** Resolves with a message's entry and its record, however old the message is. */
  message(id: string): Promise<{ entry?: Entry | undefined; record?: StoredRecord }>;
  /** Resolves with the record of an entry, or with undefined if the entry comes from the pool's chain. */
  record(entry: string): Promise<StoredRecord | undefined>;
  /** Resolves once all whispers and file messages are loaded, except old files with nothing left to transfer. */
  allEntries(): Promise<PoolEntries>;
  /** [FILE-26] Like `allEntries`, but also loads the old file messages, which is slow in a pool with many files. */
  allFiles(): Promise<PoolEntries>;
  /** Returns a map with the newest value per key that `rule` reads from records. Call it while creating the plugin. */
  newestRecords<Value>(rule: NewestRule<Value>): NewestRecords<Value>;
  /** Writes a record to the first log, and returns the id of its entry. */
  write<K extends 'text' | 'file' | 'profile' | 'pool'>(
    kind: K,
    body: RecordBodies[K],
    batch?: RecordBatch,
  ): Promise<string>;
  /** Writes a record to the second log, and returns the id that its entry would have. */
  writeSecond<K extends SecondKind>(
    kind: K,
    body: SecondBodies[K],
    flags?: number,
    rowsOf?: RecordBatch['rowsOf'],
  ): Promise<string>;
  /** Deletes the text or file offer of an entry on every device, if this user wrote it or is an owner. */
  retract(entry: string): Promise<void>;
}

/** Talks to the pool's other devices, and knows what has reached them. */
export interface PoolWithPeers extends BasePool {
  readonly topics: Pick<Topics, 'add'>;
  readonly peers: Pick<PoolPeers, 'sync' | 'deliveries' | 'hasCaughtUp' | 'isDelivered'>;
  readonly recipients: Recipients;
  readonly away: AwayDevices;
  /** Returns an unexpired device of a member, by its id in hex. */
  device(device: string): MeshDevice | undefined;
  /** Clears `isPassive` and emits the `active` event, after which the pool may contact the servers. */
  activate(): void;
  /** Returns true if any plugin has something to upload, undefined if one cannot tell yet, and false otherwise. */
  hasUnsent(): boolean | undefined;
}

/** Gives access to the devices' raw logs, and to the lengths at which removals have ended them. */
export interface PoolWithLogs extends BasePool {
  readonly logs: PoolLogs;
  readonly history: Pick<
    StoredHistory,
    'read' | 'readOffersOf' | 'settle' | 'hasSettled' | 'hasUnreadFiles' | 'isReadingSettled'
  >;
  readonly chainEnds: ChainEnds;
  readonly review: Pick<Review, 'decide' | 'keepProven' | 'openEndOf' | 'readFrom'>;
  /** Logs that stored records could not be read, and tells the user. */
  onReadFailed(cause: unknown): void;
}

/** Adds the device's keys, store and connections, for features that carry the pool's data themselves. */
export interface OpenPool extends PoolWithMessages, PoolWithPeers, PoolWithLogs {
  readonly deps: Pick<
    PoolInstanceDeps,
    Services | 'sign' | 'refreshChains' | 'followUpRemovalsSoon' | 'pools'
  >;
  readonly personKeys: PersonKeys;
  /** Resolves with the pool's current instance, because going to sleep or a key renewal may have closed this one. */
  current(): Promise<OpenPool>;
}

type Services = 'platform' | 'writer' | 'session' | 'chains' | 'mesh' | 'swarm';

/** A pool that may be asleep, as features see it. */
export type ListedPool = Omit<KnownPool, 'publishView' | 'pathsChanged'>;
