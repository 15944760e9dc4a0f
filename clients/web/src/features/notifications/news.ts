// What a person is told of when the view changes.

import {
  type ClientView,
  type FileEntry,
  type Id,
  isMentioned,
  type PersonView,
  type PoolView,
  type TextEntry,
} from '@rockpool/client-core';
import { defaultNotifyLevel, isQuiet, isWanted, type NotifyLevel } from '@rockpool/protocol/push';

/** Smaller files are there before anybody waits for them. */
const TOLD_DOWNLOAD_BYTES_MIN = 5_000_000;

export interface News<Entry> {
  readonly pool: PoolView;
  readonly entry: Entry;
}

export function levelOf(pool: PoolView): NotifyLevel {
  return pool.notifyLevel ?? defaultNotifyLevel(pool.members.length);
}

/** For the title and the icon. */
export function unreadCount({ pools, ownPool }: ClientView): number {
  const counted = pools.filter((pool) => levelOf(pool) !== 'none');
  return counted.reduce((sum, { unread }) => sum + unread, ownPool?.unread ?? 0);
}

export function timeZone(): string {
  return new Intl.DateTimeFormat().resolvedOptions().timeZone;
}

export function isQuietNow({ me }: ClientView, nowMs: number): boolean {
  return me?.quietHours !== undefined && isQuiet(me.quietHours, timeZone(), nowMs);
}

export class NewsWatcher {
  /** Each pool as it was last, and since when it is known here. What was written before that is history. */
  #pools = new Map<Id, { readonly pool: PoolView; readonly sinceMs: number }>();

  /** What is new since the last call: the newest wanted message of each pool, and finished downloads. */
  next(view: ClientView, nowMs: number) {
    const messages: News<TextEntry | FileEntry>[] = [];
    const downloads: News<FileEntry>[] = [];
    const known = this.#pools;
    this.#pools = new Map();
    for (const pool of [...view.pools, ...(view.ownPool ? [view.ownPool] : [])]) {
      const { pool: before = pool, sinceMs = nowMs } = known.get(pool.id) ?? {};
      this.#pools.set(pool.id, { pool, sinceMs });
      const fromMs = sinceMs - (view.server.clockAheadMs ?? 0);
      const entry = view.me && newestWanted(before, pool, fromMs, view.me);
      if (entry !== undefined) messages.push({ pool, entry });
      downloads.push(
        ...finished(before, pool, view.me?.deviceId).map((entry) => ({ pool, entry })),
      );
    }
    return { messages, downloads };
  }
}

function newestWanted(before: PoolView, pool: PoolView, fromMs: number, me: PersonView) {
  // The count leaves out what is on a screen, or was read on another device.
  if (pool.unread <= before.unread) return undefined;
  const known = new Set(before.entries.map(({ id }) => id));
  return pool.entries
    .filter((entry) => entry.kind === 'text' || entry.kind === 'file')
    .findLast(
      (entry) =>
        !(known.has(entry.id) || entry.wasStored || entry.mine || entry.timeMs < fromMs) &&
        pool.ignored[entry.author.userId] === undefined &&
        isWanted(levelOf(pool), isMentioned(entry, me)),
    );
}

function finished(before: PoolView, pool: PoolView, ownDevice: Id | undefined): FileEntry[] {
  if (pool.files === before.files) return [];
  const isComplete = ({ transfer }: FileEntry) => transfer.state === 'complete';
  const awaited = new Set(before.files.filter((file) => !isComplete(file)).map(({ id }) => id));
  return pool.files.filter(
    (file) =>
      awaited.has(file.id) &&
      isComplete(file) &&
      file.size >= TOLD_DOWNLOAD_BYTES_MIN &&
      file.deviceId !== ownDevice &&
      pool.ignored[file.author.userId] === undefined,
  );
}
