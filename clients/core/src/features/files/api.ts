// Declares the actions for sending, downloading and storing files. A file is sent as an offer: a message that describes
// the file, whose content other devices then fetch. docs/using/files.md describes the feature for users.

import { failuresOf } from '../../base/result.ts';
import type { FileSettings } from '../../blocks/files/file-settings.ts';
import type { FileSource, StreamSource } from '../../blocks/files/file-source.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { atOnce, inPool, onDevice } from '../../engine/feature.ts';
import type { SendOptions } from '../../pool/write-message.ts';
import type { Id } from '../../view/entries.ts';

const IDEMPOTENT = { remote: 'idempotent' } as const;

export interface StorageUse {
  /** This is the size of all stored files. Sent files that are read from their original location do not count. */
  readonly bytes: number;
  /**
   * This much of `bytes` may be deleted to free space. It excludes files that are marked with `keepFile`, pinned, not
   * yet delivered, being transferred, or possibly the last copy.
   */
  readonly freeableBytes: number;
  readonly files: number;
  /** Counts the files of which no other device is known to have a copy. */
  readonly onlyHereFiles?: number;
  readonly onlyHereBytes?: number;
  /**
   * Counts the files of which no other person is known to have a copy. Leaving the pool erases these files on all of
   * this person's devices.
   */
  readonly onlyMineFiles?: number;
  readonly onlyMineBytes?: number;
  /** This much more space could be freed if last copies were deleted too. */
  readonly lastCopyBytes?: number;
}

/** Describes a file that could be lost for everybody if this device deleted it. */
export interface LastCopy {
  readonly poolId: Id;
  readonly entryId: Id;
  readonly size: number;
  /** Set if no other copy is known. Otherwise other devices have copies, but may delete them, counting on this one. */
  readonly isOnlyHere?: true;
  /**
   * The file is never deleted to free space, because it is marked with `keepFile`, pinned, not yet delivered, served by
   * a file link, or in "My devices".
   */
  readonly isNeeded?: true;
}

declare module '../../view/account.ts' {
  interface Me {
    /** The files that this device keeps for its pools exceed `cacheBytes` by this much, so the person must free some space. */
    readonly storageExcessBytes?: number;
    /** The storage excess is so large that files are downloaded only on request. */
    readonly isStorageFull?: true;
  }
}

export interface StorageView extends StorageUse {
  readonly settings: FileSettings;
  /** The disk or the browser allows this much more. The field is omitted if the amount is unknown. */
  readonly freeBytes?: number;
  /** The largest pool comes first. A file that is in several pools counts in each of them. */
  readonly pools: readonly (StorageUse & { readonly poolId: Id })[];
}

/**
 * A preview is sent with the offer of a photo, video or recording. The sender supplies the preview, so it may not match
 * the file.
 */
export interface FilePreview {
  /** The width and height are in pixels. */
  readonly width?: number;
  readonly height?: number;
  readonly durationMs?: number;
  /** Each value, from 0 to 255, is the loudness of an equally long section of a voice message. */
  readonly waveform?: readonly number[];
  /** The image is in WebP or JPEG format. */
  readonly image?: Uint8Array;
}

/** Gives a file's position in an album: photos and videos that were sent together, each as an entry of its own. */
export interface AlbumPlace {
  /** The id is 16 random hex digits. Only files from the same device and for the same readers form an album. */
  readonly id: string;
  /** The index starts at 0. */
  readonly index: number;
  /** The sender chose this many files, some of which may never arrive. */
  readonly count: number;
  /** The caption is a text message that the same device sent before the album's files. */
  readonly captionId?: Id;
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** Only a file has a preview. `readPreview` returns the preview's image. */
    readonly preview?: Omit<FilePreview, 'image'>;
    /** Only a file can be in an album. */
    readonly album?: AlbumPlace;
  }
}

export interface FileOffer {
  readonly entryId: Id;
  /** The field is true if the offer already existed. */
  readonly isEarlier?: boolean;
}

/** Describes a file that one of the person's devices has offered, or received completely. */
export interface Transfer {
  readonly direction: 'sent' | 'received';
  readonly name: string;
  readonly size: number;
  readonly poolId: Id;
  readonly deviceId: Id;
  readonly timeMs: number;
  readonly entryId?: Id;
  /**
   * Names some of the people who sent or received the file. Like the speed, the field is omitted until the transfer has
   * ended.
   */
  readonly people?: readonly string[];
  /** The speed is an average, and is 0 if nothing had to be transferred. */
  readonly bytesPerSecond?: number;
  /** Says where the file was last saved on the device `deviceId`. */
  readonly savedAs?: string;
}

const ERRORS = {
  FILE_CHANGED: {
    message: 'The file was changed or deleted while it was read.',
    remedy: 'Wait until the file is written completely, then choose it again.',
  },
  FILE_LAST_COPY: {
    message: 'This may be the last copy of the file.',
    remedy: 'Save it before you delete it.',
  },
  FILE_ORIGINAL_LOST: {
    message: 'The original of this file was moved, changed or deleted.',
    remedy: 'Send it again, or download it from a device that has it.',
  },
  FILE_UNSENT: {
    message: 'Nobody else has this file yet.',
    remedy: 'Wait until it is delivered, or delete it for everybody.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly files: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const files = {
  name: 'files',
  errors: ERRORS,
  actions: {
    offerFile:
      inPool<
        (
          poolId: Id,
          file: FileSource | StreamSource,
          options?: SendOptions & {
            /**
             * If this device already offers the same content under the same name, returns that offer instead of a
             * new one.
             */
            readonly once?: boolean;
            /** If true, no push is sent for the offer. */
            readonly isUnpushed?: boolean;
            readonly preview?: FilePreview;
            readonly album?: AlbumPlace;
          },
        ) => AsyncActionResult<FileOffer>
      >(),
    /**
     * Stores a client's metadata (`note`) for a file that is waiting to be sent, so that sending can resume after a
     * restart. The key must not contain a slash.
     */
    keepOutgoing:
      onDevice<(poolId: Id, key: string, note: Uint8Array) => AsyncActionResult>(IDEMPOTENT),
    /** Stores the content of an outgoing file, or removes it if `content` is omitted. */
    keepOutgoingContent:
      onDevice<(poolId: Id, key: string, content?: Uint8Array) => AsyncActionResult>(IDEMPOTENT),
    /** Stores an outgoing recording slice by slice while it grows, instead of `keepOutgoingContent`. */
    keepOutgoingSlice:
      onDevice<(poolId: Id, key: string, index: number, slice: Uint8Array) => AsyncActionResult>(
        IDEMPOTENT,
      ),
    /** Lists the `note` of each outgoing file in all pools, in key order. */
    listOutgoing:
      onDevice<() => AsyncActionResult<readonly { poolId: Id; key: string; note: Uint8Array }[]>>(
        IDEMPOTENT,
      ),
    readOutgoingContent:
      onDevice<(poolId: Id, key: string) => AsyncActionResult<{ content?: Uint8Array }>>(
        IDEMPOTENT,
      ),
    /** Erases an outgoing file's `note` and content. */
    forgetOutgoing: onDevice<(poolId: Id, key: string) => AsyncActionResult>(IDEMPOTENT),
    /**
     * Opens a complete file for reading in slices, for previews and for saving. With `isEarly` the file need not be
     * complete: a read then downloads only the blocks that it needs, and rejects if no device sends them.
     */
    openFile: inPool<
      (
        poolId: Id,
        entryId: Id,
        options?: { readonly isEarly?: boolean },
      ) => AsyncActionResult<FileSource>
    >({ isLocal: true }),
    /** If the pool's view has `hasOlderFiles`, loads those into its `files`. They stay listed until the pool sleeps. */
    readOlderFiles: inPool<(poolId: Id) => AsyncActionResult>({ isLocal: true }),
    /** Reads a file's preview, even if the file is too old to be in the view. Without a preview, the result is `{}`. */
    readPreview: inPool<(poolId: Id, entryId: Id) => AsyncActionResult<FilePreview>>({
      isLocal: true,
    }),
    /** Starts, continues or retries the download of a file. */
    fetchFile: inPool<(poolId: Id, entryId: Id) => AsyncActionResult>({ isLocal: true }),
    /** Stops a download until `fetchFile` is called. The blocks that have arrived are kept. */
    pauseFile: inPool<(poolId: Id, entryId: Id) => AsyncActionResult>({ isLocal: true }),
    /**
     * Cancels a download or deletes this device's copy, but never the original file on the person's disk. `fetchFile`
     * or a new offer downloads the file again. Fails if this device sent the file and nobody has received it yet. With
     * `keepsLastCopy`, also fails if this may be the last copy.
     */
    deleteFileHere: inPool<
      (poolId: Id, entryId: Id, options?: { readonly keepsLastCopy?: boolean }) => AsyncActionResult
    >({ isLocal: true }),
    /** With `isKept`, downloads the file and protects it from being deleted to free space. */
    keepFile: inPool<(poolId: Id, entryId: Id, isKept: boolean) => AsyncActionResult>({
      isLocal: true,
    }),
    /** Records in the history of transfers where the file was saved: a path, or the name that a browser gave the file. */
    trackSaved: inPool<(poolId: Id, entryId: Id, savedAs: string) => AsyncActionResult>({
      isLocal: true,
    }),
    storage: onDevice<() => AsyncActionResult<StorageView>>(),
    /**
     * Lists the oldest last copies that use space on this device, for one pool or for all. `deleteFileHere` deletes
     * such a copy.
     */
    lastCopies: onDevice<(poolId?: Id) => AsyncActionResult<readonly LastCopy[]>>(),
    /** Returns the same `settings` as `storage`, without the work of counting the files. */
    fileSettings: onDevice<() => AsyncActionResult<StorageView['settings']>>(),
    /** Changes the given settings. `askAboveBytesByPool` is replaced as a whole. */
    setFileSettings: onDevice<(settings: Partial<FileSettings>) => AsyncActionResult>(),
    /**
     * Deletes the oldest files that are safe to delete, in one pool or in all, until `bytes` are freed or none is left.
     * With `withSent`, it then also deletes files that the person sent and another device has received, although that
     * device may delete its copy too.
     */
    freeUp:
      onDevice<
        (
          bytes: number,
          poolId?: Id,
          withSent?: boolean,
        ) => AsyncActionResult<{ readonly freedBytes: number }>
      >(),
    /** Returns the latest files that the person's devices have sent and received, newest first. */
    transfers: atOnce<() => readonly Transfer[]>({ remote: 'own', otherwise: () => [] }),
  },
} as const;
