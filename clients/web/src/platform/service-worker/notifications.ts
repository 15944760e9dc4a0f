// Shows notifications for pages and for the service worker, and stores the state that the worker needs while no page is
// open.

import type { Id } from '@rockpool/client-core';
import { type LineWords, lineInWords } from '@rockpool/client-core/events';
import type { WireRecord } from '@rockpool/protocol';
import type { PushedCall, PushPayload, PushSubject } from '@rockpool/protocol/push';
import { openIndexedDb } from '../indexed-db.ts';
import type { PushedRings } from './pushed-call.ts';

/** This database stores what the service worker needs to handle a push while no page is open. A Web Lock has the same name. */
export const NOTIFICATIONS_DATABASE = 'rockpool-notifications';
const NOTIFICATIONS_LOCK_WAIT_MS = 2_000;
const STORE = 'state';
/** One push adds at most this number to the badge on the app's icon. */
const COUNT_MAX = 99;
/**
 * This many stored pushes take about half a megabyte. The oldest pushes are dropped first, and their messages still
 * arrive from other devices.
 */
const KEPT_PUSHES_MAX = 256;
const APP_NAME = 'Rockpool';
/** A text is cut to this length, which is more than any system shows. */
const TEXT_CHARACTERS_MAX = 500;
/** These characters change the direction of the text around them, which could disguise a name or a file extension. */
const DIRECTION_CONTROLS = /[\u202a-\u202e\u2066-\u2069]/g;
/** Matches the secret of an invite link or a file link, which must not appear on a lock screen. */
const LINK_SECRET = /(?<=https?:\/\/[^\s#]{1,300})#[\w-]{80,}…?/g;
const DAY_MS = 24 * 3600 * 1000;
const REMINDED_BEFORE_EXPIRY_MS = 14 * DAY_MS;

/** The `data` of a notification. */
export interface About {
  readonly poolId?: Id;
  readonly entryId?: Id;
  /** The time of the entry. A push does not carry that time, so the push's arrival time is used instead. */
  readonly timeMs?: number;
  readonly isDownload?: true;
  readonly isUnsent?: true;
}

export type NotifiedMessage = Pick<PushPayload, 'kind' | 'poolName' | 'author' | 'text'> & {
  readonly call?: PushedCall['state'] | undefined;
  readonly subject?: PushSubject | undefined;
  readonly says?: string | undefined;
  /** True if the notification makes no sound, because the caller has rung too often or a Rockpool tab has the focus. */
  readonly isSilenced?: boolean;
};

export type CallAnswer = 'accept' | 'decline';

/** The optional fields may be missing from a state that was stored before release 0.5.0. */
export interface Preferences {
  readonly showsText: boolean;
  /**
   * Templates in the person's language. The templates for a text and for a file have the placeholders `{author}` and
   * `{text}`.
   */
  readonly words: Readonly<Record<NotifiedMessage['kind'] | 'hidden', string>>;
  /** The notification text for each state of a call. */
  readonly calls?: Readonly<Record<PushedCall['state'], string>>;
  /** The labels of the buttons in the notification of a ringing call. */
  readonly answers?: Readonly<Record<CallAnswer, string>>;
  /** Labels for what a push is about, such as photos or a voice message. The label for n items is at index n - 1. */
  readonly subjects?: Readonly<Partial<Record<PushSubject['is'], readonly string[]>>>;
  /** [PUSH-17] Translations of the fixed sentences that some pushes carry, by the id in the push's `says` field. */
  readonly sayings?: Readonly<Record<string, string>>;
  /** The translated templates for messages about calendar events. */
  readonly eventLines?: LineWords;
  /** This text tells the person that push notifications have stopped. */
  readonly paused?: string;
  /** This text tells the person that a message may not have been sent. */
  readonly unsent?: string;
}

export interface State extends Preferences {
  readonly unread: number;
  /** How far this device's clock was ahead of the servers' when a page was last connected. */
  readonly clockAheadMs?: number;
  /** The time at which this device's keys expire, unless a page extends the sign-in. */
  readonly expiryMs?: number | undefined;
  /** The time at which the person was last reminded that the keys will expire. */
  readonly remindedMs?: number;
  /**
   * The button that the person pressed in a call's notification. It is not passed to the page in a URL, because anybody
   * could then send a link that accepts a call.
   */
  readonly answered?:
    | { readonly poolId?: Id | undefined; readonly entryId: Id; readonly answer: CallAnswer }
    | undefined;
  /** Maps the device ids of chat partners to the pool ids of the private chats. A locked browser does not store this map. */
  readonly chats?: Readonly<Record<Id, Id>>;
  /** [PUSH-19] The id of "My devices", and its name in the person's language. A push carries only the English name. */
  readonly ownPool?: { readonly id: Id; readonly name: string } | undefined;
  /** The calls that have rung since a page was last open. */
  readonly rings?: PushedRings;
  /**
   * The pushes whose records no page has processed yet. Undefined while the passkey lock is on, because the records
   * would be stored unencrypted.
   */
  readonly pushed?: readonly StoredPush[] | undefined;
}

/** [PUSH-10] A stored push, whose records have not been verified. */
export interface StoredPush {
  /** The id is random. */
  readonly id: string;
  readonly pool: Id;
  readonly records: readonly WireRecord[];
  /** The time at which the push arrived. The field is missing from pushes that were stored before release 0.5.0. */
  readonly timeMs?: number;
}

/** Returns the state with a push added to the unread count, and with the push's records stored if that is allowed. */
export function withPush(state: State, count: number, push: StoredPush): State {
  const { unread, pushed } = state;
  const isKept = pushed !== undefined && push.records.length > 0;
  return {
    ...state,
    unread: unread + Math.min(count, COUNT_MAX),
    ...(isKept && { pushed: [...pushed, push].slice(-KEPT_PUSHES_MAX) }),
  };
}

/**
 * [PUSH-14] Returns the pool and entry that a tap on the notification opens. A whisper travels in a shared pool, where
 * a reply would go to everybody, so a tap opens the private chat with the author, if there is one.
 */
export function targetOf({ pool, entry, poolName, author }: PushPayload, state?: State): About {
  const [device = ''] = entry.split('-');
  // A push that is not about a message has an entry id of zeros.
  if (/^0+$/.test(device)) return { poolId: pool };
  return { poolId: (poolName === author && state?.chats?.[device]) || pool, entryId: entry };
}

/** [PUSH-19] Returns the pool's name, translated in the case of "My devices". */
export function titleOf({ pool, poolName }: PushPayload, state?: State): string {
  return pool === state?.ownPool?.id ? state.ownPool.name : poolName;
}

/** [PUSH-13] Shortly before the sign-in expires, the person is reminded once a day to extend it by opening the page. */
export function isReminderDue({ expiryMs = 0, remindedMs = 0 }: State, nowMs: number): boolean {
  const leftMs = expiryMs - nowMs;
  return leftMs > 0 && leftMs <= REMINDED_BEFORE_EXPIRY_MS && nowMs - remindedMs >= DAY_MS;
}

export type Notifying = Pick<ServiceWorkerRegistration, 'showNotification' | 'getNotifications'>;

/** Without preferences, the notification reveals as little as possible. */
export function showMessage(
  worker: Notifying,
  about: About,
  message: NotifiedMessage | undefined,
  preferences: Preferences | undefined,
): Promise<void> {
  const call = message?.call && preferences?.calls?.[message.call];
  const isSilent =
    message?.call === 'answered' ||
    message?.subject?.is === 'deleted' ||
    message?.isSilenced === true;
  const answers = message?.call === 'ringing' ? preferences?.answers : undefined;
  const look = { isRinging: message?.call === 'ringing' && !isSilent, isSilent, answers };
  if (message === undefined || !preferences?.showsText)
    return showUpdate(worker, about, { ...look, body: call ?? preferences?.words.hidden ?? '' });
  const body = bodyOf(message, call, preferences);
  return showUpdate(worker, about, { ...look, title: message.poolName, body });
}

/** [PUSH-14] Builds the text of a message's notification in the person's language. */
function bodyOf(
  message: NotifiedMessage,
  call: string | undefined,
  { words, subjects, sayings = {}, eventLines }: Preferences,
) {
  const { kind, poolName, author, subject } = message;
  const said = Object.entries(sayings).find(([name]) => name === message.says)?.[1];
  // A new calendar event arrives as the text of a poll, whose first line describes the event.
  const [line = ''] = message.text.split('\n');
  const own = (said ?? (eventLines && lineInWords(line, eventLines)) ?? message.text)
    .replace(LINK_SECRET, '')
    .slice(0, TEXT_CHARACTERS_MAX)
    .toWellFormed();
  const named = subject && subjects?.[subject.is]?.[subject.count - 1];
  const hasCaption = kind === 'text' && own !== '' && subject?.is !== 'deleted';
  const text = call ?? (named && hasCaption ? `${named} · ${own}` : (named ?? own));
  const template = named ? 'text' : kind;
  // The notification's title already names the author of a private message.
  if (template === 'text' && (poolName === author || subject?.is === 'join')) return text;
  return words[template].replace(/\{(author|text)\}/g, (_slot, name) =>
    name === 'author' ? author : text,
  );
}

export async function showUnsent(worker: Notifying): Promise<void> {
  const body = (await changeState((state) => state))?.unsent;
  if (body !== undefined) await showUpdate(worker, { isUnsent: true }, { body });
}

interface Shown {
  readonly title?: string;
  readonly body: string;
  /** A ringing notification stays on the screen until it is replaced. */
  readonly isRinging?: boolean;
  readonly isSilent?: boolean;
  readonly answers?: Preferences['answers'];
}

/**
 * Shows a notification in place of the previous one for the same pool. A message that arrives both by push and in a
 * page sounds only once.
 */
export async function showUpdate(
  worker: Notifying,
  data: About,
  { title, body, isRinging = false, isSilent, answers }: Shown,
): Promise<void> {
  const groupOf = (about?: About) =>
    about?.isDownload ? 'download' : about?.isUnsent ? 'unsent' : (about?.poolId ?? 'unknown');
  // Without `renotify`, Firefox replaces a notification silently, and Safari does not replace it at all
  // (mdn/browser-compat-data#24537). In those browsers each message gets its own tag, and the older notifications are
  // closed.
  const replaces = 'renotify' in Notification.prototype;
  const tag = replaces ? groupOf(data) : `${groupOf(data)}/${data.entryId}`;
  await withNotificationsLock(async () => {
    const shown = (await worker.getNotifications()).filter(
      (it) => groupOf(it.data) === groupOf(data),
    );
    const older = shown.filter((it) => !data.entryId || it.data?.entryId !== data.entryId);
    // Notifications whose text has changed are closed too. Otherwise Safari would keep "Incoming call" beside "Missed
    // call", and a message beside the notice of its deletion.
    const changed = shown.filter((it) => older.includes(it) || it.body !== body);
    if (!replaces) for (const notification of changed) notification.close();
    const renotify = older.length > 0 && !data.isUnsent;
    const hasSounded = !replaces && shown.length > older.length;
    const options = {
      body: body.replace(DIRECTION_CONTROLS, ''),
      tag,
      data,
      renotify,
      requireInteraction: isRinging,
      ...((isSilent || hasSounded) && { silent: true }),
      ...(answers && {
        actions: Object.entries(answers).map(([action, title]) => ({ action, title })),
      }),
      icon: '/icon-192.png',
      badge: '/icon-badge.png',
    };
    await worker.showNotification(title || APP_NAME, options);
  });
}

/**
 * Runs `run` under a Web Lock that pages and the service worker share, because Chromium loses track of a notification
 * that appears while notifications are being listed. The wait for the lock is short, because a phone may have suspended
 * the lock's holder.
 */
export async function withNotificationsLock(run: () => Promise<void>): Promise<void> {
  const signal = AbortSignal.timeout(NOTIFICATIONS_LOCK_WAIT_MS);
  await navigator.locks.request(NOTIFICATIONS_DATABASE, { signal }, run).catch(run);
}

export function setBadge(count: number): void {
  // Browsers refuse the badge to a page that is not installed.
  navigator.setAppBadge?.(count).catch(() => {});
}

export async function saveState(state: State, keepsRecords: boolean): Promise<void> {
  await changeState((before) => ({
    ...before,
    ...state,
    rings: {},
    pushed: keepsRecords ? (before?.pushed ?? []) : undefined,
  }));
}

/** Updates the stored state and returns the new state. No state exists until a page has turned notifications on. */
export function changeState(
  change: (before: State | undefined) => State | undefined,
): Promise<State | undefined> {
  return changeRow(STORE, change);
}

/** The row with this key stores a `ClickedTarget`. */
export const OPENED_ROW = 'opened';

/** The target of the notification that was clicked last. The target is stored until a page shows it. */
export interface ClickedTarget {
  readonly path: string;
  readonly timeMs: number;
}

/** Updates a row in one transaction, and returns the row's new value. */
export async function changeRow<Value>(
  key: string,
  change: (before: Value | undefined) => Value | undefined,
): Promise<Value | undefined> {
  const database = await openIndexedDb(NOTIFICATIONS_DATABASE, {
    upgrade: (created) => void created.createObjectStore(STORE),
  });
  try {
    const { store, done } = database.transaction(STORE, 'readwrite');
    const value = change(await store.get(key));
    await Promise.all([store.put(value, key), done]);
    return value;
  } finally {
    database.close();
  }
}
