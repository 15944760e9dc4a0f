// Declares the library's calls for messages.

import type { Message, PoolEvent, Sent } from '../../agent/pool-events.ts';
import type { Choice, MessageId, WriteOptions } from '../../library/api.ts';

export interface MessageOptions {
  /** Limits the call to one pool. By default, the call covers all pools, including "My devices". */
  readonly pool?: Choice | undefined;
  /**
   * Selects the messages from this time on, or after this message. A string is read like `--since`: `2h`, `2026-12-01`,
   * `all` or an id.
   */
  readonly since?: Date | MessageId | undefined;
  /** Limits the stored messages to this number, keeping the newest. */
  readonly last?: number | undefined;
}

export interface EventOptions extends MessageOptions {
  /** Together with `pool`, also includes new events in your private chats with the pool's current members. */
  readonly chats?: boolean | undefined;
  /**
   * A name that identifies your program. The agent keeps events for this name from the first call on, and a later call
   * continues with the event that the program had not finished. Cannot be combined with `since` or `last`.
   */
  readonly resume?: string | undefined;
}

declare module '../../library/api.ts' {
  interface Agent {
    /** Returns stored messages, oldest first. Without `since` and `last`, returns the newest 20. */
    messages(options?: MessageOptions): Promise<Message[]>;
    /**
     * Works like `messages`, but returns only the messages whose text or file name contains all of the words, in any
     * order and case.
     */
    search(words: string, options?: MessageOptions): Promise<Message[]>;
    /**
     * Yields every event from this call on, each once. With `since` or `last`, the selected stored messages come first.
     * The iteration ends when you call `close`. If the agent stops, the iteration rejects with AGENT_STOPPED, or, with
     * `resume`, waits for the agent to return.
     */
    events(options?: EventOptions): AsyncIterableIterator<PoolEvent>;
    /** Sends a text, and resolves when the agent has stored it. The agent delivers the text when the recipients are online. */
    say(pool: Choice, text: string, options?: WriteOptions): Promise<Sent>;
    /** Replies to a message. The reply to a whisper is a whisper to the same person. */
    reply(message: MessageId, text: string): Promise<Sent>;
    /** Sends a copy of a text, or of a file that is complete on this device, and resolves with the copy. */
    forward(message: MessageId, pool: Choice): Promise<Sent>;
    /** Adds an emoji reaction to a message, or removes the reaction if `isOn` is false. */
    react(message: MessageId, emoji: string, isOn?: boolean): Promise<void>;
    edit(message: MessageId, text: string): Promise<void>;
    retract(message: MessageId): Promise<void>;
  }
}
