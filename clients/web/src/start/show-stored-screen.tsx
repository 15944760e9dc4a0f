// Shows a stored snapshot of the pool at which the page opens, until the app's real panes replace it.

import { type Id, screenInSummary } from '@rockpool/client-core';
import { flushSync } from 'react-dom';
import { createRoot } from 'react-dom/client';
import { openDatabase } from '../platform/adapters/database.ts';
import { erasableStorage, loadDraftKey } from '../platform/adapters/erasable-storage.ts';
import { readSummary } from '../platform/adapters/store.ts';
import { firstPoolId } from '../platform/first-screen.ts';
import { zoneKey } from '../platform/language/formatter.ts';
import { language } from '../platform/language/language.ts';
import { logged } from '../platform/log.ts';
import { CONVERSATION_END, isSecretLink } from '../platform/place/place.ts';
import { places } from '../platform/place/use-place.ts';
import { earlyTarget, earlyTexts } from '../shell/composer/early-texts.ts';
import { MESSAGE_FIELD } from '../shell/focus.ts';
import { isTouchScreen } from '../ui/touch.ts';
import { plainDraft } from './plain-draft.ts';
import { type Screen, StoredScreen } from './stored-screen.tsx';

/**
 * The engine's start waits at most this long for the stored screen to be painted. The limit is needed because a hidden
 * page never paints.
 */
const PAINT_WAIT_MAX_MS = 300;
/** The snapshot stays over the real panes for at most this long, while their message list is still incomplete. */
const SETTLE_MAX_MS = 1_000;
/** Selects everything that the app has rendered, except the hidden "opening" text and the notices. */
const PAGE_CONTENT = '#root > :not(.visually-hidden, .notices)';

/** Resolves when the stored screen has been painted, or if there is no screen to show. */
export function showStoredScreen(): Promise<unknown> {
  // Without the service worker, the styles and the font might come from the network.
  if (!navigator.serviceWorker?.controller || isSecretLink(location.hash)) return Promise.resolve();
  return new Promise((resolve) => {
    setTimeout(resolve, PAINT_WAIT_MAX_MS);
    void paint().catch(logged('The stored screen was not shown.')).then(resolve);
  });
}

async function paint(): Promise<void> {
  const poolId = firstPoolId();
  if (poolId === undefined || !opensAtEnd(poolId)) return;
  const hasDraft = Object.keys(localStorage).some(
    (key) => key.includes('rockpool-draft/') && key.includes(poolId),
  );
  const [screen] = await Promise.all([readScreen(poolId), hasDraft && loadDraftKey()]);
  if (!screen || screen.language !== language().tag || screen.zone !== zoneKey()) return;
  const draft = hasDraft ? plainDraft(erasableStorage, poolId, screen) : '';
  // The stored screen is skipped if the draft is from another device, because only the real panes copy such a draft to
  // this device.
  if (draft === undefined || (draft === '' && screen.hasDraft)) return;
  // A closed shadow root keeps code that queries for the real panes' elements from finding the stored screen's
  // elements.
  const host = document.body.appendChild(document.createElement('div'));
  const tree = host.attachShadow({ mode: 'closed' });
  const sheets = [...document.querySelectorAll('link[rel=stylesheet]')].map(
    (link) =>
      new Promise((onload, onerror) =>
        tree.append(Object.assign(link.cloneNode(), { onload, onerror })),
      ),
  );
  await Promise.all([document.fonts.load('1em Inter'), ...sheets]);
  if (document.querySelector(PAGE_CONTENT)) return host.remove();
  const cover = tree.appendChild(document.createElement('div'));
  cover.className = 'signed-in stored-screen';
  const onBack = () => {
    places.replace({ pane: 'pools' });
    host.remove();
  };
  // The stored screen is removed if the browser's Back button or a notification for another pool navigates away.
  addEventListener('popstate', () => {
    if (places.current().pane || firstPoolId() !== poolId) host.remove();
  });
  earlyTarget.set(poolId);
  flushSync(() =>
    createRoot(cover).render(<StoredScreen {...{ poolId, screen, draft, onBack }} />),
  );
  showEnd(cover);
  const field = cover.querySelector('textarea');
  if (field === null) throw new Error('the stored screen has no field');
  field.setSelectionRange(draft.length, draft.length);
  if (!isTouchScreen()) field.focus();
  handOver(poolId, { host, cover, field });
  await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
}

function opensAtEnd(poolId: Id): boolean {
  const { pane, dialog } = places.current();
  return !pane && !dialog && (places.topEntryIn(poolId) ?? CONVERSATION_END) === CONVERSATION_END;
}

async function readScreen(poolId: Id): Promise<Screen | undefined> {
  const database = await openDatabase();
  const row = await readSummary(database, poolId).finally(() => database.close());
  const data = row && screenInSummary(row, Date.now());
  return data === undefined ? undefined : JSON.parse(data);
}

function showEnd(cover: HTMLElement): void {
  const list = cover.querySelector('.entry-list');
  if (list === null) return;
  // Row heights are rounded to whole pixels, as they are in the real message list.
  const rows = [...list.querySelectorAll<HTMLElement>('.entry-list-item')];
  const heights = rows.map(({ offsetHeight }) => offsetHeight);
  for (const [at, { style }] of rows.entries()) style.height = `${heights[at]}px`;
  list.scrollTop = list.scrollHeight;
  const unread = list.querySelector('.entry-unread');
  // If the unread divider is above the visible area, no rows are shown. The real list will scroll up to the divider, to
  // a position that cannot be predicted, because it depends on the banners above the list.
  if (unread && unread.getBoundingClientRect().top < list.getBoundingClientRect().top)
    list.replaceChildren();
}

interface Drawn {
  readonly host: HTMLElement;
  readonly cover: HTMLElement;
  readonly field: HTMLTextAreaElement;
}

/**
 * Replaces the stored screen once the real panes are rendered. A MutationObserver runs before the next frame and the
 * next key press, so the person sees no gap and loses no keystroke.
 */
function handOver(poolId: Id, { host, cover, field }: Drawn): void {
  const find = (selector: string) => document.querySelector(`[data-pool="${poolId}"] ${selector}`);
  const hasUnread = cover.querySelector('.entry-unread') !== null;
  const hasPicture = cover.querySelector('img') !== null;
  const observer = new MutationObserver(() => {
    if (!document.querySelector(PAGE_CONTENT)) return;
    // The "start is taking long" hint must not replace the message field while somebody is using the field.
    if (document.querySelector('#root [data-opening]') && earlyTexts.get().length > 0) return;
    const real = find(MESSAGE_FIELD);
    moveTyping(field, real instanceof HTMLTextAreaElement ? real : undefined);
    if (!cover.inert) setTimeout(() => host.remove(), SETTLE_MAX_MS);
    cover.inert = true;
    // The stored screen stays until the real list is complete. In a second tab the pool may still be asleep, and the
    // unread divider appears a moment after the rows.
    const lacksLine = hasUnread && real && !find('.entry-unread');
    const lacksPicture = hasPicture && real && !find('.tile img');
    if (host.isConnected && (lacksLine || lacksPicture || find('.entry-list-frame[aria-busy]')))
      return;
    host.remove();
    observer.disconnect();
  });
  observer.observe(document.body, { childList: true, subtree: true });
}

/**
 * Moves the focus and the selection to the real message field. The real panes put the typed text into the pool's draft,
 * even if the person has switched to another pool.
 */
function moveTyping(from: HTMLTextAreaElement, to: HTMLTextAreaElement | undefined): void {
  if (earlyTarget.get() === undefined) return;
  // On a phone, the keyboard stays open if the focus moves directly from one field to another.
  if (from.matches(':focus') && !document.querySelector('dialog[open]')) to?.focus();
  const { value, selectionStart, selectionEnd } = from;
  flushSync(() => earlyTarget.set(undefined));
  if (value === '' || to === undefined) return;
  // The selection is shifted, because a draft may have arrived from another tab in the meantime, and the typed text is
  // appended to that draft.
  const offset = to.value.length - value.length;
  to.setSelectionRange(offset + selectionStart, offset + selectionEnd);
}
