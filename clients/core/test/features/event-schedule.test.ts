import assert from 'node:assert/strict';
import fc from 'fast-check';
import ICAL from 'ical.js';
import t from 'tap';
import type { EventPlan, Schedule } from '../../src/features/events/api.ts';
import { calendarFile } from '../../src/features/events/calendar-file.ts';
import { lineInWords, parseEventLine, textOfLine } from '../../src/features/events/event-line.ts';
import {
  changesInCopy,
  cleanPlan,
  nextWeek,
  replanned,
  restOf,
  slotsOf,
  untilAfterMove,
} from '../../src/features/events/schedule.ts';
import { clockAt, clockMs, DAY_MS, isDay, timeMsOf } from '../../src/features/events/zones.ts';

const PLAN: EventPlan = {
  title: 'Sailing; then soup, \\ bread 🍞',
  start: '2027-03-27T19:00',
  zone: 'Europe/Berlin',
  place: `Pier 3 · ${'港口, '.repeat(25)}left`,
  notes: 'Bring boots.\nEND:VEVENT',
};
const ZONES = ['Europe/Berlin', 'America/New_York', 'Australia/Lord_Howe', 'Asia/Kathmandu', 'UTC'];

const scheduleOf = (plan: EventPlan, changes = {}): Schedule => ({
  ...{ plan, changes, firstDay: plan.start.slice(0, 10) },
});
const fileOf = (schedule: Schedule, isCancelled = false) =>
  calendarFile({ ...schedule, isCancelled, sequence: 7 }, 'one@rockpool', 0);

function readBack(file: string): ICAL.Event {
  const [event] = new ICAL.Component(ICAL.parse(file)).getAllSubcomponents('vevent');
  return new ICAL.Event(event);
}

/** The starts that another library finds in the file: whole days as they are, and times in UTC. */
function startsIn(file: string): string[] {
  const event = readBack(file);
  const dates = event.iterator();
  const starts: string[] = [];
  for (let next = dates.next(); next; next = dates.next()) {
    const { startDate } = event.getOccurrenceDetails(next);
    starts.push(startDate.isDate ? startDate.toString() : clockAt(startDate.toUnixTime() * 1000));
  }
  return starts.sort();
}

t.test('another library reads the texts, the alarm and the ids', async (t) => {
  const file = fileOf(scheduleOf(PLAN));
  const { summary, location, description, uid, sequence, duration, component } = readBack(file);
  t.same(
    [summary, location, description, uid, sequence, duration.toString()],
    [PLAN.title, PLAN.place, PLAN.notes, 'one@rockpool', 7, 'PT1H'],
  );
  const trigger = component.getFirstSubcomponent('valarm')?.getFirstPropertyValue('trigger');
  t.equal(String(trigger), '-PT1H');
  t.ok(file.split('\r\n').every((line) => Buffer.byteLength(line) <= 75));
  const cancelled = readBack(fileOf(scheduleOf(PLAN), true)).component;
  t.equal(cancelled.getFirstPropertyValue('status'), 'CANCELLED');
  const days = readBack(fileOf(scheduleOf({ ...PLAN, start: '2027-03-27', end: '2027-03-28' })));
  t.same([days.startDate.toString(), days.endDate.toString()], ['2027-03-27', '2027-03-29']);
});

t.test('[CON-18] a time is that of the event’s zone, also when the clocks change', async (t) => {
  for (const [zone, start, utc, utcNextWeek] of [
    ['Europe/Berlin', '2027-03-27T19:00', '2027-03-27T18:00', '2027-04-03T17:00'],
    ['America/New_York', '2027-11-06T19:00', '2027-11-06T23:00', '2027-11-14T00:00'],
    ['Australia/Lord_Howe', '2027-04-03T09:00', '2027-04-02T22:00', '2027-04-09T22:30'],
    ['Asia/Kathmandu', '2027-12-28T00:15', '2027-12-27T18:30', '2028-01-03T18:30'],
    ['America/St_Johns', '2027-01-10T12:00', '2027-01-10T15:30', '2027-01-17T15:30'],
    ['+03:00', '2028-02-22T12:00', '2028-02-22T09:00', '2028-02-29T09:00'],
    // The clocks skip the first of these times, and show the second twice. The third follows the change by hours.
    ['Europe/Berlin', '2027-03-28T02:30', '2027-03-28T01:30', '2027-04-04T00:30'],
    ['Europe/Berlin', '2027-10-31T02:30', '2027-10-31T00:30', '2027-11-07T01:30'],
    ['Europe/Berlin', '2027-03-28T09:00', '2027-03-28T07:00', '2027-04-04T07:00'],
  ] as const) {
    const plans = [{ ...PLAN, zone, start }, nextWeek({ ...PLAN, zone, start }, 0)];
    t.same(
      plans.flatMap((it) => startsIn(fileOf(scheduleOf(it)))),
      [utc, utcNextWeek],
      start,
    );
  }
  t.equal(nextWeek(PLAN, Date.parse('2027-06-05T16:59Z')).start, '2027-06-05T19:00');
  t.equal(nextWeek(PLAN, Date.parse('2027-06-05T17:00Z')).start, '2027-06-12T19:00');
});

t.test('[CON-18] a month that lacks the day has the date on its last one', async (t) => {
  const plan = { ...PLAN, start: '2027-12-31', repeat: 'monthly', until: '2028-04-30' } as const;
  t.same(
    slotsOf(scheduleOf(plan)).map(({ start }) => start),
    ['2027-12-31', '2028-01-31', '2028-02-29', '2028-03-31', '2028-04-30'],
  );
});

t.test('[CON-18] without `date`, a date has the name of its week or month', async (t) => {
  const namesOf = (changes: Partial<EventPlan>) =>
    slotsOf({ ...scheduleOf(PLAN), plan: { ...PLAN, ...changes } }).map(({ date }) => date);
  t.same(namesOf({ start: '2027-08-01T10:00' }), ['2027-03-27']);
  const weekly = { repeat: 'weekly', until: '2027-04-11' } as const;
  t.same(namesOf({ ...weekly, start: '2027-03-29T10:00' }), ['2027-04-03', '2027-04-10']);
  t.same(namesOf({ ...weekly, start: '2027-04-04T10:00' }), ['2027-04-03', '2027-04-10']);
  t.same(namesOf({ ...weekly, repeat: 'monthly', start: '2027-04-01' }), ['2027-04-27']);
});

t.test('[CON-18] a start that moves is the same date, or from afar the nearest', async (t) => {
  for (const [repeat, from, start, date] of [
    ['weekly', '2027-03-28', '2027-03-29', '2027-03-28'],
    ['weekly', '2027-03-29', '2027-03-28', '2027-03-29'],
    ['weekly', '2027-03-29', '2027-04-04', '2027-03-29'],
    ['weekly', '2027-03-28', '2027-04-19', '2027-04-18'],
    ['monthly', '2027-03-31', '2027-04-01', '2027-03-31'],
    ['monthly', '2027-01-31', '2027-02-28', '2027-02-28'],
    ['monthly', '2027-01-31', '2027-05-01', '2027-04-30'],
  ] as const) {
    const plan = { ...PLAN, repeat, start: from, until: '2027-12-31' };
    t.equal(slotsOf(replanned(scheduleOf(plan), { ...plan, start }))[0]?.date, date, start);
  }
});

t.test('the rest of a series keeps a postponed date, and its day of the month', async (t) => {
  const plan = { ...PLAN, start: '2027-01-31', repeat: 'weekly', until: '2027-05-31' } as const;
  const nowMs = Date.parse('2027-02-16');
  t.equal(restOf(scheduleOf(plan), nowMs).start, '2027-02-21');
  const postponed = scheduleOf(plan, { '2027-02-14': { start: '2027-02-18' } });
  const rest = restOf(postponed, nowMs);
  t.same(changesInCopy(postponed, rest, nowMs), [{ date: '2027-02-14', start: '2027-02-18' }]);
  const monthly = restOf(scheduleOf({ ...plan, repeat: 'monthly' }), Date.parse('2027-04-10'));
  t.equal(monthly.start, '2027-03-31');
});

t.test('a series that moves to a later weekday keeps its last date', async (t) => {
  const plan = { ...PLAN, start: '2027-03-23', repeat: 'weekly', until: '2027-04-06' } as const;
  t.equal(untilAfterMove(plan, '2027-03-25'), '2027-04-08');
  t.equal(untilAfterMove(plan, '2027-04-01'), '2027-04-08');
  t.equal(untilAfterMove(plan, '2027-03-29'), '2027-04-12');
  t.equal(untilAfterMove(plan, '2027-03-22'), '2027-04-06');
  t.equal(untilAfterMove({ ...plan, repeat: 'monthly' }, '2027-03-30'), '2027-04-06');
});

t.test('a calendar file names summer time, and ends no event before its start', async (t) => {
  const summer = { start: '2027-08-03T19:00', repeat: 'weekly', until: '2027-11-30' } as const;
  const names = fileOf(scheduleOf({ ...PLAN, ...summer })).match(/(?<=BEGIN:)(DAYLIGHT|STANDARD)/g);
  t.same(names, ['DAYLIGHT', 'STANDARD']);
  const skipped = { ...PLAN, start: '2027-03-28T02:30', end: '2027-03-28T03:15' };
  t.ok(readBack(fileOf(scheduleOf(skipped))).duration.toSeconds() > 0);
});

t.test('another library finds the same dates in any series, with its exceptions', async (t) => {
  const series = fc.record({
    zone: fc.constantFrom(...ZONES, '-03:30'),
    repeat: fc.constantFrom('weekly', 'monthly'),
    month: fc.integer({ min: 0, max: 23 }),
    day: fc.oneof(fc.integer({ min: 1, max: 28 }), fc.integer({ min: 29, max: 31 })),
    // Calendars differ about the hours in which clocks change.
    hour: fc.option(fc.integer({ min: 4, max: 23 })),
    days: fc.integer({ min: 0, max: 800 }),
    moved: fc.integer({ min: 1, max: 9 }),
    cancelled: fc.integer({ min: 1, max: 9 }),
  });
  const property = fc.property(series, ({ zone, repeat, month, day, hour, days, ...at }) => {
    const startMs = Date.UTC(2027, month, day, hour ?? 0);
    const start = hour === null ? clockAt(startMs, '2027-01-01') : clockAt(startMs);
    const until = clockAt(startMs + days * DAY_MS, '2027-01-01');
    const plan = { ...PLAN, zone, repeat, start, until };
    const planned = slotsOf(scheduleOf(plan));
    const [moved, cancelled] = [planned[at.moved], planned[at.cancelled]];
    const schedule = scheduleOf(plan, {
      ...(moved && { [moved.date]: { start: clockAt(clockMs(moved.start) + DAY_MS, start) } }),
      ...(cancelled && { [cancelled.date]: { isCancelled: true } }),
    });
    const ours = slotsOf(schedule)
      .filter(({ isCancelled }) => !isCancelled)
      .map((it) => (isDay(it.start) ? it.start : clockAt(timeMsOf(it.start, zone))));
    assert.deepEqual(startsIn(fileOf(schedule)), ours);
    assert.ok(planned.every((it) => it.start.slice(10) === start.slice(10)));
  });
  t.doesNotThrow(() => fc.assert(property, { seed: 99, numRuns: 300 }));
});

t.test('an impossible plan is refused, and no text is cut', async (t) => {
  t.same(cleanPlan(PLAN), PLAN);
  const faults: readonly Partial<EventPlan>[] = [
    ...[{ title: ' ' }, { title: 'x'.repeat(129) }, { place: 'x'.repeat(1_001) }],
    ...[{ start: '2027-02-30T10:00' }, { start: '9999-12-31' }, { zone: 'Mars/Olympus' }],
    ...[{ end: PLAN.start }, { end: '2027-03-28' }, { end: '2029-03-28T10:00' }],
    { until: '2028-01-01' },
    { repeat: 'weekly' },
    { repeat: 'weekly', until: '2027-03-26' },
    { repeat: 'weekly', until: '2040-01-01' },
  ];
  for (const fault of faults)
    t.equal(cleanPlan({ ...PLAN, ...fault }), undefined, JSON.stringify(fault).slice(0, 60));
});

t.test('[CON-17] a line is shown in the reader’s time, and no title passes for one', async (t) => {
  const line = { ...PLAN, title: 'Sail', start: '2027-03-20T01:30', kind: 'cancelled' } as const;
  const templates = {
    ...{ planned: '', reminder: '', changed: '', seriesChanged: '', seriesCancelled: '' },
    ...{ cancelled: 'Off: {title}, {time}', moved: '{before} > {time}' },
  };
  const inWords = (it: typeof PLAN) =>
    lineInWords(textOfLine({ ...line, ...it }), { locale: 'en-GB', templates });
  process.env['TZ'] = 'America/New_York';
  t.match(inWords(line), /^Off: Sail, Fri,? 19 Mar, 20:30$/);
  t.match(inWords({ ...line, start: '2027-03-20' }), /^Off: Sail, Sat,? 20 Mar$/);
  const moved = textOfLine({ ...line, kind: 'moved', before: '2027-03-18' });
  t.match(
    lineInWords(moved, { locale: 'en-GB', templates }),
    /^Thu,? 18 Mar > Fri,? 19 Mar, 20:30$/,
  );
  const title = 'a · 2030-01-01 10:00 (UTC) · b';
  t.equal(parseEventLine(textOfLine({ ...line, title }))?.start, line.start);
});
