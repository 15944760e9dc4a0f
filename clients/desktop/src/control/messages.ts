// The messages between commands and a running agent. A connection handles one request at a time. The agent answers with
// any number of events and then one result. While a command offers a file, the agent requests slices of it.

import type { Delivery, DeviceView, OpenInviteView } from '@rockpool/client-core';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol';
import type { FileRequest } from '../features/files/file-types.ts';
import type { LimitSettings } from '../features/limits/limit-settings.ts';
import type { FolderRequest } from '../features/shared-folders/folder-rows.ts';
import { AgentError } from '../platform/agent-errors.ts';
import type { Failure } from '../platform/failure.ts';
import type { BroadcastRequest } from './broadcast-messages.ts';
import type { NearbyRequest } from './nearby-messages.ts';
import type { Connection, ReportSummary } from './reaching-messages.ts';

export const CONTROL_SOCKET = 'agent.sock';
/** Files whose delivery one request can await. */
export const DELIVERIES_MAX = 1000;

/** Files that one `importFiles` names. */
export const IMPORTED_PATHS_MAX = 32;

/** Messages that are listed unless a time or a number is given. */
export const LAST_MESSAGES = 20;

export const ID_CHARACTERS_MAX = 160;
export const SAVED_PATH_CHARACTERS_MAX = 4096;

export interface PoolSummary {
  readonly id: string;
  readonly name: string;
  readonly members: number;
  /** Other members who are online. */
  readonly online: number;
  /** Other devices that are online, including the person's own. */
  readonly devices: number;
  /** Whether the person's always-on devices take part; omitted if there is none. */
  readonly kept?: boolean;
  /** For owners: devices that have provably broken the rules. Omitted if there are none. */
  readonly reports?: readonly ReportSummary[];
}

/** What `--to` names. */
export interface Recipient extends PoolSummary {
  /** The pool is "My devices". */
  readonly isOwn?: true;
  /** The one device there that is meant. */
  readonly device?: PoolName;
}

export interface Said {
  /** Omitted if the text is blank. */
  readonly entryId?: string;
  readonly shortId?: string;
  readonly whisperTo?: PoolName;
  /** Recipients of whom no device is online. */
  readonly waitsFor?: readonly Delivery[];
}

export interface PoolName {
  readonly id: string;
  readonly name: string;
}

/** A file of a pool, ready to be saved. */
export interface ReadyFile {
  readonly pool: PoolName;
  readonly entry: string;
  readonly name: string;
  readonly size: number;
  readonly from: string;
  readonly isWhisper?: true;
  readonly mediaType?: string;
  readonly folder?: { readonly name: string; readonly files: number };
  /** The name of its content in the data directory. */
  readonly blob?: string;
}

export interface PoolMembers {
  /** What this device may do in the pool. */
  readonly role: Role;
  readonly members: readonly {
    readonly id: string;
    readonly name: string;
    readonly role: Role;
    readonly isMe: boolean;
    readonly online: boolean;
    readonly invite?: string;
    /** Omitted if there are none. */
    readonly connections?: readonly Connection[];
  }[];
  readonly invites: readonly OpenInviteView[];
}

export interface AgentStatus {
  readonly server: 'connecting' | 'online' | 'offline';
  readonly node?: string;
  readonly pools: number;
  /** What a person must act on, each with its remedy. */
  readonly warnings: readonly string[];
  /** A warning is about data of a newer version. */
  readonly needsUpdate?: true;
}

export interface AccountSummary {
  readonly devices: readonly {
    readonly id: string;
    readonly name: string;
    readonly kind: DeviceView['kind'];
    readonly isThis: boolean;
    readonly online: boolean;
    readonly addedMs: number;
    readonly lastSeenMs?: number;
  }[];
  /** Their ids. */
  readonly passkeys: readonly string[];
  /** When the paper key was made; omitted if there is none. */
  readonly paperKeyMs?: number;
}

type Role = 'owner' | 'member';

/** Requests that show or change pools and the account. */
export type ChangeRequest =
  | { readonly op: 'members'; readonly pool: string }
  | { readonly op: 'newPool'; readonly name: string }
  /** `invite`: the fragment of the link. */
  | { readonly op: 'join'; readonly invite: string }
  | { readonly op: 'renamePool'; readonly pool: string; readonly name: string }
  | { readonly op: 'invite'; readonly pool: string; readonly uses: number }
  | { readonly op: 'withdraw'; readonly pool: string; readonly invite: string }
  | {
      readonly op: 'role';
      readonly pool: string;
      readonly user: string;
      readonly role: Role;
    }
  /** Of another member, or of this person, who leaves. */
  | { readonly op: 'endMembership'; readonly pool: string; readonly user: string }
  | { readonly op: 'keep'; readonly pool: string; readonly isKept: boolean }
  /** Whether the server's always-on device offers itself. */
  | { readonly op: 'hasServerAnchor' }
  | { readonly op: 'addServerAnchor'; readonly pool: string }
  /** Dismisses the reports about the devices of this member. */
  | { readonly op: 'dismiss'; readonly pool: string; readonly user: string }
  /** Returns a RelayingSummary, after it has set the quota if one is given. */
  | { readonly op: 'relaying'; readonly bytesPerDay?: number }
  | { readonly op: 'account' }
  | { readonly op: 'renameDevice'; readonly name: string }
  /**
   * Waits for a change that needs a passkey, which the person makes in the web client: `device` is removed, or a
   * passkey or paper key changes.
   */
  | {
      readonly op: 'accountChange';
      readonly change: 'device' | 'passkeys';
      readonly device?: string;
    };

/** Requests of `rockpool export` and `rockpool import`. The agent keeps the state of each for its connection. */
export type ArchiveRequest =
  /** Begins an export. Returns about how many bytes it has. */
  | { readonly op: 'export' }
  /** Begins the next file of the export. Returns its path, or null after the last one. */
  | { readonly op: 'exportFile' }
  /** Gets the next slice of that file, which is empty at its end. */
  | { readonly op: 'exportSlice' }
  /** Names files to import. Several requests may follow each other. */
  | {
      readonly op: 'importFiles';
      readonly files: readonly { readonly path: string; readonly size: number }[];
    }
  /** Imports the files that were named. The agent reads slices of them as if they were one file. */
  | { readonly op: 'import' };

/** A message by its whole or short id, in one pool or in all. */
export interface MessageChoice {
  readonly message: string;
  readonly pool?: string;
}

/** Where a text or file goes. */
export interface Addressing {
  readonly pool: string;
  readonly replyTo?: string;
  /** The id of a member. */
  readonly whisperTo?: string;
}

export interface FeedOptions {
  readonly pool?: string;
  readonly sinceMs?: number;
  /** The id of the message after which the feed begins. */
  readonly after?: string;
  /** Only the newest so many stored messages. */
  readonly last?: number;
  /** Go on with what happens later. */
  readonly follow: boolean;
}

/** Requests that write, read or change messages. Those with a MessageChoice return that message as it was before. */
export type MessageRequest =
  | ({ readonly op: 'say'; readonly text: string } & Addressing)
  /** Opens the one feed of this connection. */
  | ({ readonly op: 'feed' } & FeedOptions)
  /** Returns the next events of the feed; none at its end. */
  | { readonly op: 'feedPage' }
  | ({ readonly op: 'message' } & MessageChoice)
  | ({ readonly op: 'retract' } & MessageChoice)
  | ({ readonly op: 'edit'; readonly text: string } & MessageChoice)
  | ({ readonly op: 'react'; readonly emoji: string; readonly isOn: boolean } & MessageChoice);

/** Requests that offer a file. They return an Offered. */
export type OfferRequest = Addressing & {
  readonly name: string;
  readonly mediaType: string;
  /** Make a new offer even if this device already offers the same file. */
  readonly again?: boolean;
} /** The agent reads slices of the file from the command. */ & (
    | { readonly op: 'offer'; readonly size: number }
    /** The same, until a slice is short. */
    | { readonly op: 'offerPipe' }
    /** The agent reads slices of the record of an original, then the original itself. Returns null if it cannot. */
    | { readonly op: 'offerOriginal'; readonly recordBytes: number; readonly isInPlace: boolean }
  );

/** Requests of `rockpool open`. */
export type WindowRequest =
  /** Returns an address that opens one window. `fragment`: that of an invite or a place, which the window shows. */
  | { readonly op: 'window'; readonly fragment?: string }
  /** Waits until a browser has opened the address that this connection got. Returns false if none did in time. */
  | { readonly op: 'windowOpened' }
  /** Stops the agent. */
  | { readonly op: 'quit' };

export type Request =
  | WindowRequest
  | OfferRequest
  | BroadcastRequest
  | NearbyRequest
  /** Returns a LimitsSummary. */
  | { readonly op: 'limits'; readonly changes: Partial<LimitSettings> }
  | FileRequest
  | FolderRequest
  | ArchiveRequest
  | MessageRequest
  | ChangeRequest
  | { readonly op: 'pools' }
  /** Tests the network and the connections. */
  | { readonly op: 'check' }
  | { readonly op: 'status' }
  | { readonly op: 'pool'; readonly choice: string }
  /** Waits until a recipient's device, or this one of the person, has all of each file, or an original is lost. */
  | {
      readonly op: 'delivery';
      readonly pool: string;
      readonly entries: readonly string[];
      readonly device?: string;
    }
  /** Waits until this device of the person has the texts in "My devices". */
  | { readonly op: 'textDelivery'; readonly device: string }
  /**
   * Gets the next file that no command has saved. `wait`: if there is none, wait until somebody offers one. `isOnce`: do not
   * wait for files that no connected device sends.
   */
  | {
      readonly op: 'next';
      readonly pool?: string;
      readonly wait: boolean;
      readonly isOnce?: boolean;
    }
  /** Downloads this file, and waits until it is complete. */
  | ({ readonly op: 'file' } & MessageChoice)
  | {
      readonly op: 'slice';
      readonly pool: string;
      readonly entry: string;
      readonly offset: number;
      readonly length: number;
      /** The file need not be complete: the agent downloads this slice. */
      readonly isEarly?: boolean;
    }
  /** `isOnlyNoted`: the history gets the path, but `next` still returns the file. */
  | {
      readonly op: 'saved';
      readonly pool: string;
      readonly entry: string;
      readonly path?: string;
      readonly isOnlyNoted?: boolean;
    };

/** Sent instead of a slice if the command cannot read the offered file any more. */
export type ReadFailure = { readonly op: 'broken' };

export type Answer =
  | { readonly type: 'event'; readonly event: AgentProgress }
  /** Requests a slice of the offered file. */
  | { readonly type: 'read'; readonly offset: number; readonly length: number }
  | { readonly type: 'done'; readonly value: unknown }
  | { readonly type: 'error'; readonly failure: Failure };

/** The progress of a file that is sent to other devices or received by this one. */
export interface AgentProgress {
  readonly entry: string;
  readonly name: string;
  readonly size: number;
  readonly bytes: number;
  readonly bytesPerSecond: number;
  /** Other devices that have the whole file. For a file that is sent, only the recipients' devices count. */
  readonly devices: number;
  /** Devices that are online and could receive or send the file. */
  readonly online: number;
  /** If no recipient is online: names of some recipients; empty if nobody else is in the pool. */
  readonly awaited?: readonly string[];
  /** Of a file that is sent: it cannot be delivered any more. */
  readonly isOriginalLost?: true;
  /** Of a file that is sent: some of the people whose devices have too little free space for it. */
  readonly withoutRoom?: readonly string[];
  /** Of a file that is received: no connected device has it, nor any other file that is awaited. */
  readonly isUnavailable?: true;
}

/** Throws TEXT_TOO_LONG. */
export function checkedText(text: string): string {
  const isTooLong = typeof text === 'string' && Buffer.byteLength(text) > MESSAGE_TEXT_BYTES_MAX;
  if (isTooLong) throw new AgentError('TEXT_TOO_LONG');
  return text;
}
