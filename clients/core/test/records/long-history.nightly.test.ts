// Histories longer than what is read before a pool is shown.

import { setImmediate as nextTurn } from 'node:timers/promises';
import t from 'tap';
import { createRockpool } from '../../src/index.ts';
import type { Peer } from '../../src/net/mesh/peer.ts';
import { INITIAL_RECORDS } from '../../src/pool/limits.ts';
import { FRAMES_UNCONFIRMED_MAX } from '../../src/records/limits.ts';
import { type DeviceLog, emptyLog, type StoredRecord } from '../../src/records/logs/device-log.ts';
import { PeerSync, type SentLogs } from '../../src/records/sync/peer-sync.ts';
import { Timeline, type TimelineItem } from '../../src/records/timeline.ts';
import type { TextEntry } from '../../src/view/entries.ts';
import { openWithSlowWrites } from '../../testing/conversation.ts';
import { TestClient, type TestDevice, twoInAPool } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

const MESSAGES = 10 * INITIAL_RECORDS;
/** One record of this size fills a frame. */
const PAGE_BYTES = 40_000;
const texts = Array.from({ length: MESSAGES }, (_, at) => `message ${at}`);

async function sendAll(client: TestClient): Promise<void> {
  const sent = texts.map((text) => client.rockpool.sendText(client.pool.id, text));
  await client.world.time.settled(Promise.all(sent));
}

/** Opens a device whose store delays each page, so that other events happen in between. */
function openSlowly(place: TestDevice): TestClient {
  const { world, store } = place;
  const tab = {};
  const list = async (prefix: string) => {
    await new Promise<void>((resolve) => world.time.after(20, resolve));
    return store.list(prefix);
  };
  const slow = {
    get: (key: string) => store.get(key),
    write: store.write.bind(store),
    lastOfEach: (prefix: string) => store.lastOfEach(prefix),
    list,
  };
  return new TestClient(world, createRockpool({ ...place.platform('', tab), store: slow }), tab);
}

t.test('the newest messages and the names are shown at once, and the rest follows', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await sendAll(a);
  await a.stop();
  await b.stop();
  const again = openSlowly(placeA);
  await world.time.until('opened', () => again.view.pools.length > 0);
  const first = again.texts;
  t.ok(again.pool.hasOlder, 'it says that more is to come');
  t.ok(first.length < MESSAGES, `${first.length} are read first`);
  t.same(first, texts.slice(-first.length), 'the newest ones');
  t.equal(again.pool.name, 'Harbour', 'although its record is the oldest');
  await again.sendText('written at once');
  t.equal(again.texts.at(-1), 'written at once');
  await world.time.until('all', () => again.pool.hasOlder === undefined);
  t.same(again.texts, [...texts, 'written at once']);
  await again.stop();
});

t.test(
  'of many texts that are sent at once, the first leave before the last are written',
  async (t) => {
    const { world, a: before, b, placeA } = await twoInAPool();
    await before.stop();
    const a = await openWithSlowWrites(placeA, 5);
    await a.until('connected', () => a.connectedDevices === 1);
    for (const text of texts) void a.rockpool.sendText(a.pool.id, text);
    await world.time.until('the first came', () => b.texts.length > 0);
    t.ok(a.texts.length < MESSAGES / 2, `${a.texts.length} are written`);
    await world.time.until('all came', () => b.texts.length === MESSAGES);
    t.same(b.texts, texts);
    await a.stop();
    await b.stop();
  },
);

t.test('a store that cannot find the newest records opens whole too', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await sendAll(a);
  await a.stop();
  await b.stop();
  Object.assign(placeA.store, { lastOfEach: undefined });
  const again = placeA.open();
  await world.time.until('read', () => again.view.pools.length > 0 && !again.pool.isReading);
  t.same(again.texts, texts);
  await again.stop();
});

t.test(
  'a device that lacks a long history gets all of it from one that has just opened',
  async (t) => {
    const { world, a, b, placeA, placeB } = await twoInAPool();
    await b.stop();
    await sendAll(a);
    await a.stop();
    const [a2, b2] = [openSlowly(placeA), placeB.open()];
    await world.time.until('told', () => b2.texts.length === MESSAGES);
    t.same(b2.texts, texts);
    await a2.stop();
    await b2.stop();
  },
);

for (const author of ['this device', 'another one']) {
  t.test(`what a damaged store has lost of the log of ${author} comes back`, async (t) => {
    const { world, a, b, placeA, placeB } = await twoInAPool();
    const [writer, reader] = author === 'this device' ? [a, b] : [b, a];
    await sendAll(writer);
    await world.time.until('told', () => reader.texts.length === MESSAGES);
    await a.stop();
    await b.stop();
    const lost = [...placeA.store.rows.keys()].filter((key) => key.endsWith('/0000000042'));
    t.equal(lost.length, 1);
    placeA.store.rows.delete(lost[0] ?? '');
    const again = placeA.open();
    await world.time.until('read', () => again.view.pools[0]?.hasOlder === undefined);
    t.ok(again.texts.length < 50, 'what stands behind the gap does not count as held');
    const other = placeB.open();
    await world.time.until('back', () => again.texts.length === MESSAGES);
    t.same(again.texts, texts);
    await again.sendText('and on');
    await world.time.until('told', () => other.texts.length === MESSAGES + 1);
    await again.stop();
    await other.stop();
  });
}

/** Logs whose records each fill a frame, and have their log's key as the body. */
function sentLogs(logs: readonly DeviceLog[]): SentLogs {
  const record = randomBytes(PAGE_BYTES);
  const lengthOf = (key: string) => logs.find((log) => log.key === key)?.length ?? 0;
  return {
    lengthOf,
    storedLength: lengthOf,
    read: async (key, from, to) =>
      Array<StoredRecord>(Math.min(to, lengthOf(key)) - from).fill({
        wire: { record, body: key },
      } as unknown as StoredRecord),
    find: async () => undefined,
    awaited: () => new Map(),
    looseOf: () => [],
    asSent: async (records) => records,
  };
}

t.test('a peer that verifies slowly is not sent more than it can queue', async (t) => {
  const device = randomBytes(32);
  const log = emptyLog(device, randomBytes(16));
  log.length = 4 * FRAMES_UNCONFIRMED_MAX;
  let frames = 0;
  const peer = {
    controlBufferedBytes: 0,
    send: (frame: { type: string }) => {
      if (frame.type === 'records') frames++;
      return true;
    },
  };
  const timers: (() => void)[] = [];
  const clock = {
    nowMs: () => 1,
    after: (_ms: number, run: () => void) => {
      timers.push(run);
      return () => {};
    },
  };
  const sync = new PeerSync(peer as unknown as Peer, clock, sentLogs([log]));
  sync.onVector([[log.key, 0]]);
  sync.sendLogs([log.key]);
  await nextTurn();
  t.equal(frames, FRAMES_UNCONFIRMED_MAX, 'then it waits for word');
  sync.onVector([[log.key, 10]]);
  sync.pump();
  await nextTurn();
  t.equal(frames, FRAMES_UNCONFIRMED_MAX + 10);
  timers.shift()?.();
  await nextTurn();
  t.equal(frames, FRAMES_UNCONFIRMED_MAX + 10, 'there was word meanwhile');
  sync.pump();
  await nextTurn();
  timers.shift()?.();
  await nextTurn();
  t.equal(
    frames,
    2 * FRAMES_UNCONFIRMED_MAX + 10,
    'what was refused does not hold up the rest for ever',
  );
});

t.test('a short log does not wait for a long one', async (t) => {
  const logs = [10, 1].map((length) => ({ ...emptyLog(randomBytes(32), randomBytes(16)), length }));
  const sent: unknown[] = [];
  const send = ({ records }: { records: { body: unknown }[] }) =>
    sent.push(...records.map(({ body }) => body));
  const peer = { controlBufferedBytes: 0, send } as unknown as Peer;
  const clock = { nowMs: () => 1, after: () => () => {} };
  const sync = new PeerSync(peer, clock, sentLogs(logs));
  sync.onVector([]);
  sync.sendLogs(logs.map(({ key }) => key));
  await nextTurn();
  t.equal(sent.length, 11);
  t.equal(sent.indexOf(logs[1]?.key), 1);
});

t.test(
  'a log is longer on a device until it has grown here, and again once it is cut',
  async (t) => {
    const log = { key: 'a/b', length: 3 } as DeviceLog;
    const clock = { after: () => () => {}, nowMs: () => 1 };
    const sync = new PeerSync({} as Peer, clock, sentLogs([log]));
    sync.onVector([[log.key, 5]]);
    t.same(sync.longerLogs(), [log.key]);
    log.length = 5;
    t.same(sync.longerLogs(), []);
    log.length = 4;
    sync.forgetSent(log.key);
    t.same(sync.longerLogs(), [log.key]);
  },
);

t.test('entries have the same order whether inserted one by one or all at once', async (t) => {
  const random = (below: number) => (randomBytes(4).readUInt32BE() / 2 ** 32) * below;
  const items = Array.from({ length: 400 }, (_, seq): TimelineItem => {
    const device = 'ab'[Math.floor(random(2))] ?? '';
    return {
      key: { ms: Math.floor(random(50)), counter: Math.floor(random(3)), device, seq },
      entry: { kind: 'text', id: `${seq}`, text: '', mine: false } as unknown as TextEntry,
    };
  });
  const [single, batches] = [new Timeline(), new Timeline()];
  for (const { key, entry } of items) single.insert(key, entry);
  for (let at = 0; at < items.length; ) {
    const to = at + 1 + Math.floor(random(60));
    batches.insertAll(items.slice(at, to));
    at = to;
  }
  const ids = (timeline: Timeline) => timeline.newest(1_000).map(({ id }) => id);
  t.same(ids(batches), ids(single));
  for (const { entry } of items) t.equal(batches.find(entry.id)?.id, entry.id);
});
