// Renders the "rail": the sidebar with the list of pools, the app-wide buttons and the servers' status.

import { type Entry, type Id, isMinorChange, type PoolView } from '@rockpool/client-core';
import { Archive, BellOff, Pencil, Pin, Plus, Search, Settings, X } from 'lucide-react';
import { type ComponentProps, type MouseEvent, memo, type ReactNode, useState } from 'react';
import english from '../../../messages/en/rail.json' with { type: 'json' };
import { directionOfLine } from '../../platform/language/isolated.ts';
import { rich } from '../../platform/language/rich.ts';
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Avatar } from '../../ui/avatar.tsx';
import { IconButton } from '../../ui/button.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { ErrorBoundary } from '../../ui/error-boundary.tsx';
import { PoolAvatar } from '../../ui/pool-avatar.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { isPresent } from '../../ui/presence.ts';
import { useSteadyUnreadCount } from '../../ui/use-lasting.ts';
import { ONE_PANE, useMediaQuery, useZone } from '../../ui/use-screen.ts';
import { dateInWords, shortTimeInWords } from '../../ui/words.ts';
import { changeInWords } from '../conversation/change-in-words.ts';
import { SETTINGS_DIALOG } from '../dialogs.tsx';
import { focusPane, isDialogOpen } from '../focus.ts';
import { hasPart, isAlbum, unreadRows, withAlbums } from '../message/albums.ts';
import { beginningOf, picturesInWords } from '../message/quote.tsx';
import { isPicture } from '../pictures/preview-kind.ts';
import { isFullDevice } from '../rights.ts';
import { renderSlot, useSlots } from '../slots.ts';
import { messageTraits, poolTraits } from '../traits.ts';
import { useTouch } from '../use-touch.ts';
import { withoutChatRequests, withPlaceholderRows } from './list-order.ts';
import { ServerStatus } from './server-status.tsx';
import { useFirstRows } from './use-first-rows.ts';
import './pool-rail.css';

const t = texts('rail', english);

/** On a narrow screen, this pane is the page's main content. */
export function PoolRail(props: {
  readonly pools: readonly PoolView[];
  readonly activeId: Id | undefined;
  /** Returns the unsent text to show for a pool. */
  readonly draftOf: (poolId: Id) => string;
  readonly onOpen: (poolId: Id) => void;
  readonly bars: ReactNode;
}) {
  const view = useView();
  const isOnlyPane = useMediaQuery(ONE_PANE);
  const { awaitedRows, railRows, railBanners, railFoot } = useSlots();
  const isNameAwaited = view.me?.hasInventedName && view.me.firstSync !== undefined;
  const Pane = isOnlyPane ? 'main' : 'nav';
  const [showsArchived, setShowsArchived] = useState(false);
  const awaited = awaitedRows.flatMap((rowsOf) => rowsOf(view));
  const rows = withPlaceholderRows(props.pools, view.ownPool?.id, awaited);
  const today = `${new Date().toDateString()} ${useZone()}`;
  const archived = rows.filter(({ listPlace }) => listPlace === 'archived');
  const menuHandlers = useMenuHandlers();
  const usual = rows.filter((pool) => !archived.includes(pool));
  const { count, lastRef } = useFirstRows(usual.findIndex(({ id }) => id === props.activeId) + 1);
  const itemOf = (pool: PoolView) => (
    <li
      key={pool.id}
      ref={pool === usual[count - 1] ? lastRef : undefined}
      data-pool={pool.id}
      data-asleep={pool.isAsleep}
      {...(pool !== view.ownPool && pool.members.length > 0 && menuHandlers(pool.id))}
    >
      <MemoizedPoolItem
        pool={pool}
        isOwn={pool.id === view.ownPool?.id}
        draft={props.draftOf(pool.id)}
        active={pool.id === props.activeId}
        today={today}
        onOpen={props.onOpen}
      />
    </li>
  );
  return (
    <Pane className="pool-rail" aria-label={t('pools')}>
      <RailHead isOnlyPane={isOnlyPane} />
      <ul className="pool-rail-list">
        {renderSlot(railRows, { pools: props.pools })}
        {usual.slice(0, count).map(itemOf)}
        {archived.length > 0 && (
          <li>
            <button
              type="button"
              className="pool-rail-item pool-rail-archive"
              aria-expanded={showsArchived}
              onClick={() => setShowsArchived(!showsArchived)}
            >
              <Archive aria-hidden="true" />
              <span className="pool-rail-newest">{t('archived', { count: archived.length })}</span>
              <Unread
                count={archived.reduce((sum, it) => sum + unreadRows(withoutChatRequests(it)), 0)}
              />
            </button>
          </li>
        )}
        {showsArchived && archived.map(itemOf)}
        <RemovalBanners />
      </ul>
      {isFullDevice(view) && (
        <button
          type="button"
          className="pool-rail-item pool-rail-new"
          onClick={() => openDialog('new-pool')}
        >
          <Plus aria-hidden="true" />
          {t('newPool')}
        </button>
      )}
      {props.bars}
      {renderSlot(railBanners, { pools: props.pools })}
      <footer className="pool-rail-foot">
        {renderSlot(railFoot, {})}
        <div className="pool-rail-me">
          {view.me !== undefined && (
            <button
              type="button"
              className="pool-rail-item"
              title={t('changeProfile')}
              onClick={() => openDialog('profile')}
            >
              <Avatar
                name={isNameAwaited ? '?' : view.me.name}
                hue={view.me.hue}
                picture={view.me.picture}
              />
              <span className="pool-rail-name" dir="auto" data-invented={view.me.hasInventedName}>
                {isNameAwaited ? t('you') : view.me.name}
              </span>
              <Pencil aria-hidden="true" />
              <span className="visually-hidden">{t('changeProfile')}</span>
            </button>
          )}
          <ServerStatus
            server={view.server}
            isUpdating={view.pools.some((pool) => poolTraits(pool).awaits === 'fetching')}
          />
        </div>
        {view.me !== undefined && (
          <button
            type="button"
            className="pool-rail-item pool-rail-settings"
            onClick={() => openDialog(SETTINGS_DIALOG)}
          >
            <Settings aria-hidden="true" />
            {t('settings')}
          </button>
        )}
      </footer>
    </Pane>
  );
}

function RailHead({ isOnlyPane }: { readonly isOnlyPane: boolean }) {
  const { railButtons } = useSlots();
  return (
    <header className="pool-rail-head">
      <img src="/icon.svg" alt="" width="28" height="28" />
      {isOnlyPane ? <h1>Rockpool</h1> : <strong>Rockpool</strong>}
      {renderSlot(railButtons, {})}
      <IconButton
        label={t('searchAll')}
        icon={<Search />}
        onClick={() => openDialog('search/all')}
      />
    </header>
  );
}

/** A pool's menu opens with a long press, the right mouse button or the keyboard's menu key. */
function useMenuHandlers() {
  const touchHandlers = useTouch();
  return (poolId: Id) => {
    const open = () => isDialogOpen() || openDialog(`pool-menu/${poolId}`);
    const onContextMenu = (event: MouseEvent) => {
      event.preventDefault();
      open();
    };
    return { ...touchHandlers({ onLongPress: open }), onContextMenu };
  };
}

export function Unread({ count }: { readonly count: number }) {
  const spoken = (text: ReactNode) => <span className="visually-hidden">{text}</span>;
  return (
    count > 0 && <span className="pool-rail-unread">{rich(t, 'unread', { count, spoken })}</span>
  );
}

/** Renders list items that explain why a pool is no longer in the list of pools. */
function RemovalBanners() {
  const { rockpool } = useServices();
  return useView().me?.removedFrom?.map(({ poolId, pool, by, timeMs }) => (
    <li key={poolId} className="pool-rail-removed soft small">
      <p>{t('removed', { pool, by, date: dateInWords(timeMs, 'shortDayAndTime') })}</p>
      <IconButton
        label={t('removed.dismiss', { pool })}
        icon={<X />}
        onClick={() => {
          focusPane('pools');
          rockpool.dismissRemoval(poolId);
        }}
      />
    </li>
  ));
}

const DRAFT_CHARACTERS_MAX = 200;

/** Renders a pool's row in the list, with its name, its newest entry or draft, and the time. */
export function PoolItem(props: {
  readonly pool: PoolView;
  readonly isOwn: boolean;
  readonly draft: string;
  readonly active: boolean;
  /** This prop only forces a re-render when the day or the time zone changes, because times are then worded differently. */
  readonly today?: string;
  readonly omitsNewest?: boolean;
  readonly onOpen: (poolId: Id) => void;
}) {
  const { isOwn } = props;
  const pool = withoutChatRequests(props.pool);
  const draft = props.draft.trim().slice(0, DRAFT_CHARACTERS_MAX);
  const newest = pool.entries.findLast(
    (it) => !isMinorChange(it) && pool.ignored[it.author.userId]?.how !== 'blocked',
  );
  const unread = useSteadyUnreadCount(unreadRows(pool), props.active);
  const live = useSlots()
    .railLines.map((lineOf) => lineOf(pool))
    .find(Boolean);
  const mark = live ?? (draft === '' ? undefined : t('draft'));
  const online = pool.members.some((member) => !member.isMe && isPresent(member));
  const line = live || props.omitsNewest ? '' : draft || entryInWords(newest, pool, isOwn);
  return (
    <button
      type="button"
      className="pool-rail-item"
      aria-current={props.active ? 'page' : undefined}
      onClick={() => props.onOpen(pool.id)}
    >
      <PoolAvatar pool={pool} isOwn={isOwn} online={online} />
      <span className="pool-rail-words">
        <span className="pool-rail-line">
          <span className="pool-rail-name" dir="auto" data-invented={pool.hasInventedName}>
            {poolName(pool)}
          </span>
          {newest !== undefined && !props.omitsNewest && (
            <span className="pool-rail-time soft small">
              {shortTimeInWords(newest.timeMs, Date.now())}
            </span>
          )}
        </span>
        <span className="pool-rail-line soft small">
          <span className="pool-rail-newest" dir={mark ? 'auto' : directionOfLine(line)}>
            {mark && <span className="pool-rail-draft">{mark} </span>}
            {line}
          </span>
          {poolTraits(pool).isMuted && <BellOff role="img" aria-label={t('muted')} />}
          {pool.listPlace === 'pinned' && <Pin role="img" aria-label={t('pinned')} />}
          <Unread count={unread} />
        </span>
      </span>
    </button>
  );
}

const MemoizedPoolItem = memo(function MemoizedPoolItem(props: ComponentProps<typeof PoolItem>) {
  return (
    <ErrorBoundary subject={props.pool} fallback={<PoolItem {...props} omitsNewest />}>
      <PoolItem {...props} />
    </ErrorBoundary>
  );
});

function entryInWords(entry: Entry | undefined, pool: PoolView, isOwn: boolean): string {
  // A pool without members is a placeholder for one that a new device has not downloaded yet.
  if (pool.members.length === 0) return entry?.kind === 'text' ? beginningOf(entry) : t('updating');
  if (entry === undefined) return isOwn ? t('notes') : t('noMessages');
  if (entry.kind !== 'text' && entry.kind !== 'file') return changeInWords(entry);
  const album = entry.album && withAlbums(pool.entries).findLast((row) => hasPart(row, entry.id));
  const row = isAlbum(album) ? album : entry;
  const content =
    row.kind === 'file' && !isAlbum(row) && isPicture(row)
      ? picturesInWords([row])
      : beginningOf(row);
  const { railLine } = messageTraits(entry);
  if (railLine !== undefined) return railLine;
  if (poolTraits(pool).pair)
    return entry.mine ? t('newestOwn', { name: entry.author.name, content }) : content;
  if (entry.whisperTo) {
    const name = shownName(entry.mine ? entry.whisperTo : entry.author);
    return t(entry.mine ? 'newestOwnWhisper' : 'newestWhisper', { name, content });
  }
  return isOwn
    ? content
    : t(entry.mine ? 'newestOwn' : 'newest', { name: shownName(entry.author), content });
}
