// Opens the logs of a pool: connects them with its chain, members and entries.

import { toHex } from '@rockpool/protocol';
import { type DeviceLog, deviceOf, type HeldRecord } from '../records/logs/device-log.ts';
import { PoolLogs, type PoolLogsHost } from '../records/logs/pool-logs.ts';
import type { RoomParts } from './room-parts.ts';
import { mayRule } from './room-review.ts';

interface RoomLogsParts
  extends RoomParts,
    Pick<PoolLogsHost, 'onEndsChanged' | 'onAwaitedChanged'> {
  /** Records could not be read from the store. */
  failed(): void;
  /** The log is shorter than previously reported to peers. */
  onShortened(log: DeviceLog): void;
  onWritten(logKey: string): void;
  /** Resolves once all offers of files are known. */
  offersRead(): Promise<unknown>;
}

export function openLogs(room: RoomLogsParts): PoolLogs {
  const { host, pool, self, members, released, entries, authors, keeping } = room;
  const { platform, writer, chains } = host;
  const { chainEnds: ends } = room;
  const joinedSeq = () => members.all().get(toHex(self.user[1]))?.entry.joinedSeq;
  const logs: PoolLogs = new PoolLogs({
    ...recordEvents(room, () => logs),
    platform,
    writer,
    pool: pool[1],
    self: self.device,
    sign: (message) => host.sign(message),
    citedHead: (which) =>
      which === 'first' && !members.isOwn
        ? released.head(joinedSeq())
        : [members.state.seq, members.state.head],
    recordContext: () => ({
      pool: pool[1],
      headAt: (seq) => chains.pool(pool)?.states[seq]?.head,
      joinedSeq: (device) => members.device(toHex(device))?.joinedSeq,
      mayGrow: (device, timeMs) => {
        const id = toHex(device);
        return members.mayWrite(id) || (!ends.names(id) && members.wroteInTime(id, timeMs));
      },
    }),
    readChainEnds: () => ends.read(chains.pool(pool)?.links ?? []),
    chainEndOf: (logKey) => ends.endOf(logKey),
    mayRule: (ruling, logKey) => mayRule(room, ruling, logKey),
    formerOf: (device) => members.formerOf(device),
    isRenewedTwice: (device) => members.isRenewedTwice(device),
    isFormerSelf: (device) => {
      const id = members.formerOf(toHex(self.device));
      return id === toHex(device) && members.activeDevice(id, host.session.nowMs()) !== undefined;
    },
    onEndsChanged: (isShownChanged) => room.onEndsChanged(isShownChanged),
    onAwaitedChanged: () => room.onAwaitedChanged(),
    onEndsFailed: () => room.failed(),
    signingPoint: (device) => members.device(toHex(device))?.sign,
    userOf: (device) => authors.userOf(toHex(device)),
    isByOwner: authors.isByOwner,
    hasStart: () => keeping.startMs > 0 || keeping.isWithholding,
    onWriteFailed: () => host.notify('bad', 'This device could not read or write its storage.'),
    isExpired: (record) => keeping.isExpired(record),
    isWithheld: (record) => keeping.isWithheld(record),
    onWritten: (logKey) => room.onWritten(logKey),
    isClockRight: () => host.session.isClockRight,
    lengthElsewhere: (logKey) => entries.lengthElsewhere(logKey),
    onShortened: (log) => room.onShortened(log),
  });
  return logs;
}

/** Passes the records on to the parts that show them. */
function recordEvents(room: RoomLogsParts, logs: () => PoolLogs) {
  const { entries, unread } = room;
  // Before the entries, whose marks depend on the rules.
  const readers = [room.rules, room.pictures, room.boardRecords];
  const removeUnread = ({ logKey, header: { seq } }: HeldRecord) =>
    unread.remove(logKey, [seq, seq + 1]);
  return {
    onEarly: (record) => {
      room.known.addEarly(record);
      unread.add(entries.addEarly(record));
    },
    onEarlyRemoved: (record) => {
      entries.remove(record);
      removeUnread(record);
    },
    onStored: (record, wasEarly) => {
      for (const reader of [...readers, room.reports]) reader.add(record);
      unread.add(entries.add(record, wasEarly));
      room.lateChanges.add(record).catch(() => {});
      if (!room.members.mayWrite(deviceOf(record.logKey))) room.host.followUpRemovalsSoon();
      const isDeletion = record.wire.body === undefined || record.header.kind === 'retract';
      if (isDeletion) room.host.forgetDeletedSoon();
    },
    onRead: (records) => {
      for (const reader of [...readers, room.reports])
        for (const record of records) reader.add(record);
      entries.addStored(records);
    },
    onRemoved: (record) => {
      if (logs().isDeleted(record)) entries.deleteFileOf(record, room.offersRead).catch(() => {});
      for (const reader of [...readers, entries]) reader.remove(record);
      removeUnread(record);
    },
    onCut: (logKey, length) => {
      for (const reader of [...readers, entries]) reader.cut(logKey, length);
      // A log that is only read again keeps its length, and its unread messages.
      unread.remove(logKey, [logs().log(logKey)?.length ?? 0, Infinity]);
    },
  } satisfies Partial<PoolLogsHost>;
}
