// Writing an event, and reckoning with its time. Pure.

import type { Message } from '../../shell/rights.ts';
import { ANSWER_MARKS, EVENT_MARK, eventOf, type Plan } from './event-text.ts';

export const DAY_MS = 24 * 3600 * 1000;
const WEEK_MS = 7 * DAY_MS;
/** An event has no end, and people still look for its place when they are late. */
const LISTED_AFTER_START_MS = DAY_MS / 4;

/** `answers` are the words for yes, maybe and no. */
export function pollOfPlan({ title, start, zone, place }: Plan, answers: readonly string[]) {
  // With the separator in it, a title could pass for the time.
  const parts = [title.replaceAll('·', '-'), `${start.replace('T', ' ')} (${zone})`, place];
  const filled = parts.map((part) => part.trim()).filter((part) => part !== '');
  return {
    question: `${EVENT_MARK} ${filled.join(' · ')}`,
    options: ANSWER_MARKS.map((mark, at) => `${mark} ${answers[at]}`),
  };
}

/** As in RFC 5545, 3.3.5: a time that occurs twice is the first, and one that is skipped has the offset from before. */
export function startMsOf({ start, zone }: Pick<Plan, 'start' | 'zone'>): number {
  const clockMs = Date.parse(`${start}Z`);
  const before = clockMs - offsetMs(clockMs - DAY_MS, zone);
  const after = clockMs - offsetMs(clockMs + DAY_MS, zone);
  return [before, after].find((ms) => ms + offsetMs(ms, zone) === clockMs) ?? before;
}

/** How far the clocks of a zone are ahead of UTC. */
export function offsetMs(timeMs: number, timeZone: string): number {
  const format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  const [, sign, hours = 0, minutes = 0] =
    /GMT([+−-])(\d+):(\d+)/.exec(format.format(timeMs)) ?? [];
  return (sign === '+' ? 60_000 : -60_000) * (60 * Number(hours) + Number(minutes));
}

/** The same weekday and time on the clocks of its zone, in the first later week in which that has not passed. */
export function nextWeek(plan: Plan, nowMs: number): Plan {
  const later = (weeks: number) => {
    const clock = new Date(Date.parse(`${plan.start}Z`) + weeks * WEEK_MS);
    return { ...plan, start: clock.toISOString().slice(0, plan.start.length) };
  };
  let weeks = Math.max(1, Math.floor((nowMs - startMsOf(plan)) / WEEK_MS));
  while (startMsOf(later(weeks)) <= nowMs) weeks++;
  return later(weeks);
}

/** The next one comes first. Cancelled ones stay, so that nobody wonders where they are. */
export function comingEvents(entries: readonly Message[], nowMs: number) {
  return entries
    .flatMap((entry) => {
      const event = eventOf(entry);
      return event ? { ...event, entryId: entry.id, startMs: startMsOf(event) } : [];
    })
    .filter(({ startMs }) => startMs + LISTED_AFTER_START_MS > nowMs)
    .sort((a, b) => a.startMs - b.startMs);
}
