// Defines the types of the agent's responses about files.

import type { FileLinkView, StorageUse, Transfer } from '@rockpool/client-core';
import type { Named } from '../../agent/pool-events.ts';

/** A file link works for this long unless the person gives another lifetime. */
export const LINK_LIFE_MS = 24 * 3_600_000;

export interface Offered {
  readonly entryId: string;
  readonly shortId: string;
  readonly size: number;
  readonly isEarlier?: boolean;
  /** True if the agent reads the original in place and has made no copy. */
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
  /** For a folder, the name omits the extension of the folder's archive. */
  readonly name: string;
  readonly size: number;
  /** The number of files in a folder. The field is absent for a single file. */
  readonly files?: number;
  readonly from: Named;
  readonly timeMs: number;
  readonly state: FileState;
  /** The number of bytes of the file that this device has. */
  readonly bytes: number;
  /** The number of other devices that are known to have the whole file. */
  readonly devices: number;
  /** The names of some of the people whose devices have the whole file. */
  readonly holders: readonly string[];
  readonly isKept?: true;
  readonly isUnsent?: true;
  readonly isWhisper?: true;
}

export interface ListedLastCopy extends ListedFile {
  /**
   * True if no other copy is known. Otherwise other copies exist, but the devices that have them rely on this device to
   * keep the file.
   */
  readonly isOnlyHere?: true;
  /** True if the file is never deleted to free space. */
  readonly isNeeded?: true;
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
  /** Files above this size are downloaded only on request. The field is set only if the pool has its own limit. */
  readonly askAboveBytes?: number;
}

export interface CacheUse extends StorageUse {
  readonly limitBytes: number;
  readonly askAboveBytes: number;
  readonly freeBytes?: number;
  /** The number of bytes freed. The field is set only if the request asked to free space. */
  readonly freedBytes?: number;
}

export const FILE_ACTIONS = ['get', 'pause', 'delete', 'keep', 'unkeep', 'retract'] as const;
export interface FileId {
  readonly pool: string;
  readonly entry: string;
}

/** A file of a pool, ready to be saved. */
export interface CompleteFile {
  readonly pool: Named;
  readonly entry: string;
  readonly name: string;
  readonly size: number;
  readonly from: string;
  readonly isWhisper?: true;
  readonly mediaType?: string;
  readonly folder?: { readonly name: string; readonly files: number };
  /** The name of the blob in the data directory that stores the file's content. */
  readonly blob?: string;
}

/** One request can wait for the delivery of at most this many files. */
export const DELIVERIES_MAX = 1000;
