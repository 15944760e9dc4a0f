// Opens the logs of a pool: connects them with its chain, members and entries.

import { findMember, toHex } from '@rockpool/protocol';
import type { Entry } from '../entry-view.ts';
import { type DeviceLog, deviceOf } from '../messages/device-log.ts';
import { PoolLogs } from '../messages/pool-logs.ts';
import { ChainEnds } from './chain-ends.ts';
import type { RoomParts } from './room-parts.ts';

interface RoomLogsParts extends RoomParts {
  /** The log is shorter than previously reported to peers. */
  onShortened(log: DeviceLog): void;
  onWritten(logKey: string): void;
}

export function openLogs(room: RoomLogsParts): PoolLogs {
  const { host, pool, self, members, released, entries, unread, ignored, pictures } = room;
  const { platform, writer, chains } = host;
  const ends = new ChainEnds();
  const joinedSeq = () => members.all().get(toHex(self.user[1]))?.entry.joinedSeq;
  // What the person sends from one device to the others is new there.
  const isNews = (entry: Entry | undefined): entry is Entry =>
    members.isOwn
      ? entry !== undefined && entry.deviceId !== toHex(self.device)
      : ignored.isNews(entry);
  return new PoolLogs({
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
    chainEndOf: (logKey) => {
      const user = members.device(deviceOf(logKey))?.user;
      return user && ends.endOf(logKey, toHex(user[1]));
    },
    signingPoint: (device) => members.device(toHex(device))?.sign,
    onEarly: (record) => {
      room.known.addEarly(record);
      const entry = entries.addEarly(record);
      if (isNews(entry)) unread.addEarly(entry.id);
    },
    onEarlyRemoved: (record) => entries.remove(record),
    onStored: (record, wasEarly) => {
      const entry = entries.add(record, wasEarly);
      pictures.add(record);
      if (isNews(entry)) unread.add(entry.id);
    },
    onRead: (records) => {
      entries.addStored(records);
      for (const record of records) pictures.add(record);
    },
    onRemoved: (record) => {
      entries.remove(record);
      pictures.remove(record);
    },
    onCut: (logKey, length) => {
      entries.cut(logKey, length);
      pictures.cut(logKey, length);
    },
    userOf: (device) => {
      const user = members.device(toHex(device))?.user;
      return user && toHex(user[1]);
    },
    isOwner: (device, poolSeq) => {
      const user = members.device(toHex(device))?.user;
      const state = chains.pool(pool)?.states[poolSeq];
      return user !== undefined && state !== undefined && findMember(state, user)?.role === 'owner';
    },
    onWritten: (logKey) => room.onWritten(logKey),
    isClockRight: () => host.session.isClockRight,
    lengthElsewhere: (logKey) => entries.lengthElsewhere(logKey),
    onShortened: (log) => room.onShortened(log),
  });
}
