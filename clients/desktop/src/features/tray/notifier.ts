// Decides which notifications the agent shows while no window is open, by the same rules as the web page.

import {
  type ClientView,
  type Clock,
  type FileEntry,
  isUnread,
  type PoolView,
  type TextEntry,
} from '@rockpool/client-core';
import { lineInWords } from '@rockpool/client-core/events';
import {
  callUpdate,
  hasExpired,
  isQuietNow,
  levelOf,
  type Update,
  UpdateWatcher,
  withdrawnIds,
} from '@rockpool/client-core/updates';
import { allPools } from '../../agent/pool-facts.ts';
import type { Notice } from './icon-messages.ts';
import type { Texts } from './texts.ts';

/**
 * A notification is delayed this long, so that a burst of messages sounds only once, and a message that is being read
 * on another device does not sound at all.
 */
export const GATHER_MS = 2_000;
/** A notification sounds once and soon disappears, so the notification for a call is shown again after this time. */
export const RING_AGAIN_MS = 8_000;
const CALL_TAG = 'call';
const TEXT_CHARACTERS_MAX = 300;
/** These characters could disguise a name by changing the direction of text, or cannot be passed to the system. */
const UNSAFE = /[\u202a-\u202e\u2066-\u2069\ufffe\uffff]|[^\P{Cc}\n]/gu;

export interface NotificationSettings {
  /** This flag is false while a window is open, because a window shows its own notifications. */
  readonly notifies: boolean;
  readonly showsText: boolean;
  readonly texts: Texts;
}

export interface Screen {
  show(notice: Notice): void;
  close(tag: string): void;
}

type Item = Update<TextEntry | FileEntry> & { readonly isDownload: boolean };

export class Notifier {
  readonly #clock: Clock;
  readonly #screen: Screen;
  readonly #watcher = new UpdateWatcher();
  /** `#waiting` and `#shown` are keyed by tag. Each has at most one item per pool, and one item for downloads. */
  readonly #waiting = new Map<string, Item>();
  readonly #shown = new Map<string, Item>();
  #showWaiting = () => {};
  #cancelTimer: (() => void) | undefined;
  #ringing: { readonly place: string; cancel(): void } | undefined;

  constructor(clock: Clock, screen: Screen) {
    this.#clock = clock;
    this.#screen = screen;
  }

  /** Must be called after each change of the view or of the notification settings. */
  update(view: ClientView, wishes: NotificationSettings): void {
    const nowMs = this.#clock.nowMs();
    const { messages, downloads } = this.#watcher.next(view, nowMs);
    this.#ring(wishes.notifies ? callNotice(view, wishes) : undefined);
    for (const it of messages.filter(({ pool, entry }) => callUpdate(pool, entry) !== 'ringing'))
      this.#waiting.set(it.pool.id, { ...it, isDownload: false });
    for (const it of downloads) this.#waiting.set('download', { ...it, isDownload: true });
    if (!wishes.notifies || (this.#waiting.size > 0 && isQuietNow(view, nowMs)))
      this.#waiting.clear();
    for (const items of [this.#waiting, this.#shown]) {
      for (const [tag, item] of items) {
        const current = currentItem(item, view, nowMs);
        if (current !== undefined) items.set(tag, current);
        else if (items.delete(tag) && items === this.#shown) this.#screen.close(tag);
      }
    }
    this.#showWaiting = () => {
      for (const [tag, item] of this.#waiting) {
        this.#shown.set(tag, item);
        this.#screen.show(noticeOf(tag, item, view, wishes));
      }
      this.#waiting.clear();
    };
    if (this.#waiting.size === 0) return;
    this.#cancelTimer ??= this.#clock.after(GATHER_MS, () => {
      this.#cancelTimer = undefined;
      this.#showWaiting();
    });
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#ringing?.cancel();
  }

  #ring(notice: Notice | undefined): void {
    if (notice?.place === this.#ringing?.place) return;
    this.#ringing?.cancel();
    this.#ringing = undefined;
    if (notice === undefined) {
      this.#screen.close(CALL_TAG);
      return;
    }
    const show = () => {
      this.#screen.show(notice);
      this.#ringing = { place: notice.place, cancel: this.#clock.after(RING_AGAIN_MS, show) };
    };
    show();
  }
}

/** Returns undefined unless a call is ringing. */
function callNotice(view: ClientView, wishes: NotificationSettings): Notice | undefined {
  const pool = view.pools.find((it) => it.incomingCall);
  const entry = pool?.entries.findLast(({ id }) => id === pool.incomingCall?.entryId);
  if (pool === undefined || entry?.kind !== 'text') return undefined;
  return noticeOf(CALL_TAG, { pool, entry, isDownload: false }, view, wishes);
}

/**
 * Returns the item's current state. Returns undefined if the message was read on any device, was withdrawn, has
 * expired, or should no longer cause a notification.
 */
function currentItem(item: Item, view: ClientView, nowMs: number): Item | undefined {
  const { id, timeMs, author } = item.entry;
  const pool = allPools(view).find((it) => it.id === item.pool.id);
  if (pool === undefined || levelOf(pool) === 'none' || pool.ignored[author.userId])
    return undefined;
  if (withdrawnIds(pool).includes(id) || hasExpired(pool, timeMs, nowMs)) return undefined;
  if (!item.isDownload && !isUnread(pool, id)) return undefined;
  const entry = pool.entries.findLast((it) => it.id === id);
  const isMessage = entry?.kind === 'text' || entry?.kind === 'file';
  return { ...item, pool, entry: isMessage ? entry : item.entry };
}

function noticeOf(
  tag: string,
  item: Item,
  view: ClientView,
  { showsText, texts }: NotificationSettings,
): Notice {
  const { pool, entry, isDownload } = item;
  const publicBody = isDownload
    ? texts.hiddenDownload
    : texts[callUpdate(pool, entry) ?? 'hiddenMessage'];
  const hidden = { tag, title: 'Rockpool', body: publicBody, publicBody };
  const place = `/pools/${pool.id}/messages/${entry.id}`;
  if (!showsText) return { ...hidden, place };
  const body = shortened(bodyOf(item, texts));
  return { ...hidden, place, title: shortened(titleOf(pool, view, texts)), body };
}

function titleOf(pool: PoolView, view: ClientView, texts: Texts): string {
  return pool === view.ownPool ? texts.ownPool : (pool.chat?.partner.distinctName ?? pool.name);
}

function bodyOf({ pool, entry, isDownload }: Item, texts: Texts): string {
  const call = callUpdate(pool, entry);
  const author = entry.author.distinctName ?? entry.author.name;
  if (entry.kind === 'text')
    return `${author}: ${call ? texts[call] : wordsOf(entry.shortText ?? entry.text)}`;
  const name = entry.folder?.name ?? entry.name;
  return isDownload ? texts.downloaded(name) : texts.file(author, name);
}

/** A message about a calendar event is shown with this computer's local time, and with an emoji, which needs no translation. */
function wordsOf(text: string): string {
  const line = (sign: string) => `${sign} {title} · {time}`;
  const templates = {
    planned: line('📅'),
    reminder: line('⏰'),
    changed: line('🔄'),
    moved: '🔄 {title} · {before} → {time}',
    cancelled: line('🚫'),
    seriesChanged: line('🔄'),
    seriesCancelled: line('🚫'),
  };
  return lineInWords(text, { templates }) ?? text;
}

export function shortened(text: string): string {
  return text.slice(0, TEXT_CHARACTERS_MAX).toWellFormed().replace(UNSAFE, '');
}
