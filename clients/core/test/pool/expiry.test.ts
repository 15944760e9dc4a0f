// What goes with a message that expires, and what is shown and found while a long history is being deleted.

import { decodeCbor, encodeCbor } from '@rockpool/protocol';
import { createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { trackTransfer } from '../../src/features/files/transfer-history.ts';
import type { StorePort } from '../../src/index.ts';
import { EXPIRY_CHECK_MS } from '../../src/pool/limits.ts';
import { RECORDS_PER_READ, RECORDS_PER_SUMMARY } from '../../src/records/limits.ts';
import { act, openWithSlowWrites, restart, say, storedText } from '../../testing/conversation.ts';
import {
  fileOf,
  stopAll,
  type TestClient,
  type TestDevice,
  TestWorld,
  twoInAPool,
  writtenPool,
} from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

const DAY_MS = 24 * 3600 * 1000;
const ROW_MS = 10;
const MESSAGES = 1_500;

t.test(
  '[CON-5] expired messages vanish from view and search before they are deleted',
  async (t) => {
    useRealCryptography(t);
    const world = new TestWorld();
    const pool = writtenPool(world, [createTestPerson({ nowMs: world.time.nowMs() })]);
    const place = world.device();
    const first = place.open(pool.invites[0]);
    await first.succeeds(first.rockpool.createAccount());
    await first.stop();
    await place.store.write([...pool.messages(MESSAGES)]);
    await world.time.pass(2 * DAY_MS);
    const second = await restart(first, place);
    await say(second, 'message of yesterday');
    await second.stop();
    await world.time.pass(2 * DAY_MS);
    const client = await openWithSlowWrites(place, ROW_MS);
    await say(client, 'message of today');
    const { store } = place;
    t.equal(client.texts.length, MESSAGES + 2);
    await act(client, (it, id) => it.setKeptDaysHere(id, 3));
    t.same(client.texts.slice(0, 3), ['message of yesterday', 'message of today']);
    await client.succeeds(client.rockpool.setKeptDaysHere(client.pool.id, 1));
    t.same(client.texts, ['message of today'], 'also while an earlier deletion is running');
    const startMs = world.time.nowMs();
    const found = await client.succeeds(client.rockpool.search({ words: 'message' }));
    t.match(found, {
      hits: { length: 1, 0: { entry: { text: 'message of today' } } },
      progress: 1,
    });
    const tookMs = world.time.nowMs() - startMs;
    t.ok(
      tookMs <= 2 * (RECORDS_PER_READ + 1) * ROW_MS,
      `the reads of index and hits each wait for one page and its summary: ${tookMs} ms`,
    );
    t.ok(
      (await storedText(store)).includes(`message ${MESSAGES - 1}`),
      'the deletion is still running',
    );
    await world.time.pass(120_000);
    t.notOk(/message (\d|of yesterday)/.test(await storedText(store)));
    await client.stop();
  },
);

/** The edit, the reaction's emoji, and the file's name. */
const LEFTOVERS = ['corrected', Buffer.from('🦀').toString('latin1'), 'plan.txt'];
const leftIn = (text: string) => LEFTOVERS.filter((it) => text.includes(it));
const leftAt = async ({ store }: TestDevice) => leftIn(await storedText(store));

async function leftInExport(client: TestClient): Promise<readonly string[]> {
  const { files } = await client.succeeds(client.rockpool.exportPools());
  const pieces: Uint8Array[] = [];
  for (const { content } of files) for await (const piece of content()) pieces.push(piece);
  return leftIn(Buffer.concat(pieces).toString('latin1'));
}

/** A text and a file that are almost a day old, and notes on the text that are new. `b` is away unless `meets`. */
async function withLateRelations(meets: boolean) {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const old = await say(a, 'first words');
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('plan.txt', Uint8Array.of(1))));
  await world.time.pass(5_000);
  await stopAll(a, b);
  await world.time.pass(DAY_MS - EXPIRY_CHECK_MS / 2);
  const [owner, member] = [await restart(a, placeA), meets ? await restart(b, placeB) : b];
  await act(owner, (it, pool) => it.editText(pool, old, 'corrected words'));
  await act(owner, (it, pool) => it.react(pool, old, '🦀', true));
  return { world, owner, member, placeA, placeB };
}

t.test('[CON-5] notes and the history of transfers go with their messages', async (t) => {
  const { world, owner, member, placeA, placeB } = await withLateRelations(true);
  await say(member, 'new words');
  await act(owner, (it, pool) => it.setRules(pool, { keptDays: 1 }));
  t.same([await leftAt(placeB), await leftInExport(member)], [LEFTOVERS, LEFTOVERS]);
  t.equal(member.rockpool.transfers().length, 1);
  await world.time.pass(EXPIRY_CHECK_MS + 5_000);
  t.same([await leftAt(placeA), await leftAt(placeB), await leftInExport(member)], [[], [], []]);
  t.same([member.texts, member.rockpool.transfers()], [['new words'], []]);
  await stopAll(owner, member);
});

t.test('[CON-5] the name of a file expires also on a device that lacks its offer', async (t) => {
  const { world, a, b } = await twoInAPool();
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('plan.txt', Uint8Array.of(1))));
  await act(a, (it, pool) => it.setRules(pool, { keptDays: 1 }));
  const [offer] = a.files;
  await b.stop();
  // As another device of this person would have shared it.
  const place = { poolId: a.pool.id, deviceId: 'another', timeMs: offer!.timeMs };
  const absent = { ...offer!, id: offer!.id.replace(/\d+$/, '99'), name: 'absent.txt' };
  await world.time.settled(trackTransfer(a.engine.signedIn!.values, absent, place, {}));
  const names = () => a.rockpool.transfers().map(({ name }) => name);
  await world.time.pass(EXPIRY_CHECK_MS);
  t.same(names().sort(), ['absent.txt', 'plan.txt']);
  await world.time.pass(DAY_MS + 5_000);
  t.same(names(), []);
  await a.stop();
});

t.test('[CON-5] a device takes no notes on a message that has expired there', async (t) => {
  const { world, owner, member, placeA, placeB } = await withLateRelations(false);
  await owner.stop();
  await world.time.pass(EXPIRY_CHECK_MS);
  const alone = await restart(member, placeB);
  await act(alone, (it, pool) => it.setKeptDaysHere(pool, 1));
  const write = placeB.store.write.bind(placeB.store);
  const written: string[] = [];
  placeB.store.write = (rows) => {
    written.push(...rows.flatMap(([, row]) => leftIn(Buffer.from(row ?? []).toString('latin1'))));
    return write(rows);
  };
  const again = await restart(owner, placeA);
  await say(again, 'new words');
  await world.time.pass(30_000);
  t.same([again.texts, alone.texts], [['corrected words', 'new words'], ['new words']]);
  t.same(written, []);
  await stopAll(again, alone);
});

t.test('[CON-5] the notes that b3f8dd52 has left behind are deleted', async (t) => {
  const { world, owner, member, placeB } = await withLateRelations(true);
  const { store } = placeB;
  await owner.stop();
  const notes = await store.list('record2/');
  await world.time.pass(EXPIRY_CHECK_MS);
  await act(member, (it, pool) => it.setKeptDaysHere(pool, 1));
  await member.stop();
  const changed = async (prefix: string, change: (row: Record<string, unknown>) => object) =>
    (await store.list(prefix)).map(([key, row]) => {
      const decoded = decodeCbor<Record<string, unknown>>(row, () => undefined, row.length);
      if (!decoded.ok) throw new Error(`${key} is damaged`);
      return [key, encodeCbor({ ...decoded.value, ...change(decoded.value) })] as const;
    });
  await store.write([
    ...notes,
    ...(await store.list('note2/')).map(([key]) => [key, undefined] as const),
    ...(await changed('indexed2/', () => ({ v: 8 }))),
    ...(await changed('keeping/', ({ done }) => ({
      done: (done as [string, number][]).map(([key, length]) => [key.replace('2:', ''), length]),
    }))),
  ]);
  t.match(await leftAt(placeB), ['corrected']);
  const again = await restart(member, placeB);
  t.same([await leftAt(placeB), again.pool.keptDaysHere], [[], 1]);
  await again.stop();
});

t.test('the store is told to erase each row that has lost a deleted text or name', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const write = placeB.store.write.bind(placeB.store);
  const tainted = new Set<string>();
  const store: StorePort = placeB.store;
  store.write = (rows, erased = []) => {
    for (const key of erased) tainted.delete(key);
    for (const [key, row] of rows) if (Buffer.from(row ?? []).includes('secret')) tainted.add(key);
    return write(rows);
  };
  const retracted = await say(a, 'a secret');
  await act(a, (it, pool) => it.editText(pool, retracted, 'the secret'));
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('secret.txt', Uint8Array.of(1))));
  for (let count = 0; count < RECORDS_PER_SUMMARY; count++)
    await a.sendText('a secret that expires');
  await b.succeeds(b.rockpool.shareDraft(b.pool.id, 'a secret draft'));
  await world.time.pass(5_000);
  const kinds = new Set([...tainted].map((key) => key.split('/')[0]));
  t.same([...kinds].sort(), ['record', 'record2', 'shared', 'summary']);
  await b.succeeds(b.rockpool.shareDraft(b.pool.id, ''));
  await act(a, (it, pool) => it.retract(pool, retracted));
  await stopAll(a, b);
  await world.time.pass(2 * DAY_MS);
  const again = await restart(b, placeB);
  await act(again, (it, pool) => it.setKeptDaysHere(pool, 1));
  t.same([...tainted], []);
  await again.stop();
});
