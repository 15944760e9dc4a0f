// Describes polls as programs get them, in JSON lines and from the library.

import type { Named, TextMessage } from '../../agent/pool-events.ts';

export interface Poll {
  readonly question: string;
  readonly options: readonly {
    readonly text: string;
    readonly votes: number;
    /** The first 40 people who have chosen this option. */
    readonly voters: readonly Named[];
    /** True if you have chosen this option. */
    readonly isMine: boolean;
  }[];
  /** True if a person may choose several options. */
  readonly isMultiple: boolean;
  readonly isClosed: boolean;
  /** The number of people who have chosen at least one option. */
  readonly voterCount: number;
  /**
   * The newest text of the message, if the author has edited it with release 0.2.0, which has no polls. The votes still
   * refer to `options`.
   */
  readonly editedText?: string;
}

/** The votes of a poll have changed, or it was closed. */
interface PollChanged extends Omit<TextMessage, 'event'> {
  readonly event: 'poll';
  readonly poll: Poll;
}

declare module '../../agent/pool-events.ts' {
  interface MessageFacts {
    /** The poll, if the message is one. Only a text message can be a poll. */
    readonly poll?: Poll;
  }
  interface ChangeEvents {
    readonly poll: PollChanged;
  }
}
