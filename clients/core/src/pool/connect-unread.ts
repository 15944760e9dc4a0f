// Connects the tracking of unread messages to the open pool.

import type { Ref } from '@rockpool/protocol';
import type { Scope } from '../base/scope.ts';
import { isImported } from '../blocks/folders/imported.ts';
import { deviceOf } from '../records/logs/device-log.ts';
import type { PoolLogs } from '../records/logs/pool-logs.ts';
import type { Entry } from '../view/entries.ts';
import type { PoolEntries } from './entries/pool-entries.ts';
import type { IgnoredPeople } from './members/ignored-people.ts';
import type { Members } from './members/members.ts';
import type { RecordAuthors } from './members/record-authors.ts';
import type { PoolEvents } from './pool-events.ts';
import type { PoolInstanceDeps } from './pool-instance-deps.ts';
import type { PoolValues } from './pool-values.ts';
import { UnreadMessages } from './unread/unread-messages.ts';

interface OpenPool {
  readonly deps: Pick<PoolInstanceDeps, 'writer'>;
  readonly scope: Scope;
  readonly ref: Ref;
  readonly deviceId: string;
  readonly values: PoolValues;
  readonly members: Members;
  readonly authors: RecordAuthors;
  readonly ignored: IgnoredPeople;
  readonly logs: PoolLogs;
  readonly unread: UnreadMessages;
  readonly events: PoolEvents;
  allEntries(): Promise<PoolEntries>;
  changed(): void;
}

export function createUnread(openPool: OpenPool): UnreadMessages {
  const { deps, scope, values, members, ignored } = openPool;
  return new UnreadMessages({
    ...{
      platform: scope.platform,
      writer: deps.writer,
      pool: openPool.ref,
      changed: openPool.changed,
    },
    values,
    // In "My devices", a message from one of the user's devices is unread on the user's other devices.
    isNew: (entry): entry is Entry =>
      (entry?.kind === 'text' || entry?.kind === 'file' || entry?.kind === 'unreadable') &&
      !isImported(entry) &&
      (members.isOwn ? entry.deviceId !== openPool.deviceId : ignored.isNew(entry)),
    isBlocked: (logKey) => ignored.isBlocked(openPool.authors.userOf(deviceOf(logKey)) ?? ''),
    logs: () => openPool.logs,
    onRead: (lengths) => openPool.events.emit('read', lengths),
  });
}

/** Reads the counts of unread messages that releases up to 0.2.0 stored, and finds those messages. */
export async function migrateUnread(openPool: OpenPool): Promise<void> {
  const { window } = await openPool.allEntries();
  await window.filled;
  const stored = window.timeline.items().filter(({ entry }) => entry.wasStored);
  if (!window.isClosed) openPool.unread.migrate(stored.map(({ entry }) => entry));
}
