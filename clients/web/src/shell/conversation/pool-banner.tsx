// Shows at most one banner for a conversation. The banner is below the header, where it can appear and disappear
// without moving the messages.

import type { PoolView } from '@rockpool/client-core';
import { useView } from '../../platform/services.ts';
import { isTouchScreen } from '../../ui/touch.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { Banner } from '../banners/banner.tsx';
import { firstBanner, type PoolBanner } from '../banners/ranked-banners.ts';
import { isMoving, KeepOpenNotice } from '../composer/keep-open-notice.tsx';
import { isBeingPrepared, type Outbox } from '../composer/outbox.ts';
import type { Slots } from '../feature.ts';
import { useSlots } from '../slots.ts';
import { poolTraits } from '../traits.ts';
import { historyInWords } from './empty-conversation.tsx';
import { usesMailbox } from './only-here.ts';
import { t } from './texts.ts';
import { useOfflineDevicesBanner } from './unheard-banner.tsx';
import { useOnlyHere } from './use-only-here.ts';

export function BannerOfPool(props: {
  readonly pool: PoolView;
  readonly outbox: Outbox;
  readonly awaitsHistory: boolean;
  /** Without messages, no history banner is needed, because `EmptyConversation` explains the wait. */
  readonly hasMessages: boolean;
}) {
  const { pool, awaitsHistory } = props;
  const unheard = useOfflineDevicesBanner(pool);
  const banners = [
    useKeepOpenBanner(pool, props.outbox),
    useHistoryBanner(pool, awaitsHistory && props.hasMessages),
    awaitsHistory || usesMailbox(pool) ? undefined : unheard,
  ];
  return (
    <div className="pool-note" role="status">
      <FirstBanner pool={pool} banners={banners} hooks={useSlots().poolBanners} />
    </div>
  );
}

const useNoBanner: Slots['poolBanners'][number] = () => undefined;

/**
 * Shows the highest-ranking banner among `banners` and those that the features' `hooks` return. The component recurses
 * once per hook, because React hooks may not run in a loop.
 */
function FirstBanner(props: {
  readonly pool: PoolView;
  readonly banners: readonly (PoolBanner | undefined)[];
  readonly hooks: Slots['poolBanners'];
}) {
  const [useBanner = useNoBanner, ...hooks] = props.hooks;
  const banners = [...props.banners, useBanner(props.pool)];
  if (hooks.length > 0) return <FirstBanner pool={props.pool} banners={banners} hooks={hooks} />;
  const banner = firstBanner(banners);
  return banner && <Banner topic={banner.topic}>{banner.content}</Banner>;
}

function useKeepOpenBanner(pool: PoolView, outbox: Outbox): PoolBanner | undefined {
  const { isLasting } = useOnlyHere([pool]);
  if (!isTouchScreen()) return undefined;
  const isPrepared = outbox.items.some(isBeingPrepared);
  if (isPrepared || pool.files.some(isMoving)) {
    return {
      topic: 'filesMove',
      content: <KeepOpenNotice reason={isPrepared ? 'prepared' : 'moving'} />,
    };
  }
  return isLasting
    ? { topic: 'onlyHere', content: <KeepOpenNotice reason="onlyHere" /> }
    : undefined;
}

function useHistoryBanner(pool: PoolView, lacksAll: boolean): PoolBanner | undefined {
  const { missing } = pool;
  // A new device needs no history banner, because a bar above all panes explains the wait.
  const isNewDevice = useView().me?.firstSync !== undefined;
  const takesLong = useSettled(missing !== undefined, false);
  if (lacksAll && !isNewDevice && !poolTraits(pool).awaits) {
    return {
      topic: 'historyMissing',
      content: <p className="history-missing soft small">{historyInWords(pool)}</p>,
    };
  }
  if (!takesLong || missing === undefined) return undefined;
  // The count changes constantly, so screen readers do not announce it.
  const content = (
    <p className="history-missing soft small" aria-live="off">
      {t('entriesMissing', { count: missing })}
    </p>
  );
  return { topic: 'entriesMissing', content };
}
