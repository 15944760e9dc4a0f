// What a user interface can do with files, beside offering and opening them. docs/files.md says how people see it.

import type { ActionResult } from './action.ts';
import type { Id } from './entry-view.ts';

/** They apply to this device only. Files in "My devices" come without a question and are never deleted by themselves. */
export interface FileSettings {
  /** Beyond this, the oldest files that can be deleted are deleted. */
  readonly cacheBytes: number;
  /** A larger file comes only on request. */
  readonly askAboveBytes: number;
  /** The same on a network that costs money, if it is lower. */
  readonly askAboveMeteredBytes: number;
  /** Replaces `askAboveBytes` in these pools. */
  readonly askAboveBytesByPool: Readonly<Record<Id, number>>;
}

export interface StorageUse {
  /** Of all files here, without originals that are read in place. */
  readonly bytes: number;
  /** The part of `bytes` that `freeUp` can delete: neither kept, pinned, unsent nor on its way. */
  readonly freeableBytes: number;
  readonly files: number;
}

export interface StorageView extends StorageUse {
  readonly settings: FileSettings;
  /** What the disk or the browser still allows; omitted if that is unknown. */
  readonly freeBytes?: number;
  /** The largest first. A file of several pools counts in each. */
  readonly pools: readonly (StorageUse & { readonly poolId: Id })[];
}

export interface FileActions {
  /** Starts, continues or retries the download of a file. */
  fetchFile(poolId: Id, entryId: Id): Promise<ActionResult>;
  /** Stops a download until `fetchFile` is called. What has arrived stays. */
  pauseFile(poolId: Id, entryId: Id): Promise<ActionResult>;
  /**
   * Cancels a download, or deletes this device's copy; never an original. The file comes again only with `fetchFile`. Refused
   * while no recipient has a file that this device offers.
   */
  deleteFileHere(poolId: Id, entryId: Id): Promise<ActionResult>;
  /** A kept file is fetched, and never deleted to make room. */
  keepFile(poolId: Id, entryId: Id, isKept: boolean): Promise<ActionResult>;
  /** Adds to the history of transfers where the file was saved: a path, or the name that a browser gave it. */
  noteSaved(poolId: Id, entryId: Id, savedAs: string): Promise<ActionResult>;
  storage(): Promise<ActionResult<StorageView>>;
  /** Changes the given settings. `askAboveBytesByPool` is replaced as a whole. */
  setFileSettings(settings: Partial<FileSettings>): Promise<ActionResult>;
  /** Deletes the oldest freeable files, of one pool or of all, until this much is freed or none is left. */
  freeUp(bytes: number, poolId?: Id): Promise<ActionResult<{ readonly freedBytes: number }>>;
}
