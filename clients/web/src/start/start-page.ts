// Starts the page with its own engine, with another tab's engine, or with the agent's engine.

import english from '../../messages/en/page.json' with { type: 'json' };
import { isAgentWindow } from '../platform/adapters/agent-window.ts';
import { isBorrowedComputer, setPageStorage } from '../platform/adapters/borrowed-computer.ts';
import { findMissingFeature } from '../platform/adapters/browser-support.ts';
import { leaveClearedPage } from '../platform/adapters/delete-site-data.ts';
import { erasableStorage, loadDraftKey } from '../platform/adapters/erasable-storage.ts';
import { keepInstallOffer } from '../platform/adapters/install-offer.ts';
import { holdPageBuild, pageBuild } from '../platform/adapters/page-build.ts';
import { StorageWarnings } from '../platform/adapters/storage-warnings.ts';
import { texts } from '../platform/language/texts.ts';
import { logged } from '../platform/log.ts';
import { isAppRequest, isSecretLink, NEARBY_PAGE } from '../platform/place/place.ts';
import type { OpenPlace } from '../platform/service-worker/build.ts';
import type { AppServices } from '../platform/services.ts';
import { Tab } from '../platform/tabs/tab.ts';
import { storeEarlyTexts } from '../shell/composer/early-texts.ts';
import { pageError } from '../ui/own-error.ts';
import { loadPanesEarly, type PageState } from './page.tsx';
import { showStoredScreen } from './show-stored-screen.tsx';
import { pagePlatform, type StoredEngine, startStored } from './start-app.ts';

const t = texts('page', english);

const FILE_LINK = '#file=';

export async function startPage(show: (state: PageState) => void): Promise<void> {
  if (isAgentWindow) return (await import('./start-window.tsx')).startWindow(show);
  followLinks();
  if ([FILE_LINK, NEARBY_PAGE].some((start) => location.hash.startsWith(start))) {
    // A visitor needs neither passkeys nor storage.
    const { visitorPage } = await import('./visitor.tsx');
    return show({ kind: 'opening', screen: visitorPage(pagePlatform(), location.hash.slice(1)) });
  }
  keepInstallOffer();
  const showsPanes = !isAppRequest(location.hash);
  if (!isBorrowedComputer && showsPanes) await showStoredScreen();
  const by = await findMissingFeature();
  if (by !== undefined) return show({ kind: 'blocked', by });
  holdPageBuild();
  if (showsPanes) loadPanesEarly();
  if (!isBorrowedComputer) return startTab(show);
  // A page on a borrowed computer shares nothing with other tabs.
  const { startBorrowed } = await import('./start-borrowed.ts');
  show({ kind: 'ready', services: await startBorrowed(pagePlatform()) });
}

async function startTab(show: (state: PageState) => void): Promise<void> {
  const loadKey = () => loadDraftKey().catch(logged('Drafts cannot be stored.'));
  setPageStorage(erasableStorage);
  await loadKey();
  storeEarlyTexts();
  const page = { ...leaveClearedPage(), storageWarnings: new StorageWarnings(localStorage) };
  const takeOver = () =>
    void tab.takeOver().catch(logged('This tab did not take the engine over.'));
  const tab: Tab<StoredEngine> = new Tab({
    locks: navigator.locks,
    build: pageBuild(),
    loadedMs: performance.timeOrigin,
    // The engine reads a secret link, such as an invite, only at its start. So a tab with one restarts the engine here.
    takesOver: isSecretLink(location.hash),
    isVisible: () => document.visibilityState === 'visible',
    failure: () => ({ ok: false, error: pageError(t, 'interrupted') }),
    start: (stayAlone) =>
      startStored(page.storageWarnings, (screen) => {
        // This callback runs if the passkey lock is on. Only the tab that the person unlocks may show the data, so it
        // does not share its engine.
        stayAlone();
        show({ kind: 'opening', screen });
      }),
    onState(state) {
      // The draft key is loaded again, because another tab may have signed out in the meantime, which deletes the key.
      if (state.kind === 'ready') void loadKey();
      if (state.kind === 'elsewhere') show({ ...state, takeOver });
      else if (state.kind !== 'ready') show(state);
      else show({ kind: 'ready', services: { ...page, ...servicesOf(tab, state.engine) } });
    },
  });
}

function servicesOf(tab: Tab<StoredEngine>, engine: StoredEngine | undefined) {
  return {
    rockpool: tab.rockpool,
    blobs: {
      asFile: (name) => tab.asFile(name),
      write: async (...piece) => (await tab.takeOver()).blobs.write(...piece),
    },
    lock: engine?.lock,
    isBorrowed: false,
    runsEngine: engine !== undefined,
    seenPools: () => tab.seenPools(),
    async takeStorage() {
      const { rockpool, storage } = await tab.takeAlone();
      await rockpool.stop();
      return storage;
    },
    async startAnew(isAccountClosed) {
      const own = await tab.takeAlone();
      await own.stop();
      return own.deleteAll(isAccountClosed);
    },
  } satisfies Partial<AppServices>;
}

function followLinks(): void {
  // Pasting a link into this tab only changes the fragment, so the page must reload itself to act on the link.
  addEventListener('hashchange', ({ oldURL }) => {
    const isOtherPage = [new URL(oldURL).hash, location.hash].some(isAppRequest);
    if (isOtherPage || isSecretLink(location.hash)) location.reload();
  });
  navigator.serviceWorker?.addEventListener('message', ({ data }: MessageEvent<OpenPlace>) => {
    if (data.type === 'open') location.hash = new URL(data.path, location.href).hash;
  });
}
