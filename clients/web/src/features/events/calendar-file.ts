import ical from 'ical-generator';
import type { Plan } from './event-text.ts';
import { startMsOf } from './plan.ts';

/** Calendars want an end, which an event does not have. */
const LENGTH_MS = 3600 * 1000;

/** By `id`, a calendar knows an event that is added twice. */
export function calendarFile(plan: Plan, id: string): string {
  const calendar = ical({ prodId: { company: 'Rockpool', product: 'Rockpool' } });
  const startMs = startMsOf(plan);
  // The times are in UTC. Given a date and a zone, the library would write the hour of this device.
  calendar.createEvent({
    id,
    start: new Date(startMs),
    end: new Date(startMs + LENGTH_MS),
    summary: plan.title,
    location: plan.place || null,
  });
  return `${calendar.toString()}\r\n`;
}
