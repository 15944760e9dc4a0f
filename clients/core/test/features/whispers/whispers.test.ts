// What author, recipient and everybody else learn of a whisper.

import t from 'tap';
import { WhisperKeys } from '../../../src/features/whispers/whisper-keys.ts';
import { isMentioned } from '../../../src/index.ts';
import { FULL_MESH_DEVICES_MAX } from '../../../src/net/limits.ts';
import {
  act,
  join,
  messageAt,
  restart,
  say,
  storedText,
  threeInAPool,
  userOf,
} from '../../../testing/conversation.ts';
import {
  fileOf,
  furtherDevice,
  stopAll,
  type TestClient,
  twoInAPool,
} from '../../../testing/index.ts';
import { useRealCryptography } from '../../../testing/test-seed.ts';

useRealCryptography(t);

const DAY_MS = 24 * 3600 * 1000;
const CONTENT = new Uint8Array(1000).fill(7);
const hasFile = ({ files }: TestClient) => files[0]?.transfer.state === 'complete';

t.test('[CON-6] only author and recipient read a whisper, which others pass on', async (t) => {
  const { a, b, c, placeA, placeB, placeC } = await threeInAPool();
  const [ben, unread] = [userOf(b), c.pool.unread];
  await b.stop();
  const whisper = await say(a, 'a secret', { whisperTo: ben });
  const other = await say(a, 'a much longer secret for the third one', { whisperTo: userOf(c) });
  t.equal(c.pool.unread, unread + 1);
  const bodies = await Promise.all([whisper, other].map((id) => c.openPool.record(id)));
  t.equal(bodies[0]?.wire.body?.length, bodies[1]?.wire.body?.length);
  // The statement of a mailbox key has a field with the name `secret`.
  t.notMatch(await storedText(placeC.store), / secret/);
  await a.stop();
  const back = placeB.open();
  await back.until('passed on', () => back.texts.length > 0);
  t.same([back.texts, c.texts.length], [['a secret'], 1]);
  t.ok(isMentioned(messageAt(back, whisper), back.view.me!));
  const author = await restart(a, placeA);
  t.equal(messageAt(author, whisper).whisperTo?.userId, ben);
  const answer = await say(back, 'I know', { whisperTo: userOf(author), replyTo: whisper });
  t.equal(messageAt(author, answer).replyTo?.text, 'a secret');
  await act(author, (it, pool) => it.retract(pool, whisper));
  t.same(back.texts, ['I know']);
  const lines = ({ pool }: TestClient) => pool.entries.filter(({ kind }) => kind === 'retracted');
  t.same(
    [author, back, c].map((it) => lines(it).length),
    [1, 1, 0],
  );
  await stopAll(author, back, c);
});

t.test('[CON-6] nothing is written that would name the recipient', async (t) => {
  const { a, b, c } = await threeInAPool();
  const whisper = await say(b, 'a secret', { whisperTo: userOf(a) });
  await say(b, 'aloud');
  await b.world.time.pass(2_000);
  t.same(
    b.pool.delivery?.map(({ waiting }) => waiting),
    [0, 0],
    'it waits for nobody',
  );
  const { rockpool, pool } = a;
  for (const action of [
    rockpool.react(pool.id, whisper, '👍', true),
    rockpool.markEntry(pool.id, whisper, 'pin', true),
    rockpool.markSeen(pool.id, whisper),
    rockpool.retract(pool.id, whisper),
    rockpool.sendText(pool.id, 'aloud', { replyTo: whisper }),
    rockpool.sendText(pool.id, 'to another', { replyTo: whisper, whisperTo: userOf(c) }),
  ]) {
    t.equal(await a.failureOf(action), 'MESSAGE_IS_WHISPER');
  }
  for (const whisperTo of [userOf(a), 'nobody']) {
    t.equal(
      await a.failureOf(rockpool.sendText(pool.id, 'x', { whisperTo })),
      'WHISPER_NO_RECIPIENT',
    );
  }
  await stopAll(a, b, c);
});

t.test('[CON-6] a copy of a whisper under another name is no whisper', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await say(a, 'a secret', { whisperTo: userOf(b) });
  const encrypted = await world.time.settled(
    new WhisperKeys(a.openPool).keyRecord(b.openPool.self.user, { text: 'repeated' }),
  );
  await world.time.settled(c.openPool.writeSecond('whisper', encrypted!));
  await world.time.pass(5_000);
  t.same(b.texts, ['a secret']);
  await stopAll(a, b, c);
});

t.test('[FILE-9] nobody else hears of a whispered file, or can fetch it', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const told: string[] = [];
  const { exchange } = c.engine.swarm;
  const onFrame = exchange.onFrame.bind(exchange);
  exchange.onFrame = (peer, frame) => {
    told.push(frame.type);
    onFrame(peer, frame);
  };
  const whisperTo = userOf(b);
  const { entryId } = await a.succeeds(
    a.rockpool.offerFile(a.pool.id, fileOf('plan.txt', CONTENT), { whisperTo }),
  );
  await b.until('it came', () => hasFile(b));
  await world.time.pass(10_000);
  t.same([c.files, told], [[], []]);
  t.equal(a.files[0]?.transfer.delivery.devices, 1);
  const { root, size } = a.openPool.files.ofEntry(entryId)!;
  const offer = { v: 1, hash: 'sha256', root, size, type: '', name: 'guess' } as const;
  await world.time.settled(c.openPool.write('file', offer));
  await world.time.pass(30_000);
  t.equal(c.files[0]?.transfer.bytesHeld, 0, 'not even with its root');
  await stopAll(a, b, c);
});

t.test('a whispered file is deleted with its whisper', async (t) => {
  const { a, b, placeA, placeB } = await twoInAPool();
  const file = fileOf('plan.txt', CONTENT);
  const { entryId } = await a.succeeds(
    a.rockpool.offerFile(a.pool.id, file, { whisperTo: userOf(b) }),
  );
  await b.until('it came', () => hasFile(b));
  await act(a, (it, pool) => it.retract(pool, entryId));
  t.same([await placeA.blobs.names(), await placeB.blobs.names()], [[], []]);
  await stopAll(a, b);
});

t.test('[FILE-9] a whispered file comes from a device that is no neighbour', async (t) => {
  const { world, a, b } = await twoInAPool();
  const all = [a, b];
  const pathsAt = ({ pool }: TestClient) => pool.members.flatMap(({ devices }) => devices);
  while (all.length < FULL_MESH_DEVICES_MAX + 4) all.push(await join(a, world.device()));
  await world.time.pass(10_000);
  const author = all.find((it) => pathsAt(it).some(({ path }) => path === 'indirect'))!;
  const far = author.pool.members.find(({ devices }) => devices[0]?.path === 'indirect')!;
  const recipient = all.find((it) => userOf(it) === far.userId)!;
  const file = fileOf('plan.txt', CONTENT);
  await author.succeeds(author.rockpool.offerFile(author.pool.id, file, { whisperTo: far.userId }));
  await world.time.until('it came', () => hasFile(recipient));
  t.equal(all.filter(({ files }) => files.length > 0).length, 2);
  await stopAll(...all);
});

t.test('a whisper is read on a device that is added later, and after new keys', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const ben = userOf(b);
  await say(a, 'first', { whisperTo: ben });
  const { client: phone } = await furtherDevice(placeB);
  await phone.until('it has the key', () => phone.texts.length === 1);
  await stopAll(b, phone);
  await say(a, 'second', { whisperTo: ben });
  const before = b.view.me?.deviceId;
  await a.stop();
  world.cluster.accountsClusterVersion = 3;
  await world.time.pass(61 * DAY_MS);
  const renewed = placeB.open();
  await renewed.until('new keys', () => (renewed.view.me?.deviceId ?? before) !== before);
  const author = placeA.open();
  await renewed.until('it came', () => renewed.texts.length === 2);
  t.same(renewed.texts, ['first', 'second']);
  await stopAll(author, renewed);
});

t.test(
  '[REC-11] a whisper stays when a restored device writes it again with new keys',
  async (t) => {
    const { world, a, b, placeA, placeB } = await twoInAPool();
    const ben = userOf(b);
    await world.time.pass(3_000);
    const backup = placeA.copy();
    await say(a, 'before the loss', { whisperTo: ben });
    await b.until('it came', () => b.texts.length === 1);
    const before = a.view.me?.deviceId;
    await stopAll(a, b);
    const restored = backup.open();
    await restored.until('it has the pool', () => restored.view.pools.length === 1);
    await say(restored, 'after the restore', { whisperTo: ben });
    world.cluster.accountsClusterVersion = 3;
    world.time.jump(61 * DAY_MS);
    await restored.until(
      'new keys',
      () => (restored.view.me?.deviceId ?? before) !== before,
      DAY_MS,
    );
    const recipient = placeB.open();
    await world.time.pass(120_000);
    for (const { texts } of [restored, recipient]) t.ok(texts.includes('after the restore'));
    await stopAll(restored, recipient);
  },
);

t.test('[CLI-18] a whisper counts as delivered only once its recipient has it', async (t) => {
  const { world, a, b, c, placeA, placeB } = await threeInAPool();
  const ben = userOf(b);
  const direct = await say(a, 'first', { whisperTo: ben });
  await b.stop();
  const carried = await say(a, 'second', { whisperTo: ben });
  const copies = (client: TestClient) =>
    [direct, carried].map((id) => messageAt(client, id).heldByOthers);
  t.same(copies(a), [1, 0], 'the third member has both, and does not count');
  await a.stop();
  const back = placeB.open();
  await back.until('passed on', () => back.texts.length === 2);
  await world.time.pass(2_000);
  await back.stop();
  const author = await restart(a, placeA);
  await world.time.pass(2_000);
  t.same(copies(author), [1, 1], 'the third member tells');
  await c.stop();
  const alone = await restart(author, placeA);
  t.same(copies(alone), [1, 1]);
  await alone.stop();
});

t.test(
  'a whisper to a removed member fails finally, and earlier ones stay delivered',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    const whisperTo = userOf(b);
    const earlier = await say(a, 'in time', { whisperTo });
    await act(a, (it, pool) => it.endMembership(pool, whisperTo));
    const result = await world.time.settled(a.rockpool.sendText(a.pool.id, 'late', { whisperTo }));
    t.has(result, { ok: false, error: { code: 'WHISPER_NO_RECIPIENT', isFinal: true } });
    t.equal(messageAt(a, earlier).heldByOthers, 1);
    await stopAll(a, b);
  },
);
