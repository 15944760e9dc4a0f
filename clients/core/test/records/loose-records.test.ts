// Records that come by no connection, and lie beyond a gap in their log. The author and the reader are never online together.

import { RECORDS_PER_FRAME_MAX, type WireRecord } from '@rockpool/protocol';
import t from 'tap';
import { LOOSE_BYTES_PER_AUTHOR_MAX } from '../../src/records/limits.ts';
import { positionOfEntry } from '../../src/records/logs/entry-id.ts';
import { joinApart } from '../../testing/apart.ts';
import {
  act,
  messageAt,
  restart,
  say,
  storedText,
  threeInAPool,
  userOf,
} from '../../testing/conversation.ts';
import {
  fileOf,
  furtherDevice,
  reopen,
  stopAll,
  type TestClient,
  twoInAPool,
} from '../../testing/index.ts';

const DAY_MS = 24 * 3600 * 1000;

/** The records that a device writes during a step. */
async function written(author: TestClient, step: () => Promise<unknown>): Promise<WireRecord[]> {
  const { logs } = author.openPool;
  const before = new Map(logs.ownKeys.map((key) => [key, logs.log(key)?.length ?? 0]));
  await step();
  const read = logs.ownKeys.map((key) => logs.reader.read(key, before.get(key) ?? 0, Infinity));
  return (await Promise.all(read)).flat().map(({ wire }) => wire);
}

async function receive(reader: TestClient, wires: readonly WireRecord[]) {
  const result = reader.openPool.peers.sync.receive(wires);
  await reader.world.time.pass(1_000);
  return result;
}

/** The reader is away, and the author has written a record in each log that the reader lacks. */
async function withGap() {
  const two = await twoInAPool();
  const { a, b } = two;
  const reader = userOf(b);
  await b.stop();
  const gap = await written(a, async () => {
    const id = await say(a, 'in the gap');
    await act(a, (it, pool) => it.react(pool, id, '👍', true));
  });
  const swap = async () => {
    await a.stop();
    return reopen(two.placeB);
  };
  return { ...two, reader, gap, swap };
}

const headersOf = (wires: readonly WireRecord[]) => wires.map(({ record }) => ({ record }));

t.test('[CLI-22] a loose message is shown, unread once, and joins its log', async (t) => {
  const { a, gap, swap, placeB } = await withGap();
  let id = '';
  const loose = await written(a, async () => {
    id = await say(a, 'beyond');
  });
  let b = await swap();
  const [logKey, seq] = positionOfEntry(id);
  const result = await receive(b, loose);
  t.match(result, { needsChains: false, refused: { length: 0 }, loose: { length: 1 } });
  t.same([b.texts, b.pool.unread, b.pool.missing], [['beyond'], 1, 1]);
  t.equal(b.openPool.logs.confirmedLength(logKey), seq - 1, 'it is in no vector');
  t.same((await receive(b, loose)).refused, []);
  b = await restart(b, placeB);
  t.same([b.texts, b.pool.unread, b.pool.missing], [['beyond'], 1, 1]);
  b.openPool.unread.markAll();
  const entry = messageAt(b, id);
  await receive(b, gap);
  t.same([b.texts, b.pool.unread, b.pool.missing], [['in the gap', 'beyond'], 1, undefined]);
  t.equal(messageAt(b, id), entry, 'the entry was never replaced');
  t.same(
    [b.openPool.logs.confirmedLength(logKey), await placeB.store.list('loose')],
    [seq + 1, []],
  );
  await b.stop();
});

t.test('headers and bodies may come apart, in any order', async (t) => {
  const { a, gap, swap } = await withGap();
  const first = await written(a, () => say(a, 'first'));
  const second = await written(a, () => say(a, 'second'));
  const b = await swap();
  await receive(b, [...second, ...headersOf(first)]);
  t.same([b.texts, b.pool.missing], [['second'], 2]);
  await receive(b, first);
  await receive(b, headersOf([...second, ...first, ...gap]));
  t.same([b.texts, b.pool.unread, b.pool.missing], [['first', 'second'], 2, 1]);
  await b.stop();
});

t.test('notes, whispers, names, rules and files count while they are loose', async (t) => {
  const { a, swap, placeA, placeB, reader, world } = await withGap();
  let [question, answer] = ['', ''];
  const loose = await written(a, async () => {
    question = await say(a, 'tea?');
    answer = await say(a, 'or coffee', { replyTo: question });
    await act(a, (it, pool) => it.editText(pool, question, 'green tea?'));
    await say(a, 'psst', { whisperTo: reader });
    await act(a, (it, pool) => it.renamePool(pool, 'Quay'));
    await act(a, (it, pool) => it.setRules(pool, { confirmations: 2 }));
    await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('map.txt', new Uint8Array(9))));
  });
  const stateOf = (it: TestClient) => [
    ...[it.texts, messageAt(it, answer).replyTo?.entryId, it.pool.name],
    ...[it.pool.rules?.confirmations, it.files.length, it.pool.unread],
  ];
  const expected = [['green tea?', 'or coffee', 'psst'], question, 'Quay', 2, 1, 4];
  let b = await swap();
  await receive(b, loose);
  t.same(stateOf(b), expected);
  b = await restart(b, placeB);
  t.same(stateOf(b), expected);
  await act(b, (it, pool) => it.react(pool, question, '🍵', true));
  const reply = await say(b, 'yes', { replyTo: question });
  const author = await reopen(placeA);
  await world.time.pass(10_000);
  t.same(b.texts, ['in the gap', 'green tea?', 'or coffee', 'psst', 'yes']);
  t.same([b.pool.unread, await placeB.store.list('loose')], [5, []]);
  t.equal(messageAt(author, reply).replyTo?.entryId, question);
  t.equal(messageAt(author, question).reactions?.length, 1);
  await stopAll(author, b);
});

t.test('[CLI-22] a loose retraction erases a loose message, whichever is first', async (t) => {
  for (const isRetractionFirst of [false, true]) {
    const { a, swap, placeB } = await withGap();
    let id = '';
    const text = await written(a, async () => {
      id = await say(a, 'regretted');
      await act(a, (it, pool) => it.editText(pool, id, 'regretted too'));
    });
    const retraction = await written(a, () => act(a, (it, pool) => it.retract(pool, id)));
    const b = await swap();
    for (const wires of isRetractionFirst ? [retraction, text] : [text, retraction]) {
      await receive(b, wires);
    }
    t.same([b.texts, b.pool.unread, b.pool.entries.at(-1)?.kind], [[], 0, 'retracted']);
    t.notMatch(await storedText(placeB.store), 'regretted');
    await b.stop();
  }
});

t.test('[CLI-22] a loose message expires', async (t) => {
  const { a, swap, placeB, world } = await withGap();
  const loose = await written(a, async () => {
    await act(a, (it, pool) => it.setRules(pool, { keptDays: 1 }));
    await say(a, 'fleeting');
  });
  let b = await swap();
  await receive(b, loose);
  t.same(b.texts, ['fleeting']);
  await b.stop();
  await world.time.pass(2 * DAY_MS);
  b = await reopen(placeB);
  await world.time.pass(5_000);
  t.same([b.texts, b.pool.unread], [[], 0]);
  t.notMatch(await storedText(placeB.store), 'fleeting');
  await b.stop();
});

t.test('[CON-4] a loose message from before a join stays hidden', async (t) => {
  const { a, world } = await withGap();
  const earlier = await written(a, () => say(a, 'not for newcomers'));
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  const invite = await a.inviteFragment();
  await a.stop();
  const place = world.device();
  const newcomer = place.open(invite);
  await newcomer.succeeds(newcomer.rockpool.createAccount());
  t.same([(await receive(newcomer, earlier)).loose.length, newcomer.texts], [1, []]);
  t.notMatch(await storedText(place.store), 'not for newcomers');
  await newcomer.stop();
});

t.test('[CLI-22] a loose record that its log contradicts goes', async (t) => {
  const { a, placeA, placeB, gap } = await withGap();
  await a.stop();
  const backup = placeA.copy();
  const branches: WireRecord[][] = [];
  for (const [name, place] of [['lost', backup] as const, ['kept', placeA] as const]) {
    const author = await reopen(place);
    branches.push(await written(author, () => say(author, `${name} 1`)));
    branches.push(await written(author, () => say(author, `${name} 2`)));
    await author.stop();
  }
  const [lost1 = [], lost2 = [], kept1 = []] = branches;
  const b = await reopen(placeB);
  await receive(b, [...lost1, ...lost2]);
  await receive(b, [...gap, ...kept1]);
  t.same([b.texts, b.pool.unread], [['in the gap', 'kept 1'], 2]);
  t.same(await placeB.store.list('loose'), []);
  await b.stop();
});

t.test('[CLI-22] in a log that has ended, only the chain from its end counts', async (t) => {
  const { a, b, c, placeA, placeB, world } = await threeInAPool();
  const removed = userOf(c);
  await b.stop();
  const gap = await written(c, () => say(c, 'in the gap'));
  const inner = await written(c, () => say(c, 'inner'));
  const last = await written(c, () => say(c, 'last'));
  await a.stop();
  const after = await written(c, () => say(c, 'after the end'));
  const later = await written(c, () => say(c, 'later still'));
  await c.stop();
  let reader = await reopen(placeB);
  await receive(reader, after);
  t.same(reader.texts, ['after the end']);
  await reader.stop();
  const owner = await reopen(placeA);
  await act(owner, (it, pool) => it.endMembership(pool, removed));
  await owner.stop();
  reader = await reopen(placeB);
  await world.time.pass(5_000);
  const shown = () =>
    reader.pool.entries
      .filter((it) => it.kind === 'text')
      .map((it) => it.text + (it.isUnconfirmed ? '?' : ''));
  t.same(shown(), ['after the end?']);
  const { refused } = await receive(reader, [...inner, ...later]);
  t.same([refused, shown()], [['RECORD_FOREIGN', 'RECORD_CHAIN'], ['after the end?']]);
  await receive(reader, [...inner, ...last]);
  t.same(shown(), ['inner', 'last', 'after the end?']);
  await receive(reader, gap);
  reader = await restart(reader, placeB);
  t.same(
    [shown(), reader.pool.missing],
    [['in the gap', 'inner', 'last', 'after the end?'], undefined],
  );
  await reader.stop();
});

t.test('a changed record is refused, and an author has a bounded share', async (t) => {
  const { a, swap } = await withGap();
  const count = LOOSE_BYTES_PER_AUTHOR_MAX / 32_768 + 2;
  const loose = await written(a, async () => {
    for (let at = 0; at < count; at++) await a.sendText('x'.repeat(32_768));
  });
  const b = await swap();
  const [first = { record: new Uint8Array() }] = loose;
  const missigned = { ...first, record: first.record.with(-1, (first.record.at(-1) ?? 0) ^ 1) };
  t.same((await receive(b, [missigned])).refused, ['RECORD_SIGNATURE']);
  t.same((await receive(b, [{ ...first, body: new Uint8Array(3) }])).refused, ['RECORD_BODY']);
  t.same(b.texts, []);
  t.same((await receive(b, loose)).refused, ['LIMIT_RATE', 'LIMIT_RATE', 'LIMIT_RATE']);
  t.equal(b.texts.length, count - 3);
  await b.stop();
});

t.test('[CLI-3] an own record beyond the end shows a rollback, and is not loose', async (t) => {
  const { a, placeA } = await withGap();
  const backup = placeA.copy();
  await say(a, 'forgotten');
  const own = await written(a, () => say(a, 'forgotten too'));
  await a.stop();
  const restored = await reopen(backup);
  const [before] = restored.openPool.logs.ownKeys;
  const { rolledBack, loose } = await receive(restored, own);
  t.same([rolledBack.length, loose, restored.texts], [1, [], ['in the gap']]);
  t.not(restored.openPool.logs.ownKeys[0], before);
  await restored.stop();
});

t.test('[CLI-22] a new phone gets the loose records of the old one, now and later', async (t) => {
  const { a, swap, placeB, world } = await withGap();
  const texts = Array.from({ length: RECORDS_PER_FRAME_MAX + 2 }, (_, at) => `beyond ${at}`);
  const loose = await written(a, async () => {
    for (const text of texts) await a.sendText(text);
  });
  const b = await swap();
  await receive(b, loose.slice(0, -1));
  const { client: phone } = await furtherDevice(placeB);
  await world.time.pass(10_000);
  t.same(phone.texts, texts.slice(0, -1));
  await receive(b, loose.slice(-1));
  t.same([phone.texts, phone.pool.missing], [texts, 1]);
  await stopAll(b, phone);
});

t.test('[CON-4] loose messages from before their join stay hidden from newcomers', async (t) => {
  const { a, swap, world } = await withGap();
  const loose = await written(a, async () => {
    await say(a, 'earlier words');
    await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  });
  const invite = await a.inviteFragment();
  const b = await swap();
  await receive(b, loose);
  const { place } = await joinApart(world, invite);
  const newcomer = await reopen(place);
  await world.time.pass(10_000);
  const [first = ''] = b.openPool.logs.logsWithGaps();
  const bodiesAt = ({ openPool }: TestClient) =>
    openPool.logs.looseOf(first).map(({ wire }) => wire.body);
  t.same([b.texts, bodiesAt(newcomer)], [['earlier words'], [undefined]]);
  await stopAll(b, newcomer);
});
