// Messages, events and other facts about pools as programs get them, in JSON lines and from the library.

import type { ActionTypes } from './action-types.ts';

/** A pool or a person. */
export interface Named {
  readonly id: string;
  readonly name: string;
  /** Set for a person if another member of the pool has the same name. */
  readonly isNameShared?: true;
}

/** What all entries of a pool have. */
export interface EntryFacts {
  readonly pool: Named;
  /** The author of a message, or the member whom the entry is about. */
  readonly from: Named;
  /** The same on all devices. */
  readonly entry: string;
  /** Milliseconds since 1970. */
  readonly timeMs: number;
}

export interface MessageFacts extends EntryFacts {
  /** Eight characters that can be typed instead of `entry`. */
  readonly shortId: string;
  /** Written by the agent's person, on any device. */
  readonly isMine: boolean;
  /** Written through this agent. A program that answers messages should skip these. */
  readonly isFromThisDevice: boolean;
  /** The message that this one answers. The object is empty while the answered message is not on this device. */
  readonly replyTo?: { readonly entry?: string; readonly shortId?: string };
  /** The only member who can read it, beside the author. */
  readonly whisperTo?: Named;
  readonly reactions?: readonly { readonly emoji: string; readonly count: number }[];
  readonly mentionsMe?: true;
  /** Its author passes on what somebody else has written. */
  readonly isForwarded?: true;
  readonly isPinned?: true;
  /** Enough owners have marked it as important. */
  readonly isImportant?: true;
  /** Only owners were allowed to write, and the author was not an owner. */
  readonly isUnpermitted?: true;
}

export interface TextMessage extends MessageFacts {
  readonly event: 'message';
  /** The newest version. */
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
  /** It is a folder with this many files. `name` and `size` are those of its archive. */
  readonly folder?: { readonly name: string; readonly files: number };
}

export type Message = TextMessage | FileMessage;

/** A text has a new version. */
export interface Edited extends Omit<TextMessage, 'event'> {
  readonly event: 'edited';
}

/** A file is complete on this device. */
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

/** Declares two marks that only messages have, so that a program can ask any event for them. */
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
  /** The id of the invite that they used. */
  readonly invite?: string;
  /** It is the agent's person who has joined. */
  readonly isMe?: true;
}

/** A member left or was removed, became an owner, or is no owner any more. */
export interface MembershipChanged extends OtherFacts {
  readonly event: 'membership';
  readonly change: 'ended' | 'owner' | 'member';
  /** Who made the change, unless it was that member. */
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
  /** That of `silence` is `on` or `off`. That of `folder` is `started`, `startedReadOnly`, `ended`, `broughtBack`, `takenOut` or `backedUp`. */
  readonly value: string;
  /** Only with `folder`: its name. */
  readonly folder?: string;
  /** Only with `silence`. */
  readonly whom?: Named;
}

/** A member wrote something that only a newer version can show. */
export interface Unreadable extends OtherFacts {
  readonly event: 'unreadable';
}

/** The events that have all fields of a message that has changed, by name. A feature adds its own to this interface. */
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
  /** Omitted while it is not known. */
  readonly name?: string;
  readonly person: { readonly userId: string; readonly name: string };
  /** It belongs to this person. */
  readonly isMine: boolean;
}

/** The path to a device with which this one is, or should be, connected. */
export interface Connection {
  readonly device: MemberDevice;
  readonly path: 'direct' | 'relayed' | 'connecting' | 'unreachable';
  /** The member's device that relays. A `relayed` path without it leads through a TURN server. */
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
  /** This person may remove them from the pool. */
  readonly isRemovable: boolean;
}

/** A message that the agent has stored. */
export interface Sent {
  readonly pool: Named;
  readonly entry: string;
  readonly shortId: string;
}

/** What a program gets from an action of the engine. If the action creates a message, the value also identifies that message. */
export type ActionValue<Name extends keyof ActionTypes> = ActionTypes[Name]['value'] extends {
  readonly entryId: string;
}
  ? Omit<ActionTypes[Name]['value'], 'entryId'> & Sent
  : ActionTypes[Name]['value'];
