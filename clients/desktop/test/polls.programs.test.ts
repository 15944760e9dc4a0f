// Polls and events between two agents, through commands and the library.

import { join } from 'node:path';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { connect } from '../src/connect.ts';
import { type AgentProcess, TestNode } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const dir = shortDirectory(t);
const node = await TestNode.start(join(dir, 'server'));
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
await ada.rockpool.renameMe('Ada', 200);
await ada.rockpool.createPool('Book club');
const ben = await TestPerson.create(join(dir, 'ben'), node.origin, await ada.invite());
await ben.rockpool.renameMe('Ben', 100);
const [a, b] = await Promise.all([linkAgent(join(dir, 'a'), ada), linkAgent(join(dir, 'b'), ben)]);
await ada.rockpool.sendText(ada.poolId, 'hello');
await ben.rockpool.sendText(ada.poolId, 'hello too');
for (const agent of [a, a, b, b]) await agent.event('message');
await stopForGood([ada, ben]);
t.teardown(async () => {
  await Promise.all([a.end('SIGTERM'), b.end('SIGTERM')]);
  await node.stop();
});

const polls = ({ data }: AgentProcess, ...args: string[]) => runHere(data, ['polls', ...args]);

/** Waits until the agent knows the poll in this state. */
async function pollOn(agent: AgentProcess, id: string, votes: readonly number[]) {
  const wanted = JSON.stringify(votes);
  await until(async () => {
    const [{ poll }] = (await polls(agent, 'show', id, '--json')).events;
    return JSON.stringify(poll?.options.map((it: { votes: number }) => it.votes)) === wanted;
  });
}

t.test('a poll is asked, voted on, shown and closed with commands', async (t) => {
  const asked = await polls(a, 'ask', 'Which day?', 'Monday', 'Friday', '--to', 'book', '--json');
  const [{ shortId: id }] = asked.events;
  t.match(asked.events, [{ event: 'poll', poll: { question: 'Which day?', isMultiple: false } }]);
  await pollOn(b, id, [0, 0]);
  await polls(b, 'vote', id, '1');
  t.same((await polls(b, 'vote', id, '2')).out.split('\n'), [
    `${id} Book club [poll, 1 has voted] Ada: Which day?`,
    '     option  votes  by',
    '1    Monday  0',
    '2 *  Friday  1      Ben',
    '',
  ]);
  await pollOn(a, id, [0, 1]);
  t.match(
    (await runHere(a.data, ['messages', '--last', '1'])).out,
    /Book club {2}\[poll, 1 has voted\] Ada: Which day\?\n {2}\| 1\. Monday \(0\)\n {2}\| 2\. Friday \(1\)\n$/,
  );
  t.match(await polls(b, 'vote', id, '1', '2'), { code: 1, errors: /POLL_CHOICE/ });
  t.match(await polls(b, 'close', id), { code: 1, errors: /POLL_NOT_OWN/ });
  t.match(await polls(a, 'close', id), { code: 0, out: /\[closed poll, 1 has voted\]/ });
  await b.event('poll', ({ poll }) => (poll as { isClosed: boolean }).isClosed);
  t.match(await polls(b, 'vote', id), { code: 1, errors: /POLL_CLOSED/ });
});

t.test('what is no poll, or no number of an option, is refused', async (t) => {
  const [{ shortId }] = (await runHere(a.data, ['say', 'plain', '--to', 'book', '--json'])).events;
  t.match(await polls(a, 'show', shortId), { code: 1, errors: /POLL_UNKNOWN/ });
  t.match(await polls(a, 'vote', shortId, '1'), { code: 1, errors: /POLL_UNKNOWN/ });
  t.match(await polls(a, 'ask', 'Why?', 'one', '--to', 'book'), {
    code: 1,
    errors: /POLL_INVALID/,
  });
  t.match(await polls(a, 'ask', 'Why?', 'one', 'two'), { code: 2, errors: /--to POOL is missing/ });
  t.match(await polls(a, 'vote', shortId, '0'), { code: 2, errors: /from 1$/ });
  t.match(await polls(a), { code: 2, errors: /takes ask, vote, close, show$/ });
});

t.test('a program asks, votes and hears of votes', async (t) => {
  const [ofAda, ofBen] = await Promise.all([connect({ data: a.data }), connect({ data: b.data })]);
  t.teardown(() => {
    for (const it of [ofAda, ofBen]) it.close();
  });
  const events = ofAda.events();
  const sent = await ofAda.createPoll('book', {
    question: 'Snacks?',
    options: ['Nuts', 'Figs'],
    isMultiple: true,
  });
  t.match((await events.next()).value, {
    event: 'message',
    entry: sent.entry,
    poll: { voterCount: 0 },
  });
  await pollOn(b, sent.shortId, [0, 0]);
  t.equal(await ofBen.vote(sent.pool, sent, [0, 1]), undefined);
  for await (const event of events) {
    if (event.event !== 'poll' || event.poll.voterCount === 0) continue;
    const chosen = { votes: 1, voters: [{ name: 'Ben' }], isMine: false };
    t.match(event.poll.options, [chosen, chosen]);
    break;
  }
  await t.rejects(ofBen.vote('book', sent.shortId, 'all' as never), { code: 'ACTION_INPUT' });
  t.same(Object.keys(sent).sort(), ['entry', 'pool', 'shortId']);
  const [own] = (await runHere(a.data, ['devices', '--json'])).events.filter((it) => !it.isThis);
  const forOne = ofAda.createPoll(own.id, { question: 'Only here?', options: ['Yes', 'No'] });
  await t.rejects(forOne, { code: 'POOL_UNKNOWN', message: /is a device/ });
  await t.rejects(ofAda.invite('book', { people: 0 }), {
    code: 'ARGUMENT_WRONG',
    message: /people/,
  });
  await ofAda.closePoll('book', sent.shortId);
});

t.test('a series is planned, listed and answered, by commands and the library', async (t) => {
  const events = ({ data }: AgentProcess, ...args: string[]) => runHere(data, ['events', ...args]);
  const planned = await events(
    ...[a, 'plan', 'Training', '2099-03-24T19:00', '--to', 'book', '--zone', 'Europe/Berlin'],
    ...['--repeat', 'weekly', '--until', '2099-04-07', '--place', 'Hall', '--json'],
  );
  const [{ shortId, plan }] = planned.events;
  t.match(plan, { title: 'Training', repeat: 'weekly', place: 'Hall', isCancelled: false });
  const datesOn = async (agent: AgentProcess) =>
    (await events(agent, 'list', '--to', 'book', '--json')).events;
  await until(async () => (await datesOn(b)).length === 3);
  t.equal((await events(b, 'answer', shortId, 'yes', '--date', '2099-03-31')).code, 0);
  t.match(await datesOn(b), [
    { startMs: Date.parse('2099-03-24T18:00Z'), counts: { yes: 0, unanswered: 2 } },
    { startMs: Date.parse('2099-03-31T17:00Z'), answer: 'yes', counts: { yes: 1 } },
  ]);
  t.match((await events(b, 'list', '--to', 'book')).out, /2099-03-31 .* Training +yes +1 +0 +0 +1/);
  t.equal((await events(b, 'answer', shortId, 'perhaps')).code, 2);
  t.match((await events(b, 'cancel', shortId)).errors, /Only the person who has planned/);

  const agent = await connect({ data: a.data });
  t.teardown(() => agent.close());
  const day = { title: 'Regatta', start: '2099-03-25', zone: 'UTC' };
  const regatta = await agent.planEvent('Book club', day);
  await agent.answerEvent(regatta.pool, regatta, 'maybe');
  const { dates } = await agent.listEvents('Book club');
  t.match(dates[1], { ...day, entryId: regatta.entry, answer: 'maybe' });
  t.match(await agent.eventCalendar(regatta.pool, regatta), 'DTSTART;VALUE=DATE:20990325');
});
