import { stopAll, twoInAPool } from '@rockpool/client-core/testing';
import ICAL from 'ical.js';
import t from 'tap';
import { calendarFile } from '../src/features/events/calendar-file.ts';
import { EVENT_MARK, eventOf, type Plan } from '../src/features/events/event-text.ts';
import { comingEvents, nextWeek, pollOfPlan } from '../src/features/events/plan.ts';
import { ownZone, startInWords, startThereInWords } from '../src/features/events/texts.ts';
import type { Message } from '../src/shell/rights.ts';
import { timeInWords } from '../src/ui/words.ts';

const ANSWERS = ['Ja', 'Vielleicht', 'Nein'];
const PLAN: Plan = {
  title: 'Sailing; then soup, \\ bread 🍞',
  start: '2027-03-27T19:00',
  zone: 'Europe/Berlin',
  place: `Pier 3 · ${'港口, '.repeat(25)}left`,
};

function readBack(plan: Plan) {
  const calendar = new ICAL.Component(ICAL.parse(calendarFile(plan, 'one@rockpool')));
  const [event, ...others] = calendar.getAllSubcomponents('vevent');
  if (event === undefined || others.length > 0) throw new Error('the file must have one event');
  return new ICAL.Event(event);
}

const utcOf = (plan: Plan) => readBack(plan).startDate.toString();

t.test('an event is a poll of this form', async (t) => {
  const plan = { ...PLAN, title: 'Sailing', start: '2099-03-28T19:00', place: 'Pier 3' };
  t.same(pollOfPlan(plan, ['Yes', 'Maybe', 'No']), {
    question: '📅 Sailing · 2099-03-28 19:00 (Europe/Berlin) · Pier 3',
    options: ['✅ Yes', '❔ Maybe', '❌ No'],
  });
});

t.test('another library reads the title, the place and the id', async (t) => {
  const { summary, location, uid, duration } = readBack(PLAN);
  t.same(
    [summary, location, uid, duration.toString()],
    [PLAN.title, PLAN.place, 'one@rockpool', 'PT1H'],
  );
  t.equal(readBack({ ...PLAN, place: '' }).location, null);
});

for (const deviceZone of ['UTC', 'America/Los_Angeles', 'Asia/Tokyo']) {
  t.test(`a device in ${deviceZone} writes the time of the event's zone`, async (t) => {
    process.env['TZ'] = deviceZone;
    for (const [zone, start, utc, utcNextWeek] of [
      ['Europe/Berlin', '2027-03-27T19:00', '2027-03-27T18:00', '2027-04-03T17:00'],
      ['America/New_York', '2027-11-06T19:00', '2027-11-06T23:00', '2027-11-14T00:00'],
      ['Australia/Lord_Howe', '2027-04-03T09:00', '2027-04-02T22:00', '2027-04-09T22:30'],
      ['Asia/Kathmandu', '2027-12-28T00:15', '2027-12-27T18:30', '2028-01-03T18:30'],
      ['America/St_Johns', '2027-01-10T12:00', '2027-01-10T15:30', '2027-01-17T15:30'],
      ['UTC', '2028-02-22T12:00', '2028-02-22T12:00', '2028-02-29T12:00'],
      // The clocks skip the first of these times, and show the second twice. The third follows the change by hours.
      ['Europe/Berlin', '2027-03-28T02:30', '2027-03-28T01:30', '2027-04-04T00:30'],
      ['Europe/Berlin', '2027-10-31T02:30', '2027-10-31T00:30', '2027-11-07T01:30'],
      ['Europe/Berlin', '2027-03-28T09:00', '2027-03-28T07:00', '2027-04-04T07:00'],
    ] as const) {
      const plan = { ...PLAN, zone, start };
      t.same([utcOf(plan), utcOf(nextWeek(plan, 0))], [`${utc}:00Z`, `${utcNextWeek}:00Z`], start);
    }
  });
}

t.test('an old event is repeated at the first such time that has not passed', async (t) => {
  t.equal(nextWeek(PLAN, Date.parse('2027-06-05T16:59Z')).start, '2027-06-05T19:00');
  t.equal(nextWeek(PLAN, Date.parse('2027-06-05T17:00Z')).start, '2027-06-12T19:00');
});

t.test('events are found with their answers behind the newest messages', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const poolId = a.pool.id;
  const plan = async (changes: Partial<Plan>, others = {}) => {
    const poll = { ...pollOfPlan({ ...PLAN, ...changes }, ANSWERS), ...others };
    return (await a.succeeds(a.rockpool.createPoll(poolId, poll))).entryId;
  };
  const longest = { title: 'x'.repeat(120), place: 'y'.repeat(120) };
  await plan({ ...longest, start: '2027-05-01T10:00', zone: 'America/Argentina/Buenos_Aires' });
  const id = await plan({});
  const cancelled = await plan({
    title: 'a · 2030-01-01 10:00 (UTC) · b',
    start: '2027-04-01T10:00',
    place: '',
  });
  await plan({ start: '2027-03-26T10:00' });
  // These stay ordinary polls.
  await plan({ start: '2028-02-30T10:00' });
  await plan({ zone: 'Mars/Olympus' });
  await plan({}, { options: ['Red', 'Green', 'Blue'] });
  await plan({}, { isMultiple: true });
  await world.time.pass(1_000);
  await b.succeeds(b.rockpool.vote(poolId, id, [1]));
  await a.succeeds(a.rockpool.closePoll(poolId, cancelled));
  for (let count = 0; count < 20; count++) await a.succeeds(a.rockpool.sendText(poolId, 'Hello'));
  await world.time.pass(5_000);
  await b.stop();
  placeB.entriesShown = 5;
  const again = placeB.open();
  await again.until('read', () => again.view.pools[0] !== undefined && !again.pool.isReading);
  t.notOk(again.pool.entries.some((it) => it.kind === 'text' && eventOf(it)));
  const { hits } = await again.succeeds(again.rockpool.search({ poolId, words: EVENT_MARK }));
  const found = hits.map(({ entry }) => entry);
  const coming = comingEvents(found, Date.parse('2027-03-27T19:00Z'));
  t.same(
    coming.map(({ title, place, poll }) => [title, place, poll.voterCount, poll.isClosed]),
    [
      [PLAN.title, PLAN.place, 1, false],
      ['a - 2030-01-01 10:00 (UTC) - b', '', 0, true],
      [longest.title, longest.place, 0, false],
    ],
  );
  await stopAll(a, again);
});

t.test('a device whose zone has no name shows and plans events', async (t) => {
  // Intl calls these zones `Etc/Unknown` and nothing.
  for (const [system, utc, here] of [
    ['', '2027-03-27T19:00', /6:00|18:00/],
    ['XYZ-3', '2027-03-27T16:00', /9:00|21:00/],
  ] as const) {
    process.env['TZ'] = system;
    t.match(startInWords(PLAN), here);
    t.match(startThereInWords(PLAN), /7:00|19:00/);
    const { question, options } = pollOfPlan({ ...PLAN, zone: ownZone() }, ANSWERS);
    const poll = { question, options: options.map((text) => ({ text })) };
    const event = eventOf({ kind: 'text', poll } as unknown as Message);
    t.equal(event && utcOf(event), `${utc}:00Z`);
  }
});

t.test('times follow the zone of a device that travels', async (t) => {
  const summerMs = Date.parse('2027-07-01T09:28Z');
  const hours = ['Europe/Berlin', 'America/New_York', 'Africa/Lagos'].map((zone) => {
    process.env['TZ'] = zone;
    return Number.parseInt(timeInWords(summerMs), 10);
  });
  t.same(hours, [11, 5, 10]);
});
