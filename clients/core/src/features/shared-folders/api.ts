// Declares the API for using shared folders on an on-demand device, such as a browser. Unlike a computer, which syncs
// the folder to a directory, an on-demand device fetches files only when they are opened.

import { failuresOf } from '../../base/result.ts';
import type { FileSource } from '../../blocks/files/file-source.ts';
import { type AsyncActionResult, inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';
import type { IfTaken } from './folder-index/on-demand-changes.ts';

export interface OnDemandFolderView {
  readonly id: Id;
  readonly name: string;
  /** This is true if a computer that has the folder is online. */
  readonly isOnline: boolean;
  readonly mayWrite: boolean;
  /** This is set if this person may remove the folder from the pool backup. */
  readonly mayEnd?: true;
  /** This is set if only the pool backup has the folder. */
  readonly hasNoComputer?: true;
  /** This is set if the pool backup keeps the folder. */
  readonly isBackedUp?: true;
  /** Says why the backup lacks changes from this device, or why the backup cannot be read. */
  readonly backupError?: 'noRoom' | 'tooLarge' | 'unreachable';
  /** Counts this device's changes that neither the backup nor a computer has received yet. */
  readonly waiting: number;
  /**
   * Says where the waiting changes are. `mailbox`: all are in the mailbox. `leaving`: they are being sent. `here`: some
   * can be sent only while this device and a computer are online at the same time.
   */
  readonly waitsIn: 'mailbox' | 'leaving' | 'here';
  /** The revision changes whenever `listFolder` may return a different result. */
  readonly revision: string;
}

export interface EndedFolder {
  readonly id: Id;
  readonly name: string;
  /** Until this time, `setFolderBackup` can restore the folder with its files. */
  readonly untilMs: number;
}

export interface OnDemandListing {
  /** The directory to list. If `words` is given, the whole folder is searched instead. */
  readonly path?: string;
  readonly words?: string;
  /** If a link is given, only the file that the link names is listed. */
  readonly link?: string;
  /** The listing returns at most this many rows, starting with the first. */
  readonly count: number;
}

export interface OnDemandRow {
  readonly path: string;
  readonly kind: 'folder' | 'file' | 'link';
  /** For a directory, `size`, `files` and `modifiedMs` cover all files below it. */
  readonly size: number;
  readonly files: number;
  readonly modifiedMs: number;
  /**
   * Identifies the file in a URL without revealing its name. The link changes with the file's content, and old links
   * keep working.
   */
  readonly link?: string;
  /** If the file is a conflict copy, this is the path of the file that kept the original name. */
  readonly conflictWith?: string;
  /** This is set if the row is a change from this device that neither the backup nor a computer has received yet. */
  readonly isWaiting?: true;
  /** This is set if only computers have the file and none of them is online. */
  readonly isAway?: true;
}

export interface OnDemandPage {
  readonly rows: readonly OnDemandRow[];
  readonly total: number;
  /** Whether `path` is a directory of the folder. */
  readonly isDirectory: boolean;
  /** `files` and `bytes` are totals for the whole folder. */
  readonly files: number;
  readonly bytes: number;
  /**
   * This is true if a connected computer or the backup has listed all its files. Otherwise the rows show what this
   * device saw earlier.
   */
  readonly isCurrent: boolean;
  /** This is true if some files are not listed. */
  readonly isPartial: boolean;
  /** This is true while no computer is online and this device is downloading what the computers have uploaded to the mailbox. */
  readonly isFetching: boolean;
  /**
   * Counts the files whose content the backup lacks, apart from files that wait on this device. The field is omitted
   * until the whole backup has been read.
   */
  readonly notBackedUp?: number;
}

/** Describes an earlier version of a file. */
export interface OnDemandVersion {
  readonly hash: string;
  readonly size: number;
  readonly modifiedMs: number;
}

/** Describes a deleted file, or a directory that was deleted as a whole. */
export interface OnDemandDeletion extends OnDemandRow {
  /** The time is 0 if it is unknown. */
  readonly deletedMs: number;
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /**
     * Lists the names of the pool's shared folders. The field is omitted if the pool has none, and on an agent, which
     * can sync them to a directory.
     */
    readonly sharedFolders?: readonly string[];
    /** Describes the folders that `sharedFolders` names. */
    readonly onDemandFolders?: readonly OnDemandFolderView[];
    /** Lists the folders that are no longer shared, but that this person can restore. Omitted if there are none. */
    readonly endedFolders?: readonly EndedFolder[];
  }
}

const ERRORS = {
  FOLDER_UNKNOWN: {
    message: 'This folder is not shared any more.',
    remedy: 'Ask the person who shared it.',
  },
  FOLDER_PATH_UNKNOWN: {
    message: 'This file or folder has been moved or deleted.',
    remedy: 'Search for its name.',
  },
  FOLDER_FILE_AWAY: {
    message: 'No computer that has this file is online.',
    remedy: 'Try again when one of them is on.',
  },
  FOLDER_NOT_KEPT: {
    message: 'Neither the backup nor a computer that is on has this any more.',
    remedy: 'Try again when another computer with the folder is on.',
  },
  FOLDER_READ_ONLY: {
    message: 'You can only read this folder here.',
    remedy: 'Ask the person who shared it.',
  },
  FOLDER_NOT_YOURS: {
    message: 'Only the person who started this folder or an owner can do that.',
    remedy: 'Ask one of them.',
  },
  FOLDER_NAME_INVALID: {
    message: 'Some computers cannot store a file with this name.',
    remedy: 'Choose a shorter name, without characters such as / : ? and *.',
  },
  FOLDER_NEEDS_BACKUP: {
    message: 'Without a computer, a folder needs the backup of its pool.',
    remedy: 'Ask an owner to turn the backup on, or share the folder from a computer.',
  },
  FOLDER_NAME_TAKEN: {
    message: 'Something else has this name already.',
    remedy: 'Choose another name.',
  },
  FOLDER_CHANGE_TOO_LARGE: {
    message: 'This folder has too many files to be changed here at once.',
    remedy: 'Do it on a computer that has the folder.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly sharedFolders: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const sharedFolders = {
  name: 'shared-folders',
  errors: ERRORS,
  actions: {
    /** Returns the names of the folders that only the given computer keeps and that are not in the backup. */
    foldersOnlyOn: inPool<(poolId: Id, deviceId: Id) => AsyncActionResult<readonly string[]>>({
      isLocal: true,
    }),
    /**
     * Creates a folder that the pool backup keeps. All members may write in the folder or, with `isReadOnly`, only this
     * person and the current owners.
     */
    startFolder:
      inPool<(poolId: Id, name: string, isReadOnly?: boolean) => AsyncActionResult<Id>>(),
    /**
     * If no computer has the folder, turning its backup off removes the folder, and turning it on again restores it.
     */
    setFolderBackup: inPool<(poolId: Id, folder: Id, isOn: boolean) => AsyncActionResult>(),
    /** Resolves at once with what this device knows, and keeps the folder's listing up to date from then on. */
    listFolder: inPool<
      (poolId: Id, folder: Id, listing: OnDemandListing) => AsyncActionResult<OnDemandPage>
    >({
      isLocal: true,
    }),
    /**
     * Opens a file. Its `read` fetches chunks on demand, and rejects if no computer sends them. If the newest version
     * has not reached the backup, `isEarlier` opens the last one that has.
     */
    openFolderFile: inPool<
      (poolId: Id, folder: Id, path: string, isEarlier?: boolean) => AsyncActionResult<FileSource>
    >({
      isLocal: true,
    }),
    /**
     * Resolves once the file is durable on this device, or with `isThere` if the folder already lists the file. If the
     * name is in use, the new file's name gets a number, unless `ifTaken` says otherwise.
     */
    addToFolder:
      inPool<
        (
          poolId: Id,
          folder: Id,
          directory: string,
          file: FileSource,
          modifiedMs?: number,
          ifTaken?: IfTaken,
        ) => AsyncActionResult<'isThere' | undefined>
      >(),
    makeSubfolder:
      inPool<(poolId: Id, folder: Id, directory: string, name: string) => AsyncActionResult>(),
    /** `renameInFolder` and `deleteInFolder` also accept the path of a directory. */
    renameInFolder:
      inPool<(poolId: Id, folder: Id, path: string, name: string) => AsyncActionResult>(),
    deleteInFolder: inPool<(poolId: Id, folder: Id, path: string) => AsyncActionResult>(),
    /** Lists the newest deletions that can still be undone or, with `path`, only the deletion of that path. */
    listDeletedInFolder: inPool<
      (poolId: Id, folder: Id, path?: string) => AsyncActionResult<readonly OnDemandDeletion[]>
    >({ isLocal: true }),
    /** Lists the earlier versions of a file that the backup has, newest first. */
    listFolderVersions: inPool<
      (poolId: Id, folder: Id, path: string) => AsyncActionResult<readonly OnDemandVersion[]>
    >({ isLocal: true }),
    /** Restores an earlier version of a file. The version that it replaces stays in the file's history. */
    restoreFolderVersion:
      inPool<(poolId: Id, folder: Id, path: string, hash: string) => AsyncActionResult>(),
    /**
     * Undoes a deletion. Resolves with the number of files that could not be restored because nobody has their content.
     */
    restoreInFolder:
      inPool<
        (poolId: Id, folder: Id, path: string, deletedMs?: number) => AsyncActionResult<number>
      >(),
  },
} as const;
