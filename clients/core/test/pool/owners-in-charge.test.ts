import t from 'tap';
import { silencedFor } from '../../src/features/notifications/own-push.ts';
import { changeInWords } from '../../src/index.ts';
import {
  act,
  join,
  messageAt,
  restart,
  say,
  threeInAPool,
  userOf,
} from '../../testing/conversation.ts';
import { fileOf, type TestClient, twoInAPool } from '../../testing/index.ts';

const linesOf = ({ pool }: TestClient) =>
  pool.entries.flatMap((it) => (it.kind === 'setting' ? changeInWords(it) : []));

async function named() {
  const three = await threeInAPool();
  const { a, b, c } = three;
  for (const [client, name] of [
    [a, 'Ada'],
    [b, 'Ben'],
    [c, 'Cy'],
  ] as const)
    await act(client, (it) => it.renameMe(name, 0));
  return three;
}

t.test('[CON-13] a silenced member only votes and whispers to owners', async (t) => {
  const { a, b, c } = await named();
  const { id } = a.pool;
  const before = await say(b, 'before');
  const asked = { question: 'Coming?', options: ['Yes', 'No'], isMultiple: false };
  const { entryId: poll } = await a.succeeds(a.rockpool.createPoll(id, asked));
  t.equal(await c.failureOf(c.rockpool.setSilenced(id, userOf(b), true)), 'POOL_OWNERS_ONLY');
  t.equal(await a.failureOf(a.rockpool.setSilenced(id, userOf(a), true)), 'MEMBER_IS_OWNER');
  for (let taps = 0; taps < 2; taps++) await act(a, (it) => it.setSilenced(id, userOf(b), true));
  const refused = {
    text: () => b.rockpool.sendText(id, 'no'),
    whisper: () => b.rockpool.sendText(id, 'no', { whisperTo: userOf(c) }),
    file: () => b.rockpool.offerFile(id, fileOf('no.txt', new Uint8Array(9))),
    poll: () => b.rockpool.createPoll(id, asked),
    edit: () => b.rockpool.editText(id, before, 'no'),
    reaction: () => b.rockpool.react(id, poll, '👎', true),
  };
  for (const [name, action] of Object.entries(refused))
    t.equal(await b.failureOf(action()), 'POOL_SILENCED', name);
  await act(b, (it) => it.vote(id, poll, [1]));
  t.equal(messageAt(c, poll).poll?.voterCount, 1);
  const report = await say(b, 'Look', { replyTo: await say(c, 'rude'), whisperTo: userOf(a) });
  t.has(messageAt(a, report), { replyTo: { text: 'rude' }, isUnpermitted: undefined });
  t.same(
    [silencedFor(a.openPool), silencedFor(c.openPool)],
    [[], [userOf(b)]],
    'whose pushes are unwanted',
  );
  await act(a, (it) => it.setSilenced(id, userOf(b), false));
  t.equal(messageAt(c, await say(b, 'after')).isUnpermitted, undefined);
  t.same(linesOf(b), ['Ada silenced you', 'Ada let you write again']);
  t.same(linesOf(a), ['You silenced Ben', 'You let Ben write again']);
  for (const client of [a, b, c]) await client.stop();
});

t.test('[CON-13] [CON-7] readers enforce a silence against a changed program', async (t) => {
  const { world, a, b, c } = await named();
  const [edited, untouched] = [await say(b, 'kind'), await say(b, 'also kind')];
  await act(a, (it, pool) => it.setSilenced(pool, userOf(b), true));
  const { unread } = c.pool;
  const idOf = async (entryId: string) =>
    (await world.time.settled(b.openPool.record(entryId)))!.id;
  const spam = await world.time.settled(b.openPool.write('text', { v: 1, text: 'spam' }));
  const [one, other] = [await idOf(edited), await idOf(untouched)];
  await world.time.settled(b.openPool.writeSecond('edit', { v: 1, of: one, text: 'spam' }));
  await world.time.settled(
    b.openPool.writeSecond('reaction', { v: 1, of: other, emoji: '💩', on: 1 }),
  );
  await world.time.settled(
    b.openPool.writeSecond('setting', { v: 1, key: 'silence', value: `${userOf(b)} off` }),
  );
  await world.time.pass(1_000);
  t.same(c.pool.rules?.silenced, [userOf(b)]);
  await act(a, (it, pool) => it.setSilenced(pool, userOf(b), false));
  t.same(
    [spam, edited, untouched].map((id) => messageAt(c, id).isUnpermitted),
    [true, true, undefined],
  );
  t.same([messageAt(c, untouched).reactions, c.pool.unread], [undefined, unread]);
  for (const client of [a, b, c]) await client.stop();
});

t.test('[CON-13] the names and folders of a silenced member make no lines', async (t) => {
  const { world, a, b, c, placeC } = await named();
  const { id } = a.pool;
  const told = ({ pool }: TestClient) =>
    pool.entries.flatMap((it) => {
      if (it.kind === 'setting') return it.folder ?? [];
      return it.kind === 'renamed' && it.name.startsWith('Ben ') ? it.name : [];
    });
  const writeNames = async (name: string) => {
    await act(b, (it) => it.renameMe(`Ben ${name}`, 0));
    await world.time.settled(b.openPool.writeSecond('alias', { v: 1, name: `Ben alias ${name}` }));
    const definition = { name, nonce: new Uint8Array(16) };
    await world.time.settled(b.openPool.writeSecond('folderBackup', { v: 1, definition, on: 1 }));
    await world.time.pass(1_000);
  };
  await writeNames('before');
  await act(a, (it) => it.setSilenced(id, userOf(b), true));
  t.equal(await b.failureOf(b.rockpool.startFolder(id, 'Spam')), 'POOL_SILENCED');
  await writeNames('spam');
  await act(a, (it) => it.setSilenced(id, userOf(b), false));
  await writeNames('after');
  const lines = ['before', 'after'].flatMap((it) => [`Ben ${it}`, `Ben alias ${it}`, it]);
  t.same(told(c), lines);
  const [again, newcomer] = [await restart(c, placeC), await join(a, world.device())];
  await world.time.pass(5_000);
  t.same(told(again), lines, 'after a restart');
  t.same(told(newcomer), lines, 'for a newcomer');
  for (const client of [a, b, again, newcomer]) await client.stop();
});

t.test('[CON-13] two owners who silence different members at once both succeed', async (t) => {
  const { world, a, b, c } = await named();
  const d = await join(a, world.device());
  await act(a, (it, pool) => it.setRole(pool, userOf(b), 'owner'));
  const { id } = a.pool;
  await world.time.settled(
    Promise.all([
      a.rockpool.setSilenced(id, userOf(c), true),
      b.rockpool.setSilenced(id, userOf(d), true),
    ]),
  );
  await world.time.pass(1_000);
  t.same(c.pool.rules?.silenced?.toSorted(), [userOf(c), userOf(d)].sort());
  for (const client of [a, b, c, d]) await client.stop();
});

t.test('[CON-14] a `pool` record names the pool only until an owner has', async (t) => {
  const { world, a, b, c, placeC } = await named();
  const { id } = a.pool;
  const renameAsBefore = async (name: string) => {
    await world.time.settled(b.openPool.write('pool', { v: 1, name }));
    await world.time.pass(1_000);
  };
  t.equal(await b.failureOf(b.rockpool.renamePool(id, 'Mine')), 'POOL_OWNERS_ONLY');
  await renameAsBefore('Quay');
  t.same([c.pool.name, linesOf(c)], ['Quay', ['Ben renamed the pool to “Quay”']]);
  await act(a, (it) => it.renamePool(id, 'Reef'));
  await renameAsBefore('Training cancelled!');
  await world.time.settled(b.openPool.writeSecond('setting', { v: 1, key: 'name', value: 'Mine' }));
  await world.time.settled(
    a.openPool.writeSecond('setting', { v: 1, key: 'name', value: 'two\nlines' }),
  );
  await world.time.pass(1_000);
  const again = await restart(c, placeC);
  for (const it of [b, again])
    t.same([it.pool.name, linesOf(it)], ['Reef', ['Ada renamed the pool to “Reef”']]);
  for (const client of [a, b, again]) await client.stop();
});

t.test('[CON-15] each change of a rule is a line, which is not unread', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await act(a, (it) => it.renameMe('Ada', 0));
  await act(a, (it, pool) =>
    it.setRules(pool, { writers: 'owners', history: 'sinceJoining', keptDays: 1 }),
  );
  await act(a, (it) => it.renameMe('Countess', 0));
  const lines = [
    'let only owners write',
    'hid earlier messages from newcomers',
    'set messages to be deleted after a day',
  ].map((it) => `Countess ${it}`);
  t.same([linesOf(b), b.pool.unread], [lines, 0]);
  const again = await restart(b, placeB);
  t.same(linesOf(again), lines);
  t.ok(
    again.pool.entries.every((it) => it.kind !== 'setting' || it.wasStored),
    'they are no news',
  );
  const c = await join(a, world.device());
  await c.until('the rules are here', () => c.view.pools[0]?.rules?.keptDays === 1);
  t.same(linesOf(c), [], 'a newcomer from whom that time is hidden');
  for (const client of [a, c]) await client.stop();
  await world.time.pass(26 * 3600_000);
  t.same(linesOf(again), [], 'they expire with the messages of their time');
  await again.stop();
});

t.test('[CON-16] a removal with messages deletes the texts and files of that member', async (t) => {
  const { a, b, c } = await named();
  const { id } = a.pool;
  await say(c, 'stays');
  await say(b, 'spam');
  await b.succeeds(b.rockpool.offerFile(id, fileOf('spam.txt', new Uint8Array(9))));
  await say(b, 'private', { whisperTo: userOf(c) });
  t.equal(await c.failureOf(c.rockpool.removeWithMessages(id, userOf(b))), 'POOL_OWNERS_ONLY');
  t.equal(await a.failureOf(a.rockpool.removeWithMessages(id, userOf(a))), 'ACTION_INPUT');
  const written = () => [...a.openPool.logs.logs()].reduce((sum, { length }) => sum + length, 0);
  await act(a, (it) => it.removeWithMessages(id, userOf(b)));
  t.same([c.pool.members.length, c.texts, c.files], [2, ['stays', 'private'], []]);
  const count = written();
  await act(a, (it) => it.removeWithMessages(id, userOf(b)));
  t.equal(written(), count, 'a second tap writes nothing');
  for (const client of [a, b, c]) await client.stop();
});

t.test('an owner steps down, unless nobody else is one', async (t) => {
  const { a, b } = await twoInAPool();
  t.equal(await a.failureOf(a.rockpool.setRole(a.pool.id, userOf(a), 'member')), 'POOL_ONLY_OWNER');
  await act(a, (it, pool) => it.setRole(pool, userOf(b), 'owner'));
  await act(a, (it, pool) => it.setRole(pool, userOf(a), 'member'));
  t.same([a.pool.role, b.pool.role], ['member', 'owner']);
  for (const client of [a, b]) await client.stop();
});

t.test(
  '[CON-15] a pool with some of the same people gets the time limit, without a line',
  async (t) => {
    const { a, b } = await twoInAPool();
    const formerId = a.pool.id;
    await act(a, (it) => it.setRules(formerId, { keptDays: 30 }));
    const { poolId } = await a.succeeds(a.rockpool.createPool('Committee'));
    await a.succeeds(a.rockpool.askToJoin(poolId, formerId, [userOf(b)]));
    await a.world.time.pass(1_000);
    t.has(
      a.view.pools.find(({ id }) => id === poolId),
      { rules: { keptDays: 30 }, entries: { length: 0 } },
    );
    for (const client of [a, b]) await client.stop();
  },
);
