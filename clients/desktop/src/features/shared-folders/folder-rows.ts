// What the agent answers about shared folders.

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
 * `sending`, `unsent` and `notBackedUp` take the place of `upToDate`, `waiting` and `alone` while there are unsent changes.
 * `unchecked`: the backup cannot be reached, and may have changes that this device lacks.
 */
export type OverallFolderState = FolderState | 'sending' | 'unsent' | 'notBackedUp' | 'unchecked';

/**
 * `noRoom`, `tooLarge` and `unreachable` are about the mailbox or the backup. `needsComputer`: another computer must be on.
 */
export type UnsentReason = 'noRoom' | 'tooLarge' | 'unreachable' | 'needsComputer';

export interface UnsentChanges {
  /** The files and directories that were added, changed or deleted. */
  readonly changes: number;
  /** Omitted while they are being sent. */
  readonly reason?: UnsentReason;
  /** It is the pool's backup that lacks them. */
  readonly isForBackup?: true;
}

export interface BackupFit {
  /** The size of the folder's files. */
  readonly bytes: number;
  /** What folders could still add to the pool's backup before. */
  readonly roomBytes: number;
}

export interface SomePaths {
  readonly count: number;
  /** The first of them, in order. */
  readonly first: readonly string[];
}

export interface SharedFolder {
  readonly id: string;
  readonly name: string;
  readonly pool: { readonly id: string; readonly name: string };
  readonly state: FolderState;
  /** The state that the app shows, which also counts what has not left this device. */
  readonly overall?: OverallFolderState;
  readonly unsent?: UnsentChanges;
  /** Other devices of the folder that are online. */
  readonly devices: number;
  /** Omitted if all members may write. */
  readonly writers?: readonly { readonly id: string; readonly name: string }[];
  /** The folder's directory on this device. */
  readonly path?: string;
  readonly isReadOnly?: boolean;
  readonly isOnDemand?: boolean;
  readonly binBytes?: number;
  /** Another connected device, or the pool's backup, has everything that this device shares. */
  readonly hasSecondCopy?: boolean;
  readonly failure?: string;
  /** It has changes that only a newer version can read. */
  readonly needsUpdate?: true;
  /** A connected device has changes that count only if they come from a writer. */
  readonly needsWriter?: true;
  /** A device has sent changes that the mailbox or the backup lacks, and is off. */
  readonly needsSender?: true;
  /** Always-on devices keep a copy. */
  readonly isKept?: true;
  /** The pool's backup keeps it. */
  readonly isBackedUp?: true;
  /** This person has shared it, and has not said yet whether the backup may keep it. */
  readonly needsBackupChoice?: true;
  /** Only in the answer to `share`, if the backup keeps the folder. */
  readonly backupFit?: BackupFit;
  /** It leaves out `.git` and what its `.gitignore` files name. */
  readonly obeysGitignore?: true;
  /** Only in the answer to `share`: what it leaves out for that reason. Directories end with `/`. */
  readonly ignored?: SomePaths;
  /** Another device has loosened these `.gitignore` files. The former rules hold until `confirm`, which would share `withheld`. */
  readonly loosened?: { readonly files: SomePaths; readonly withheld: SomePaths };
}

export interface FolderCounts {
  /** The files that are on this device. */
  readonly files: number;
  readonly bytes: number;
  /** The files that are still to be fetched. */
  readonly neededFiles: number;
  readonly neededBytes: number;
  readonly conflicts: number;
  /** The files that were changed on a device that may only read. */
  readonly unshared: number;
  /** The files that are gone or overwritten here, and whose loss has not been sent to other devices. */
  readonly heldBack: number;
  /**
   * How many lost files were sent to other devices before the folder paused, and since when. It is set while the state is
   * `emptied`, and afterwards until an hour after `sinceMs`.
   */
  readonly toldBefore?: { readonly files: number; readonly sinceMs: number };
  readonly binUsedBytes: number;
  /** Versions that have lately left the bin early, and how many of them were the last or previous one of their file. */
  readonly binLoss?: { readonly versions: number; readonly files: number; readonly atMs: number };
}

export interface FolderDevice {
  readonly id: string;
  readonly name?: string;
  readonly person: string;
  readonly isConnected: boolean;
  /** Omitted if unknown, as for a device that is away while files change here. */
  readonly lacks?: { readonly files: number; readonly bytes: number };
  /** When it last lacked nothing. */
  readonly inStepMs?: number;
  /** Its folder is paused, or has not compared its files yet. */
  readonly isStopped?: true;
  /** The changes of this device that it lacks wait in the mailbox or the backup. */
  readonly isInMailbox?: true;
  /** It fetches only some files. */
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
  /** The path before a rename. */
  readonly from?: string;
  readonly size: number;
  readonly timeMs: number;
  readonly device: { readonly id: string; readonly name?: string };
  readonly person: string;
}

export interface RewoundPath {
  readonly path: string;
  /** `unavailable`: no connected device has the content, so the path stays as it is. */
  readonly action: 'restored' | 'removed' | 'unavailable';
  /** There was a later version, which no connected device has. */
  readonly hasLater?: true;
  readonly size: number;
}

export interface FreedFiles {
  readonly files: number;
  readonly bytes: number;
  /** The files that were kept, because they have changed or are in use. */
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
  /** `hasLater`: there was a later version, which no connected device has. */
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
