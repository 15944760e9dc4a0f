// Renders the conversation, newest entry last. Only entries near the visible area are rendered, so that long histories
// scroll quickly. Older entries are loaded when the reader approaches the first one. When scrolled to the end, the list
// follows new entries.

import type { Entry, Id, PoolView } from '@rockpool/client-core';
import type { Virtualizer } from '@tanstack/react-virtual';
import { ArrowDown } from 'lucide-react';
import { type PointerEvent, useCallback, useMemo, useState } from 'react';
import { usePlace } from '../../platform/place/use-place.ts';
import { Button } from '../../ui/button.tsx';
import { ErrorBoundary } from '../../ui/error-boundary.tsx';
import { Notices } from '../../ui/notices.tsx';
import { useZone } from '../../ui/use-screen.ts';
import type { Draft } from '../composer/draft.ts';
import { MessagePopup, openMenu } from '../message/action-menu.tsx';
import { hasPart, isAlbum, withAlbums } from '../message/albums.ts';
import { MessageContext, useMessageContext } from '../message/message-context.ts';
import { beginningOf } from '../message/quote.tsx';
import { useMessageActions } from '../message/use-message-actions.ts';
import { isVoice } from '../pictures/preview-kind.ts';
import type { Message } from '../rights.ts';
import { whisperedTo } from '../rights.ts';
import { renderSlot, useSlots } from '../slots.ts';
import { messageTraits } from '../traits.ts';
import { useTouch } from '../use-touch.ts';
import { changeInWords } from './change-in-words.ts';
import { EntryRow } from './entry-row.tsx';
import { hideBlocked } from './hide-blocked.ts';
import type { RowFacts } from './row-facts.ts';
import { t } from './texts.ts';
import { type EntryScroll, useEntryScroll } from './use-entry-scroll.ts';
import { type Reading, useReading } from './use-reading.ts';
import './entry-list.css';

/** Scrollable areas must be reachable by keyboard, even without interactive content (WCAG 2.1.1). */
const IN_TAB_ORDER = 0;

export function EntryList(props: {
  readonly pool: PoolView;
  readonly factsOf: (entry: Entry) => RowFacts;
  readonly draft: Draft;
  readonly isSeen: boolean;
}) {
  const { entryId } = usePlace();
  const [opened, setOpened] = useState<ReadonlySet<Id>>(new Set());
  const { entries, hidden } = useMemo(
    () => hideBlocked({ ...props.pool, entries: listedEntries(props.pool) }, opened, entryId),
    [props.pool, opened, entryId],
  );
  const pool = useMemo(() => ({ ...props.pool, entries }), [props.pool, entries]);
  const actions = useMessageActions(props.pool, props.draft);
  const scroll = useEntryScroll(pool, () => actions.tell('bad', t('notHere')));
  const { scroller, virtualizer, handlers, readsOlder } = scroll;
  const reading = useReading(pool, scroll, props.isSeen);
  const { listParts } = useSlots();
  const messages = useMemo(
    () => entries.filter((it) => isShownMessage(it, hidden)),
    [entries, hidden],
  );
  const isStillTrue = ({ text }: { readonly text: string }) =>
    text !== t('notHere') || !entries.some((it) => hasPart(it, entryId));
  const newest = entries.at(-1);
  const open = useCallback((id: Id) => setOpened((before) => new Set(before).add(id)), []);

  return (
    <MessageContext value={actions.context}>
      <div className="entry-list-frame">
        {readsOlder && <p className="entry-list-older soft small">{t('readingOlder')}</p>}
        <section
          ref={scroller}
          className="entry-list"
          aria-label={t('conversation')}
          tabIndex={IN_TAB_ORDER}
          {...handlers}
        >
          <Rows
            {...{ pool, hidden, virtualizer }}
            factsOf={props.factsOf}
            firstUnread={reading.line}
            actedOn={actions.popup?.entryId}
            onOpen={open}
          />
        </section>
        {actions.popup && (
          <MessagePopup pool={pool} popup={actions.popup} onClose={actions.close} />
        )}
        <ErrorBoundary subject={newest} fallback={null}>
          <LastEntryAnnouncement entry={newest && hidden.has(newest.id) ? undefined : newest} />
        </ErrorBoundary>
        <Notices notices={actions.notices.filter(isStillTrue)} />
        {!scroll.atEnd && <DownButton {...{ pool, scroll, reading }} />}
      </div>
      {renderSlot(listParts, { pool, messages, tell: actions.tell })}
    </MessageContext>
  );
}

function isShownMessage(
  entry: Entry | undefined,
  hidden: ReadonlyMap<Id, number>,
): entry is Message {
  return (entry?.kind === 'text' || entry?.kind === 'file') && !hidden.has(entry.id);
}

function Rows(props: {
  readonly pool: PoolView;
  readonly hidden: ReadonlyMap<Id, number>;
  readonly virtualizer: Virtualizer<HTMLElement, Element>;
  readonly factsOf: (entry: Entry) => RowFacts;
  readonly firstUnread: Id | undefined;
  /** The message whose menu is open. */
  readonly actedOn: Id | undefined;
  readonly onOpen: (id: Id) => void;
}) {
  const { pool, hidden, virtualizer } = props;
  const { entries } = pool;
  const { entryId } = usePlace();
  const { pointed, handlersOf } = useActiveRow();
  const zone = useZone();
  const rows = virtualizer.getVirtualItems();
  // The focused row is the only tab stop, so that Tab leads out of the list.
  const [focused, setFocused] = useState<Id>();
  const lastInView = virtualizer.range?.endIndex ?? 0;
  const tabStop =
    rows.find(
      ({ index }) => entries[index]?.id === focused && entries[index]?.kind !== 'retracted',
    ) ??
    rows.findLast(({ index }) => index <= lastInView && isShownMessage(entries[index], hidden));
  return (
    <ol
      aria-label={t('messages')}
      className="entry-list-space"
      style={{ height: virtualizer.getTotalSize() }}
    >
      {rows.map((item) => {
        const [before, entry] = [entries[item.index - 1], entries[item.index]];
        if (entry === undefined) return null;
        return (
          <li
            key={item.key}
            ref={virtualizer.measureElement}
            data-index={item.index}
            aria-posinset={item.index + 1}
            aria-setsize={pool.hasOlder ? -1 : entries.length}
            className="entry-list-item"
            aria-current={hasPart(entry, entryId) ? 'location' : undefined}
            onFocus={() => setFocused(entry.id)}
            onBlur={() => setFocused(undefined)}
            {...(isShownMessage(entry, hidden) && handlersOf(entry))}
            style={{ transform: `translateY(${item.start}px)` }}
          >
            <EntryRow
              entry={entry}
              before={before}
              hidden={hidden.get(entry.id)}
              followsHidden={hidden.has(before?.id ?? '')}
              onOpen={props.onOpen}
              zone={zone}
              isFirstUnread={hasPart(entry, props.firstUnread)}
              isTabStop={item === tabStop}
              isPointed={entry.id === (props.actedOn ?? pointed)}
              {...props.factsOf(entry)}
            />
          </li>
        );
      })}
    </ol>
  );
}

/**
 * Announces new entries. The virtual list itself cannot be a live region, because scrolling adds and removes
 * rows.
 */
function LastEntryAnnouncement({ entry }: { readonly entry: Entry | undefined }) {
  return (
    <p className="visually-hidden" aria-live="polite">
      {entry !== undefined && !entry.mine && announcementOf(entry)}
    </p>
  );
}

function announcementOf(entry: Entry): string {
  if (entry.kind !== 'text' && entry.kind !== 'file') return changeInWords(entry);
  const { name } = entry.author;
  const text =
    entry.kind === 'text' && !messageTraits(entry).words ? entry.text : beginningOf(entry);
  if (whisperedTo(entry)) return t('announceWhisper', { name, text });
  return entry.kind === 'text' || isAlbum(entry) || isVoice(entry)
    ? t('announceText', { name, text })
    : t('announceFile', { name, file: text });
}

/** Returns the entries to list: first the older entries that were loaded for the last jump, then the newest entries. */
function listedEntries({ earlier, entries }: PoolView): readonly Entry[] {
  return withAlbums(earlier === undefined ? entries : [...earlier.entries, ...entries]);
}

/** This button scrolls to the "New messages" line if the line is below the screen, and otherwise to the end. */
function DownButton(props: {
  readonly pool: PoolView;
  readonly scroll: EntryScroll;
  readonly reading: Reading;
}) {
  const { pool, scroll } = props;
  const { line, below } = props.reading;
  const goDown = () => {
    scroll.stopSeeking();
    const lineAt = pool.entries.findLastIndex((entry) => hasPart(entry, line));
    const isLineBelow = below > 0 && lineAt > (scroll.virtualizer.range?.endIndex ?? 0);
    if (isLineBelow) scroll.seekUnread(line);
    else scroll.virtualizer.scrollToEnd();
    // Move the focus to the list, because the button is about to disappear.
    scroll.scroller.current?.focus({ preventScroll: true });
  };
  return (
    <span className="entry-list-new">
      <Button
        variant={below > 0 ? 'primary' : 'plain'}
        icon={<ArrowDown aria-hidden="true" />}
        onClick={goDown}
      >
        {below > 0 ? t('newMessages', { count: below }) : t('toEnd')}
      </Button>
    </span>
  );
}

/** These elements have their own action when they are tapped. */
const CONTROLS = 'button, label';

/**
 * Tracks which message shows its actions: the one under the mouse, or the one that was tapped last. A long press opens
 * the message's menu, and a swipe replies to the message.
 */
function useActiveRow() {
  const { run, allowed } = useMessageContext();
  const [pointed, setPointed] = useState<Id>();
  const touchHandlers = useTouch();
  const isMouse = ({ pointerType }: PointerEvent) => pointerType === 'mouse';
  const handlersOf = (entry: Message) => ({
    onPointerEnter: (event: PointerEvent) => isMouse(event) && setPointed(entry.id),
    onPointerLeave: (event: PointerEvent) => isMouse(event) && setPointed(undefined),
    ...touchHandlers({
      onTap: (tapped) =>
        tapped.closest(CONTROLS) ?? setPointed(pointed === entry.id ? undefined : entry.id),
      onLongPress: (pressed) => {
        setPointed(entry.id);
        run(openMenu, entry, pressed);
      },
      canSwipe: () => allowed(entry).some(({ name }) => name === 'reply'),
      onSwipe: () => run('reply', entry),
    }),
  });
  return { pointed, handlersOf };
}
