// Offering, fetching and keeping files. docs/using/files.md says how people see it.

import { failuresOf } from '../../base/result.ts';
import type { FileSettings } from '../../blocks/files/file-settings.ts';
import type { FileSource, StreamSource } from '../../blocks/files/file-source.ts';
import type { Acted } from '../../engine/feature.ts';
import { atOnce, inPool, onDevice } from '../../engine/feature.ts';
import type { SendOptions } from '../../pool/write-message.ts';
import type { Id } from '../../view/entries.ts';

const IDEMPOTENT = { remote: 'idempotent' } as const;

export interface StorageUse {
  /** Of all files here, without originals that are read in place. */
  readonly bytes: number;
  /** The part of `bytes` that may be deleted to make room: what is not kept, pinned, unsent, on its way or a last copy. */
  readonly freeableBytes: number;
  readonly files: number;
  /** The files of which no other device is known to have a copy. */
  readonly onlyHereFiles?: number;
  readonly onlyHereBytes?: number;
  /** The files of which no other person is known to have a copy. Leaving erases those on all of this person's devices. */
  readonly onlyMineFiles?: number;
  readonly onlyMineBytes?: number;
  /** What could be freed too, if it were not for the last copies. */
  readonly lastCopyBytes?: number;
}

/** A file that could be gone for everybody if this device deleted it. */
export interface LastCopy {
  readonly poolId: Id;
  readonly entryId: Id;
  readonly size: number;
  /** No other copy is known. Otherwise there are some, but their devices rely on this one. */
  readonly isOnlyHere?: true;
  /** It is not deleted to make room, because it is kept, pinned, unsent, linked or in "My devices". */
  readonly isNeeded?: true;
}

declare module '../../view/account.ts' {
  interface Me {
    /** By how much the files that this device keeps for its pools exceed `cacheBytes`. The person must make room. */
    readonly storageExcessBytes?: number;
    /** The excess is so large that files come only on request. */
    readonly isStorageFull?: true;
  }
}

export interface StorageView extends StorageUse {
  readonly settings: FileSettings;
  /** What the disk or the browser still allows; omitted if that is unknown. */
  readonly freeBytes?: number;
  /** The largest first. A file of several pools counts in each. */
  readonly pools: readonly (StorageUse & { readonly poolId: Id })[];
}

/** What travels with the offer of a photo, video or recording. Its sender states it, so it may not match the file. */
export interface FilePreview {
  /** In pixels. */
  readonly width?: number;
  readonly height?: number;
  readonly durationMs?: number;
  /** The loudness of a voice message in equal parts of its duration, from 0 to 255. */
  readonly waveform?: readonly number[];
  /** WebP or JPEG. */
  readonly image?: Uint8Array;
}

/** Photos and videos that were sent together. Each is an entry of its own. */
export interface AlbumPlace {
  /** 16 random hex digits. Only files of one device and for the same readers form an album. */
  readonly id: string;
  /** From 0. */
  readonly index: number;
  /** How many files its sender has chosen. Some may never come. */
  readonly count: number;
  /** The text that the same device has sent before them. */
  readonly captionId?: Id;
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** Only of a file. `readPreview` has the image. */
    readonly preview?: Omit<FilePreview, 'image'>;
    /** Only of a file. */
    readonly album?: AlbumPlace;
  }
}

export interface FileOffer {
  readonly entryId: Id;
  /** The offer existed already. */
  readonly isEarlier?: boolean;
}

/** A file that a device of the person has offered, or received completely. */
export interface Transfer {
  readonly direction: 'sent' | 'received';
  readonly name: string;
  readonly size: number;
  readonly poolId: Id;
  readonly deviceId: Id;
  readonly timeMs: number;
  readonly entryId?: Id;
  /** Names of some who sent it or received it. Omitted, like the speed, until the transfer has ended. */
  readonly people?: readonly string[];
  /** The average; 0 if nothing had to be transferred. */
  readonly bytesPerSecond?: number;
  /** Where it was last saved on that device. */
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
            /** No push is sent for it. */
            readonly isUnpushed?: boolean;
            readonly preview?: FilePreview;
            readonly album?: AlbumPlace;
          },
        ) => Acted<FileOffer>
      >(),
    /** Stores a client's note about a file that it has yet to offer. The key has no slash. */
    keepOutgoing: onDevice<(poolId: Id, key: string, note: Uint8Array) => Acted>(IDEMPOTENT),
    /** Stores the content of that file, or removes it. */
    keepOutgoingContent:
      onDevice<(poolId: Id, key: string, content?: Uint8Array) => Acted>(IDEMPOTENT),
    /** Stores the content of a recording instead, while it grows. */
    keepOutgoingSlice:
      onDevice<(poolId: Id, key: string, index: number, slice: Uint8Array) => Acted>(IDEMPOTENT),
    /** The notes of all pools, in the order of their keys. */
    listOutgoing:
      onDevice<() => Acted<readonly { poolId: Id; key: string; note: Uint8Array }[]>>(IDEMPOTENT),
    readOutgoingContent:
      onDevice<(poolId: Id, key: string) => Acted<{ content?: Uint8Array }>>(IDEMPOTENT),
    /** Erases note and content. */
    forgetOutgoing: onDevice<(poolId: Id, key: string) => Acted>(IDEMPOTENT),
    /**
     * Opens a complete file for reading in slices, for previews and for saving. With `isEarly` it need not be complete: a read
     * then downloads the blocks that it needs, and no others, and rejects if no device sends them.
     */
    openFile: inPool<
      (poolId: Id, entryId: Id, options?: { readonly isEarly?: boolean }) => Acted<FileSource>
    >({ isLocal: true }),
    /** Adds to the pool's `files` those that `hasOlderFiles` stands for. They stay until the pool sleeps. */
    readOlderFiles: inPool<(poolId: Id) => Acted>({ isLocal: true }),
    /** Reads the preview of a file, also of one that is too old to be in the view. Without a preview, the result is `{}`. */
    readPreview: inPool<(poolId: Id, entryId: Id) => Acted<FilePreview>>({ isLocal: true }),
    /** Starts, continues or retries the download of a file. */
    fetchFile: inPool<(poolId: Id, entryId: Id) => Acted>({ isLocal: true }),
    /** Stops a download until `fetchFile` is called. What has arrived stays. */
    pauseFile: inPool<(poolId: Id, entryId: Id) => Acted>({ isLocal: true }),
    /**
     * Cancels a download, or deletes this device's copy; never an original. The file comes again with `fetchFile` or a new offer. Refused
     * while no recipient has a file that this device offers and, with `keepsLastCopy`, if it is a last copy.
     */
    deleteFileHere: inPool<
      (poolId: Id, entryId: Id, options?: { readonly keepsLastCopy?: boolean }) => Acted
    >({ isLocal: true }),
    /** A kept file is fetched, and never deleted to make room. */
    keepFile: inPool<(poolId: Id, entryId: Id, isKept: boolean) => Acted>({ isLocal: true }),
    /** Adds to the history of transfers where the file was saved: a path, or the name that a browser gave it. */
    trackSaved: inPool<(poolId: Id, entryId: Id, savedAs: string) => Acted>({ isLocal: true }),
    storage: onDevice<() => Acted<StorageView>>(),
    /** The oldest last copies that take space here, of one pool or of all. `deleteFileHere` deletes one. */
    lastCopies: onDevice<(poolId?: Id) => Acted<readonly LastCopy[]>>(),
    /** The `settings` of `storage`, without the work of counting. */
    fileSettings: onDevice<() => Acted<StorageView['settings']>>(),
    /** Changes the given settings. `askAboveBytesByPool` is replaced as a whole. */
    setFileSettings: onDevice<(settings: Partial<FileSettings>) => Acted>(),
    /**
     * Deletes the oldest freeable files, of one pool or of all, until this much is freed or none is left. `withSent` goes on with
     * the person's own files that another device has confirmed, although that one may count on this copy.
     */
    freeUp:
      onDevice<
        (bytes: number, poolId?: Id, withSent?: boolean) => Acted<{ readonly freedBytes: number }>
      >(),
    /** The newest files that the person's devices have sent and received, the newest first. */
    transfers: atOnce<() => readonly Transfer[]>({ remote: 'own', otherwise: () => [] }),
  },
} as const;
