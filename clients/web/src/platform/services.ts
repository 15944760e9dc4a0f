import type { ClientView, Id, Rockpool } from '@rockpool/client-core';
import type { AskAgent } from '@rockpool/client-core/window';
import { createContext, useContext, useSyncExternalStore } from 'react';
import type { BrowserBlobs } from './adapters/blobs.ts';
import type { BrowserStorage, OpenedLock } from './adapters/browser-storage.ts';
import type { StorageWarnings } from './adapters/storage-warnings.ts';

/** Services for all components: the engine's actions, and files as the browser reads them. */
export interface AppServices {
  readonly rockpool: Rockpool;
  readonly blobs: Pick<BrowserBlobs, 'asFile' | 'write'>;
  /** Set in the agent's window. */
  readonly askAgent?: AskAgent;
  readonly storageWarnings?: StorageWarnings;
  /** Stops the engine for good, so that its storage can be changed. Not on a borrowed computer, which stores nothing. */
  readonly takeStorage?: () => Promise<BrowserStorage>;
  /** True in one of the open tabs. The others use its engine. */
  readonly runsEngine: boolean;
  /** The pools that the person is looking at in any tab. Known only where `runsEngine` is true. */
  seenPools(): readonly Id[];
  /** Set if stored data is encrypted while the page is closed. */
  readonly lock?: OpenedLock | undefined;
  /**
   * Deletes everything that this page keeps in the browser, and opens a page that clears the browser's own copies. That
   * needs a server: 'offline' if none answers.
   */
  startAnew(isAccountClosed?: boolean): Promise<'reloading' | 'offline'>;
  /** The page for borrowed computers, which stores nothing. */
  readonly isBorrowed: boolean;
  /** This page was opened by `startAnew`. */
  readonly isStartedAnew: boolean;
  /** This page was opened because the person has closed their account. */
  readonly isAccountClosed?: boolean;
}

export const ServicesContext = createContext<AppServices | undefined>(undefined);

export function useServices(): AppServices {
  const services = useContext(ServicesContext);
  if (services === undefined)
    throw new Error('a component was rendered outside of ServicesContext');
  return services;
}

export function useView(): ClientView {
  const { rockpool } = useServices();
  return useSyncExternalStore(rockpool.subscribe, rockpool.view);
}
