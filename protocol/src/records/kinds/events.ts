// Declares the record kinds of events. An event is a poll whose question has the event's title and time; these
// relations carry the other details.

import { lines, map, oneOf, text, textThat } from '../../encoding/schema.ts';
import { id, on, v } from './kind.ts';
import { CHANGE, RESPONSE } from './meaning.ts';

/** This limit is higher than clients allow, so that clients can allow more without a new version of the body. */
const TEXT_BYTES_MAX = 8_192;

const day = textThat((it) => /^\d{4}-\d\d-\d\d$/.test(it), 'is no day');
/** A time is the local time in the event's zone. A date without a time means all day. */
const clock = textThat((it) => /^\d{4}-\d\d-\d\d(T\d\d:\d\d)?$/.test(it), 'is no time');
const line = text(TEXT_BYTES_MAX);
const EVENT_RELATION = { ...CHANGE, isRelation: true, isContent: true, isState: true } as const;

export const EVENTS_KINDS = {
  /** Sets all fields of the event `of`. Only the event's author or an owner may write this record. */
  event: {
    ...EVENT_RELATION,
    body: map(
      { v, of: id, title: line, start: clock, zone: line },
      {
        end: clock,
        place: line,
        notes: lines(TEXT_BYTES_MAX),
        repeat: oneOf('weekly', 'monthly'),
        until: day,
        date: day,
      },
    ),
  },
  /** Moves or cancels one date of a series. Only the event's author or an owner may write this record. */
  eventDate: {
    ...EVENT_RELATION,
    body: map({ v, of: id, date: day, cancelled: on }, { start: clock, end: clock }),
  },
  /** Gives a person's answer for a later date of a series. A record without `answer` withdraws the answer. */
  eventAnswer: {
    ...RESPONSE,
    body: map({ v, of: id, date: day }, { answer: oneOf('yes', 'maybe', 'no') }),
    isRelation: true,
    isDated: true,
  },
} as const;
