// Shows only the highest-ranking of the banners that components render.

import {
  type ReactNode,
  useEffect,
  useEffectEvent,
  useLayoutEffect,
  useMemo,
  useSyncExternalStore,
} from 'react';
import { usePlace } from '../../platform/place/use-place.ts';
import { Observable } from '../../ui/observable.ts';
import { ONE_PANE, useMediaQuery } from '../../ui/use-screen.ts';
import { BANNER_PANES, type BannerTopic, firstBanner } from './ranked-banners.ts';

/** The mounted banners whose pane is on the screen. */
const due = new Observable<readonly { readonly topic: BannerTopic }[]>([]);

/**
 * Shows its children while no other banner ranks higher. Render a banner's dialog outside the banner, because the
 * dialog would otherwise close when the banner is hidden.
 */
export function Banner(props: {
  readonly topic: BannerTopic;
  readonly onShown?: () => void;
  readonly children: ReactNode;
}) {
  const { topic } = props;
  const banner = useMemo(() => ({ topic }), [topic]);
  const isDue = useIsOnScreen(BANNER_PANES[topic]);
  useLayoutEffect(() => {
    if (!isDue) return;
    due.set([...due.get(), banner]);
    return () => due.set(due.get().filter((it) => it !== banner));
  }, [banner, isDue]);
  const isShown = useSyncExternalStore(due.subscribe, () => firstBanner(due.get()) === banner);
  const onShown = useEffectEvent(() => props.onShown?.());
  useEffect(() => {
    if (isShown) onShown();
  }, [isShown]);
  return isShown && <div data-note={topic}>{props.children}</div>;
}

function useIsOnScreen(pane: (typeof BANNER_PANES)[BannerTopic]): boolean {
  const isOnePane = useMediaQuery(ONE_PANE);
  const shown = usePlace().pane;
  if (pane === 'page') return true;
  // In the two-pane layout, the details pane replaces the list of pools.
  if (pane === 'list') return isOnePane ? shown === 'pools' : shown !== 'details';
  return !isOnePane || (shown !== 'pools' && shown !== 'details');
}
