// Defines the rows with which the agent answers requests about shared folders.

export type FolderState =
  | 'offered'
  | 'upToDate'
  | 'waiting'
  | 'alone'
  | 'working'
  | 'incomplete'
  | 'paused'
  | 'emptied'
  | 'setBack'
  | 'missing'
  | 'noPool'
  | 'failed';

/**
 * `sending`, `unsent` and `notBackedUp` replace `upToDate`, `waiting` and `alone` while there are unsent changes.
 * `unchecked` means that the backup cannot be reached, and may have changes that this device lacks.
 */
export type OverallFolderState = FolderState | 'sending' | 'unsent' | 'notBackedUp' | 'unchecked';

/**
 * `noRoom`, `tooLarge` and `unreachable` refer to the mailbox or the backup. `needsComputer` means that another
 * computer must be online.
 */
export type UnsentReason = 'noRoom' | 'tooLarge' | 'unreachable' | 'needsComputer';

export interface UnsentChanges {
  /** Counts the files and directories that were added, changed or deleted. */
  readonly changes: number;
  /** The reason is omitted while the changes are being sent. */
  readonly reason?: UnsentReason;
  /** Set if the changes are missing from the pool's backup. */
  readonly isForBackup?: true;
}

export interface BackupFit {
  /** This is the total size of the folder's files. */
  readonly bytes: number;
  /** This is the space that the pool's backup had free for folders before this folder was added. */
  readonly roomBytes: number;
}

export interface SomePaths {
  readonly count: number;
  /** Lists the first few paths, in sorted order. */
  readonly first: readonly string[];
}

export interface SharedFolder {
  readonly id: string;
  readonly name: string;
  readonly pool: { readonly id: string; readonly name: string };
  readonly state: FolderState;
  /** The app shows this state, which also takes this device's unsent changes into account. */
  readonly overall?: OverallFolderState;
  readonly unsent?: UnsentChanges;
  /** Counts the folder's other devices that are online. */
  readonly devices: number;
  /** The list is omitted if all members may write. */
  readonly writers?: readonly { readonly id: string; readonly name: string }[];
  /** This is the folder's directory on this device. */
  readonly path?: string;
  readonly isReadOnly?: boolean;
  readonly isOnDemand?: boolean;
  readonly binBytes?: number;
  /** True if another connected device, or the pool's backup, has everything that this device shares. */
  readonly hasSecondCopy?: boolean;
  readonly failure?: string;
  /** Set if the folder has changes that only a newer release can read. */
  readonly needsUpdate?: true;
  /** Set if a connected device has changes that are accepted only from a device that may write. */
  readonly needsWriter?: true;
  /** Set if a device has sent changes that the mailbox or the backup lacks, and that device is offline. */
  readonly needsSender?: true;
  /** Set if always-on devices keep a copy of the folder. */
  readonly isKept?: true;
  /** Set if the pool's backup keeps the folder. */
  readonly isBackedUp?: true;
  /** Set if this person has shared the folder, and has not yet said whether the backup may keep the folder. */
  readonly needsBackupChoice?: true;
  /** The field is present only in the answer to `share`, and only if the backup keeps the folder. */
  readonly backupFit?: BackupFit;
  /** Set if the folder excludes `.git` and everything that its `.gitignore` files match. */
  readonly obeysGitignore?: true;
  /** Lists the paths that are excluded as in git, but only in the answer to `share`. Directories end with `/`. */
  readonly ignored?: SomePaths;
  /**
   * `files` are the `.gitignore` files that another device has loosened. The former rules apply until `confirm`, which
   * would share the paths in `withheld`.
   */
  readonly loosened?: { readonly files: SomePaths; readonly withheld: SomePaths };
}

export interface FolderCounts {
  /** Counts the files that are on this device. */
  readonly files: number;
  readonly bytes: number;
  /** Counts the files that still have to be fetched. */
  readonly neededFiles: number;
  readonly neededBytes: number;
  readonly conflicts: number;
  /** Counts the files that were changed on this device although the device may only read. */
  readonly unshared: number;
  /** Counts the files that were deleted or overwritten on this device, and whose loss has not been sent to other devices. */
  readonly heldBack: number;
  /**
   * Says how many file losses were sent to other devices before the folder paused, and since when. The field is set
   * while the state is `emptied`, and afterwards until an hour after `sinceMs`.
   */
  readonly toldBefore?: { readonly files: number; readonly sinceMs: number };
  readonly binUsedBytes: number;
  /**
   * `versions` counts the versions that were recently deleted from the bin early. `files` counts those among them that
   * were the last or the previous version of their file.
   */
  readonly binLoss?: { readonly versions: number; readonly files: number; readonly atMs: number };
}

export interface FolderDevice {
  readonly id: string;
  readonly name?: string;
  readonly person: string;
  readonly isConnected: boolean;
  /** The field is omitted if unknown, for example if files have changed here while the other device was offline. */
  readonly lacks?: { readonly files: number; readonly bytes: number };
  /** This is the last time at which the device lacked nothing. */
  readonly inStepMs?: number;
  /** Set if the device's copy of the folder is paused, or has not compared its files yet. */
  readonly isStopped?: true;
  /** Set if the changes that the other device lacks from this device are waiting in the mailbox or the backup. */
  readonly isInMailbox?: true;
  /** Set if the device fetches only some of the folder's files. */
  readonly isOnDemand?: true;
}

export interface FolderProblem {
  readonly path: string;
  readonly reason: string;
}

export interface FolderPath {
  readonly path: string;
  readonly kind: string;
  readonly size: number;
  readonly isHere: boolean;
}

export interface FolderVersion {
  readonly path: string;
  readonly version: number;
  readonly size: number;
}

export interface FolderFileChange {
  readonly path: string;
  readonly action: 'added' | 'changed' | 'deleted' | 'renamed';
  /** For a rename, this is the previous path. */
  readonly from?: string;
  readonly size: number;
  readonly timeMs: number;
  readonly device: { readonly id: string; readonly name?: string };
  readonly person: string;
}

export interface RewoundPath {
  readonly path: string;
  /** `unavailable` means that no connected device has the content, so the path stays unchanged. */
  readonly action: 'restored' | 'removed' | 'unavailable';
  /** Set if there was a later version, which no connected device has. */
  readonly hasLater?: true;
  readonly size: number;
}

export interface FreedFiles {
  readonly files: number;
  readonly bytes: number;
  /** Counts the files that were kept because they have changed or are in use. */
  readonly keptFiles: number;
}

type Row<Event extends string, Fields> = { readonly event: Event } & Fields;

export type FolderRow =
  | Row<'folder', SharedFolder>
  | Row<'counts', FolderCounts>
  | Row<'problem', FolderProblem>
  | Row<'conflict', { readonly path: string }>
  | Row<'unshared', { readonly path: string }>
  | Row<'device', FolderDevice>
  | Row<'path', FolderPath>
  | Row<'version', FolderVersion>
  /** `hasLater` is set if there was a later version, which no connected device has. */
  | Row<'restored', FolderVersion & { readonly hasLater?: true }>
  | Row<'change', FolderFileChange>
  | Row<'rewound', RewoundPath>
  | Row<'freed', FreedFiles>
  | Row<'left', Required<Pick<SharedFolder, 'id' | 'name' | 'path' | 'hasSecondCopy'>>>;

export function rowsOf<E extends FolderRow['event']>(
  rows: readonly FolderRow[],
  event: E,
): Extract<FolderRow, { event: E }>[] {
  return rows.filter((row): row is Extract<FolderRow, { event: E }> => row.event === event);
}
