// What a user interface shows of a pool and its members.

import type { Worded } from '../base/text/wording.ts';
import type { DeviceKind } from './account.ts';
import type { Entry, FileEntry, Id, PersonView } from './entries.ts';
import type { PoolBackup, PoolMailbox } from './mailbox.ts';

/**
 * `relayed`: connected through a TURN server or a member's device, which cannot read the data. `indirect`: online, but
 * reached through other devices, because a large pool is no full mesh.
 */
export type Path = 'direct' | 'relayed' | 'indirect' | 'connecting' | 'unreachable' | 'offline';

export type PathErrorCode =
  | 'ownBlocked'
  | 'otherBlocked'
  | 'noAnswer'
  | 'strictRouters'
  | 'noPath'
  | 'noRelay'
  | 'relaySilent';

export interface PathError extends Worded<'reason' | 'help'> {
  readonly code: PathErrorCode;
  readonly reason: string;
  readonly help: string;
}

export interface DeviceView {
  readonly deviceId: Id;
  /** Omitted while it is not known. */
  readonly name?: string;
  readonly kind: DeviceKind;
  readonly isThis: boolean;
  readonly path: Path;
  /** The device of a member that relays, if `path` is `relayed`. Without it, a TURN server does. */
  readonly throughDeviceId?: Id;
  readonly roundTripMs?: number;
  /** It is connected, and has lately not sent most of the files that it offered to this device. */
  readonly isSilent?: true;
  /** As the device has named it, also while it is away. */
  readonly version?: string;
  /** Present if the device is set to join no private chat by itself. */
  readonly lacks?: readonly 'chats'[];
  /** Why attempts to connect have failed so far, if `path` is `unreachable`. They continue. */
  readonly error?: PathError;
}

/** What this device passes on, encrypted, between devices that have no direct path to each other. */
export interface Relaying {
  readonly bytesPerDay: number;
  /** The bytes that were relayed since the day began, in UTC. */
  readonly usedBytes: number;
  /** When the next day begins. */
  readonly resetMs: number;
  /** Why it relays nothing now. `off`: the quota is 0. */
  readonly pause?: 'off' | 'usedUp' | 'metered' | 'battery';
  /** The pairs of devices that are connected through this one. */
  readonly pairs: readonly { readonly poolId: Id; readonly deviceIds: readonly [Id, Id] }[];
}

export interface MemberView extends PersonView {
  readonly role: 'owner' | 'member';
  readonly isMe: boolean;
  /** The id of the invite with which they joined. The pool's founder has none. */
  readonly inviteId?: Id;
  /** This person may remove the member, and lower them if they are an owner. */
  readonly isRemovable: boolean;
  readonly online: boolean;
  /** The name is the one that the person chose for this pool. */
  readonly hasAlias?: true;
  /** The servers say that the account is deleted. It has no devices, and stays a member until an owner removes it. */
  readonly isDeleted?: true;
  readonly devices: readonly DeviceView[];
}

/** An invite that can still be used. */
export interface OpenInviteView {
  readonly id: Id;
  readonly usesLeft: number;
  readonly expiryMs: number;
}

/** How serious a problem with a chain is. */
export type Alarm = Worded<'message'> & {
  readonly level: 'notice' | 'check' | 'stop';
  readonly message: string;
  /** The cause is a statement of a newer version. */
  readonly needsUpdate?: true;
};

export interface UnconfirmedMessage {
  readonly kind: 'text' | 'file' | 'edit' | 'deletion';
  /** The text, the name of the file, the new text, or the name of the deleted message's author. A long one is shortened. */
  readonly text: string;
  readonly timeMs: number;
  /** Of a deletion: when the deleted message was written. */
  readonly writtenMs?: number;
}

/**
 * Somebody received messages of a removed member or lost device that the remover did not have. The signatures are valid, but
 * whoever has the removed keys could have written them afterwards, together with a witness. See `decideUnconfirmed`.
 */
export interface UnconfirmedQuestion {
  readonly id: string;
  /** Whose keys signed them. */
  readonly person: PersonView;
  /** They are from a device that `person` has shut out, so a thief may have written them. Otherwise from a member who was removed or has left. */
  readonly isOfLostDevice?: true;
  /** The people whose devices hold them. Empty if they come from the mailbox. */
  readonly witnesses: readonly PersonView[];
  /** The oldest first. */
  readonly messages: readonly UnconfirmedMessage[];
  /** The number of further messages, whispers, deletions, reactions and drawings. If there is nothing else, also of votes and pins. */
  readonly more: number;
  /** The rules that they set, which count for good only if they are kept. Omitted if there are none. */
  readonly rules?: Partial<PoolRules>;
  /** Whether they turn the mailbox on or off. Omitted if they do neither. */
  readonly hasMailbox?: boolean;
  /** The name that they give the pool. */
  readonly poolName?: string;
}

/** `muted`: counts as read. `blocked`: also hidden, and files come on request only. */
export type Ignored = 'muted' | 'blocked';

/** Whom this person muted or blocked in a pool, even if they are no member any more. */
export interface IgnoredPerson extends PersonView {
  readonly how: Ignored;
}

/** How far this person's newest messages have come to another member or, in the person's own pool, to another device. */
export interface Delivery {
  readonly id: Id;
  readonly name: string;
  /** Texts and offers of files that no device of the recipient is known to have. */
  readonly waiting: number;
  /** For each log in which this person wrote one of the newest entries: how many of its records the recipient has. */
  readonly lengths?: Readonly<Record<string, number>>;
  /** The pool's rules may hide messages from before this time from the recipient, also if none of them waits. */
  readonly hiddenBeforeMs?: number;
}

/** Set by the pool's owners. */
export interface PoolRules {
  /** With `owners`, members can still react, and whisper to owners. */
  readonly writers: 'everybody' | 'owners';
  /** What people get who join from now on: all messages, or those written after they joined. */
  readonly history: 'all' | 'sinceJoining';
  /** How many owners make a message important, including the one who marks it. From 1 to CONFIRMATIONS_MAX. */
  readonly confirmations: number;
  /** Older messages and their files are deleted on all devices. 0: never; at most KEPT_DAYS_MAX. */
  readonly keptDays: number;
  /** These members only read, vote, and whisper to owners. Omitted until `setSilenced` was used. */
  readonly silenced?: readonly Id[];
}

/** A part of a long history. `showFrom` with one of its times adds the entries on that side. */
export interface EarlierView {
  /** Oldest first. */
  readonly entries: readonly Entry[];
  /** The time of the message before them. Omitted if they begin the history. */
  readonly olderMs?: number;
  /** The time of the message after them. Omitted if the pool's `entries` follow without a gap. */
  readonly newerMs?: number;
}

export interface PoolView extends Worded<'name'> {
  readonly id: Id;
  readonly name: string;
  /** The name is generated from the id, because the pool has none or it has not arrived yet. */
  readonly hasInventedName?: boolean;
  readonly hue: number;
  /** Omitted while DEFAULT_RULES count. */
  readonly rules?: PoolRules;
  /** This device deletes older messages and files. */
  readonly keptDaysHere?: number;
  /** When the pool was made, by the servers' time. */
  readonly createdMs?: number;
  /** When this person last joined, by the servers' time. */
  readonly joinedMs?: number;
  /** What this person may do from this device. */
  readonly role: 'owner' | 'member';
  readonly members: readonly MemberView[];
  /** Only with `Platform.poolsSleep`: `entries` and `files` have just what a list of pools needs. Showing the pool wakes it. */
  readonly isAsleep?: true;
  /** The newest entries, oldest first. */
  readonly entries: readonly Entry[];
  /** Entries that have arrived since the view before, but are too old to be among `entries`. */
  readonly late?: readonly Entry[];
  /** There may be older entries. They are still being read from the store, or `showOlder` adds them. */
  readonly hasOlder?: boolean;
  /** Entries before `entries`, at the place to which `showFrom` has led last. */
  readonly earlier?: EarlierView;
  /** Older entries or offers of files are being read from this device's storage. */
  readonly isReading?: boolean;
  /** All file entries that have been read so far, however old. */
  readonly files: readonly FileEntry[];
  /** `files` may lack old files for which nothing is left to do. `readOlderFiles` adds them. */
  readonly hasOlderFiles?: true;
  /**
   * Devices that may have newer messages: they are offline, and this one has not met them since it came online. Omitted if
   * there are none, or it has met an always-on device.
   */
  readonly unheard?: readonly Id[];
  /** About so many entries exist on other devices and are not stored here yet. Short gaps are not known. */
  readonly missing?: number;
  /** Omitted while it is off and nothing waits there. */
  readonly mailbox?: PoolMailbox;
  /** Omitted until an owner has turned it on for the first time, or has turned the mailbox off. */
  readonly backup?: PoolBackup;
  /** While the backup is on: messages from before this time have left the mailbox, and so have their receipts. */
  readonly mailEndedMs?: number;
  /** Entries of others that the person has seen on no device. */
  readonly unread: number;
  /** Tells `isUnread` which entries are unread. Omitted if there are none. */
  readonly unreadRuns?: Readonly<Record<string, readonly (readonly [from: number, to: number])[]>>;
  /** Omitted if this person wrote none of the newest entries, and in pools of over 100 people. */
  readonly delivery?: readonly Delivery[];
  /** By user id. */
  readonly ignored: Readonly<Record<Id, IgnoredPerson>>;
  readonly invites: readonly OpenInviteView[];
  readonly alarm?: Alarm;
  /** What this person should rule on. Omitted if there is nothing. */
  readonly unconfirmed?: readonly UnconfirmedQuestion[];
}
