// Defines the messages, events and other facts about pools that programs receive, both as JSON lines and from the
// library.

import type { ActionTypes } from './action-types.ts';

/** A pool or a person. */
export interface Named {
  readonly id: string;
  readonly name: string;
  /** Set for a person if another member of the pool has the same name. */
  readonly isNameShared?: true;
}

/** The fields that all entries of a pool have in common. */
export interface EntryFacts {
  readonly pool: Named;
  /** The author of a message, or the member whom the entry is about. */
  readonly from: Named;
  /** The entry's id, which is the same on all devices. */
  readonly entry: string;
  /** The entry's time, in milliseconds since 1970. */
  readonly timeMs: number;
}

export interface MessageFacts extends EntryFacts {
  /** Eight characters that can be typed instead of `entry`. */
  readonly shortId: string;
  /** True if the agent's person wrote the message, on any of their devices. */
  readonly isMine: boolean;
  /** True if the message was written through this agent. A program that answers messages should skip such messages. */
  readonly isFromThisDevice: boolean;
  /** The message that this message replies to. The object is empty while that message is not on this device. */
  readonly replyTo?: { readonly entry?: string; readonly shortId?: string };
  /** The only member, apart from the author, who can read the message. */
  readonly whisperTo?: Named;
  readonly reactions?: readonly { readonly emoji: string; readonly count: number }[];
  readonly mentionsMe?: true;
  /** Set if the author has forwarded what somebody else wrote. */
  readonly isForwarded?: true;
  readonly isPinned?: true;
  /** Set if enough owners have marked the message as important. */
  readonly isImportant?: true;
  /** Set if only owners were allowed to write, and the author was not an owner. */
  readonly isUnpermitted?: true;
}

export interface TextMessage extends MessageFacts {
  readonly event: 'message';
  /** The newest version of the text. */
  readonly text: string;
  /** The time of the newest edit. */
  readonly editedMs?: number;
}

export interface FileMessage extends MessageFacts {
  readonly event: 'file';
  readonly name: string;
  /** The size in bytes. */
  readonly size: number;
  readonly mediaType: string;
  /** Set if the message offers a folder. The message's own `name` and `size` are then those of the folder's archive. */
  readonly folder?: { readonly name: string; readonly files: number };
}

export type Message = TextMessage | FileMessage;

/** A text message was edited. */
export interface Edited extends Omit<TextMessage, 'event'> {
  readonly event: 'edited';
}

/** A file has been downloaded completely to this device. */
export interface Received extends Omit<FileMessage, 'event'> {
  readonly event: 'received';
}

/** Somebody has added or removed a reaction. The other fields describe the message. */
export interface Reacted extends MessageFacts {
  readonly event: 'reacted';
  readonly by: Named;
  readonly emoji: string;
  readonly isOn: boolean;
}

/** Declares two fields that only messages have, so that a program can read them on any event. */
interface OtherFacts extends EntryFacts {
  readonly isFromThisDevice?: undefined;
  readonly isUnpermitted?: undefined;
}

/** A message was deleted. */
export interface Retracted extends OtherFacts {
  readonly event: 'retracted';
  readonly shortId: string;
  /** The owner who deleted the message. Omitted if the author deleted it. */
  readonly by?: Named;
}

export interface Joined extends OtherFacts {
  readonly event: 'joined';
  /** The id of the invite that the new member used. */
  readonly invite?: string;
  /** Set if the new member is the agent's own person. */
  readonly isMe?: true;
}

/** A member left or was removed, became an owner, or is no owner any more. */
export interface MembershipChanged extends OtherFacts {
  readonly event: 'membership';
  readonly change: 'ended' | 'owner' | 'member';
  /** The person who made the change. Omitted if the affected member made it. */
  readonly by?: Named;
}

export interface Renamed extends OtherFacts {
  readonly event: 'renamed';
  readonly nameBefore: string;
  readonly name: string;
}

/** An owner changed a rule or the pool's name, or whether a member is silenced. Or a member started or ended a shared folder. */
export interface SettingChanged extends OtherFacts {
  readonly event: 'setting';
  readonly key:
    | 'writers'
    | 'history'
    | 'confirmations'
    | 'keptDays'
    | 'name'
    | 'silence'
    | 'folder';
  /**
   * For the key `silence`, the value is `on` or `off`. For `folder`, it is `started`, `startedReadOnly`, `ended`,
   * `broughtBack`, `takenOut` or `backedUp`.
   */
  readonly value: string;
  /** The name of the shared folder. Set only if `key` is `folder`. */
  readonly folder?: string;
  /** The member concerned. Set only if `key` is `silence`. */
  readonly whom?: Named;
}

/** A member wrote something that only a newer version can show. */
export interface Unreadable extends OtherFacts {
  readonly event: 'unreadable';
}

/**
 * Maps event names to the events that report a changed message with all its fields. A feature adds its own events to
 * this interface.
 */
export interface ChangeEvents {
  readonly edited: Edited;
}

export type ChangeEvent = ChangeEvents[keyof ChangeEvents];

export type PoolEvent =
  | ChangeEvent
  | Message
  | Received
  | Reacted
  | Retracted
  | Joined
  | MembershipChanged
  | Renamed
  | SettingChanged
  | Unreadable;

export interface MemberDevice {
  readonly deviceId: string;
  readonly kind: 'browser' | 'desktop' | 'phone' | 'anchor';
  /** The device's name is omitted while it is unknown. */
  readonly name?: string;
  readonly person: { readonly userId: string; readonly name: string };
  /** True if the device belongs to the agent's person. */
  readonly isMine: boolean;
}

/** The network path to a device to which this device is, or should be, connected. */
export interface Connection {
  readonly device: MemberDevice;
  readonly path: 'direct' | 'relayed' | 'connecting' | 'unreachable';
  /** The member's device that relays the connection. A `relayed` path without this field goes through a TURN server. */
  readonly through?: MemberDevice;
  readonly roundTripMs?: number;
}

export interface ReportSummary {
  readonly id: string;
  readonly kind: 'twoRecords' | 'forged';
  /** The person whose device has broken the rules. */
  readonly from: { readonly id: string; readonly name: string };
  readonly device: string;
  readonly deviceName?: string;
  readonly isMine: boolean;
  /** True if the agent's person may remove the reported person from the pool. */
  readonly isRemovable: boolean;
}

/** A message that the agent has stored. */
export interface Sent {
  readonly pool: Named;
  readonly entry: string;
  readonly shortId: string;
}

/**
 * The value that a program gets from an engine action. If the action creates a message, the value also identifies that
 * message.
 */
export type ActionValue<Name extends keyof ActionTypes> = ActionTypes[Name]['value'] extends {
  readonly entryId: string;
}
  ? Omit<ActionTypes[Name]['value'], 'entryId'> & Sent
  : ActionTypes[Name]['value'];
