// Declares calendar events, single or recurring. Each event is sent as a poll. For each of its dates, members answer
// yes, maybe or no, and everybody sees the answers.

import { map, oneOf, type Schema, uint } from '@rockpool/protocol';
import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { forPrograms, inPool } from '../../engine/feature.ts';
import { anyText, flag } from '../../engine/input.ts';
import type { Id, PersonView, TextEntry } from '../../view/entries.ts';
import type { PollOptions } from '../polls/api.ts';

/** The answers are in the order of the poll's options. */
export const ANSWERS = ['yes', 'maybe', 'no'] as const;
export type EventAnswer = (typeof ANSWERS)[number];

export interface Times {
  /** The start is a local time in the event's zone, such as `2027-03-27T19:00`. A day without a time means an all-day event. */
  readonly start: string;
  /** The end has the same format as `start`. For an all-day event, it is the last day, inclusive. */
  readonly end?: string;
}

export interface EventPlan extends Times {
  readonly title: string;
  /** The zone is an IANA name, or an offset such as `+03:00`. */
  readonly zone: string;
  /** The place may be a URL. */
  readonly place?: string;
  readonly notes?: string;
  readonly repeat?: 'weekly' | 'monthly';
  /** No date of the series starts after this day. The field is required for a series. */
  readonly until?: string;
}

/** Moves or cancels one date of a series. An empty change restores the date as the series plans it. */
export interface DateChange extends Partial<Times> {
  readonly isCancelled?: boolean;
}

export interface Schedule {
  readonly plan: EventPlan;
  /** The event was first planned for this day. It is part of the poll's question, and no edit changes it. */
  readonly firstDay: string;
  /**
   * After an edit of a series, says which original occurrence (`EventDate.date`) the new `plan.start` stands for. The
   * default is the occurrence in the same week or month.
   */
  readonly startDate?: string;
  /** Has the moved and cancelled dates, keyed by `EventDate.date`. */
  readonly changes: Readonly<Record<string, DateChange>>;
}

export interface EventDate extends Times {
  /** This is the day for which the date was first planned. It identifies the date even after a move. */
  readonly date: string;
  readonly startMs: number;
  /** The field is true if this date or the whole event is cancelled. */
  readonly isCancelled: boolean;
  /** The field has this person's own answer. */
  readonly answer?: EventAnswer;
}

export interface PlannedEvent extends Schedule {
  /** Describes the next date that takes place, or the last date if none remains. */
  readonly next: EventDate & {
    readonly people: Readonly<Record<EventAnswer, readonly PersonView[]>>;
    /** These members can see the event and have not answered. */
    readonly unanswered: readonly Id[];
  };
  /** The event's last date is over at this time. */
  readonly overMs: number;
  readonly isCancelled: boolean;
  /** Counts the members from whom the event is hidden because they joined later. */
  readonly hiddenFrom: number;
  /** The field is true if the event is not cancelled and this person planned it or is an owner. */
  readonly mayChange: boolean;
  /** Counts the seconds from the event's creation to its last change. It serves as iCalendar's SEQUENCE. */
  readonly sequence: number;
  /** Changes whenever somebody answers for a date that `listEvents` has returned, so that a client can list again. */
  readonly revision: string;
}

export interface ListedDate extends EventDate, Pick<EventPlan, 'title' | 'zone' | 'place'> {
  readonly entryId: Id;
  readonly counts: Readonly<Record<EventAnswer | 'unanswered', number>>;
}

export interface DateList {
  readonly dates: readonly ListedDate[];
  readonly hasMore: boolean;
}

export interface Attendance {
  /** Lists the past dates that were not cancelled, and the next date. */
  readonly dates: readonly EventDate[];
  /** Lists the members, and former members who have answered. `answers` has one item for each date. */
  readonly people: readonly {
    readonly person: PersonView;
    readonly answers: readonly (EventAnswer | null)[];
  }[];
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** Only a poll can carry an event. */
    readonly event?: PlannedEvent;
  }
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** Lists the messages, however old, whose event is not over. The field is omitted if there are none. */
    readonly events?: readonly TextEntry[];
  }
}

const ERRORS = {
  EVENT_INVALID: {
    message: 'This event lacks a title, has a text that is too long, or has impossible times.',
    remedy: 'Let it end after it starts. A series needs a last day, and has at most 530 dates.',
  },
  EVENT_TOO_LATE: {
    message: 'This pool deletes its messages before the series ends.',
    remedy: 'Choose an earlier last day.',
  },
  EVENT_UNKNOWN: {
    message: 'This message is not an event, or has no such date.',
    remedy: 'Look at the coming dates, and choose again.',
  },
  EVENT_CANCELLED: {
    message: 'This event or date is cancelled.',
    remedy: 'Choose another date.',
  },
  EVENT_REPEAT_FIXED: {
    message: 'An edit cannot change how an event repeats, because the answers belong to its dates.',
    remedy: 'Plan a new event.',
  },
  EVENT_NOT_OWN: {
    message: 'Only the person who has planned an event, or an owner, can do this.',
    remedy: 'Ask one of them.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly events: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

function optional<T>(schema: Schema<T>): Schema<T | undefined> {
  return (value) => (value === undefined ? undefined : schema(value));
}

const text = optional(anyText);
const plan = map(
  { title: anyText, start: anyText, zone: anyText },
  {
    end: text,
    place: text,
    notes: text,
    until: text,
    repeat: optional(oneOf('weekly', 'monthly')),
  },
);

export interface EventOptions extends PollOptions {
  /** The new event inherits the moved and cancelled dates of this event, which is cancelled unless it is already over. */
  readonly copyOf?: Id;
}

type Planned = AsyncActionResult<{ readonly entryId: Id }>;

export const events = {
  name: 'events',
  errors: ERRORS,
  actions: {
    /** Resolves with the id of the new entry. */
    planEvent: forPrograms([plan], inPool<(poolId: Id, plan: EventPlan) => Planned>()),
    /** Works like `planEvent`, but takes options, such as the `sendId` that makes it safe to retry the call. */
    sendEvent: inPool<(poolId: Id, plan: EventPlan, options?: EventOptions) => Planned>(),
    /**
     * Replaces all fields of the plan, but `repeat` must stay the same. This action, `changeEventDate` and
     * `cancelEvent` each send a reply to the event that mentions the people who have answered.
     */
    editEvent: forPrograms(
      ['entry', plan],
      inPool<(poolId: Id, entryId: Id, plan: EventPlan) => AsyncActionResult>(),
    ),
    /** Moves or cancels one date of a series. */
    changeEventDate: forPrograms(
      ['entry', anyText, map({}, { start: text, end: text, isCancelled: flag })],
      inPool<(poolId: Id, entryId: Id, date: string, change: DateChange) => AsyncActionResult>(),
    ),
    /** Cancels all dates for good. */
    cancelEvent: forPrograms(['entry'], inPool<(poolId: Id, entryId: Id) => AsyncActionResult>()),
    /** `none` withdraws the answer. Without `date`, the answer is for the next date. */
    answerEvent: forPrograms(
      ['entry', oneOf(...ANSWERS, 'none'), text],
      inPool<
        (poolId: Id, entryId: Id, answer: EventAnswer | 'none', date?: string) => AsyncActionResult
      >(),
    ),
    /** Notifies the members who have not answered for the next date. */
    remindOfEvent: forPrograms(['entry'], inPool<(poolId: Id, entryId: Id) => AsyncActionResult>()),
    /** Lists the upcoming dates of all events, soonest first. The default limit is 100. */
    listEvents: forPrograms(
      [optional(uint())],
      inPool<(poolId: Id, limit?: number) => AsyncActionResult<DateList>>(),
    ),
    eventAttendance: forPrograms(
      ['entry'],
      inPool<(poolId: Id, entryId: Id) => AsyncActionResult<Attendance>>(),
    ),
    /** Resolves with the text of an iCalendar file. */
    eventCalendar: forPrograms(
      ['entry'],
      inPool<(poolId: Id, entryId: Id) => AsyncActionResult<string>>(),
    ),
  },
} as const;
