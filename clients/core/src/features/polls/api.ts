// Questions with options, on which the members vote. Everybody sees who has chosen what.

import { array, map, uint } from '@rockpool/protocol';
import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { forPrograms, inPool } from '../../engine/feature.ts';
import { anyText, flag } from '../../engine/input.ts';
import type { SendOptions } from '../../pool/write-message.ts';
import type { Id, PersonView } from '../../view/entries.ts';

export interface NewPoll {
  /** One line of at most 300 characters. */
  readonly question: string;
  /** 2 to 12 different ones, each of at most 100 characters. Blank ones are left out. */
  readonly options: readonly string[];
  /** A person may choose several options. */
  readonly isMultiple?: boolean;
}

/** A poll is always for everybody. */
export type PollOptions = Pick<SendOptions, 'sendId'>;

export interface Poll {
  readonly question: string;
  readonly options: readonly {
    readonly text: string;
    /** In the order of their votes. */
    readonly voters: readonly PersonView[];
    /** This person has chosen it. */
    readonly isMine: boolean;
  }[];
  readonly isMultiple: boolean;
  /** The newest text, if the author has edited it with 0.2.0, which knew no polls. The votes stay with the options above. */
  readonly editedText?: string;
  /** Votes that were cast before the closing still count when they arrive. */
  readonly isClosed: boolean;
  /** The people who have chosen anything. */
  readonly voterCount: number;
  /** It is open, and this person has asked it or is an owner. */
  readonly mayClose: boolean;
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** Only a text has one. Its `text` has the question and the numbered options, which is all that versions without polls show. */
    readonly poll?: Poll;
  }
}

const ERRORS = {
  POLL_INVALID: {
    message: 'A poll needs a question, and 2 to 12 different options.',
    remedy: 'Keep the question within 300 characters, and each option within 100.',
  },
  POLL_UNKNOWN: {
    message: 'This message is not a poll.',
    remedy: 'Choose another message.',
  },
  POLL_CLOSED: {
    message: 'This poll is closed.',
    remedy: 'Start a new one if the question is open again.',
  },
  POLL_CHOICE: {
    message: 'This poll has no such option, or takes only one.',
    remedy: 'Look at its options, and choose again.',
  },
  POLL_NOT_OWN: {
    message: 'Only the person who has asked, or an owner, can close a poll.',
    remedy: 'Ask one of them.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly polls: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

/** This is more options than a poll may have, so that too many options fail with the poll's own error. */
const GIVEN_MAX = 1_000;

export const polls = {
  name: 'polls',
  errors: ERRORS,
  actions: {
    /** Resolves with the id of the new entry. */
    createPoll: forPrograms(
      [map({ question: anyText, options: array(anyText, GIVEN_MAX) }, { isMultiple: flag })],
      inPool<(poolId: Id, poll: NewPoll) => Acted<{ readonly entryId: Id }>>(),
    ),
    /** Like `createPoll`, for a client that repeats what it may not have sent. */
    sendPoll:
      inPool<
        (poolId: Id, poll: NewPoll, options?: PollOptions) => Acted<{ readonly entryId: Id }>
      >(),
    /** Replaces this person's vote. `choices` are indexes of options, from 0. An empty list withdraws the vote. */
    vote: forPrograms(
      ['entry', array(uint(), GIVEN_MAX)],
      inPool<(poolId: Id, entryId: Id, choices: readonly number[]) => Acted>(),
    ),
    /** For the person who has asked, and for owners. A poll cannot be opened again. */
    closePoll: forPrograms(['entry'], inPool<(poolId: Id, entryId: Id) => Acted>()),
  },
} as const;
