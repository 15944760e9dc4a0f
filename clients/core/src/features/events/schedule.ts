// [CON-18] Computes the dates of an event in the local time of its zone, so that a series keeps its hour all year. The
// functions are pure.

import { toCleanLine, utf8 } from '@rockpool/protocol';
import { cleanLines } from '../../base/text/clean-text.ts';
import type { DateChange, EventPlan, Schedule, Times } from './api.ts';
import {
  DATES_MAX,
  EVENT_DURATION_MAX_MS,
  LISTED_WITHOUT_END_MS,
  NOTES_BYTES_MAX,
  PLACE_BYTES_MAX,
  TITLE_BYTES_MAX,
} from './limits.ts';
import {
  clockAt,
  clockMs,
  DAY_MS,
  dayOf,
  isDay,
  isValidLocalTime,
  isZone,
  localTimeIn,
  timeMsOf,
} from './zones.ts';

const WEEK_MS = 7 * DAY_MS;

/** A slot is one occurrence of an event. Its answers and changes are stored under the day in `date`. */
export interface Slot extends Times {
  readonly date: string;
  readonly isCancelled: boolean;
}

export function areValidTimes({ start, end }: Times): boolean {
  if (end === undefined) return isValidLocalTime(start);
  const lengthMs = clockMs(end) - clockMs(start);
  const isInOrder = isDay(start) ? isDay(end) && lengthMs >= 0 : !isDay(end) && lengthMs > 0;
  return (
    isValidLocalTime(start) &&
    isValidLocalTime(end) &&
    isInOrder &&
    lengthMs <= EVENT_DURATION_MAX_MS
  );
}

/** Returns the cleaned plan without empty fields, or undefined if the cleaned plan is invalid. */
export function cleanPlan(typed: EventPlan): EventPlan | undefined {
  const { start, zone, end, repeat, until } = typed;
  const title = toCleanLine(typed.title);
  const place = toCleanLine(typed.place ?? '');
  const notes = cleanLines(typed.notes ?? '').trim();
  const plan = {
    ...{ title, start, zone, ...(end && { end }) },
    ...{ ...(place && { place }), ...(notes && { notes }) },
    ...(repeat && { repeat, until: until ?? '' }),
  };
  const fits = (text: string, bytesMax: number) => utf8(text).length <= bytesMax;
  const isValid =
    title !== '' &&
    fits(title, TITLE_BYTES_MAX) &&
    fits(place, PLACE_BYTES_MAX) &&
    fits(notes, NOTES_BYTES_MAX) &&
    areValidTimes(plan) &&
    isZone(zone) &&
    (repeat === undefined ? !until : hasValidUntil(plan));
  return isValid ? plan : undefined;
}

function hasValidUntil(plan: EventPlan): boolean {
  const { start, until = '' } = plan;
  const isBetween = dayOf(start) <= until && until < dayOf(nthStart(plan, DATES_MAX));
  return isDay(until) && isValidLocalTime(until) && isBetween;
}

/** Returns the last day on which a series can have a date, if the pool deletes the event's message after `keptDays`. */
export function lastDayOf(zone: string, writtenMs: number, keptDays: number): string | undefined {
  return keptDays > 0 ? dayOf(localTimeIn(writtenMs + (keptDays - 1) * DAY_MS, zone)) : undefined;
}

export function cutToRetention(plan: EventPlan, writtenMs: number, keptDays: number): EventPlan {
  const until = lastDayOf(plan.zone, writtenMs, keptDays);
  return until && plan.until && until < plan.until ? { ...plan, until } : plan;
}

/** Returns whether the event would lose an upcoming date if the pool deleted its messages after `keptDays`. */
export function losesDates(schedule: Schedule, writtenMs: number, keptDays: number, nowMs: number) {
  const { zone } = schedule.plan;
  const plan = cutToRetention(schedule.plan, writtenMs, keptDays);
  const kept = new Set(plannedSlots({ ...schedule, plan }).map(({ date }) => date));
  const deletedMs = Math.max(nowMs, writtenMs + keptDays * DAY_MS);
  const isLost = ({ date, start }: Slot) => !kept.has(date) || timeMsOf(start, zone) > deletedMs;
  return slotsOf(schedule).some((it) => !it.isCancelled && isComing(it, zone, nowMs) && isLost(it));
}

/** If the target month lacks the day, the month's last day is used. */
function monthsLater(clock: string, months: number): string {
  const from = new Date(clockMs(clock));
  const [year, month] = [from.getUTCFullYear(), from.getUTCMonth() + months];
  const lastDay = new Date(Date.UTC(year, month + 1, 0)).getUTCDate();
  return clockAt(from.setUTCFullYear(year, month, Math.min(from.getUTCDate(), lastDay)), clock);
}

function nthStart({ start, repeat }: EventPlan, n: number): string {
  return repeat === 'monthly'
    ? monthsLater(start, n)
    : clockAt(clockMs(start) + n * WEEK_MS, start);
}

/**
 * Returns the number of the week (Monday to Sunday) or month in which `clock` lies. The fraction gives the day within
 * that period.
 */
function periodOf(clock: string, { repeat }: EventPlan): number {
  const [year = 0, month = 0, day = 1] = dayOf(clock).split('-').map(Number);
  return repeat === 'monthly'
    ? 12 * year + month + (day - 1) / 31
    : (clockMs(dayOf(clock)) - clockMs('1970-01-05')) / WEEK_MS;
}

/** Returns how many weeks or months the plan starts after the day that was first planned. */
function periodsAfter({ plan, firstDay, startDate = plan.start }: Omit<Schedule, 'changes'>) {
  if (plan.repeat === undefined) return 0;
  return Math.floor(periodOf(startDate, plan)) - Math.floor(periodOf(firstDay, plan));
}

/** Returns how many dates a series skips if it starts at `start` instead. A move by less than a week or month skips none. */
function datesSkipped(plan: EventPlan, start: string): number {
  const dayAt = (n: number) => dayOf(nthStart(plan, n));
  if (dayAt(-1) < dayOf(start) && dayOf(start) < dayAt(1)) return 0;
  return Math.round(periodOf(start, plan) - periodOf(plan.start, plan));
}

/**
 * Returns the schedule after an edit. The result records in `startDate` which occurrence the new start stands for,
 * because that cannot be worked out later without the former plan.
 */
export function replanned(schedule: Schedule, plan: EventPlan): Schedule {
  const { firstDay, changes } = schedule;
  const skipped = periodsAfter(schedule) + datesSkipped(schedule.plan, plan.start);
  const startDate = plan.repeat && nthStart({ ...plan, start: firstDay }, skipped);
  return { plan, firstDay, changes, ...(startDate && { startDate }) };
}

/** Returns the dates as planned, without moves or cancellations. Each occurrence keeps its `date` across edits. */
export function plannedSlots(schedule: Omit<Schedule, 'changes'>): Slot[] {
  const { plan, firstDay } = schedule;
  const first = { ...plan, start: firstDay };
  const skipped = periodsAfter(schedule);
  const slots: Slot[] = [];
  for (let n = 0; n < (plan.repeat ? DATES_MAX : 1); n++) {
    const start = nthStart(plan, n);
    if (n > 0 && dayOf(start) > (plan.until ?? '')) break;
    slots.push({ date: nthStart(first, skipped + n), ...movedTo(start, plan), isCancelled: false });
  }
  return slots;
}

/** If an edit has moved the start of a series to a later occurrence, returns the occurrences before that one. */
export function earlierSlots(schedule: Schedule): Slot[] {
  const { plan, firstDay, changes } = schedule;
  const length = Math.min(periodsAfter(schedule), DATES_MAX);
  return Array.from({ length }, (_, n) => {
    const date = nthStart({ ...plan, start: firstDay }, n);
    return withChange({ date, start: date, isCancelled: false }, changes[date] ?? {});
  });
}

/** Returns the times moved to `start`, with the same length in local time. */
export function movedTo(start: string, from: Times): Times {
  if (from.end === undefined) return { start };
  return { start, end: clockAt(clockMs(start) + clockMs(from.end) - clockMs(from.start), start) };
}

/** Returns all dates with their changes applied, in time order. There is always at least one date. */
export function slotsOf(schedule: Schedule): readonly Slot[] {
  const changed = plannedSlots(schedule).map((slot) => {
    const change = schedule.plan.repeat && schedule.changes[slot.date];
    return change ? withChange(slot, change) : slot;
  });
  return changed.sort((a, b) => (a.start < b.start ? -1 : Number(a.start > b.start)));
}

export function withChange(slot: Slot, { start, end, isCancelled = false }: DateChange): Slot {
  if (start === undefined) return { ...slot, isCancelled };
  return { date: slot.date, start, ...(end && { end }), isCancelled };
}

/** Returns the local time at which a date ends. An all-day date ends at the following midnight. */
export function endOf({ start, end }: Times): string | undefined {
  return isDay(start) ? clockAt(clockMs(end ?? start) + DAY_MS, start) : end;
}

/** Returns the time from which a date no longer counts as upcoming. */
export function overMsOf(times: Times, zone: string): number {
  const end = endOf(times);
  return end ? timeMsOf(end, zone) : timeMsOf(times.start, zone) + LISTED_WITHOUT_END_MS;
}

export function isComing(times: Times, zone: string, nowMs: number): boolean {
  // Looking up a zone's offset is slow, so it is done only within two days of the date's end.
  const leftMs = clockMs(times.end ?? times.start) - nowMs;
  return Math.abs(leftMs) > 2 * DAY_MS ? leftMs > 0 : overMsOf(times, zone) > nowMs;
}

/** Returns the plan moved to the same weekday and hour in the first later week in which that time is still ahead. */
export function nextWeek(plan: EventPlan, nowMs: number): EventPlan {
  const later = (weeks: number) => nthStart({ ...plan, repeat: 'weekly' }, weeks);
  let weeks = Math.max(1, Math.floor((nowMs - timeMsOf(plan.start, plan.zone)) / WEEK_MS));
  while (timeMsOf(later(weeks), plan.zone) <= nowMs) weeks++;
  return { ...plan, ...movedTo(later(weeks), plan) };
}

/** Returns the plan cut to start at its first upcoming date, taking moved dates into account. */
export function restOf(schedule: Schedule, nowMs: number): EventPlan {
  const { plan, changes } = schedule;
  const slots = plannedSlots(schedule);
  const next = slots.findIndex((it) =>
    isComing(withChange(it, changes[it.date] ?? {}), plan.zone, nowMs),
  );
  // A monthly series must restart on its own day of the month. A series on the 31st that restarted on the last day of a
  // shorter month would repeat on that earlier day.
  const first = slots
    .slice(0, next + 1)
    .findLast(({ start }) => plan.repeat !== 'monthly' || start.slice(8) === plan.start.slice(8));
  return { ...plan, ...(first && movedTo(first.start, plan)) };
}

/** Returns the moves and cancellations of a series, mapped to the dates of a copy of the series that has `plan`. */
export function changesInCopy(schedule: Schedule, plan: EventPlan, nowMs: number) {
  if (plan.repeat === undefined || plan.repeat !== schedule.plan.repeat) return [];
  const former = plannedSlots(replanned(replanned(schedule, restOf(schedule, nowMs)), plan));
  return plannedSlots({ plan, firstDay: dayOf(plan.start) }).flatMap(({ date }, n) => {
    const change = schedule.changes[former[n]?.date ?? ''];
    return change ? { date, ...change } : [];
  });
}

/** Returns the `until` that a series needs in order to keep its last date if it starts at `start` instead. */
export function untilAfterMove(plan: EventPlan, start: string): string {
  const { until = '' } = plan;
  const firstDay = dayOf(plan.start);
  if (plan.repeat === undefined || !isValidLocalTime(start)) return until;
  const moved = { ...plan, start };
  const last = plannedSlots({ plan, firstDay }).length - 1 - datesSkipped(plan, start);
  const day = dayOf(nthStart(moved, last));
  return clockMs(day) > clockMs(until) ? day : until;
}
