// The page after sign-in: three panes on a wide screen; on a narrow one, either pools, conversation or
// details.

import type { Id } from '@rockpool/client-core';
import { useCallback, useEffect, useMemo, useState } from 'react';
import { Conversation } from '../features/conversation/conversation.tsx';
import { useDrafts } from '../features/conversation/use-drafts.ts';
import { DevicesFromLink } from '../features/devices/devices-from-link.tsx';
import { Details } from '../features/members/details.tsx';
import { JoinInvitedPool } from '../features/pools/join-invited-pool.tsx';
import { NoPools } from '../features/pools/no-pools.tsx';
import { PoolRail } from '../features/pools/pool-rail.tsx';
import { recentFirst } from '../features/pools/recent-first.ts';
import { useKeepUnsent } from '../features/sending/keep-unsent.ts';
import { useOutbox } from '../features/sending/outbox.ts';
import { useServices, useView } from '../services.ts';
import { useOpenPool, usePageVisible } from './open-pool.ts';
import './home.css';

/** The pane of a narrow screen while the details are closed. */
type Pane = 'pools' | 'conversation';

/** Screens on which the details fit beside the conversation instead of covering it. */
const WIDE_SCREEN = '(min-width: 1024px)';
/** Screens that show one pane at a time, as in home.css. */
const ONE_PANE = '(max-width: 767px)';

export function Home() {
  const view = useView();
  const { rockpool } = useServices();
  const [pane, setPane] = useState<Pane>('conversation');
  const [detailsOpen, setDetailsOpen] = useState(() => matchMedia(WIDE_SCREEN).matches);
  // A new object for each request, so that a second one for the same entry scrolls to it again.
  const [target, setTarget] = useState<{ readonly entryId: Id }>();
  const { ownPool } = view;
  const pools = useMemo(() => recentFirst(view.pools), [view.pools]);
  const listed = useMemo(() => (ownPool ? [ownPool, ...pools] : pools), [ownPool, pools]);
  const [active, setActive] = useOpenPool(pools, ownPool);
  const shown = active === undefined ? 'conversation' : detailsOpen ? 'details' : pane;
  const isPageVisible = usePageVisible();
  const isRead = isPageVisible && (shown === 'conversation' || !matchMedia(ONE_PANE).matches);
  const seenId = isRead ? active?.id : undefined;
  const draftOf = useDrafts(listed, seenId);
  const outbox = useOutbox();
  useKeepUnsent(outbox.items, draftOf);

  // Messages in any other pool count as unread.
  useEffect(() => {
    rockpool.setActivePool(seenId);
  }, [rockpool, seenId]);

  useEffect(() => {
    const wide = matchMedia(WIDE_SCREEN);
    const close = () => {
      // A dialog that the details opened would close with them.
      const isDialogOpen = document.querySelector('dialog[open]') !== null;
      if (!wide.matches && !isDialogOpen) setDetailsOpen(false);
    };
    wide.addEventListener('change', close);
    return () => wide.removeEventListener('change', close);
  }, []);

  const show = useCallback((entryId: Id) => {
    setTarget({ entryId });
    setPane('conversation');
    if (!matchMedia(WIDE_SCREEN).matches) setDetailsOpen(false);
  }, []);
  const open = (poolId: Id) => {
    setActive(poolId);
    setTarget(undefined);
    setPane('conversation');
  };

  return (
    <div className="home" data-pane={shown}>
      <PoolRail
        pools={listed}
        activeId={active?.id}
        draftOf={(id) => (id === active?.id && shown !== 'pools' ? '' : draftOf(id).text)}
        onOpen={open}
      />
      <main className="home-main">
        {active === undefined ? (
          <NoPools onOpen={open} />
        ) : (
          <Conversation
            key={active.id}
            pool={active}
            draft={draftOf(active.id)}
            outbox={outbox}
            target={target}
            detailsOpen={detailsOpen}
            onBack={() => setPane('pools')}
            onDetails={() => setDetailsOpen(!detailsOpen)}
          />
        )}
      </main>
      {active !== undefined && detailsOpen && (
        <Details pool={active} onShow={show} onClose={() => setDetailsOpen(false)} />
      )}
      <JoinInvitedPool arrival={view.arrival} onOpen={open} />
      <DevicesFromLink />
    </div>
  );
}
