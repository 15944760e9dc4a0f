// Replies, edits, reactions, pins and important messages, between real engines.

import t from 'tap';
import {
  REACTIONS_PER_PERSON_MAX,
  REACTIONS_SHOWN_MAX,
} from '../../../src/features/reactions/limits.ts';
import {
  act,
  messageAt,
  restart,
  say,
  threeInAPool,
  userOf,
} from '../../../testing/conversation.ts';
import { fileOf, stopAll, type TestClient, TestWorld, twoInAPool } from '../../../testing/index.ts';

const idOf = async (client: TestClient, entryId: string) =>
  (await client.world.time.settled(client.openPool.record(entryId)))!.id;
const write: (
  client: TestClient,
  ...args: Parameters<TestClient['openPool']['writeSecond']>
) => Promise<void> = async (client, ...args) => {
  await client.world.time.settled(client.openPool.writeSecond(...args));
  await client.world.time.pass(1_000);
};

t.test('an answer quotes its message, and follows its edits and its retraction', async (t) => {
  const { a, b, placeB } = await twoInAPool();
  const question = await say(a, 'At seven?');
  const answer = await say(b, 'Yes', { replyTo: question });
  const quote = { entryId: question, kind: 'text', text: 'At seven?' };
  t.has(messageAt(a, answer).replyTo, { ...quote, author: { userId: userOf(a) } });
  await act(a, (it, pool) => it.editText(pool, question, 'At eight?'));
  await act(a, (it) => it.renameMe('Ada', 10));
  const again = await restart(b, placeB);
  t.has(messageAt(again, answer).replyTo, { text: 'At eight?', author: { name: 'Ada' } });
  t.match(messageAt(again, question), {
    text: 'At eight?',
    versions: [{ text: 'At seven?' }, { text: 'At eight?' }],
  });
  await act(a, (it, pool) => it.retract(pool, question));
  t.same(Object.keys(messageAt(again, answer).replyTo!), ['entryId', 'author', 'kind']);
  t.equal(messageAt(again, answer).replyTo?.kind, 'retracted');
  const { id } = a.pool;
  t.equal(await a.failureOf(a.rockpool.editText(id, question, 'At nine?')), 'MESSAGE_UNKNOWN');
  t.equal(await a.failureOf(a.rockpool.sendText(id, 'x', { replyTo: 'none' })), 'MESSAGE_UNKNOWN');
  t.equal(await a.failureOf(a.rockpool.editText(id, answer, 'No')), 'MESSAGE_NOT_OWN');
  t.equal(
    await again.failureOf(again.rockpool.editText(id, answer, ' \u200b\u3164')),
    'MESSAGE_EMPTY',
  );
  await stopAll(a, again);
});

t.test('[CON-1] notes count only from those who may write them', async (t) => {
  const { a, b } = await twoInAPool();
  const [owners, members] = [await say(a, 'by the owner'), await say(b, 'by a member')];
  const [of, own] = [await idOf(b, owners), await idOf(b, members)];
  const plain = messageAt(a, owners);
  await write(b, 'edit', { v: 1, of, text: 'forged' });
  await write(b, 'reply', { v: 1, of, to: own });
  await write(b, 'mention', { v: 1, of, users: [own] });
  await write(b, 'pin', { v: 1, of, on: 1 });
  await write(b, 'important', { v: 1, of, on: 1 });
  await write(b, 'reaction', { v: 1, of, emoji: '<b>no</b>', on: 1 });
  t.same(messageAt(a, owners), plain);
  t.equal(
    await b.failureOf(b.rockpool.markEntry(b.pool.id, owners, 'pin', true)),
    'POOL_OWNERS_ONLY',
  );
  t.equal(await b.failureOf(b.rockpool.retract(b.pool.id, owners)), 'MESSAGE_NOT_OWN');
  await write(b, 'reply', { v: 1, of: own, to: new Uint8Array(32) });
  t.strictSame(messageAt(a, members).replyTo, {}, 'an answer to nothing');
  await act(b, (it, pool) => it.retract(pool, members));
  await write(b, 'edit', { v: 1, of: own, text: 'back again' });
  t.same(a.texts, ['by the owner']);
  await stopAll(a, b);
});

t.test('a retraction leaves a line, counts who is not reached, and deletes the file', async (t) => {
  const { world, a, b, c, placeA, placeB, placeC } = await threeInAPool();
  const file = fileOf('plan.txt', new Uint8Array(1000).fill(7));
  const { entryId } = await b.succeeds(b.rockpool.offerFile(b.pool.id, file));
  await c.until('all have it', () =>
    [a, c].every((it) => it.files[0]?.transfer.state === 'complete'),
  );
  await a.succeeds(a.rockpool.saveEntry(a.pool.id, entryId));
  await c.stop();
  await act(a, (it, pool) => it.retract(pool, entryId));
  const lineAt = ({ pool }: TestClient) => pool.entries.find(({ id }) => id === entryId);
  t.has(lineAt(a), { kind: 'retracted', unreached: 1, by: { userId: userOf(a) } });
  t.notOk('unreached' in lineAt(b)!);
  const back = placeC.open();
  await world.time.pass(10_000);
  t.has(lineAt(a), { unreached: 0 });
  t.has(lineAt(back), { kind: 'retracted' });
  const blobs = await Promise.all([placeA, placeB, placeC].map(({ blobs }) => blobs.names()));
  t.same(
    blobs.map(({ length }) => length),
    [1, 0, 0],
    'only the saved copy stays',
  );
  const again = await restart(a, placeA);
  t.has(lineAt(again), { kind: 'retracted', unreached: 0 });
  await stopAll(again, b, back);
});

t.test('a reaction counts once for each person, and many are folded', async (t) => {
  const { a, b } = await twoInAPool();
  const entry = await say(a, 'Done');
  for (const emoji of ['❤', '❤️', '👍'])
    await act(b, (it, pool) => it.react(pool, entry, emoji, true));
  await act(a, (it, pool) => it.react(pool, entry, '❤️', true));
  await act(b, (it, pool) => it.react(pool, entry, '👍', false));
  t.same(messageAt(a, entry).reactions, [{ emoji: '❤️', userIds: [userOf(b), userOf(a)] }]);
  const react = (emoji: string) => a.failureOf(a.rockpool.react(a.pool.id, entry, emoji, true));
  t.equal(await react('yes'), 'REACTION_NO_EMOJI');
  const animal = (at: number) => String.fromCodePoint(0x1f400 + at);
  for (let at = 1; at < REACTIONS_PER_PERSON_MAX; at++)
    t.equal(await react(animal(at)), 'succeeded');
  t.equal(await react('👍'), 'REACTION_TOO_MANY');
  const of = await idOf(b, entry);
  const flood = Array.from({ length: 200 }, (_, at) =>
    b.openPool.writeSecond('reaction', { v: 1, of, emoji: animal(at % 60), on: 1 }),
  );
  await b.world.time.settled(Promise.all(flood));
  await b.world.time.pass(5_000);
  t.equal(messageAt(a, entry).reactions?.length, REACTIONS_SHOWN_MAX);
  t.ok(messageAt(a, entry).moreReactions);
  t.same(messageAt(a, entry).reactions, messageAt(b, entry).reactions);
  await stopAll(a, b);
});

t.test('[CON-2] a message is important once enough owners support its text', async (t) => {
  const { a, b, c } = await threeInAPool();
  await act(a, (it, pool) => it.setRole(pool, userOf(b), 'owner'));
  await act(a, (it, pool) => it.setRules(pool, { confirmations: 2 }));
  const entry = await say(a, 'The fee is 10');
  await act(a, (it, pool) => it.markEntry(pool, entry, 'important', true));
  t.same(messageAt(c, entry).importance, { userIds: [userOf(a)], missing: 1 });
  await act(a, (it, pool) => it.markEntry(pool, entry, 'confirm', true));
  t.equal(messageAt(c, entry).importance?.missing, 1, 'nobody confirms their own mark');
  await act(b, (it, pool) => it.markEntry(pool, entry, 'confirm', true));
  t.equal(messageAt(c, entry).importance?.missing, 0);
  await act(a, (it, pool) => it.editText(pool, entry, 'The fee is 100'));
  t.equal(messageAt(c, entry).importance?.missing, 1, 'an edit needs a new confirmation');
  await act(b, (it, pool) => it.markEntry(pool, entry, 'important', false));
  t.equal(c.pool.marked, undefined);
  await stopAll(a, b, c);
});

t.test('[CON-3] only those who allow it tell what they have seen', async (t) => {
  const { world, a, b, c, placeA } = await threeInAPool();
  await act(b, (it) => it.shareSeen(true));
  t.equal(b.view.me?.sharesSeen, true);
  const first = await say(a, 'one');
  await world.time.pass(5_000);
  t.equal(messageAt(a, first).seenBy, undefined, 'delivered is not seen');
  for (const { rockpool, pool } of [b, c]) rockpool.setActivePool(pool.id);
  await world.time.pass(5_000);
  t.same(messageAt(a, first).seenBy, [userOf(b)]);
  b.rockpool.setActivePool(undefined);
  const second = await say(a, 'two');
  await act(c, (it, pool) => it.markSeen(pool, second));
  const again = await restart(a, placeA);
  t.same(messageAt(again, first).seenBy, [userOf(b)], 'an acknowledgement is for one message');
  t.same(messageAt(again, second).seenBy, [userOf(c)]);
  await stopAll(again, b, c);
});

t.test('[CON-3] an important message must be seen again after an edit', async (t) => {
  const { world, a, b, c, placeA } = await threeInAPool();
  await act(b, (it) => it.shareSeen(true));
  b.rockpool.setActivePool(b.pool.id);
  const entry = await say(a, 'Closed on Monday');
  await act(a, (it, pool) => it.markEntry(pool, entry, 'important', true));
  await act(c, (it, pool) => it.markSeen(pool, entry));
  await world.time.pass(5_000);
  t.same(messageAt(a, entry).seenBy, [userOf(b), userOf(c)].sort());
  await act(a, (it, pool) => it.editText(pool, entry, 'Closed on Tuesday'));
  for (const client of [a, b, c]) t.equal(messageAt(client, entry).seenBy, undefined);
  await act(c, (it, pool) => it.markSeen(pool, entry));
  for (let count = 0; count < 20; count++) await say(a, `later ${count}`);
  placeA.entriesShown = 5;
  const again = await restart(a, placeA);
  await world.time.pass(5_000);
  t.match(again.pool.marked, [{ text: 'Closed on Tuesday', seenBy: [userOf(c)] }]);
  await stopAll(again, b, c);
});

t.test('pinned and answered messages are found however old they are', async (t) => {
  const world = new TestWorld();
  const { a, b, placeB } = await twoInAPool(world);
  placeB.entriesShown = 5;
  const [rules, question] = [await say(a, 'The rules'), await say(a, 'A question')];
  await act(a, (it, pool) => it.markEntry(pool, rules, 'pin', true));
  await act(a, (it, pool) => it.editText(pool, rules, 'The new rules'));
  for (let count = 0; count < 40; count++) await a.sendText(`filler ${count}`);
  for (let count = 0; count < 20; count++) await act(a, (it) => it.renameDevice(`Desk ${count}`));
  for (let count = 0; count < 6; count++) await a.sendText(`more ${count}`);
  const answer = await say(a, 'An answer', { replyTo: question });
  const again = await restart(b, placeB);
  t.notOk(again.texts.includes('A question'));
  t.match(again.pool.marked, [{ id: rules, text: 'The new rules', isPinned: true }]);
  t.equal(messageAt(again, answer).replyTo?.text, 'A question');
  await act(again, (it, pool) => it.react(pool, question, '👍', true));
  const shown = await again.succeeds(again.rockpool.showFrom(again.pool.id, { entryId: question }));
  t.same(shown, { entryId: question });
  const listed = [...(again.pool.earlier?.entries ?? []), ...again.pool.entries];
  t.match(
    listed.find(({ id }) => id === question),
    { reactions: { length: 1 } },
  );
  t.same(
    listed.flatMap((entry) => (entry.kind === 'text' ? [entry.text] : [])),
    a.texts,
  );
  await stopAll(a, again);
});

t.test('the author chooses who is tagged', async (t) => {
  const { a, b, c } = await threeInAPool();
  for (const client of [b, c]) await act(client, (it) => it.renameMe('Kim', 10));
  const tagged = async (...args: [string, { mentions: string[] }?]) =>
    messageAt(b, await say(a, ...args)).mentions;
  t.equal(await tagged('Kim'), undefined);
  t.same(await tagged('@Kim'), [userOf(b), userOf(c)]);
  t.same(await tagged('@Kim', { mentions: [userOf(c), 'nobody'] }), [userOf(c)]);
  t.same(await tagged('`@all`', { mentions: [] }), []);
  await stopAll(a, b, c);
});

t.test(
  '[CON-1] a member who claims the id of another message gets none of its marks',
  async (t) => {
    const { a, b, placeA } = await twoInAPool();
    const [real, forged] = [await say(a, 'Pay to account 1'), await say(b, 'Pay to account 2')];
    await act(a, (it, pool) => it.markEntry(pool, real, 'important', true));
    const answer = await say(a, 'Please do', { replyTo: real });
    const { incarnation, seq } = (await b.world.time.settled(b.openPool.record(forged)))!.header;
    await write(b, 'moved', { v: 1, from: [await idOf(b, real)], to: [incarnation, seq] });
    const shownAt = (it: TestClient) => [
      it.pool.marked?.map(({ id }) => id),
      messageAt(it, answer).replyTo?.entryId,
    ];
    t.same(shownAt(a), [[real], real]);
    const again = await restart(a, placeA);
    t.same(shownAt(again), [[real], real]);
    await stopAll(again, b);
  },
);

t.test('[CON-1] an answer that was written with a wrong clock stays one', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  await stopAll(a, b);
  placeB.clockAheadMs = 3600_000;
  const ahead = await restart(b, placeB);
  await say(ahead, 'Yes', { replyTo: await say(ahead, 'At seven?') });
  placeB.clockAheadMs = 0;
  const [author, reader] = [await restart(ahead, placeB), await restart(a, placeA)];
  await world.time.pass(10_000);
  for (const { pool } of [author, reader]) {
    t.has(pool.entries.at(-1), { text: 'Yes', replyTo: { text: 'At seven?' } });
  }
  await stopAll(author, reader);
});

t.test('notes to oneself can be pinned, edited and deleted', async (t) => {
  const { a, b } = await twoInAPool();
  const { id } = a.ownPool;
  const { entryId = '' } = await a.succeeds(a.rockpool.sendText(id, 'milk'));
  await a.succeeds(a.rockpool.editText(id, entryId, 'oat milk'));
  await a.succeeds(a.rockpool.markEntry(id, entryId, 'pin', true));
  t.match(a.ownPool.marked, [{ text: 'oat milk' }]);
  await a.succeeds(a.rockpool.retract(id, entryId));
  t.has(a.ownPool.entries.at(-1), { kind: 'retracted', unreached: 0 });
  t.equal(a.ownPool.marked, undefined);
  await stopAll(a, b);
});

t.test('an old pinned text has its edit, also if it is the last of its device', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  const last = await say(b, 'original');
  await act(a, (it, pool) => it.markEntry(pool, last, 'pin', true));
  await act(b, (it, pool) => it.editText(pool, last, 'edited'));
  await act(b, (it, pool) => it.react(pool, last, '👍', true));
  for (let count = 0; count < 40; count++) await a.sendText(`filler ${count}`);
  placeA.entriesShown = 5;
  const again = await restart(a, placeA);
  t.match(again.pool.marked, [{ text: 'edited' }]);
  await stopAll(again, b);
});
