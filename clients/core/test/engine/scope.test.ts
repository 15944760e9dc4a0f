// A room or a sign-in that has closed leaves nothing running.

import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import t from 'tap';
import { ClosableScope } from '../../src/base/scope.ts';
import { Engine } from '../../src/engine/engine.ts';
import type { Id } from '../../src/index.ts';
import { rockpoolOf } from '../../src/rockpool.ts';
import { ASLEEP_MS, awakeIds, busyPerson } from '../../testing/busy-person.ts';
import { fileOf, reopen, stopAll, TestClient, TestWorld } from '../../testing/index.ts';

/** Two people who have just used their group. `timers` has the place in the code of each pending timer of the first. */
async function atWork() {
  const { world, place, friends } = await busyPerson({ hasMailbox: true });
  const [other] = friends;
  if (other === undefined) throw new Error('there is no friend');
  const tab = {};
  const platform = place.platform('', tab);
  const pending = new Set<Error>();
  const after = (delayMs: number, run: () => void) => {
    const timer = new Error();
    // Until it is read, a stack keeps the objects of its calls alive.
    timer.message =
      timer.stack
        ?.split('\n')
        .slice(2)
        .find((it) => !it.includes('/base/')) ?? '';
    pending.add(timer);
    const cancel = platform.clock.after(delayMs, () => pending.delete(timer) && run());
    return () => pending.delete(timer) && cancel();
  };
  const engine = new Engine({ ...platform, clock: { ...platform.clock, after } });
  const me = new TestClient(world, rockpoolOf(engine), tab, engine);
  const friend = await reopen(other.place);
  await world.time.pass(1_000);
  for (const client of [me, friend, me]) await work(client, other.group);
  const timers = (folders: RegExp) =>
    [...pending].map((it) => it.message).filter((it) => folders.test(it));
  return { world, place, me, friend, group: other.group, timers };
}

async function work(client: TestClient, pool: Id): Promise<void> {
  const { rockpool, world } = client;
  await client.succeeds(rockpool.sendText(pool, 'look'));
  await client.succeeds(rockpool.offerFile(pool, fileOf('notes.txt', new Uint8Array(999))));
  rockpool.markShown(pool, 'all');
  rockpool.setTyping(pool, true);
  await world.time.pass(200);
}

t.test(
  'a closed scope runs no timer, stops its parts once, and waits for its queues',
  async (t) => {
    const world = new TestWorld();
    const scope = new ClosableScope(world.device().platform());
    const events: string[] = [];
    scope.after(10, () => events.push('earlier timer'));
    scope.own({ stop: () => events.push('stopped') });
    void scope.queue().run(async () => {
      await new Promise<void>((resolve) => world.time.after(50, resolve));
      scope.after(0, () => events.push('later timer'));
      events.push('step');
    });
    for (const _ of [1, 2]) void scope.close().then(() => events.push('closed'));
    await world.time.pass(100);
    t.same(events, ['stopped', 'step', 'closed', 'closed']);
  },
);

t.test(
  'an engine that stops in the middle of work leaves no timer of a pool or feature',
  async (t) => {
    const { world, me, friend, timers } = await atWork();
    const folders = /src\/(pool|records|features)\//;
    t.not(timers(folders).length, 0);
    await me.stop();
    t.same(timers(folders), []);
    await world.time.pass(ASLEEP_MS);
    t.same(timers(folders), []);
    await friend.stop();
  },
);

t.test('a room that has fallen asleep sets no timer and writes no row', async (t) => {
  const { world, place, me, friend, group, timers } = await atWork();
  const openPool = me.engine.openPools.get(group);
  if (openPool === undefined) throw new Error('the room is not open');
  await world.time.pass(2 * ASLEEP_MS);
  t.same(awakeIds(me), []);
  const rows = () => [...place.store.rows].filter(([key]) => key.includes(group));
  const before = rows();
  // As an answer of the mailbox would, if it came late.
  openPool.entries.copies.onLengths(
    'ab'.repeat(16),
    openPool.logs.ownKeys.map((key) => [key, 1]),
  );
  t.same(timers(/src\/(pool|records)\//), []);
  await world.time.pass(ASLEEP_MS);
  t.same(rows(), before);
  await stopAll(me, friend);
});

t.test('a room that has fallen asleep is garbage', async (t) => {
  const { world, me, friend, group } = await atWork();
  const openPool = new WeakRef(me.engine.openPools.get(group) ?? me);
  await world.time.pass(2 * ASLEEP_MS);
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  t.ok(openPool.deref() === undefined);
  await stopAll(me, friend);
});
