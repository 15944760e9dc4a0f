// Events. An event is a poll whose question has its title and time. These notes say the rest.

import { lines, map, oneOf, text, textThat } from '../../encoding/schema.ts';
import { id, on, v } from './kind.ts';
import { CHANGE, RESPONSE } from './meaning.ts';

/** Beyond what clients offer, so that they can offer more without a new version of the body. */
const TEXT_BYTES_MAX = 8_192;

const day = textThat((it) => /^\d{4}-\d\d-\d\d$/.test(it), 'is no day');
/** What the clocks of the event's zone show. A day alone means all day. */
const clock = textThat((it) => /^\d{4}-\d\d-\d\d(T\d\d:\d\d)?$/.test(it), 'is no time');
const line = text(TEXT_BYTES_MAX);
const PART = { ...CHANGE, isRelation: true, isContent: true, isState: true } as const;

export const EVENTS_KINDS = {
  /** All fields of the event `of`. By its author or an owner. */
  event: {
    ...PART,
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
  /** Moves or cancels one date of a series. By its author or an owner. */
  eventDate: {
    ...PART,
    body: map({ v, of: id, date: day, cancelled: on }, { start: clock, end: clock }),
  },
  /** The answer for a later date of a series. A note without one takes it back. */
  eventAnswer: {
    ...RESPONSE,
    body: map({ v, of: id, date: day }, { answer: oneOf('yes', 'maybe', 'no') }),
    isRelation: true,
    isDated: true,
  },
} as const;
