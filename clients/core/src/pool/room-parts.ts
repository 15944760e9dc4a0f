// The parts of an open pool from which its logs, its connections and its view are made.

import type { Ref } from '@rockpool/protocol';
import type { PoolValues } from '../sharing/pool-values.ts';
import type { Account } from '../store/account.ts';
import type { IgnoredPeople } from './ignored-people.ts';
import type { KnownLengths } from './known-lengths.ts';
import type { Members } from './members.ts';
import type { Pictures } from './pictures.ts';
import type { PoolAlarm } from './pool-alarm.ts';
import type { PoolEntries } from './pool-entries.ts';
import type { PoolRoomHost } from './pool-room-host.ts';
import type { Recipients } from './recipients.ts';
import type { ReleasedReaders } from './released-readers.ts';
import type { UnreadCount } from './unread-count.ts';

export interface RoomParts {
  readonly host: PoolRoomHost;
  readonly pool: Ref;
  readonly self: Account;
  readonly members: Members;
  readonly values: PoolValues;
  readonly released: ReleasedReaders;
  readonly entries: PoolEntries;
  readonly unread: UnreadCount;
  readonly known: KnownLengths;
  readonly ignored: IgnoredPeople;
  readonly pictures: Pictures;
  readonly alarm: PoolAlarm;
  readonly recipients: Recipients;
}
