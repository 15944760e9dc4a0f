// The types of `import { connect } from 'rockpool'`. docs/programs.md explains them.

import type { Message, Named, PoolEvent } from '../agent/pool-events.ts';
import type { BroadcastStatus } from '../control/broadcast-messages.ts';
import type { Connection, ReportSummary } from '../control/reaching-messages.ts';
import type { Folders } from '../features/shared-folders/api.ts';

export interface ConnectOptions {
  /** The agent's data directory. Default: as for the commands, ROCKPOOL_AGENT_DATA or the user's data directory. */
  readonly data?: string | undefined;
  /** Chooses the account on this server, if this machine has several. */
  readonly server?: string | undefined;
}

/** A pool or member, its name, or the beginning of its name or id. Use ids where it matters: names can change. */
export type Choice = string | { readonly id: string };

/** A message, an event about it, its `entry` or its `shortId`. */
export type MessageId = string | Sent;

export interface Sent {
  readonly pool: Named;
  readonly entry: string;
  readonly shortId: string;
}

export interface Pool extends Named {
  readonly members: number;
  /** Other members who are online. */
  readonly online: number;
  /** Other devices that are online, including the person's own. */
  readonly devices: number;
  /** For owners: devices that have provably broken the rules. Omitted if there are none. */
  readonly reports?: readonly ReportSummary[];
}

export interface Member extends Named {
  readonly role: 'owner' | 'member';
  readonly isMe: boolean;
  readonly online: boolean;
  /** The id of the invite with which they joined. */
  readonly invite?: string;
  /** How this device reaches those of theirs that are its neighbours. Omitted if there are none. */
  readonly connections?: readonly Connection[];
}

export interface Invite {
  readonly id: string;
  /** Whoever has it can join. */
  readonly link: string;
  readonly expiryMs: number;
}

export interface FileLink {
  readonly id: string;
  /** Whoever has it gets the file, while the agent runs. */
  readonly link: string;
  readonly expiresMs: number;
}

export interface MessageOptions {
  /** Without it, all pools, including "My devices". */
  readonly pool?: Choice | undefined;
  /** From this time on, or after this message. A string is read like `--since`: `2h`, `2026-12-01`, `all` or an id. */
  readonly since?: Date | MessageId | undefined;
  /** Only the newest so many stored messages. */
  readonly last?: number | undefined;
}

export interface WriteOptions {
  /** The only member who can read it, beside the author. */
  readonly whisperTo?: Choice | undefined;
}

export interface SendOptions extends WriteOptions {
  /** The agent makes no copy of what has 4 MiB or more. It must then stay as it is until others have it. */
  readonly inPlace?: boolean | undefined;
}

/** At least one track is needed. Both are described as for the decoders of WebCodecs; `opus` and `vp8` play everywhere. */
export interface BroadcastOptions {
  readonly title?: string | undefined;
  readonly audio?: Track & { readonly sampleRate: number; readonly channels: number };
  readonly video?: Track & { readonly width: number; readonly height: number };
  /** Whose devices may pass it on. Default: `members`. */
  readonly relays?: 'members' | 'owners' | 'nobody' | undefined;
  /** Tells listeners that the program records. */
  readonly isRecorded?: boolean | undefined;
  /** Called for each device that wants to listen. Only `true` admits it. Without this function, all members may listen. */
  readonly admit?: ((member: Named) => boolean | Promise<boolean>) | undefined;
}

export interface Track {
  readonly codec: string;
  readonly description?: Uint8Array | undefined;
}

export interface MediaChunk {
  readonly track: 'audio' | 'video';
  /** For video. New listeners begin at a key frame, so send one every two seconds. */
  readonly isKey?: boolean | undefined;
  /** A whole number. Both tracks count from the same moment. */
  readonly timestampUs: number;
  /** One encoded frame, of at most 1 MiB. */
  readonly data: Uint8Array;
}

export interface Broadcast {
  /** Send chunks in order, at the pace at which they are played. */
  push(chunk: MediaChunk): Promise<void>;
  /** As of the last second. */
  status(): BroadcastStatus;
  end(): Promise<void>;
}

/** A running agent. Calls reject with a RockpoolError. */
export interface Agent {
  /** Without "My devices", which other calls know as `me`. */
  pools(): Promise<Pool[]>;
  members(pool: Choice): Promise<Member[]>;
  /** Stored messages, the oldest first. Without `since` and `last`, the newest 20. */
  messages(options?: MessageOptions): Promise<Message[]>;
  /**
   * What happens from this call on, each event once. With `since` or `last`, those stored messages come first. Ends with
   * `close`; rejects with AGENT_STOPPED if the agent ends.
   */
  events(options?: MessageOptions): AsyncIterableIterator<PoolEvent>;
  /** Resolves when the agent has stored the text. It delivers it when others are online. */
  say(pool: Choice, text: string, options?: WriteOptions): Promise<Sent>;
  /** The answer to a whisper is a whisper to the same person. */
  reply(message: MessageId, text: string): Promise<Sent>;
  /** Adds one emoji, or removes it if `isOn` is false. */
  react(message: MessageId, emoji: string, isOn?: boolean): Promise<void>;
  edit(message: MessageId, text: string): Promise<void>;
  retract(message: MessageId): Promise<void>;
  /** Offers a file or a folder. Resolves when the agent has read it. */
  send(pool: Choice, path: string, options?: SendOptions): Promise<Sent>;
  /**
   * Saves a file or folder under a safe name that replaces no other, and resolves to its path. Waits until a device that has the file
   * is online, or rejects with the reason of `signal`.
   */
  save(
    message: MessageId,
    directory: string,
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<string>;
  /** Deletes the agent's copy of a file, or cancels its download. Saved files and originals stay. */
  deleteHere(message: MessageId): Promise<void>;
  /** A link to a file that the agent has completely, for somebody without an account. It works for a day, or `lifeMs`. */
  link(
    message: MessageId,
    options?: { readonly lifeMs?: number | undefined; readonly once?: boolean | undefined },
  ): Promise<FileLink>;
  /** Makes such a link useless. */
  unlink(link: Choice): Promise<void>;
  /** For owners. The link admits one person, or `people`. */
  invite(pool: Choice, options?: { readonly people?: number | undefined }): Promise<Invite>;
  /** For owners. Makes the link of an invite useless. */
  withdraw(pool: Choice, invite: Choice): Promise<void>;
  /** For owners. The member gets nothing new, and keeps what they have. Open invites stay valid. */
  remove(pool: Choice, member: Choice): Promise<void>;
  /** Makes the agent the source of a broadcast, until `end`, `close` or the end of this program. */
  broadcast(pool: Choice, options: BroadcastOptions): Promise<Broadcast>;
  /** Shared folders. */
  readonly folders: Folders;
  /** Ends `events` and broadcasts, and rejects all other calls with CLOSED. The agent keeps running. */
  close(): void;
}
