// What a user interface can do with files, beside offering and opening them. docs/files.md says how people see it.

import type { ActionResult } from '../../base/result.ts';
import type { Id } from '../../view/entries.ts';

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

export interface FileLinkOptions {
  /** At most FILE_LINK_LIFE_MAX_MS. */
  readonly lifeMs: number;
  /** The link ends after one download. */
  readonly isOnce: boolean;
}

/** A link with which somebody without an account gets a file from this device, while it runs. */
export interface FileLinkView {
  readonly id: Id;
  /** A secret: whoever has it gets the file. */
  readonly link: string;
  readonly poolId: Id;
  readonly entryId: Id;
  readonly name: string;
  readonly size: number;
  readonly expiresMs: number;
  readonly isOnce: boolean;
  readonly downloads: number;
  /** The device that serves it, if that is another one of the person. */
  readonly deviceId?: Id;
  /** It was revoked, and works until that device has learnt of it. */
  readonly isRevoked?: true;
}

export interface FileActions {
  /** Starts, continues or retries the download of a file. */
  fetchFile(poolId: Id, entryId: Id): Promise<ActionResult>;
  /** Stops a download until `fetchFile` is called. What has arrived stays. */
  pauseFile(poolId: Id, entryId: Id): Promise<ActionResult>;
  /**
   * Cancels a download, or deletes this device's copy; never an original. The file comes again with `fetchFile` or a new offer. Refused
   * while no recipient has a file that this device offers.
   */
  deleteFileHere(poolId: Id, entryId: Id): Promise<ActionResult>;
  /** A kept file is fetched, and never deleted to make room. */
  keepFile(poolId: Id, entryId: Id, isKept: boolean): Promise<ActionResult>;
  /** Adds to the history of transfers where the file was saved: a path, or the name that a browser gave it. */
  noteSaved(poolId: Id, entryId: Id, savedAs: string): Promise<ActionResult>;
  /** The file must be complete here. It is not deleted to make room while the link is valid. */
  createFileLink(
    poolId: Id,
    entryId: Id,
    options: FileLinkOptions,
  ): Promise<ActionResult<FileLinkView>>;
  /** The links of all the person's devices that still work. */
  fileLinks(): Promise<ActionResult<readonly FileLinkView[]>>;
  /** Also ends the downloads that use the link. The link of another device ends when that one learns of it. */
  revokeFileLink(id: Id): Promise<ActionResult>;
  storage(): Promise<ActionResult<StorageView>>;
  /** Changes the given settings. `askAboveBytesByPool` is replaced as a whole. */
  setFileSettings(settings: Partial<FileSettings>): Promise<ActionResult>;
  /** Deletes the oldest freeable files, of one pool or of all, until this much is freed or none is left. */
  freeUp(bytes: number, poolId?: Id): Promise<ActionResult<{ readonly freedBytes: number }>>;
}
