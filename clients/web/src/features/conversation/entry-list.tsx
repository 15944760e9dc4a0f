// The conversation, newest entry last. Only entries near the visible area are rendered, so that long
// histories scroll quickly. Older entries are loaded when the reader approaches the first one. At the end,
// the list follows new entries.

import type { Entry, Id, PoolView } from '@rockpool/client-core';
import { ArrowDown } from 'lucide-react';
import { useCallback, useEffect, useMemo, useState } from 'react';
import { usePlace } from '../../place/use-place.ts';
import { Button } from '../../ui/button.tsx';
import { nameKey, sharedNames } from '../../ui/shared-names.ts';
import { canBeSaved } from '../own-pool/save-entry.tsx';
import { changeInWords } from './change-in-words.ts';
import { EntryRow } from './entry-row.tsx';
import { hideBlocked } from './hide-blocked.ts';
import type { RowFacts } from './row-facts.ts';
import { t } from './texts.ts';
import { useEntryScroll } from './use-entry-scroll.ts';
import './entry-list.css';

/** Scrollable areas must be reachable by keyboard, even without interactive content (WCAG 2.1.1). */
const IN_TAB_ORDER = 0;

export function EntryList(props: {
  readonly pool: PoolView;
  readonly factsOf: (entry: Entry) => RowFacts;
  readonly onSave: ((entry: Entry) => void) | undefined;
}) {
  const [opened, setOpened] = useState<ReadonlySet<Id>>(new Set());
  const { entries, hidden } = useMemo(() => hideBlocked(props.pool, opened), [props.pool, opened]);
  const pool = useMemo(() => ({ ...props.pool, entries }), [props.pool, entries]);
  const { scroller, virtualizer, handlers, atEnd, readsOlder } = useEntryScroll(pool);
  const { entryId } = usePlace();
  const newest = entries.at(-1);
  const shared = useMemo(() => sharedNames(pool.members), [pool.members]);
  const unseen = useUnseenCount(entries, atEnd);
  const open = useCallback((id: Id) => setOpened((before) => new Set(before).add(id)), []);
  const rows = virtualizer.getVirtualItems();
  // While a row has the focus, Tab leads out of the list.
  const [focused, setFocused] = useState<Id>();
  const tabStop =
    rows.find(({ key }) => key === focused) ??
    rows.findLast(({ index }) => {
      const entry = entries[index];
      const isInView = index <= (virtualizer.range?.endIndex ?? 0);
      return isInView && entry !== undefined && canBeSaved(entry) && !hidden.has(entry.id);
    });
  const toEnd = () => {
    virtualizer.scrollToEnd();
    // The button disappears.
    scroller.current?.focus({ preventScroll: true });
  };

  return (
    <div className="entry-list-frame">
      {readsOlder && <p className="entry-list-older soft small">{t('readingOlder')}</p>}
      <section
        ref={scroller}
        className="entry-list"
        aria-label={t('conversation')}
        tabIndex={IN_TAB_ORDER}
        {...handlers}
      >
        <ol
          aria-label={t('messages')}
          className="entry-list-space"
          style={{ height: virtualizer.getTotalSize() }}
        >
          {rows.map((item) => {
            const entry = entries[item.index];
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
                style={{ transform: `translateY(${item.start}px)` }}
              >
                <EntryRow
                  hidden={hidden.get(entry.id)}
                  onOpen={open}
                  entry={entry}
                  before={entries[item.index - 1]}
                  poolId={pool.id}
                  isNewest={entry === newest}
                  isNameShared={shared.has(nameKey(entry.author.name))}
                  {...props.factsOf(entry)}
                  onSave={props.onSave}
                  isTabStop={item === tabStop}
                />
              </li>
            );
          })}
        </ol>
      </section>
      <LastEntryAnnouncement entry={newest && hidden.has(newest.id) ? undefined : newest} />
      {!atEnd && (
        <span className="entry-list-new">
          <Button
            look={unseen > 0 ? 'primary' : 'plain'}
            icon={<ArrowDown aria-hidden="true" />}
            onClick={toEnd}
          >
            {unseen > 0 ? t('newMessages', { count: unseen }) : t('toEnd')}
          </Button>
        </span>
      )}
    </div>
  );
}

/** Number of entries since the reader was last at the end. */
function useUnseenCount(entries: readonly Entry[], atEnd: boolean): number {
  const newest = entries.at(-1)?.id;
  const [seen, setSeen] = useState(newest);
  useEffect(() => {
    if (atEnd) setSeen(newest);
  }, [atEnd, newest]);
  if (atEnd) return 0;
  const at = entries.findLastIndex((entry) => entry.id === seen);
  return at === -1 ? 0 : entries.length - 1 - at;
}

/**
 * Announces new entries. The virtual list itself cannot be a live region, because scrolling adds and removes
 * rows.
 */
function LastEntryAnnouncement({ entry }: { readonly entry: Entry | undefined }) {
  const words =
    entry === undefined || entry.mine
      ? ''
      : entry.kind === 'text'
        ? t('announceText', { name: entry.author.name, text: entry.text })
        : entry.kind === 'file'
          ? t('announceFile', { name: entry.author.name, file: entry.name })
          : changeInWords(entry);
  return (
    <p className="visually-hidden" aria-live="polite">
      {words}
    </p>
  );
}
