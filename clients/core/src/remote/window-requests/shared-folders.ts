// What a window can ask about shared folders. A `folder` is its id, and a `path` lies inside it, with `/` between its names.

/** The most rows of a list that a window gets. A person finds further ones by their name. */
export const FOLDER_ROWS_MAX = 1_000;
/** The longest list of ignore rules that a window can save. */
export const IGNORE_RULES_CHARACTERS_MAX = 20_000;

/** docs/using/shared-folders.md explains them. */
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

/** Why a folder cannot go on without its person. */
export type FolderQuestion = 'emptied' | 'setBack' | 'missing' | 'failed' | 'binFull' | 'diskFull';

export interface FolderSummary {
  readonly id: string;
  readonly name: string;
  readonly poolId: string;
  readonly state: FolderState;
  /** What is shown. The first three stand for a folder that rests with `unsent` changes. `unchecked`: its backup does not answer. */
  readonly overall: 'sending' | 'unsent' | 'notBackedUp' | 'unchecked' | FolderState;
  readonly unsent?: {
    readonly changes: number;
    /** Omitted while they are being sent. */
    readonly reason?: 'noRoom' | 'tooLarge' | 'unreachable' | 'needsComputer';
    readonly isForBackup?: true;
  };
  /** The people whose devices have the folder and are online, apart from this device. */
  readonly people: readonly string[];
  /** Omitted if all members may write. A former member has an empty name. */
  readonly writers?: readonly string[];
  readonly isBackedUp?: true;
  /** Omitted for a folder that is only offered. */
  readonly here?: FolderHere;
}

export interface FolderHere {
  /** Only to be shown. */
  readonly directory: string;
  readonly isReadOnly: boolean;
  readonly files: number;
  readonly bytes: number;
  /** What is still to be fetched. Both are 0 on a device that fetches on demand. */
  readonly neededFiles: number;
  readonly neededBytes: number;
  /** The part of `neededBytes` that unfinished files have already. */
  readonly arrivedBytes: number;
  readonly conflicts: number;
  readonly problems: number;
  readonly hasSecondCopy: boolean;
  /** Changes with each change of a file, on whichever device. */
  readonly revision: number;
  readonly question?: FolderQuestion;
  /** Who says whether the pool's backup keeps it. `asked`: this person, who has not done so. Omitted without a backup, and for a reader. */
  readonly backupChoice?: 'asked' | 'theirs' | 'notTheirs';
  /** The reason of the state `failed`. */
  readonly failure?: string;
  readonly needsUpdate?: true;
  readonly needsWriter?: true;
  /** A device has sent changes that the mailbox lacks, and is off. */
  readonly needsSender?: true;
  /** Always-on devices keep a copy. */
  readonly isKept?: true;
  /** Another program syncs the directory too. */
  readonly hasOtherTool?: true;
  /** Another device has loosened these `.gitignore` files. Confirming that would share `withheld`. */
  readonly loosened?: { readonly files: SomePaths; readonly withheld: SomePaths };
}

interface SomePaths {
  readonly count: number;
  readonly first: readonly string[];
}

export interface FolderDetails {
  readonly devices: readonly FolderPeer[];
  /** The files that are gone or overwritten here, and whose loss has not been sent. `names` has the first few. */
  readonly heldBack: { readonly files: number; readonly names: readonly string[] };
  /** The losses that were sent before the folder paused itself. */
  readonly toldBefore?: { readonly files: number; readonly sinceMs: number };
  /** `lostFiles` have left the bin early, for lack of room. */
  readonly bin: { readonly bytesMax: number; readonly bytes: number; readonly lostFiles: number };
}

export interface FolderPeer {
  readonly id: string;
  readonly name?: string;
  readonly person: string;
  readonly isConnected: boolean;
  /** Omitted if unknown. */
  readonly lacks?: { readonly files: number; readonly bytes: number };
  readonly inStepMs?: number;
  readonly isStopped?: true;
  /** The changes of this device that it lacks wait in the mailbox or the backup. */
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
  /** Omitted if the history does not say who wrote this content. */
  readonly by?: FolderAuthorship;
}

/** The row of each list. */
export interface FolderLists {
  readonly folderChanges: FolderAuthorship & {
    readonly path: string;
    readonly action: 'added' | 'changed' | 'deleted' | 'renamed';
    readonly from?: string;
  };
  /** The content of the directory `path`, or with `words` the files anywhere in the folder. `isElsewhere`: it is not on this disk. */
  readonly folderFiles: FolderFile & {
    readonly kind: string;
    readonly isElsewhere?: true;
    readonly link?: string;
  };
  /** A deleted directory is one row, which has the number of its `files`. `isGone`: no connected device has the content. */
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
  /** The times to which the folder can go back. Each is the beginning of a run of changes by one device. */
  readonly folderMoments: FolderAuthorship & { readonly path: string; readonly files: number };
  /** `original` is omitted if the file that kept the name is gone. */
  readonly folderConflicts: { readonly copy: ConflictFile; readonly original?: ConflictFile };
  /** The `reason` is one of docs/reference/json.md, or `unshared` for a change on a device that only reads. */
  readonly folderProblems: { readonly path: string; readonly reason: string };
}

export interface FolderSize {
  readonly files: number;
  readonly bytes: number;
}

export interface FolderListing {
  readonly folder: string;
  /** How many rows are wanted, from the first. */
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

/** Where a shared folder is kept. `choice` is the id of a chosen directory; without it, the place is `~/Rockpool/NAME`. */
export interface FolderPlace {
  readonly choice?: string;
  /** Keeps the folder in a subdirectory of the chosen directory, named after the folder. */
  readonly isInside?: boolean;
}

type Of<Fields = unknown> = { readonly folder: string } & Fields;

type ListRequests = {
  readonly [Op in keyof FolderLists]: (input: FolderListing) => FolderPage<FolderLists[Op]>;
};

export interface FolderRequests extends ListRequests {
  /** With the `digest` of an earlier answer, it waits until something differs. */
  sharedFolders(input: { readonly digest?: string }): {
    readonly digest: string;
    readonly folders: readonly FolderSummary[];
  };
  /** The folders with changes that would stay behind if the agent stopped now. With `waits`, it first sends for a few seconds. */
  unsentFolders(input: { readonly waits: boolean }): readonly FolderSummary[];
  folderDetails(input: Of): FolderDetails;
  /** Where a folder of this name would lie, and how many files are there. With `hasMore`, counting has stopped early. */
  folderPlace(input: FolderPlace & { readonly name: string; readonly obeysGitignore?: boolean }): {
    readonly directory: string;
    readonly files: number;
    readonly hasMore: boolean;
    /** What `obeysGitignore` leaves out. */
    readonly ignored: SomePaths;
  };
  /** Returns the folder's id. */
  shareFolder(
    input: FolderPlace & {
      readonly name: string;
      readonly poolId: string;
      readonly othersOnlyRead: boolean;
      readonly isKept?: boolean;
      /** Default: true, if the pool has a backup. */
      readonly isBackedUp?: boolean;
      /** Default: true. */
      readonly obeysGitignore?: boolean;
    },
  ): string;
  /** Fails with SHARED_FOLDER_NOT_EMPTY if the directory has files, unless `sharesExisting` is set. */
  joinFolder(
    input: Of<
      FolderPlace & { readonly sharesExisting: boolean; readonly leftOut?: readonly string[] }
    >,
  ): void;
  /** What a folder that is only offered has. `content` is omitted until a connected computer has named all of it. */
  previewFolder(input: Of): {
    readonly content?: FolderSize & {
      readonly directories: readonly (FolderSize & { readonly path: string })[];
    };
  };
  /** What of a path is on this disk, and what this device does not fetch. */
  folderSpace(input: Of<{ readonly path?: string }>): {
    readonly here: FolderSize;
    readonly leftOut: FolderSize;
  };
  /** Fetches a path from now on or, with `isHere` false, frees its space. */
  keepInFolder(input: Of<{ readonly path?: string; readonly isHere: boolean }>): {
    readonly keptFiles: number;
  };
  /** With `text`, it replaces the rules first. */
  folderIgnoreRules(input: Of<{ readonly text?: string }>): { readonly text: string };
  confirmFolderRules(input: Of): void;
  setFolderKept(input: Of<{ readonly isKept: boolean }>): void;
  setFolderBackedUp(input: Of<{ readonly isBackedUp: boolean }>): void;
  /** The size of a joined `folder` or a chosen directory, and the room of the pool's backup. No `fit` if the servers do not tell that. */
  backupFit(input: {
    readonly poolId: string;
    readonly folder?: string;
    readonly choice?: string;
    readonly obeysGitignore?: boolean;
  }): {
    readonly fit?: { readonly bytes: number; readonly roomBytes: number };
  };
  pauseFolder(input: Of<{ readonly isPaused: boolean }>): void;
  /** `fetch` brings back what this disk has lost, and `send` accepts the losses. Fails if the folder has another question by now. */
  answerFolder(
    input: Of<{ readonly question: FolderQuestion; readonly how: 'fetch' | 'send' }>,
  ): void;
  /** Names the place to which the person has moved the directory. */
  findFolder(input: Of<{ readonly choice: string }>): void;
  setFolderBin(input: Of<{ readonly bytes: number }>): void;
  leaveFolder(input: Of): void;
  /** Opens the file manager at the path, or at the nearest directory above it that exists. */
  showFolder(input: Of<{ readonly path?: string }>): void;
  /** Brings back a deleted file or directory, or with `hash` that version of a file. */
  restoreInFolder(input: Of<{ readonly path: string; readonly hash?: string }>): RestoredFiles;
  rewindFolder(input: Of<{ readonly timeMs: number; readonly isDryRun: boolean }>): RestoredFiles;
  /** Stops waiting for content that no connected device has. */
  giveUpInFolder(input: Of): void;
  /** `path` is that of the conflict copy. */
  settleConflict(
    input: Of<{ readonly path: string; readonly keep: 'original' | 'copy' | 'both' }>,
  ): void;
}
