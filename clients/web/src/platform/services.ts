// Provides the engine and the page's other services to all components through a React context.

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
  /** Sends a request to the agent. The field is set only in an agent's window. */
  readonly askAgent?: AskAgent;
  readonly storageWarnings?: StorageWarnings;
  /**
   * Stops the engine permanently and returns its storage, so that the storage can be changed. The field is absent on a
   * borrowed computer, which stores nothing.
   */
  readonly takeStorage?: () => Promise<BrowserStorage>;
  /** True in the one tab that runs the engine. The other tabs are clients of that engine. */
  readonly runsEngine: boolean;
  /** Returns the pools that the person is looking at in any tab. The pools are known only where `runsEngine` is true. */
  seenPools(): readonly Id[];
  /** The passkey lock, which encrypts the stored data. This field is undefined if the person has not turned it on. */
  readonly lock?: OpenedLock | undefined;
  /**
   * Deletes everything that this page stores in the browser, and opens a page that is served with `Clear-Site-Data`.
   * Resolves to 'offline' if no server delivers that page.
   */
  startAnew(isAccountClosed?: boolean): Promise<'reloading' | 'offline'>;
  /** True on the page for borrowed computers, which stores nothing. */
  readonly isBorrowed: boolean;
  /** True if this page was opened by `startAnew`. */
  readonly isStartedAnew: boolean;
  /** True if this page was opened because the person has closed their account. */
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
