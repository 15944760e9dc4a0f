// Bodies of records that are deleted, missing, or too many.

import {
  decodeAnyRecord,
  decodeCbor,
  decodeChannelFrame,
  encodeCbor,
  wireRecordSchema,
} from '@rockpool/protocol';
import t from 'tap';
import { BODY_BYTES_PER_DAY_MAX } from '../../src/records/limits.ts';
import { BodyBudget } from '../../src/records/logs/body-budget.ts';
import { type MemoryStore, type TestClient, TestWorld, twoInAPool } from '../../testing/index.ts';

/** All texts in the store of a device, also those that are not shown. */
async function storedText(store: MemoryStore): Promise<string> {
  const rows = [...(await store.list('record/')), ...(await store.list('record2/'))];
  return rows.map(([, row]) => Buffer.from(row).toString('latin1')).join();
}

const entryOf = (client: TestClient, text: string) =>
  client.pool.entries.find((entry) => entry.kind === 'text' && entry.text === text)!.id;

const retract = (client: TestClient, text: string) =>
  client.world.time.settled(client.openPool.retract(entryOf(client, text)));

t.test('[REC-9] a retracted text and its edits disappear from every device', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  await b.sendText('kept');
  await b.sendText('secret');
  const secret = (await b.openPool.record(entryOf(b, 'secret')))!;
  const edit = { v: 1, of: secret.id, text: 'secret too' } as const;
  await world.time.settled(b.openPool.writeSecond('edit', edit));
  await world.time.until('told', () => a.texts.length === 2);
  await world.time.pass(2_000);
  t.match(await storedText(placeA.store), 'secret too');
  await retract(b, 'secret too');
  await world.time.until('gone', () => a.texts.length === 1 && b.texts.length === 1);
  await world.time.pass(2_000);
  for (const { store } of [placeA, placeB]) t.notMatch(await storedText(store), 'secret');
  const invite = await a.inviteFragment();
  await b.stop();
  const c = world.device().open(invite);
  await c.succeeds(c.rockpool.createAccount());
  await world.time.until('passed on', () => c.texts.length === 1);
  await world.time.pass(60_000);
  t.same(c.texts, ['kept']);
  for (const client of [a, c]) await client.stop();
});

t.test('[REC-9] an owner may retract anything, others only what they wrote', async (t) => {
  const { world, a, b } = await twoInAPool();
  await a.sendText('by the owner');
  await b.sendText('by a member');
  await world.time.until('told', () => a.texts.length === 2 && b.texts.length === 2);
  await retract(b, 'by the owner');
  await world.time.pass(5_000);
  t.equal(a.texts.length, 2);
  t.equal(b.texts.length, 2);
  await retract(a, 'by a member');
  await world.time.until('gone', () => a.texts.length === 1 && b.texts.length === 1);
  t.same(b.texts, ['by the owner']);
  for (const client of [a, b]) await client.stop();
});

t.test('[REC-9] a retraction also applies to a text that arrives after it', async (t) => {
  const world = new TestWorld();
  const { a, b, placeB } = await twoInAPool(world);
  await b.sendText('secret');
  await world.time.until('told', () => a.texts.length === 1);
  // The third device gets the second logs first.
  world.peers.tamper = (label, frame) => {
    const decoded = label === 'control' ? decodeChannelFrame(frame) : undefined;
    if (!decoded?.ok || decoded.value.type !== 'records') return frame;
    const isText = decoded.value.records.some(({ record }) => {
      const signed = decodeAnyRecord(record);
      return signed.ok && signed.value.header.kind === 'text';
    });
    return isText ? undefined : frame;
  };
  const place = world.device();
  const c = place.open(await a.inviteFragment());
  await c.succeeds(c.rockpool.createAccount());
  await retract(b, 'secret');
  await world.time.pass(5_000);
  t.ok((await place.store.list('retraction/')).length > 0);
  await b.stop();
  // A device that has missed the retraction would still have the text.
  const older = placeB.open();
  world.peers.tamper = (_label, frame) => frame;
  world.peers.closeAll();
  await world.time.pass(60_000);
  t.same(c.texts, []);
  t.notMatch(await storedText(place.store), 'secret');
  for (const client of [a, older, c]) await client.stop();
});

t.test('[REC-9] a missing body is asked for once, and filled in', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await a.sendText('one');
  await a.sendText('two');
  await world.time.until('told', () => b.texts.length === 2);
  await b.stop();
  for (const [key, row] of await placeB.store.list('record/')) {
    const wire = decodeCbor(row, wireRecordSchema, 100_000);
    if (!wire.ok || !Buffer.from(row).toString('latin1').includes('one')) continue;
    await placeB.store.write([[key, encodeCbor({ record: wire.value.record })]]);
  }
  let questions = 0;
  world.peers.tamper = (label, frame) => {
    const decoded = label === 'control' ? decodeChannelFrame(frame) : undefined;
    if (decoded?.ok && decoded.value.type === 'bodies') questions++;
    return frame;
  };
  const again = placeB.open();
  await world.time.until('filled in', () => again.texts.length === 2);
  t.same(again.texts, ['one', 'two']);
  await world.time.pass(60_000);
  t.equal(questions, 1);
  for (const client of [a, again]) await client.stop();
});

t.test('an author has a budget of bytes for each day', (t) => {
  const budget = new BodyBudget();
  const half = BODY_BYTES_PER_DAY_MAX / 2;
  t.ok(budget.consume('ada', 1, half) && budget.consume('ada', 1, half));
  t.notOk(budget.consume('ada', 1, 1));
  t.ok(budget.consume('ben', 1, 1) && budget.consume('ada', 86_400_001, 1));
  t.end();
});
