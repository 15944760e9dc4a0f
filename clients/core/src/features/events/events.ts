// Implements the actions that plan, change, cancel and answer calendar events.

import { toHex } from '@rockpool/protocol';
import { type ActionResult, succeeded } from '../../base/result.ts';
import type { AsyncActionResult, DevicePluginOf } from '../../engine/feature.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { prepareMessage } from '../../pool/write-message.ts';
import type { RecordContent } from '../../records/logs/compose-records.ts';
import { relation } from '../../records/logs/record-batch.ts';
import type { Id } from '../../view/entries.ts';
import { textOfPoll } from '../polls/poll-text.ts';
import type { DateChange, EventAnswer, EventOptions, EventPlan, events } from './api.ts';
import { ANSWERS, failed } from './api.ts';
import { calendarFile } from './calendar-file.ts';
import { type EventLine, textOfLine } from './event-line.ts';
import { DATES_LISTED, REMINDER_PAUSE_MS } from './limits.ts';
import { attendanceOf, listDates } from './listing.ts';
import { type EventEntry, OPTIONS, PoolEvents } from './pool-events.ts';
import {
  areValidTimes,
  changesInCopy,
  cleanPlan,
  isComing,
  plannedSlots,
  replanned,
  type Slot,
  slotsOf,
  withChange,
} from './schedule.ts';
import { dayOf } from './zones.ts';

interface Pool {
  readonly openPool: OpenPool;
  readonly events: PoolEvents;
}

interface FoundEvent extends Pool {
  readonly entry: EventEntry;
  /** `of` is the id of the event's record. */
  readonly of: Uint8Array;
}

export function start(): DevicePluginOf<typeof events, OpenPool> {
  return {
    pool(openPool) {
      const pool = { openPool, events: new PoolEvents(openPool) };
      // The actions are queued, because the second of two quick taps must see what the first has written.
      const queue = openPool.scope.queue();
      const at = <T>(entryId: Id, run: (found: FoundEvent) => AsyncActionResult<T>) =>
        withEvent(pool, entryId, run);
      const organize = (entryId: Id, run: (found: FoundEvent) => AsyncActionResult) =>
        queue.run(() =>
          at(entryId, async (found) =>
            found.entry.mine || openPool.isOwner ? run(found) : failed('EVENT_NOT_OWN'),
          ),
        );
      return {
        aggregator: pool.events.aggregator,
        view() {
          const events = pool.events.coming();
          return events.length > 0 ? { events } : {};
        },
        summary: () => ({ shorten: ({ events: _, ...view }) => view }),
        actions: {
          planEvent: (plan) => planEvent(pool, plan),
          sendEvent: (plan, options) => queue.run(() => planEvent(pool, plan, options)),
          editEvent: (entryId, plan) => organize(entryId, (it) => edit(it, plan)),
          changeEventDate: (entryId, date, change) =>
            organize(entryId, (it) => changeDate(it, date, change)),
          cancelEvent: (entryId) => organize(entryId, cancel),
          remindOfEvent: (entryId) => organize(entryId, remind),
          answerEvent: (entryId, given, date) =>
            queue.run(() => at(entryId, (it) => answer(it, given, date))),
          listEvents: async (limit = DATES_LISTED) =>
            succeeded(await listDates(openPool, pool.events, limit)),
          eventAttendance: (entryId) =>
            at(entryId, async ({ events, entry, of }) =>
              succeeded(await attendanceOf(openPool, events, entry, of)),
            ),
          eventCalendar: (entryId) =>
            at(entryId, async ({ events, entry }) =>
              succeeded(calendarFile(entry.event, `${entry.id}@rockpool`, events.nowMs)),
            ),
        },
      };
    },
  };
}

async function find(pool: Pool, entryId: Id): Promise<FoundEvent | undefined> {
  const { entry, record } = await pool.openPool.message(entryId);
  if (entry?.kind !== 'text' || !entry.event || !record) return undefined;
  return { ...pool, entry: entry as EventEntry, of: record.id };
}

async function withEvent<T>(
  pool: Pool,
  entryId: Id,
  run: (found: FoundEvent) => AsyncActionResult<T>,
): AsyncActionResult<T> {
  const found = await find(pool, entryId);
  return found ? run(found) : failed('EVENT_UNKNOWN');
}

function validatedPlan(
  events: PoolEvents,
  typed: EventPlan,
  writtenMs: number,
): ActionResult<EventPlan> {
  const plan = cleanPlan(typed);
  if (plan === undefined) return failed('EVENT_INVALID');
  const lastDay = events.lastDayOf(plan.zone, writtenMs);
  const isTooLate = plan.until !== undefined && lastDay !== undefined && plan.until > lastDay;
  return isTooLate ? failed('EVENT_TOO_LATE') : succeeded(plan);
}

async function planEvent(pool: Pool, typed: EventPlan, { copyOf, ...options }: EventOptions = {}) {
  const { openPool, events } = pool;
  const plan = validatedPlan(events, typed, events.nowMs);
  if (!plan.ok) return plan;
  const textWith = (place: string | undefined) =>
    textOfPoll({
      question: textOfLine({ ...plan.value, place, kind: 'planned' }),
      options: OPTIONS,
    });
  // If the event's location is too long for the poll's question, it is left out instead of cut, because it may be a
  // URL. The `event` relation still has it.
  const text = textWith(plan.value.place) ?? textWith(undefined);
  if (text === undefined) return failed('EVENT_INVALID');
  const first = copyOf === undefined ? undefined : await find(pool, copyOf);
  const isRunning =
    first && !first.entry.event.isCancelled && first.entry.event.overMs > events.nowMs;
  if (isRunning && !first.entry.event.mayChange) return failed('EVENT_NOT_OWN');
  const changes = first ? changesInCopy(first.entry.event, plan.value, events.nowMs) : [];
  const told = isRunning && { mentions: await whoAnswered(first, comingSlots(first)) };
  const write = await prepareMessage(openPool, { ...options, ...told, whisperTo: undefined });
  if (!write.ok) return write;
  return write.value({ text }, (of) => [
    relation('poll', { v: 1, of, multiple: 0 }),
    relation('event', { v: 1, of, ...plan.value }),
    ...changes.map(({ isCancelled, ...change }) =>
      relation('eventDate', { v: 1, of, cancelled: isCancelled ? 1 : 0, ...change }),
    ),
    ...(isRunning ? [relation('pollEnd', { v: 1, of: first.of })] : []),
  ]);
}

async function answer(
  found: FoundEvent,
  given: EventAnswer | 'none',
  chosen?: string,
): AsyncActionResult {
  const { openPool, events, entry, of } = found;
  const { event } = entry;
  const date = chosen ?? event.next.date;
  const slot = events.slots(entry.id, event).find((it) => it.date === date);
  if (slot === undefined) return failed('EVENT_UNKNOWN');
  if (slot.isCancelled || event.isCancelled) return failed('EVENT_CANCELLED');
  const answer = given === 'none' ? undefined : given;
  await (date === event.firstDay
    ? openPool.writeSecond('vote', { v: 1, of, choices: answer ? [ANSWERS.indexOf(answer)] : [] })
    : openPool.writeSecond('eventAnswer', { v: 1, of, date, ...(answer && { answer }) }));
  return succeeded();
}

async function whoAnswered(
  { events, entry, of }: FoundEvent,
  slots: readonly Slot[],
): Promise<Id[]> {
  const byDate = await events.answers(entry, of, slots);
  return slots.flatMap(({ date }) => [...(byDate.get(date)?.keys() ?? [])]);
}

/**
 * Stores a change of the event together with the reply that announces it. One batch holds both, so that closing the
 * page cannot leave one without the other.
 */
async function announce(
  found: FoundEvent,
  line: EventLine,
  slots: readonly Slot[],
  change: RecordContent,
): AsyncActionResult {
  const { openPool, entry } = found;
  const mentions = await whoAnswered(found, slots);
  const write = await prepareMessage(openPool, {
    replyTo: entry.id,
    mentions,
    whisperTo: undefined,
  });
  const sent = write.ok ? await write.value({ text: textOfLine(line) }, () => [change]) : write;
  return sent.ok ? succeeded() : sent;
}

function comingSlots({ events, entry: { id, event } }: FoundEvent): readonly Slot[] {
  const isOpen = (it: Slot) =>
    it.date === event.next.date || isComing(it, event.plan.zone, events.nowMs);
  return events.slots(id, event).filter(isOpen);
}

async function edit(found: FoundEvent, typed: EventPlan): AsyncActionResult {
  const { events, entry, of } = found;
  if (entry.event.isCancelled) return failed('EVENT_CANCELLED');
  const result = validatedPlan(events, typed, entry.timeMs);
  if (!result.ok) return result;
  const plan = result.value;
  // Answers are stored by week or month, so a different `repeat` would move them to other dates.
  if (plan.repeat !== entry.event.plan.repeat) return failed('EVENT_REPEAT_FIXED');
  if (JSON.stringify(plan) === JSON.stringify(cleanPlan(entry.event.plan))) return succeeded();
  const schedule = replanned(entry.event, plan);
  const { startDate: date } = schedule;
  const { start } =
    slotsOf(schedule).find((it) => !it.isCancelled && isComing(it, plan.zone, events.nowMs)) ??
    plan;
  const change = relation('event', { v: 1, of, ...plan, ...(date && { date }) });
  const kind = plan.repeat ? 'seriesChanged' : 'changed';
  return announce(found, { ...plan, start, kind }, comingSlots(found), change);
}

async function changeDate(found: FoundEvent, date: string, given: DateChange): AsyncActionResult {
  const { events, entry, of } = found;
  const { plan, changes, isCancelled } = entry.event;
  if (isCancelled) return failed('EVENT_CANCELLED');
  const planned = plan.repeat && plannedSlots(entry.event).find((it) => it.date === date);
  if (planned === undefined) return failed('EVENT_UNKNOWN');
  const { start, end } = given;
  const typed = start === undefined ? undefined : { start, ...(end && { end }) };
  if (typed ? !areValidTimes(typed) : end) return failed('EVENT_INVALID');
  // Times that equal the plan's are not stored, so that the date follows later edits of the series.
  const times = start === planned.start && typed?.end === planned.end ? undefined : typed;
  const lastDay = events.lastDayOf(plan.zone, entry.timeMs);
  if (start && lastDay && dayOf(start) > lastDay) return failed('EVENT_TOO_LATE');
  const [before, slot] = [withChange(planned, changes[date] ?? {}), withChange(planned, given)];
  if (JSON.stringify(before) === JSON.stringify(slot)) return succeeded();
  const line: EventLine = slot.isCancelled
    ? { ...plan, start: before.start, kind: 'cancelled' }
    : before.isCancelled || before.start === slot.start
      ? { ...plan, start: slot.start, kind: 'changed' }
      : { ...plan, start: slot.start, before: before.start, kind: 'moved' };
  const cancelled = slot.isCancelled ? 1 : 0;
  return announce(
    found,
    line,
    [slot],
    relation('eventDate', { v: 1, of, date, cancelled, ...times }),
  );
}

async function cancel(found: FoundEvent): AsyncActionResult {
  const { openPool, entry, of } = found;
  const { plan, next, isCancelled } = entry.event;
  if (isCancelled) return succeeded();
  const kind = plan.repeat ? 'seriesCancelled' : 'cancelled';
  const line = { ...plan, start: next.start, kind } as const;
  const said = await announce(found, line, comingSlots(found), relation('pollEnd', { v: 1, of }));
  if (!said.ok && said.error.code === 'POOL_SILENCED') return said;
  // If only owners may write, the notice is refused, but the author can still cancel their event without one.
  if (!said.ok) await openPool.writeSecond('pollEnd', { v: 1, of });
  return succeeded();
}

async function remind({ openPool, events, entry, of }: FoundEvent): AsyncActionResult {
  const { plan, next } = entry.event;
  if (next.isCancelled) return failed('EVENT_CANCELLED');
  // The answers are read explicitly, because the entry may not include them yet.
  const answers = (await events.answers(entry, of, [next])).get(next.date);
  const mentions = next.unanswered.filter(
    (user) => user !== openPool.userId && !answers?.has(user),
  );
  const period = Math.floor(events.nowMs / REMINDER_PAUSE_MS);
  const idIn = (number: number) => `remind-${toHex(of)}-${next.date}-${number}`;
  // The `sendId` prevents a second reminder in the same period. The previous period is checked too, because two quick
  // taps may fall into different periods.
  const wasSent = (await openPool.sent.find(idIn(period - 1))) !== undefined;
  if (mentions.length === 0 || wasSent) return succeeded();
  const options = { replyTo: entry.id, mentions, sendId: idIn(period), whisperTo: undefined };
  const write = await prepareMessage(openPool, options);
  const text = textOfLine({ ...plan, start: next.start, kind: 'reminder' });
  const sent = write.ok ? await write.value({ text }) : write;
  return sent.ok ? succeeded() : sent;
}
