// A device holds only the newest messages of a pool in memory, and reads older ones from its store when it needs them.

import { queryObjects } from 'node:v8';
import { decodeCbor, encodeCbor, fromHex, wireRecordSchema } from '@rockpool/protocol';
import { createTestPerson } from '@rockpool/protocol/testing';
import t, { type Test } from 'tap';
import { changePool } from '../../src/identity/submit-chain-entry.ts';
import { RECORDS_PER_READ } from '../../src/records/limits.ts';
import { countReads } from '../../testing/count-reads.ts';
import {
  fileOf,
  type MemoryStore,
  type TestClient,
  type TestDevice,
  TestWorld,
  twoInAPool,
  writtenPool,
} from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const SHOWN = 20;
const numbered = (count: number) => Array.from({ length: count }, (_, at) => `message ${at}`);
const LATER = numbered(3 * RECORDS_PER_READ);
const CONTENT = Uint8Array.of(1, 2, 3);
/** Too long for the first log. */
const LONG_NAME = '海'.repeat(22);

/** Resolves once the device has read what it needs of its store. */
async function openNarrow(place: TestDevice): Promise<TestClient> {
  place.entriesShown = SHOWN;
  const client = place.open();
  await client.until('read', () => client.view.pools.length > 0 && !client.pool.isReading);
  return client;
}

async function sendAll(client: TestClient, texts: readonly string[]): Promise<void> {
  const sent = texts.map((text) => client.rockpool.sendText(client.pool.id, text));
  await client.world.time.settled(Promise.all(sent));
}

async function showAll(client: TestClient): Promise<void> {
  while (client.pool.hasOlder) {
    client.rockpool.showOlder(client.pool.id);
    await client.world.time.pass(100);
  }
}

const entryOf = ({ pool }: TestClient, text: string) =>
  pool.entries.find((entry) => entry.kind === 'text' && entry.text === text)!.id;
const textOf = (row: Uint8Array) => Buffer.from(row).toString('latin1');
const rowsWith = ({ rows }: MemoryStore, text: string) =>
  [...rows].filter(([, row]) => textOf(row).includes(text));

/** Ada wrote a name, a secret and an offer, and then many messages. Ben has them all, and is stopped. */
async function withOldRecords() {
  const place = await twoInAPool();
  const { world, a, b } = place;
  await world.time.settled(a.openPool.write('profile', { v: 1, name: LONG_NAME, hue: 7 }));
  await a.succeeds(a.rockpool.renameDevice('Desk'));
  await a.sendText('secret');
  const secret = (await a.openPool.record(entryOf(a, 'secret')))!;
  await world.time.settled(
    a.openPool.writeSecond('edit', { v: 1, of: secret.id, text: 'secret too' }),
  );
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('old.txt', CONTENT)));
  await sendAll(a, LATER);
  await world.time.settled(
    a.openPool.writeSecond('reaction', { v: 1, of: secret.id, emoji: '👍', on: 1 }),
  );
  await b.until('told', () => b.texts.length > LATER.length);
  await world.time.pass(2_000);
  await b.stop();
  return place;
}

function assertOldRecordsCount(t: Test, client: TestClient): void {
  const ada = client.pool.members.find(({ isMe }) => !isMe);
  t.same(client.texts, LATER.slice(-SHOWN));
  t.same([client.pool.name, ada?.name, ada?.devices[0]?.name], ['Harbour', LONG_NAME, 'Desk']);
  t.same(
    client.files.map(({ name, transfer }) => [name, transfer.state]),
    [['old.txt', 'complete']],
  );
}

t.test('devices that serve and receive a long history keep only the window', async (t) => {
  /** The objects in memory once one device has fetched the messages from another. */
  async function objectsAfter(count: number): Promise<number> {
    const world = new TestWorld();
    const people = [1, 2, 3].map(() => createTestPerson({ nowMs: world.time.nowMs() }));
    const { invites, messages } = writtenPool(world, people);
    const [from, to] = [world.device(), world.device()];
    const first = from.open(invites[0]);
    await first.succeeds(first.rockpool.createAccount());
    await first.stop();
    await from.store.write([...messages(count)]);
    const holder = await openNarrow(from);
    to.entriesShown = SHOWN;
    const newcomer = to.open(invites[1]);
    await newcomer.succeeds(newcomer.rockpool.createAccount());
    await world.time.pass(10_000);
    const { logs, values } = newcomer.openPool;
    const read = [...logs.logs()].reduce((sum, { key }) => sum + values.readLength(key), 0);
    t.same([read, newcomer.pool.unread], [count, 0], 'all have come, and are read as history');
    t.ok(newcomer.pool.entries.length === SHOWN && newcomer.pool.hasOlder);
    // Each row of a store is an array and its buffer.
    const rows = from.store.rows.size + to.store.rows.size;
    const kept = queryObjects(Object, { format: 'count' }) - 2 * rows;
    for (const client of [holder, newcomer]) await client.stop();
    return kept;
  }
  const [few, many] = [await objectsAfter(100), await objectsAfter(1_100)];
  t.ok(many - few < 500, `${few} objects for 100 messages, ${many} for 1,100`);
});

t.test('names and files are known at the start, and older messages are not read', async (t) => {
  const { a, placeB } = await withOldRecords();
  await a.stop();
  const reads = countReads(placeB.store);
  const b = await openNarrow(placeB);
  assertOldRecordsCount(t, b);
  t.ok(reads.count < LATER.length / 2, `${reads.count} rows are read`);
  t.ok(await b.succeeds(b.rockpool.openFile(b.pool.id, b.files[0]!.id)));
  b.rockpool.showOlder(b.pool.id);
  await b.until('wider', () => b.texts.length > SHOWN && !b.pool.isReading);
  t.same(b.texts, LATER.slice(-2 * SHOWN));
  await showAll(b);
  t.same(b.texts, ['secret too', ...LATER]);
  await b.stop();
});

t.test('records of the first release are added to the index once', async (t) => {
  const { a, placeB } = await withOldRecords();
  await a.stop();
  const { rows } = placeB.store;
  const index = [...rows].filter(([key]) => /^(id|mark|indexed)2?\//.test(key));
  t.ok(index.length > LATER.length);
  for (const [key] of index) rows.delete(key);
  const b = await openNarrow(placeB);
  assertOldRecordsCount(t, b);
  t.ok(index.every(([key, row]) => Buffer.from(row).equals(rows.get(key)!)));
  await b.stop();
  const reads = countReads(placeB.store);
  await (await openNarrow(placeB)).stop();
  t.ok(reads.count < LATER.length / 2, `${reads.count} rows are read`);
});

t.test('without an index, the names that the first release noted are shown at once', async (t) => {
  const { a, placeB } = await withOldRecords();
  await a.stop();
  const { store } = placeB;
  const positions = (await store.list(`mark/${a.pool.id}/state/`)).map(([key]) => {
    const [device = '', incarnation = '', seq] = key.split('/').slice(-3);
    return [fromHex(device), fromHex(incarnation), Number(seq)];
  });
  for (const key of store.rows.keys()) if (/^(mark|indexed)\//.test(key)) store.rows.delete(key);
  await store.write([[`names/${a.pool.id}`, encodeCbor(positions)]]);
  const write = store.write.bind(store);
  store.write = async (rows) => {
    if (rows.some(([key]) => key.startsWith(`indexed/${a.pool.id}`))) throw new Error('full');
    await write(rows);
  };
  const b = await openNarrow(placeB);
  t.same([b.pool.name, b.texts], ['Harbour', LATER.slice(-SHOWN)]);
  await b.stop();
});

t.test('a new device gets old messages and files from one that shows neither', async (t) => {
  const { world, a, placeA, placeB } = await withOldRecords();
  const invite = await a.inviteFragment();
  await a.stop();
  const b = await openNarrow(placeB);
  const place = world.device();
  place.entriesShown = SHOWN;
  const c = place.open(invite);
  await c.succeeds(c.rockpool.createAccount());
  await c.until('the file came', () => c.files[0]?.transfer.state === 'complete');
  await world.time.pass(5_000);
  await showAll(c);
  t.same(c.texts, ['secret too', ...LATER]);
  const again = await openNarrow(placeA);
  const offer = again.rockpool.offerFile(again.pool.id, fileOf('old.txt', CONTENT), { once: true });
  t.match(await again.succeeds(offer), { isEarlier: true });
  for (const client of [again, b, c]) await client.stop();
});

t.test('[REC-9] a retraction deletes an old text and its edits, and leaves a line', async (t) => {
  const { world, a, placeB } = await withOldRecords();
  const b = await openNarrow(placeB);
  t.equal(rowsWith(placeB.store, 'secret').length, 3, 'two records and a summary');
  for (const text of ['secret too', ...LATER.slice(-5)]) {
    await world.time.settled(a.openPool.retract(entryOf(a, text)));
  }
  await world.time.pass(5_000);
  t.same(rowsWith(placeB.store, 'secret'), []);
  t.same(b.texts, LATER.slice(-SHOWN, -5));
  t.equal(b.pool.entries.filter(({ kind }) => kind === 'retracted').length, 5);
  for (const client of [a, b]) await client.stop();
});

t.test('[REC-9] a retraction that was interrupted is carried out at the next start', async (t) => {
  const { world, a, placeB } = await withOldRecords();
  const b = await openNarrow(placeB);
  const secrets = rowsWith(placeB.store, 'secret');
  await world.time.settled(a.openPool.retract(entryOf(a, 'secret too')));
  await a.succeeds(a.rockpool.renameDevice('Not the newest record'));
  await world.time.pass(5_000);
  for (const client of [a, b]) await client.stop();
  const noted = await placeB.store.list('retraction/');
  await placeB.store.write([...secrets, ...noted.map(([key]) => [key, undefined] as const)]);
  await (await openNarrow(placeB)).stop();
  t.same(rowsWith(placeB.store, 'secret'), []);
});

t.test('[REC-9] an old body that was missing is fetched after a restart', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  await b.stop();
  await sendAll(a, ['withheld', ...LATER]);
  await a.stop();
  const [[key, row] = ['', new Uint8Array()]] = rowsWith(placeA.store, 'withheld');
  const wire = decodeCbor(row, wireRecordSchema, row.length);
  await placeA.store.write([[key, encodeCbor({ record: wire.ok && wire.value.record })]]);
  for (const expected of [0, 1]) {
    const clients = [await openNarrow(placeA), await openNarrow(placeB)];
    await world.time.pass(10_000);
    t.equal(rowsWith(placeB.store, 'withheld').length, expected);
    for (const client of clients) await client.stop();
    await placeA.store.write([[key, row]]);
  }
});

t.test('a gap among old records is found when they are read, and filled', async (t) => {
  const { world, a, placeA, placeB } = await withOldRecords();
  await a.stop();
  await placeB.store.write(rowsWith(placeB.store, 'message 42').map(([key]) => [key, undefined]));
  const b = await openNarrow(placeB);
  await showAll(b);
  t.same(b.texts, ['secret too', ...LATER.slice(0, 42)]);
  await b.stop();
  const again = await openNarrow(placeB);
  await world.time.pass(100);
  t.same(again.texts, LATER.slice(42 - SHOWN, 42), 'also after a restart');
  const author = placeA.open();
  await world.time.pass(10_000);
  await showAll(again);
  t.same(again.texts, ['secret too', ...LATER]);
  for (const client of [author, again]) await client.stop();
});

t.test('[REC-16] a disowned log loses its old offers, and older messages are shown', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await b.sendText('mine');
  await a.until('told', () => a.texts.length === 1);
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('old.txt', CONTENT)));
  await sendAll(a, LATER);
  await world.time.pass(2_000);
  await b.stop();
  const narrow = await openNarrow(placeB);
  await a.succeeds(a.rockpool.setRole(a.pool.id, narrow.view.me?.userId ?? '', 'owner'));
  const end = { v: 2, kind: 'pool.end', user: a.openPool.self.user, logs: [] } as const;
  await world.time.settled(changePool(a.engine, a.openPool.ref, end));
  await narrow.until('asked', () => narrow.pool.unconfirmed !== undefined);
  const question = narrow.pool.unconfirmed?.[0]?.id ?? '';
  await narrow.succeeds(narrow.rockpool.decideUnconfirmed(narrow.pool.id, question, false));
  await world.time.pass(5_000);
  t.same([narrow.texts, narrow.files], [['mine'], []]);
  for (const client of [a, narrow]) await client.stop();
  const again = await openNarrow(placeB);
  t.same([again.texts, again.files], [['mine'], []]);
  await again.stop();
});

t.test('the window is the end of the whole history, whatever arrives late', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await b.stop();
  const narrow = await openNarrow(placeB);
  const ids = ({ pool }: TestClient) => pool.entries.map(({ id }) => id);
  for (let round = 0; round < 6; round++) {
    world.peers.isBlocked = true;
    world.peers.closeAll();
    for (const client of round % 2 === 0 ? [a, narrow, a] : [narrow, a, narrow]) {
      await sendAll(client, numbered(7 * round + 1));
      await world.time.pass(10);
    }
    world.peers.isBlocked = false;
    if (round % 3 === 2) narrow.rockpool.showOlder(narrow.pool.id);
    await world.time.pass(60_000);
    const size = SHOWN * (1 + Math.floor((round + 1) / 3));
    t.same(ids(narrow), ids(a).slice(-size));
  }
  await showAll(narrow);
  t.same(ids(narrow), ids(a));
  for (const client of [a, narrow]) await client.stop();
});
