// A device that lacks a long history shows the newest messages before the older ones have arrived.

import {
  type ChannelFrame,
  decodeChannelFrame,
  encodeCbor,
  isOfSecondLog,
  RECORDS_PER_FRAME_MAX,
  type WireRecord,
} from '@rockpool/protocol';
import { createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import type { Peer } from '../../src/net/mesh/peer.ts';
import {
  EARLY_RECORDS_PER_LOG_MAX,
  PAGE_TIMEOUT_MS,
  PAGES_ASKED_MAX,
} from '../../src/records/limits.ts';
import { logKeyOf } from '../../src/records/logs/device-log.ts';
import type { EarlyRecords } from '../../src/records/logs/early-records.ts';
import { EarlyPages } from '../../src/records/sync/early-pages.ts';
import { PeerSync, type SentLogs } from '../../src/records/sync/peer-sync.ts';
import {
  type TestClient,
  TestWorld,
  twoInAPool,
  VirtualTime,
  writtenPool,
} from '../../testing/index.ts';
import { scopeOn } from '../../testing/scope-on.ts';
import { randomBytes, useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const MESSAGES = 2 * EARLY_RECORDS_PER_LOG_MAX;
const numbered = (name: string, count: number) =>
  Array.from({ length: count }, (_, at) => `${name} ${at}`);
const texts = numbered('message', MESSAGES);

async function sendAll(client: TestClient, messages: readonly string[]): Promise<void> {
  const sent = messages.map((text) => client.rockpool.sendText(client.pool.id, text));
  await client.world.time.settled(Promise.all(sent));
}

/** Changes decoded frames in transit, or drops them. */
function changeFrames(
  world: TestWorld,
  change: (frame: ChannelFrame) => ChannelFrame | undefined,
): void {
  world.peers.tamper = (label, frame) => {
    const decoded = label === 'control' ? decodeChannelFrame(frame) : undefined;
    if (!decoded?.ok) return frame;
    const changed = change(decoded.value);
    return changed && encodeCbor(changed);
  };
}

const withoutRecords = (frame: ChannelFrame) => (frame.type === 'records' ? undefined : frame);

/** Lets records pass again, and sends again what was dropped. */
function deliverAll(world: TestWorld): void {
  changeFrames(world, (frame) => frame);
  world.peers.closeAll();
}

/** One person wrote many messages while the other was away. */
async function afterLongAbsence() {
  const place = await twoInAPool();
  await place.b.stop();
  await sendAll(place.a, texts);
  return place;
}

t.test('[CLI-16] the newest messages are shown first, and each once', async (t) => {
  const { world, a, placeB } = await afterLongAbsence();
  changeFrames(world, withoutRecords);
  const b = placeB.open();
  await world.time.until('shown', () => b.texts.length === EARLY_RECORDS_PER_LOG_MAX);
  t.same(b.texts, texts.slice(-EARLY_RECORDS_PER_LOG_MAX));
  await a.sendText('just written');
  await world.time.until('shown', () => b.texts.at(-1) === 'just written');
  t.equal(b.pool.unread, EARLY_RECORDS_PER_LOG_MAX + 1);
  deliverAll(world);
  await world.time.until('complete', () => b.texts.length > MESSAGES);
  await world.time.pass(5_000);
  t.same(b.texts, [...texts, 'just written']);
  t.equal(b.pool.unread, MESSAGES + 1);
  for (const client of [a, b]) await client.stop();
});

t.test('[CLI-16] a device knows after a restart how much it lacks', async (t) => {
  const { world, a, placeB } = await afterLongAbsence();
  changeFrames(world, withoutRecords);
  const b = placeB.open();
  await world.time.until('shown', () => b.texts.length === EARLY_RECORDS_PER_LOG_MAX);
  await b.stop();
  changeFrames(world, (frame) => (frame.type === 'early' ? undefined : withoutRecords(frame)));
  const again = placeB.open();
  await world.time.pass(5_000);
  t.same([again.texts, again.pool.missing], [[], MESSAGES]);
  deliverAll(world);
  await world.time.until('complete', () => again.pool.missing === undefined);
  t.same(again.texts, texts);
  for (const client of [a, again]) await client.stop();
});

t.test('[CLI-16] with many authors, the first pages have the newest messages', async (t) => {
  const [authors, each] = [2 * PAGES_ASKED_MAX, RECORDS_PER_FRAME_MAX + 1];
  const world = new TestWorld();
  const nowMs = world.time.nowMs();
  const people = Array.from({ length: authors }, () => createTestPerson({ nowMs }));
  const { invites, messages } = writtenPool(world, people);
  const place = world.device();
  const first = place.open(invites[0]);
  await first.succeeds(first.rockpool.createAccount());
  await first.stop();
  // Ten authors share the newest messages.
  const count = authors * each;
  const authorOf = (at: number) =>
    at < count - 10 * each ? Math.floor(at / each) : authors - 1 - (at % 10);
  await place.store.write([...messages(count, authorOf)]);
  let pages = 0;
  changeFrames(world, (frame) =>
    frame.type === 'early' && ++pages > PAGES_ASKED_MAX ? undefined : withoutRecords(frame),
  );
  const [holder, newcomer] = [place.open(), world.device().open(invites[1])];
  await newcomer.succeeds(newcomer.rockpool.createAccount());
  await world.time.pass(1_000);
  t.same(newcomer.texts.slice(-50), numbered('message', count).slice(-50));
  for (const client of [holder, newcomer]) await client.stop();
});

t.test('[CLI-16] a restart in the middle loses nothing and counts nothing twice', async (t) => {
  const { world, a, placeB } = await afterLongAbsence();
  let frames = 0;
  // The few records of the second logs come in frames of their own.
  changeFrames(world, (frame) =>
    frame.type === 'records' && frame.records.length > 10 && ++frames > 2 ? undefined : frame,
  );
  const b = placeB.open();
  await world.time.until('shown', () => b.texts.includes(texts.at(-1) ?? ''));
  await world.time.pass(2_000);
  t.ok(b.texts.includes('message 0') && b.texts.length < MESSAGES, 'there is a gap');
  await b.stop();
  t.ok((await placeB.store.list('record/')).length < MESSAGES / 2, 'early records are not stored');
  const again = placeB.open();
  await world.time.until('shown again', () => again.texts.includes(texts.at(-1) ?? ''));
  deliverAll(world);
  await world.time.until('complete', () => again.texts.length === MESSAGES);
  t.same(again.texts, texts);
  t.equal(again.pool.unread, MESSAGES);
  for (const client of [a, again]) await client.stop();
});

t.test('[CLI-16] who has seen the newest messages early has nothing unread later', async (t) => {
  const { world, a, placeB } = await afterLongAbsence();
  changeFrames(world, withoutRecords);
  const b = placeB.open();
  await world.time.until('shown', () => b.texts.length === EARLY_RECORDS_PER_LOG_MAX);
  b.openPool.unread.setOnScreen(true);
  b.openPool.unread.setOnScreen(false);
  deliverAll(world);
  await world.time.until('complete', () => b.texts.length === MESSAGES);
  t.equal(b.pool.unread, 0);
  for (const client of [a, b]) await client.stop();
});

const LIES: Record<string, (frame: ChannelFrame & { type: 'early' }) => ChannelFrame | undefined> =
  {
    'a wrong signature': ({ records, ...frame }) => {
      const newest = records.at(-1)!;
      const record = newest.record.map((byte, at) =>
        at === newest.record.length - 1 ? byte ^ 1 : byte,
      );
      return { ...frame, records: [...records.slice(0, -1), { ...newest, record }] };
    },
    'a missing record': ({ records, ...frame }) => {
      return { ...frame, records: records.filter((_, at) => at !== 10) };
    },
    'another text': ({ records, ...frame }) => {
      const body = encodeCbor({ v: 1, text: 'forged' });
      return { ...frame, records: records.map((record) => ({ ...record, body })) };
    },
    silence: () => undefined,
  };

for (const [name, lie] of Object.entries(LIES)) {
  t.test(`[CLI-16] after an answer with ${name}, another device is asked`, async (t) => {
    const { world, a, placeB } = await afterLongAbsence();
    const c = world.device().open(await a.inviteFragment());
    await c.succeeds(c.rockpool.createAccount());
    await world.time.until('told', () => c.texts.length === MESSAGES);
    let [lies, questions] = [0, 0];
    changeFrames(world, (frame) => {
      if (frame.type === 'page' && frame.before === undefined) questions++;
      if (frame.type === 'early' && lies === 0) {
        lies++;
        return lie(frame);
      }
      return withoutRecords(frame);
    });
    const b = placeB.open();
    await world.time.until('shown', () => b.texts.length === EARLY_RECORDS_PER_LOG_MAX);
    t.equal(lies, 1);
    t.equal(questions, 2, 'for the newest page');
    t.same(b.texts, texts.slice(-EARLY_RECORDS_PER_LOG_MAX));
    for (const client of [a, b, c]) await client.stop();
  });
}

t.test('[CLI-16] after a fork, the stored part of a log counts', async (t) => {
  const { world, a, placeA, placeB } = await afterLongAbsence();
  await a.stop();
  const before = placeA.store.copy();
  const left = placeA.open();
  await left.until('opened', () => left.view.pools.length === 1);
  await sendAll(left, numbered('left', 100));
  changeFrames(world, withoutRecords);
  const b = placeB.open();
  await world.time.until('shown', () => b.texts.includes('left 99'));
  await left.stop();
  placeA.store = before;
  const right = placeA.open();
  await right.until('opened', () => right.view.pools.length === 1);
  await sendAll(right, numbered('right', 100));
  deliverAll(world);
  await world.time.until('complete', () => b.texts.includes('right 99'));
  await world.time.pass(5_000);
  t.same(b.texts, [...texts, ...numbered('right', 100)]);
  for (const client of [right, b]) await client.stop();
});

t.test('[REC-9] a retraction hides a message that is not stored yet', async (t) => {
  const { world, a, placeB } = await afterLongAbsence();
  const isText = ({ record }: WireRecord) => !isOfSecondLog(record);
  changeFrames(world, (frame) =>
    frame.type === 'records' && frame.records.some(isText) ? undefined : frame,
  );
  const b = placeB.open();
  await world.time.until('shown', () => b.texts.length === EARLY_RECORDS_PER_LOG_MAX);
  const { id } = a.pool.entries.findLast(({ kind }) => kind === 'text')!;
  await a.succeeds(a.rockpool.retract(a.pool.id, id));
  await world.time.until('hidden', () => !b.texts.includes(texts.at(-1) ?? ''));
  t.same(b.texts, texts.slice(-EARLY_RECORDS_PER_LOG_MAX, -1));
  deliverAll(world);
  await world.time.until('complete', () => b.texts.length === MESSAGES - 1);
  t.same(b.texts, texts.slice(0, -1));
  for (const client of [a, b]) await client.stop();
});

t.test('one device that answers nothing does not keep others from being asked', async (t) => {
  const time = new VirtualTime();
  const asked = [0, 0];
  const peers = asked.map((_, at) => {
    const send = () => ++asked[at]!;
    return new PeerSync({ send } as unknown as Peer, time, {
      storedLength: (_: string) => 0,
    } as SentLogs);
  });
  const early = {
    isFull: false,
    missingPage: (_: string, length: number) => (length > 0 ? {} : undefined),
  };
  const scope = scopeOn(time);
  const pages = new EarlyPages({
    scope,
    early: early as unknown as EarlyRecords,
    peers: () => peers,
    refreshChains: async () => {},
  });
  const logs = (count: number) =>
    Array.from(
      { length: count },
      () => [logKeyOf(randomBytes(32), randomBytes(16)), 1_000] as const,
    );
  for (const [at, entries] of [logs(5 * PAGES_ASKED_MAX), logs(2)].entries()) {
    peers[at]!.onVector(entries);
    pages.ask(entries.map(([key]) => key));
  }
  t.same(asked, [PAGES_ASKED_MAX, 2]);
  await time.pass(PAGE_TIMEOUT_MS + 1);
  t.same(asked, [2 * PAGES_ASKED_MAX, 2]);
  early.isFull = true;
  await time.pass(PAGE_TIMEOUT_MS + 1);
  t.same(asked, [2 * PAGES_ASKED_MAX, 2], 'nothing more is asked for than can be held');
  await scope.close();
});
