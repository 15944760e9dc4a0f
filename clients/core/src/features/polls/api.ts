// Declares polls: questions with options, on which the members vote. Everybody sees who has chosen what.

import { array, map, uint } from '@rockpool/protocol';
import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { forPrograms, inPool } from '../../engine/feature.ts';
import { anyText, flag } from '../../engine/input.ts';
import type { SendOptions } from '../../pool/write-message.ts';
import type { Id, PersonView } from '../../view/entries.ts';

export interface NewPoll {
  /** The question is one line of at most 300 characters. */
  readonly question: string;
  /** A poll needs 2 to 12 different options, each of at most 100 characters. Blank options are dropped. */
  readonly options: readonly string[];
  /** If true, a person may choose several options. */
  readonly isMultiple?: boolean;
}

/** A poll is always for all members, so it cannot be whispered. */
export type PollOptions = Pick<SendOptions, 'sendId'>;

export interface Poll {
  readonly question: string;
  readonly options: readonly {
    readonly text: string;
    /** The voters are in the order of their votes. */
    readonly voters: readonly PersonView[];
    /** The field is true if this person has chosen the option. */
    readonly isMine: boolean;
  }[];
  readonly isMultiple: boolean;
  /**
   * The field has the newest text if the author edited the poll with version 0.2.0, which did not support polls. The
   * votes still refer to the original options.
   */
  readonly editedText?: string;
  /** Votes that were cast before the poll closed still count if they arrive later. */
  readonly isClosed: boolean;
  /** Counts the people who have chosen at least one option. */
  readonly voterCount: number;
  /** The field is true if the poll is open and this person created it or is an owner. */
  readonly mayClose: boolean;
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /**
     * Only a text entry can be a poll. The entry's `text` has the question and the numbered options, which is all that
     * versions without polls show.
     */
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

/**
 * Bounds the lists that programs pass in. It is far above a poll's limit, so that too many options fail with
 * POLL_INVALID instead of a generic error.
 */
const INPUT_ITEMS_MAX = 1_000;

export const polls = {
  name: 'polls',
  errors: ERRORS,
  actions: {
    /** Resolves with the id of the new entry. */
    createPoll: forPrograms(
      [map({ question: anyText, options: array(anyText, INPUT_ITEMS_MAX) }, { isMultiple: flag })],
      inPool<(poolId: Id, poll: NewPoll) => AsyncActionResult<{ readonly entryId: Id }>>(),
    ),
    /** Works like `createPoll`, but takes a `sendId`, so that a client can retry without sending the poll twice. */
    sendPoll:
      inPool<
        (
          poolId: Id,
          poll: NewPoll,
          options?: PollOptions,
        ) => AsyncActionResult<{ readonly entryId: Id }>
      >(),
    /** Replaces this person's vote. `choices` are indexes of options, from 0. An empty list withdraws the vote. */
    vote: forPrograms(
      ['entry', array(uint(), INPUT_ITEMS_MAX)],
      inPool<(poolId: Id, entryId: Id, choices: readonly number[]) => AsyncActionResult>(),
    ),
    /** The poll's author or an owner can close it. A closed poll cannot be reopened. */
    closePoll: forPrograms(['entry'], inPool<(poolId: Id, entryId: Id) => AsyncActionResult>()),
  },
} as const;
