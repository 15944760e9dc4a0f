// Defines what a window can ask about shared folders. A `folder` field is a folder's id, and a `path` lies inside that
// folder, with `/` between its names.

/** A window gets at most this many rows of a list. The user finds further rows by searching for their name. */
export const FOLDER_ROWS_MAX = 1_000;
/** The longest list of ignore rules that a window can save. */
export const IGNORE_RULES_CHARACTERS_MAX = 20_000;

/** The states are explained in docs/using/shared-folders.md. */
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

/** The reasons why a folder cannot go on syncing until its user answers. */
export type FolderQuestion = 'emptied' | 'setBack' | 'missing' | 'failed' | 'binFull' | 'diskFull';

export interface FolderSummary {
  readonly id: string;
  readonly name: string;
  readonly poolId: string;
  readonly state: FolderState;
  /**
   * The state to show. An idle folder with changes in the `unsent` field is `sending`, `unsent` or `notBackedUp`.
   * `unchecked` means that the folder's backup does not answer.
   */
  readonly overall: 'sending' | 'unsent' | 'notBackedUp' | 'unchecked' | FolderState;
  readonly unsent?: {
    readonly changes: number;
    /** The reason is omitted while the changes are being sent. */
    readonly reason?: 'noRoom' | 'tooLarge' | 'unreachable' | 'needsComputer';
    readonly isForBackup?: true;
  };
  /** The people whose devices have the folder and are online, apart from this device. */
  readonly people: readonly string[];
  /** The names of the members who may write, omitted if all members may. A former member has an empty name. */
  readonly writers?: readonly string[];
  readonly isBackedUp?: true;
  /** The folder's state on this device. Omitted if this device has not joined the folder. */
  readonly here?: LocalFolderStatus;
}

export interface LocalFolderStatus {
  /** The directory's path is only for display. */
  readonly directory: string;
  readonly isReadOnly: boolean;
  readonly files: number;
  readonly bytes: number;
  /** `neededFiles` and `neededBytes` count what is still to be fetched. Both are 0 if files are fetched on demand. */
  readonly neededFiles: number;
  readonly neededBytes: number;
  /** The part of `neededBytes` that has already arrived for unfinished files. */
  readonly arrivedBytes: number;
  readonly conflicts: number;
  readonly problems: number;
  readonly hasSecondCopy: boolean;
  /** The revision changes whenever a file changes on any device. */
  readonly revision: number;
  readonly question?: FolderQuestion;
  /**
   * Whether this user may choose if the pool backup keeps the folder. `theirs`: the user may. `notTheirs`: the user may
   * not. `asked`: the user shared the folder, and nobody has chosen yet. Omitted if the pool has no backup, and for a
   * member who only reads.
   */
  readonly backupChoice?: 'asked' | 'theirs' | 'notTheirs';
  /** The reason for the state `failed`. */
  readonly failure?: string;
  readonly needsUpdate?: true;
  readonly needsWriter?: true;
  /** Set if some changes are missing from the mailbox, and can only come from a device that is offline. */
  readonly needsSender?: true;
  /** Set if always-on devices keep a copy of the folder. */
  readonly isKept?: true;
  /** Set if another program syncs the directory too. */
  readonly hasOtherTool?: true;
  /**
   * Set if another device has changed these `.gitignore` files so that they ignore less. The paths in `withheld` are
   * shared only if the user confirms the change.
   */
  readonly loosened?: { readonly files: PathSample; readonly withheld: PathSample };
}

interface PathSample {
  readonly count: number;
  readonly first: readonly string[];
}

export interface FolderDetails {
  readonly devices: readonly FolderPeer[];
  /**
   * The files that are gone or overwritten on this device, and whose loss has not been sent to other devices. `names`
   * has the first few names.
   */
  readonly heldBack: { readonly files: number; readonly names: readonly string[] };
  /** The deleted or overwritten files that had already been synced to other devices when the folder paused itself. */
  readonly toldBefore?: { readonly files: number; readonly sinceMs: number };
  /** `lostFiles` counts the files that were dropped from the bin early, for lack of space. */
  readonly bin: { readonly bytesMax: number; readonly bytes: number; readonly lostFiles: number };
}

export interface FolderPeer {
  readonly id: string;
  readonly name?: string;
  readonly person: string;
  readonly isConnected: boolean;
  /** What the device still lacks of the folder, omitted if that is unknown. */
  readonly lacks?: { readonly files: number; readonly bytes: number };
  readonly inStepMs?: number;
  readonly isStopped?: true;
  /** Set if the local changes that the other device lacks are waiting in the mailbox or the backup. */
  readonly isInMailbox?: true;
}

/** Who made a change, and when. */
export interface FolderAuthorship {
  readonly timeMs: number;
  readonly person: string;
  readonly device?: string;
  readonly isThisDevice: boolean;
}

export interface FolderFile {
  readonly path: string;
  readonly size: number;
  readonly modifiedMs: number;
}

interface ConflictFile extends FolderFile {
  /** The author is omitted if the history does not say who wrote this content. */
  readonly by?: FolderAuthorship;
}

/** Maps the name of each list request to the type of its rows. */
export interface FolderLists {
  readonly folderChanges: FolderAuthorship & {
    readonly path: string;
    readonly action: 'added' | 'changed' | 'deleted' | 'renamed';
    readonly from?: string;
  };
  /**
   * Lists the content of the directory `path` or, with `words`, the matching files anywhere in the folder.
   * `isElsewhere` is set for a file that is not on this disk.
   */
  readonly folderFiles: FolderFile & {
    readonly kind: string;
    readonly isElsewhere?: true;
    readonly link?: string;
  };
  /**
   * A deleted directory is one row, which has the number of its `files`. `isGone` is set if no connected device has the
   * content.
   */
  readonly folderDeleted: FolderAuthorship & {
    readonly path: string;
    readonly files?: number;
    readonly isGone?: true;
  };
  /** The versions of the file `path`, the newest first. */
  readonly folderVersions: FolderAuthorship & {
    readonly hash: string;
    readonly size: number;
    readonly isCurrent: boolean;
    readonly isGone?: true;
  };
  /** The times to which the folder can be rewound. Each time is the beginning of a run of changes by one device. */
  readonly folderMoments: FolderAuthorship & { readonly path: string; readonly files: number };
  /** `original` is omitted if the file that kept the name is gone. */
  readonly folderConflicts: { readonly copy: ConflictFile; readonly original?: ConflictFile };
  /** The `reason` is one of the reasons in docs/reference/json.md, or `unshared` for a change on a device that only reads. */
  readonly folderProblems: { readonly path: string; readonly reason: string };
}

export interface FolderSize {
  readonly files: number;
  readonly bytes: number;
}

export interface FolderListing {
  readonly folder: string;
  /** The number of rows that are wanted, starting from the first row. */
  readonly count: number;
  readonly path?: string;
  /** Only rows whose path contains these words are listed. */
  readonly words?: string;
  /** For `folderFiles`: only the file that this link names is listed. */
  readonly link?: string;
}

export interface FolderPage<Row> {
  readonly rows: readonly Row[];
  readonly total: number;
}

export interface RestoredFiles {
  readonly restored: number;
  readonly removed: number;
  /** The number of files that could not be restored, because no connected device has their content. */
  readonly unavailable: number;
  readonly first: readonly {
    readonly path: string;
    readonly action: 'restored' | 'removed' | 'unavailable';
  }[];
}

/**
 * Says where a shared folder is kept. `choice` is the id of a chosen directory; without `choice`, the place is
 * `~/Rockpool/NAME`.
 */
export interface FolderPlace {
  readonly choice?: string;
  /** Keeps the folder in a subdirectory of the chosen directory, named after the folder. */
  readonly isInside?: boolean;
}

type InputWithFolder<Fields = unknown> = { readonly folder: string } & Fields;

type ListRequests = {
  readonly [Op in keyof FolderLists]: (input: FolderListing) => FolderPage<FolderLists[Op]>;
};

export interface FolderRequests extends ListRequests {
  /** Returns all shared folders. Given the `digest` of an earlier answer, the request waits until something differs. */
  sharedFolders(input: { readonly digest?: string }): {
    readonly digest: string;
    readonly folders: readonly FolderSummary[];
  };
  /**
   * Returns the folders with changes that would stay unsent if the agent stopped at once. With `waits`, the agent first
   * spends a few seconds trying to send them.
   */
  unsentFolders(input: { readonly waits: boolean }): readonly FolderSummary[];
  folderDetails(input: InputWithFolder): FolderDetails;
  /**
   * Returns the directory that a folder of this name would use, and how many files it already has. `hasMore` means that
   * the counting stopped early.
   */
  folderPlace(input: FolderPlace & { readonly name: string; readonly obeysGitignore?: boolean }): {
    readonly directory: string;
    readonly files: number;
    readonly hasMore: boolean;
    /** The paths that `obeysGitignore` leaves out. */
    readonly ignored: PathSample;
  };
  /** Returns the folder's id. */
  shareFolder(
    input: FolderPlace & {
      readonly name: string;
      readonly poolId: string;
      readonly othersOnlyRead: boolean;
      readonly isKept?: boolean;
      /** `isBackedUp` defaults to true if the pool has a backup. */
      readonly isBackedUp?: boolean;
      /** `obeysGitignore` defaults to true. */
      readonly obeysGitignore?: boolean;
    },
  ): string;
  /** Fails with SHARED_FOLDER_NOT_EMPTY if the directory has files, unless `sharesExisting` is set. */
  joinFolder(
    input: InputWithFolder<
      FolderPlace & { readonly sharesExisting: boolean; readonly leftOut?: readonly string[] }
    >,
  ): void;
  /**
   * Returns the content of a folder that this device has not joined. `content` is omitted until a connected computer
   * has listed all of it.
   */
  previewFolder(input: InputWithFolder): {
    readonly content?: FolderSize & {
      readonly directories: readonly (FolderSize & { readonly path: string })[];
    };
  };
  /** Returns how much of a path is on this disk, and how much this device does not fetch. */
  folderSpace(input: InputWithFolder<{ readonly path?: string }>): {
    readonly here: FolderSize;
    readonly leftOut: FolderSize;
  };
  /** Fetches a path from now on or, with `isHere` false, frees its space. */
  keepInFolder(input: InputWithFolder<{ readonly path?: string; readonly isHere: boolean }>): {
    readonly keptFiles: number;
  };
  /** Returns the folder's ignore rules. If `text` is given, it replaces the rules first. */
  folderIgnoreRules(input: InputWithFolder<{ readonly text?: string }>): { readonly text: string };
  confirmFolderRules(input: InputWithFolder): void;
  setFolderKept(input: InputWithFolder<{ readonly isKept: boolean }>): void;
  setFolderBackedUp(input: InputWithFolder<{ readonly isBackedUp: boolean }>): void;
  /**
   * Returns the size of a joined `folder` or a chosen directory (`bytes`), and the free space in the pool backup
   * (`roomBytes`). `fit` is omitted if the servers do not report their free space.
   */
  backupFit(input: {
    readonly poolId: string;
    readonly folder?: string;
    readonly choice?: string;
    readonly obeysGitignore?: boolean;
  }): {
    readonly fit?: { readonly bytes: number; readonly roomBytes: number };
  };
  pauseFolder(input: InputWithFolder<{ readonly isPaused: boolean }>): void;
  /**
   * Resumes a folder that has stopped to ask its user, as after many files have vanished. `fetch` brings back what this
   * disk has lost, and `send` syncs the loss to the other devices. Fails if the folder's `question` has changed since.
   */
  answerFolder(
    input: InputWithFolder<{ readonly question: FolderQuestion; readonly how: 'fetch' | 'send' }>,
  ): void;
  /** Tells the agent where the user has moved the folder's directory. */
  findFolder(input: InputWithFolder<{ readonly choice: string }>): void;
  setFolderBin(input: InputWithFolder<{ readonly bytes: number }>): void;
  leaveFolder(input: InputWithFolder): void;
  /** Opens the file manager at the path, or at the nearest directory above it that exists. */
  showFolder(input: InputWithFolder<{ readonly path?: string }>): void;
  /** Brings back a deleted file or directory, or with `hash` that version of a file. */
  restoreInFolder(
    input: InputWithFolder<{ readonly path: string; readonly hash?: string }>,
  ): RestoredFiles;
  rewindFolder(
    input: InputWithFolder<{ readonly timeMs: number; readonly isDryRun: boolean }>,
  ): RestoredFiles;
  /** Stops waiting for content that no connected device has. */
  giveUpInFolder(input: InputWithFolder): void;
  /** `path` is the path of the conflict copy. */
  settleConflict(
    input: InputWithFolder<{ readonly path: string; readonly keep: 'original' | 'copy' | 'both' }>,
  ): void;
}
