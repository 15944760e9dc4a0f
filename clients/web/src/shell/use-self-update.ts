import { useEffect, useState } from 'react';
import { isOtherBuildServed } from '../platform/adapters/page-build.ts';
import { installWorker, isCachedPage, watchBuild } from '../platform/adapters/service-worker.ts';
import { logged } from '../platform/log.ts';
import { useServices, useView } from '../platform/services.ts';
import { isLeaveGuarded, releaseLeaveGuards } from '../ui/use-leave-guard.ts';

/** The proxy may ask a node that has not been upgraded yet, so one try is not enough. */
const UPDATE_RETRY_MS = 15_000;
const RELOAD_RETRY_MS = 1_000;

/**
 * While the servers speak another version, fetches their build of the page, and reloads as soon as that loses nothing. A locked
 * browser is not reloaded, because it would ask for the passkey. Returns whether a reload shows the servers' build.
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
      // Calls, recordings and attached files have a guard. A dialog may hold a form.
      if (isLeaveGuarded() || document.querySelector('dialog[open]') !== null) return;
      clearInterval(timer);
      releaseLeaveGuards();
      location.reload();
    }, RELOAD_RETRY_MS);
    return () => clearInterval(timer);
  }, [isRefused, hasOtherBuild, lock]);
  return hasOtherBuild || isBorrowed;
}
