// The page after sign-in: three panes on a wide screen; on a narrow one, either pools, conversation or
// details.

import type { Id, PoolView } from '@rockpool/client-core';
import { X } from 'lucide-react';
import { useEffect, useMemo, useState } from 'react';
import english from '../../messages/en/shell.json' with { type: 'json' };
import { texts } from '../platform/language/texts.ts';
import { loadInBackground } from '../platform/loaded-on-use.ts';
import { goTo, openDialog, openPool, places, usePlace } from '../platform/place/use-place.ts';
import { useServices, useView } from '../platform/services.ts';
import { useAwake } from '../platform/use-awake.ts';
import { Button, IconButton } from '../ui/button.tsx';
import { useObservable } from '../ui/observable.ts';
import { poolName } from '../ui/pool-name.ts';
import { ONE_PANE, useMediaQuery, usePageInUse, WIDE_SCREEN } from '../ui/use-screen.ts';
import { useVisibleArea } from '../ui/use-visible-area.ts';
import { DeviceBanners } from './banners/device-banners.tsx';
import { useDrafts } from './composer/use-drafts.ts';
import { useEarlyTexts } from './composer/use-early-texts.ts';
import { SenderContext, useOutbox } from './composer/use-outbox.ts';
import { AudienceDialog } from './composer/whisper-guard.tsx';
import { Conversation } from './conversation/conversation.tsx';
import { Dialogs } from './dialogs.tsx';
import { isConversationCovered, MiniPanels } from './live/live-frames.tsx';
import { LocationQuestion } from './location/location-notices.tsx';
import { hasHadPool, useOpenPool } from './open-pool.ts';
import { PageBars, PageBarsSlot } from './page-bars.tsx';
import { inListOrder } from './rail/list-order.ts';
import { PoolRail } from './rail/pool-rail.tsx';
import { renderSlot, useSlots } from './slots.ts';
import { poolTraits } from './traits.ts';
import { useKeyboard } from './use-keyboard.ts';
import './home.css';
import './no-pools.css';
import './page-bars.css';
import '../ui/font.css';
import './details.css';

const t = texts('shell', english);

/** Lazy-loaded code is prefetched after this delay, by which time the first screen has loaded what it needs. */
const BACKGROUND_DELAY_MS = 2_000;
/**
 * An unknown pool is reported as missing only after this delay, because a notification may name a pool that this device
 * is about to join.
 */
const POOL_AWAITED_MS = 4_000;

export function Home() {
  const { pageBars } = useSlots();
  useEffect(() => {
    const timer = setTimeout(loadInBackground, BACKGROUND_DELAY_MS);
    return () => clearTimeout(timer);
  }, []);
  useVisibleArea();
  const bars = (
    <>
      <DeviceBanners />
      {renderSlot(pageBars, {})}
    </>
  );
  return (
    <div className="signed-in">
      <PageBars bars={bars}>
        <Panes />
      </PageBars>
    </div>
  );
}

function Panes() {
  const slots = useSlots();
  const view = useView();
  const { rockpool } = useServices();
  const place = usePlace();
  const { ownPool } = view;
  const pools = useMemo(() => inListOrder(view.pools), [view.pools]);
  const listed = useMemo(() => (ownPool ? [ownPool, ...pools] : pools), [ownPool, pools]);
  const open = useOpenPool(pools);
  const active = open === 'missing' ? undefined : open;
  const details = useDetails(active?.id);
  const isOnePane = useMediaQuery(ONE_PANE);
  // If the person's last pool is gone, a narrow screen shows the list of pools, because only the list explains why.
  const isListShown = place.pane === 'pools' || (isOnePane && !open && hasHadPool(view.me));
  const shown = isListShown ? 'pools' : details.isOpen ? 'details' : 'conversation';
  const isConversationShown = shown === 'conversation' || !isOnePane;
  const isCovered = useObservable(isConversationCovered);
  const isRead = usePageInUse() && isConversationShown && !isCovered;
  const bars = isConversationShown && <PageBarsSlot />;
  const seenId = isRead ? active?.id : undefined;
  const draftOf = useDrafts(listed, seenId);
  const outbox = useOutbox();
  useAwake(isConversationShown || shown === 'details' ? active?.id : undefined);
  useEarlyTexts(listed, { outbox, draftOf });
  useKeyboard({ pools: listed, active, shown, toggleDetails: details.toggle });

  // The pool in the URL is reported as active even if this device lacks it, so that a new device fetches it first.
  const wantedId = open === 'missing' ? place.poolId : seenId;
  useEffect(() => {
    rockpool.setActivePool(wantedId, [], wantedId === undefined ? [] : [wantedId]);
  }, [rockpool, wantedId]);

  const panes = (
    <div className="home" data-pane={shown}>
      <PoolRail
        pools={listed}
        activeId={active?.id ?? wantedId}
        draftOf={(id) => (id === active?.id && !isOnePane ? '' : draftOf(id).text)}
        onOpen={openPool}
        bars={isOnePane && shown === 'pools' && <PageBarsSlot />}
      />
      <main className="home-main">
        {/* The panels share one limited height, so that space remains for the conversation. */}
        <div className="live-panels">
          {renderSlot(slots.panels, {
            pools: listed,
            shownId: isConversationShown ? active?.id : undefined,
          })}
        </div>
        {open === 'missing' && <MissingPool />}
        {open === undefined && (
          <section className="no-pools">{renderSlot(slots.withoutPools, {})}</section>
        )}
        {active === undefined && bars}
        {active !== undefined && (
          <Conversation
            key={active.id}
            pool={active}
            draft={draftOf(active.id)}
            outbox={outbox}
            isSeen={isRead}
            bars={bars}
            detailsOpen={details.isOpen}
            onBack={() => places.returnTo({ pane: 'pools' })}
            onDetails={details.toggle}
          />
        )}
      </main>
      {active !== undefined && details.isOpen && (
        <Details
          pool={active}
          isOnlyPane={isOnePane && shown === 'details'}
          onShow={(entryId) => goTo({ poolId: active.id, entryId })}
          onClose={details.toggle}
        />
      )}
      {!isConversationShown && <MiniPanels />}
      <Dialogs pool={active} pools={listed} draftOf={draftOf} outbox={outbox} />
      {renderSlot(slots.pageParts, { pool: active })}
      <LocationQuestion />
      <AudienceDialog />
    </div>
  );
  return <SenderContext value={{ outbox, draftOf }}>{panes}</SenderContext>;
}

/**
 * When the details pane covers the conversation, it is part of the URL, so Back closes it. On a wide screen it is
 * beside the conversation and not in the URL.
 */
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

function MissingPool() {
  const { poolId } = usePlace();
  const view = useView();
  const awaited = useSlots().awaitedRows.flatMap((rowsOf) => rowsOf(view));
  const removal = view.me?.removedFrom?.find((it) => it.poolId === poolId);
  const [isEarly, setEarly] = useState(true);
  const isAwaited = isEarly || awaited.some(({ id }) => id === poolId);
  useEffect(() => {
    const timer = setTimeout(setEarly, POOL_AWAITED_MS, false);
    return () => clearTimeout(timer);
  }, []);
  const title = t(isAwaited ? 'fetchingTitle' : 'missingTitle');
  return (
    <section className="no-pools">
      <h1>{removal ? t('removedTitle', { pool: removal.pool }) : title}</h1>
      <p className="soft">
        {removal ? t('removed', { name: removal.by }) : !isAwaited && t('missing')}
      </p>
      <Button variant="primary" onClick={() => places.replace({ pane: 'pools' })}>
        {t('toYourPools')}
      </Button>
    </section>
  );
}

function Details(props: {
  readonly pool: PoolView;
  /**
   * True on a narrow screen, where this pane is the main content and holds the page's banners. It is a prop, because a
   * media query here could update one render before the parent's, and the banners would be unmounted with this pane.
   */
  readonly isOnlyPane: boolean;
  /** Scrolls to an entry in the conversation. */
  readonly onShow: (entryId: Id) => void;
  readonly onClose: () => void;
}) {
  const { pool, isOnlyPane } = props;
  const isOwn = pool.id === useView().ownPool?.id;
  const { detailSections, detailButtons, detailControls, ownDetailSections } = useSlots();
  const Pane = isOnlyPane ? 'main' : 'aside';
  return (
    <Pane className="details" aria-label={t('details')}>
      <header className="details-head">
        {isOnlyPane && <h1 className="visually-hidden">{t('details')}</h1>}
        <h2 dir="auto">{poolName(pool)}</h2>
        <IconButton label={t('closeDetails')} icon={<X />} onClick={props.onClose} />
      </header>
      {!isOwn && (
        <>
          {renderSlot(detailControls, { pool })}
          <div className="details-actions">
            <Button variant="quiet" onClick={() => openDialog('settings')}>
              {t(poolTraits(pool).pair ? 'settings.chat' : 'settings')}
            </Button>
            {renderSlot(detailButtons, { pool })}
          </div>
        </>
      )}
      {renderSlot(isOwn ? ownDetailSections : detailSections, { pool, onShow: props.onShow })}
      {isOnlyPane && <PageBarsSlot />}
    </Pane>
  );
}
