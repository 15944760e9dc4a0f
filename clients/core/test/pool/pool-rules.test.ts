// Who may write, what newcomers get, how long messages are kept, and names and pictures for one pool.

import t from 'tap';
import { EXPIRY_CHECK_MS } from '../../src/pool/limits.ts';
import { hidesHistory } from '../../src/pool/rules/hiding-invite.ts';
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
import { fileOf, stopAll, type TestClient, twoInAPool } from '../../testing/index.ts';

const DAY_MS = 24 * 3600 * 1000;
const jpeg = (byte: number) => Uint8Array.of(0xff, 0xd8, 0xff, byte);

t.test('[CON-7] where only owners write, the messages of others are flagged', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const { id } = a.pool;
  const before = await say(b, 'still allowed');
  t.equal(await b.failureOf(b.rockpool.setRules(id, { writers: 'owners' })), 'POOL_OWNERS_ONLY');
  t.equal(await a.failureOf(a.rockpool.setRules(id, { keptDays: 1.5 })), 'RULE_REFUSED');
  await act(a, (it) => it.setRules(id, { writers: 'owners' }));
  await world.time.settled(
    b.openPool.writeSecond('setting', { v: 1, key: 'writers', value: 'everybody' }),
  );
  t.equal(await b.failureOf(b.rockpool.sendText(id, 'no')), 'POOL_OWNERS_WRITE');
  const toMember = b.rockpool.sendText(id, 'no', { whisperTo: userOf(c) });
  t.equal(await b.failureOf(toMember), 'POOL_OWNERS_WRITE');
  const whisper = await say(b, 'a question', { whisperTo: userOf(a) });
  const update = await say(a, 'an announcement');
  const { unread } = c.pool;
  const forced = await world.time.settled(b.openPool.write('text', { v: 1, text: 'anyway' }));
  await world.time.pass(1_000);
  t.equal(c.pool.unread, unread);
  await act(a, (it) => it.setRules(id, { writers: 'everybody' }));
  const flags = [before, whisper, update, forced, await say(b, 'again')].map(
    (entry) => messageAt(a, entry).isUnpermitted,
  );
  t.same(flags, [undefined, undefined, undefined, true, undefined]);
  await stopAll(a, b, c);
});

t.test('[CON-7] a newcomer who wrote before the rules came sees the message flagged', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await act(a, (it, pool) => it.setRules(pool, { writers: 'owners' }));
  const invite = await a.inviteFragment();
  await stopAll(a, b);
  const newcomer = world.device().open(invite);
  await newcomer.succeeds(newcomer.rockpool.createAccount());
  const hello = await say(newcomer, 'hello');
  t.equal(messageAt(newcomer, hello).isUnpermitted, undefined);
  const owner = await restart(a, placeA);
  await world.time.pass(3_000);
  for (const client of [owner, newcomer]) t.equal(messageAt(client, hello).isUnpermitted, true);
  await stopAll(owner, newcomer);
});

t.test('a new rule or invite marks no earlier message again, but a new owner does', async (t) => {
  const { world, a, b } = await twoInAPool();
  for (let at = 0; at < 30; at++) await say(b, `message ${at}`);
  const asked = t.capture(a.openPool.rules, 'at', a.openPool.rules.at);
  await act(a, (it, pool) => it.setRules(pool, { writers: 'owners' }));
  await a.inviteFragment();
  await world.time.pass(1_000);
  t.ok(asked().length < 30);
  const forced = await world.time.settled(b.openPool.write('text', { v: 1, text: 'anyway' }));
  await world.time.pass(1_000);
  t.equal(messageAt(a, forced).isUnpermitted, true);
  await act(a, (it, pool) => it.setRole(pool, userOf(b), 'owner'));
  t.equal(messageAt(a, forced).isUnpermitted, undefined);
  await stopAll(a, b);
});

t.test('[CON-7] a rule cannot be retracted', async (t) => {
  const { world, a, b } = await twoInAPool();
  const rule = { v: 1, key: 'writers', value: 'owners' } as const;
  await world.time.settled(
    a.openPool.retract(await world.time.settled(a.openPool.writeSecond('setting', rule))),
  );
  await world.time.pass(1_000);
  t.same(
    [a, b].map(({ pool }) => pool.rules?.writers),
    ['owners', 'owners'],
  );
  await stopAll(a, b);
});

t.test('[CON-4] newcomers get earlier messages only if the pool allows it', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await act(a, (it) => it.renameMe('Ada', 10));
  await b.stop();
  const old = await say(a, 'earlier words');
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('earlier.txt', Uint8Array.of(1))));
  const mistake = await say(a, 'a mistake');
  await act(a, (it, pool) => it.retract(pool, mistake));
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  const place = world.device();
  const c = await join(a, place);
  await act(a, (it, pool) => it.editText(pool, old, 'earlier words, corrected'));
  await say(a, 'welcome');
  const member = placeB.open();
  await world.time.pass(30_000);
  t.same(member.texts, ['earlier words, corrected', 'welcome']);
  const again = await restart(c, place);
  await world.time.pass(30_000);
  t.same([again.texts, again.files, again.pool.members[0]?.name], [['welcome'], [], 'Ada']);
  t.notMatch(await storedText(place.store), 'earlier');
  t.notOk(again.pool.entries.some(({ kind }) => kind === 'retracted'));
  await act(a, (it, pool) => it.setRules(pool, { history: 'all' }));
  await world.time.pass(30_000);
  t.same([again.texts, again.files.length], [member.texts, 1]);
  await stopAll(a, member, again);
});

t.test('[CON-4] a newcomer has no copy of an earlier message, and has not seen it', async (t) => {
  const { world, a, b } = await twoInAPool();
  const old = await say(a, 'earlier words');
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  const c = await join(a, world.device());
  await act(c, (it) => it.shareSeen(true));
  c.rockpool.setActivePool(c.pool.id);
  const later = await say(a, 'welcome');
  await world.time.pass(30_000);
  const states = () =>
    [old, later].map((id) => [messageAt(a, id).heldByOthers, messageAt(a, id).seenBy?.length]);
  t.same(
    a.pool.delivery?.map(({ hiddenBeforeMs = 0 }) => hiddenBeforeMs > messageAt(a, old).timeMs),
    [false, true],
  );
  t.same(states(), [
    [1, undefined],
    [2, 1],
  ]);
  await act(a, (it, pool) => it.setRules(pool, { history: 'all' }));
  await world.time.pass(30_000);
  t.equal(messageAt(a, old).heldByOthers, 2);
  await stopAll(a, b, c);
});

t.test('[CON-4] who is invited again gets nothing from the time outside', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await say(a, 'as a member');
  await act(a, (it, pool) => it.endMembership(pool, userOf(b)));
  await say(a, 'behind the back');
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  await b.succeeds(b.rockpool.acceptInvite(await a.inviteFragment()));
  await say(a, 'welcome back');
  await world.time.pass(30_000);
  t.same(b.texts, ['as a member', 'welcome back']);
  t.notMatch(await storedText(placeB.store), 'behind');
  await act(a, (it, pool) => it.setRules(pool, { history: 'all' }));
  await world.time.pass(30_000);
  t.same(b.texts, a.texts);
  await stopAll(a, b);
});

t.test('[CON-5] old messages and files are deleted everywhere, for good', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const old = await say(a, 'ancient words');
  await act(a, (it, pool) => it.editText(pool, old, 'ancient words, corrected'));
  await say(a, 'ancient whisper', { whisperTo: userOf(b) });
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('ancient.txt', Uint8Array.of(1))));
  await world.time.pass(5_000);
  await stopAll(a, b);
  await world.time.pass(DAY_MS - EXPIRY_CHECK_MS / 2);
  const [owner, member] = [await restart(a, placeA), await restart(b, placeB)];
  await say(owner, 'new');
  await act(owner, (it, pool) => it.setRules(pool, { keptDays: 1 }));
  t.equal(member.texts.length, 3, 'not before their time');
  await world.time.pass(EXPIRY_CHECK_MS + 5_000);
  for (const [client, { store, blobs }] of [
    [owner, placeA],
    [member, placeB],
  ] as const) {
    t.same([client.texts, client.files, await blobs.names()], [['new'], [], []]);
    t.notMatch(await storedText(store), 'ancient words');
  }
  await stopAll(owner, member);
});

t.test('[CON-5] one device can keep less, and a wrong clock deletes nothing', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  await say(a, 'old');
  await act(b, (it, pool) => it.setKeptDaysHere(pool, 2));
  placeB.clockAheadMs = 30 * DAY_MS;
  const ahead = await restart(b, placeB);
  await world.time.pass(10_000);
  t.same([ahead.texts, ahead.pool.keptDaysHere], [['old'], 2]);
  await stopAll(a, ahead);
  placeB.clockAheadMs = 0;
  await world.time.pass(3 * DAY_MS);
  const [owner, member] = [await restart(a, placeA), await restart(b, placeB)];
  await act(member, (it, pool) => it.setKeptDaysHere(pool, 0));
  const again = await restart(member, placeB);
  await world.time.pass(30_000);
  t.same([owner.texts, again.texts], [['old'], []]);
  await stopAll(owner, again);
});

t.test('[REC-12] a name or picture for one pool stays in that pool', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await act(a, (it) => it.renameMe('Ada', 10));
  await act(a, (it) => it.setPicture(jpeg(1)));
  const usual = a.view.me?.picture;
  const entry = await say(a, 'hello');
  await act(a, (it, pool) => it.setAlias(pool, 'Captain'));
  await act(a, (it, pool) => it.setAliasPicture(pool, jpeg(2)));
  await act(a, (it, pool) => it.setPoolPicture(pool, jpeg(3)));
  t.equal(await b.failureOf(b.rockpool.setPoolPicture(b.pool.id, jpeg(4))), 'POOL_OWNERS_ONLY');
  await world.time.settled(b.openPool.writeSecond('picture', { v: 1, of: 'pool', image: jpeg(4) }));
  const again = await restart(b, placeB);
  const ada = ({ pool }: TestClient) => pool.members.find(({ userId }) => userId === userOf(a));
  t.has(ada(again), { name: 'Captain', hasAlias: true, picture: 'data:image/jpeg;base64,/9j/Ag' });
  t.equal(again.pool.picture, 'data:image/jpeg;base64,/9j/Aw');
  t.equal(messageAt(again, entry).author.name, 'Captain');
  t.has(again.pool.entries.at(-1), { kind: 'renamed', nameBefore: 'Ada', name: 'Captain' });
  const { id } = a.pool;
  const { poolId } = await a.succeeds(a.rockpool.createPool('Another'));
  const another = a.view.pools.find((pool) => pool.id === poolId);
  for (const it of [a.view.me, another?.members[0]]) t.has(it, { name: 'Ada', picture: usual });
  await act(a, (it) => it.setAlias(id));
  await act(a, (it) => it.setAliasPicture(id));
  t.has(ada(again), { name: 'Ada', picture: usual });
  await stopAll(a, again);
});

t.test('devices that this one has not met since it came online may have more', async (t) => {
  const { world, a, b, c, placeA } = await threeInAPool();
  const away = c.view.me?.deviceId;
  await c.stop();
  await world.time.pass(10_000);
  t.equal(a.pool.unheard, undefined, 'it had all of that device a moment ago');
  const again = await restart(a, placeA);
  await world.time.pass(10_000);
  t.same(again.pool.unheard, [away]);
  await stopAll(again, b);
});

t.test('[CON-5] a limit that was lifted deletes nothing from afterwards', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  await act(a, (it, pool) => it.setRules(pool, { keptDays: 1 }));
  await b.stop();
  for (let count = 0; count < 100; count++)
    await a.succeeds(a.rockpool.renameDevice(`Desk ${count}`));
  await act(a, (it, pool) => it.setRules(pool, { keptDays: 0 }));
  await say(a, 'to be kept');
  await a.stop();
  await world.time.pass(3 * DAY_MS);
  // Alone, this device still follows the limit.
  const member = await restart(b, placeB);
  const owner = await restart(a, placeA);
  const newcomer = await join(owner, world.device());
  await world.time.pass(30_000);
  t.same([member.texts, newcomer.texts], [['to be kept'], ['to be kept']]);
  await stopAll(owner, member, newcomer);
});

t.test(
  '[CON-4] a newcomer takes nothing from a member who has not heard of the rule',
  async (t) => {
    const { world, a, b, placeA, placeB } = await twoInAPool();
    await a.stop();
    await say(b, 'earlier words');
    await b.stop();
    const owner = await restart(a, placeA);
    await act(owner, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
    const newcomer = await join(owner, world.device());
    await world.time.pass(5_000);
    await owner.stop();
    const member = placeB.open();
    await world.time.pass(30_000);
    const hits = async () =>
      (await newcomer.succeeds(newcomer.rockpool.search({ words: 'earlier' }))).hits;
    t.same([newcomer.connectedDevices, newcomer.texts, await hits()], [1, [], []]);
    const again = await restart(owner, placeA);
    await act(again, (it, pool) => it.setRules(pool, { history: 'all' }));
    await world.time.pass(30_000);
    t.equal((await hits()).length, 1, 'the search finds a text that came later');
    await stopAll(again, member, newcomer);
  },
);

/** The owner hides the history while `b` is away, and leaves. The newcomer then meets `b` alone. */
async function newcomerWithUnawareMember(invited: 'before the rule' | 'after the rule') {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const old = await say(b, 'earlier words');
  await b.succeeds(b.rockpool.offerFile(b.pool.id, fileOf('earlier.txt', Uint8Array.of(1))));
  await world.time.pass(5_000);
  await b.stop();
  const early = await a.inviteFragment();
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  const fragment = invited === 'before the rule' ? early : await a.inviteFragment();
  await a.stop();
  const place = world.device();
  const newcomer = place.open(fragment);
  await newcomer.succeeds(newcomer.rockpool.createAccount());
  const member = await restart(b, placeB);
  await act(member, (it, pool) => it.editText(pool, old, 'earlier words, corrected'));
  await say(member, 'welcome');
  await world.time.pass(30_000);
  return { world, newcomer, place, member, ownerReturns: () => restart(a, placeA) };
}

t.test('[CON-4] the invite tells the rule to those who have not heard of it', async (t) => {
  const { world, newcomer, place, member, ownerReturns } =
    await newcomerWithUnawareMember('after the rule');
  t.same([newcomer.texts, newcomer.files, member.pool.rules], [['welcome'], [], undefined]);
  t.notMatch(await storedText(place.store), 'earlier');
  const records = await member.openPool.logs.reader.read(
    member.openPool.logs.ownKeys[0] ?? '',
    0,
    10,
  );
  const sent = await member.openPool.keeping.sentTo(newcomer.view.me?.deviceId ?? '', records);
  t.notMatch(
    sent.map(({ wire }) => Buffer.from(wire.body ?? [])).join(),
    'earlier',
    'nor is it sent',
  );
  const owner = await ownerReturns();
  await act(owner, (it, pool) => it.setRules(pool, { history: 'all' }));
  await world.time.pass(30_000);
  t.same(newcomer.texts, ['earlier words, corrected', 'welcome']);
  await stopAll(owner, member, newcomer);
});

t.test('[CON-4] an invite of 0.5.0 tells the rule by its lifetime', async (t) => {
  const hides = (lifeMs: number) => hidesHistory({ time: 1_000, expiry: 1_000 + lifeMs });
  t.same([hides(604_679_999), hides(604_740_000)], [true, false]);
});

t.test('[CON-4] a newcomer deletes earlier messages when the rule arrives', async (t) => {
  const { world, newcomer, place, member, ownerReturns } =
    await newcomerWithUnawareMember('before the rule');
  t.same([newcomer.texts.length, newcomer.files.length], [2, 1]);
  const owner = await ownerReturns();
  await world.time.pass(30_000);
  t.same([newcomer.texts, newcomer.files, await place.blobs.names()], [['welcome'], [], []]);
  t.notMatch(await storedText(place.store), 'earlier');
  await act(owner, (it, pool) => it.setRules(pool, { history: 'all' }));
  await world.time.pass(30_000);
  t.same([newcomer.texts, newcomer.files.length], [member.texts, 1]);
  await stopAll(owner, member, newcomer);
});

t.test('[CON-5] a long history leaves the view at once, and the store in few writes', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  for (let count = 0; count < 250; count++) await a.sendText(`ancient ${count}`);
  await world.time.pass(5_000);
  await stopAll(a, b);
  await world.time.pass(2 * DAY_MS);
  placeB.entriesShown = 100;
  const member = await restart(b, placeB);
  const write = placeB.store.write.bind(placeB.store);
  const shownAtWrites: number[] = [];
  placeB.store.write = (rows) => {
    const isDeletion = rows.some(([key]) => key.startsWith('record/'));
    if (isDeletion)
      shownAtWrites.push(
        member.openPool.view().entries.filter(({ kind }) => kind === 'text').length,
      );
    return write(rows);
  };
  await member.succeeds(member.rockpool.setKeptDaysHere(member.pool.id, 1));
  t.same((await member.succeeds(member.rockpool.search({ words: 'ancient' }))).hits, []);
  await world.time.pass(5_000);
  t.same(shownAtWrites, [0, 0, 0]);
  t.notMatch(await storedText(placeB.store), 'ancient');
  await member.stop();
});
