// How a page's engine starts, and the screens that it keeps in the summaries.

import { decodeClientFrame } from '@rockpool/protocol';
import t from 'tap';
import { WOKEN_LATELY_MAX } from '../../src/engine/limits.ts';
import { type Id, type PoolView, SUMMARY_ROWS, screenInSummary } from '../../src/index.ts';
import { ASLEEP_MS, awakeIds, busyPerson, openCounted, poolOf } from '../../testing/busy-person.ts';
import { reopen, stopAll, type TestDevice, textsOf } from '../../testing/index.ts';

const ROUND_TRIP_MS = 200;
const DAY_MS = 24 * 3_600_000;
const YEAR_MS = 365 * DAY_MS;

function asPage(place: TestDevice, poolId: Id | undefined): TestDevice {
  const screenOf = (pool: PoolView) =>
    textsOf(pool)
      .filter((it) => !it.includes('https:'))
      .join();
  return Object.assign(place, { firstScreen: { poolId, screenOf } });
}

function screenOf({ store, world }: TestDevice, poolId: Id, laterMs = 0) {
  const row = store.rows.get(SUMMARY_ROWS + poolId);
  return row && screenInSummary(row, world.time.nowMs() + laterMs);
}

async function twoPeople(hasMailbox = false) {
  const { world, place, friends } = await busyPerson({ hasMailbox });
  const [other] = friends;
  if (other === undefined) throw new Error('there is no friend');
  return { ...other, friendPlace: other.place, world, place };
}

t.test('the addressed pool opens first, and the one that was shown waits', async (t) => {
  const { world, place, group, chat } = await twoPeople();
  const before = await reopen(asPage(place, group));
  before.rockpool.setActivePool(group);
  await world.time.pass(ASLEEP_MS);
  await before.losePower();
  t.equal(screenOf(place, group), 'welcome', 'the shown pool has a screen');
  t.equal(screenOf(place, group, YEAR_MS), undefined, 'until the sign-in ends');
  const { client, counts } = await openCounted(asPage(place, chat));
  t.same(awakeIds(client), [chat]);
  t.ok(counts.readsBeforeSocket < 15, 'the socket waits for no pool', counts);
  await world.time.pass(500);
  t.same(awakeIds(client), [chat]);
  await world.time.pass(1_000);
  t.same(awakeIds(client).toSorted(), [chat, group].toSorted());
  await client.stop();
});

t.test('no batch leaves a screen with a deleted text, or after a removal', async (t) => {
  const { world, place, friendPlace, group, userId } = await twoPeople();
  const [me, friend] = [await reopen(place), await reopen(asPage(friendPlace, group))];
  friend.rockpool.setActivePool(group);
  const { entryId = '' } = await me.succeeds(me.rockpool.sendText(group, 'regret'));
  await world.time.pass(ASLEEP_MS);
  t.equal(screenOf(friendPlace, group), 'welcome,regret');
  const { store } = friendPlace;
  const rowsOf = (prefix: string) => [...store.rows].filter(([key]) => key.startsWith(prefix));
  const links = rowsOf(`chain/pool/${group}`).length;
  const [write, faults] = [store.write.bind(store), new Set<string>()];
  store.write = async (...args) => {
    await write(...args);
    const screen = screenOf(friendPlace, group);
    const isKept = rowsOf('record').some(([, row]) => Buffer.from(row).includes('regret'));
    if (screen?.includes('regret') && !isKept) faults.add('deleted');
    if (screen !== undefined && rowsOf(`chain/pool/${group}`).length > links) faults.add('removed');
  };
  await me.succeeds(me.rockpool.retract(group, entryId));
  await world.time.pass(ASLEEP_MS);
  t.equal(screenOf(friendPlace, group), 'welcome');
  await me.succeeds(me.rockpool.endMembership(group, userId));
  await world.time.pass(ASLEEP_MS);
  t.same([[...faults], screenOf(friendPlace, group)], [[], undefined]);
  await stopAll(me, friend);
});

t.test('a pool loses its screen with a time limit, and when it is left', async (t) => {
  const { world, friendPlace, place, group, chat, userId } = await twoPeople();
  const me = await reopen(asPage(place, group));
  const friend = await reopen(asPage(friendPlace, group));
  for (const id of [group, chat]) await me.succeeds(me.rockpool.sendText(id, 'now'));
  await world.time.pass(ASLEEP_MS);
  t.same([screenOf(place, chat), screenOf(friendPlace, group)], ['a word?,yes,now', 'welcome,now']);
  await me.succeeds(me.rockpool.setRules(chat, { keptDays: 30 }));
  await friend.succeeds(friend.rockpool.endMembership(group, userId));
  t.equal(screenOf(friendPlace, group), undefined);
  await world.time.pass(ASLEEP_MS);
  const gone = [screenOf(place, chat), screenOf(friendPlace, chat), screenOf(friendPlace, group)];
  t.same(gone, [undefined, undefined, undefined]);
  await stopAll(me, friend);
});

t.test('tickets go out with watch, and the look at a box with chains', async (t) => {
  const { world, place, friendPlace, chat } = await twoPeople(true);
  const friend = await reopen(friendPlace);
  await friend.succeeds(friend.rockpool.sendText(chat, 'waiting'));
  await world.time.pass(ASLEEP_MS);
  await friend.stop();
  const trips = countRoundTrips(asPage(place, chat));
  const client = await reopen(place);
  await client.until('the mail comes', () => textsOf(poolOf(client, chat)).includes('waiting'));
  t.match(trips.first, { auth: 0, tickets: 1, watch: 1, chains: 2, '/mailbox/look': 2 });
  t.equal(trips.now(), 4, 'with a stored key, the statuses and the records are read together');
  await client.stop();
});

t.test('after 15 days all pools wake, a few at a time, and fall asleep again', async (t) => {
  const { world, place, groupIds } = await busyPerson({
    groups: WOKEN_LATELY_MAX + 8,
    chats: 0,
    hasMailbox: true,
  });
  const [first] = groupIds;
  await world.time.pass(15 * DAY_MS);
  const { client } = await openCounted(asPage(place, first));
  client.rockpool.setActivePool(first);
  const woken = new Set<Id>();
  let most = 0;
  client.rockpool.subscribe(() => {
    for (const id of awakeIds(client)) woken.add(id);
    most = Math.max(most, awakeIds(client).length);
  });
  await world.time.pass(2 * ASLEEP_MS);
  t.equal(woken.size, groupIds.length);
  t.ok(most <= WOKEN_LATELY_MAX, `${most} were open at once`);
  t.same(awakeIds(client), [first]);
  await client.stop();
});

/** Delays all answers, and notes how many round trips after the hello each kind of request is first sent. */
function countRoundTrips(place: TestDevice) {
  const { time } = place.world;
  const given = place.platform.bind(place);
  const first: Record<string, number> = {};
  let helloMs: number | undefined;
  const now = () => Math.floor((time.nowMs() - (helloMs ?? time.nowMs())) / ROUND_TRIP_MS);
  const later = <T>(value: T) =>
    new Promise<T>((resolve) => time.after(ROUND_TRIP_MS, () => resolve(value)));
  place.platform = (...args) => {
    const { sockets, http, ...rest } = given(...args);
    if (http === undefined) throw new Error('the device has no HTTP');
    const send: typeof http.send = (request) => {
      first[request.path] ??= now();
      const exchange = http.send(request);
      return { ...exchange, answer: exchange.answer.then(later) };
    };
    const open: typeof sockets.open = (path, events) => {
      const onFrame = (frame: Uint8Array) =>
        time.after(ROUND_TRIP_MS, () => {
          helloMs ??= time.nowMs();
          events.onFrame(frame);
        });
      const socket = sockets.open(path, { ...events, onFrame });
      const send = (frame: Uint8Array) => {
        const decoded = decodeClientFrame(frame);
        if (decoded.ok) first[decoded.value.type] ??= now();
        socket.send(frame);
      };
      return { send, bufferedBytes: 0, close: (code) => socket.close(code) };
    };
    return { ...rest, http: { send }, sockets: { ...sockets, open } };
  };
  return { first, now };
}
