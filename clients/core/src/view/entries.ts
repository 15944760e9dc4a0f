// The types of the entries in a pool's conversation, as the clients show them.

import type { ErrorCode } from '@rockpool/protocol';

export type Id = string;

export interface PersonView {
  readonly userId: Id;
  readonly name: string;
  /**
   * The name plus four characters of the user id, set if somebody else has the same name. Clients show this in place of
   * `name`.
   */
  readonly distinctName?: string;
  /** Hue of the person's colour, in degrees. */
  readonly hue: number;
  /** True if the name is generated from the id, because the person has chosen no name or the name has not arrived yet. */
  readonly hasInventedName?: boolean;
  /** True if the person's name has not arrived yet. */
  readonly isNameUnknown?: boolean;
}

interface EntryBase {
  readonly id: Id;
  readonly author: PersonView;
  /** The device that wrote the entry; empty for entries from the pool's chain. */
  readonly deviceId: Id;
  readonly mine: boolean;
  /** The time of the entry, by the author's hybrid logical clock. */
  readonly timeMs: number;
  /** How many other devices are known to store the entry. For a whisper by this person, only the recipient's devices count. */
  readonly heldByOthers: number;
  /** The entry was stored on this device before the engine started. */
  readonly wasStored?: boolean;
  /** True if the entry is dated before the pool's `joinedMs` only because its author's clock is behind. */
  readonly isAfterJoining?: true;
}

/** The message that a reply refers to. All fields are omitted while that message is not on this device. */
export interface Quote {
  readonly entryId?: Id;
  readonly author?: PersonView;
  readonly kind?: 'text' | 'file' | 'retracted';
  /** The beginning of the text, or the name of the file. */
  readonly text?: string;
}

/** The optional fields that text entries and file entries share. */
export interface Aggregations {
  readonly replyTo?: Quote;
  /** The members whom the author has mentioned. If this is omitted, clients look for `@name` in the text instead. */
  readonly mentions?: readonly Id[];
  /** For a whisper, the only member besides the author who can read the message. */
  readonly whisperTo?: PersonView;
  /** True if the text cannot be edited, because other people's answers depend on its wording. */
  readonly isFixed?: true;
  /** Used instead of the text in quotes, copies and notifications if that is outdated, as for a cancelled event. */
  readonly shortText?: string;
  /**
   * True if the author wrote or edited the message while silenced, or while only owners could write. Such a message is
   * not counted as unread.
   */
  readonly isUnpermitted?: true;
  /**
   * True if the message or its newest edit arrived here before its author was removed, but the remover did not have it.
   * Other members may not see it.
   */
  readonly isUnconfirmed?: true;
}

export interface TextVersion {
  readonly text: string;
  readonly timeMs: number;
}

export interface TextEntry extends EntryBase, Aggregations {
  readonly kind: 'text';
  /** The newest version of the text. */
  readonly text: string;
  /** For an edited text, the original and the newest edits, oldest first. The last version equals `text`. */
  readonly versions?: readonly TextVersion[];
  /** The id of the newest edit's record, in the format of an entry id. Set only if this person has edited the text. */
  readonly editId?: Id;
}

/** A text or file that its author or an owner has deleted. */
export interface RetractedEntry extends EntryBase {
  readonly kind: 'retracted';
  /** The owner who deleted the message. Omitted if the author deleted it. */
  readonly by?: PersonView;
  /** The number of the pool's devices that are not known to have deleted the message. Set only if this person deleted it. */
  readonly unreached?: number;
}

export type TransferState = 'waiting' | 'receiving' | 'complete' | 'failed';

export interface FileEntry extends EntryBase, Aggregations {
  readonly kind: 'file';
  readonly name: string;
  readonly size: number;
  readonly mediaType: string;
  /** Set if the file is the archive of a folder, which `openFolder` reads. The entry's own `name` is the archive's name. */
  readonly folder?: { readonly name: string; readonly files: number };
  readonly transfer: {
    readonly state: TransferState;
    /** True if a connected device has the file, but other files are downloaded first. Set only in the state `waiting`. */
    readonly queued?: true;
    /** True if the download does not start until `fetchFile` is called. Set only in the state `waiting`. */
    readonly onRequest?: true;
    /** True if the person stopped the download after a part of the file had arrived. Set only with `onRequest`. */
    readonly isPaused?: true;
    /** True if the original file that this device offered was moved, changed or deleted. Set only with `onRequest`. */
    readonly isOriginalLost?: true;
    /** True while this device is still checking which blocks of the file it stores, so `state` is not known yet. */
    readonly isLoading?: true;
    /** True if the download would start or continue if this device had more free space. */
    readonly lacksSpace?: true;
    /** The names of the people whose connected devices have too little free space for the file. Omitted if there are none. */
    readonly withoutSpace?: readonly string[];
    /** True if the content is read from the original file, and so uses no space in Rockpool's store. */
    readonly isOriginal?: true;
    /** True if the person has chosen to keep the file on this device. */
    readonly isKept?: true;
    /** True if this device offered the file, and no recipient has received all of it yet. */
    readonly isUnsent?: true;
    /**
     * The number of people with a connected device that has the whole file. Omitted if there are none, or if the file
     * is complete here.
     */
    readonly peopleOnline?: number;
    /** Bytes of verified blocks on this device. */
    readonly bytesHeld: number;
    readonly bytesPerSecond: number;
    readonly secondsLeft?: number;
    /** Names of the people whose devices sent the file here, or received it from here. */
    readonly sources: readonly string[];
    /** File bytes that went through a relay server. */
    readonly bytesThroughServer: number;
    /** A member's device has relayed at least a part. */
    readonly isThroughMember?: true;
    /** The number of devices that have the complete file, including this device. */
    readonly completeOn: number;
    /** The devices with the complete file, other than this one. */
    readonly holders?: readonly Id[];
    /** Progress at the recipients: other people's devices, or the author's own if nobody else is in the pool. */
    readonly delivery: {
      /**
       * The number of recipients' devices that have the complete file. For a file that this device offered, the number
       * stays at least 1 after the first delivery.
       */
      readonly devices: number;
      /** The most bytes of the file that any one recipient's device has. */
      readonly bytes: number;
    };
    /** Bytes that this device has sent to others. */
    readonly bytesSent: number;
    readonly failure?: ErrorCode | 'STORE_FULL' | 'STORE_NO_FILES' | 'DEVICE_FAILED';
  };
}

/** A member joined, according to the pool's chain. */
export interface JoinEntry extends EntryBase {
  readonly kind: 'joined';
  /** The id of the invite that the member used. */
  readonly inviteId?: Id;
}

/** A member changed their name. */
export interface RenameEntry extends EntryBase {
  readonly kind: 'renamed';
  readonly nameBefore: string;
  /** The name that the member chose at that time. `author` has the current name. */
  readonly name: string;
}

/** The author left or was removed, became an owner, or is no owner any more. */
export interface MembershipEntry extends EntryBase {
  readonly kind: 'membership';
  readonly change: 'ended' | 'owner' | 'member';
  /** The person who made the change. Undefined if the author made it. */
  readonly by?: PersonView & { readonly isMe: boolean };
}

/** The author changed a rule, the pool's name or a shared folder, or whether a member is silenced. */
export interface SettingEntry extends EntryBase {
  readonly kind: 'setting';
  readonly key:
    | 'writers'
    | 'history'
    | 'confirmations'
    | 'keptDays'
    | 'name'
    | 'silence'
    | 'folder';
  /** The new value of the setting: `on` or `off` for the key `silence`, and a `FolderTransition` for the key `folder`. */
  readonly value: string;
  /** The shared folder's name. Set only for the key `folder`. */
  readonly folder?: string;
  /** The member who was silenced or may write again. Set only for the key `silence`. */
  readonly whom?: PersonView & { readonly isMe: boolean };
}

export type FolderTransition =
  | 'started'
  | 'startedReadOnly'
  | 'ended'
  | 'broughtBack'
  | 'takenOut'
  | 'backedUp';

/** A member wrote something of a kind that only a newer version can show. */
export interface UnreadableEntry extends EntryBase {
  readonly kind: 'unreadable';
}

export type Entry =
  | TextEntry
  | FileEntry
  | RetractedEntry
  | JoinEntry
  | RenameEntry
  | MembershipEntry
  | SettingEntry
  | UnreadableEntry;
