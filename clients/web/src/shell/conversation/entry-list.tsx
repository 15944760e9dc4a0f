// The conversation, newest entry last. Only entries near the visible area are rendered, so that long
// histories scroll quickly. Older entries are loaded when the reader approaches the first one. At the end,
// the list follows new entries.

import type { Entry, Id, PoolView } from '@rockpool/client-core';
import type { Virtualizer } from '@tanstack/react-virtual';
import { useCallback, useMemo, useState } from 'react';
import { usePlace } from '../../platform/place/use-place.ts';
import { sharesName } from '../../ui/distinct-name.ts';
import { fileName } from '../../ui/file-name.ts';
import { Notices } from '../../ui/notices.tsx';
import type { Draft } from '../composer/draft.ts';
import type { Message } from '../message/allowed-actions.ts';
import { MessageContext, useMessageContext } from '../message/message-context.ts';
import { MessagePopups } from '../message/message-popups.tsx';
import { useMessageActions } from '../message/use-message-actions.ts';
import { usePointedRow } from '../message/use-pointed-row.ts';
import { changeInWords } from './change-in-words.ts';
import { EntryRow } from './entry-row.tsx';
import { hideBlocked } from './hide-blocked.ts';
import { listedEntries } from './listed-entries.ts';
import type { RowFacts } from './row-facts.ts';
import { t } from './texts.ts';
import { UnreadButtons } from './unread-buttons.tsx';
import { useEntryScroll } from './use-entry-scroll.ts';
import { useReading } from './use-reading.ts';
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
  const newest = entries.at(-1);
  const open = useCallback((id: Id) => setOpened((before) => new Set(before).add(id)), []);

  return (
    <div className="entry-list-frame">
      {readsOlder && <p className="entry-list-older soft small">{t('readingOlder')}</p>}
      <MessageContext value={actions.context}>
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
            actedOn={actions.opened?.entryId}
            onOpen={open}
          />
        </section>
        {actions.opened && (
          <MessagePopups pool={pool} opened={actions.opened} onClose={actions.close} />
        )}
      </MessageContext>
      <LastEntryAnnouncement entry={newest && hidden.has(newest.id) ? undefined : newest} />
      <Notices notices={actions.notices} />
      <UnreadButtons {...{ pool, scroll, reading }} />
    </div>
  );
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
  const { run } = useMessageContext();
  const isMessage = (entry: Entry | undefined): entry is Message =>
    (entry?.kind === 'text' || entry?.kind === 'file') && !hidden.has(entry.id);
  const { pointed, handlersOf } = usePointedRow((id, pressed) => {
    const entry = entries.findLast((it) => it.id === id);
    if (isMessage(entry)) run('menu', entry, pressed);
  });
  const rows = virtualizer.getVirtualItems();
  // While a row has the focus, Tab leads out of the list.
  const [focused, setFocused] = useState<Id>();
  const lastInView = virtualizer.range?.endIndex ?? 0;
  const tabStop =
    rows.find(({ key, index }) => key === focused && entries[index]?.kind !== 'retracted') ??
    rows.findLast(({ index }) => index <= lastInView && isMessage(entries[index]));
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
            aria-current={entry.id === entryId ? 'location' : undefined}
            onFocus={() => setFocused(entry.id)}
            onBlur={() => setFocused(undefined)}
            {...handlersOf(entry.id)}
            style={{ transform: `translateY(${item.start}px)` }}
          >
            <EntryRow
              entry={entry}
              before={before}
              hidden={hidden.get(entry.id)}
              followsHidden={hidden.has(before?.id ?? '')}
              onOpen={props.onOpen}
              isFirstUnread={entry.id === props.firstUnread}
              isNewest={item.index === entries.length - 1}
              isNameShared={sharesName(entry.author, pool.members)}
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
  const text = entry.kind === 'text' ? entry.text : fileName(entry);
  if (entry.whisperTo !== undefined) return t('announceWhisper', { name, text });
  return entry.kind === 'text'
    ? t('announceText', { name, text })
    : t('announceFile', { name, file: text });
}
