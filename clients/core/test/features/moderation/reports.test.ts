// Proofs that a device has broken the rules, and what owners see of them.

import {
  type Bytes,
  decodeRecord,
  encodeRecordHeader,
  fromHex,
  joinRecord,
  type RecordHeader,
  recordHash,
  recordSignInput,
} from '@rockpool/protocol';
import t from 'tap';
import { REPORT_DELAY_MS } from '../../../src/features/moderation/limits.ts';
import { restart, say, threeInAPool, userOf } from '../../../testing/conversation.ts';
import { reopen, stopAll, type TestClient } from '../../../testing/index.ts';
import { connectionTo, deviceOf } from '../../../testing/relayed-pair.ts';
import { randomBytes } from '../../../testing/test-seed.ts';

const REPORTED_MS = 2 * REPORT_DELAY_MS + 2_000;

function newestRecord({ openPool }: TestClient): Bytes {
  const record = openPool.logs.log(openPool.logs.ownKeys[0] ?? '')?.newest?.wire.record;
  if (record === undefined) throw new Error('the device has written nothing');
  return record;
}

/** A changed copy of a record, signed by `signer`. With `isNext`, it has the place after that record. */
async function changed(
  signer: TestClient,
  record: Bytes,
  changes: Partial<RecordHeader>,
  isNext = false,
) {
  const signed = decodeRecord(record);
  if (!signed.ok) throw new Error('this is no record');
  const { header, headerBytes } = signed.value;
  const place = isNext ? { seq: header.seq + 1, previous: recordHash(headerBytes) } : {};
  const bytes = encodeRecordHeader({ ...header, ...place, ...changes });
  return joinRecord(
    bytes,
    await signer.world.time.settled(signer.engine.sign(recordSignInput(bytes))),
  );
}

function sendRecord(from: TestClient, to: TestClient, record: Bytes): Promise<void> {
  connectionTo(from, to).send({ type: 'records', records: [{ record }] });
  return from.world.time.pass(REPORTED_MS);
}

const shown = ({ pool }: TestClient) =>
  (pool.reports ?? []).map(({ kind, person, deviceId }) => [kind, person.userId, deviceId]);

t.test('[REC-13] [REC-14] two records for one place reach an owner who was away', async (t) => {
  const { world, a, b, c, placeA } = await threeInAPool();
  await say(b, 'one thing');
  await a.stop();
  await sendRecord(b, c, await changed(b, newestRecord(b), { content: randomBytes(32) }));
  t.same(shown(c), [], 'members are shown nothing');
  let owner = await reopen(placeA);
  await world.time.pass(3_000);
  t.same(shown(owner), [['twoRecords', userOf(b), deviceOf(b)]]);
  owner = await restart(owner, placeA);
  t.equal(shown(owner).length, 1, 'also after a restart');
  await owner.succeeds(
    owner.rockpool.dismissReport(owner.pool.id, owner.pool.reports?.[0]?.id ?? ''),
  );
  t.same(shown(owner), []);
  await stopAll(owner, b, c);
});

t.test('[REC-13] a record that follows another one than the stored is a proof too', async (t) => {
  const { a, b, c } = await threeInAPool();
  await say(b, 'one thing');
  await sendRecord(b, c, await changed(b, newestRecord(b), { previous: randomBytes(32) }, true));
  t.same(shown(a), [['twoRecords', userOf(b), deviceOf(b)]]);
  await stopAll(a, b, c);
});

t.test('[REC-13] a forged record is reported until its signer is removed', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await say(a, 'genuine');
  await sendRecord(b, c, await changed(b, newestRecord(a), {}, true));
  t.same(shown(a), [['forged', userOf(b), deviceOf(b)]]);
  t.equal(connectionTo(c, b).score.penalty('neighbour'), 1);
  await a.succeeds(a.rockpool.endMembership(a.pool.id, userOf(b)));
  await world.time.pass(1_000);
  t.same(shown(a), []);
  await stopAll(a, b, c);
});

t.test('[REC-13] forged proofs show nothing, and hide no true one', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await say(b, 'first');
  const first = newestRecord(b);
  await say(b, 'second');
  const second = newestRecord(b);
  const other = { content: randomBytes(32) };
  const forgeries: readonly (readonly Bytes[])[] = [
    [first],
    [first, first],
    [first, second],
    [second, first],
    [first, await changed(b, first, {})],
    [first, await changed(c, first, other)],
    [first, await changed(b, first, { ...other, incarnation: randomBytes(16) })],
    [first, await changed(b, first, { ...other, pool: randomBytes(32) })],
    [newestRecord(a)],
    [randomBytes(300), randomBytes(300)],
  ];
  const signer = fromHex(deviceOf(b))!;
  for (const records of forgeries)
    await world.time.settled(c.openPool.writeSecond('report', { v: 1, signer, records }));
  await world.time.pass(2_000);
  t.same(shown(a), []);
  await sendRecord(b, a, await changed(b, first, other));
  t.same(shown(a), [['twoRecords', userOf(b), deviceOf(b)]]);
  await stopAll(a, b, c);
});

t.test(
  '[REC-14] a device that was restored from a backup repairs its log, and is not reported',
  async (t) => {
    const { world, a, b, c, placeA, placeB } = await threeInAPool();
    await world.time.pass(3_000);
    const backup = placeB.store.copy();
    await say(b, 'lost');
    await stopAll(a, b, c);
    placeB.store = backup;
    const restored = await reopen(placeB);
    await say(restored, 'new');
    await say(restored, 'newer');
    const owner = await reopen(placeA);
    await world.time.pass(REPORTED_MS + 10_000);
    t.same(owner.texts.toSorted(), ['lost', 'new', 'newer']);
    t.same(shown(owner), []);
    await stopAll(owner, restored);
  },
);
