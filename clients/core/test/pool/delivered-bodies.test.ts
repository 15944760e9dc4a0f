// A message counts as delivered only where its text can be read. The length of a log does not show that.

import t from 'tap';
import { BODIES_ANSWER_TIMEOUT_MS } from '../../src/records/limits.ts';
import { positionOfEntry } from '../../src/records/logs/entry-id.ts';
import { act, join, messageAt, restart, say, userOf } from '../../testing/conversation.ts';
import {
  furtherDevice,
  reopen,
  stopAll,
  type TestClient,
  twoInAPool,
} from '../../testing/index.ts';

const DAY_MS = 24 * 3600 * 1000;
const settle = ({ world }: TestClient) => world.time.pass(30_000);
const waitingFor = (author: TestClient, user: string) =>
  author.pool.delivery?.find(({ id }) => id === user)?.waiting;

t.test('[CLI-21] a header that a newcomer has passed on is no delivery', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const user = userOf(b);
  await b.stop();
  const old = await say(a, 'earlier words');
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  const newcomer = await join(a, world.device());
  await say(a, 'welcome');
  await settle(a);
  await a.stop();
  let member = await reopen(placeB);
  await settle(member);
  member = await restart(member, placeB);
  await settle(member);
  t.same([member.texts, member.pool.missing], [['welcome'], 1]);
  await member.stop();
  const author = await reopen(placeA);
  await settle(author);
  t.same([waitingFor(author, user), messageAt(author, old).heldByOthers], [2, 0]);
  member = await reopen(placeB);
  await settle(member);
  t.same(member.texts, ['earlier words', 'welcome']);
  t.same([waitingFor(author, user), messageAt(author, old).heldByOthers], [0, 1]);
  t.same([member.pool.missing, await placeB.store.list('awaited/')], [undefined, []]);
  await stopAll(author, member, newcomer);
});

t.test('opening the history delivers nothing to a newcomer who is away', async (t) => {
  const { world, a, b } = await twoInAPool();
  const old = await say(a, 'earlier words');
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  const newcomer = await join(a, world.device());
  const user = userOf(newcomer);
  await settle(a);
  await newcomer.stop();
  await act(a, (it, pool) => it.setRules(pool, { history: 'all' }));
  await settle(a);
  const { heldByOthers, timeMs } = messageAt(a, old);
  t.equal(heldByOthers, 1);
  t.ok((a.pool.delivery?.find(({ id }) => id === user)?.hiddenBeforeMs ?? 0) > timeMs);
  await stopAll(a, b);
});

t.test('[CLI-21] a body that its author has deleted holds up no later message', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const user = userOf(b);
  await b.stop();
  await say(a, 'old');
  await act(a, (it, pool) => it.setKeptDaysHere(pool, 1));
  await a.stop();
  await world.time.pass(2 * DAY_MS);
  const author = await reopen(placeA);
  await settle(author);
  const later = await say(author, 'new');
  let member = await reopen(placeB);
  await world.time.pass(BODIES_ANSWER_TIMEOUT_MS + 10_000);
  t.same(member.texts, ['new']);
  t.same([waitingFor(author, user), messageAt(author, later).heldByOthers], [0, 1]);
  member = await restart(member, placeB);
  await world.time.until('they are connected', () => author.connectedDevices === 1);
  t.equal(messageAt(author, await say(author, 'newer')).heldByOthers, 1, 'nor after a restart');
  await stopAll(author, member);
});

t.test('[CLI-21] nor does it on a device that is only ever online briefly', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const user = userOf(b);
  await b.stop();
  await say(a, 'old');
  await act(a, (it, pool) => it.setKeptDaysHere(pool, 1));
  await a.stop();
  await world.time.pass(2 * DAY_MS);
  const author = await reopen(placeA);
  await settle(author);
  await say(author, 'new');
  const member = await reopen(placeB);
  await world.time.pass(BODIES_ANSWER_TIMEOUT_MS / 2);
  await member.stop();
  t.equal(waitingFor(author, user), 0);
  t.same(await placeB.store.list('awaited/'), []);
  await author.stop();
});

t.test('[CLI-21] nor does it once the device that wrote it is signed out', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const { place, client: phone } = await furtherDevice(placeA);
  await b.stop();
  await say(a, 'old');
  await settle(a);
  await act(phone, (it, pool) => it.setKeptDaysHere(pool, 1));
  await phone.succeeds(phone.rockpool.shutOutDevice(a.view.me?.deviceId ?? ''));
  await settle(phone);
  await stopAll(a, phone);
  await world.time.pass(2 * DAY_MS);
  const other = await reopen(place);
  await settle(other);
  const member = await reopen(placeB);
  await member.until('it lacks the body', () => member.pool.missing === 1);
  await world.time.pass(BODIES_ANSWER_TIMEOUT_MS + 10_000);
  t.same([member.pool.missing, await placeB.store.list('awaited/')], [undefined, []]);
  await stopAll(other, member);
});

t.test('an edited message counts only the devices that have the edit', async (t) => {
  const { a, b, placeA, placeB } = await twoInAPool();
  const price = await say(a, '40 each');
  t.equal(messageAt(a, price).heldByOthers, 1);
  await b.stop();
  await act(a, (it, pool) => it.editText(pool, price, '55 each'));
  t.equal(messageAt(a, price).heldByOthers, 0);
  const author = await restart(a, placeA);
  t.equal(messageAt(author, price).heldByOthers, 0, 'also after a restart');
  const member = await reopen(placeB);
  await settle(member);
  t.equal(messageAt(author, price).heldByOthers, 1);
  await stopAll(author, member);
});

t.test('the newest message of an opened history is there after a restart', async (t) => {
  const { world, a, b } = await twoInAPool();
  await say(b, 'earlier words');
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  const place = world.device();
  let newcomer = await join(a, place);
  await settle(a);
  await act(a, (it, pool) => it.setRules(pool, { history: 'all' }));
  await settle(a);
  newcomer = await restart(newcomer, place);
  t.same(newcomer.texts, ['earlier words']);
  await stopAll(a, b, newcomer);
});

t.test('[CLI-21] a body goes on to a neighbour that has asked before it was here', async (t) => {
  const { a, b, placeA, placeB } = await twoInAPool();
  await b.stop();
  const [logKey, seq] = positionOfEntry(await say(a, 'late words'));
  const records = (await a.openPool.logs.reader.read(logKey, 0, seq + 1)).map(({ wire }) => wire);
  await a.stop();
  const member = await reopen(placeB);
  await member.openPool.peers.sync.receive(records.map(({ record }) => ({ record })));
  const { client: phone } = await furtherDevice(placeA);
  await settle(phone);
  t.same([phone.texts, phone.pool.missing], [[], 1]);
  await member.openPool.peers.sync.receive(records);
  await settle(phone);
  t.same([phone.texts, phone.pool.missing], [['late words'], undefined]);
  await stopAll(member, phone);
});
