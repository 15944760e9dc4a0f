// An event as a poll, which every release with polls can show and answer. All that it says is in the poll's text, so it is
// hidden, deleted and searched like any other message. Pure.

import type { TextEntry } from '@rockpool/client-core';
import type { Message } from '../../shell/rights.ts';

export interface Plan {
  readonly title: string;
  /** What the clocks of `zone` show, as `2027-03-27T19:00`. */
  readonly start: string;
  /** An IANA name, or an offset such as `+03:00`. */
  readonly zone: string;
  /** May be empty. */
  readonly place: string;
}

export interface PlannedEvent extends Plan {
  /** The event is cancelled if this is closed. */
  readonly poll: NonNullable<TextEntry['poll']>;
}

export const EVENT_MARK = '📅';
/** The words after these marks are in the author's language. */
export const ANSWER_MARKS = ['✅', '❔', '❌'] as const;
const QUESTION = /^📅 (.+?) · (\d{4}-\d\d-\d\d) (\d\d:\d\d) \(([\w/+:-]+)\)(?: · (.+))?$/u;

/** Undefined for any other message, which is then shown as what it is. */
export function eventOf(entry: Message): PlannedEvent | undefined {
  const poll = entry.kind === 'text' ? entry.poll : undefined;
  const [, title, day, time, zone = '', place = ''] = QUESTION.exec(poll?.question ?? '') ?? [];
  if (poll === undefined || title === undefined || poll.isMultiple) return undefined;
  const marks = poll.options.map(({ text }) => text[0]);
  const start = `${day}T${time}`;
  const isEvent = marks.join() === ANSWER_MARKS.join() && isTime(start, zone);
  return isEvent ? { title, start, zone, place, poll } : undefined;
}

function isTime(start: string, timeZone: string): boolean {
  try {
    const date = new Date(`${start}Z`);
    return date.toLocaleString('en', { timeZone }) !== '' && date.toISOString().startsWith(start);
  } catch {
    // The date does not exist, or this browser does not know the zone.
    return false;
  }
}
