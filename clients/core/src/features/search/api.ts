// What a user interface can do with messages and with the rules of a pool. docs/conversation.md says how people see it.

import type { ActionResult } from '../../base/result.ts';
import type { FileEntry, Id, TextEntry } from '../../view/entries.ts';
import type { PoolRules } from '../../view/pool.ts';

export interface SendOptions {
  /** The entry that this one answers. The answer to a whisper must be a whisper to the same person. */
  readonly replyTo?: Id;
  /** The members who are notified. Without it: those whose name follows an `@` in the text, or everybody for `@all`. */
  readonly mentions?: readonly Id[];
  /** The only member who can read it, beside the author. */
  readonly whisperTo?: Id;
}

/** All parts are optional, and a message must fulfil all that are given. */
export interface SearchQuery {
  /** Each word must be in the text or file name, in any case, with or without accents. */
  readonly words?: string;
  /** Without it, all pools on this device. */
  readonly poolId?: Id;
  readonly userId?: Id;
  readonly kind?: 'text' | 'file';
  readonly sinceMs?: number;
  /** Excludes this time itself. */
  readonly beforeMs?: number;
  /** The number of hits; SEARCH_HITS by default. */
  readonly limit?: number;
}

export interface SearchHit {
  readonly poolId: Id;
  readonly entry: TextEntry | FileEntry;
}

export interface SearchResult {
  /** The newest ones, the newest first. */
  readonly hits: readonly SearchHit[];
  /** A higher limit may find older ones. */
  readonly hasMore: boolean;
  /**
   * The part of the stored messages that was searched, from 0 to 1. Each search reads some more of them into memory, the
   * newest first. Repeat it until this is 1.
   */
  readonly progress: number;
}

export interface ConversationActions {
  /** Edits a text that this person wrote. Its earlier versions stay visible. Whispers cannot be edited. */
  editText(poolId: Id, entryId: Id, text: string): Promise<ActionResult>;
  /** Deletes a text or file on every device that is reached. For its author, and for owners unless it is a whisper. */
  retract(poolId: Id, entryId: Id): Promise<ActionResult>;
  /** Adds or removes this person's reaction, which is one emoji. Not for whispers. */
  react(poolId: Id, entryId: Id, emoji: string, isOn: boolean): Promise<ActionResult>;
  /** For owners. `confirm` supports the `important` of another owner. Not for whispers. */
  markEntry(
    poolId: Id,
    entryId: Id,
    mark: 'pin' | 'important' | 'confirm',
    isOn: boolean,
  ): Promise<ActionResult>;
  /** Sends a read receipt for the current text of this one message, even if `shareSeen` is off. */
  markSeen(poolId: Id, entryId: Id): Promise<ActionResult>;
  /** Turns read receipts on or off, for all pools and devices of this person. They are off by default. */
  shareSeen(isShared: boolean): Promise<ActionResult>;
  /** For owners. Changes the given rules. */
  setRules(poolId: Id, rules: Partial<PoolRules>): Promise<ActionResult>;
  /** This device deletes older messages and files of the pool, also if the pool keeps them. 0: never. */
  setKeptDaysHere(poolId: Id, days: number): Promise<ActionResult>;
  /** For owners. A JPEG of at most PICTURE_BYTES_MAX; without one, the picture is removed. */
  setPoolPicture(poolId: Id, image?: Uint8Array): Promise<ActionResult>;
  /** Another name for this person in one pool; without one, the usual name counts. Members can still learn that. */
  setAlias(poolId: Id, name?: string): Promise<ActionResult>;
  /** Another picture for this person in one pool; without one, the usual picture counts. */
  setAliasPicture(poolId: Id, image?: Uint8Array): Promise<ActionResult>;
  search(query: SearchQuery): Promise<ActionResult<SearchResult>>;
  /**
   * Brings an entry into the view of a pool: the one with this id, the first from this time on, or the first unread one. If it
   * is older than all of `entries`, it appears in `earlier`, with the entries around it. Resolves with its id, if it exists.
   */
  showFrom(
    poolId: Id,
    from: { readonly entryId: Id } | { readonly timeMs: number } | { readonly firstUnread: true },
  ): Promise<ActionResult<{ readonly entryId?: Id }>>;
}
