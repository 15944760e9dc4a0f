// Types for the page's storage in a browser, with or without the lock, which encrypts all stored data with a passkey.

import type { StorePort } from '@rockpool/client-core';
import type { BrowserBlobs } from './blobs.ts';
import type { Database } from './database.ts';
import type { Lock } from './lock/convert.ts';

/** The page's underlying storage, which does no encryption itself. */
export interface BrowserStorage {
  readonly database: Database;
  readonly store: StorePort;
  readonly blobs: BrowserBlobs;
}

export interface OpenedLock extends Lock {
  /** Number of files that are not encrypted, because the disk is full. */
  readonly openFiles: number;
  /**
   * Resolves to true while the device still has the keys from before the lock was turned on. They cannot be encrypted,
   * so they stay exposed until a server has accepted new ones.
   */
  hasExposedKeys(): Promise<boolean>;
}
