// After a device is stopped, it writes nothing more, and the next start finds all its data.

import t from 'tap';
import { createRockpool } from '../../src/index.ts';
import { TestClient, type TestDevice, twoInAPool } from '../../testing/index.ts';

const MESSAGES = 300;
const HOUR_MS = 3_600_000;
const texts = Array.from({ length: MESSAGES }, (_, at) => `message ${at}`);

async function sendAll(client: TestClient): Promise<void> {
  const sent = texts.map((text) => client.rockpool.sendText(client.pool.id, text));
  await client.world.time.settled(Promise.all(sent));
}

/** Stops a device during this write. Returns the number of writes before the stop, and of all uses of the store after it. */
async function runUntilWrite(place: TestDevice, last: number) {
  const { world, store } = place;
  const tab = {};
  const written = { before: 0, after: 0 };
  let stopped = false;
  const stop = () =>
    client.rockpool.stop().then(() => {
      stopped = true;
    });
  let stopping: Promise<void> | undefined;
  const counting = {
    get: (key: string) => {
      if (stopped) written.after++;
      return store.get(key);
    },
    list: async (prefix: string) => {
      await world.time.track(new Promise((resolve) => setTimeout(resolve, 1)));
      if (stopped) written.after++;
      return store.list(prefix);
    },
    lastOfEach: store.lastOfEach.bind(store),
    write: async (rows: Parameters<typeof store.write>[0]) => {
      written[stopped ? 'after' : 'before']++;
      if (written.before === last) stopping = stop();
      // A delay like that of a disk, so that other work continues meanwhile.
      await world.time.track(new Promise((resolve) => setTimeout(resolve, 1)));
      await store.write(rows);
    },
  };
  const platform = { ...place.platform('', tab), store: counting };
  const client = new TestClient(world, createRockpool(platform), tab);
  await world.time.pass(20_000);
  await world.time.settled(stopping ?? stop());
  return written;
}

t.test('a device that is stopped while records arrive uses its store no more', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await b.stop();
  await sendAll(a);
  const before = placeB.store;
  let isWhole = false;
  for (let writes = 1; !isWhole; writes++) {
    placeB.store = before.copy();
    const written = await runUntilWrite(placeB, writes);
    t.equal(written.after, 0, `stopped at write ${writes}`);
    isWhole = written.before < writes;
  }
  const again = placeB.open();
  await world.time.until('all are there', () => again.texts.length === MESSAGES);
  t.same(again.texts, texts);
  await again.stop();
  await a.stop();
});

t.test(
  '[CLI-15] rewriting records of a wrong clock is all or nothing if the device is stopped',
  async (t) => {
    const { world, a, b, placeB } = await twoInAPool();
    placeB.clockAheadMs = HOUR_MS;
    await sendAll(b);
    await b.stop();
    await a.stop();
    placeB.clockAheadMs = 0;
    const before = placeB.store;
    for (const writes of [1, 2, 3, 4]) {
      placeB.store = before.copy();
      const written = await runUntilWrite(placeB, writes);
      t.equal(written.after, 0, `stopped at write ${writes}`);
      world.cluster.stopAll();
      const again = placeB.open();
      await world.time.until('opened', () => again.texts.length >= MESSAGES);
      t.same(again.texts, texts, 'each once, and in order');
      await again.stop();
      world.cluster.startAll();
    }
  },
);

t.test('a device waits for records that are being verified before it is stopped', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await b.stop();
  // One signature would vouch for a run of messages, but each record of a second log is verified.
  await world.time.settled(Promise.all(texts.map((it) => a.rockpool.setAlias(a.pool.id, it))));
  const platform = placeB.platform();
  let [begun, pending] = [0, 0];
  let pendingAfter: number | undefined;
  const verifyP256: typeof platform.crypto.verifyP256 = async (...args) => {
    pending++;
    begun++;
    if (begun === MESSAGES / 2) {
      void slow.rockpool.stop().then(() => {
        pendingAfter = pending;
      });
    }
    await world.time.track(new Promise((resolve) => setTimeout(resolve, 5)));
    const isValid = await platform.crypto.verifyP256(...args);
    pending--;
    return isValid;
  };
  const crypto = Object.assign(Object.create(platform.crypto), { verifyP256 });
  const slow = new TestClient(world, createRockpool({ ...platform, crypto }), {});
  await world.time.until('it is stopped', () => pendingAfter !== undefined);
  t.equal(pendingAfter, 0);
  await a.stop();
});
