// Warns against closing the page while a message exists only on this device.

import { useEffect, useState } from 'react';
import { logged } from '../../platform/log.ts';
import { useServices } from '../../platform/services.ts';
import { ENGINE_LOCK } from '../../platform/tabs/messages.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import { KeepOpenNotice } from '../../shell/composer/keep-open-notice.tsx';
import { useOnlyHere } from '../../shell/conversation/use-only-here.ts';
import type { PoolsProps } from '../../shell/feature.ts';
import { isTouchScreen } from '../../ui/touch.ts';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';

/** The other tabs are polled, because no event reports that a tab has been opened or closed. */
const TABS_POLL_MS = 1_000;

/** A phone's browser never asks for confirmation before it closes a page, so phones get a banner instead. */
export function LeaveWarning({ pools }: PoolsProps) {
  const { runsEngine, isBorrowed } = useServices();
  const { isOnlyHere, isLasting } = useOnlyHere(pools);
  const hasOtherTab = useOtherTab(isOnlyHere && runsEngine && !isBorrowed);
  useLeaveGuard(isOnlyHere && runsEngine && !hasOtherTab, 'delays');
  const files = pools.flatMap(({ mailbox }) => Object.values(mailbox?.files ?? {}));
  useWakeLock(files.some(({ state }) => state === 'uploading'));
  return (
    isLasting &&
    isTouchScreen() && (
      <Banner topic="onlyHereInList">
        <KeepOpenNotice reason="onlyHere" />
      </Banner>
    )
  );
}

/** Returns whether another tab is waiting to take over the engine. */
function useOtherTab(isWanted: boolean): boolean {
  const [hasOther, setHasOther] = useState(false);
  useEffect(() => {
    if (!isWanted) return;
    const check = () =>
      navigator.locks
        .query()
        .then(({ pending = [] }) => setHasOther(pending.some(({ name }) => name === ENGINE_LOCK)))
        .catch(logged('The other tabs could not be counted.'));
    void check();
    const timer = setInterval(check, TABS_POLL_MS);
    return () => clearInterval(timer);
  }, [isWanted]);
  return isWanted && hasOther;
}
