// The parts of an open pool from which its logs, its connections and its view are made.

import { equalRefs, type Ref, toHex } from '@rockpool/protocol';
import { BoardRecords } from '../features/board/board-records.ts';
import { LateChanges } from '../features/late-changes/late-changes.ts';
import { Reports, type ReportsHost } from '../features/moderation/reports.ts';
import { Pictures } from '../features/profiles/pictures.ts';
import { Whispers } from '../features/whispers/whisper-keys.ts';
import type { Account } from '../identity/account.ts';
import { newestState } from '../identity/chains/held-chain.ts';
import type { PoolLogs } from '../records/logs/pool-logs.ts';
import type { Entry } from '../view/entries.ts';
import { KnownLengths } from './delivery/known-lengths.ts';
import { Recipients } from './delivery/recipients.ts';
import { PoolEntries, type PoolEntriesHost } from './entries/pool-entries.ts';
import { IgnoredPeople } from './members/ignored-people.ts';
import { Members } from './members/members.ts';
import { PoolAlarm } from './members/pool-alarm.ts';
import { RecordAuthors } from './members/record-authors.ts';
import { ReleasedReaders } from './members/released-readers.ts';
import type { PoolRoomHost } from './pool-room-host.ts';
import type { PoolValues } from './pool-values.ts';
import { ChainEnds } from './removal/chain-ends.ts';
import type { Suspensions } from './removal/suspensions.ts';
import { Keeping, type KeepingHost } from './rules/keeping.ts';
import { Rules } from './rules/rules.ts';
import { UnreadMessages, type UnreadMessagesHost } from './unread/unread-messages.ts';

/** What the parts need from the pool that has them. None is called while they are made. */
export interface RoomEvents
  extends Pick<UnreadMessagesHost, 'onRead'>,
    Pick<PoolEntriesHost, 'isDelivered' | 'onWhisperOpened'>,
    Pick<ReportsHost, 'writeReport'>,
    Pick<KeepingHost, 'isBehind' | 'onExpired'> {
  logs(): PoolLogs;
  changed(): void;
  /** A user's (hex) name, picture or devices have changed. */
  memberChanged(user: string): void;
  onRulesChanged(): void;
  /** Older records could not be read from the store. */
  failed(): void;
}

export interface RoomPlace {
  readonly host: PoolRoomHost;
  readonly pool: Ref;
  readonly self: Account;
  readonly values: PoolValues;
  readonly suspensions: Suspensions;
}

export type RoomParts = ReturnType<typeof createRoomParts>;

export function createRoomParts(room: RoomPlace, events: RoomEvents) {
  const { host, pool, self, values } = room;
  const { platform, writer, chains, session } = host;
  const { logs, changed, memberChanged } = events;
  const chain = chains.pool(pool);
  if (chain === undefined) throw new Error('the chain of this pool is not stored here');
  const place = { platform, writer, pool, self, values, logs };
  const [userId, device] = [toHex(self.user[1]), toHex(self.device)];
  const members = new Members(chains, newestState(chain), (user, id) => {
    return room.suspensions.has(pool, user, id);
  });
  const authors = new RecordAuthors(chains, pool, members, ([logKey, seq]) => {
    return seq >= logs().unconfirmed.from(logKey);
  });
  const ignored = new IgnoredPeople(values);
  const rules = new Rules({ isByOwner: authors.isByOwner, changed: events.onRulesChanged });
  const keeping = new Keeping({ ...place, ...events, session, device, rules, authors });
  const nowMs = () => session.nowMs();
  const whispers = new Whispers({
    ...place,
    chainOf: (user) => authors.chainOf(user),
    isActive: (id) => members.activeDevice(id, nowMs()) !== undefined,
    authorOf: authors.authorOf,
  });
  // What the person sends from one device to the others is new there.
  const isNews = (entry: Entry | undefined): entry is Entry =>
    (entry?.kind === 'text' || entry?.kind === 'file' || entry?.kind === 'unreadable') &&
    (members.isOwn ? entry.deviceId !== device : ignored.isNews(entry));
  const unread = new UnreadMessages({
    ...place,
    ...events,
    values: marksBeforeMissingBodies(values, logs),
    isNews,
    lengths: () => messageLengths(logs()),
    lengthOf: (logKey) => logs().log(logKey)?.length ?? 0,
  });
  const entries = new PoolEntries({
    ...place,
    ...events,
    swarm: host.swarm,
    entriesShown: host.entriesShown,
    authors,
    ignored,
    rules,
    whispers,
    ...keptBy(keeping),
    deviceInUse: (id) => members.deviceInUse(id, nowMs()),
    devicesInUse: () => members.devicesInUse(nowMs()),
    // This person's files are for the devices of others or, if nobody else is in the pool, for the person's own.
    isRecipient: (id) => {
      const owner = members.device(id)?.user;
      return owner !== undefined && (members.all().size === 1 || !equalRefs(owner, self.user));
    },
    onWhisper: (entry) => unread.add(entry),
    onAwaited: () => host.mesh.updateConnections(pool),
  });
  return {
    ...room,
    userId,
    members,
    authors,
    ignored,
    rules,
    keeping,
    whispers,
    unread,
    entries,
    lateChanges: new LateChanges({ entries, authors, changed, sinceMs: nowMs() }),
    chainEnds: new ChainEnds(authors),
    released: new ReleasedReaders(chains, pool),
    known: new KnownLengths(place),
    pictures: new Pictures({ ...authors, changed: memberChanged }),
    alarm: new PoolAlarm(chains, pool, members, changed),
    reports: new Reports({ ...events, platform, pool: pool[1], device, members }),
    recipients: new Recipients(chains, members),
    boardRecords: new BoardRecords({ logs, rules, authors, ignored }),
  };
}

function keptBy(
  keeping: Keeping,
): Pick<PoolEntriesHost, 'startMs' | 'isHiddenFrom' | 'wasHiddenFrom'> {
  return {
    startMs: () => keeping.startMs,
    isHiddenFrom: (id, written) => keeping.isHiddenFrom(id, written),
    wasHiddenFrom: (id, written) => keeping.wasHiddenFrom(id, written),
  };
}

/** A read mark passes over records that are no messages. One without its body may still become one, so the mark waits there. */
function marksBeforeMissingBodies(
  values: PoolValues,
  logs: () => PoolLogs,
): UnreadMessagesHost['values'] {
  return {
    readLength: (logKey) => values.readLength(logKey),
    readRuns: () => values.readRuns(),
    setReadRuns: (runs) => values.setReadRuns(runs),
    markRead: (logKey, length) =>
      values.markRead(logKey, Math.min(length, logs().missingBodies.first(logKey))),
  };
}

function messageLengths(logs: PoolLogs): readonly (readonly [logKey: string, length: number])[] {
  const first = [...logs.logs()].filter(({ key }) => !logs.isSecond(key));
  return first.map(({ key, length }) => [key, length]);
}
