// Updates the page when the servers use another protocol version.

import { useEffect, useState } from 'react';
import { isOtherBuildServed } from '../platform/adapters/page-build.ts';
import { installWorker, isCachedPage, watchBuild } from '../platform/adapters/service-worker.ts';
import { logged } from '../platform/log.ts';
import { useServices, useView } from '../platform/services.ts';
import { isLeaveGuarded, releaseLeaveGuards } from '../ui/use-leave-guard.ts';

/** The update is retried, because the reverse proxy may pick a node that has not been upgraded yet. */
const UPDATE_RETRY_MS = 15_000;
const RELOAD_RETRY_MS = 1_000;

/**
 * While the servers use another protocol version, fetches their build of the page, and reloads as soon as that would
 * lose nothing. With the passkey lock on, it does not reload, because the person would have to unlock the page again.
 * Returns true if a reload would show the servers' build.
 */
export function useSelfUpdate(): boolean {
  const { lock, isBorrowed, askAgent } = useServices();
  const isRefused = useView().server.versionError !== undefined;
  const isUpdating = isRefused && !isBorrowed && askAgent === undefined;
  const [hasOtherBuild, setHasOtherBuild] = useState(false);
  useEffect(() => {
    if (!isUpdating) return;
    const check = () =>
      isCachedPage()
        ? installWorker()
        : isOtherBuildServed().then(
            setHasOtherBuild,
            logged('The servers did not send their page.'),
          );
    void check();
    const timer = setInterval(check, UPDATE_RETRY_MS);
    const stopWatching = watchBuild(() => setHasOtherBuild(true));
    return () => {
      clearInterval(timer);
      stopWatching();
    };
  }, [isUpdating]);
  useEffect(() => {
    if (!isRefused || !hasOtherBuild || lock !== undefined) return;
    const timer = setInterval(() => {
      // The reload waits for calls, recordings and attached files, which set a leave guard, and for open dialogs, which
      // may contain a form.
      if (isLeaveGuarded() || document.querySelector('dialog[open]') !== null) return;
      clearInterval(timer);
      releaseLeaveGuards();
      location.reload();
    }, RELOAD_RETRY_MS);
    return () => clearInterval(timer);
  }, [isRefused, hasOtherBuild, lock]);
  return hasOtherBuild || isBorrowed;
}
