import type { Id, PoolView } from '@rockpool/client-core';
import { Activity, Plus, Server, Settings } from 'lucide-react';
import { useState, useSyncExternalStore } from 'react';
import { useView } from '../../services.ts';
import { Avatar } from '../../ui/avatar.tsx';
import { AdminDialog } from '../admin/admin-dialog.tsx';
import { ConnectionDialog } from '../connection/connection-dialog.tsx';
import { DevicesDialog } from '../devices/devices-dialog.tsx';
import { Transfers } from '../files/transfers.tsx';
import { ProfileDialog } from '../profile/profile-dialog.tsx';
import { ServerStatus } from '../status/server-status.tsx';
import { CreatePoolDialog } from './create-pool-dialog.tsx';
import { PoolItem } from './pool-item.tsx';
import { t } from './texts.ts';
import './pool-rail.css';

/** Screens that show one pane at a time, as in home.css. */
const ONE_PANE = '(max-width: 767px)';

const TOOLS = [
  { name: 'devices', Icon: Settings },
  { name: 'connection', Icon: Activity },
  { name: 'admin', Icon: Server },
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
  const [dialog, setDialog] = useState<'create' | 'profile' | (typeof TOOLS)[number]['name']>();
  const isOnlyPane = useSyncExternalStore(subscribeToOnePane, isOnePane);
  const Pane = isOnlyPane ? 'main' : 'nav';
  return (
    <>
      <Pane className="pool-rail" aria-label={t('pools')}>
        <header className="pool-rail-head">
          <img src="/icon.svg" alt="" width="28" height="28" />
          {isOnlyPane ? <h1>Rockpool</h1> : <strong>Rockpool</strong>}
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
        </ul>
        {view.me?.temporaryUntilMs === undefined && (
          <button
            type="button"
            className="pool-rail-item pool-rail-new"
            onClick={() => setDialog('create')}
          >
            <Plus aria-hidden="true" />
            {t('newPool')}
          </button>
        )}
        <Transfers pools={props.pools} />
        <footer className="pool-rail-foot">
          {view.me !== undefined && (
            <div>
              <button type="button" className="pool-rail-item" onClick={() => setDialog('profile')}>
                <Avatar name={view.me.name} hue={view.me.hue} picture={view.me.picture} />
                <span className="pool-rail-words">
                  <span className="pool-rail-name">{view.me.name}</span>
                  <span className="soft small">{t('changeProfile')}</span>
                </span>
              </button>
              {TOOLS.filter(({ name }) => name !== 'admin' || view.server.isAdmin).map(
                ({ name, Icon }) => (
                  <button
                    key={name}
                    type="button"
                    className="pool-rail-item pool-rail-devices"
                    onClick={() => setDialog(name)}
                  >
                    <Icon aria-hidden="true" />
                    {t(`tool.${name}`)}
                  </button>
                ),
              )}
            </div>
          )}
          <ServerStatus server={view.server} />
        </footer>
      </Pane>
      {/* Outside the pane, because a dialog stays open when the screen is rotated and shows another number of panes. */}
      {dialog === 'create' && (
        <CreatePoolDialog onClose={() => setDialog(undefined)} onOpen={props.onOpen} />
      )}
      {dialog === 'profile' && <ProfileDialog onClose={() => setDialog(undefined)} />}
      {dialog === 'devices' && <DevicesDialog onClose={() => setDialog(undefined)} />}
      {dialog === 'connection' && <ConnectionDialog onClose={() => setDialog(undefined)} />}
      {dialog === 'admin' && <AdminDialog onClose={() => setDialog(undefined)} />}
    </>
  );
}

function isOnePane(): boolean {
  return matchMedia(ONE_PANE).matches;
}

function subscribeToOnePane(onChange: () => void): () => void {
  const query = matchMedia(ONE_PANE);
  query.addEventListener('change', onChange);
  return () => query.removeEventListener('change', onChange);
}
