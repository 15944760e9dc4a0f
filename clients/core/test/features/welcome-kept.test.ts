// What a newcomer finds behind the newest messages while nobody else is online.

import t from 'tap';
import { clockAt, DAY_MS } from '../../src/features/events/zones.ts';
import { MESSAGE_ITEMS_MAX, RECENT_MESSAGES_MAX } from '../../src/features/welcome/limits.ts';
import type { PoolRules } from '../../src/index.ts';
import { joinApart, textsAt, threeApart, visit } from '../../testing/apart.ts';
import { act, say } from '../../testing/conversation.ts';
import type { TestClient } from '../../testing/index.ts';

async function chat(client: TestClient, length: number): Promise<void> {
  for (let count = 1; count <= length; count++) {
    await client.sendText(`${count}`);
    if (count % 64 === 0) await client.world.time.pass(1_000);
  }
  await say(client, 'Newest');
}

/** The invite is made ten days after a pinned text and a weekly series, which many messages have followed. */
async function club(rules: Partial<PoolRules> = {}, editedStart = 1) {
  const { world, a } = await threeApart(rules);
  const todayMs = world.time.nowMs();
  const day = (days: number) => clockAt(todayMs + days * DAY_MS).slice(0, 10);
  await visit(a, async (client) => {
    const pinned = await say(client, 'Fees');
    await act(client, (it, pool) => it.markEntry(pool, pinned, 'pin', true));
    const plan = { title: 'Choir', start: `${day(1)}T19:00`, zone: 'UTC', until: day(60) };
    const { entryId: id } = await client.succeeds(
      client.rockpool.planEvent(client.pool.id, { ...plan, repeat: 'weekly' }),
    );
    for (const days of [8, 15, 57])
      await act(client, (it, pool) => it.answerEvent(pool, id, 'yes', day(days)));
    await act(client, (it, pool) => it.changeEventDate(pool, id, day(22), { isCancelled: true }));
    const edited = { ...plan, start: `${day(editedStart)}T19:00`, repeat: 'weekly' } as const;
    await act(client, (it, pool) => it.editEvent(pool, id, edited));
    await chat(client, RECENT_MESSAGES_MAX);
  });
  await world.time.pass(10 * DAY_MS);
  return { world, a, day, invite: await visit(a, (it) => it.inviteFragment()) };
}

const datesAt = async (client: TestClient) =>
  (await client.succeeds(client.rockpool.listEvents(client.pool.id))).dates;

t.test('[WEL-3] a welcome has old pins and running events, without past answers', async (t) => {
  const { world, day, invite } = await club();
  const { place } = await joinApart(world, invite);
  await visit(place, async (it) => {
    const dates = await datesAt(it);
    t.same(
      dates.filter(({ counts }) => counts.yes > 0).map(({ date }) => date),
      [day(15), day(57)],
    );
    t.same(
      dates.filter(({ isCancelled }) => isCancelled).map(({ date }) => date),
      [day(22)],
    );
    t.match(it.pool.marked, [{ text: 'Fees' }]);
    const { logs } = it.openPool;
    const loose = logs.logsWithLoose().flatMap((logKey) => logs.looseOf(logKey));
    t.equal(loose.filter(({ header }) => header.kind === 'eventAnswer').length, 2);
  });
});

t.test(
  '[WEL-3] a welcome has the next answers of a series that has moved to a later day',
  async (t) => {
    const { world, day, invite } = await club({}, 2);
    const { place } = await joinApart(world, invite);
    t.match((await visit(place, datesAt))[0], { start: `${day(16)}T19:00`, counts: { yes: 1 } });
  },
);

t.test('[WEL-3] a hidden history hides them too', async (t) => {
  const { world, invite } = await club({ history: 'sinceJoining' });
  const { place } = await joinApart(world, invite);
  t.same(await visit(place, async (it) => [await datesAt(it), it.pool.marked ?? []]), [[], []]);
});

t.test('[WEL-6] a full welcome keeps them, and makes room for new messages', async (t) => {
  const { world, a, invite } = await club();
  await visit(a, async (it) => {
    await chat(it, MESSAGE_ITEMS_MAX);
    await say(it, 'Last');
  });
  const { place } = await joinApart(world, invite);
  t.equal((await textsAt(place)).at(-1), 'Last');
  t.equal((await visit(place, datesAt))[0]?.counts.yes, 1);
});
