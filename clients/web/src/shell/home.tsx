// The page after sign-in: three panes on a wide screen; on a narrow one, either pools, conversation or
// details.

import type { Id } from '@rockpool/client-core';
import { useEffect, useMemo, useState } from 'react';
import { DevicesFromLink } from '../features/account/devices-from-link.tsx';
import { BroadcastPanels } from '../features/broadcasts/broadcast-panels.tsx';
import { CallPanel } from '../features/calls/call-panel.tsx';
import { PlayingPanel } from '../features/files/voice/playing-panel.tsx';
import { JoinInvitedPool } from '../features/pools/join-invited-pool.tsx';
import { NoPools } from '../features/pools/no-pools.tsx';
import { goTo, openPool, places, usePlace } from '../platform/place/use-place.ts';
import { useServices, useView } from '../platform/services.ts';
import { ONE_PANE, useMediaQuery, usePageInUse } from '../ui/use-screen.ts';
import { useKeepUnsent } from './composer/keep-unsent.ts';
import { useOutbox } from './composer/outbox.ts';
import { useDrafts } from './composer/use-drafts.ts';
import { Conversation } from './conversation/conversation.tsx';
import { Details } from './details.tsx';
import { Dialogs } from './dialogs.tsx';
import { LiveBriefs, LivePanels } from './live/live-frames.tsx';
import { LocationQuestion } from './location/location-question.tsx';
import { MissingPool } from './missing-pool.tsx';
import { useOpenPool } from './open-pool.ts';
import { PoolRail } from './rail/pool-rail.tsx';
import { recentFirst } from './rail/recent-first.ts';
import { useKeyboard } from './use-keyboard.ts';
import './home.css';

/** Screens on which the details fit beside the conversation instead of covering it. */
const WIDE_SCREEN = '(min-width: 1024px)';

export function Home() {
  const view = useView();
  const { rockpool } = useServices();
  const place = usePlace();
  const { ownPool } = view;
  const pools = useMemo(() => recentFirst(view.pools), [view.pools]);
  const listed = useMemo(() => (ownPool ? [ownPool, ...pools] : pools), [ownPool, pools]);
  const open = useOpenPool(pools);
  const active = open === 'missing' ? undefined : open;
  const details = useDetails(active?.id);
  const isOnePane = useMediaQuery(ONE_PANE);
  const shown = place.pane === 'pools' ? 'pools' : details.isOpen ? 'details' : 'conversation';
  const isConversationShown = shown === 'conversation' || !isOnePane;
  const isRead = usePageInUse() && isConversationShown;
  const seenId = isRead ? active?.id : undefined;
  const draftOf = useDrafts(listed, seenId);
  const outbox = useOutbox();
  useKeepUnsent(outbox.items, draftOf);
  useKeyboard({ pools: listed, active, shown, toggleDetails: details.toggle });

  useEffect(() => {
    rockpool.setActivePool(seenId, [], seenId === undefined ? [] : [seenId]);
  }, [rockpool, seenId]);

  return (
    <div className="home" data-pane={shown}>
      <PoolRail
        pools={listed}
        activeId={active?.id}
        draftOf={(id) => (id === active?.id && !isOnePane ? '' : draftOf(id).text)}
        onOpen={openPool}
      />
      <main className="home-main">
        <LivePanels>
          <CallPanel />
          <BroadcastPanels />
          <PlayingPanel pools={listed} shownId={isConversationShown ? active?.id : undefined} />
        </LivePanels>
        {open === 'missing' && <MissingPool />}
        {open === undefined && <NoPools onOpen={openPool} />}
        {active !== undefined && (
          <Conversation
            key={active.id}
            pool={active}
            draft={draftOf(active.id)}
            outbox={outbox}
            isSeen={isRead}
            detailsOpen={details.isOpen}
            onBack={() => places.returnTo({ pane: 'pools' })}
            onDetails={details.toggle}
          />
        )}
      </main>
      {active !== undefined && details.isOpen && (
        <Details
          pool={active}
          onShow={(entryId) => goTo({ poolId: active.id, entryId })}
          onClose={details.toggle}
        />
      )}
      {!isConversationShown && <LiveBriefs />}
      <Dialogs pool={active} pools={listed} draftOf={draftOf} outbox={outbox} />
      <JoinInvitedPool arrival={view.arrival} onOpen={openPool} />
      <DevicesFromLink />
      <LocationQuestion />
    </div>
  );
}

/** Details that cover the conversation are a place, which Back leaves. Beside it, they are not. */
function useDetails(poolId: Id | undefined) {
  const place = usePlace();
  const isWide = useMediaQuery(WIDE_SCREEN);
  const [isBeside, setIsBeside] = useState(true);
  const isOpen = poolId !== undefined && (isWide ? isBeside : place.pane === 'details');
  const toggle = () => {
    if (isWide) setIsBeside(!isOpen);
    else if (isOpen) places.returnTo({ poolId, entryId: place.entryId });
    else goTo({ poolId, entryId: place.entryId, pane: 'details' });
  };
  return { isOpen, toggle };
}
