// Connects a pool's logs to the open pool. Defines what happens when records arrive or are removed, and when a removal
// ends a log.

import { toHex } from '@rockpool/protocol';
import { logOf } from '../base/log.ts';
import type { Account } from '../identity/account.ts';
import { deviceOf, positionOf, type StoredRecord } from '../records/logs/device-log.ts';
import { PoolLogs } from '../records/logs/pool-logs.ts';
import type { PoolLogsDeps } from '../records/logs/pool-logs-deps.ts';
import type { RecordReader } from '../records/readers.ts';
import type { KnownLengths } from './delivery/known-lengths.ts';
import type { PoolEntries } from './entries/pool-entries.ts';
import type { StoredHistory } from './entries/stored-history.ts';
import { logRules, type PoolWithChains } from './log-rules.ts';
import type { PoolInstanceDeps } from './pool-instance-deps.ts';
import type { PoolPeers } from './pool-peers.ts';
import type { Review } from './removal/review.ts';
import type { Keeping } from './rules/keeping.ts';
import type { Rules } from './rules/rules.ts';
import type { UnreadMessages } from './unread/unread-messages.ts';

interface OpenPool extends PoolWithChains {
  readonly deps: PoolInstanceDeps;
  readonly self: Account;
  readonly rules: Rules;
  readonly keeping: Keeping;
  readonly entries: PoolEntries;
  readonly unread: UnreadMessages;
  readonly known: KnownLengths;
  readonly logs: PoolLogs;
  readonly review: Review;
  readonly peers: PoolPeers;
  readonly history: Pick<StoredHistory, 'readOffersOf'>;
  allEntries(): Promise<PoolEntries>;
  onReadFailed(cause: unknown): void;
  changed(): void;
}

export function createLogs(openPool: OpenPool, readers: readonly RecordReader[]): PoolLogs {
  const { deps, ref: pool, self, keeping } = openPool;
  const { platform, writer, session } = deps;
  return new PoolLogs({
    ...recordEvents(openPool, readers),
    ...logRules(openPool),
    ...{ platform, writer, pool: pool[1], self: self.device },
    sign: (message) => deps.sign(message),
    hasStart: () => keeping.startMs > 0 || keeping.isWithholding,
    isExpired: (record) => keeping.isExpired(record),
    isWithheld: (record) => keeping.isWithheld(record),
    isPrivate: ({ header }) =>
      keeping.isPrivate(header) &&
      !openPool.authors.openedChat?.people.includes(toHex(self.user[1])),
    isClockRight: () => session.isClockRight,
    lengthElsewhere: (logKey) => openPool.entries.holders.lengthElsewhere(logKey),
    onWritten: (logKey) => openPool.peers.sync.onWritten([logKey]),
    onShortened: (log) => openPool.peers.sync.requestLost(log),
    onAwaitedChanged: () => {
      openPool.peers.sync.onAwaitedChanged();
      openPool.changed();
    },
    onEndsChanged: (isShownChanged) => onEndsChanged(openPool, isShownChanged),
    onEndsFailed: openPool.onReadFailed,
    onWriteFailed: (cause) => deps.fail('A record could not be stored.', cause),
  });
}

/** Passes the records on to the readers, the entries and the count of unread messages. */
function recordEvents(openPool: OpenPool, readers: readonly RecordReader[]) {
  const { deps, entries, unread } = openPool;
  const log = logOf(deps.platform, 'pool');
  const removeUnread = (record: StoredRecord) => unread.onRemoved(positionOf(record));
  const isHistory = ({ header }: StoredRecord) =>
    openPool.keeping.isHistoryFor(toHex(openPool.self.device), header);
  // Deleting a record's body removes the record and stores it again, which must not count as a new unread message.
  const removed = new WeakSet<StoredRecord['header']>();
  return {
    onEarly: (record) => {
      openPool.known.addEarly(record);
      unread.add(entries.addEarly(record), isHistory(record));
    },
    onEarlyRemoved: (record) => {
      entries.remove(record);
      removeUnread(record);
    },
    onStored: (record, wasEarly) => {
      for (const reader of readers) reader.add(record, true);
      const isArrival =
        !removed.has(record.header) && !openPool.logs.ownKeys.includes(record.logKey);
      if (isArrival && isUnshown(record)) unread.addAbsent(positionOf(record));
      unread.add(entries.add(record, wasEarly), isHistory(record));
      if (record.header.kind === 'moved') unread.judgeVacated();
      if (!openPool.members.mayWrite(deviceOf(record.logKey))) deps.followUpRemovalsSoon();
      if (record.wire.body === undefined || ['retract', 'moved'].includes(record.header.kind))
        deps.onDeleted();
    },
    onRead: (records) => {
      for (const reader of readers) for (const record of records) reader.add(record, false);
      entries.addStored(records);
    },
    onRemoved: (record) => {
      removed.add(record.header);
      if (openPool.logs.isDeleted(record)) {
        const deleting = entries.deleteFileOf(record, (root) =>
          openPool.history.readOffersOf(root).then(() => openPool.allEntries()),
        );
        log.spawn(deleting, 'The file of a deleted message could not be deleted.');
      }
      for (const reader of [...readers, entries]) reader.remove?.(record);
      removeUnread(record);
    },
    onReplaced: (place, copies) => unread.onReplaced(place, copies),
    onCut: (logKey, length) => {
      // A log is also cut just to read it again. Its stored length then stays, and so must its unread messages and its
      // pool settings. Otherwise an older retention period would apply in the meantime and delete messages.
      const stored = openPool.logs.log(logKey)?.length ?? 0;
      for (const reader of [...readers, entries])
        reader.cut?.(logKey, reader === openPool.rules ? stored : length);
      const firstLoose = openPool.logs.looseOf(logKey)[0]?.header.seq ?? Infinity;
      unread.remove(logKey, [stored, firstLoose]);
    },
  } satisfies Partial<PoolLogsDeps>;
}

/**
 * Returns true for a message that cannot be shown yet: its body is missing, or it is a whisper, which is decrypted only
 * after it has been stored.
 */
function isUnshown({ header: { kind }, wire }: StoredRecord): boolean {
  return kind === 'whisper' || (wire.body === undefined && (kind === 'text' || kind === 'file'));
}

function onEndsChanged(openPool: OpenPool, isShownChanged: boolean): void {
  openPool.rules.update();
  openPool.peers.sync.onEndsChanged();
  openPool.review.update();
  openPool.deps.followUpRemovalsSoon();
  if (isShownChanged) {
    openPool.entries.aggregations.outdateAll();
    openPool.deps.mesh.updateConnections(openPool.ref);
  }
  openPool.changed();
}
