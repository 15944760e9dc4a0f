// What pools cost that nobody looks at. `npm run bench -- heavy` measures the same in a browser.

import t from 'tap';
import { CONNECTIONS_MAX } from '../../src/net/limits.ts';
import { ASLEEP_MS, awakeIds, busyPerson, openCounted, poolOf } from '../../testing/busy-person.ts';
import { reopen, stopAll, type TestDevice, textsOf } from '../../testing/index.ts';

async function secondDevice({ world, authenticator, poolsSleep }: TestDevice) {
  const client = Object.assign(world.device(authenticator), { poolsSleep }).open();
  await client.succeeds(client.rockpool.signIn());
  await client.until('it has everything', () => !client.view.me?.firstSync, 10 * ASLEEP_MS);
  return client;
}

async function opening(groups: number, chats: number) {
  const { world, place, groupIds } = await busyPerson({ groups, chats, hasMailbox: true });
  const [shown = ''] = groupIds;
  const before = await reopen(place);
  const second = await secondDevice(place);
  before.rockpool.setActivePool(shown);
  await world.time.pass(2 * ASLEEP_MS);
  await before.stop();
  const { client, counts } = await openCounted(place);
  const firstScreen = { listed: client.view.pools.length, awake: awakeIds(client) };
  client.rockpool.setActivePool(shown);
  await world.time.pass(10_000);
  await stopAll(client, second);
  const requests = counts.requests.filter((it) => !['signal', 'ping'].includes(it));
  return { ...counts, requests, shown, firstScreen };
}

t.test('an opening without news costs one request more with 24 pools than with 4', async (t) => {
  const [few, many] = [await opening(2, 2), await opening(20, 4)];
  t.same(many.firstScreen, { listed: 24, awake: [many.shown] });
  t.equal(many.reads, few.reads);
  t.same(many.requests.toSorted(), [...few.requests, 'listTicket'].toSorted());
  t.ok(few.requests.length <= 10, few.requests.join());
  t.equal(many.connections, 2, 'one in the shown pool, and one in "My devices"');
});

t.test('counting and freeing the space of files opens no pool that has none', async (t) => {
  const { world, place } = await busyPerson({ groups: 3, chats: 1, hasMailbox: true });
  const { client } = await openCounted(place);
  await world.time.pass(2 * ASLEEP_MS);
  t.match(await client.succeeds(client.rockpool.storage()), { files: 0, pools: [] });
  t.same(await client.succeeds(client.rockpool.lastCopies()), []);
  t.same(await client.succeeds(client.rockpool.freeUp(1)), { freedBytes: 0 });
  t.same(awakeIds(client), []);
  await client.stop();
});

for (const poolsSleep of [true, false]) {
  const title = `[MESH-11] beside a second computer, all friends get through (sleep: ${poolsSleep})`;
  t.test(title, async (t) => {
    const { world, place, friends } = await busyPerson({ groups: 44, chats: 12, poolsSleep });
    const me = await reopen(place);
    const second = await secondDevice(place);
    await world.time.pass(3 * ASLEEP_MS);
    t.equal(me.engine.mesh.connections().length, poolsSleep ? 1 : 57);
    const online = [];
    for (const { place, chat } of friends) {
      const friend = await reopen(place);
      online.push(friend);
      await friend.succeeds(friend.rockpool.sendText(chat, 'are you there?'));
      await world.time.pass(3_000);
      t.equal(textsOf(poolOf(me, chat)).at(-1), 'are you there?');
      t.ok(me.engine.mesh.connections().length <= CONNECTIONS_MAX);
    }
    await stopAll(me, second, ...online);
  });
}

t.test(
  '[MESH-11] devices that want every connection do not keep replacing each other',
  async (t) => {
    const { world, place } = await busyPerson({ groups: 36, chats: 0, poolsSleep: false });
    const client = await reopen(place);
    const others = [await secondDevice(place), await secondDevice(place)];
    await world.time.pass(ASLEEP_MS);
    // Attempts that a full device leaves unanswered depend on the order of the ids, and replace nothing.
    const seen = new Set(client.engine.mesh.connections());
    const before = seen.size;
    for (let second = 0; second < 240; second++) {
      await world.time.pass(1_000);
      for (const connection of client.engine.mesh.connections()) seen.add(connection);
    }
    t.ok(seen.size - before < 4 * 20, `${seen.size - before} in four minutes`);
    await stopAll(client, ...others);
  },
);

t.test('a new device gets 50 pools without waiting for the limit of offers', async (t) => {
  const { world, place } = await busyPerson({ groups: 50, chats: 0 });
  const me = await reopen(place);
  const startMs = world.time.nowMs();
  const second = await secondDevice(place);
  t.ok(world.time.nowMs() - startMs < 30_000, `${world.time.nowMs() - startMs} ms of virtual time`);
  await stopAll(me, second);
});
