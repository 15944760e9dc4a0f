// What a pool's conversation consists of, as the clients show it.

import type { ErrorCode } from '@rockpool/protocol';

export type Id = string;

export interface PersonView {
  readonly userId: Id;
  readonly name: string;
  /** The name with four characters of the id, if somebody else has the same one. Clients show it in place of `name`. */
  readonly distinctName?: string;
  /** Hue of the person's colour, in degrees. */
  readonly hue: number;
  /** The name is generated from the id, because the person has chosen none or it has not arrived yet. */
  readonly hasInventedName?: boolean;
  /** The name has not arrived yet. */
  readonly isNameUnknown?: boolean;
}

interface EntryBase {
  readonly id: Id;
  readonly author: PersonView;
  /** The device that wrote the entry; empty for entries from the pool's chain. */
  readonly deviceId: Id;
  readonly mine: boolean;
  /** Time of the author's hybrid logical clock. */
  readonly timeMs: number;
  /** How many other devices are known to store the entry. Of this person's whisper: only those of its recipient. */
  readonly heldByOthers: number;
  /** The entry was stored on this device before the engine started. */
  readonly wasStored?: boolean;
  /** It is dated before the pool's `joinedMs` only because its author's clock is behind. */
  readonly isAfterJoining?: true;
}

/** The message that another one answers. It has no fields while that is not on this device. */
export interface Quote {
  readonly entryId?: Id;
  readonly author?: PersonView;
  readonly kind?: 'text' | 'file' | 'retracted';
  /** The beginning of the text, or the name of the file. */
  readonly text?: string;
}

/** What a text and a file can have. */
export interface Aggregations {
  readonly replyTo?: Quote;
  /**
   * The members whom the author has tagged. Texts that were stored without tags mention people only by `@` and the name in the
   * text.
   */
  readonly mentions?: readonly Id[];
  /** The only member who can read it, beside the author. */
  readonly whisperTo?: PersonView;
  /** Its text cannot be edited, because others answer it as it is. */
  readonly isFixed?: true;
  /** Stands for its text in quotes, copies and notifications, because notes have changed what it says. */
  readonly shortText?: string;
  /** The author wrote or edited it while silenced, or while only owners could write. It is not counted as unread. */
  readonly isUnpermitted?: true;
  /** It, or its newest edit, came here before its author was removed, but the remover lacked it. Others may not see it. */
  readonly isUnconfirmed?: true;
}

export interface TextVersion {
  readonly text: string;
  readonly timeMs: number;
}

export interface TextEntry extends EntryBase, Aggregations {
  readonly kind: 'text';
  /** The newest version. */
  readonly text: string;
  /** If it was edited: the original and the newest edits, oldest first. The last one is `text`. */
  readonly versions?: readonly TextVersion[];
  /** If this person has edited it: the record of the newest edit, written like the id of an entry. */
  readonly editId?: Id;
}

/** A text or file that its author or an owner has deleted. */
export interface RetractedEntry extends EntryBase {
  readonly kind: 'retracted';
  /** The owner who did that, unless it was the author. */
  readonly by?: PersonView;
  /** If this person did that: the number of the pool's devices that are not known to have deleted it. */
  readonly unreached?: number;
}

export type TransferState = 'waiting' | 'receiving' | 'complete' | 'failed';

export interface FileEntry extends EntryBase, Aggregations {
  readonly kind: 'file';
  readonly name: string;
  readonly size: number;
  readonly mediaType: string;
  /** The file is the archive of a folder, which `openFolder` reads. `name` above is that of the archive. */
  readonly folder?: { readonly name: string; readonly files: number };
  readonly transfer: {
    readonly state: TransferState;
    /** Only while waiting: a connected device has the file, but other files are downloaded first. */
    readonly queued?: true;
    /** Only while waiting: nothing arrives before `fetchFile` is called. */
    readonly onRequest?: true;
    /** Only with `onRequest`: the person stopped the download, and a part is here. */
    readonly isPaused?: true;
    /** Only with `onRequest`: the original that this device offered was moved, changed or deleted. */
    readonly isOriginalLost?: true;
    /** What this device has of the file is still being read from its store, so `state` is not known yet. */
    readonly isLoading?: true;
    /** It would come, or go on, if this device had more free space. */
    readonly lacksSpace?: true;
    /** Names of the people whose connected devices have too little free space for it; omitted if there is none. */
    readonly withoutSpace?: readonly string[];
    /** The content is the original, which takes no space in Rockpool. */
    readonly isOriginal?: true;
    /** The person has chosen to keep it on this device. */
    readonly isKept?: true;
    /** This device offered it, and no recipient has had all of it yet. */
    readonly isUnsent?: true;
    /** Unless it is complete here: the people with a connected device that has all of it; omitted if there is none. */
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
    /** Devices with the complete file, including this one. */
    readonly completeOn: number;
    /** The devices with the complete file, other than this one. */
    readonly holders?: readonly Id[];
    /** Progress at the recipients: other people's devices, or the author's own if nobody else is in the pool. */
    readonly delivery: {
      /** Recipients' devices with the complete file. At least 1 once one has had what this device offered. */
      readonly devices: number;
      /** Bytes on the recipient's device that has most of the file. */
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
  /** The id of the invite that they used. */
  readonly inviteId?: Id;
}

/** A member changed their name. */
export interface RenameEntry extends EntryBase {
  readonly kind: 'renamed';
  readonly nameBefore: string;
  /** The name chosen at that time. `author` has the current one. */
  readonly name: string;
}

/** The author left or was removed, became an owner, or is no owner any more. */
export interface MembershipEntry extends EntryBase {
  readonly kind: 'membership';
  readonly change: 'ended' | 'owner' | 'member';
  /** Who made the change; the author, if this is undefined. */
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
  /** That of `silence` is `on` or `off`, and that of `folder` a `FolderTransition`. */
  readonly value: string;
  /** Only with `folder`: its name. */
  readonly folder?: string;
  /** Only with `silence`. */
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
