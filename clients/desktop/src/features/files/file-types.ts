// What the agent answers about files.

import type { FileLinkView, StorageUse, Transfer } from '@rockpool/client-core';
import type { Named } from '../../agent/pool-events.ts';

/** How long a link works, unless a time is given. */
export const LINK_LIFE_MS = 24 * 3_600_000;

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
  /** The name of a folder lacks the extension of its archive. */
  readonly name: string;
  readonly size: number;
  /** The number of files, if it is a folder. */
  readonly files?: number;
  readonly from: Named;
  readonly timeMs: number;
  readonly state: FileState;
  /** How much of it this device has. */
  readonly bytes: number;
  /** Other devices that are known to have all of it. */
  readonly devices: number;
  /** The names of some of the people to whom those devices belong. */
  readonly holders: readonly string[];
  readonly isKept?: true;
  readonly isUnsent?: true;
  readonly isWhisper?: true;
}

export interface ListedLastCopy extends ListedFile {
  /** No other copy is known. Otherwise there are some, but their devices rely on this one. */
  readonly isOnlyHere?: true;
  /** It is not deleted to make room. */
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
  /** It is set if the pool has its own limit. */
  readonly askAboveBytes?: number;
}

export interface CacheUse extends StorageUse {
  readonly limitBytes: number;
  readonly askAboveBytes: number;
  readonly freeBytes?: number;
  /** The space that was freed, if that was asked for. */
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
  /** The name of its content in the data directory. */
  readonly blob?: string;
}

/** The most files whose delivery one request can wait for. */
export const DELIVERIES_MAX = 1000;
