// Planned events as programs get them in messages.

/** The fields of an event now. Its `poll` keeps the first text, and has the answers for the first date. */
export interface PlanFacts {
  readonly title: string;
  /** What the clocks of `zone` show, as `2027-03-27T19:00`. A day alone means all day. */
  readonly start: string;
  /** In the form of `start`. */
  readonly end?: string;
  /** An IANA name, or an offset such as `+03:00`. */
  readonly zone: string;
  readonly place?: string;
  readonly notes?: string;
  readonly repeat?: 'weekly' | 'monthly';
  /** The last day of a series. */
  readonly until?: string;
  /** The start of the next date, or else of the last one. */
  readonly next: string;
  readonly isCancelled: boolean;
}

declare module '../../agent/pool-events.ts' {
  interface MessageFacts {
    /** Only a poll that is an event has one. */
    readonly plan?: PlanFacts;
  }
}
