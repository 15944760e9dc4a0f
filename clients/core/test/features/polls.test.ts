import t from 'tap';
import {
  act,
  messageAt,
  restart,
  say,
  storedText,
  threeInAPool,
} from '../../testing/conversation.ts';
import { withoutDefaults } from '../../testing/defaults.ts';
import { stopAll, type TestClient } from '../../testing/index.ts';

const WHEN = { question: 'When do we sail?', options: ['Friday', 'Saturday', 'Sunday'] };

async function asked(isMultiple = false) {
  const three = await threeInAPool();
  const { a, b, c } = three;
  for (const [client, name] of [
    [a, 'Ada'],
    [b, 'Ben'],
    [c, 'Cy'],
  ] as const)
    await client.succeeds(client.rockpool.renameMe(name, 0));
  const { entryId: id } = await b.succeeds(
    b.rockpool.createPoll(b.pool.id, { ...WHEN, isMultiple }),
  );
  await three.world.time.pass(1_000);
  const pollAt = (client: TestClient) => messageAt(client, id).poll;
  return {
    ...three,
    id,
    pollAt,
    votes: (client: TestClient, ...choices: number[]) =>
      act(client, (rockpool, poolId) => rockpool.vote(poolId, id, choices)),
    votersAt: (client: TestClient) =>
      pollAt(client)?.options.map(({ voters }) => voters.map(({ name }) => name).join()),
  };
}

t.test('[CON-9] members vote, change their vote and take it back', async (t) => {
  const { a, b, c, placeC, votes, votersAt, pollAt } = await asked();
  t.same(a.texts, ['When do we sail?\n1. Friday\n2. Saturday\n3. Sunday']);
  t.match(pollAt(a), {
    question: WHEN.question,
    isMultiple: false,
    isClosed: false,
    voterCount: 0,
  });
  await votes(a, 0);
  await votes(b, 2);
  await votes(c, 0);
  t.same(votersAt(b), ['Ada,Cy', '', 'Ben']);
  await votes(a, 1);
  await votes(b);
  await a.succeeds(a.rockpool.renameMe('Adele', 0));
  await a.world.time.pass(1_000);
  for (const client of [a, b, c]) t.same(votersAt(client), ['Cy', 'Adele', '']);
  const again = await restart(c, placeC);
  t.same(votersAt(again), ['Cy', 'Adele', '']);
  t.match(pollAt(again), { voterCount: 2, options: [{ isMine: true }, { isMine: false }] });
  await stopAll(a, b, again);
});

t.test('[CON-9] several answers count only where the poll allows them', async (t) => {
  const several = await asked(true);
  await several.votes(several.a, 0, 2, 2);
  t.same(several.votersAt(several.c), ['Ada', '', 'Ada']);
  t.equal(several.pollAt(several.c)?.voterCount, 1);
  await stopAll(several.a, several.b, several.c);

  const { world, a, b, c, id, votersAt } = await asked();
  for (const choices of [[0, 1], [3]])
    t.equal(await a.failureOf(a.rockpool.vote(a.pool.id, id, choices)), 'POLL_CHOICE');
  const { id: of } = (await world.time.settled(a.openPool.record(id)))!;
  await world.time.settled(a.openPool.writeSecond('vote', { v: 1, of, choices: [0, 1] }));
  await world.time.settled(a.openPool.writeSecond('poll', { v: 1, of, multiple: 1 }));
  await world.time.settled(c.openPool.writeSecond('pollEnd', { v: 1, of }));
  await world.time.pass(1_000);
  t.same(votersAt(b), ['', '', '']);
  t.match(messageAt(b, id).poll, { isMultiple: false, isClosed: false });
  await stopAll(a, b, c);
});

t.test(
  '[CON-9] a vote counts if it was cast before the closing, whenever it arrives',
  async (t) => {
    // The mailbox would tell the last voter of the closing.
    withoutDefaults(t);
    const { world, a, b, c, placeA, placeB, placeC, id, votes, votersAt, pollAt } = await asked();
    t.same(
      [a, b, c].map((client) => pollAt(client)?.mayClose),
      [true, true, false],
    );
    t.equal(await c.failureOf(c.rockpool.closePoll(c.pool.id, id)), 'POLL_NOT_OWN');
    await stopAll(a, b);
    await votes(c, 0);
    await c.losePower();
    const owner = await restart(a, placeA);
    await act(owner, (rockpool, poolId) => rockpool.closePoll(poolId, id));
    t.equal(await owner.failureOf(owner.rockpool.vote(owner.pool.id, id, [1])), 'POLL_CLOSED');
    await owner.stop();
    const unaware = await restart(b, placeB);
    await votes(unaware, 1);
    const all = [await restart(owner, placeA), unaware, await restart(c, placeC)];
    await world.time.pass(30_000);
    for (const client of all) {
      t.same(votersAt(client), ['Cy', '', '']);
      t.match(pollAt(client), { isClosed: true, mayClose: false });
    }
    await stopAll(...all);
  },
);

t.test(
  '[CON-9] no edit changes the options, and deleting a poll leaves none of its words',
  async (t) => {
    const { world, a, b, c, placeA, id, pollAt } = await asked();
    t.equal(await b.failureOf(b.rockpool.editText(b.pool.id, id, 'Other')), 'MESSAGE_FIXED');
    // 0.2.0 took it for any text.
    const { id: of } = (await world.time.settled(b.openPool.record(id)))!;
    await world.time.settled(
      b.openPool.writeSecond('edit', { v: 1, of, text: 'Who?\n1. I\n2. You' }),
    );
    await world.time.pass(1_000);
    t.same(
      pollAt(a)?.options.map(({ text }) => text),
      WHEN.options,
    );
    t.equal(pollAt(a)?.editedText, 'Who?\n1. I\n2. You');
    await act(b, (rockpool, poolId) => rockpool.retract(poolId, id));
    t.notMatch(await storedText(placeA.store), /Saturday|sail/);
    t.equal(await a.failureOf(a.rockpool.vote(a.pool.id, id, [0])), 'MESSAGE_UNKNOWN');
    await stopAll(a, b, c);
  },
);

t.test('what is no poll is refused, and nothing is written', async (t) => {
  const { a, b, c } = await threeInAPool();
  const create = (poll: unknown) => a.failureOf(a.rockpool.createPoll(a.pool.id, poll as never));
  const many = Array.from({ length: 13 }, (_, at) => `${at}`);
  for (const options of [['one', ' '], ['same', ' same'], ['a', 'b'.repeat(101)], many])
    t.equal(await create({ question: 'Which?', options }), 'POLL_INVALID');
  for (const question of [' \n', 'q'.repeat(301)])
    t.equal(await create({ ...WHEN, question }), 'POLL_INVALID');
  for (const poll of [
    undefined,
    { question: 'Which?' },
    { ...WHEN, options: [1, 2] },
    { ...WHEN, isMultiple: 'yes' },
  ])
    t.equal(await create(poll), 'ACTION_INPUT');
  t.same(a.texts, []);
  const text = await say(a, 'Which?\n1. This\n2. That');
  t.equal(await a.failureOf(a.rockpool.vote(a.pool.id, text, [0])), 'POLL_UNKNOWN');
  t.equal(
    await create({ question: 'Two\nlines', options: ['🌊'.repeat(100), 'b\n3. c', ''] }),
    'succeeded',
  );
  t.match(a.pool.entries.at(-1), { poll: { question: 'Two lines', options: { length: 2 } } });
  await stopAll(a, b, c);
});

t.test('[CON-9] a poll that is older than the view keeps its votes, and takes more', async (t) => {
  const { world, a, b, c, placeB, id, votes } = await asked();
  await votes(a, 1);
  for (let count = 0; count < 150; count++) {
    const { entryId = '' } = await b.succeeds(b.rockpool.sendText(b.pool.id, `${count}`));
    await a.until('it has arrived', () => a.texts.at(-1) === `${count}`);
    for (const { rockpool, pool } of [a, b])
      await a.succeeds(rockpool.react(pool.id, entryId, '👍', true));
    await world.time.pass(50);
  }
  placeB.entriesShown = 5;
  const hidden = await restart(b, placeB);
  t.equal(
    await hidden.failureOf(hidden.rockpool.editText(a.pool.id, id, 'Other')),
    'MESSAGE_FIXED',
  );
  await act(a, (rockpool, poolId) => rockpool.markEntry(poolId, id, 'pin', true));
  const pinned = await restart(hidden, placeB);
  await votes(pinned, 1);
  t.match(pinned.pool.marked, [
    { poll: { voterCount: 2, options: [{}, { voters: { length: 2 } }] } },
  ]);
  await stopAll(a, pinned, c);
});
