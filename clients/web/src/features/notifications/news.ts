// What a person is told of when the view changes.

import {
  type ClientView,
  type Entry,
  type FileEntry,
  type Id,
  isMentioned,
  isUnread,
  type PersonView,
  type PoolView,
  type TextEntry,
} from '@rockpool/client-core';
import { defaultNotifyLevel, isQuiet, isWanted, type NotifyLevel } from '@rockpool/protocol/push';
import { unreadRows } from '../../shell/message/albums.ts';

/** Smaller files download so fast that they get no notification. */
const TOLD_DOWNLOAD_BYTES_MIN = 5_000_000;
const DAY_MS = 24 * 3600 * 1000;

export interface News<About> {
  readonly pool: PoolView;
  readonly entry: About;
}

export function levelOf(pool: PoolView): NotifyLevel {
  return pool.notifyLevel ?? defaultNotifyLevel(pool.members.length);
}

/** The number of unread messages for the page title and the app icon. */
export function unreadCount({ pools, ownPool }: ClientView): number {
  const counted = pools.filter((pool) => levelOf(pool) !== 'none');
  return counted.reduce((sum, pool) => sum + unreadRows(pool), ownPool ? unreadRows(ownPool) : 0);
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

/** The entries that were retracted or turned out to be unpermitted, so that no notification may show them. */
export function withdrawnIds({ entries, late = [] }: PoolView): Id[] {
  return [...late, ...entries]
    .filter((entry) => entry.kind === 'retracted' || (isMessage(entry) && entry.isUnpermitted))
    .map(({ id }) => id);
}

/** Whether this device keeps no messages of that time. They leave no entry behind, so `withdrawnIds` cannot name them. */
export function hasExpired(
  { rules, keptDaysHere }: PoolView,
  timeMs: number,
  nowMs: number,
): boolean {
  return [rules?.keptDays, keptDaysHere].some((days) => days && timeMs < nowMs - days * DAY_MS);
}

function isMessage(entry: Entry): entry is TextEntry | FileEntry {
  return entry.kind === 'text' || entry.kind === 'file';
}

function newestWanted(before: PoolView, pool: PoolView, fromMs: number, me: PersonView) {
  if (pool.unread === 0 || pool === before) return undefined;
  // The person may have another name in this pool.
  const reader = pool.members.find(({ isMe }) => isMe) ?? me;
  const counts = (entry: TextEntry | FileEntry) =>
    !(entry.mine || entry.isUnpermitted) && pool.ignored[entry.author.userId] === undefined;
  const isTold = (entry: TextEntry | FileEntry) =>
    counts(entry) && isWanted(levelOf(pool), isMentioned(entry, reader));
  const known = new Map(before.entries.map((entry) => [entry.id, entry]));
  return pool.entries.filter(isMessage).findLast((entry) => {
    if (entry.wasStored || entry.timeMs < fromMs) return false;
    if (!isUnread(pool, entry.id) || !isTold(entry)) return false;
    const earlier = known.get(entry.id);
    // A mention is a record of its own, and may arrive after its text. An edit is no news.
    const isEdited = entry.kind === 'text' && entry.versions !== undefined;
    return earlier === undefined || (!isEdited && isMessage(earlier) && !isTold(earlier));
  });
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
