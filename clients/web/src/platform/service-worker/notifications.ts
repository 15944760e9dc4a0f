// Shows notifications, for pages and for the worker, and keeps what the worker must know while no page is open.

import type { Id } from '@rockpool/client-core';
import { type LineWords, lineInWords } from '@rockpool/client-core/events';
import type { WireRecord } from '@rockpool/protocol';
import type { PushedCall, PushPayload, PushSubject } from '@rockpool/protocol/push';
import { openIndexedDb } from '../indexed-db.ts';
import type { PushedRings } from './pushed-call.ts';

/** The database with what the worker needs for a push while no page is open. A Web Lock has the same name. */
export const NOTIFICATIONS_DATABASE = 'rockpool-notifications';
const NOTIFICATIONS_LOCK_WAIT_MS = 2_000;
const STORE = 'state';
/** One push adds at most this much to the number on the icon. */
const COUNT_MAX = 99;
/** Half a megabyte. The oldest go first; their messages still come from other devices. */
const KEPT_PUSHES_MAX = 256;
const APP_NAME = 'Rockpool';
/** A text is cut to this length, which is more than any system shows. */
const TEXT_CHARACTERS_MAX = 500;
/** These characters change the direction of the text around them, which could disguise a name or a file extension. */
const DIRECTION_CONTROLS = /[\u202a-\u202e\u2066-\u2069]/g;
/** The secret of an invite or a link to a file, which a locked screen must not show. */
const LINK_SECRET = /(?<=https?:\/\/[^\s#]{1,300})#[\w-]{80,}…?/g;
const DAY_MS = 24 * 3600 * 1000;
const REMINDED_BEFORE_EXPIRY_MS = 14 * DAY_MS;

/** The `data` of a notification. */
export interface About {
  readonly poolId?: Id;
  readonly entryId?: Id;
  /** The time of the entry. A push does not tell it, and gets the time at which it came. */
  readonly timeMs?: number;
  readonly isDownload?: true;
  readonly isUnsent?: true;
}

export type NotifiedMessage = Pick<PushPayload, 'kind' | 'poolName' | 'author' | 'text'> & {
  readonly call?: PushedCall['state'] | undefined;
  readonly subject?: PushSubject | undefined;
  readonly says?: string | undefined;
  /** The caller has rung too often, or the person is looking at a page. */
  readonly isSilenced?: boolean;
};

export type CallAnswer = 'accept' | 'decline';

/** The optional words may be missing in the state that a page before release 0.5.0 stored. */
export interface Preferences {
  readonly showsText: boolean;
  /** Templates in the person's language. Those for a text and a file have the slots `{author}` and `{text}`. */
  readonly words: Readonly<Record<NotifiedMessage['kind'] | 'hidden', string>>;
  /** What a call is called. */
  readonly calls?: Readonly<Record<PushedCall['state'], string>>;
  /** The buttons of a call that rings. */
  readonly answers?: Readonly<Record<CallAnswer, string>>;
  /** What a subject is called, by its count from 1. */
  readonly subjects?: Readonly<Partial<Record<PushSubject['is'], readonly string[]>>>;
  /** [PUSH-17] The fixed sentences by their names. */
  readonly sayings?: Readonly<Record<string, string>>;
  /** What the lines about events are called. */
  readonly eventLines?: LineWords;
  /** Says that pushes have ended. */
  readonly paused?: string;
  /** Says that something may not have been sent. */
  readonly unsent?: string;
}

export interface State extends Preferences {
  readonly unread: number;
  /** How far this device's clock was ahead of the servers' when a page was last connected. */
  readonly clockAheadMs?: number;
  /** When the keys of this device expire, unless a page extends its sign-in. */
  readonly expiryMs?: number | undefined;
  /** When the person was last reminded of that. */
  readonly remindedMs?: number;
  /** The button that was pressed in a call's notification. An address must not carry it, because anybody can send a link. */
  readonly answered?:
    | { readonly poolId?: Id | undefined; readonly entryId: Id; readonly answer: CallAnswer }
    | undefined;
  /** The private chats, by the devices of their partners. A locked browser saves none. */
  readonly chats?: Readonly<Record<Id, Id>>;
  /** [PUSH-19] The id of "My devices", and its name in the person's language. A push has the English one. */
  readonly ownPool?: { readonly id: Id; readonly name: string } | undefined;
  /** The calls that have rung since a page was last open. */
  readonly rings?: PushedRings;
  /** The pushes whose records no page has taken yet. Undefined if none may be kept, because this browser is locked. */
  readonly pushed?: readonly KeptPush[] | undefined;
}

/** [PUSH-10] Its records are not verified. */
export interface KeptPush {
  /** Random. */
  readonly id: string;
  readonly pool: Id;
  readonly records: readonly WireRecord[];
  /** When it came. It is missing in the pushes that a worker before release 0.5.0 stored. */
  readonly timeMs?: number;
}

/** Counts a push, and keeps its records. */
export function withPush(state: State, count: number, push: KeptPush): State {
  const { unread, pushed } = state;
  const isKept = pushed !== undefined && push.records.length > 0;
  return {
    ...state,
    unread: unread + Math.min(count, COUNT_MAX),
    ...(isKept && { pushed: [...pushed, push].slice(-KEPT_PUSHES_MAX) }),
  };
}

/** [PUSH-14] A whisper travels in a shared pool, where the answer would go to everybody. So a tap opens the chat with its author, if there is one. */
export function targetOf({ pool, entry, poolName, author }: PushPayload, state?: State): About {
  const [device = ''] = entry.split('-');
  // A push that tells of no message has an id of zeros.
  if (/^0+$/.test(device)) return { poolId: pool };
  return { poolId: (poolName === author && state?.chats?.[device]) || pool, entryId: entry };
}

/** [PUSH-19] */
export function titleOf({ pool, poolName }: PushPayload, state?: State): string {
  return pool === state?.ownPool?.id ? state.ownPool.name : poolName;
}

/** [PUSH-13] Once a day in the last days in which a visit extends the sign-in. */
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

/** [PUSH-14] */
function bodyOf(
  message: NotifiedMessage,
  call: string | undefined,
  { words, subjects, sayings = {}, eventLines }: Preferences,
) {
  const { kind, poolName, author, subject } = message;
  const said = Object.entries(sayings).find(([name]) => name === message.says)?.[1];
  // A push carries a new event as its poll, whose first line is the question.
  const [line = ''] = message.text.split('\n');
  const own = (said ?? (eventLines && lineInWords(line, eventLines)) ?? message.text)
    .replace(LINK_SECRET, '')
    .slice(0, TEXT_CHARACTERS_MAX)
    .toWellFormed();
  const named = subject && subjects?.[subject.is]?.[subject.count - 1];
  const hasCaption = kind === 'text' && own !== '' && subject?.is !== 'deleted';
  const text = call ?? (named && hasCaption ? `${named} · ${own}` : (named ?? own));
  const template = named ? 'text' : kind;
  // The title of a private message names its author already.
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
  /** It stays on the screen until it is replaced. */
  readonly isRinging?: boolean;
  readonly isSilent?: boolean;
  readonly answers?: Preferences['answers'];
}

/** Replaces the notification of the same pool. A message that comes both by push and to a page rings once. */
export async function showUpdate(
  worker: Notifying,
  data: About,
  { title, body, isRinging = false, isSilent, answers }: Shown,
): Promise<void> {
  const groupOf = (about?: About) =>
    about?.isDownload ? 'download' : about?.isUnsent ? 'unsent' : (about?.poolId ?? 'unknown');
  // Without `renotify`, Firefox replaces silently, and Safari not at all (mdn/browser-compat-data#24537). There each message
  // gets a tag of its own, and the older ones are closed.
  const replaces = 'renotify' in Notification.prototype;
  const tag = replaces ? groupOf(data) : `${groupOf(data)}/${data.entryId}`;
  await withNotifications(async () => {
    const shown = (await worker.getNotifications()).filter(
      (it) => groupOf(it.data) === groupOf(data),
    );
    const older = shown.filter((it) => !data.entryId || it.data?.entryId !== data.entryId);
    // Safari would keep "Incoming call" beside "Missed call", and a text beside its deletion.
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
 * Chromium loses track of a notification if somebody lists them while it appears, so pages and worker take turns. They do not
 * wait long, because a phone may have put the holder of the lock to sleep.
 */
export async function withNotifications(run: () => Promise<void>): Promise<void> {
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

/** Returns the new state. There is none until a page has turned notifications on. */
export function changeState(
  change: (before: State | undefined) => State | undefined,
): Promise<State | undefined> {
  return changeRow(STORE, change);
}

/** The row with an `OpenedPlace`. */
export const OPENED_ROW = 'opened';

/** The notification that was chosen last, until a page shows its place. */
export interface OpenedPlace {
  readonly path: string;
  readonly timeMs: number;
}

/** Returns the new value. */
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
