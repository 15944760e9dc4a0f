import t from 'tap';
import type { EventAnswer, EventPlan } from '../../src/features/events/api.ts';
import { clockAt, DAY_MS } from '../../src/features/events/zones.ts';
import { UpdateWatcher } from '../../src/features/notifications/updates.ts';
import {
  act,
  join,
  messageAt,
  restart,
  say,
  storedText,
  threeInAPool,
  userOf,
} from '../../testing/conversation.ts';
import { stopAll, type TestClient } from '../../testing/index.ts';

const LINK = `https://meet.example/${'x'.repeat(400)}`;

/** Ben, who is no owner, plans a weekly training from tomorrow on. */
async function planned(changes: Partial<EventPlan> = {}) {
  const three = await threeInAPool();
  const { a, b, c, world } = three;
  for (const [client, name] of [
    [a, 'Ada'],
    [b, 'Ben'],
    [c, 'Cy'],
  ] as const)
    await client.succeeds(client.rockpool.renameMe(name, 0));
  const todayMs = a.openPool.deps.session.nowMs();
  const day = (days: number) => clockAt(todayMs + days * DAY_MS).slice(0, 10);
  const plan: EventPlan = {
    ...{ title: 'Training', start: `${day(1)}T19:00`, end: `${day(1)}T20:30`, zone: 'UTC' },
    ...{ place: LINK, notes: 'Bring boots.', repeat: 'weekly', until: day(71), ...changes },
  };
  const { entryId: id } = await b.succeeds(b.rockpool.planEvent(b.pool.id, plan));
  await world.time.pass(2_000);
  return {
    ...{ ...three, id, plan, day },
    eventAt: (client: TestClient) => client.pool.events?.find((it) => it.id === id)?.event,
    answers: (client: TestClient, answer: EventAnswer | 'none', date?: string) =>
      act(client, (it, pool) => it.answerEvent(pool, id, answer, date)),
  };
}

const datesAt = async (client: TestClient, limit?: number) =>
  (await client.succeeds(client.rockpool.listEvents(client.pool.id, limit))).dates;
const lastAt = (client: TestClient) => messageAt(client, client.pool.entries.at(-1)?.id ?? '');
const codeOf = async (
  { world }: TestClient,
  action: ReturnType<TestClient['rockpool']['vote']>,
) => {
  const result = await world.time.settled(action);
  return result.ok ? undefined : result.error.code;
};

t.test('[CON-19] each date has its answers, also behind the newest messages', async (t) => {
  const { a, b, c, placeC, id, plan, day, eventAt, answers } = await planned();
  t.same(eventAt(c)?.plan, plan);
  await answers(a, 'yes');
  await answers(c, 'maybe', day(8));
  await answers(c, 'no', day(8));
  await answers(a, 'yes', day(64));
  await answers(b, 'yes', day(64));
  await answers(b, 'none', day(64));
  t.same(eventAt(b)?.next.unanswered.toSorted(), [userOf(b), userOf(c)].sort());
  t.equal(await codeOf(a, a.rockpool.answerEvent(a.pool.id, id, 'yes', day(2))), 'EVENT_UNKNOWN');
  for (let count = 0; count < 30; count++) await say(a, 'Hello');
  placeC.entriesShown = 5;
  const again = await restart(c, placeC);
  await again.until('the event', () => eventAt(again) !== undefined);
  t.notOk(again.pool.entries.some((it) => it.id === id));
  t.equal(again.pool.marked, undefined);
  const of = Buffer.from((await again.openPool.record(id))?.id ?? []).toString('hex');
  const inMemory = again.openPool.entries.aggregations.relationsAbout(of).map(({ kind }) => kind);
  t.same(inMemory, ['poll', 'event', 'vote'], 'the later answers are not read at the start');
  const dates = await datesAt(again);
  t.equal(dates.length, 11);
  t.match(dates[0], { date: day(1), place: LINK, counts: { yes: 1, unanswered: 2 } });
  t.match(dates[1], { answer: 'no', end: `${day(8)}T20:30`, counts: { maybe: 0, no: 1 } });
  t.same(dates[9]?.counts, { yes: 1, maybe: 0, no: 0, unanswered: 2 });
  t.match(await again.succeeds(again.rockpool.listEvents(a.pool.id, 2)), { hasMore: true });
  await stopAll(a, b, again);
});

t.test('the next date follows when one is over, and the table has the past', async (t) => {
  const { a, b, c, world, id, day, eventAt, answers } = await planned();
  await answers(a, 'yes');
  await answers(c, 'yes', day(8));
  await stopAll(b, c);
  await world.time.pass(2 * DAY_MS);
  t.match(eventAt(a)?.next, { date: day(8), people: { yes: [{ name: 'Cy' }] } });
  const { people } = await a.succeeds(a.rockpool.eventAttendance(a.pool.id, id));
  t.same(
    people.map(({ person, answers }) => [person.name, ...answers]),
    [
      ['Ada', 'yes', null],
      ['Ben', null, null],
      ['Cy', null, 'yes'],
    ],
  );
  await stopAll(a);
});

t.test('[CON-17] an edit keeps the answers, and tells those who gave them once', async (t) => {
  const { a, b, c, id, plan, day, eventAt, answers } = await planned();
  await answers(c, 'yes', day(15));
  const quoting = await say(c, 'Where?', { replyTo: id });
  const edited = { ...plan, title: 'Practice', start: `${day(1)}T18:00`, place: 'Hall' };
  const edit = () => a.succeeds(a.rockpool.editEvent(a.pool.id, id, edited));
  await Promise.all([edit(), edit()]);
  await a.world.time.pass(1_000);
  const line = `Practice · ${day(1)} 18:00 (UTC) · Hall`;
  t.same(c.texts.slice(2), [`🔄 All dates changed: ${line}`]);
  t.same(lastAt(c).mentions, [userOf(c)]);
  t.equal(messageAt(b, quoting).replyTo?.text, `📅 ${line}`);
  t.match((await datesAt(c))[2], { title: 'Practice', start: `${day(15)}T18:00`, answer: 'yes' });
  t.ok((eventAt(c)?.sequence ?? 0) > 0);
  await stopAll(a, b, c);
});

t.test('[CON-18] dates that two people move and cancel at once both change', async (t) => {
  const { a, b, c, id, day, eventAt, answers } = await planned();
  await answers(c, 'yes', day(8));
  await Promise.all([
    act(a, (it, pool) => it.changeEventDate(pool, id, day(1), { isCancelled: true })),
    act(b, (it, pool) => it.changeEventDate(pool, id, day(8), { start: `${day(9)}T10:00` })),
  ]);
  t.match(eventAt(c)?.next, { date: day(8), start: `${day(9)}T10:00`, answer: 'yes' });
  const moved = `🔄 Moved: Training · ${day(8)} 19:00 → ${day(9)} 10:00 (UTC) · ${LINK}`;
  t.ok(c.texts.includes(moved));
  t.equal(await codeOf(c, c.rockpool.answerEvent(c.pool.id, id, 'no', day(1))), 'EVENT_CANCELLED');
  await act(b, (it, pool) => it.changeEventDate(pool, id, day(1), {}));
  t.match(eventAt(c)?.next, { date: day(1), isCancelled: false });
  await act(b, (it, pool) => it.cancelEvent(pool, id));
  t.match(await datesAt(c), { length: 1, 0: { isCancelled: true } });
  t.match(c.texts.at(-1), /^🚫 All dates cancelled: Training/);
  await c.succeeds(c.rockpool.forward(c.pool.id, [id], c.pool.id));
  await c.world.time.pass(1_000);
  t.equal(a.texts.at(-1), `🚫 Cancelled: Training · ${day(1)} 19:00 (UTC) · ${LINK}`);
  await stopAll(a, b, c);
});

t.test('the table keeps past dates after an edit, and gains none after the end', async (t) => {
  const { a, b, c, world, id, plan, day, answers } = await planned();
  await answers(a, 'yes');
  await answers(a, 'no', day(8));
  await stopAll(b, c);
  const later = async (days: number) => {
    world.time.jump(days * DAY_MS);
    await world.time.pass(60_000);
  };
  await later(9);
  const table = async () => {
    const { dates, people } = await a.succeeds(a.rockpool.eventAttendance(a.pool.id, id));
    return dates.map(({ start }, at) => [start.slice(0, 10), people[0]?.answers[at]]);
  };
  const past = [
    [day(1), 'yes'],
    [day(8), 'no'],
  ];
  const moved = { ...plan, start: `${day(15)}T18:00`, end: `${day(15)}T19:00` };
  await act(a, (it, pool) => it.editEvent(pool, id, moved));
  t.same(await table(), [...past, [day(15), null]]);
  await act(a, (it, pool) => it.cancelEvent(pool, id));
  await later(7);
  t.same(await table(), past);
  await stopAll(a);
});

t.test('no edit puts an answer or a cancellation on the wrong date', async (t) => {
  const { a, b, c, id, plan, day } = await planned();
  const monthly = a.rockpool.editEvent(a.pool.id, id, { ...plan, repeat: 'monthly' });
  t.equal(await codeOf(a, monthly), 'EVENT_REPEAT_FIXED');
  const asShown = { start: `${day(8)}T19:00`, end: `${day(8)}T20:30`, isCancelled: true };
  await act(a, (it, pool) => it.changeEventDate(pool, id, day(8), asShown));
  await act(a, (it, pool) => it.editEvent(pool, id, { ...plan, start: `${day(1)}T18:00` }));
  t.match((await datesAt(c))[1], { start: `${day(8)}T18:00`, isCancelled: true });
  await stopAll(a, b, c);
});

t.test('[CON-18] answers and cancellations follow an edit into another week', async (t) => {
  const { a, b, c, id, plan, day, answers } = await planned();
  await answers(c, 'yes');
  await answers(c, 'no', day(8));
  await act(a, (it, pool) => it.changeEventDate(pool, id, day(15), { isCancelled: true }));
  // These steps cross the end of a week in both directions, whichever weekday it is today.
  for (const first of [2, 3, 4, 5, 6, 7, 8, 2, 7]) {
    const times = { start: `${day(first)}T19:00`, end: `${day(first)}T20:30` };
    await act(a, (it, pool) => it.editEvent(pool, id, { ...plan, ...times }));
    t.same(
      (await datesAt(c, 3)).map((it) => [it.start.slice(0, 10), it.answer, it.isCancelled]),
      [
        [day(first), 'yes', false],
        [day(first + 7), 'no', false],
        [day(first + 14), undefined, true],
      ],
    );
  }
  await stopAll(a, b, c);
});

t.test('an event that is posted again has each date once, with its changes', async (t) => {
  const { a, b, c, world, id, plan, day, eventAt, answers } = await planned();
  await answers(c, 'yes', day(8));
  await act(b, (it, pool) => it.changeEventDate(pool, id, day(15), { isCancelled: true }));
  await act(b, (it, pool) => it.changeEventDate(pool, id, day(22), { start: `${day(24)}T10:00` }));
  const times = { start: `${day(2)}T19:00`, end: `${day(2)}T20:30` };
  await act(b, (it, pool) => it.editEvent(pool, id, { ...plan, ...times }));
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  const d = await join(a, world.device());
  await world.time.pass(5_000);
  const listAt = async (client: TestClient) =>
    (await datesAt(client)).map(({ start, end, isCancelled }) => [start, end, isCancelled]);
  const before = await listAt(c);
  const post = ({ rockpool, pool }: TestClient) =>
    rockpool.sendEvent(pool.id, { ...plan, ...times }, { copyOf: id, sendId: 'again' });
  t.match(await world.time.settled(post(c)), { error: { code: 'EVENT_NOT_OWN' } });
  t.same(await b.succeeds(post(b)), await b.succeeds(post(b)));
  await world.time.pass(2_000);
  t.same(await listAt(c), before);
  t.same(await listAt(d), before);
  t.ok(eventAt(c)?.isCancelled);
  t.same(lastAt(c).mentions, [userOf(c)]);
  await stopAll(a, b, c, d);
});

t.test('a removed member is not coming, and a silenced one cancels nothing', async (t) => {
  const { a, b, c, id, day, eventAt, answers } = await planned();
  await answers(c, 'yes');
  await answers(c, 'yes', day(8));
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  t.same(eventAt(a)?.next.people.yes, []);
  t.match(await datesAt(a), [{ counts: { yes: 0 } }, { counts: { yes: 0, unanswered: 2 } }]);
  await act(a, (it, pool) => it.setSilenced(pool, userOf(b), true));
  t.equal(await codeOf(b, b.rockpool.cancelEvent(b.pool.id, id)), 'POOL_SILENCED');
  await stopAll(a, b, c);
});

t.test('[CON-17] only the author and owners change an event, if they may write', async (t) => {
  const { a, b, c, world, id, plan, day, eventAt } = await planned();
  t.equal(await codeOf(c, c.rockpool.editEvent(c.pool.id, id, plan)), 'EVENT_NOT_OWN');
  t.equal(await codeOf(c, c.rockpool.remindOfEvent(c.pool.id, id)), 'EVENT_NOT_OWN');
  const of = (await c.openPool.record(id))?.id ?? new Uint8Array(0);
  const writes = async (
    { openPool }: TestClient,
    changes: Partial<EventPlan> & { date?: string },
  ) => {
    await world.time.settled(openPool.writeSecond('event', { v: 1, of, ...plan, ...changes }));
    await world.time.pass(1_000);
  };
  await world.time.settled(
    c.openPool.writeSecond('eventDate', { v: 1, of, date: day(1), cancelled: 1 }),
  );
  await writes(c, { title: 'By a member' });
  await writes(a, { zone: 'Mars/Olympus' });
  await writes(a, { title: 'On no day', date: '2027-13-45' });
  t.same([eventAt(a)?.plan, eventAt(a)?.changes], [plan, {}]);
  await act(a, (it, pool) => it.setRules(pool, { writers: 'owners' }));
  await writes(b, { title: 'Against the rule' });
  t.same(eventAt(a)?.plan, plan);
  await act(b, (it, pool) => it.cancelEvent(pool, id));
  t.ok(eventAt(a)?.isCancelled);
  await stopAll(a, b, c);
});

t.test('a reminder is sent once, and notifies only those who have not answered', async (t) => {
  const { a, b, c, world, id, day, answers } = await planned();
  await answers(a, 'no');
  const watchers = [a, c].map((client) => ({ client, watcher: new UpdateWatcher() }));
  const update = () => watchers.map((it) => it.watcher.next(it.client.view, 0).messages.length);
  update();
  const remind = () => b.succeeds(b.rockpool.remindOfEvent(b.pool.id, id));
  await Promise.all([remind(), remind()]);
  await world.time.pass(1_000);
  t.same(c.texts.slice(1), [`⏰ Reminder: Training · ${day(1)} 19:00 (UTC) · ${LINK}`]);
  t.same(lastAt(a).mentions, [userOf(c)]);
  t.same(update(), [0, 1]);
  await stopAll(a, b, c);
});

t.test('a series ends within the time limit, and newcomers who lack it do not count', async (t) => {
  const { a, b, c, world, plan, day, eventAt } = await planned();
  await act(a, (it, pool) => it.setRules(pool, { keptDays: 30, history: 'sinceJoining' }));
  t.equal((await datesAt(c)).at(-1)?.date, day(29));
  t.match(await world.time.settled(a.rockpool.planEvent(a.pool.id, plan)), {
    error: { code: 'EVENT_TOO_LATE' },
  });
  const d = await join(a, world.device());
  await world.time.pass(5_000);
  t.match(eventAt(a), { hiddenFrom: 1, next: { unanswered: { length: 3 } } });
  t.equal(d.pool.events, undefined);
  await stopAll(a, b, c, d);
});

t.test('an event’s notes are deleted with it', async (t) => {
  const { a, b, c, placeC, id } = await planned();
  t.match(await storedText(placeC.store), 'Bring boots.');
  await act(b, (it, pool) => it.retract(pool, id));
  t.notMatch(await storedText(placeC.store), 'Bring boots.');
  t.same(await datesAt(c), []);
  await stopAll(a, b, c);
});

t.test('[CON-17] a stored poll in the format of an event is one, with its votes', async (t) => {
  const { a, b, c, placeC, day } = await planned({ repeat: 'monthly' });
  const options = ['✅ Ja', '❔ Vielleicht', '❌ Nein'];
  const ask = async (title: string, time: string, others = {}) => {
    const poll = { question: `📅 ${title} · ${time} · Pier 3`, options, ...others };
    return (await a.succeeds(a.rockpool.createPoll(a.pool.id, poll))).entryId;
  };
  const sailing = await ask('Sailing', `${day(3)} 19:00 (Europe/Berlin)`);
  const closed = await ask('Soup', `${day(4)} 19:00 (+03:00)`);
  await ask('Past', `${day(-2)} 19:00 (UTC)`);
  await ask('No day', '2099-02-30 19:00 (UTC)');
  await ask('No zone', `${day(3)} 19:00 (Mars/Olympus)`);
  await ask('Colours', `${day(3)} 19:00 (UTC)`, { options: ['Red', 'Green', 'Blue'] });
  await ask('Several', `${day(3)} 19:00 (UTC)`, { isMultiple: true });
  await act(a, (it, pool) => it.closePoll(pool, closed));
  await act(c, (it, pool) => it.vote(pool, sailing, [1]));
  for (let count = 0; count < 120; count++) await say(a, 'Hello');
  placeC.entriesShown = 5;
  const again = await restart(c, placeC);
  const others = (await datesAt(again)).filter(({ title }) => title !== 'Training');
  t.same(
    others.map(({ title, place, answer, isCancelled }) => [title, place, answer, isCancelled]),
    [
      ['Sailing', 'Pier 3', 'maybe', false],
      ['Soup', 'Pier 3', undefined, true],
    ],
  );
  await stopAll(a, b, again);
});
