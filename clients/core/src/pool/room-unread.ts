// Connects the unread messages of a pool to its room.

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
import type { PoolPart } from './pool-part.ts';
import type { PoolRoomDeps } from './pool-room-deps.ts';
import type { PoolValues } from './pool-values.ts';
import { UnreadMessages } from './unread/unread-messages.ts';

interface Room {
  readonly deps: Pick<PoolRoomDeps, 'writer'>;
  readonly scope: Scope;
  readonly ref: Ref;
  readonly deviceId: string;
  readonly values: PoolValues;
  readonly members: Members;
  readonly authors: RecordAuthors;
  readonly ignored: IgnoredPeople;
  readonly logs: PoolLogs;
  readonly unread: UnreadMessages;
  readonly parts: ReadonlyMap<string, PoolPart>;
  allEntries(): Promise<PoolEntries>;
  changed(): void;
}

export function createUnread(room: Room): UnreadMessages {
  const { deps, scope, values, members, ignored } = room;
  return new UnreadMessages({
    ...{ platform: scope.platform, writer: deps.writer, pool: room.ref, changed: room.changed },
    values,
    // In "My devices", a message from one of the person's devices is unread on the others.
    isNews: (entry): entry is Entry =>
      (entry?.kind === 'text' || entry?.kind === 'file' || entry?.kind === 'unreadable') &&
      !isImported(entry) &&
      (members.isOwn ? entry.deviceId !== room.deviceId : ignored.isNews(entry)),
    isBlocked: (logKey) => ignored.isBlocked(room.authors.userOf(deviceOf(logKey)) ?? ''),
    logs: () => room.logs,
    onRead: (lengths) => {
      for (const part of room.parts.values()) part.onRead?.(lengths);
    },
  });
}

/** Reads the counts of unread messages that releases up to 0.2.0 stored, and finds those messages. */
export async function migrateUnread(room: Room): Promise<void> {
  const { window } = await room.allEntries();
  await window.filled;
  const stored = window.timeline.items().filter(({ entry }) => entry.wasStored);
  if (!window.isClosed) room.unread.migrate(stored.map(({ entry }) => entry));
}
