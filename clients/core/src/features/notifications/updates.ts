// What a person is told of when the view changes. The page and the agent's tray follow these same rules.

import {
  defaultNotifyLevel,
  isQuiet,
  isWanted,
  type NotifyLevel,
  type PushSubject,
} from '@rockpool/protocol/push';
import { isUnread } from '../../pool/unread/is-unread.ts';
import type { ClientView } from '../../view/client.ts';
import type { Entry, FileEntry, Id, PersonView, TextEntry } from '../../view/entries.ts';
import { isMentioned } from '../../view/mentions.ts';
import type { PoolView } from '../../view/pool.ts';
import { isReminderText } from '../events/event-line.ts';

/** The keys under which a page keeps its choices. The agent keeps them for its windows, and reads these for its tray. */
export const NOTIFICATION_CHOICES = {
  /** `on` or `off`; missing until the person has answered the offer. */
  choice: 'rockpool.notifications',
  /** `on` or `off`, for the time in which an agent has no window. */
  closed: 'rockpool.notifications.closed',
  /** `hidden` or `shown`. */
  text: 'rockpool.notifications.text',
} as const;

/** Smaller files download so fast that they get no notification. */
const TOLD_DOWNLOAD_BYTES_MIN = 5_000_000;
/** A file that comes later than this after a part of an album is not taken for its next part. */
const ALBUM_PAUSE_MAX_MS = 60_000;
const DAY_MS = 24 * 3600 * 1000;

export interface Update<About> {
  readonly pool: PoolView;
  readonly entry: About;
}

export function levelOf(pool: PoolView): NotifyLevel {
  return pool.notifyLevel ?? defaultNotifyLevel();
}

/** [PUSH-1] Whether a person who wants only mentions is told of a message. */
function isMeantFor(entry: TextEntry | FileEntry, reader: PersonView): boolean {
  return isMentioned(entry, reader) || entry.replyTo?.author?.userId === reader.userId;
}

/** [PUSH-1] Whether a person is told of a message. The reminder of an event is only for those whom it mentions. */
export function isWantedBy(
  level: NotifyLevel,
  entry: TextEntry | FileEntry,
  reader: PersonView,
): boolean {
  const isReminder = entry.kind === 'text' && entry.replyTo && isReminderText(entry.text);
  if (isReminder) return level !== 'none' && isMentioned(entry, reader);
  return isWanted(level, isMeantFor(entry, reader));
}

/** [PUSH-14] False for the further files of an album, and for the invite to a private chat, which its first message follows. */
export function isToldApart(entry: TextEntry | FileEntry, entries: readonly Entry[]): boolean {
  if (entry.kind === 'text') return !entry.isChatInvite;
  const before = entries.slice(
    0,
    Math.max(
      0,
      entries.findIndex(({ id }) => id === entry.id),
    ),
  );
  const files = before
    .filter((it) => it.kind === 'file')
    .filter((it) => it.deviceId === entry.deviceId);
  if (entry.album) return !files.some(({ album }) => album?.id === entry.album?.id);
  // A file may arrive a moment before the note that names its album.
  const { album, timeMs = 0 } = files.at(-1) ?? {};
  const isAwaited = album !== undefined && album.index + 1 < album.count;
  return entry.mine || !isAwaited || !!entry.preview || entry.timeMs - timeMs > ALBUM_PAUSE_MAX_MS;
}

/** [PUSH-17] The fixed sentence that a notification says in place of an invite. */
export function sayingOf(entry: TextEntry | FileEntry): 'anew' | undefined {
  return entry.addsTo?.isRequest ? 'anew' : undefined;
}

/**
 * [PUSH-14] What a notification says of a message. An album with a caption has the id and the text of that, so that it replaces the
 * caption's notification without a second sound.
 */
export function summaryOf(
  entry: TextEntry | FileEntry,
  entries: readonly Entry[],
): { readonly entryId: Id; readonly text: string; readonly subject?: PushSubject } {
  if (entry.kind === 'text')
    return { entryId: entry.id, text: (entry.shortText ?? entry.text).trim() };
  const { album, preview, mediaType } = entry;
  const plain = { entryId: entry.id, text: entry.folder?.name ?? entry.name };
  if (preview?.waveform) return { ...plain, subject: { is: 'voice', count: 1 } };
  const isVideo = mediaType.startsWith('video/');
  if (!album && !(preview && (isVideo || mediaType.startsWith('image/')))) return plain;
  const subject = { is: isVideo ? 'videos' : 'photos', count: album?.count || 1 } as const;
  const caption = entries.findLast(({ id }) => id === album?.captionId);
  const isCaption =
    caption?.kind === 'text' && caption.whisperTo?.userId === entry.whisperTo?.userId;
  return isCaption
    ? { entryId: caption.id, text: caption.text.trim(), subject }
    : { ...plain, subject };
}

/** An agent needs no browser's permission, so it notifies unless the person has declined. */
export function notifiesWithoutWindow(closed?: string | null, choice?: string | null): boolean {
  return (closed ?? choice) !== 'off';
}

/** The number of unread messages for the page title, the app icon and the tray. */
export function unreadCount({ pools, ownPool }: ClientView, albumKey?: AlbumKey): number {
  const counted = [
    ...pools.filter((pool) => levelOf(pool) !== 'none'),
    ...(ownPool ? [ownPool] : []),
  ];
  return counted.reduce((sum, pool) => sum + unreadWithAlbums(pool, albumKey), 0);
}

/** It is the same for all files of an album. The page also knows which files it cannot show as a part of one. */
type AlbumKey = (file: FileEntry) => string | undefined;

const statedAlbum: AlbumKey = ({ album, deviceId }) => album && `${deviceId}/${album.id}`;

/** The number of unread messages, of which an album with its caption is one. */
export function unreadWithAlbums(pool: PoolView, albumKey = statedAlbum): number {
  if (pool.unreadRuns === undefined) return pool.unread;
  const files = pool.files.filter((file) => albumKey(file) && isUnread(pool, file.id));
  const captions = files.flatMap(({ album }) => album?.captionId ?? []);
  const parts = files.length + new Set(captions.filter((id) => isUnread(pool, id))).size;
  return pool.unread - parts + new Set(files.map(albumKey)).size;
}

/** A zone that `Intl` accepts. Where the system's has no name, `Intl` reports none or `Etc/Unknown`, and this is its offset. */
export function timeZone(): string {
  const format = new Intl.DateTimeFormat('en', { timeZoneName: 'longOffset' });
  const { timeZone: name } = format.resolvedOptions();
  if (name && name !== 'Etc/Unknown') return name;
  return /[+-](?!00:00)\d\d:\d\d/.exec(format.format())?.[0] ?? 'UTC';
}

export function isQuietNow({ me }: ClientView, nowMs: number): boolean {
  return me?.quietHours !== undefined && isQuiet(me.quietHours, timeZone(), nowMs);
}

export class UpdateWatcher {
  /** Each pool as it was last, and since when it is known here. What was written before that is history. */
  #pools = new Map<Id, { readonly pool: PoolView; readonly sinceMs: number }>();

  #startMs: number | undefined;

  /** What is new since the last call: the newest wanted message of each pool, and finished downloads. */
  next(view: ClientView, nowMs: number) {
    const messages: Update<TextEntry | FileEntry>[] = [];
    const downloads: Update<FileEntry>[] = [];
    const known = this.#pools;
    this.#pools = new Map();
    this.#startMs ??= nowMs;
    for (const pool of [...view.pools, ...(view.ownPool ? [view.ownPool] : [])]) {
      // The first message of a chat is written before this person joins it.
      const first = pool.chat && { pool: { ...pool, entries: [] }, sinceMs: this.#startMs };
      const { pool: before = pool, sinceMs = nowMs } = known.get(pool.id) ?? first ?? {};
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

/** A call is news when it begins to ring here, and again when it is missed. */
export function callUpdate({ incomingCall }: PoolView, entry: Entry | undefined) {
  if (entry?.kind !== 'text' || entry.ring === undefined) return undefined;
  if (entry.id === incomingCall?.entryId) return 'ringing';
  return entry.ring.state === 'missed' ? 'missed' : undefined;
}

function newestWanted(before: PoolView, pool: PoolView, fromMs: number, me: PersonView) {
  if (pool.unread === 0 || pool === before) return undefined;
  // The person may have another name in this pool.
  const reader = pool.members.find(({ isMe }) => isMe) ?? me;
  const counts = (entry: TextEntry | FileEntry) =>
    (!entry.mine || entry.notifiesMe === true) &&
    !entry.isUnpermitted &&
    pool.ignored[entry.author.userId] === undefined;
  const isTold = (entry: TextEntry | FileEntry) =>
    counts(entry) && isWantedBy(levelOf(pool), entry, reader);
  const known = new Map(before.entries.map((entry) => [entry.id, entry]));
  return pool.entries.filter(isMessage).findLast((entry) => {
    if (entry.wasStored || entry.timeMs < fromMs) return false;
    if (!isUnread(pool, entry.id) || !isTold(entry)) return false;
    const earlier = known.get(entry.id);
    const call = callUpdate(pool, entry);
    if (entry.ring) return call !== undefined && call !== callUpdate(before, earlier);
    // A mention is a record of its own, and may arrive after its text. An edit is no news.
    const isEdited = entry.kind === 'text' && entry.versions !== undefined;
    const isNew = earlier === undefined || (!isEdited && isMessage(earlier) && !isTold(earlier));
    return isNew && isToldApart(entry, pool.entries);
  });
}

function finished(before: PoolView, pool: PoolView, ownDevice: Id | undefined): FileEntry[] {
  if (pool.files === before.files) return [];
  const isComplete = ({ transfer }: FileEntry) => transfer.state === 'complete';
  const awaited = new Set(
    before.files
      .filter((file) => !isComplete(file) && !file.transfer.isLoading)
      .map(({ id }) => id),
  );
  return pool.files.filter(
    (file) =>
      awaited.has(file.id) &&
      isComplete(file) &&
      file.size >= TOLD_DOWNLOAD_BYTES_MIN &&
      file.deviceId !== ownDevice &&
      pool.ignored[file.author.userId] === undefined,
  );
}
