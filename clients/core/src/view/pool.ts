// What a user interface shows of a pool and its members.

import type { Worded } from '../base/text/wording.ts';
import type { DeviceKind } from './account.ts';
import type { Entry, FileEntry, Id, PersonView } from './entries.ts';
import type { PoolBackup, PoolMailbox } from './mailbox.ts';

/**
 * How this device reaches another device. `relayed`: through a TURN server or a member's device, neither of which can
 * read the data. `indirect`: the device is online but reached through other devices, because a large pool is not a full
 * mesh.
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
  /** Omitted while the device's name is not known. */
  readonly name?: string;
  readonly kind: DeviceKind;
  readonly isThis: boolean;
  readonly path: Path;
  /** The member's device that relays the connection, if `path` is `relayed`. Omitted if a TURN server relays it. */
  readonly throughDeviceId?: Id;
  readonly roundTripMs?: number;
  /** True if the device is connected, but has recently failed to send most of the files that it offered to this device. */
  readonly isSilent?: true;
  /** The software version that the device last reported. It stays known while the device is offline. */
  readonly version?: string;
  /** The abilities that the device lacks. `chats` means that it is set not to join private chats automatically. */
  readonly lacks?: readonly 'chats'[];
  /** Why the attempts to connect have failed so far, if `path` is `unreachable`. The attempts continue. */
  readonly error?: PathError;
}

/**
 * The quota and state of this device as a relay, which forwards encrypted data between devices that have no direct path
 * to each other.
 */
export interface Relaying {
  readonly bytesPerDay: number;
  /** The bytes that were relayed since the day began, in UTC. */
  readonly usedBytes: number;
  /** When the next UTC day begins and `usedBytes` is reset. */
  readonly resetMs: number;
  /** Why this device is not relaying. `off` means that the quota is 0. */
  readonly pause?: 'off' | 'usedUp' | 'metered' | 'battery';
  /** The pairs of devices that are connected through this one. */
  readonly pairs: readonly { readonly poolId: Id; readonly deviceIds: readonly [Id, Id] }[];
}

export interface MemberView extends PersonView {
  readonly role: 'owner' | 'member';
  readonly isMe: boolean;
  /** The id of the invite with which the member joined. The pool's founder has none. */
  readonly inviteId?: Id;
  /** True if this person may remove the member or, if the member is an owner, demote them. */
  readonly isRemovable: boolean;
  readonly online: boolean;
  /** The name is the one that the person chose for this pool. */
  readonly hasAlias?: true;
  /**
   * True if the servers report that the member's account is deleted. The account has no devices, and stays a member
   * until an owner removes it.
   */
  readonly isDeleted?: true;
  readonly devices: readonly DeviceView[];
}

/** An invite that can still be used. */
export interface OpenInviteView {
  readonly id: Id;
  readonly usesLeft: number;
  readonly expiryMs: number;
}

/** A problem with the signed log of an account or of the pool's membership, and how serious it is. */
export type Alarm = Worded<'message'> & {
  readonly level: 'notice' | 'check' | 'stop';
  readonly message: string;
  /** True if the alarm is caused by a statement that a newer version of Rockpool wrote. */
  readonly needsUpdate?: true;
};

export interface UnconfirmedMessage {
  readonly kind: 'text' | 'file' | 'edit' | 'deletion';
  /**
   * Depending on `kind`: the text, the file's name, the edited text, or the name of the deleted message's author. Long
   * values are shortened.
   */
  readonly text: string;
  readonly timeMs: number;
  /** For a deletion, the time at which the deleted message was written. */
  readonly writtenMs?: number;
}

/**
 * Asks the user whether to keep messages from a removed member or a lost device. The person who made the removal did
 * not have these messages, but somebody else reports them. The signatures are valid, but whoever has the removed keys
 * could have written the messages afterwards, in collusion with the person who reports them. See `decideUnconfirmed`.
 */
export interface UnconfirmedQuestion {
  readonly id: string;
  /** The person whose keys signed the messages. */
  readonly person: PersonView;
  /**
   * True if the messages come from a device that `person` has revoked, so a thief may have written them. Otherwise they
   * come from a member who was removed or has left.
   */
  readonly isOfLostDevice?: true;
  /** The people whose devices store the messages. Empty if the messages come from the mailbox. */
  readonly witnesses: readonly PersonView[];
  /** The oldest message comes first. */
  readonly messages: readonly UnconfirmedMessage[];
  /**
   * The number of unconfirmed messages, whispers, deletions, reactions and drawings that are not in `messages`. Votes
   * and pins are counted only if there is nothing else.
   */
  readonly more: number;
  /**
   * The pool rules that the unconfirmed records set. The rules become permanent only if the records are kept. Omitted
   * if there are none.
   */
  readonly rules?: Partial<PoolRules>;
  /** Whether the unconfirmed records turn the mailbox on or off. Omitted if they do neither. */
  readonly hasMailbox?: boolean;
  /** The name that the unconfirmed records give the pool. */
  readonly poolName?: string;
}

/**
 * A `muted` person's messages count as read. A `blocked` person's messages are also hidden, and their files are
 * downloaded only on request.
 */
export type Ignored = 'muted' | 'blocked';

/** Somebody whom this person has muted or blocked in a pool, including a former member. */
export interface IgnoredPerson extends PersonView {
  readonly how: Ignored;
}

/**
 * The delivery status of this person's newest messages for one recipient: another member or, in the person's own pool,
 * another device.
 */
export interface Delivery {
  readonly id: Id;
  readonly name: string;
  /** The number of texts and file offers that no device of the recipient is known to have. */
  readonly waiting: number;
  /** For each log in which this person wrote one of the newest entries: how many of its records the recipient has. */
  readonly lengths?: Readonly<Record<string, number>>;
  /** The recipient may be denied the messages from before this time. Set even if none of them is undelivered. */
  readonly hiddenBeforeMs?: number;
}

/** The rules of a pool, which its owners set. */
export interface PoolRules {
  /** With `owners`, members can still react, and whisper to owners. */
  readonly writers: 'everybody' | 'owners';
  /** Which messages new members receive: all, or only those written after they joined. */
  readonly history: 'all' | 'sinceJoining';
  /**
   * How many owners must confirm a message as important, including the owner who marks it. The range is 1 to
   * CONFIRMATIONS_MAX.
   */
  readonly confirmations: number;
  /**
   * Messages older than this many days are deleted on all devices, with their files. 0 means never; the maximum is
   * KEPT_DAYS_MAX.
   */
  readonly keptDays: number;
  /** The members who may only read, vote, and whisper to owners. Omitted until `setSilenced` has been used. */
  readonly silenced?: readonly Id[];
}

/** An older section of a long history. Calling `showFrom` with `olderMs` or `newerMs` adds the entries on that side. */
export interface EarlierView {
  /** The oldest entry comes first. */
  readonly entries: readonly Entry[];
  /** The time of the message just before this section. Omitted if the section begins the history. */
  readonly olderMs?: number;
  /** The time of the message just after this section. Omitted if the pool's `entries` follow without a gap. */
  readonly newerMs?: number;
}

export interface PoolView extends Worded<'name'> {
  readonly id: Id;
  readonly name: string;
  /** True if the name is generated from the id, because the pool has no name or the name has not arrived yet. */
  readonly hasInventedName?: boolean;
  readonly hue: number;
  /** Omitted while DEFAULT_RULES apply. */
  readonly rules?: PoolRules;
  /** This device deletes messages and files that are older than this many days. */
  readonly keptDaysHere?: number;
  /** When the pool was made, by the servers' time. */
  readonly createdMs?: number;
  /** When this person last joined, by the servers' time. */
  readonly joinedMs?: number;
  /** The role that this person has when acting from this device. */
  readonly role: 'owner' | 'member';
  readonly members: readonly MemberView[];
  /**
   * True if `entries` and `files` contain only what the list of pools needs. Showing the pool wakes it. Set only with
   * `Platform.poolsSleep`.
   */
  readonly isAsleep?: true;
  /** The newest entries, oldest first. */
  readonly entries: readonly Entry[];
  /** Entries that have arrived since the previous view, but are too old to be among `entries`. */
  readonly late?: readonly Entry[];
  /** True if there may be older entries, which are either still loading or must be requested with `showOlder`. */
  readonly hasOlder?: boolean;
  /** The section of older history to which `showFrom` last jumped. */
  readonly earlier?: EarlierView;
  /** Older entries or offers of files are being read from this device's storage. */
  readonly isReading?: boolean;
  /** All file entries that have been read so far, however old. */
  readonly files: readonly FileEntry[];
  /** True if `files` may lack old files that need no further transfer. `readOlderFiles` adds those files. */
  readonly hasOlderFiles?: true;
  /**
   * The offline devices that may have newer messages, because this device has not connected to them since it came
   * online. Omitted if there are none, or if this device has connected to an always-on device.
   */
  readonly unheard?: readonly Id[];
  /** Roughly how many entries exist on other devices and are not stored here yet. A small backlog is not detected. */
  readonly missing?: number;
  /** Omitted while the mailbox is off for this pool and has no mail waiting. */
  readonly mailbox?: PoolMailbox;
  /** Omitted until an owner has turned the backup on for the first time, or has turned the mailbox off. */
  readonly backup?: PoolBackup;
  /** Messages from before this time have left the mailbox, with their receipts. Set only while the backup is on. */
  readonly mailEndedMs?: number;
  /** The number of other people's entries that the person has not seen on any device. */
  readonly unread: number;
  /** The unread ranges of seqs, by log key. Use `isUnread` to test an entry. Omitted if nothing is unread. */
  readonly unreadRuns?: Readonly<Record<string, readonly (readonly [from: number, to: number])[]>>;
  /** Omitted if this person wrote none of the newest entries, and in pools of over 100 people. */
  readonly delivery?: readonly Delivery[];
  /** The keys are user ids. */
  readonly ignored: Readonly<Record<Id, IgnoredPerson>>;
  readonly invites: readonly OpenInviteView[];
  readonly alarm?: Alarm;
  /** The questions about unconfirmed messages that this person should decide. Omitted if there are none. */
  readonly unconfirmed?: readonly UnconfirmedQuestion[];
}
