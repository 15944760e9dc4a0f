// The requests about files that commands send to the agent, and their results.

import type { FileLinkView, StorageUse, Transfer } from '@rockpool/client-core';

/** Smaller files and folders are always copied: the copy costs little, and stays when the original changes. */
export const IN_PLACE_BYTES_MIN = 4 * 1024 * 1024;

/** How long a link works, unless a time is given. */
export const LINK_LIFE_MS = 24 * 3_600_000;

interface Named {
  readonly id: string;
  readonly name: string;
}

export interface Offered {
  readonly entryId: string;
  readonly shortId: string;
  readonly size: number;
  readonly isEarlier?: boolean;
  /** The agent has made no copy. */
  readonly isInPlace?: true;
}

export type FileState =
  | 'here'
  | 'original'
  | 'receiving'
  | 'waiting'
  | 'onRequest'
  | 'paused'
  | 'failed'
  | 'originalLost';

export interface ListedFile {
  readonly pool: Named;
  readonly entry: string;
  readonly shortId: string;
  /** Of a folder, without the extension of its archive. */
  readonly name: string;
  readonly size: number;
  /** The number of files, if it is a folder. */
  readonly files?: number;
  readonly from: Named;
  readonly timeMs: number;
  readonly state: FileState;
  /** On this device. */
  readonly bytes: number;
  /** Other devices that are known to have all of it. */
  readonly devices: number;
  /** The names of some of their people. */
  readonly holders: readonly string[];
  readonly isKept?: true;
  readonly isUnsent?: true;
  readonly isWhisper?: true;
}

export interface ListedTransfer extends Omit<Transfer, 'poolId' | 'deviceId' | 'entryId'> {
  readonly pool: Named;
  readonly device: Named;
  readonly isThisDevice: boolean;
  readonly entry?: string;
  readonly shortId?: string;
}

export interface ListedLink extends Omit<FileLinkView, 'poolId' | 'entryId'> {
  readonly pool: Named;
  readonly entry: string;
}

export interface PoolUse extends StorageUse {
  readonly pool: Named;
  /** If the pool has its own limit. */
  readonly askAboveBytes?: number;
}

export interface CacheUse extends StorageUse {
  readonly limitBytes: number;
  readonly askAboveBytes: number;
  readonly freeBytes?: number;
  /** By this request. */
  readonly freedBytes?: number;
}

export const FILE_ACTIONS = ['get', 'pause', 'delete', 'keep', 'unkeep', 'retract'] as const;
export const FILE_LISTS = ['files', 'history', 'cache', 'links'] as const;

export interface FileId {
  readonly pool: string;
  readonly entry: string;
}

/** Requests that list and manage files. */
export type FileRequest =
  /** Begins the one list of this connection. */
  | { readonly op: 'list'; readonly of: (typeof FILE_LISTS)[number]; readonly pool?: string }
  /** Returns the next items of that list; none at its end. */
  | { readonly op: 'listPage' }
  /** Finds a file by its whole or short id, or by its name. Returns a ListedFile. */
  | { readonly op: 'findFile'; readonly choice: string; readonly pool?: string }
  | ({ readonly op: 'changeFile'; readonly action: (typeof FILE_ACTIONS)[number] } & FileId)
  /** Returns the id of "My devices", whatever other pools are called. */
  | { readonly op: 'ownPool' }
  /** Returns a ListedLink. */
  | ({ readonly op: 'link'; readonly lifeMs: number; readonly isOnce: boolean } & FileId)
  | { readonly op: 'unlink'; readonly id: string }
  /** Makes the given changes, and returns a CacheUse. `pool` applies to `askAboveBytes` and `freeBytes`. */
  | {
      readonly op: 'cache';
      readonly pool?: string;
      readonly limitBytes?: number;
      /** Null removes the limit of the pool. */
      readonly askAboveBytes?: number | null;
      readonly freeBytes?: number;
    };
