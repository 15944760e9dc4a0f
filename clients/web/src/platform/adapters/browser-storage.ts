import type { StorePort } from '@rockpool/client-core';
import type { BrowserBlobs } from './blobs.ts';
import type { Database } from './database.ts';
import type { Lock } from './lock/convert.ts';

/** Where this page stores data, without encryption. */
export interface BrowserStorage {
  readonly database: Database;
  readonly store: StorePort;
  readonly blobs: BrowserBlobs;
}

export interface OpenedLock extends Lock {
  /** Number of files that are not encrypted, because the disk is full. */
  readonly openFiles: number;
  /** The keys from before the lock can be read until a server has accepted new ones. */
  hasExposedKeys(): Promise<boolean>;
}
