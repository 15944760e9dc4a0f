// Decides which notifications a person gets when the view changes. The web page and the agent's tray both follow these
// rules.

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

/**
 * A page stores its notification choices under these keys. The agent stores the choices for its windows, and reads them
 * for its tray.
 */
export const NOTIFICATION_CHOICES = {
  /** Whether to notify: `on` or `off`. It is missing until the person has accepted or declined notifications. */
  choice: 'rockpool.notifications',
  /** Whether an agent notifies while it has no window: `on` or `off`. */
  closed: 'rockpool.notifications.closed',
  /** Whether a notification includes the message's text: `hidden` or `shown`. */
  text: 'rockpool.notifications.text',
} as const;

/** Smaller files download so fast that they get no notification. */
const NOTIFIED_DOWNLOAD_BYTES_MIN = 5_000_000;
/** A file that is sent within this time after a file of an incomplete album is assumed to belong to that album. */
const ALBUM_PAUSE_MAX_MS = 60_000;
const DAY_MS = 24 * 3600 * 1000;

export interface Update<About> {
  readonly pool: PoolView;
  readonly entry: About;
}

export function levelOf(pool: PoolView): NotifyLevel {
  return pool.notifyLevel ?? defaultNotifyLevel();
}

/** [PUSH-1] Returns whether a person who wants only mentions is notified of a message. */
function isMeantFor(entry: TextEntry | FileEntry, reader: PersonView): boolean {
  return isMentioned(entry, reader) || entry.replyTo?.author?.userId === reader.userId;
}

/** [PUSH-1] Returns whether a person is notified of a message. An event's reminder notifies only the people whom it mentions. */
export function isWantedBy(
  level: NotifyLevel,
  entry: TextEntry | FileEntry,
  reader: PersonView,
): boolean {
  const isReminder = entry.kind === 'text' && entry.replyTo && isReminderText(entry.text);
  if (isReminder) return level !== 'none' && isMentioned(entry, reader);
  return isWanted(level, isMeantFor(entry, reader));
}

/**
 * [PUSH-14] Returns whether the entry gets a notification of its own. In an album only the first file does. The invite
 * to a private chat does not, because the chat's first message follows it.
 */
export function hasOwnNotification(
  entry: TextEntry | FileEntry,
  entries: readonly Entry[],
): boolean {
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
  // A file may arrive a moment before the relation that names its album.
  const { album, timeMs = 0 } = files.at(-1) ?? {};
  const isAwaited = album !== undefined && album.index + 1 < album.count;
  return entry.mine || !isAwaited || !!entry.preview || entry.timeMs - timeMs > ALBUM_PAUSE_MAX_MS;
}

/** [PUSH-17] Returns the key of the fixed sentence that a notification shows in place of an invite. */
export function fixedSentenceOf(entry: TextEntry | FileEntry): 'anew' | undefined {
  return entry.addsTo?.isRequest ? 'anew' : undefined;
}

/**
 * [PUSH-14] Returns what a notification says about a message. An album with a caption uses the caption's id and text,
 * so that it replaces the caption's notification without a second sound.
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

/** An agent needs no browser permission, so it notifies unless the person has declined. */
export function notifiesWithoutWindow(closed?: string | null, choice?: string | null): boolean {
  return (closed ?? choice) !== 'off';
}

/** Returns the number of unread messages for the page title, the app icon and the tray. */
export function unreadCount({ pools, ownPool }: ClientView, albumKey?: AlbumKey): number {
  const counted = [
    ...pools.filter((pool) => levelOf(pool) !== 'none'),
    ...(ownPool ? [ownPool] : []),
  ];
  return counted.reduce((sum, pool) => sum + unreadWithAlbums(pool, albumKey), 0);
}

/**
 * Returns the same key for all files of an album. The web page supplies its own, because only it knows which files it
 * shows outside their album.
 */
type AlbumKey = (file: FileEntry) => string | undefined;

const statedAlbum: AlbumKey = ({ album, deviceId }) => album && `${deviceId}/${album.id}`;

/** Returns the number of unread messages, counting an album and its caption as one. */
export function unreadWithAlbums(pool: PoolView, albumKey = statedAlbum): number {
  if (pool.unreadRuns === undefined) return pool.unread;
  const files = pool.files.filter((file) => albumKey(file) && isUnread(pool, file.id));
  const captions = files.flatMap(({ album }) => album?.captionId ?? []);
  const parts = files.length + new Set(captions.filter((id) => isUnread(pool, id))).size;
  return pool.unread - parts + new Set(files.map(albumKey)).size;
}

/**
 * Returns the system's time zone in a form that `Intl` accepts. If the zone has no name, `Intl` reports none or
 * `Etc/Unknown`, and the zone's offset is returned instead.
 */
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
  /**
   * For each pool, the map has its previous view and the time at which it was first seen. Messages from before that
   * time cause no notification.
   */
  #pools = new Map<Id, { readonly pool: PoolView; readonly sinceMs: number }>();

  #startMs: number | undefined;

  /** Returns what is new since the last call: the newest wanted message of each pool, and the finished downloads. */
  next(view: ClientView, nowMs: number) {
    const messages: Update<TextEntry | FileEntry>[] = [];
    const downloads: Update<FileEntry>[] = [];
    const known = this.#pools;
    this.#pools = new Map();
    this.#startMs ??= nowMs;
    for (const pool of [...view.pools, ...(view.ownPool ? [view.ownPool] : [])]) {
      // A new chat's messages count from the watcher's start, because the first message is written before this person
      // joins the chat.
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

/** Returns the ids of the messages that were deleted or that the pool's rules forbid. Their notifications must go. */
export function withdrawnIds({ entries, late = [] }: PoolView): Id[] {
  return [...late, ...entries]
    .filter((entry) => entry.kind === 'retracted' || (isMessage(entry) && entry.isUnpermitted))
    .map(({ id }) => id);
}

/**
 * Returns whether messages from `timeMs` have expired on this device. Expired messages leave no entry behind, so
 * `withdrawnIds` cannot list them.
 */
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

/** A call causes a notification when it begins to ring on this device, and again when it is missed. */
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
    // A text that has arrived before may still cause a notification, because a mention is a separate record and can
    // arrive later. An edit causes no notification.
    const isEdited = entry.kind === 'text' && entry.versions !== undefined;
    const isNew = earlier === undefined || (!isEdited && isMessage(earlier) && !isTold(earlier));
    return isNew && hasOwnNotification(entry, pool.entries);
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
      file.size >= NOTIFIED_DOWNLOAD_BYTES_MIN &&
      file.deviceId !== ownDevice &&
      pool.ignored[file.author.userId] === undefined,
  );
}
