// Polls as programs get them, in JSON lines and from the library.

import type { Named, TextMessage } from '../../agent/pool-events.ts';

export interface Poll {
  readonly question: string;
  readonly options: readonly {
    readonly text: string;
    readonly votes: number;
    /** The first 40 people who have chosen it. */
    readonly voters: readonly Named[];
    /** The agent's person has chosen it. */
    readonly isMine: boolean;
  }[];
  /** A person may choose several options. */
  readonly isMultiple: boolean;
  readonly isClosed: boolean;
  /** The number of people who have chosen anything. */
  readonly voterCount: number;
  /** The newest text, if the author has edited it with 0.2.0, which knew no polls. The votes stay with the options above. */
  readonly editedText?: string;
}

/** The votes of a poll have changed, or it was closed. */
interface PollChanged extends Omit<TextMessage, 'event'> {
  readonly event: 'poll';
  readonly poll: Poll;
}

declare module '../../agent/pool-events.ts' {
  interface MessageFacts {
    /** Only a text can have one. */
    readonly poll?: Poll;
  }
  interface ChangeEvents {
    readonly poll: PollChanged;
  }
}
