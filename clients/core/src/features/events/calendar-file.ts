// Formats an event as an iCalendar file (RFC 5545). The functions are pure.

import { utf8 } from '@rockpool/protocol';
import type { PlannedEvent, Schedule, Times } from './api.ts';
import { endOf, plannedSlots, type Slot, withChange } from './schedule.ts';
import { clockAt, clockMs, DAY_MS, isDay, offsetMs, timeMsOf } from './zones.ts';

const LINE_BYTES_MAX = 75;
const MINUTE_MS = 60_000;
const HALF_YEAR_MS = 182 * DAY_MS;

type Event = Schedule & Pick<PlannedEvent, 'isCancelled' | 'sequence'>;

/** A calendar that already has an event with this `uid` replaces it if the new `sequence` is higher. */
export function calendarFile(event: Event, uid: string, nowMs: number): string {
  const { plan, changes } = event;
  const slots = plannedSlots(event);
  const changed = slots.flatMap((slot) => {
    const change = plan.repeat && changes[slot.date];
    return change ? { slot, now: withChange(slot, change) } : [];
  });
  const moved = changed.filter(({ now }) => !now.isCancelled);
  const time = (name: string, clock: string) => timeLine(name, clock, event);
  const component = (times: Times, more: readonly string[]) => {
    const end = endOf(times);
    // A start within the hour that the clocks skip for summer time can fall after the end.
    const hasEnd = end && timeMsOf(end, plan.zone) > timeMsOf(times.start, plan.zone);
    return [
      ...['BEGIN:VEVENT', `UID:${uid}`, `DTSTAMP:${utc(nowMs)}`, `SEQUENCE:${event.sequence}`],
      time('DTSTART', times.start),
      // An event without an end gets one hour, because calendars would draw it as a thin line.
      hasEnd ? time('DTEND', end) : 'DURATION:PT1H',
      ...more,
      ...textLines({ SUMMARY: plan.title, LOCATION: plan.place, DESCRIPTION: plan.notes }),
      ...(event.isCancelled ? ['STATUS:CANCELLED'] : alarm(plan.title, times)),
      'END:VEVENT',
    ];
  };
  const starts = [...slots, ...moved.map(({ now }) => now)].map(({ start }) => start);
  const lines = [
    ...['BEGIN:VCALENDAR', 'VERSION:2.0', 'PRODID:-//Rockpool//Rockpool//EN'],
    ...(plan.repeat && !starts.every(isDay) ? zoneLines(plan.zone, starts.sort()) : []),
    ...component(plan, [
      ...ruleLines(event, slots),
      ...changed.flatMap(({ slot, now }) => (now.isCancelled ? time('EXDATE', slot.start) : [])),
    ]),
    ...moved.flatMap(({ slot, now }) => component(now, [time('RECURRENCE-ID', slot.start)])),
    'END:VCALENDAR',
  ];
  return lines.map((line) => `${folded(line)}\r\n`).join('');
}

const compactTime = (clock: string) => clock.replace(/[-:]/g, '');
const utc = (timeMs: number) => `${compactTime(new Date(timeMs).toISOString().slice(0, 19))}Z`;
/** A zone may be an offset such as `+03:00`. Its colon is removed, because it would end the TZID parameter. */
const zoneId = (zone: string) => zone.replace(':', '');

/** Only a series is written with its zone, so that it keeps its local hour when the clocks change. */
function timeLine(name: string, clock: string, { plan: { zone, repeat } }: Event): string {
  if (isDay(clock)) return `${name};VALUE=DATE:${compactTime(clock)}`;
  if (repeat === undefined) return `${name}:${utc(timeMsOf(clock, zone))}`;
  return `${name};TZID=${zoneId(zone)}:${compactTime(clock)}00`;
}

/** A monthly RRULE skips the months that lack its day, so the dates in those months are added one by one. */
function ruleLines(event: Event, slots: readonly Slot[]): string[] {
  const { repeat, start, zone } = event.plan;
  if (repeat === undefined) return [];
  const last = slots.at(-1)?.start ?? start;
  const until = isDay(last) ? compactTime(last) : utc(timeMsOf(`${last.slice(0, 10)}T23:59`, zone));
  const rule = `RRULE:FREQ=${repeat.toUpperCase()};UNTIL=${until}`;
  const dayInMonth = (clock: string) => clock.slice(8, 10);
  if (repeat === 'weekly') return [rule];
  if (dayInMonth(start) === '31') return [`${rule};BYMONTHDAY=-1`];
  const early = slots.filter((it) => dayInMonth(it.start) !== dayInMonth(start));
  return [rule, ...early.map((it) => timeLine('RDATE', it.start, event))];
}

/** The alarm rings an hour before the start, or at 18:00 on the day before an all-day event. */
function alarm(title: string, { start }: Times): string[] {
  const trigger = `TRIGGER:-PT${isDay(start) ? 6 : 1}H`;
  const text = textLines({ DESCRIPTION: title });
  return ['BEGIN:VALARM', 'ACTION:DISPLAY', trigger, ...text, 'END:VALARM'];
}

/** Lists each change of the zone's offset around the sorted `starts`, because `Intl` does not expose the zone's rules. */
function zoneLines(zone: string, starts: readonly string[]): string[] {
  const offset = (ms: number) =>
    (ms < 0 ? '-' : '+') + compactTime(clockAt(Math.abs(ms)).slice(-'00:00'.length));
  const observance = (atMs: number, from: number, to: number) => {
    const name = to > offsetMs(atMs + HALF_YEAR_MS, zone) || to > from ? 'DAYLIGHT' : 'STANDARD';
    return [
      ...[`BEGIN:${name}`, `DTSTART:${compactTime(clockAt(atMs + from))}00`],
      ...[`TZOFFSETFROM:${offset(from)}`, `TZOFFSETTO:${offset(to)}`, `END:${name}`],
    ];
  };
  const stepMs = 7 * DAY_MS;
  const firstMs = clockMs(starts[0] ?? '') - stepMs;
  const lastMs = clockMs(starts.at(-1) ?? '') + stepMs;
  let from = offsetMs(firstMs, zone);
  const lines = observance(firstMs, from, from);
  for (let ms = firstMs; ms < lastMs; ms += stepMs) {
    const to = offsetMs(ms + stepMs, zone);
    if (to !== from)
      lines.push(...observance(offsetChangeBetween(ms, ms + stepMs, zone), from, to));
    from = to;
  }
  return ['BEGIN:VTIMEZONE', `TZID:${zoneId(zone)}`, ...lines, 'END:VTIMEZONE'];
}

function offsetChangeBetween(beforeMs: number, afterMs: number, zone: string): number {
  const halfMs = Math.floor((afterMs - beforeMs) / 2 / MINUTE_MS) * MINUTE_MS;
  if (halfMs === 0) return afterMs;
  return offsetMs(beforeMs + halfMs, zone) === offsetMs(beforeMs, zone)
    ? offsetChangeBetween(beforeMs + halfMs, afterMs, zone)
    : offsetChangeBetween(beforeMs, beforeMs + halfMs, zone);
}

function textLines(fields: Readonly<Record<string, string | undefined>>): string[] {
  return Object.entries(fields).flatMap(([name, text]) =>
    text ? `${name}:${text.replace(/[\\;,]/g, '\\$&').replace(/\r\n?|\n/g, '\\n')}` : [],
  );
}

function folded(line: string): string {
  let [text, bytes] = ['', 0];
  for (const character of line) {
    const size = utf8(character).length;
    if (bytes + size > LINE_BYTES_MAX) [text, bytes] = [`${text}\r\n `, 1];
    [text, bytes] = [text + character, bytes + size];
  }
  return text;
}
