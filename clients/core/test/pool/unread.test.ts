import { encodeCbor, fromHex } from '@rockpool/protocol';
import t from 'tap';
import { rowKeys } from '../../src/base/store/row-keys.ts';
import { isUnread } from '../../src/index.ts';
import { AbsentMessages } from '../../src/pool/unread/absent-messages.ts';
import { has, type Runs, sizeOf, withoutRun, withRun } from '../../src/pool/unread/runs.ts';
import { loadUnread } from '../../src/pool/unread/stored-unread.ts';
import { positionOfEntry } from '../../src/records/logs/entry-id.ts';
import {
  act,
  join,
  messageAt,
  restart,
  say,
  threeInAPool,
  userOf,
} from '../../testing/conversation.ts';
import { MemoryStore } from '../../testing/memory-store.ts';
import { furtherDevice, reopen, stopAll } from '../../testing/own-devices.ts';
import { seeded } from '../../testing/seeded.ts';
import { type TestClient, twoInAPool } from '../../testing/test-client.ts';

function unreadTexts({ pool }: TestClient): string[] {
  const unread = pool.entries.filter(({ id }) => isUnread(pool, id));
  return unread.map((entry) => (entry.kind === 'text' ? entry.text : entry.kind));
}

async function show(client: TestClient, entryIds: readonly string[] | 'all'): Promise<void> {
  client.rockpool.markShown(client.pool.id, entryIds);
  await client.world.time.pass(1_000);
}

async function firstUnread(client: TestClient): Promise<string | undefined> {
  const shown = client.rockpool.showFrom(client.pool.id, { firstUnread: true });
  return (await client.succeeds(shown)).entryId;
}

t.test('runs hold the same positions as a set', async (t) => {
  const random = seeded(1);
  const set = new Set<number>();
  const all = Array.from({ length: 60 }, (_, seq) => seq);
  let runs: Runs = [];
  const wrong = Array.from({ length: 2_000 }, (_, step) => step).filter(() => {
    const from = Math.floor(random() * 50);
    const [to, adds] = [from + Math.floor(random() * 6), random() < 0.5];
    runs = (adds ? withRun : withoutRun)(runs, [from, to]);
    for (const seq of all.slice(from, to)) set[adds ? 'add' : 'delete'](seq);
    const isApart = runs.every(([start], at) => start > (runs[at - 1]?.[1] ?? -1));
    return !isApart || sizeOf(runs) !== set.size || all.some((it) => has(runs, it) !== set.has(it));
  });
  t.same(wrong, []);
});

t.test('in an open pool, only what was shown is read, on all own devices', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  a.rockpool.setActivePool(a.pool.id, [], [a.pool.id]);
  const [one, two, three] = [await say(b, 'one'), await say(b, 'two'), await say(b, 'three')];
  t.same([a.pool.unread, await firstUnread(a)], [3, one]);
  await show(a, [three]);
  t.same([a.pool.unread, unreadTexts(a)], [2, ['one', 'two']], 'the newest does not stand for all');
  const again = await restart(a, placeA);
  t.same(unreadTexts(again), ['one', 'two']);
  const { client: phone } = await furtherDevice(placeA);
  await world.time.pass(5_000);
  t.same(unreadTexts(phone), ['one', 'two']);
  await show(phone, [one]);
  t.same([unreadTexts(again), await firstUnread(again)], [['two'], two]);
  await show(again, [two]);
  t.same(
    [phone.pool.unread, phone.pool.unreadRuns, await firstUnread(phone)],
    [0, undefined, undefined],
  );
  const [logKey, seq] = positionOfEntry(three);
  t.equal(phone.openPool.values.readLength(logKey), seq + 1, 'the mark is shared');
  await stopAll(again, phone, b);
});

t.test('two devices that are apart read different messages, and none comes back', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const { client: phone, place } = await furtherDevice(placeA);
  await world.time.pass(5_000);
  const [, two, three] = [await say(b, 'one'), await say(b, 'two'), await say(b, 'three')];
  await phone.stop();
  await show(a, [two]);
  await a.stop();
  const alone = await reopen(place);
  await show(alone, [three]);
  const laptop = await reopen(placeA);
  await world.time.pass(5_000);
  t.same([unreadTexts(alone), unreadTexts(laptop)], [['one'], ['one']]);
  await show(laptop, 'all');
  t.equal(alone.pool.unread, 0);
  await stopAll(alone, laptop, b);
});

t.test('a late message is the first unread one, also if it is older than the view', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  await a.stop();
  const late = await say(b, 'the train is cancelled');
  await b.stop();
  placeA.entriesShown = 10;
  const ada = await reopen(placeA);
  for (let number = 0; number < 40; number++) await say(ada, `photo ${number}`);
  ada.rockpool.setActivePool(ada.pool.id, [], [ada.pool.id]);
  const ben = await reopen(placeB);
  await world.time.pass(5_000);
  await show(ada, [await say(ben, 'ping')]);
  t.same([ada.pool.unread, unreadTexts(ada)], [1, []]);
  t.equal(await firstUnread(ada), late);
  t.ok(ada.pool.earlier?.entries.some(({ id }) => id === late));
  await show(ada, [late]);
  t.equal(ada.pool.unread, 0);
  await stopAll(ada, ben);
});

t.test('what was deleted, has expired or is from somebody muted is not unread', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const [mistake, kept] = [await say(b, 'mistake'), await say(b, 'kept')];
  await say(c, 'noise');
  await act(b, (rockpool, pool) => rockpool.retract(pool, mistake));
  t.same([a.pool.unread, unreadTexts(a)], [2, ['kept', 'noise']]);
  await act(a, (rockpool, pool) => rockpool.ignore(pool, userOf(c), 'muted'));
  t.same([await firstUnread(a), a.pool.unread], [kept, 1]);
  await act(a, (rockpool, pool) => rockpool.setRules(pool, { keptDays: 1 }));
  world.time.jump(2 * 24 * 3_600_000);
  await world.time.pass(60_000);
  t.same([a.texts, a.pool.unread], [[], 0]);
  await stopAll(a, b, c);
});

t.test('"seen by" does not pass a message that was not shown', async (t) => {
  const { world, a, b } = await twoInAPool();
  await a.succeeds(a.rockpool.shareSeen(true));
  const ids = [await say(b, 'one'), await say(b, 'two'), await say(b, 'three')];
  const seen = () => ids.map((id) => messageAt(b, id).seenBy?.length ?? 0);
  await show(
    a,
    ids.filter((_, at) => at !== 1),
  );
  await world.time.pass(30_000);
  t.same(seen(), [1, 0, 0]);
  await show(a, ids);
  await world.time.pass(30_000);
  t.same(seen(), [1, 1, 1]);
  await stopAll(a, b);
});

t.test('skipping reads what had arrived, also beyond the view, and nothing later', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const { client: phone } = await furtherDevice(placeA);
  for (let number = 0; number < 40; number++) await say(b, `chatter ${number}`);
  await a.stop();
  placeA.entriesShown = 10;
  const ada = await reopen(placeA);
  await world.time.pass(5_000);
  const { unread, unreadRuns = {}, texts } = { ...ada.pool, texts: ada.texts };
  t.same([unread, texts.includes('chatter 0')], [40, false]);
  await say(b, 'who comes tonight?');
  ada.rockpool.skipUnread(ada.pool.id, unreadRuns);
  await world.time.pass(5_000);
  for (const it of [ada, phone])
    t.same([it.pool.unread, unreadTexts(it)], [1, ['who comes tonight?']]);
  await stopAll(ada, phone, b);
});

t.test('an important message is not skipped, and not reported as seen', async (t) => {
  const { world, a, b } = await twoInAPool();
  await b.succeeds(b.rockpool.shareSeen(true));
  const [, important] = [await say(a, 'one'), await say(a, 'no choir'), await say(a, 'three')];
  await act(a, (rockpool, pool) => rockpool.markEntry(pool, important, 'important', true));
  b.rockpool.skipUnread(b.pool.id, b.pool.unreadRuns ?? {});
  await world.time.pass(30_000);
  t.same([unreadTexts(b), messageAt(a, important).seenBy], [['no choir'], undefined]);
  await show(b, [important]);
  await world.time.pass(30_000);
  t.same([b.pool.unread, messageAt(a, important).seenBy], [0, [userOf(b)]]);
  await stopAll(a, b);
});

t.test('skipping a pool passes no first message of a chat that came through it', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const group = c.pool.id;
  const poolAt = (id: string) => c.view.pools.find((it) => it.id === id);
  await say(a, 'chatter');
  const { poolId } = await b.succeeds(b.rockpool.startChat(group, userOf(c)));
  await b.succeeds(b.rockpool.sendText(poolId, 'only for you'));
  await world.time.pass(5_000);
  c.rockpool.skipUnread(group, poolAt(group)?.unreadRuns ?? {});
  await world.time.pass(1_000);
  t.same([poolAt(group)?.unread, poolAt(poolId)?.unread], [0, 1]);
  c.rockpool.skipUnread(poolId, poolAt(poolId)?.unreadRuns ?? {});
  await world.time.pass(1_000);
  t.equal(poolAt(poolId)?.unread, 0);
  await stopAll(a, b, c);
});

t.test('history from before joining is read, and no important part of it is seen', async (t) => {
  const { world, a, b } = await twoInAPool();
  const important = await say(a, 'from January');
  await act(a, (rockpool, pool) => rockpool.markEntry(pool, important, 'important', true));
  const c = await join(a, world.device());
  await c.succeeds(c.rockpool.shareSeen(true));
  const greeting = await say(a, 'welcome');
  t.same([c.texts, c.pool.unread, unreadTexts(c)], [['from January', 'welcome'], 1, ['welcome']]);
  await show(c, [greeting]);
  await world.time.pass(30_000);
  t.same([messageAt(a, important).seenBy, messageAt(a, greeting).seenBy], [undefined, [userOf(c)]]);
  await act(c, (rockpool, pool) => rockpool.markSeen(pool, important));
  t.same(messageAt(a, important).seenBy, [userOf(c)]);
  await stopAll(a, b, c);
});

t.test(
  'the counts that releases up to 0.2.0 stored become the messages that they stand for',
  async (t) => {
    const { a, b, c, placeA } = await threeInAPool();
    await say(b, 'read');
    await say(b, 'by log');
    await act(b, (rockpool) => rockpool.renameMe('Ben', 0));
    const [logKey, seq] = positionOfEntry(await say(b, 'by log too'));
    await say(c, 'only in the total');
    const pool = fromHex(a.pool.id) ?? new Uint8Array();
    await a.stop();
    await placeA.store.write([
      [rowKeys.unreadRuns(pool), undefined],
      [rowKeys.pool(pool), encodeCbor({ v: 1, unread: 3 })],
      [rowKeys.unread(pool), encodeCbor([[logKey, 2, seq + 1]])],
    ]);
    const expected = [3, ['by log', 'by log too', 'only in the total']];
    const updated = await restart(a, placeA);
    t.same([updated.pool.unread, unreadTexts(updated)], expected);
    const again = await restart(updated, placeA);
    t.same([again.pool.unread, unreadTexts(again)], expected, 'once');
    await stopAll(again, b, c);
  },
);

t.test('notes that their device has shown again are not unread on a new device', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const own = a.ownPool.id;
  await a.succeeds(a.rockpool.sendText(own, 'old note'));
  a.rockpool.setActivePool(own, [], [own]);
  await a.succeeds(a.rockpool.sendText(own, 'for the phone'));
  const { client: phone } = await furtherDevice(placeA);
  await world.time.pass(5_000);
  const { ownPool } = phone;
  t.match(
    ownPool.entries.filter(({ id }) => isUnread(ownPool, id)),
    [{ text: 'for the phone' }],
  );
  t.equal(ownPool.unread, 1);
  await stopAll(a, b, phone);
});

t.test('a message whose text comes after later ones were read is unread', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  await b.stop();
  await say(a, 'before the newcomer');
  await act(a, (rockpool, pool) => rockpool.setRules(pool, { history: 'sinceJoining' }));
  const newcomer = await join(a, world.device());
  const later = await say(a, 'after the newcomer');
  await world.time.pass(5_000);
  await a.stop();
  const member = await reopen(placeB);
  await world.time.pass(5_000);
  t.same(member.texts, ['after the newcomer']);
  member.rockpool.markShown(member.pool.id, [later]);
  await world.time.pass(1_000);
  const author = await reopen(placeA);
  await world.time.pass(10_000);
  t.same([member.texts.length, member.pool.unread], [2, 1]);
  await stopAll(author, member, newcomer);
});

t.test('a message that nobody saw is unread when a ruling undoes its deletion', async (t) => {
  const { world, placeA, placeB, a, b, c } = await threeInAPool();
  await act(a, (it, pool) => it.setRole(pool, userOf(c), 'owner'));
  const [unseen, seen] = [await say(a, 'unseen'), await say(a, 'seen')];
  await a.stop();
  await act(c, (it, pool) => it.retract(pool, unseen));
  await show(b, [seen]);
  await stopAll(b, c);
  const owner = await reopen(placeA);
  await act(owner, (it, pool) => it.endMembership(pool, userOf(c)));
  const reader = await reopen(placeB);
  await world.time.pass(30_000);
  await act(owner, (it, id) =>
    it.decideUnconfirmed(id, owner.pool.unconfirmed?.[0]?.id ?? '', false),
  );
  await world.time.pass(30_000);
  t.same([reader.texts, unreadTexts(reader)], [['unseen', 'seen'], ['unseen']]);
  await stopAll(owner, reader);
});

t.test('a whisper that a device cannot open stays unread when it reads a later one', async (t) => {
  const { world, placeB, a, b } = await twoInAPool();
  await say(a, 'first', { whisperTo: userOf(b) });
  await stopAll(b);
  const { client: phone } = await furtherDevice(placeB);
  await phone.until('it is connected', () => phone.connectedDevices === 1);
  const { entryId = '' } = await a.succeeds(
    a.rockpool.sendText(a.pool.id, 'second', { whisperTo: userOf(b) }),
  );
  await phone.until('it has the whisper', () => phone.texts.length > 0);
  await a.stop();
  t.same(phone.texts, ['second'], 'no grant has come');
  await show(phone, [entryId]);
  const laptop = await reopen(placeB);
  await world.time.pass(30_000);
  t.same([unreadTexts(phone), unreadTexts(laptop)], [['first'], ['first']]);
  await show(laptop, 'all');
  t.same([phone.pool.unread, laptop.pool.unread], [0, 0]);
  await stopAll(phone, laptop);
});

t.test('only the newest runs of absent messages are kept', async (t) => {
  const absent = new AbsentMessages();
  absent.add('quiet', [0, 1]);
  for (let seq = 0; seq < 1_000; seq += 2) absent.add('busy', [seq, seq + 1]);
  t.same(
    [absent.of('quiet'), absent.of('busy').length, absent.of('busy').at(-1)],
    [[[0, 1]], 31, [998, 999]],
  );
});

t.test('[REC-11] a restore neither hides lost messages nor repeats new ones', async (t) => {
  const { world, a, b, c, placeA, placeB, placeC } = await threeInAPool();
  await c.stop();
  const backup = placeA.copy();
  for (const text of ['lost 1', 'lost 2']) await say(a, text);
  await stopAll(a, b);
  const [restored, first] = [await reopen(backup), await reopen(placeC)];
  const written = [await say(restored, 'read'), await say(restored, 'not read')];
  await first.until('it has both', () => first.texts.length === 2);
  await show(first, written.slice(0, 1));
  await stopAll(restored, first);
  const others = [await reopen(backup), await reopen(placeB)];
  await world.time.pass(30_000);
  let reader = await reopen(placeC);
  await world.time.pass(30_000);
  const unread = ['lost 1', 'lost 2', 'not read'];
  t.same(unreadTexts(reader).toSorted(), unread);
  reader = await restart(reader, placeC);
  t.same(unreadTexts(reader).toSorted(), unread, 'also after a restart');
  await show(reader, 'all');
  reader = await restart(reader, placeC);
  t.same([reader.pool.unread, reader.texts.length], [0, 4]);
  await stopAll(reader, ...others);
});

t.test('[REC-11] nor does it hide a new one whose place was read on another device', async (t) => {
  const { world, a, b, c, placeA, placeB, placeC } = await threeInAPool();
  const { place, client: phone } = await furtherDevice(placeC);
  await world.time.pass(10_000);
  await phone.stop();
  const backup = placeA.copy();
  const lost = await say(a, 'lost');
  await c.until('it has the message', () => c.texts.length === 1);
  await show(c, [lost]);
  await stopAll(a, b, c);
  const [restored, first] = [await reopen(backup), await reopen(place)];
  await say(restored, 'new');
  await first.until('it has the new one', () => first.texts.length === 1);
  await restored.stop();
  const laptop = await reopen(placeC);
  await world.time.pass(30_000);
  const others = [await reopen(backup), await reopen(placeB)];
  await world.time.pass(60_000);
  for (const device of [first, laptop]) t.same(unreadTexts(device), ['new']);
  await stopAll(first, laptop, ...others);
});

t.test('the places that 0.3.0 stored as vacated are read', async (t) => {
  const [store, pool] = [new MemoryStore(), new Uint8Array(32)];
  const row = encodeCbor({ v: 1, logs: [], reused: [['log', [[2, 3]]]] });
  await store.write([[rowKeys.unreadRuns(pool), row]]);
  t.same((await loadUnread(store, pool)).reused, [['log', [[2, 3]]]]);
});
