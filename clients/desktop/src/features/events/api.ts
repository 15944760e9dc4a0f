// Describes the planned events that programs receive in messages.

/**
 * The current details of an event. The message's `poll` keeps the event's original text, and has the answers for the
 * first date.
 */
export interface PlanFacts {
  readonly title: string;
  /** The start as local time in `zone`, such as `2027-03-27T19:00`. A date without a time means all day. */
  readonly start: string;
  /** The end, in the same format as `start`. */
  readonly end?: string;
  /** The time zone, as an IANA name or as an offset such as `+03:00`. */
  readonly zone: string;
  readonly place?: string;
  readonly notes?: string;
  readonly repeat?: 'weekly' | 'monthly';
  /** The last day of a series. */
  readonly until?: string;
  /** The start of the next date, or of the last date if none is still to come. */
  readonly next: string;
  readonly isCancelled: boolean;
}

declare module '../../agent/pool-events.ts' {
  interface MessageFacts {
    /** This field is present only if the message is a poll that represents an event. */
    readonly plan?: PlanFacts;
  }
}
