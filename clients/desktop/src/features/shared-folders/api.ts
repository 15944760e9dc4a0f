// Declares the types of `agent.folders`, which docs/using/shared-folders.md explains.

import type { Choice } from '../../library/api.ts';
import type {
  FolderCounts,
  FolderDevice,
  FolderFileChange,
  FolderPath,
  FolderProblem,
  FolderVersion,
  FreedFiles,
  RewoundPath,
  SharedFolder,
} from './folder-rows.ts';

type Waiting = { readonly signal?: AbortSignal | undefined };

export interface FolderStatus {
  readonly folder: SharedFolder;
  readonly counts: FolderCounts;
  readonly problems: readonly FolderProblem[];
  /** The paths of conflict copies. */
  readonly conflicts: readonly string[];
  /** The paths that were changed on a device that may only read. */
  readonly unshared: readonly string[];
  readonly devices: readonly FolderDevice[];
}

export interface ShareFolderOptions {
  /** The pool in which the folder is shared. Default: "My devices". */
  readonly pool?: Choice | undefined;
  readonly name?: string | undefined;
  /** The members who may write besides you. Default: all members. */
  readonly writers?: readonly Choice[] | undefined;
  /** Whether the pool's backup keeps the folder. Default: true, if the pool has a backup. */
  readonly backup?: boolean | undefined;
  /** Whether the folder excludes `.git` and everything that its `.gitignore` files match. Default: true. */
  readonly gitignore?: boolean | undefined;
  readonly binBytes?: number | undefined;
}

export interface JoinFolderOptions {
  readonly readOnly?: boolean | undefined;
  readonly onDemand?: boolean | undefined;
  readonly binBytes?: number | undefined;
  /** Unless this is set or the device only reads, a directory that has files is refused with SHARED_FOLDER_NOT_EMPTY. */
  readonly shareExisting?: boolean | undefined;
}

export interface RestoreOptions {
  /** A version number that `versions` returns. */
  readonly version?: number | undefined;
  /** Restores the path to its state at this time, on all devices. */
  readonly asOf?: Date | undefined;
  /** With `asOf`, the call only lists what it would change. */
  readonly dryRun?: boolean | undefined;
}

/**
 * Each call does what the `rockpool folders` command of the same name does. A `path` is relative to the folder, and
 * defaults to the whole folder.
 */
export interface Folders {
  list(): Promise<SharedFolder[]>;
  share(directory: string, options?: ShareFolderOptions): Promise<SharedFolder>;
  join(folder: Choice, directory: string, options?: JoinFolderOptions): Promise<SharedFolder>;
  status(folder: Choice): Promise<FolderStatus>;
  paths(folder: Choice, path?: string): Promise<FolderPath[]>;
  /** Resolves when another connected device, or the pool's backup, has everything that this device shares. */
  wait(folder: Choice, options?: Waiting): Promise<FolderStatus>;
  get(folder: Choice, path?: string, options?: Waiting): Promise<FolderStatus>;
  free(folder: Choice, path: string): Promise<FreedFiles>;
  /** Returns the changes to files, oldest first. Without `since`, returns all changes that the devices remember. */
  changes(
    folder: Choice,
    path?: string,
    options?: { readonly since?: Date | undefined },
  ): Promise<FolderFileChange[]>;
  versions(folder: Choice, path?: string): Promise<FolderVersion[]>;
  restore(folder: Choice, path: string, options?: RestoreOptions): Promise<RewoundPath[]>;
  giveUp(folder: Choice, path?: string): Promise<RewoundPath[]>;
  pause(folder: Choice): Promise<FolderStatus>;
  /** `how` is required to resume a folder that has paused by itself. */
  resume(folder: Choice, how?: 'fetch' | 'send'): Promise<FolderStatus>;
  scan(folder: Choice): Promise<FolderStatus>;
  /** Accepts the `.gitignore` rules that another device has loosened. */
  confirm(folder: Choice): Promise<FolderStatus>;
  move(folder: Choice, directory: string): Promise<FolderStatus>;
  set(
    folder: Choice,
    settings: { readonly binBytes?: number | undefined; readonly backup?: boolean | undefined },
  ): Promise<FolderStatus>;
  leave(folder: Choice): Promise<void>;
  /** Ends a folder that only the backup has. Only an owner or the person who started the folder may end it. */
  end(folder: Choice): Promise<void>;
  /** Undoes `end`, which is possible for 30 days. */
  bringBack(folder: Choice): Promise<void>;
}

declare module '../../library/api.ts' {
  interface Agent {
    /** The calls for shared folders. */
    readonly folders: Folders;
  }
}
