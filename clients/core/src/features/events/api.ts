// Events and series, to whose dates the members answer yes, maybe or no. Everybody sees the answers.

import { map, oneOf, type Schema, uint } from '@rockpool/protocol';
import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { forPrograms, inPool } from '../../engine/feature.ts';
import { anyText, flag } from '../../engine/input.ts';
import type { Id, PersonView, TextEntry } from '../../view/entries.ts';
import type { PollOptions } from '../polls/api.ts';

/** In the order of the poll's options. */
export const ANSWERS = ['yes', 'maybe', 'no'] as const;
export type EventAnswer = (typeof ANSWERS)[number];

export interface Times {
  /** What the clocks of the event's zone show, as `2027-03-27T19:00`. A day alone means all day. */
  readonly start: string;
  /** In the form of `start`. For whole days, it is the last of them. */
  readonly end?: string;
}

export interface EventPlan extends Times {
  readonly title: string;
  /** An IANA name, or an offset such as `+03:00`. */
  readonly zone: string;
  /** It may be a link. */
  readonly place?: string;
  readonly notes?: string;
  readonly repeat?: 'weekly' | 'monthly';
  /** The last day on which a date of the series may start. A series needs it. */
  readonly until?: string;
}

/** Without any field, the date is as the plan has it. */
export interface DateChange extends Partial<Times> {
  readonly isCancelled?: boolean;
}

export interface Schedule {
  readonly plan: EventPlan;
  /** The day in the poll's question, which no edit changes. */
  readonly firstDay: string;
  /** The `date` of the plan's start in an edited series. Without it, that is the one in the same week or month. */
  readonly startDate?: string;
  /** By `date`. */
  readonly changes: Readonly<Record<string, DateChange>>;
}

export interface EventDate extends Times {
  /** The day for which it was first planned. It names the date, also after a move. */
  readonly date: string;
  readonly startMs: number;
  /** This date or the whole event is cancelled. */
  readonly isCancelled: boolean;
  /** This person's answer. */
  readonly answer?: EventAnswer;
}

export interface PlannedEvent extends Schedule {
  /** The next date that takes place, or else the last one. */
  readonly next: EventDate & {
    readonly people: Readonly<Record<EventAnswer, readonly PersonView[]>>;
    /** The members who can see the event, and have not answered. */
    readonly unanswered: readonly Id[];
  };
  /** When the last date is over. */
  readonly overMs: number;
  readonly isCancelled: boolean;
  /** The number of members who joined later, and from whom it is hidden. */
  readonly hiddenFrom: number;
  /** It is not cancelled, and this person has planned it or is an owner. */
  readonly mayChange: boolean;
  /** Seconds from the planning to the last change. */
  readonly sequence: number;
  /** It changes with every answer to a date that was listed, so that a list knows when to ask again. */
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
  /** The past dates that were not cancelled, and the next one. */
  readonly dates: readonly EventDate[];
  /** The members, and former ones who have answered. `answers` has an item for each date. */
  readonly people: readonly {
    readonly person: PersonView;
    readonly answers: readonly (EventAnswer | null)[];
  }[];
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** Only a poll has one. */
    readonly event?: PlannedEvent;
  }
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The messages with an event that is not over, however old. Omitted if there are none. */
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
  /** The event whose moved and cancelled dates the new one takes over. It is cancelled unless it is over. */
  readonly copyOf?: Id;
}

type Planned = Acted<{ readonly entryId: Id }>;

export const events = {
  name: 'events',
  errors: ERRORS,
  actions: {
    /** Resolves with the id of the new entry. */
    planEvent: forPrograms([plan], inPool<(poolId: Id, plan: EventPlan) => Planned>()),
    /** Like `planEvent`, for a client that repeats what it may not have sent. */
    sendEvent: inPool<(poolId: Id, plan: EventPlan, options?: EventOptions) => Planned>(),
    /** Replaces all fields, of which `repeat` must stay the same. This and the next two reply to the event, and mention those who have answered. */
    editEvent: forPrograms(
      ['entry', plan],
      inPool<(poolId: Id, entryId: Id, plan: EventPlan) => Acted>(),
    ),
    /** Moves or cancels one date of a series. */
    changeEventDate: forPrograms(
      ['entry', anyText, map({}, { start: text, end: text, isCancelled: flag })],
      inPool<(poolId: Id, entryId: Id, date: string, change: DateChange) => Acted>(),
    ),
    /** Cancels all dates for good. */
    cancelEvent: forPrograms(['entry'], inPool<(poolId: Id, entryId: Id) => Acted>()),
    /** `none` takes the answer back. Without `date`, it is for the next one. */
    answerEvent: forPrograms(
      ['entry', oneOf(...ANSWERS, 'none'), text],
      inPool<(poolId: Id, entryId: Id, answer: EventAnswer | 'none', date?: string) => Acted>(),
    ),
    /** Notifies the members who have not answered for the next date. */
    remindOfEvent: forPrograms(['entry'], inPool<(poolId: Id, entryId: Id) => Acted>()),
    /** The coming dates of all events, the next one first. By default there are at most 100. */
    listEvents: forPrograms(
      [optional(uint())],
      inPool<(poolId: Id, limit?: number) => Acted<DateList>>(),
    ),
    eventAttendance: forPrograms(
      ['entry'],
      inPool<(poolId: Id, entryId: Id) => Acted<Attendance>>(),
    ),
    /** Resolves with the text of an iCalendar file. */
    eventCalendar: forPrograms(['entry'], inPool<(poolId: Id, entryId: Id) => Acted<string>>()),
  },
} as const;
