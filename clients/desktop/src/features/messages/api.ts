// The library's calls for messages.

import type { Message, PoolEvent, Sent } from '../../agent/pool-events.ts';
import type { Choice, MessageId, WriteOptions } from '../../library/api.ts';

export interface MessageOptions {
  /** Without it, the call covers all pools, including "My devices". */
  readonly pool?: Choice | undefined;
  /** From this time on, or after this message. A string is read like `--since`: `2h`, `2026-12-01`, `all` or an id. */
  readonly since?: Date | MessageId | undefined;
  /** Takes only the newest so many stored messages. */
  readonly last?: number | undefined;
}

export interface EventOptions extends MessageOptions {
  /** With `pool`: also what happens from now on in the private chats with its current members. */
  readonly chats?: boolean | undefined;
  /**
   * A name for this program. The agent keeps events for it from the first call on, and a later call goes on with the event
   * that was not finished. Not together with `since` or `last`.
   */
  readonly resume?: string | undefined;
}

declare module '../../library/api.ts' {
  interface Agent {
    /** Stored messages, the oldest first. Without `since` and `last`, the newest 20. */
    messages(options?: MessageOptions): Promise<Message[]>;
    /** Like `messages`, but only those whose text or file name contains all of the words, in any order and case. */
    search(words: string, options?: MessageOptions): Promise<Message[]>;
    /**
     * What happens from this call on, each event once. With `since` or `last`, those stored messages come first. Ends with
     * `close`; if the agent ends, it rejects with AGENT_STOPPED, or with `resume` waits for the agent.
     */
    events(options?: EventOptions): AsyncIterableIterator<PoolEvent>;
    /** Resolves when the agent has stored the text. It delivers it when others are online. */
    say(pool: Choice, text: string, options?: WriteOptions): Promise<Sent>;
    /** The answer to a whisper is a whisper to the same person. */
    reply(message: MessageId, text: string): Promise<Sent>;
    /** Sends a copy of a text, or of a file that is complete on this device, and resolves with the copy. */
    forward(message: MessageId, pool: Choice): Promise<Sent>;
    /** Adds one emoji, or removes it if `isOn` is false. */
    react(message: MessageId, emoji: string, isOn?: boolean): Promise<void>;
    edit(message: MessageId, text: string): Promise<void>;
    retract(message: MessageId): Promise<void>;
  }
}
