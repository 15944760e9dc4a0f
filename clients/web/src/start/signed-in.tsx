import { useEffect } from 'react';
import { BorrowedBar } from '../features/account/borrowed-bar.tsx';
import { LeftOpenBar } from '../features/account/left-open-bar.tsx';
import { MovedBar } from '../features/account/moved-bar.tsx';
import { PaperKeyUsedBar } from '../features/account/paper-key-used.tsx';
import { StartAnewBar } from '../features/account/start-anew.tsx';
import { SuspendedBar } from '../features/account/suspended-bar.tsx';
import { UpdateBar } from '../features/install/update-bar.tsx';
import { Notifier } from '../features/notifications/notifier.tsx';
import { FirstSyncNote } from '../features/own-devices/first-sync-note.tsx';
import { isAgentWindow } from '../platform/adapters/agent-window.ts';
import { fromEngine } from '../platform/language/language.ts';
import { useServices, useView } from '../platform/services.ts';
import { Home } from '../shell/home.tsx';
import { StorageWarningBar } from '../shell/storage-warning.tsx';
import { useVisibleArea } from '../ui/use-visible-area.ts';
import '../ui/font.css';

/** The engine loads its own later parts after the same time. */
const LATER_PARTS_DELAY_MS = 10_000;

/** Everything that the first page does not need. */
export function SignedIn() {
  const { storageWarnings, isBorrowed } = useServices();
  const { me, server } = useView();
  // For an export without servers in a browser that has no service worker.
  useEffect(() => {
    const load = () => void import('../features/files/zip-file.ts').catch(() => {});
    const timer = setTimeout(load, LATER_PARTS_DELAY_MS);
    return () => clearTimeout(timer);
  }, []);
  useVisibleArea();
  return (
    <div className="signed-in">
      {storageWarnings && <StorageWarningBar notes={storageWarnings} />}
      {me?.temporaryUntilMs !== undefined && <BorrowedBar untilMs={me.temporaryUntilMs} />}
      {me?.paperKeyUsedMs !== undefined && me.temporaryUntilMs === undefined && (
        <PaperKeyUsedBar usedMs={me.paperKeyUsedMs} />
      )}
      {me?.leftOpen && !isBorrowed && !isAgentWindow && <LeftOpenBar me={me} />}
      {server.movedTo !== undefined && <MovedBar origin={server.movedTo} />}
      {server.isOtherCluster && <StartAnewBar reason="otherCluster" />}
      {server.isSuspended && me !== undefined && <SuspendedBar accountId={me.accountId} />}
      {me?.copyWarning !== undefined && (
        <div className="device-note" role="status">
          <p>{fromEngine(me.copyWarning)}</p>
        </div>
      )}
      {(server.isDeviceUnknown || me?.isRemoved) && <StartAnewBar reason="unknownDevice" />}
      {!isBorrowed && !isAgentWindow && <UpdateBar />}
      <FirstSyncNote />
      <Home />
      <Notifier />
    </div>
  );
}
