import type { Id, PoolView } from '@rockpool/client-core';
import {
  Bell,
  CircleHelp,
  HardDrive,
  MonitorDown,
  Pencil,
  Plus,
  Search,
  Server,
  Settings,
  Wifi,
} from 'lucide-react';
import { Transfers } from '../../features/files/transfers.tsx';
import { IntroductionOffer } from '../../features/help/introduction.tsx';
import { NotificationsOffer } from '../../features/notifications/notifications-offer.tsx';
import { t } from '../../features/pools/texts.ts';
import { t as searchTexts } from '../../features/search/texts.ts';
import { WindowNote } from '../../features/window/window-note.tsx';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { isInstalled } from '../../platform/adapters/install-offer.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { Avatar } from '../../ui/avatar.tsx';
import { IconButton } from '../../ui/button.tsx';
import { ONE_PANE, useMediaQuery } from '../../ui/use-screen.ts';
import { PoolItem } from './pool-item.tsx';
import { RemovalNotes } from './removal-notes.tsx';
import { ServerStatus } from './server-status.tsx';
import './pool-rail.css';

const TOOLS = [
  { name: 'notifications', Icon: Bell },
  { name: 'storage', Icon: HardDrive },
  { name: 'connection', Icon: Wifi },
  { name: 'admin', Icon: Server },
  { name: 'install', Icon: MonitorDown },
  { name: 'help', Icon: CircleHelp },
] as const;

/**
 * The list of pools, and the buttons and status that concern all of them. On a narrow screen, this pane is
 * the page's main content.
 */
export function PoolRail(props: {
  readonly pools: readonly PoolView[];
  readonly activeId: Id | undefined;
  /** The unsent text to show for a pool. */
  readonly draftOf: (poolId: Id) => string;
  readonly onOpen: (poolId: Id) => void;
}) {
  const view = useView();
  const isOnlyPane = useMediaQuery(ONE_PANE);
  const isOffered = {
    help: true,
    notifications: view.me?.temporaryUntilMs === undefined,
    storage: view.me !== undefined,
    connection: true,
    admin: view.server.isAdmin,
    install: !isInstalled() && !isAgentWindow && view.me?.temporaryUntilMs === undefined,
  };
  const Pane = isOnlyPane ? 'main' : 'nav';
  return (
    <Pane className="pool-rail" aria-label={t('pools')}>
      <header className="pool-rail-head">
        <img src="/icon.svg" alt="" width="28" height="28" />
        {isOnlyPane ? <h1>Rockpool</h1> : <strong>Rockpool</strong>}
        <IconButton
          label={searchTexts('inAll')}
          icon={<Search />}
          onClick={() => openDialog('search/all')}
        />
      </header>
      <ul className="pool-rail-list">
        {props.pools.map((pool) => (
          <li key={pool.id}>
            <PoolItem
              pool={pool}
              isOwn={pool.id === view.ownPool?.id}
              draft={props.draftOf(pool.id)}
              active={pool.id === props.activeId}
              onOpen={() => props.onOpen(pool.id)}
            />
          </li>
        ))}
        <RemovalNotes />
      </ul>
      {view.me?.temporaryUntilMs === undefined && (
        <button
          type="button"
          className="pool-rail-item pool-rail-new"
          onClick={() => openDialog('new-pool')}
        >
          <Plus aria-hidden="true" />
          {t('newPool')}
        </button>
      )}
      {view.pools.length > 0 && view.me?.temporaryUntilMs === undefined && <IntroductionOffer />}
      <NotificationsOffer />
      <Transfers pools={props.pools} />
      <footer className="pool-rail-foot">
        {isAgentWindow && <WindowNote />}
        <div className="pool-rail-me">
          {view.me !== undefined && (
            <button
              type="button"
              className="pool-rail-item"
              title={t('changeProfile')}
              onClick={() => openDialog('profile')}
            >
              <Avatar name={view.me.name} hue={view.me.hue} picture={view.me.picture} />
              <span className="pool-rail-name">{view.me.name}</span>
              <Pencil aria-hidden="true" />
              <span className="visually-hidden">{t('changeProfile')}</span>
            </button>
          )}
          <ServerStatus server={view.server} />
        </div>
        {view.me !== undefined && (
          <div>
            <button
              type="button"
              className="pool-rail-item pool-rail-devices"
              onClick={() => openDialog('devices')}
            >
              <Settings aria-hidden="true" />
              {t('tool.devices')}
            </button>
            <div className="pool-rail-tools">
              {TOOLS.filter(({ name }) => isOffered[name]).map(({ name, Icon }) => (
                <IconButton
                  key={name}
                  label={t(`tool.${name}`)}
                  icon={<Icon />}
                  onClick={() => openDialog(name)}
                />
              ))}
            </div>
          </div>
        )}
      </footer>
    </Pane>
  );
}
