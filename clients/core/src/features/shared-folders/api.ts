// Lets a guest use shared folders: a device that cannot keep a directory, such as a browser.

import { failuresOf } from '../../base/result.ts';
import type { FileSource } from '../../blocks/files/file-source.ts';
import { type Acted, inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';
import type { IfTaken } from './folder-index/on-demand-changes.ts';

export interface OnDemandFolderView {
  readonly id: Id;
  readonly name: string;
  /** A computer that has it is online. */
  readonly isOnline: boolean;
  readonly mayWrite: boolean;
  /** This person may take it out of the backup. */
  readonly mayEnd?: true;
  /** Only the backup has it. */
  readonly hasNoComputer?: true;
  /** The pool's backup keeps it. */
  readonly isBackedUp?: true;
  /** Why the backup lacks changes of this device, or cannot be read. */
  readonly backupError?: 'noRoom' | 'tooLarge' | 'unreachable';
  /** How many changes of this device neither the backup nor a computer has taken yet. */
  readonly waiting: number;
  /** `here`: some go only while this device and a computer are on together. */
  readonly waitsIn: 'mailbox' | 'leaving' | 'here';
  /** It changes whenever `listFolder` may have another answer. */
  readonly revision: string;
}

export interface EndedFolder {
  readonly id: Id;
  readonly name: string;
  /** Until then, `setFolderBackup` brings it back with its files. */
  readonly untilMs: number;
}

export interface OnDemandListing {
  /** The directory. With `words`, the whole folder is searched instead. */
  readonly path?: string;
  readonly words?: string;
  /** Only the file that a link names is listed. */
  readonly link?: string;
  /** How many rows are wanted, from the first. */
  readonly count: number;
}

export interface OnDemandRow {
  readonly path: string;
  readonly kind: 'folder' | 'file' | 'link';
  /** For a directory, this and the next two are about all files below it. */
  readonly size: number;
  readonly files: number;
  readonly modifiedMs: number;
  /** Names a file in an address without revealing its name. It changes with the content, and old ones go on working. */
  readonly link?: string;
  /** For a conflict copy: the path of the file that has kept the name. */
  readonly conflictWith?: string;
  /** It is a change of this device that neither the backup nor a computer has taken yet. */
  readonly isWaiting?: true;
  /** It is a file that only computers have, and none is on. */
  readonly isAway?: true;
}

export interface OnDemandPage {
  readonly rows: readonly OnDemandRow[];
  readonly total: number;
  /** Whether `path` is a directory of the folder. */
  readonly isDirectory: boolean;
  /** Of the whole folder. */
  readonly files: number;
  readonly bytes: number;
  /** A connected computer or the backup has named all its files. Otherwise the rows are what this device has seen before. */
  readonly isCurrent: boolean;
  /** Some files are not listed. */
  readonly isPartial: boolean;
  /** No computer is on, and what they have left in the mailbox is on its way. */
  readonly isFetching: boolean;
  /** The files whose content the backup lacks, apart from those that wait here. Omitted until all of the backup is read. */
  readonly notBackedUp?: number;
}

/** What a file was before it was replaced. */
export interface OnDemandVersion {
  readonly hash: string;
  readonly size: number;
  readonly modifiedMs: number;
}

/** A file, or a directory that went as a whole. */
export interface OnDemandDeletion extends OnDemandRow {
  /** 0 if it is not known. */
  readonly deletedMs: number;
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The names of the pool's shared folders; omitted if there is none, and on a device that can join them. */
    readonly sharedFolders?: readonly string[];
    /** The same folders. */
    readonly onDemandFolders?: readonly OnDemandFolderView[];
    /** Only those that this person can bring back; omitted if there is none. */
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
    /** The names of the folders that only this computer keeps, and no backup. */
    foldersOnlyOn: inPool<(poolId: Id, deviceId: Id) => Acted<readonly string[]>>({
      isLocal: true,
    }),
    /** Makes a folder that the pool's backup keeps, and in which all members write, or only this person and today's owners. */
    startFolder: inPool<(poolId: Id, name: string, isReadOnly?: boolean) => Acted<Id>>(),
    /** Off, a folder without a computer ends. On, it comes back. */
    setFolderBackup: inPool<(poolId: Id, folder: Id, isOn: boolean) => Acted>(),
    /** Answers at once with what this device knows, and follows the folder from then on. */
    listFolder: inPool<(poolId: Id, folder: Id, listing: OnDemandListing) => Acted<OnDemandPage>>({
      isLocal: true,
    }),
    /**
     * Its `read` fetches the parts that it needs, and rejects if no computer sends them. `isEarlier` is for a file whose
     * newest content has not reached the backup, and opens the last version that has.
     */
    openFolderFile: inPool<
      (poolId: Id, folder: Id, path: string, isEarlier?: boolean) => Acted<FileSource>
    >({
      isLocal: true,
    }),
    /**
     * Resolves once the file is durable on this device, or with `isThere` if it is listed already. If another file has
     * its name, it gets a number, unless `ifTaken` says otherwise.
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
        ) => Acted<'isThere' | undefined>
      >(),
    makeSubfolder: inPool<(poolId: Id, folder: Id, directory: string, name: string) => Acted>(),
    /** This and the next one also take a directory. */
    renameInFolder: inPool<(poolId: Id, folder: Id, path: string, name: string) => Acted>(),
    deleteInFolder: inPool<(poolId: Id, folder: Id, path: string) => Acted>(),
    /** The newest deletions that can be undone now or, with `path`, only that one. */
    listDeletedInFolder: inPool<
      (poolId: Id, folder: Id, path?: string) => Acted<readonly OnDemandDeletion[]>
    >({ isLocal: true }),
    /** The earlier versions of a file that the backup has, the newest first. */
    listFolderVersions: inPool<
      (poolId: Id, folder: Id, path: string) => Acted<readonly OnDemandVersion[]>
    >({ isLocal: true }),
    /** The version that it replaces becomes an earlier one. */
    restoreFolderVersion: inPool<(poolId: Id, folder: Id, path: string, hash: string) => Acted>(),
    /** Resolves with the number of files that stay deleted, because nobody has their content. */
    restoreInFolder:
      inPool<(poolId: Id, folder: Id, path: string, deletedMs?: number) => Acted<number>>(),
  },
} as const;
