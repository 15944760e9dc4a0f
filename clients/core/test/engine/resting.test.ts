// What a page does while nothing happens, and for one message.

import t from 'tap';
import { HEARTBEAT_MS, HEARTBEAT_SILENCE_MS, RESTING_AFTER_MS } from '../../src/net/limits.ts';
import { ASLEEP_MS, busyPerson, openCounted } from '../../testing/busy-person.ts';

const HOUR_MS = 3_600_000;

async function restingPage(poolsSleep = true, chats = 0) {
  const person = await busyPerson({ groups: 2, chats, hasMailbox: true, poolsSleep });
  const { client, counts } = await openCounted(person.place);
  const [shown = ''] = person.groupIds;
  client.rockpool.setActivePool(shown);
  await person.world.time.pass(RESTING_AFTER_MS + ASLEEP_MS);
  counts.requests.length = 0;
  const pings = () => counts.requests.filter((it) => it === 'ping').length;
  return { ...person, time: person.world.time, client, counts, shown, pings };
}

t.test('an idle page runs few timers, sends few requests, and publishes no view', async (t) => {
  const { time, client, counts, pings } = await restingPage();
  let views = 0;
  client.rockpool.subscribe(() => views++);
  const before = { ...counts };
  await time.pass(HOUR_MS);
  t.ok(pings() <= 144, `${pings()} pings`);
  t.ok(counts.requests.length <= 310, `${counts.requests.length} requests`);
  t.ok(counts.timers - before.timers <= 900, `${counts.timers - before.timers} timers`);
  t.equal(counts.reads - before.reads, 0);
  t.equal(views, 0);
  await client.stop();
});

t.test('an idle agent keeps its heartbeat, because others count on reaching it', async (t) => {
  const { time, client, pings } = await restingPage(false);
  await time.pass(12 * HEARTBEAT_MS);
  t.ok(pings() >= 11, `${pings()} pings`);
  await client.stop();
});

for (const what of ['types', 'sends'] as const) {
  t.test(`a resting page notices a dead socket as soon as the person ${what}`, async (t) => {
    const { time, client, shown, pings } = await restingPage();
    await time.until('it has just heard its node', () => pings() > 0);
    await time.pass(100);
    client.breakNodePath();
    await time.pass(HEARTBEAT_MS + 1_000);
    const startMs = time.nowMs();
    if (what === 'types') client.rockpool.setTyping(shown, true);
    else await client.succeeds(client.rockpool.sendText(shown, 'Are you there?'));
    await time.until('noticed', () => client.view.server.status !== 'online');
    t.ok(time.nowMs() - startMs <= HEARTBEAT_SILENCE_MS + 100, `${time.nowMs() - startMs} ms`);
    await time.until('back', () => client.view.server.status === 'online');
    await client.stop();
  });
}

t.test(
  'a message reaches the mailbox within two seconds although the socket is dead',
  async (t) => {
    const { time, client, counts, shown } = await restingPage(true, 1);
    client.breakNodePath();
    await client.succeeds(client.rockpool.sendText(shown, 'Are you there?'));
    await time.pass(2_000);
    t.ok(counts.requests.includes('/mailbox/put'), counts.requests.join());
    await client.stop();
  },
);

t.test('a Send reads nothing twice, however many devices lack a status', async (t) => {
  const { place, world, groupIds, friends } = await busyPerson({ groups: 1, chats: 3 });
  const [pool = ''] = groupIds;
  world.cluster.mailbox.state = 'up';
  const { client } = await openCounted(place);
  await client.succeeds(client.rockpool.setMailbox(pool, true));
  client.rockpool.setActivePool(pool);
  await world.time.pass(ASLEEP_MS);
  const read: string[] = [];
  const get = place.store.get.bind(place.store);
  place.store.get = (key) => {
    read.push(key);
    return get(key);
  };
  await client.succeeds(client.rockpool.sendText(pool, `To ${friends.length} who are away`));
  await world.time.pass(ASLEEP_MS);
  t.same(read, [...new Set(read)]);
  await client.stop();
});
